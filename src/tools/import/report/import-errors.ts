import { type ErrorCode, RingfoldError } from '../../../core/errors.js';
import { fileError } from '../../input/text-file.js';
import type { BadLineReport } from '../bad-lines.js';
import type { ImportTotals } from './import-totals.js';

const AGAIN = 'import the file again: nothing is stored twice.';
const REMEDIES: Partial<Record<ErrorCode, string>> = {
  APPEND_ID_REUSED: 'Settle the conflict',
  REVISION_CONFLICT: 'Settle the conflict',
  RULE_REFUSED: 'Correct the line, or add --skip-rules if it is history,',
};

/** Returns the error for an import that has stopped at a bad line. */
export function stopError(stoppedAt: BadLineReport, fileName: string, totals: ImportTotals): RingfoldError {
  const { lineNumber, error, text } = stoppedAt;
  const message = `${fileName} line ${lineNumber}: ${error.message}\n${text}\n${outcomeBefore(stoppedAt, totals)}`;
  const details = { ...error.details, file: fileName, line: lineNumber };
  return new RingfoldError(error.code, message, { details, cause: error });
}

function outcomeBefore({ lineNumber, error, record }: BadLineReport, totals: ImportTotals): string {
  if (totals.doneEvents + totals.correctedEvents === 0) return 'Nothing was imported.';
  const after = totals.lines > lineNumber ? `, and perhaps some after it (up to ${totals.lines})` : '';
  const remedy = REMEDIES[error.code] ?? 'Correct the line';
  if (record.sorted !== undefined) return `A part of the dump was imported. ${remedy} and ${AGAIN}`;
  return `The lines before it were imported${after}. ${remedy} and ${AGAIN}`;
}

export function unplacedRowError({ lineNumber, error }: BadLineReport, fileName: string): RingfoldError {
  const message = `${fileName} line ${lineNumber}: ${error.message}\nNothing was imported, because the line may belong anywhere in any stream. Import the whole dump again when that is settled.`;
  return new RingfoldError('INVALID_ARGUMENT', message, { details: { file: fileName, line: lineNumber } });
}

/** A dry run lists all bad lines, but ends as the import would: with the error of the first one. */
export function foreseenStopError({ lineNumber, error }: BadLineReport, fileName: string): RingfoldError {
  const message =
    `the import would stop at ${fileName} line ${lineNumber}: ${error.message}\n` +
    'The counts above are those of an import with --keep-going.';
  const details = { ...error.details, file: fileName, line: lineNumber };
  return new RingfoldError(error.code, message, { details, cause: error });
}

/** Returns the error for an import that has failed for another reason than a bad line. */
export function failureError(
  failure: unknown,
  fileName: string,
  totals: ImportTotals,
  stopped: AbortSignal,
): RingfoldError {
  if (stopped.aborted) return new RingfoldError('CANCELLED', `the import of ${fileName} was interrupted`);
  const { code, message, details, retryAfterMs } = RingfoldError.from(fileError(fileName, failure));
  // Do not advise continuing after a failure before the first line, which means that the file itself is wrong.
  const advice =
    totals.lines === 0 ? '' : `\nThe import of ${fileName} is not complete. To continue, ${AGAIN}`;
  return new RingfoldError(code, `${message}${advice}`, { details, retryAfterMs, cause: failure });
}
