import { encodeCursor } from '../../../codec/checkpoint.js';
import { decodeConsumedStream, encodeConsumedStream } from '../../../codec/consumed-stream.js';
import {
  decodeCheckpoints,
  decodeTotal,
  encodeCheckpoints,
  encodeTotal,
} from '../../../codec/derived-rows.js';
import { decodeCustomerRecord } from '../../../codec/rows.js';
import { customerHash } from '../../../core/hash.js';
import type { KeyRange } from '../../../core/key-range.js';
import { decodeKey } from '../../../core/model/ordered-key.js';
import { SEGMENTS_CHECKPOINT_ID } from '../../../core/model/segment-events.js';
import { type CheckpointRecord, type Checkpoints, NO_CHECKPOINTS } from '../../../core/stream/checkpoints.js';
import { hasSharedTotals } from '../../../core/stream/checkpoints-chunk.js';
import type { ConsumedStream, Origin } from '../../../core/stream/consumer-stream-state.js';
import { headOf } from '../../../core/stream/records.js';
import { consumerOf } from '../../../partition/consumers/consumer-checkpoints.js';
import { customerAddress, parseDerivedKey, type SlotKeys } from '../../../partition/rows/keys.js';
import { DERIVED_ROW_KINDS } from '../../../partition/rows/row-kinds.js';
import type { FoundRow } from '../../../ports/recoverable-storage.js';
import { decodeIntact, type Recovery } from './store-under-recovery.js';

/** A restarted checkpoint skips more saves than its log can hold unapplied, so that none of them fits it. */
const SAVES_SKIPPED = 2 ** 24;

/**
 * Checks and repairs the views and consumers of one partition. Indexes and projections are dropped, and the node rebuilds
 * them. Consumers are kept, because no event records what they have handled or which timers they have set.
 */
export class CheckpointRecovery {
  private readonly recovery: Recovery;
  private readonly keys: SlotKeys;
  private readonly where: string;
  /** The checkpoints of consumers only. */
  private kept: Checkpoints = NO_CHECKPOINTS;

  constructor(recovery: Recovery, keys: SlotKeys, where: string) {
    this.recovery = recovery;
    this.keys = keys;
    this.where = where;
  }

  async check(): Promise<void> {
    const { recovery, keys, where } = this;
    const { log } = recovery;
    const { value: all = NO_CHECKPOINTS, isDamaged } = await recovery.read(
      keys.checkpoints(),
      decodeCheckpoints,
    );
    this.kept = { ...all, keepers: all.keepers.filter((record) => consumerOf(record) !== undefined) };
    let hasRows = false;
    const damaged = { ofViews: 0, ofConsumers: 0 };
    for await (const row of this.rows()) {
      hasRows = true;
      if (row.damaged) damaged[this.consumerWith(row) === undefined ? 'ofViews' : 'ofConsumers']++;
    }
    if (isDamaged || (hasRows && all === NO_CHECKPOINTS))
      log.damage(
        where,
        'the row that lists its indexes, projections and consumers is lost. Indexes and projections are counted ' +
          'again. Consumers begin here as new ones, without their states, timers and parked events',
      );
    else if (damaged.ofViews > 0)
      log.warning(
        where,
        `rows of indexes and projections are damaged: ${damaged.ofViews}; they are counted again`,
      );
    if (damaged.ofConsumers === 0) return;
    log.damage(
      where,
      `rows with a consumer's state, timers and parked events are damaged: ${damaged.ofConsumers}`,
    );
    log.lose('consumerStates', damaged.ofConsumers);
  }

  /**
   * Deletes the rows of views, and repairs those of consumers. Call it after `check`, once the customers are repaired.
   */
  async repair(): Promise<void> {
    const { recovery, keys, kept } = this;
    await recovery.flush();
    for await (const row of this.rows()) {
      const record = this.consumerWith(row);
      if (record === undefined) recovery.delete(row.key);
      else await this.repairConsumed(row, record);
    }
    if (kept.keepers.length === 0) recovery.delete(keys.checkpoints());
    else recovery.put(keys.checkpoints(), encodeCheckpoints(kept));
  }

  private async repairConsumed(row: FoundRow, { aggregateType }: CheckpointRecord): Promise<void> {
    const { recovery, keys } = this;
    const found = decodeIntact(row, (value) => ({
      customerId: String(decodeKey(parseDerivedKey(row.key).rest).key),
      stream: decodeConsumedStream(decodeTotal(value).value),
    }));
    if (found === undefined) return recovery.delete(row.key);
    const address = customerAddress('', found.customerId, customerHash('', found.customerId));
    const { value: customer } = await recovery.read(keys.customer(address), decodeCustomerRecord);
    const head = headOf(customer, aggregateType);
    if (head === undefined) return recovery.delete(row.key);
    const value = encodeConsumedStream(withoutLostEvents(found.stream, head.lastRevision));
    recovery.put(row.key, encodeTotal({ value, expiresAtMs: 0 }));
  }

  private async *rows(): AsyncGenerator<FoundRow> {
    for (const kind of DERIVED_ROW_KINDS)
      for await (const page of this.recovery.pages(this.keys.all(kind))) yield* page;
  }

  /** Returns the consumer that a row belongs to. It compares bytes, because a damaged key may be too short to parse. */
  private consumerWith({ key }: FoundRow): CheckpointRecord | undefined {
    return this.kept.keepers.find(({ number }) => {
      const prefix = this.keys.ofCheckpoint('total', number);
      return prefix.equals(key.subarray(0, prefix.length));
    });
  }
}

/**
 * Drops the checkpoint of a partition's segments, so that they are rebuilt. A healthy partition needs that too, because
 * a definition or a linked customer may be lost elsewhere.
 */
export async function restartSegments(recovery: Recovery, keys: SlotKeys): Promise<void> {
  const { value: all = NO_CHECKPOINTS } = await recovery.read(keys.checkpoints(), decodeCheckpoints);
  const keepers = all.keepers.filter(({ id }) => id !== SEGMENTS_CHECKPOINT_ID);
  if (keepers.length < all.keepers.length)
    recovery.put(keys.checkpoints(), encodeCheckpoints({ ...all, keepers }));
}

/**
 * Empties the totals that customers share, so that the partition counts its own customers again. A split or a restore
 * leaves a customer's share in another partition, so if only one of them counted again, events would be missing or count
 * twice.
 * @param firstRange the partition's range
 */
export async function restartSharedTotals(
  recovery: Recovery,
  keys: SlotKeys,
  firstRange: KeyRange,
): Promise<void> {
  const { value: all = NO_CHECKPOINTS } = await recovery.read(keys.checkpoints(), decodeCheckpoints);
  const shared = all.keepers.filter(hasSharedTotals);
  if (shared.length === 0) return;
  for (const { number } of shared) {
    const range = { start: keys.ofCheckpoint('total', number), end: keys.ofCheckpoint('total', number + 1) };
    for await (const page of recovery.pages(range)) for (const { key } of page) recovery.delete(key);
  }
  // The checkpoints stay, because a view without one is not built over truncated streams. Their new numbers void what
  // removals have recorded as counted.
  const restarted = shared.map((record, at) => ({
    ...record,
    firstRange,
    number: all.nextNumber + at,
    counter: record.counter + SAVES_SKIPPED,
    cursor: encodeCursor({ fromIndex: 0, sentEvents: 0 }),
  }));
  const keepers = [...all.keepers.filter((record) => !shared.includes(record)), ...restarted];
  recovery.put(
    keys.checkpoints(),
    encodeCheckpoints({ keepers, nextNumber: all.nextNumber + shared.length }),
  );
}

/**
 * Rewinds a consumer to the stream's last surviving event. New events reuse the revisions of lost ones, and the
 * consumer must not skip them as already handled.
 */
function withoutLostEvents(stream: ConsumedStream, lastRevision: number): ConsumedStream {
  if (stream.nextRevision <= lastRevision) return stream;
  const parked = stream.parked.filter(
    ({ revision, timer, writes }) =>
      revision <= lastRevision || (timer !== undefined && !timer.refusal) || writes.length > 0,
  );
  // No handler may compensate for the write of a lost event: it would get the event that reuses the revision.
  const timers = stream.timers.filter(({ refusal }) => !refusal || refusal.origin.revision <= lastRevision);
  const marked = <Kept extends Origin>(origin: Kept): Kept =>
    origin.revision > lastRevision ? { ...origin, needsOperator: true } : origin;
  const writesOf = stream.writesOf && marked(stream.writesOf);
  return {
    ...stream,
    nextRevision: lastRevision + 1,
    waiting: undefined,
    timers,
    writesOf,
    parked: parked.map(marked),
  };
}
