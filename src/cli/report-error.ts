import { CommanderError } from 'commander';
import picocolors from 'picocolors';
import { type CallOrigin, describeOrigin, originOf, RingfoldError } from '../core/errors.js';
import { withManualPaths } from '../lib/system/manual-paths.js';
import { printable, printableLines } from '../lib/text/printable.js';
import { wrapWords } from '../lib/text/wrap-words.js';
import { fileError } from '../tools/input/text-file.js';
import { EXIT, exitCodeOf } from '../tools/terminal/exit-codes.js';
import { columnsOf, type OutputStream, type Terminal } from '../tools/terminal/terminal.js';
import { hintOf } from './error-hints.js';

/** Continuation lines are aligned with the text after `error:` and `hint:`. */
const INDENT = ' '.repeat('error: '.length);

export interface ErrorStyle {
  json: boolean;
  verbose: boolean;
  colours: boolean;
  /** The command that ran. Undefined if there is no such command. */
  command: string | undefined;
  /** The value of `--deadline`. */
  deadlineMs: number | undefined;
}

/** Prints an error to stderr and returns its exit code. */
export function reportError(thrown: unknown, terminal: Terminal, style: ErrorStyle): number {
  if (thrown instanceof CommanderError && thrown.exitCode === 0) return EXIT.ok;
  // No command was given, and Commander has already printed the help.
  if (thrown instanceof CommanderError && thrown.code === 'commander.help') return EXIT.invalid;
  const error = thrown instanceof CommanderError ? usageError(thrown) : RingfoldError.from(thrown);
  if (error.code === 'CANCELLED') {
    if (terminal.outputFailed.aborted) return reportOutputFailure(terminal, style);
    if (terminal.interrupted.aborted && !style.json) {
      const outcome = /(?<=\.) The outcome is unknown\..*/s.exec(messageOf(error, style))?.[0] ?? '';
      terminal.stderr.write(`interrupted${outcome && '.'}${outcome}\n`);
      return EXIT.interrupted;
    }
  }
  const exitCode = exitCodeOf(error.code);
  if (style.json) writeJson(terminal.stderr, error, exitCode, style);
  else writeText(terminal.stderr, error, style);
  return exitCode;
}

/** Reports that stdout could not be written, and returns the exit code. */
export function reportOutputFailure(terminal: Terminal, style: ErrorStyle): number {
  // A node keeps serving without its output, so `start` has not failed.
  if (style.command === 'start') return EXIT.ok;
  const reason: unknown = terminal.outputFailed.reason;
  // The reader has exited, as in `ringfold tail | head -1`. That is not an error.
  if ((reason as NodeJS.ErrnoException).code === 'EPIPE') return EXIT.ok;
  const error = RingfoldError.from(fileError('the output cannot be written', reason));
  const exitCode = error.code === 'STORAGE_FULL' ? EXIT.storage : EXIT.failed;
  if (style.json) writeJson(terminal.stderr, error, exitCode, style);
  else writeText(terminal.stderr, error, style);
  return exitCode;
}

const NO_DIRECTORY =
  'A node on PostgreSQL has none, and nothing to recover: repair or restore the database, or run ' +
  '`ringfold restore` into a new schema';

function usageError(thrown: CommanderError): RingfoldError {
  const message = plainUsage(thrown.message);
  if (/^unknown option '--token\b/.test(message))
    return new RingfoldError(
      'INVALID_ARGUMENT',
      'put the token in RINGFOLD_TOKEN: other users can read a command line',
    );
  if (message === '--data-dir is missing')
    return new RingfoldError('INVALID_ARGUMENT', `${message}\n${NO_DIRECTORY}`);
  // Shops issue ids like `-MabCdEf`, while a real option with one dash has one letter.
  const advice = /^unknown option '-[^-'][^']/.test(message)
    ? '\nFor a customer id, put -- before it: `ringfold get -- -1a2b`'
    : '';
  return new RingfoldError('INVALID_ARGUMENT', `${message}${advice}`);
}

/** Names options as they are typed: Commander quotes them with their placeholders. */
function plainUsage(message: string): string {
  return message
    .replace(/^error: (command-)?/, '')
    .replace(/(?<!unknown )option '(?:-\w, )?(--[\w-]+)[^']*'/g, '$1')
    .replace(/^required (--\S+) not specified/, '$1 is missing')
    .replace(/^(--\S+) argument missing/, '$1 needs a value')
    .replace(/^(--\S+) argument '/, "$1 '")
    .replace(/^argument value ('.*') is invalid for argument '(\w+)'/s, '$2 $1 is invalid');
}

/** Names the append id as the command takes it. Other commands, such as `import`, choose their ids themselves. */
function messageOf({ message }: RingfoldError, { command }: ErrorStyle): string {
  const advice = command === 'append' || command === 'values' ? '\nRepeat it with --append-id$1' : '';
  return withManualPaths(message.replace(/\nRepeat it with appendId(.*)/, advice));
}

function writeJson(stream: OutputStream, error: RingfoldError, exitCode: number, style: ErrorStyle): void {
  const { code, retryable, details } = error;
  const message = messageOf(error, style);
  const hint = withManualPaths(hintOf(error, style));
  const shown = { code, message, ...(hint !== '' && { hint }), retryable, exitCode, details };
  stream.write(`${printable(JSON.stringify({ error: { ...shown, ...requestToFollow(error) } }))}\n`);
}

function writeText(stream: OutputStream, error: RingfoldError, style: ErrorStyle): void {
  const colours = picocolors.createColors(style.colours);
  const paragraph = (text: string) => wrapWords(text, columnsOf(stream) - INDENT.length).join(`\n${INDENT}`);
  const [first, ...rest] = messageOf(error, style).split('\n').map(printable);
  const code = `(${error.code})`;
  const what = paragraph(`${first} ${code}`).slice(0, -code.length);
  stream.write(`${colours.red('error:')} ${what}${colours.dim(code)}\n`);
  for (const line of rest) stream.write(`${INDENT}${paragraph(line)}\n`);
  const hint = withManualPaths(hintOf(error, style));
  if (hint !== '') stream.write(`${colours.dim('hint:')}  ${paragraph(printableLines(hint))}\n`);
  const origin = requestToFollow(error);
  if (origin !== undefined)
    stream.write(`${colours.dim('call:')}  ${paragraph(printable(describeOrigin(origin)))}\n`);
  if (style.verbose) stream.write(`${printableLines(traceOf(error))}\n`);
}

/** Returns the failed request if the node's log may say more than the error does. */
function requestToFollow(error: RingfoldError): CallOrigin | undefined {
  const isUnexplained = error.retryable || error.code === 'INTERNAL';
  return isUnexplained && error.details.neverSent !== true ? originOf(error) : undefined;
}

function traceOf(error: Error): string {
  const own = error.stack ?? String(error);
  return error.cause instanceof Error ? `${own}\ncaused by ${traceOf(error.cause)}` : own;
}
