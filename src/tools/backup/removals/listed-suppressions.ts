/**
 * The suppressions and opt-outs in the list that `ringfold removals` writes. Each is in the field `removed` of a line without streams,
 * so a program that reads removals finds nothing to erase there.
 */

import { z } from 'zod';
import type { CustomerHistory } from '../../../core/customer-store.js';
import { HIDDEN_ID_PREFIX } from '../../../core/reserved-names.js';
import { SUPPRESSION } from '../../../core/shop/suppression.js';
import { NO_BYTES, utf8Bytes } from '../../../lib/binary/bytes.js';
import { uuidBytes } from '../../../lib/uuid/uuid.js';
import type { ParsedHistory } from '../../histories/history-lines.js';
import { AppendIds } from '../../import/append-ids.js';
import { OPT_OUT, optOutsOfHistory } from './opt-outs.js';
import { compareCustomers, historyOf, namedCustomer, type RemovedCustomer } from './removal.js';
import { addSuppressions, missingEvents, suppressionOfEvents } from './suppressions.js';

const LINE = z.object({
  removed: z.strictObject({
    hash: z.int().min(0),
    digest: z.hex(),
    streams: z.tuple([]),
    appends: z.tuple([]),
    suppression: SUPPRESSION.optional(),
    optOuts: z.array(OPT_OUT).optional(),
  }),
});

const APPEND_IDS = new AppendIds('ringfold removals');

/** Returns one line, or none if the events suppress nothing. The events themselves may name an identifier. */
export function suppressionLines({ customerId, events }: CustomerHistory): string[] {
  const isHidden = customerId.startsWith(HIDDEN_ID_PREFIX);
  const suppression = isHidden ? suppressionOfEvents(customerId, events) : undefined;
  const optOuts = optOutsOfHistory(events);
  if (suppression === undefined && optOuts === undefined) return [];
  return [lineOf({ ...namedCustomer(customerId), suppression, optOuts })];
}

export function lineOf({ hash, digest, suppression, optOuts }: RemovedCustomer): string {
  return JSON.stringify({ removed: { hash, digest, streams: [], appends: [], suppression, optOuts } });
}

/** Parses a line that holds a suppression or opt-outs. Returns undefined for any other line. */
export function parseSuppressionLine(text: string): RemovedCustomer | undefined {
  if (!text.includes('"suppression"') && !text.includes('"optOuts"')) return undefined;
  try {
    const { hash, digest, suppression, optOuts } = LINE.parse(JSON.parse(text)).removed;
    if (suppression === undefined) return optOuts && { hash, digest, streams: [], values: [], optOuts };
    const named = namedCustomer(suppression.customerId);
    // Check that the id, the hash and the digest agree. A restore builds row keys from them without checking.
    const isRight = hash === named.hash && digest === named.digest && optOuts === undefined;
    return isRight && suppression.customerId.startsWith(HIDDEN_ID_PREFIX)
      ? { ...named, suppression }
      : undefined;
  } catch {
    return undefined;
  }
}

/**
 * Joins the lines of each customer. There are several after an interrupted answer, or for a long stream.
 * @param lostFromMs a linked customer's withdrawals are left out if the link is older, because it still passes them on
 */
export async function* suppressionsInLines(
  lines: AsyncIterable<string>,
  lostFromMs: number,
): AsyncGenerator<RemovedCustomer> {
  const ofHash: RemovedCustomer[] = [];
  for await (const line of lines) {
    const customer = parseSuppressionLine(line);
    if (customer === undefined) continue;
    if (customer.optOuts !== undefined) {
      customer.optOuts = customer.optOuts.flatMap(({ linkedAtMs = lostFromMs, ...one }) =>
        linkedAtMs < lostFromMs ? [] : one,
      );
      if (customer.optOuts.length === 0) continue;
    }
    if (customer.hash !== ofHash[0]?.hash) yield* ofHash.splice(0).sort(compareCustomers);
    addSuppressions(ofHash, customer);
  }
  yield* ofHash.sort(compareCustomers);
}

/**
 * Returns the append that an import stores for a suppression's line. Its id is derived from the events, so a second
 * import stores nothing new. A customer's opt-outs add nothing, because their line has no id.
 */
export function suppressionHistory(text: string): ParsedHistory | undefined {
  const customer = parseSuppressionLine(text);
  if (customer === undefined) return undefined;
  if (customer.suppression === undefined) return { ...historyOf(customer), events: [] };
  const { customerId, atMs } = customer.suppression;
  const { aggregateType, events } = missingEvents(customer.suppression, undefined);
  const appendId = uuidBytes(APPEND_IDS.ofKey(aggregateType, JSON.stringify(events)))!;
  const times = { occurredAtMs: atMs, recordedAtMs: atMs, isTimeGiven: false };
  return {
    ...historyOf(customer),
    customerId,
    events: events.map(({ type, data }, revision) => ({
      customerId,
      aggregateType,
      revision,
      type,
      version: 1,
      data: utf8Bytes(JSON.stringify(data)),
      metadata: NO_BYTES,
      appendId,
      ...times,
    })),
  };
}
