import { RingfoldError } from '../../core/errors.js';
import type { Index, Projection } from '../../core/model/view-types.js';

/** Why a view cannot go on. */
export interface Stop {
  readonly view: Index | Projection;
  /** The customer whose stream is in the way. */
  readonly customerId: string;
  /** The stream was read at this index. */
  readonly readAtIndex: number;
  readonly error: RingfoldError;
}

/** The error of a projection that has stopped before an event. @param cause what its function has thrown */
export function stoppedAtEvent(
  { name, version }: Index | Projection,
  { customerId, revision, type }: { customerId: string; revision: number; type: string },
  cause: RingfoldError,
): RingfoldError {
  const reason = String(cause.details.reason ?? cause.message);
  return new RingfoldError(
    'FOLD_FAILED',
    `projection '${name}' version ${version} has stopped at revision ${revision} of customer '${customerId}', event ` +
      `'${type}': ${reason}. Correct the model and raise the projection's version, or redact the event, or remove its stream`,
    {
      details: { projection: name, version, customerId, revision, eventType: type, reason, hasStopped: true },
      cause,
    },
  );
}
