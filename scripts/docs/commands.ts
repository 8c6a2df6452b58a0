import type { Command } from 'commander';
import { createProgram } from '../../src/cli/program.js';
import type { ProgramParts } from '../../src/cli/program-dependencies.js';
import { EXIT, EXIT_MEANINGS } from '../../src/tools/terminal/exit-codes.js';
import { code, type Regions, table } from './markdown.js';

// No command is run, so the program needs none of its other parts.
const program = await createProgram({ version: '0' } as ProgramParts);

export function commandRegions(): Regions {
  for (const command of program.commands) requireDescriptions(command);
  const groups = new Set(program.commands.map((command) => command.helpGroup()));
  return {
    commands: [...groups].map(lineOf).join('\n'),
    'exit-codes': table(
      ['exit code', 'meaning'],
      Object.entries(EXIT).map(([name, value]) => [`${value}`, EXIT_MEANINGS[name as keyof typeof EXIT]]),
    ),
  };
}

function lineOf(group: string): string {
  const commands = program.commands.filter((command) => command.helpGroup() === group);
  return `- **${group}** ${commands.map((command) => code(command.name())).join(', ')}`;
}

/** The page sends its readers to `--help` for the arguments and options. */
function requireDescriptions(command: Command): void {
  for (const input of [...command.registeredArguments, ...command.options.filter(({ hidden }) => !hidden)])
    if (input.description === '')
      throw new Error(`${input.name()} of ${titleOf(command)} has no description`);
  for (const subcommand of command.commands) requireDescriptions(subcommand);
}

function titleOf(command: Command): string {
  return command.parent === null ? command.name() : `${titleOf(command.parent)} ${command.name()}`;
}
