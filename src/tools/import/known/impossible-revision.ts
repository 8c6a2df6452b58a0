import type { AppendItem, AppendOutcome } from '../../../client/types.js';
import { IMPOSSIBLE_REVISION } from '../../../core/stream/expected-revision.js';

/**
 * An append that asks whether its id is known and writes nothing either way: a node looks at the append id first and
 * at the expected revision after that.
 */
export function question({ customerId, aggregate, events }: AppendItem, appendId: string): AppendItem {
  return { customerId, aggregate, appendId, events, expected: IMPOSSIBLE_REVISION };
}

/** Whether the answer to a question says that the append id is known. */
export function isKnownIn(outcome: AppendOutcome): boolean {
  return outcome.ok || outcome.error.code === 'APPEND_ID_REUSED';
}

/** Where the events of a known append id begin; undefined when the id is not known. @throws any other refusal */
export function firstRevisionOf(outcome: AppendOutcome): bigint | undefined {
  if (outcome.ok) return outcome.firstRevision;
  const { code, details } = outcome.error;
  if (code === 'REVISION_CONFLICT') return undefined;
  if (code === 'APPEND_ID_REUSED' && details.firstRevision !== undefined)
    return BigInt(String(details.firstRevision));
  throw outcome.error;
}
