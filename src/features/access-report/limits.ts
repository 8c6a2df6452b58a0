import { RingfoldError } from '../../core/errors.js';

/** Events in an access report. Past this limit, the error is `REQUEST_TOO_LARGE`. Export the person as JSON Lines. */
export const REPORT_EVENTS_MAX = 20_000;

/**
 * Size of an access report, and of the data in it. Past this limit, the error is `REQUEST_TOO_LARGE`. Export the
 * person as JSON Lines.
 */
export const REPORT_BYTES_MAX = 12 * 1024 * 1024;

export function tooLarge(excess: string): RingfoldError {
  return new RingfoldError(
    'REQUEST_TOO_LARGE',
    `this person's access report would have more than ${excess}: use \`ringfold export --person\` without --format html, which has no limit`,
  );
}

/** @throws REQUEST_TOO_LARGE */
export function checkSize(sizeBytes: number): void {
  if (sizeBytes > REPORT_BYTES_MAX) throw tooLarge(`${REPORT_BYTES_MAX / 2 ** 20} MiB`);
}
