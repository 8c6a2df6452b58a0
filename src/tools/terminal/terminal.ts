import { isatty } from 'node:tty';
import { LogOutput } from '../../lib/system/log-output.js';

/** A command's streams, environment and signals. Tests supply their own. */
export interface Terminal {
  readonly stdin: InputStream;
  readonly stdout: OutputStream;
  readonly stderr: OutputStream;
  readonly environment: Readonly<Record<string, string | undefined>>;
  /** Aborted by Ctrl-C or SIGTERM. */
  readonly interrupted: AbortSignal;
  /** Aborted when the output cannot be written any more; the reason is the error of the stream. */
  readonly outputFailed: AbortSignal;
  /** The clock that decides when a line of progress is due. */
  readonly monotonicMs: () => number;
  /** From now on SIGHUP ends the process only if its terminal has closed. Tools send it to a server to reload it. */
  readonly ignoreReloadSignal?: () => void;
  /** From now on no write to `stdout` or `stderr` waits or fails. Past a limit, unwritten lines are dropped. */
  readonly neverWaitForOutput?: () => void;
  /** From now on SIGHUP aborts `interrupted`, and does not end the process at once. */
  readonly interruptOnHangUp?: () => void;
  /** Aborts `interrupted`, as the first Ctrl-C does. */
  readonly interrupt?: () => void;
  /** The system suspends a background job that reads keys. */
  readonly isBackgroundJob?: () => Promise<boolean>;
}

export type InputStream = NodeJS.ReadableStream & { isTTY?: boolean; setRawMode?(isRaw: boolean): unknown };
export type OutputStream = NodeJS.WritableStream & { isTTY?: boolean; columns?: number; rows?: number };

/** For a terminal that does not report its width. */
const DEFAULT_COLUMNS = 80;

/** The width at which text is wrapped. Without a terminal it is unlimited, so that `grep` finds whole messages. */
export function columnsOf({ isTTY, columns }: OutputStream): number {
  return isTTY ? columns || DEFAULT_COLUMNS : Number.POSITIVE_INFINITY;
}

/** What a shell reports for a process that a signal ended: 128 and the signal's number. */
const EXIT_BY_SIGNAL = { SIGINT: 130, SIGTERM: 143 } as const;

/**
 * The terminal of this process. The first signal asks the command to stop; a second one ends the process at once,
 * for a command that hangs while it stops.
 */
export function processTerminal(): Terminal {
  const interruption = watchSignals();
  const interrupt = () => interruption.abort();
  return {
    stdin: process.stdin,
    stdout: process.stdout,
    stderr: process.stderr,
    environment: process.env,
    interrupted: interruption.signal,
    outputFailed: watchOutput(),
    monotonicMs: () => performance.now(),
    ignoreReloadSignal,
    neverWaitForOutput: () => {
      for (const name of ['stdout', 'stderr'] as const) LogOutput.of(name).capture();
    },
    interruptOnHangUp: () => process.on('SIGHUP', interrupt),
    interrupt,
    isBackgroundJob: async () => (await import('./background-job.js')).isBackgroundJob(),
  };
}

function ignoreReloadSignal(): void {
  // Check all three standard streams: under `> log 2>&1`, only standard input is still the terminal.
  const terminals = [0, 1, 2].filter(isatty);
  process.on('SIGHUP', function onHangUp() {
    // Ignore the signal while the terminal is open. `isatty` turns false once it has closed.
    if (terminals.every(isatty)) return;
    process.off('SIGHUP', onHangUp);
    process.kill(process.pid, 'SIGHUP');
  });
}

function watchSignals(): AbortController {
  const interrupted = new AbortController();
  for (const signal of ['SIGINT', 'SIGTERM'] as const) {
    process.on(signal, () => {
      if (interrupted.signal.aborted) process.exit(EXIT_BY_SIGNAL[signal]);
      interrupted.abort();
    });
  }
  return interrupted;
}

function watchOutput(): AbortSignal {
  const failed = new AbortController();
  for (const stream of [process.stdout, process.stderr]) {
    stream.on('error', (error) => failed.abort(error));
  }
  return failed.signal;
}
