import { isatty } from 'node:tty';
import picocolors from 'picocolors';
import { type DestinationStream, type Level, pino } from 'pino';
import { gapMessage, LogOutput } from '../lib/system/log-output.js';
import type { Logger } from '../ports/logger.js';
import { readableLogLine } from './log-line-format.js';

const STANDARD_ERROR = 2;
const DEFAULT_COLUMNS = 80;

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
  const output = LogOutput.of('stderr');
  const lineOf = formatterOf(format);
  output.describeGap = (droppedLines) =>
    lineOf(
      `${JSON.stringify({ level: 'warn', time: new Date(), droppedLines, msg: gapMessage(droppedLines) })}\n`,
    );
  return { write: (json) => output.write(lineOf(json)) };
}

function formatterOf(format: LogFormat): (json: string) => string {
  const isTerminal = isatty(STANDARD_ERROR);
  if (format === 'json' || (format === 'auto' && !isTerminal)) return (json) => json;
  const colours = picocolors.createColors(isTerminal && picocolors.isColorSupported);
  const columns = () => (isTerminal ? process.stderr.columns || DEFAULT_COLUMNS : Number.POSITIVE_INFINITY);
  return (json) => readableLogLine(json, columns(), colours);
}
