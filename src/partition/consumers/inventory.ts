import { decodeConsumedStream } from '../../codec/consumed-stream.js';
import { decodeTotal } from '../../codec/derived-rows.js';
import type { ConsumerInventory } from '../../core/consumers.js';
import { customerHash } from '../../core/hash.js';
import { decodeKey } from '../../core/model/ordered-key.js';
import type { CheckpointRecord } from '../../core/stream/checkpoints.js';
import type { Row, Storage } from '../../ports/storage.js';
import { parseDerivedKey, type SlotKeys } from '../rows/keys.js';
import { RowCursor } from '../rows/row-cursor.js';
import type { StreamName } from './consumed-streams.js';

interface RowSource {
  storage: Storage;
  keys: SlotKeys;
}

/** The stored rows of a consumer. After a split they may include customers who have left the partition. */
export async function* storedStreams(
  { storage, keys }: RowSource,
  records: readonly CheckpointRecord[],
): AsyncGenerator<{ name: StreamName; row: Row; hasLeft: boolean }> {
  for (const { number, aggregateType } of records) {
    const range = { start: keys.ofCheckpoint('total', number), end: keys.ofCheckpoint('total', number + 1) };
    const rows = new RowCursor(storage, range);
    for (let row = await rows.next(); row !== undefined; row = await rows.next()) {
      const customerId = String(decodeKey(parseDerivedKey(row.key).rest).key);
      yield { name: { customerId, aggregateType }, row, hasLeft: !keys.has(customerHash('', customerId)) };
    }
  }
}

/** Counts what a consumer keeps in one partition. */
export async function inventoryOf(
  source: RowSource,
  records: readonly CheckpointRecord[],
): Promise<ConsumerInventory> {
  const inventory = { states: 0, timers: 0, writes: 0, failures: 0 };
  for await (const { row, hasLeft } of storedStreams(source, records)) {
    if (hasLeft) continue;
    const { state, timers, writes, waiting, parked } = decodeConsumedStream(decodeTotal(row.value).value);
    const failedTimers = timers.filter(({ attempts }) => attempts > 0).length;
    inventory.states += state.length > 0 ? 1 : 0;
    inventory.timers += timers.length - failedTimers;
    inventory.writes += writes.length;
    inventory.failures += failedTimers + parked.length + (waiting === undefined ? 0 : 1);
  }
  return inventory;
}
