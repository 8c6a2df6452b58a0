import type { LossCause } from '../../core/webhook-losses.js';
import type { Meaning } from './vendors/delivery.js';

/**
 * Returns the cause under which a webhook that was not applied is listed, or undefined if it would have changed nothing.
 * Deletions have causes of their own, because no export has them.
 */
export function lossCauseOf(meaning: Meaning, failure: LossCause): LossCause | undefined {
  switch (meaning.kind) {
    case 'ignored':
    case 'unread':
      return undefined;
    case 'rejected':
      return meaning.reason === 'unreadable' || meaning.reason === 'api-version' ? 'rejected' : undefined;
    case 'deletion':
    case 'erased-buyer':
      return 'deletion-request';
    case 'writes':
      return meaning.writes.some(({ kind }) => kind === 'deleted-order') ? 'deleted-order' : failure;
  }
}

/** Returns when the record has changed at the vendor. That can be long before its delivery. */
export function changeTimeOf(meaning: Meaning, receivedAtMs: number): number {
  // Only the first write counts, because a buyer's name is dated by the order's creation.
  const main = meaning.kind === 'writes' ? (meaning.writes[0] ?? meaning) : meaning;
  const dated = 'report' in main ? main.report : 'statement' in main ? main.statement : undefined;
  return Math.min(receivedAtMs, dated?.asOfMs ?? receivedAtMs);
}
