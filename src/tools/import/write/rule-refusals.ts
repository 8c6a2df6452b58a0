import { isConstraintError } from '../../../core/model/constraints.js';
import { WITHDRAWN } from '../../../core/shop/profile/lists/list-history.js';
import { LIST_FIELD } from '../../../core/shop/profile/lists/list-row.js';
import type { Fates } from '../append-fate.js';
import { followingId } from '../append-ids.js';
import { isSale } from '../compare/sales/sale-record.js';
import type { NumberedAppend, SourceRecord } from '../imported-append.js';

/**
 * Keeps out the payments, refunds and cancellations of a record whose order a constraint has refused. They expect the revision
 * that the order would have had, so their first attempt fails too. This class keeps them from being retried.
 */
export class RefusedOrders {
  readonly #records = new WeakSet<SourceRecord>();

  record(outcomes: Fates): void {
    for (const [{ record, events }, fate] of outcomes)
      if (isConstraintError(fate) && events.some(({ type }) => type === 'order-placed'))
        this.#records.add(record);
  }

  /** Whether to skip an append. An excluded append needs no fate, because its record is already a bad line. */
  excludes(append: NumberedAppend): boolean {
    return this.#records.has(append.record) && isSale(append);
  }
}

/**
 * Returns new appends for the consent withdrawals in refused appends. A list row's changes are one append, and its
 * withdrawals must be stored even if a constraint refuses another change.
 */
export function withdrawalsLeftBy(outcomes: Fates): NumberedAppend[] {
  const left: NumberedAppend[] = [];
  for (const [append, fate] of outcomes) {
    if (!isConstraintError(fate) || fate.details.eventType === WITHDRAWN) continue;
    const events = append.events.filter(({ type, metadata }) => type === WITHDRAWN && metadata?.[LIST_FIELD]);
    if (events.length === 0) continue;
    const appendId = followingId(append.appendId, 'list', 0);
    left.push({ ...append, appendId, events, expected: 'stream_exists', writtenAs: undefined });
  }
  return left;
}
