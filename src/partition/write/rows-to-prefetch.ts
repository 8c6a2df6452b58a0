/** Names the rows that an entry is probably decided from. A row that is missing here costs a query of its own. */
import { decodeCustomerKeys } from '../../codec/derived-rows.js';
import { customerHash } from '../../core/hash.js';
import { decodeKey } from '../../core/model/ordered-key.js';
import type { LogEntry, SetEntry } from '../../core/stream/log-entry.js';
import type { RowHold } from '../../ports/remote-rows.js';
import type { CheckpointRows } from '../rows/checkpoint-rows.js';
import type { CustomerRows } from '../rows/customer-rows.js';
import { type CustomerAddress, customerAddress, type SlotKeys } from '../rows/keys.js';
import { customerPart } from './apply-checkpoint-changes.js';

interface DecidedRows {
  keys: SlotKeys;
  rows: CustomerRows;
  checkpoints: CheckpointRows;
}

export function expectRowsOfCustomer(
  entry: LogEntry,
  address: CustomerAddress,
  { rows }: Pick<DecidedRows, 'rows'>,
  hold: RowHold,
): void {
  if (rows.expect(address, hold) && entry.kind === 'append') {
    if (rows.latest(address) === undefined) rows.expectTombstone(address, hold);
  } else rows.expectTombstone(address, hold);
  if (entry.kind === 'append') rows.expectAppend(address, entry.appendId, hold);
  if (entry.kind !== 'restore') return;
  const { commit, removedAppends, knownAppends = [] } = entry;
  for (const { appendId } of [...removedAppends, ...knownAppends, ...(commit ? [commit.commit] : [])])
    rows.expectAppend(address, appendId, hold);
  for (const appendId of commit?.earlierAppendIds ?? []) rows.expectAppend(address, appendId, hold);
}

export function expectRowsOfSet(
  { keepers }: Pick<SetEntry, 'keepers'>,
  { keys, rows, checkpoints }: DecidedRows,
  hold: RowHold,
): void {
  const expectCustomer = (customerId: string) => {
    const address = customerAddress('', customerId, customerHash('', customerId));
    if (!hold.add(keys.customer(address))) return;
    if (rows.latest(address, 'peek')?.hasTombstone !== false) rows.expectTombstone(address, hold);
  };
  const known = checkpoints.latest();
  let { nextNumber } = known;
  for (const { id, isByCustomer, customers, totals } of keepers) {
    const number = known.keepers.find((checkpoint) => checkpoint.id === id)?.number ?? nextNumber++;
    if (isByCustomer) for (const { key } of totals) expectCustomer(String(decodeKey(key).key));
    for (const { customerId, keys: wanted } of customers) {
      expectCustomer(customerId);
      const rowKey = keys.ofCheckpoint('customerKeys', number, customerPart(customerId));
      const row = hold.add(rowKey) ? checkpoints.latestRow(rowKey) : undefined;
      for (const key of row === undefined ? wanted : [...wanted, ...decodeCustomerKeys(row)])
        hold.add(keys.ofCheckpoint('posting', number, key));
    }
  }
}
