import { encodeCursor } from '../../codec/checkpoint.js';
import { decodeConsumedStream, encodeConsumedStream } from '../../codec/consumed-stream.js';
import { decodeTotal } from '../../codec/derived-rows.js';
import type { Model } from '../../core/model/model.js';
import type { CheckpointRecord } from '../../core/stream/checkpoints.js';
import {
  CHECKPOINTS_CHUNK_BYTES,
  type CheckpointDefinition,
  type CheckpointList,
  type DerivedRowsChunk,
  derivedRowBytes,
  hasSharedTotals,
  type KeyedTotal,
} from '../../core/stream/checkpoints-chunk.js';
import { UNKNOWN_STREAM } from '../../core/stream/consumer-stream-state.js';
import { skippingRestored } from '../../core/stream/inherited-cursor.js';
import type { CheckpointChange, SetEntry } from '../../core/stream/log-entry.js';
import { headOf, type StreamHead } from '../../core/stream/records.js';
import { Semaphore } from '../../lib/async/semaphore.js';
import { latin1Text } from '../../lib/binary/bytes.js';
import { customerOfTotal } from '../backup/scrub-checkpoints.js';
import { consumerOf } from '../consumers/consumer-checkpoints.js';
import type { PartitionCopy } from '../partition-copy.js';
import { addressOf } from '../rows/keys.js';
import { withRows } from '../rows/prefetch-rows.js';
import { idOf } from '../views/derive-step.js';
import { checkDerivedRows, checkedCheckpointsChunk, outOfOrder } from './check-checkpoints.js';
import { mergedTotal } from './merged-total.js';

type RestoredSet = Pick<SetEntry, 'keepers' | 'cursor' | 'dropped'>;

/** Resolves when the set is applied. It must not give up while its entry may still be applied. */
type Propose = (set: RestoredSet) => Promise<void>;

/** Turns the steps that restore views and consumers into changes of a closed partition. It runs on the owner. */
export class RestoredCheckpoints {
  private readonly copy: PartitionCopy;
  private readonly model: Model;
  /** Runs one step at a time, because each reads what the earlier ones have written. */
  private readonly lock = new Semaphore(1);

  constructor(copy: PartitionCopy, model: Model) {
    this.copy = copy;
    this.model = model;
  }

  /** A step that is repeated changes nothing. @throws INVALID_ARGUMENT, and what `propose` throws */
  async take(content: Uint8Array, propose: Propose): Promise<void> {
    const chunk = checkedCheckpointsChunk(content);
    await this.lock.run(async () => {
      await this.copy.log.readBarrier();
      if (chunk.kind === 'list') return await this.list(chunk, propose);
      const record = this.recordOf(chunk.keeperId);
      checkDerivedRows(chunk, record);
      if (this.#isRebuilt(record)) return;
      if (hasSharedTotals(record)) await this.sharedTotals(chunk, propose);
      else await this.customersRows(chunk, record, propose);
    });
  }

  /**
   * Creates the listed checkpoints. Keeps the rows of an earlier attempt, unless the model or the backup's files have
   * changed since.
   */
  private async list({ keepers }: CheckpointList, propose: Propose): Promise<void> {
    const { keys, restoration } = this.copy;
    const wanted = keepers.map((checkpoint) => ({
      ...checkpoint,
      cursor: encodeCursor(
        this.#isRebuilt(checkpoint)
          ? { fromIndex: 0, sentEvents: 0 }
          : skippingRestored(checkpoint.cursor, keys.range, restoration.restoredAtIndex),
      ),
    }));
    const known = this.copy.checkpoints.latest().keepers;
    const dropped = known.filter((record) => !wanted.some((one) => isSame(one, record))).map(({ id }) => id);
    if (dropped.length > 0)
      await propose({ keepers: [], cursor: encodeCursor({ fromIndex: 0, sentEvents: 0 }), dropped });
    const added = wanted.filter((one) => !known.some((record) => isSame(one, record)));
    for (const group of Map.groupBy(added, ({ cursor }) => latin1Text(cursor)).values())
      await propose({
        keepers: group.map((one) => changeOf(one, hasSharedTotals(one) ? { isRestored: true } : {})),
        cursor: group[0]!.cursor,
        dropped: [],
      });
  }

  /** An index on whole states needs no rows from the backup. They would lack a customer who was redacted since. */
  #isRebuilt({ id }: CheckpointDefinition): boolean {
    const index = this.model.indexes.find((one) => idOf(one) === id);
    return index !== undefined && index.keysOfEvent === undefined && index.eventTypes.size === 0;
  }

  private async customersRows(
    chunk: DerivedRowsChunk,
    record: CheckpointRecord,
    propose: Propose,
  ): Promise<void> {
    const streamOf = (customerId: string) => this.restoredStream(customerId, record, chunk.asOfIndex);
    const restoredRows = () => ({
      customers: chunk.customers
        .filter(({ customerId }) => streamOf(customerId) !== undefined)
        .map((row) => ({ ...row, areAdded: false })),
      totals: chunk.totals.flatMap((row) => {
        const head = streamOf(customerOfTotal(row));
        if (head === undefined) return [];
        return consumerOf(record) === undefined ? row : withinStream(row, head);
      }),
    });
    const { customers, totals } = await withRows(this.copy, restoredRows, (hold) => {
      for (const id of [
        ...chunk.customers.map((row) => row.customerId),
        ...chunk.totals.map(customerOfTotal),
      ])
        hold.add(this.copy.keys.customer(addressOf(id)));
    });
    if (customers.length + totals.length === 0) return;
    await propose({ keepers: [changeOf(record, { customers, totals })], cursor: record.cursor, dropped: [] });
  }

  /**
   * Returns the head of a restored stream. Undefined if the restore has left the stream out. Then the log must not get
   * its customer's id or keys.
   */
  private restoredStream(
    customerId: string,
    { aggregateType }: CheckpointRecord,
    asOfIndex: number | undefined,
  ): StreamHead | undefined {
    const { keys, customers } = this.copy;
    const address = addressOf(customerId);
    if (!keys.has(address.hash)) throw outOfOrder('has a customer of another partition');
    const customer = customers.published(address);
    if (asOfIndex !== undefined && customer?.hasTombstone) {
      const removed = customers
        .tombstone(address)
        ?.streams.find((one) => one.aggregateType === aggregateType);
      if ((removed?.originIndex ?? 0) > asOfIndex) return undefined;
    }
    return headOf(customer, aggregateType);
  }

  /**
   * Totals of several parts are merged, which must happen once. So the record's counter says how many totals it has taken,
   * and a repeated step skips as many. Merged totals may be much larger than the step's, and need several entries.
   */
  private async sharedTotals(chunk: DerivedRowsChunk, propose: Propose): Promise<void> {
    const { checkpoints, keys, clock } = this.copy;
    const { keeperId, totals, totalsBefore = 0 } = chunk;
    const projection = this.model.projections.find((one) => idOf(one) === keeperId);
    for (;;) {
      const record = this.recordOf(keeperId);
      const taken = record.counter - 1;
      if (taken < totalsBefore) throw outOfOrder(`comes before earlier totals of ${keeperId}`);
      const left = totals.slice(taken - totalsBefore);
      const rowKeyOf = ({ key }: KeyedTotal) => keys.ofCheckpoint('total', record.number, key);
      const mergeSome = () => {
        const some: KeyedTotal[] = [];
        let sizeBytes = 0;
        for (const total of left) {
          const row = checkpoints.latestRow(rowKeyOf(total));
          const next =
            row === undefined ? total : mergedTotal(decodeTotal(row), total, projection, clock.nowMs());
          some.push(next);
          sizeBytes += derivedRowBytes(next);
          if (sizeBytes >= 2 * CHECKPOINTS_CHUNK_BYTES) break;
        }
        return some;
      };
      const merged = await withRows(this.copy, mergeSome, (hold) => {
        for (const total of left) hold.add(rowKeyOf(total));
      });
      if (merged.length === 0) return;
      const change = changeOf(record, { counter: taken + merged.length, totals: merged });
      await propose({ keepers: [change], cursor: record.cursor, dropped: [] });
    }
  }

  private recordOf(id: string): CheckpointRecord {
    const record = this.copy.checkpoints.latest().keepers.find((one) => one.id === id);
    if (record === undefined) throw outOfOrder('has rows of a view or consumer that it has not listed');
    return record;
  }
}

function changeOf(definition: CheckpointDefinition, rows: Partial<CheckpointChange>): CheckpointChange {
  const { id, aggregateType, isByCustomer, fingerprint } = definition;
  return { id, aggregateType, isByCustomer, fingerprint, counter: 0, customers: [], totals: [], ...rows };
}

function isSame(one: Omit<CheckpointRecord, 'number' | 'counter'>, other: CheckpointRecord): boolean {
  return (
    one.id === other.id &&
    one.fingerprint === other.fingerprint &&
    latin1Text(one.cursor) === latin1Text(other.cursor)
  );
}

/**
 * `--until` can end a stream before events that the consumer has handled. New events will reuse those revisions, so
 * this moves the consumer's position back. It drops the state, timers and writes, which may depend on the lost events.
 */
function withinStream(row: KeyedTotal, { lastRevision }: StreamHead): KeyedTotal {
  const stream = decodeConsumedStream(row.value);
  const nextRevision = lastRevision + 1;
  if (stream.nextRevision > nextRevision) {
    const parked = stream.parked.filter(
      ({ revision, timer }) =>
        revision < nextRevision && (timer === undefined || timer.refusal !== undefined),
    );
    // The refusals of the remaining events stay, because their compensation is still owed.
    const timers = stream.timers.filter(({ refusal }) => refusal && refusal.origin.revision < nextRevision);
    return { ...row, value: encodeConsumedStream({ ...UNKNOWN_STREAM, nextRevision, timers, parked }) };
  }
  const isFailureLost = stream.nextRevision === nextRevision && (stream.waiting?.attempts ?? 0) > 0;
  return isFailureLost ? { ...row, value: encodeConsumedStream({ ...stream, waiting: undefined }) } : row;
}
