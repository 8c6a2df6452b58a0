/**
 * The entry point of the command line. It runs the program of `program.ts`, and turns the result or error into an exit
 * code.
 *
 * A command gets its streams and signals from a `Terminal`, and the node and client from `ProgramParts`, so tests can
 * run it in their own process. Results go to stdout, and notes and errors to stderr.
 */

import type { Command } from 'commander';
import { withManualPaths } from '../lib/system/manual-paths.js';
import { LineWriter } from '../tools/terminal/line-writer.js';
import { processTerminal, type Terminal } from '../tools/terminal/terminal.js';
import { createProgram } from './program.js';
import type { ProgramParts } from './program-dependencies.js';
import { type ErrorStyle, reportError, reportOutputFailure } from './report-error.js';
import { settingsOf } from './settings.js';

export interface RunParts extends Omit<ProgramParts, 'terminal' | 'finish'> {
  /** Default: this process's terminal. */
  terminal?: Terminal;
}

/**
 * Runs one command line to its end and returns the exit code. Never rejects: errors are printed to stderr.
 * @param words as in process.argv: the first two are skipped
 */
export async function runCommandLine(parts: RunParts, words: readonly string[]): Promise<number> {
  const terminal = parts.terminal ?? processTerminal();
  let exitCode = 0;
  const program = await createProgram(
    {
      ...parts,
      terminal,
      finish: (code) => {
        exitCode = code;
      },
    },
    words[2],
  );
  showManualPathsInHelp(program);
  try {
    await program.parseAsync(words);
    await new LineWriter(terminal.stdout, terminal.outputFailed).flush();
  } catch (thrown) {
    return reportError(thrown, terminal, errorStyleOf(program, terminal));
  }
  return terminal.outputFailed.aborted
    ? reportOutputFailure(terminal, errorStyleOf(program, terminal))
    : exitCode;
}

function showManualPathsInHelp(command: Command): void {
  const { writeOut, writeErr } = command.configureOutput();
  command.configureOutput({
    writeOut: (text) => writeOut!(withManualPaths(text)),
    writeErr: (text) => writeErr!(withManualPaths(text)),
  });
  command.commands.forEach(showManualPathsInHelp);
}

function errorStyleOf(program: Command, terminal: Terminal): ErrorStyle {
  const { json, verbose, colours, deadlineMs } = settingsOf(program, terminal);
  const command = program.commands.find((known) => known.name() === program.args[0])?.name();
  return { json, verbose, colours: colours && terminal.stderr.isTTY === true, command, deadlineMs };
}
