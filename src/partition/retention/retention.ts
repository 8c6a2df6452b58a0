import { decodeCursor, encodeCursor } from '../../codec/checkpoint.js';
import { decodeConsumedStream } from '../../codec/consumed-stream.js';
import { decodeTotal } from '../../codec/derived-rows.js';
import { decodeCommit, decodeCustomerRecord } from '../../codec/rows.js';
import { RingfoldError } from '../../core/errors.js';
import { LIMITS } from '../../core/limits.js';
import type { Retain } from '../../core/model/aggregate.js';
import { BUILT_IN_STATE_VERSIONS_FROM } from '../../core/model/built-in-versions.js';
import type { Model } from '../../core/model/model.js';
import { encodeKey } from '../../core/model/ordered-key.js';
import type { Checkpoints } from '../../core/stream/checkpoints.js';
import type { ParkedEvent } from '../../core/stream/consumed-stream.js';
import type { SetEntry, TruncationEntry } from '../../core/stream/log-entry.js';
import { headOf, type StreamHead } from '../../core/stream/records.js';
import { NO_BYTES } from '../../lib/bytes.js';
import type { Clock } from '../../ports/clock.js';
import type { Storage } from '../../ports/storage.js';
import { consumerOf } from '../consumers/consumer-checkpoints.js';
import type { Found } from '../read/lookup.js';
import { lastRowKey } from '../read/stream-reader.js';
import type { CustomerRows } from '../rows/customer-rows.js';
import {
  type CustomerAddress,
  customerAddress,
  hashOf,
  parseCustomerKey,
  parseStreamKey,
  type SlotKeys,
} from '../rows/keys.js';
import { RowCursor } from '../rows/row-cursor.js';
import { idOf } from '../views/derive-step.js';
import type { Outcome } from '../write/outcome.js';

export interface RetentionOptions {
  storage: Storage;
  keys: SlotKeys;
  rows: CustomerRows;
  model: Model;
  clock: Pick<Clock, 'nowMs' | 'monotonicMs'>;
  keepers: () => Checkpoints;
  /** Of definitions of this aggregate that this replica is building anew, which need all events that there are. */
  isBuilding: (aggregateType: string) => boolean;
  stateAt: (address: CustomerAddress, aggregateType: string, revision: number) => Found | Promise<Found>;
  propose: (entry: TruncationEntry | SetEntry) => Promise<Outcome>;
}

/**
 * A stream may have so many more events, or so much older ones, before it is cut: each cut costs an entry with the state.
 */
const SLACK = 0.25;
/**
 * @limit model Least excess over `retain: { maxCount }` before a stream is truncated. The stream is truncated once the
 * excess is also 25 % of `maxCount`.
 */
const SLACK_EVENTS_MIN = 16;
/** @limit node Streams queued for truncation, per partition. Further streams are found by a later scan. */
const TRUNCATIONS_WAITING_MAX = 1000;
/**
 * Streams are truncated in rounds, because erasing their events may rewrite all files of the partition.
 * @limit model Time between truncation rounds for `retain`. A stream that grows too long waits for the next round.
 */
const TRUNCATION_INTERVAL_MS = 3_600_000;
/** Then the node looks after other things. */
const CHECKS_PER_RUN = 32;
/** Customers looked at in one run, of all that there are, so that those who get no events are found as well. */
const SWEPT_PER_RUN = 16;
const SWEEP_INTERVAL_MS_MAX = 86_400_000;
const FIRST_SWEEP_MS_MAX = 600_000;
/**
 * An index or projection that the model does not have is dropped when it holds back the cut of events that are so old:
 * during an update of the model the other nodes may still have it.
 */
const ABANDONED_AFTER_MS = 86_400_000;

interface PlacedStream {
  readonly address: CustomerAddress;
  readonly aggregateType: string;
}

interface FoundCommit {
  readonly firstRevision: number;
  readonly lastRevision: number;
  readonly recordedAtMs: number;
  readonly index: number;
}

/**
 * Finds streams that have more events than their aggregate retains, and proposes to cut them. Streams that grow are noted
 * when their commits are applied; a slow sweep finds the others.
 */
export class Retention {
  private readonly options: RetentionOptions;
  private readonly byType: ReadonlyMap<string, Retain>;
  private readonly waiting = new Map<string, PlacedStream>();
  /** Those that are looked at now. */
  private round: PlacedStream[] = [];
  private nextRoundAtMs = Number.NEGATIVE_INFINITY;
  private readonly sweepIntervalMs: number;
  private nextSweepAtMs: number | undefined;
  private sweep: RowCursor | undefined;
  private isRunning = false;

  constructor(options: RetentionOptions) {
    this.options = options;
    this.byType = new Map(
      options.model.aggregates.flatMap(({ type, retain }) => (retain === undefined ? [] : [[type, retain]])),
    );
    const agesMs = [...this.byType.values()].flatMap((retain) =>
      'maxAgeMs' in retain ? retain.maxAgeMs : [],
    );
    this.sweepIntervalMs = Math.min(SWEEP_INTERVAL_MS_MAX, ...agesMs.map((ageMs) => ageMs * SLACK));
  }

  appliesTo(aggregateType: string): boolean {
    return this.byType.has(aggregateType);
  }

  /** Whether a stream is to be looked at after this commit: now and then, by its revisions alone. */
  isDue(aggregateType: string, firstRevision: number, lastRevision: number): boolean {
    const retain = this.byType.get(aggregateType);
    if (retain === undefined || !('maxCount' in retain)) return false;
    const every = slackOf(retain.maxCount);
    return Math.floor(firstRevision / every) !== Math.floor((lastRevision + 1) / every);
  }

  note(address: CustomerAddress, aggregateType: string): void {
    if (this.waiting.size >= TRUNCATIONS_WAITING_MAX) return;
    this.waiting.set(`${aggregateType}\0${address.customerId}`, { address, aggregateType });
  }

  /**
   * To be called by the leader, often. Costs next to nothing when there is nothing to cut.
   * @throws what proposing and folding fail with; the others are cut all the same, and all are tried again some time
   */
  async run(): Promise<void> {
    if (this.byType.size === 0 || this.isRunning) return;
    this.isRunning = true;
    const nowMs = this.options.clock.nowMs();
    const monotonicMs = this.options.clock.monotonicMs();
    let failure: unknown;
    try {
      await this.sweepSome(nowMs, monotonicMs);
      if (this.round.length === 0 && this.waiting.size > 0 && monotonicMs >= this.nextRoundAtMs) {
        this.round = [...this.waiting.values()];
        this.waiting.clear();
      }
      for (const { address, aggregateType } of this.round.splice(0, CHECKS_PER_RUN)) {
        try {
          if (!(await this.cut(address, aggregateType, nowMs))) this.note(address, aggregateType);
        } catch (thrown) {
          failure = thrown;
        }
      }
    } finally {
      this.isRunning = false;
    }
    if (failure !== undefined) throw failure;
  }

  private async sweepSome(nowMs: number, monotonicMs: number): Promise<void> {
    this.nextSweepAtMs ??= monotonicMs + Math.min(this.sweepIntervalMs, FIRST_SWEEP_MS_MAX);
    if (this.sweep === undefined) {
      if (monotonicMs < this.nextSweepAtMs) return;
      this.nextSweepAtMs = monotonicMs + this.sweepIntervalMs;
      const { storage, keys } = this.options;
      this.sweep = new RowCursor(storage, keys.all('customer'));
    }
    for (let count = 0; count < SWEPT_PER_RUN && this.waiting.size < TRUNCATIONS_WAITING_MAX; count++) {
      const row = await this.sweep.next();
      if (row === undefined) {
        this.sweep = undefined;
        return;
      }
      const { streams } = decodeCustomerRecord(row.value);
      const kept = streams.filter(({ aggregateType }) => this.byType.has(aggregateType));
      if (kept.length === 0) continue;
      const { space, customerId } = parseCustomerKey(row.key)!;
      const address = customerAddress(space, customerId, hashOf(row.key));
      for (const head of kept)
        if (this.hasTooMuch(address, head, nowMs)) this.note(address, head.aggregateType);
    }
  }

  private hasTooMuch(address: CustomerAddress, head: StreamHead, nowMs: number): boolean {
    const { aggregateType, firstRevision, lastRevision } = head;
    const retain = this.byType.get(aggregateType)!;
    if ('maxCount' in retain)
      return lastRevision - firstRevision + 1 >= retain.maxCount + slackOf(retain.maxCount);
    const { storage, keys } = this.options;
    const row = storage.getSync(keys.commit(address, aggregateType, firstRevision));
    // Missing: it was cut or removed just now.
    return row !== undefined && decodeCommit(row).recordedAtMs < nowMs - retain.maxAgeMs * (1 + SLACK);
  }

  /** False: it has to wait, since somebody still has to count the events. */
  private async cut(address: CustomerAddress, aggregateType: string, nowMs: number): Promise<boolean> {
    const { rows, keys, clock } = this.options;
    // The partition may have been split since it was noted.
    const head = keys.has(address.hash) ? headOf(rows.published(address), aggregateType) : undefined;
    if (head === undefined || !this.hasTooMuch(address, head, nowMs)) return true;
    // Only now: a round that finds nothing to cut must not hold up the next one.
    this.nextRoundAtMs = clock.monotonicMs() + TRUNCATION_INTERVAL_MS;
    const first = await this.firstToStay(address, head, nowMs);
    if (first === undefined || first.firstRevision <= head.firstRevision) return true;
    const { firstRevision } = first;
    const countedIndex = first.index - 1;
    if (!(await this.isCounted(aggregateType, countedIndex, first.recordedAtMs, nowMs))) return false;
    if (this.isAwaited(address, aggregateType, firstRevision)) return false;

    const found = await this.options.stateAt(address, aggregateType, firstRevision - 1);
    // It was removed meanwhile.
    if (found.status !== 'found') return true;
    // Folding may have taken long.
    if (this.options.isBuilding(aggregateType)) return false;
    const { folded: before } = found;
    if (before.state.length > LIMITS.requestBytesMax) throw tooLarge(aggregateType, before.state.length);
    const { space, customerId } = address;
    const outcome = await this.options.propose({
      ...{ kind: 'cut', space, customerId, stampedAtMs: nowMs, actor: '', aggregateType },
      ...{
        firstRevision,
        expectedFirstRevision: head.firstRevision,
        countedIndex,
        nextAppendId: NO_BYTES,
        before,
      },
    });
    if (outcome.kind === 'refused') throw outcome.error;
    return true;
  }

  /** A consumer has failed for an event that is to go, and will attempt it again. */
  private isAwaited({ customerId }: CustomerAddress, aggregateType: string, firstRevision: number): boolean {
    const { storage, keys } = this.options;
    return this.options.keepers().keepers.some((checkpoint) => {
      if (checkpoint.aggregateType !== aggregateType || consumerOf(checkpoint) === undefined) return false;
      const row = storage.getSync(keys.ofCheckpoint('total', checkpoint.number, encodeKey(customerId)));
      if (row === undefined) return false;
      const { waiting, nextRevision, parked } = decodeConsumedStream(decodeTotal(row).value);
      const isLeft = ({ revision, timer }: ParkedEvent) => timer === undefined && revision < firstRevision;
      return (waiting !== undefined && nextRevision < firstRevision) || parked.some(isLeft);
    });
  }

  /** The first append that stays; the newest one always does. Undefined: the stream has changed meanwhile. */
  private async firstToStay(
    address: CustomerAddress,
    head: StreamHead,
    nowMs: number,
  ): Promise<FoundCommit | undefined> {
    const retain = this.byType.get(head.aggregateType)!;
    if ('maxCount' in retain)
      return await this.commitWith(address, head, head.lastRevision + 1 - retain.maxCount);
    const sinceMs = nowMs - retain.maxAgeMs;
    let [low, high] = [head.firstRevision, head.lastRevision];
    while (low < high) {
      const commit = await this.commitWith(address, head, Math.floor((low + high) / 2));
      if (commit === undefined) return undefined;
      if (commit.recordedAtMs < sinceMs) low = commit.lastRevision + 1;
      else high = commit.firstRevision;
    }
    return await this.commitWith(address, head, Math.min(low, head.lastRevision));
  }

  private async commitWith(
    address: CustomerAddress,
    { aggregateType, firstRevision: first }: StreamHead,
    revision: number,
  ): Promise<FoundCommit | undefined> {
    const { storage, keys } = this.options;
    const key = await lastRowKey(storage, keys.commits(address, aggregateType, first, revision + 1));
    const row = key && storage.getSync(key);
    if (row === undefined) return undefined;
    const { firstRevision } = parseStreamKey(key!)!;
    const { events, recordedAtMs, index } = decodeCommit(row);
    return { firstRevision, lastRevision: firstRevision + events.length - 1, recordedAtMs, index };
  }

  /** @param recordedAtMs of an event that comes after all that are to go */
  private async isCounted(
    aggregateType: string,
    index: number,
    recordedAtMs: number,
    nowMs: number,
  ): Promise<boolean> {
    const { isBuilding, model, propose } = this.options;
    const ofType = (one: { aggregateType: string }) => one.aggregateType === aggregateType;
    const keepers = this.options.keepers().keepers.filter(ofType);
    const definitions = [...model.indexes, ...model.projections].filter(ofType);
    // Built-in ones begin when somebody asks for them.
    const isToBegin = definitions.some(
      (one) =>
        one.version < BUILT_IN_STATE_VERSIONS_FROM &&
        !keepers.some((checkpoint) => checkpoint.id === idOf(one)),
    );
    if (isToBegin || isBuilding(aggregateType)) return false;
    const behind = keepers.filter((checkpoint) => decodeCursor(checkpoint.cursor).fromIndex < index);
    if (behind.length === 0) return true;
    const known = new Set(definitions.map(idOf));
    const isAbandoned =
      nowMs - recordedAtMs > ABANDONED_AFTER_MS &&
      behind.every((checkpoint) => !known.has(checkpoint.id) && consumerOf(checkpoint) === undefined);
    if (!isAbandoned) return false;
    // If the model gets them back, they begin anew with what is left.
    const outcome = await propose({
      ...{ kind: 'set', space: '', customerId: '', actor: '', stampedAtMs: nowMs, keepers: [] },
      ...{ derivedAtIndex: 0, dropped: behind.map(({ id }) => id) },
      cursor: encodeCursor({ fromIndex: 0, sentEvents: 0 }),
    });
    if (outcome.kind === 'refused') throw outcome.error;
    return true;
  }
}

function slackOf(maxCount: number): number {
  return Math.max(SLACK_EVENTS_MIN, Math.ceil(maxCount * SLACK));
}

function tooLarge(aggregateType: string, sizeBytes: number): RingfoldError {
  return new RingfoldError(
    'REQUEST_TOO_LARGE',
    `a ${aggregateType} state has ${sizeBytes} bytes, more than a log entry takes (${LIMITS.requestBytesMax}): the stream ` +
      'keeps all its events. Make the model keep less',
  );
}
