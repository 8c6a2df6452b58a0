import { decodeCustomerRecord } from '../../../codec/rows.js';
import type { CustomerHistory } from '../../../core/customer-store.js';
import { redactionsAt } from '../../../core/redaction.js';
import { type CustomerRecord, headOf } from '../../../core/stream/records.js';
import { hexText } from '../../../lib/binary/bytes.js';
import { type BackupRow, streamOf } from '../../../partition/backup/backup-rows.js';
import { type Backup, HISTORY_FORMAT } from '../format/manifest.js';
import { digestOfRow } from '../merge/customer-heads.js';
import { mergedHistories } from '../merge/merged-histories.js';
import { mergedRows } from '../merge/merged-rows.js';
import { HashLookup, type RemovedCustomer, type RemovedCustomers, takesEvent } from './removal.js';
import type { Kept } from './spill-store.js';
import { unlessStopped } from './tombstones.js';

/** Selects the customers whose removed events or values a restore of the chain would bring back. */
export async function* affectedCustomers(
  chain: readonly Backup[],
  removed: Kept<RemovedCustomer>,
  signal: AbortSignal,
): AsyncGenerator<RemovedCustomer> {
  if (removed.isEmpty) return;
  yield* chain.at(-1)!.manifest.format === HISTORY_FORMAT
    ? affectedInHistories(
        unlessStopped(mergedHistories({ chain }), signal),
        new HashLookup(removed),
        takesFromHistory,
      )
    : affectedInRows(unlessStopped(mergedRows({ chain }), signal), removed);
}

export function affectedInRows(
  pages: AsyncIterable<readonly BackupRow[]>,
  removed: RemovedCustomers,
): AsyncGenerator<RemovedCustomer> {
  const customerRows = async function* () {
    for await (const rows of pages) yield* rows.filter(({ kind }) => kind === 'customer' || kind === 'cut');
  };
  return affected(
    customerRows(),
    new HashLookup(removed),
    (row) => row.hash,
    (customer, row) =>
      customer.digest === digestOfRow(row) &&
      (row.kind === 'cut'
        ? customer.streams.some(({ aggregate }) => aggregate === streamOf(row).aggregateType)
        : takesFromRecord(customer, decodeCustomerRecord(row.value))),
  );
}

export function affectedInHistories(
  histories: AsyncIterable<CustomerHistory>,
  lookup: HashLookup<RemovedCustomer>,
  isAffected: (customer: RemovedCustomer, history: CustomerHistory) => boolean,
): AsyncGenerator<RemovedCustomer> {
  return affected(
    histories,
    lookup,
    (history) => history.customerHash,
    (customer, history) =>
      customer.digest === hexText(history.customerDigest) && isAffected(customer, history),
  );
}

/** Yields each customer once, in the order of the removals. */
async function* affected<Item>(
  items: AsyncIterable<Item>,
  lookup: HashLookup<RemovedCustomer>,
  hashOf: (item: Item) => number,
  isAffected: (customer: RemovedCustomer, item: Item) => boolean,
): AsyncGenerator<RemovedCustomer> {
  let candidates: readonly RemovedCustomer[] = [];
  const found = new Set<RemovedCustomer>();
  for await (const item of items) {
    const next = await lookup.at(hashOf(item));
    if (next !== candidates && found.size > 0) yield* candidates.filter((customer) => found.delete(customer));
    candidates = next;
    for (const customer of candidates) if (isAffected(customer, item)) found.add(customer);
  }
  yield* candidates.filter((customer) => found.has(customer));
}

export function takesFromHistory(customer: RemovedCustomer, history: CustomerHistory): boolean {
  const { events, values = [], earlierStates = [] } = history;
  return (
    [...events, ...earlierStates].some((one) => takesEvent(customer, one.aggregateType, one.revision)) ||
    events.some((event) => redactionsAt(customer.redactions ?? [], event).length > 0) ||
    values.some(({ version }) => takesValue(customer, version))
  );
}

function takesFromRecord(customer: RemovedCustomer, { streams, values }: CustomerRecord): boolean {
  return (
    // A successor cluster's removal of the whole customer also deletes the streams that it does not list.
    (streams.length > 0 && customer.values.some(({ isInherited }) => !isInherited)) ||
    streams.some((head) => takesEvent(customer, head.aggregateType, head.firstRevision)) ||
    (customer.redactions ?? []).some(
      (one) => one.revision <= (headOf({ streams }, one.aggregateType)?.lastRevision ?? -1),
    ) ||
    values.some(({ version }) => takesValue(customer, version))
  );
}

export function takesValue({ values }: RemovedCustomer, version: number): boolean {
  return values.some(({ lastVersion }) => version <= lastVersion);
}
