/**
 * The suppressions in the list that `ringfold removals` writes. Each is in the field `removed` of a line without streams,
 * so a program that reads removals finds nothing to erase there.
 */

import { z } from 'zod';
import { customerDigest } from '../../../client/customer-digest.js';
import type { CustomerHistory } from '../../../core/customer-store.js';
import { customerHash } from '../../../core/hash.js';
import { HIDDEN_ID_PREFIX } from '../../../core/reserved-names.js';
import { joinSuppressions, SUPPRESSION, type Suppression } from '../../../core/shop/suppression.js';
import { NO_BYTES, utf8Bytes } from '../../../lib/binary/bytes.js';
import { uuidBytes } from '../../../lib/uuid/uuid.js';
import type { ParsedHistory } from '../../histories/history-lines.js';
import { AppendIds } from '../../import/append-ids.js';
import { compareCustomers, historyOf, type RemovedCustomer } from './removal.js';
import { missingEvents, suppressionOfEvents } from './suppressions.js';

type SuppressingCustomer = RemovedCustomer & { suppression: Suppression };

const LINE = z.object({
  removed: z.strictObject({
    hash: z.int(),
    digest: z.string(),
    streams: z.tuple([]),
    appends: z.tuple([]),
    suppression: SUPPRESSION,
  }),
});

const APPEND_IDS = new AppendIds('ringfold removals');

/** Returns one line, or none if the hidden customer's events suppress nothing. */
export function suppressionLines({ customerId, events }: CustomerHistory): string[] {
  const suppression = suppressionOfEvents(customerId, events);
  if (suppression === undefined) return [];
  return [JSON.stringify({ removed: { ...nameOf(customerId), streams: [], appends: [], suppression } })];
}

/** Parses a line that holds a suppression. Returns undefined for any other line. */
export function parseSuppressionLine(text: string): SuppressingCustomer | undefined {
  if (!text.includes('"suppression"')) return undefined;
  try {
    const { hash, digest, suppression } = LINE.parse(JSON.parse(text)).removed;
    const name = nameOf(suppression.customerId);
    // Check that the id, the hash and the digest agree. A restore builds row keys from them without checking.
    if (!suppression.customerId.startsWith(HIDDEN_ID_PREFIX) || hash !== name.hash || digest !== name.digest)
      return undefined;
    return { hash, digest, streams: [], values: [], suppression };
  } catch {
    return undefined;
  }
}

/** Joins the lines of each customer. There are several after an interrupted answer, or for a long stream. */
export async function* suppressionsInLines(lines: AsyncIterable<string>): AsyncGenerator<RemovedCustomer> {
  const ofHash: RemovedCustomer[] = [];
  for await (const line of lines) {
    const customer = parseSuppressionLine(line);
    if (customer === undefined) continue;
    if (customer.hash !== ofHash[0]?.hash) yield* ofHash.splice(0).sort(compareCustomers);
    const known = ofHash.find(({ digest }) => digest === customer.digest);
    if (known === undefined) ofHash.push(customer);
    else known.suppression = joinSuppressions(known.suppression, customer.suppression);
  }
  yield* ofHash.sort(compareCustomers);
}

/**
 * Returns the append that an import stores for a suppression's line. Its id is derived from the events, so a second
 * import stores nothing new.
 */
export function suppressionHistory(text: string): ParsedHistory | undefined {
  const customer = parseSuppressionLine(text);
  if (customer === undefined) return undefined;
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

function nameOf(customerId: string): Pick<RemovedCustomer, 'hash' | 'digest'> {
  return { hash: customerHash('', customerId), digest: customerDigest(customerId) };
}
