import { isatty } from 'node:tty';
import picocolors from 'picocolors';
import { type DestinationStream, destination, type Level, pino } from 'pino';
import type { Logger } from '../ports/logger.js';
import { readableLogLine } from './log-line-format.js';

const STANDARD_ERROR = 2;
const DEFAULT_COLUMNS = 80;
/** Lines kept while they cannot be written, as on a full disk. Further ones are dropped. */
const UNWRITTEN_BYTES_MAX = 1024 * 1024;

export type LogLevel = Level | 'silent';

/** `text` is for people, `json` for programs; `auto` is text on a terminal and JSON elsewhere. */
export type LogFormat = 'auto' | 'text' | 'json';

export interface PinoLoggerOptions {
  /** The least severe level that is written. Default `info`. */
  level?: LogLevel;
  /** The format of the lines on standard error. Default `auto`. */
  format?: LogFormat;
  /** Where the lines go. The default is standard error, because standard output carries a command's results. */
  into?: DestinationStream;
}

/** Writes a line per message; an `error` field that holds an Error becomes type, message and stack. */
export function pinoLogger(options: PinoLoggerOptions = {}): Logger {
  return pino(
    {
      level: options.level ?? 'info',
      base: null,
      timestamp: pino.stdTimeFunctions.isoTime,
      formatters: { level: (label) => ({ level: label }) },
      serializers: { error: pino.stdSerializers.err },
    },
    options.into ?? standardError(options.format ?? 'auto'),
  );
}

function standardError(format: LogFormat): DestinationStream {
  // Written at once: a line that explains why a process ended must not wait in a buffer.
  const lines = destination({ fd: STANDARD_ERROR, sync: true, maxLength: UNWRITTEN_BYTES_MAX });
  // A node keeps serving when its log cannot be written.
  lines.on('error', () => undefined);
  const isTerminal = isatty(STANDARD_ERROR);
  if (format === 'json' || (format === 'auto' && !isTerminal)) return lines;
  const colours = picocolors.createColors(isTerminal && picocolors.isColorSupported);
  const columns = () => (isTerminal ? process.stderr.columns || DEFAULT_COLUMNS : Number.POSITIVE_INFINITY);
  return { write: (json) => lines.write(readableLogLine(json, columns(), colours)) };
}
