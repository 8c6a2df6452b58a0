/** Takes removed customers out of a backup's section of views and consumers. */

import { decodeCheckpointsChunk, encodeCheckpointsChunk } from '../../codec/checkpoints-chunk.js';
import { decodeConsumedStream, encodeConsumedStream } from '../../codec/consumed-stream.js';
import type { WriteRequest } from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import { customerHash } from '../../core/hash.js';
import { decodeKey } from '../../core/model/ordered-key.js';
import type {
  BackedUpCheckpoint,
  CheckpointList,
  DerivedRowsChunk,
  KeyedTotal,
} from '../../core/stream/checkpoints-chunk.js';
import {
  type ConsumerTimer,
  type Origin,
  type PendingRefusal,
  refusalTimer,
} from '../../core/stream/consumer-stream-state.js';
import type { Cursor, InheritedCursor } from '../../core/stream/cursor.js';
import { consumerOf } from '../consumers/consumer-checkpoints.js';
import { isIndex } from '../write/apply-checkpoint-changes.js';

/**
 * Whether a customer's stream was removed after the backup. Without an aggregate: whether the whole customer was. It is
 * also asked about customers that the backup does not have.
 * @param isOfIndex also return true after a redaction, because only the model knows which index keys came from the old
 * value
 */
export interface IsRemoved {
  (customerId: string, aggregateType: string | undefined, isOfIndex?: boolean): boolean | Promise<boolean>;
  /** By aggregate: the hashes of the customers who were redacted after the backup, in order. */
  readonly redactedHashes?: ReadonlyMap<string, readonly number[]>;
}

/** With more ranges, an index reads all events of a part again. Each save of its checkpoint carries the ranges. */
const RANGES_MAX = 64;

/**
 * A section without the index keys, totals by customer and consumers' rows of removed streams, without unfinished writes to
 * them, and without their ids in positions. Other totals outlive their customers, as they do in a cluster.
 *
 * @param onDropped is called with the number of rows, writes or positions that a chunk loses
 */
export async function* checkpointsWithout(
  records: AsyncIterable<Uint8Array>,
  isRemoved: IsRemoved,
  onDropped: (count: number) => void = () => {},
): AsyncGenerator<Uint8Array> {
  let keepers: readonly BackedUpCheckpoint[] = [];
  for await (const record of records) {
    const chunk = decodeCheckpointsChunk(record);
    const filter = new RemovalFilter(isRemoved);
    if (chunk.kind === 'list') keepers = chunk.keepers;
    const left = chunk.kind === 'list' ? await filter.list(chunk) : await filter.rows(chunk, keepers);
    if (filter.dropped === 0) {
      yield record;
      continue;
    }
    onDropped(filter.dropped);
    if (left.kind === 'list' || left.customers.length + left.totals.length > 0)
      yield encodeCheckpointsChunk(left);
  }
}

class RemovalFilter {
  dropped = 0;
  private readonly isRemoved: IsRemoved;

  constructor(isRemoved: IsRemoved) {
    this.isRemoved = isRemoved;
  }

  async list({ keepers }: CheckpointList): Promise<CheckpointList> {
    const left: BackedUpCheckpoint[] = [];
    for (const checkpoint of keepers) {
      // All checkpoints of a consumer share one cursor. It may name a customer while any of their aggregates has
      // events.
      const consumer = consumerOf(checkpoint);
      const related =
        consumer === undefined ? [checkpoint] : keepers.filter((one) => consumerOf(one) === consumer);
      const gone = new Set<string>();
      for (const customerId of customersNamedBy(checkpoint.cursor)) {
        const answers = related.map(({ aggregateType }) => this.isRemoved(customerId, aggregateType));
        if ((await Promise.all(answers)).every(Boolean) || (await this.isRemoved(customerId, undefined)))
          gone.add(customerId);
      }
      this.dropped += gone.size;
      const cursor = withoutCustomers(checkpoint.cursor, gone);
      const redacted = isIndex(checkpoint) && this.isRemoved.redactedHashes?.get(checkpoint.aggregateType);
      left.push({ ...checkpoint, cursor: redacted ? this.#rewound(cursor, redacted) : cursor });
    }
    return { kind: 'list', keepers: left };
  }

  /**
   * Takes the hashes of redacted customers out of an index's position, because their keys are dropped. The restored index
   * reads their events again, and is partial if some of those are truncated.
   */
  #rewound(cursor: Cursor, hashes: readonly number[]): Cursor {
    const inherited = (cursor.inherited ?? []).flatMap((one) => {
      const { start, end } = one.range;
      const inside = hashes.filter((hash) => start <= hash && hash < end);
      this.dropped += inside.length;
      return [start - 1, ...inside]
        .map((hash, at) => ({ ...one, range: { start: hash + 1, end: inside[at] ?? end } }))
        .filter(({ range }) => range.start < range.end);
    });
    const isTooLong = inherited.length > Math.max(RANGES_MAX, cursor.inherited?.length ?? 0);
    return { ...cursor, inherited: isTooLong ? [] : inherited };
  }

  async rows(chunk: DerivedRowsChunk, keepers: readonly BackedUpCheckpoint[]): Promise<DerivedRowsChunk> {
    const checkpoint = keepers.find(({ id }) => id === chunk.keeperId);
    if (checkpoint === undefined) return chunk;
    const { aggregateType, isByCustomer } = checkpoint;
    const customers = await this.kept(chunk.customers, (row) =>
      this.isRemoved(row.customerId, aggregateType, true),
    );
    if (!isByCustomer) return { ...chunk, customers };
    const totals = await this.kept(chunk.totals, (row) =>
      this.isRemoved(customerOfTotal(row), aggregateType),
    );
    if (consumerOf(checkpoint) !== undefined)
      for (const [at, row] of totals.entries()) totals[at] = await this.consumerRow(row);
    return { ...chunk, customers, totals };
  }

  /**
   * Drops a consumer's pending and parked writes to removed customers and streams. Otherwise they could be sent after a
   * restore, and bring their targets back. If the program handles refusals, a dropped write becomes one.
   */
  private async consumerRow(row: KeyedTotal): Promise<KeyedTotal> {
    const stream = decodeConsumedStream(row.value);
    const droppedBefore = this.dropped;
    const writes = await this.writes(stream.writes);
    const timers: ConsumerTimer[] = [];
    for (const timer of stream.timers) timers.push(...(await this.timer(timer)));
    timers.push(...refusalsOfDropped(stream.writes, writes, stream.writesOf));
    const parked = [];
    for (const one of stream.parked) {
      if (one.timer?.refusal !== undefined) {
        for (const timer of await this.timer(one.timer))
          parked.push({ ...one, timer, message: timer.message });
        continue;
      }
      const left = await this.writes(one.writes);
      timers.push(...refusalsOfDropped(one.writes, left, one));
      const hasLost = left.length < one.writes.length || left.some((write, at) => write !== one.writes[at]);
      // If a write was dropped, replace the error message too, because it may quote the write or name its customer.
      if (!hasLost) parked.push(one);
      else if (left.length > 0)
        parked.push({ ...one, writes: left, cause: undefined, message: 'its write was refused' });
    }
    if (this.dropped === droppedBefore) return row;
    const writesOf = writes.length === 0 ? undefined : stream.writesOf;
    return { ...row, value: encodeConsumedStream({ ...stream, timers, writes, writesOf, parked }) };
  }

  /** Drops the notice of a write to a removed target. A final refusal stays, because its compensation is still owed. */
  private async timer(timer: ConsumerTimer): Promise<ConsumerTimer[]> {
    if (timer.refusal === undefined) return [timer];
    const { write, origin, isFinal } = timer.refusal;
    if (write.streams.length + write.values.length === 0) return [timer];
    const [left] = await this.writes([write]);
    if (left === write) return [timer];
    const message = timer.message && 'a refused write could not be handled';
    return isFinal ? [{ ...timer, message, refusal: removedTargetRefusal(write, origin) }] : [];
  }

  private async writes(writes: readonly WriteRequest[]): Promise<WriteRequest[]> {
    const left: WriteRequest[] = [];
    for (const write of await this.kept(writes, ({ customerId }) => this.isRemoved(customerId, undefined))) {
      const streams = await this.kept(write.streams, (one) =>
        this.isRemoved(write.customerId, one.aggregateType),
      );
      if (streams.length === write.streams.length) left.push(write);
      else if (streams.length + write.values.length > 0) left.push({ ...write, streams });
    }
    return left;
  }

  private async kept<Item>(items: readonly Item[], isRemoved: (item: Item) => ReturnType<IsRemoved>) {
    const left: Item[] = [];
    for (const item of items) if (!(await isRemoved(item))) left.push(item);
    this.dropped += items.length - left.length;
    return left;
  }
}

function refusalsOfDropped(
  writes: readonly WriteRequest[],
  left: readonly WriteRequest[],
  origin: Origin | undefined,
): ConsumerTimer[] {
  if (origin?.refusalMode !== 'handle' || origin.needsOperator) return [];
  return writes
    .filter((write) => !left.some(({ appendId }) => appendId === write.appendId))
    .map((write) => refusalTimer(removedTargetRefusal(write, origin)));
}

/** Keeps only the write's ids. They are needed to find out whether it was stored before the removal. */
function removedTargetRefusal({ customerId, appendId }: WriteRequest, origin: Origin): PendingRefusal {
  const error = new RingfoldError(
    'CUSTOMER_REMOVED',
    'the target of the write was removed; nothing was stored',
  );
  const write = { customerId, appendId, streams: [], values: [] };
  return { write, cause: { error, refusedAtMs: 0 }, origin, isFinal: true };
}

export function customerOfTotal({ key }: Pick<KeyedTotal, 'key'>): string {
  return String(decodeKey(key).key);
}

/**
 * Returns the customer ids in the inherited cursors. A cursor within a scan names the last event that it has passed.
 */
export function customersNamedBy({ inherited = [] }: Cursor): string[] {
  return inherited.flatMap(({ scan }) => scan?.last?.customerId ?? []);
}

/**
 * The same position without the ids of customers who have no events to be read. A scan goes by hash, so its range is
 * divided at the customer's hash. Only another customer with that very hash may get events once more.
 */
export function withoutCustomers(cursor: Cursor, customerIds: ReadonlySet<string>): Cursor {
  if (customerIds.size === 0) return cursor;
  const inherited = cursor.inherited?.flatMap((one): InheritedCursor[] => {
    const { range, fromIndex, sentEvents, scan } = one;
    if (scan?.last === undefined || !customerIds.has(scan.last.customerId)) return [one];
    const hash = Math.min(Math.max(customerHash('', scan.last.customerId), range.start), range.end);
    return [
      { range: { start: range.start, end: hash }, fromIndex: scan.toIndex, sentEvents: 0 },
      { range: { start: hash, end: range.end }, fromIndex, sentEvents },
    ].filter((part) => part.range.start < part.range.end);
  });
  return { ...cursor, inherited };
}
