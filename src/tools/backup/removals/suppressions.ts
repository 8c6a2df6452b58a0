/** The streams that keep removed persons out, as `features/identity/aggregates.ts` defines them. */

import { decodeCommit } from '../../../codec/rows.js';
import type { StoredEvent } from '../../../core/customer-store.js';
import {
  DIGEST_KEYS_AGGREGATE,
  HIDDEN_ID_PREFIX,
  RESTRICTION_AGGREGATE,
  SUPPRESSION_AGGREGATES,
} from '../../../core/reserved-names.js';
import {
  eventsToAdd,
  joinSuppressions,
  type Suppression,
  suppressionOf,
} from '../../../core/shop/suppression.js';
import { asBuffer, parseJsonBytes } from '../../../lib/binary/bytes.js';
import { type BackupRow, streamOf } from '../../../partition/backup/backup-rows.js';
import { joinOptOuts } from './opt-outs.js';
import type { RemovedCustomer, RemovedCustomers } from './removal.js';

const HIDDEN_ID_BYTES = Buffer.from(HIDDEN_ID_PREFIX);

export function suppressionOfRow(row: BackupRow): Suppression | undefined {
  if (row.kind !== 'commit' || !asBuffer(row.key).includes(HIDDEN_ID_BYTES)) return undefined;
  const { customerId, aggregateType } = streamOf(row);
  if (!SUPPRESSION_AGGREGATES.includes(aggregateType)) return undefined;
  return suppressionOfEvents(customerId, decodeCommit(row.value).events);
}

/** Returns what the removal log and the list of removals keep of these events. */
export function suppressionOfEvents(
  customerId: string,
  events: readonly StoredEvent[],
): Suppression | undefined {
  return suppressionOf(
    customerId,
    events.map(({ type, data }) => ({ type, data: parseJsonBytes(data) })),
  );
}

/** Returns the events that turn a hidden customer's stored state into the wanted one. */
export function missingEvents(
  wanted: Suppression,
  stored: Suppression | undefined,
): { aggregateType: string; events: { type: string; data: object }[] } {
  const { keys } = wanted;
  if (keys === undefined)
    return { aggregateType: RESTRICTION_AGGREGATE, events: eventsToAdd(wanted, stored) };
  const missing = keys.filter((key) => !stored?.keys?.includes(key));
  return {
    aggregateType: DIGEST_KEYS_AGGREGATE,
    events: missing.map((key) => ({ type: 'key-added', data: { key } })),
  };
}

/** Adds a customer's suppression and opt-outs to the customers of its hash. */
export function addSuppressions(ofHash: RemovedCustomer[], found: RemovedCustomer): void {
  const known = ofHash.find(({ digest }) => digest === found.digest);
  if (known === undefined) ofHash.push(found);
  else if (found.optOuts !== undefined) known.optOuts = joinOptOuts(known.optOuts, found.optOuts);
  else known.suppression = joinSuppressions(known.suppression, found.suppression);
}

/** Keeps the suppressions, their keys and the opt-outs, without any removal. */
export async function* onlySuppressions(customers: RemovedCustomers): AsyncGenerator<RemovedCustomer> {
  for await (const { hash, digest, suppression, optOuts } of customers)
    if (suppression ?? optOuts) yield { hash, digest, streams: [], values: [], suppression, optOuts };
}

/** Leaves out the opt-outs of customers and of addresses. */
export async function* withoutOptOuts(customers: RemovedCustomers): AsyncGenerator<RemovedCustomer> {
  for await (const { suppression, ...customer } of customers)
    yield {
      ...customer,
      optOuts: undefined,
      suppression: suppression && { ...suppression, optOuts: undefined },
    };
}

/** Whether a person is or was suppressed, or has opted out. Keys alone keep nobody out. */
export async function suppressesAnybody(customers: RemovedCustomers): Promise<boolean> {
  for await (const { suppression, optOuts } of customers)
    if (suppression?.atMs || suppression?.withdrawals || suppression?.optOuts || optOuts) return true;
  return false;
}
