import type { Argument, Command, Option } from 'commander';
import { createProgram } from '../../src/cli/program.js';
import type { ProgramParts } from '../../src/cli/program-dependencies.js';
import { CONFIG_OPTIONS } from '../../src/config.js';
import { EXIT, EXIT_MEANINGS } from '../../src/tools/terminal/exit-codes.js';
import { code, fromPlainText, linkTo, type Regions, table } from './markdown.js';

/** These options of `start` have their own page. */
const NODE_FLAGS = new Set(CONFIG_OPTIONS.map(({ flag }) => flag));
const CONTROL_FLAG = '--control';

// No command is run, so the program needs none of its other parts.
const program = await createProgram({ version: '0' } as ProgramParts);

export function commandRegions(): Regions {
  const commands = program.commands.flatMap(withSubcommands);
  const control = commands.flatMap(({ options }) => options).find(({ long }) => long === CONTROL_FLAG)!;
  return {
    overview: table(
      ['group', 'command', 'what it does'],
      program.commands.map((command, at, all) => [
        command.helpGroup() === all[at - 1]?.helpGroup() ? '' : command.helpGroup().replace(/:$/, ''),
        linkTo(code(command.name()), titleOf(command)),
        fromPlainText(command.description()),
      ]),
    ),
    'common-options': table(['option', 'meaning'], [...program.options, control].map(optionRow)),
    'exit-codes': table(
      ['exit code', 'meaning'],
      Object.entries(EXIT).map(([name, value]) => [`${value}`, EXIT_MEANINGS[name as keyof typeof EXIT]]),
    ),
    commands: commands.map(sectionOf).join('\n\n'),
  };
}

function withSubcommands(command: Command): Command[] {
  return [command, ...command.commands.flatMap(withSubcommands)];
}

function titleOf(command: Command): string {
  return command.parent === null ? command.name() : `${titleOf(command.parent)} ${command.name()}`;
}

function sectionOf(command: Command): string {
  const isStart = titleOf(command) === 'ringfold start';
  const options = command.options.filter(
    ({ hidden, long = '' }) => !hidden && long !== CONTROL_FLAG && !(isStart && NODE_FLAGS.has(long)),
  );
  const rows = [...command.registeredArguments.map(argumentRow), ...options.map(optionRow)];
  const usage = [titleOf(command), ...command.registeredArguments.map(argumentTerm)].join(' ');
  const level = command.parent?.parent === null ? '##' : '###';
  return [
    `${level} ${titleOf(command)}\n${fromPlainText(command.description())}`,
    command.options.some(({ long }) => long === CONTROL_FLAG) &&
      `Uses the control port (\`${CONTROL_FLAG}\`).`,
    command.registeredArguments.length > 0 && `Usage: ${code(usage)}`,
    rows.length > 0 && table(['argument or option', 'meaning'], rows),
    isStart && '[Configuration](configuration.md) lists all other options.',
    ...notesOf(command),
  ]
    .filter(Boolean)
    .join('\n\n');
}

function argumentTerm(argument: Argument): string {
  const name = argument.name() + (argument.variadic ? '...' : '');
  return argument.required ? `<${name}>` : `[${name}]`;
}

function argumentRow(argument: Argument): string[] {
  return row(argumentTerm(argument), argument.description, argument);
}

function optionRow(option: Option): string[] {
  return row(option.flags, option.description + (option.mandatory ? ' (required)' : ''), option);
}

function row(term: string, description: string, input: Argument | Option): string[] {
  if (description === '') throw new Error(`${term} of the command line has no description`);
  const choices = input.argChoices ? `; one of ${input.argChoices.map(code).join(', ')}` : '';
  const shown = input.defaultValueDescription ?? String(input.defaultValue ?? '');
  const byDefault = shown === '' ? '' : ` (default: ${shown})`;
  // Choices go before a remark in brackets.
  const text = description.replace(/( \([^()]*\))?$/, (remark) => choices + remark);
  return [code(term), fromPlainText(text + byDefault)];
}

/** Converts the text that `--help` prints after the options. Indented lines become code blocks. */
function notesOf(command: Command): string[] {
  let help = '';
  command.configureOutput({ writeOut: (text) => (help += text) });
  command.outputHelp();
  const notes = help.slice(command.helpInformation().length).replace('Examples:\n', '');
  return (notes.match(/(?:^ {2}.*\n)+|(?:^\S.*\n)+/gm) ?? []).map((lines) => {
    if (!lines.startsWith(' '))
      return fromPlainText(lines.trimEnd()).replaceAll('\nExit code', '\n\nExit code');
    const language = lines.startsWith('  $ ') ? 'sh' : 'json';
    return `\`\`\`${language}\n${lines.replace(/^ {2}(\$ )?/gm, '')}\`\`\``;
  });
}
