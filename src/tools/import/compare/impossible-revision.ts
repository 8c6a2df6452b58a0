import type { AppendItem, AppendOutcome } from '../../../client/types.js';
import { IMPOSSIBLE_REVISION } from '../../../core/stream/expected-revision.js';

/**
 * Builds an append that asks whether an append id is known, and never writes. This works because a node checks the
 * append id before the expected revision.
 */
export function question({ customerId, aggregate, events }: AppendItem, appendId: string): AppendItem {
  return { customerId, aggregate, appendId, events, expected: IMPOSSIBLE_REVISION };
}

/** Whether the answer to a question says that the append id is known. */
export function isKnownIn(outcome: AppendOutcome): boolean {
  return outcome.ok || outcome.error.code === 'APPEND_ID_REUSED';
}

/** Returns the first revision of a known append id, or undefined if the id is unknown. @throws any other refusal */
export function firstRevisionOf(outcome: AppendOutcome): bigint | undefined {
  if (outcome.ok) return outcome.firstRevision;
  const { code, details } = outcome.error;
  if (code === 'REVISION_CONFLICT') return undefined;
  if (code === 'APPEND_ID_REUSED' && details.firstRevision !== undefined)
    return BigInt(String(details.firstRevision));
  throw outcome.error;
}
