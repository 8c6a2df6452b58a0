/** The refusal of a checkpoint that lies behind a truncation, and the checkpoint that it offers instead. */
import { RingfoldError } from '../core/errors.js';
import { decodeCheckpoint, encodeCheckpoint } from './checkpoint.js';

const REASON = 'truncated';

export function truncatedEvents(customerId: string, aggregate: string, firstRevision: number): RingfoldError {
  return new RingfoldError(
    'INVALID_CHECKPOINT',
    `the subscription has missed events: retention has truncated the '${aggregate}' stream of customer ` +
      `${JSON.stringify(customerId)} before revision ${firstRevision}, and possibly other streams. To continue with the ` +
      "remaining events, use the checkpoint in this error's details, or subscribe from the beginning",
    { details: { reason: REASON, aggregate, firstRevision, customerId } },
  );
}

export function isBehindTruncation(thrown: unknown): thrown is RingfoldError {
  const { code, details } = RingfoldError.from(thrown);
  return code === 'INVALID_CHECKPOINT' && details.reason === REASON;
}

/** Returns the same position, for a subscriber who does without the events that are truncated when it resumes. */
export function pastTruncations(checkpoint: string): string {
  return encodeCheckpoint({ ...decodeCheckpoint(checkpoint), acceptsTruncations: true });
}

/** Puts an offer into the refusal. It precedes the customer's id, because an error's last details may be truncated. */
export function offering(refusal: RingfoldError, checkpoint: string | undefined): RingfoldError {
  const { partitions: _, checkpoint: _earlier, customerId = '', ...others } = refusal.details;
  const details = { ...others, ...(checkpoint !== undefined && { checkpoint }), customerId };
  return new RingfoldError(refusal.code, refusal.message, { details, cause: refusal });
}
