import { consentEvents } from '../../../../core/shop/profile/lists/consent-difference.js';
import {
  fieldOf,
  GIVEN,
  latestEventOf,
  WITHDRAWN,
} from '../../../../core/shop/profile/lists/list-history.js';
import type { NumberedAppend } from '../../imported-append.js';
import { lruCache } from '../../lru-cache.js';
import type { CompareResult } from '../compare-result.js';
import type { Comparison, Decision } from '../comparison.js';
import type { StoredStreams } from '../stored-streams.js';
import { storedEventOf } from './list-events.js';
import { listRemark } from './list-remarks.js';

const WITHDRAWALS_REMEMBERED_MAX = 100_000;

/**
 * Keeps a `consent-given` without a time from overriding a withdrawal, in files that are not lists. A withdrawal in an
 * earlier line of the same file is known to be older.
 */
export class UndatedConsents implements Comparison {
  readonly #result: CompareResult;
  readonly #withdrawalsOfFile = lruCache<true>(WITHDRAWALS_REMEMBERED_MAX);

  constructor(result: CompareResult) {
    this.#result = result;
  }

  async decide(batch: readonly NumberedAppend[], streams: StoredStreams) {
    const decisions = new Map<NumberedAppend, Decision>();
    const undated = batch.filter(isUndatedConsent);
    const stored = undated.length === 0 ? undefined : await streams.readIfAllowed(undated);
    for (const append of batch) {
      const { customerId, appendId, events } = append;
      if (events.some(({ type }) => type === WITHDRAWN))
        this.#withdrawalsOfFile.set(customerId + appendId, true);
      const stream = stored?.get(append);
      if (stream === undefined || stream.events.some((event) => event.appendId === appendId)) continue;
      const last = latestEventOf(
        consentEvents(stream.events.map(storedEventOf), fieldOf(events[0]!, 'purpose')),
      );
      if (last?.type !== WITHDRAWN || this.#withdrawalsOfFile.has(customerId + last.appendId)) continue;
      this.#result.skip(listRemark('withdrawal-stands'), append);
      decisions.set(append, []);
    }
    return decisions;
  }
}

/** A line with an expected revision states its own place in the stream, so it needs no check. */
function isUndatedConsent({ aggregate, events, expected, row }: NumberedAppend): boolean {
  const [event] = events;
  return (
    event?.type === GIVEN &&
    event.occurredAt === undefined &&
    events.length === 1 &&
    aggregate === 'customer' &&
    row === undefined &&
    typeof expected !== 'number' &&
    typeof expected !== 'bigint'
  );
}
