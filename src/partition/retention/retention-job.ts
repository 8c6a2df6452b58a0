/**
 * Retention replaces the oldest events of a stream by the state that they led to. The leader folds that state and
 * proposes the truncation, so all replicas truncate at the same place (`apply-truncation.ts`). They also begin later
 * folds from the same state, even if they run different models.
 *
 * A stream is truncated between two appends, and always keeps its newest one. A truncation waits for the views and
 * consumers that still need the events, but a view that the model no longer has is eventually dropped instead. The
 * erasure job then clears the events from disk.
 */

import { decodeCommit, decodeCustomerRecord } from '../../codec/rows.js';
import { RingfoldError } from '../../core/errors.js';
import { LIMITS } from '../../core/limits.js';
import type { Retain } from '../../core/model/aggregate.js';
import { beginsUnasked } from '../../core/model/built-in-versions.js';
import type { Model } from '../../core/model/model.js';
import type { TruncationEntry } from '../../core/stream/log-entry.js';
import type { StreamHead } from '../../core/stream/records.js';
import { NO_BYTES } from '../../lib/binary/bytes.js';
import { consumerOf } from '../consumers/consumer-checkpoints.js';
import { type Job, PROPOSAL_TIMEOUT_MS } from '../jobs.js';
import type { PartitionScope } from '../partition-scope.js';
import type { Lookups } from '../read/lookup.js';
import {
  type CustomerAddress,
  customerAddress,
  hashOf,
  parseCustomerKey,
  parseStreamKey,
} from '../rows/keys.js';
import { withRows } from '../rows/prefetch-rows.js';
import { idOf } from '../views/derive-step.js';
import { isEarlierVersion } from '../views/view-ids.js';
import type { ViewVersions } from '../views/view-versions.js';
import { dropCheckpoints } from '../write/save-checkpoints.js';
import { type DueTruncation, RetentionHolds } from './retention-holds.js';

export interface RetentionEnvironment {
  model: Model;
  viewVersions: ViewVersions;
  /** Replaces `TRUNCATION_INTERVAL_MS`, for simulations that are shorter than that. */
  truncationIntervalMs?: number | undefined;
}

/** The views of a partition. One that is being built needs all events that there are. */
interface Views {
  isBuilding(aggregateType: string): boolean;
}

/** The share by which a stream may exceed its limit before it is truncated. Each truncation costs an entry with the state. */
const SLACK = 0.25;
/**
 * Events beyond `retain: { maxCount }` that a stream must have before it is truncated. The stream is truncated once it
 * also exceeds `maxCount` by 25 %.
 */
const SLACK_EVENTS_MIN = 16;
/** Streams queued for truncation, per partition. Further streams are found by a later scan. */
const TRUNCATIONS_WAITING_MAX = 1000;
/**
 * Time between truncation rounds for `retain`. A stream that grows too long waits for the next round.
 * Streams are truncated in rounds, because erasing their events may rewrite all files of the partition.
 */
const TRUNCATION_INTERVAL_MS = 3_600_000;
/** Time until the next round if every stream had to wait for a view or a consumer. */
const RETRY_INTERVAL_MS = 10_000;
const STEP_INTERVAL_MS = 500;
/** Streams checked in one step. */
const CHECKS_PER_STEP = 32;
/** Customers that the sweep passes in one step. It finds the streams that get no more events. */
const SWEPT_PER_STEP = 16;
const SWEEP_INTERVAL_MS_MAX = 86_400_000;
const FIRST_SWEEP_MS_MAX = 600_000;
/**
 * A view that the model does not have is dropped once it holds back the truncation of events of this age. Until then,
 * other nodes may still have it, during an update of the model.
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
  readonly originIndex: number | undefined;
}

/**
 * Finds streams that have more events than their aggregate retains, and proposes to truncate them. Streams that grow are
 * queued when their commits are applied. A slow sweep finds the others.
 */
export class RetentionJob implements Job {
  readonly name = 'retention';
  readonly on = 'leader';
  readonly holds = new RetentionHolds();
  private readonly environment: RetentionEnvironment;
  private readonly lookups: Lookups;
  private readonly views: Views;
  private readonly byType: ReadonlyMap<string, Retain>;
  private readonly waiting = new Map<string, PlacedStream>();
  /** The streams that are left of the current round. */
  private round: PlacedStream[] = [];
  private nextRoundAtMs = Number.NEGATIVE_INFINITY;
  private readonly sweepIntervalMs: number;
  private nextSweepAtMs: number | undefined;
  /** The last customer that the sweep has passed; undefined between sweeps. */
  private sweptTo: Uint8Array | undefined;

  constructor(environment: RetentionEnvironment, lookups: Lookups, views: Views) {
    this.environment = environment;
    this.lookups = lookups;
    this.views = views;
    // Truncate nothing during a rollout. The previous model could not read the state that a truncation stores, and may
    // retain more.
    const aggregates = environment.model.previous === undefined ? environment.model.aggregates : [];
    this.byType = new Map(
      aggregates.flatMap(({ type, retain }) => (retain === undefined ? [] : [[type, retain]])),
    );
    const agesMs = [...this.byType.values()].flatMap((retain) =>
      'maxAgeMs' in retain ? retain.maxAgeMs : [],
    );
    this.sweepIntervalMs = Math.min(SWEEP_INTERVAL_MS_MAX, ...agesMs.map((ageMs) => ageMs * SLACK));
  }

  hasLimit(aggregateType: string): boolean {
    return this.byType.has(aggregateType);
  }

  isTooLong({ aggregateType, firstRevision, lastRevision }: StreamHead): boolean {
    const retain = this.byType.get(aggregateType);
    if (retain === undefined || !('maxCount' in retain)) return false;
    return lastRevision - firstRevision + 1 >= retain.maxCount + slackOf(retain.maxCount);
  }

  queue(address: CustomerAddress, aggregateType: string): void {
    if (this.waiting.size >= TRUNCATIONS_WAITING_MAX) return;
    this.waiting.set(`${aggregateType}\0${address.customerId}`, { address, aggregateType });
  }

  async run(scope: PartitionScope): Promise<void> {
    while (this.byType.size > 0) {
      await scope.nextRound(STEP_INTERVAL_MS);
      await this.step(scope);
    }
  }

  /**
   * Checks some streams. Reads nothing while none is due.
   * @throws the last failure, after the other streams are truncated
   */
  async step(scope: PartitionScope): Promise<void> {
    if (this.byType.size === 0) return;
    const nowMs = scope.clock.nowMs();
    const monotonicMs = scope.clock.monotonicMs();
    await this.holds.review(scope);
    await this.sweepSome(scope, nowMs, monotonicMs);
    if (this.round.length === 0 && this.waiting.size > 0 && monotonicMs >= this.nextRoundAtMs) {
      this.round = [...this.waiting.values()];
      this.waiting.clear();
    }
    let failure: RingfoldError | undefined;
    for (const { address, aggregateType } of this.round.splice(0, CHECKS_PER_STEP)) {
      try {
        if (!(await this.truncate(scope, address, aggregateType, nowMs))) this.queue(address, aggregateType);
      } catch (thrown) {
        failure = scope.report(thrown);
        // Queue the stream again only after a temporary error. Streams that cannot be folded or are too large could
        // fill the queue, so they wait for their next event or the sweep.
        if (failure.retryable || failure.code === 'STORAGE_FAILED') this.queue(address, aggregateType);
      }
    }
    if (failure !== undefined) throw failure;
  }

  private async sweepSome(scope: PartitionScope, nowMs: number, monotonicMs: number): Promise<void> {
    this.nextSweepAtMs ??= monotonicMs + Math.min(this.sweepIntervalMs, FIRST_SWEEP_MS_MAX);
    if (this.sweptTo === undefined) {
      if (monotonicMs < this.nextSweepAtMs) return;
      this.nextSweepAtMs = monotonicMs + this.sweepIntervalMs;
      this.sweptTo = NO_BYTES;
    }
    const limit = Math.min(SWEPT_PER_STEP, TRUNCATIONS_WAITING_MAX - this.waiting.size);
    if (limit === 0) return;
    const { keys } = scope;
    const rows = await scope.page(keys.after('customer', this.sweptTo, keys.all('customer')), { limit });
    for (const { key, value } of rows) {
      const { space, customerId } = parseCustomerKey(key)!;
      const address = customerAddress(space, customerId, hashOf(key));
      for (const head of decodeCustomerRecord(value).streams)
        if (this.byType.has(head.aggregateType) && (await this.hasTooMuch(scope, address, head, nowMs)))
          this.queue(address, head.aggregateType);
    }
    this.sweptTo = rows.length < limit ? undefined : keys.afterSlot(rows.at(-1)!.key);
  }

  private async hasTooMuch(
    scope: PartitionScope,
    address: CustomerAddress,
    head: StreamHead,
    nowMs: number,
  ): Promise<boolean> {
    const { aggregateType, firstRevision } = head;
    const retain = this.byType.get(aggregateType)!;
    if ('maxCount' in retain) return this.isTooLong(head);
    const row = await withRows(scope, () =>
      scope.get(scope.keys.commit(address, aggregateType, firstRevision)),
    );
    // The row is missing if the stream was truncated or removed just now.
    return row !== undefined && decodeCommit(row).recordedAtMs < nowMs - retain.maxAgeMs * (1 + SLACK);
  }

  /** Returns false if the stream has to wait, because a view or consumer still needs the events. */
  private async truncate(
    scope: PartitionScope,
    address: CustomerAddress,
    aggregateType: string,
    nowMs: number,
  ): Promise<boolean> {
    const { model, truncationIntervalMs = TRUNCATION_INTERVAL_MS } = this.environment;
    const head = await withRows(scope, () => scope.head(address, aggregateType));
    if (head === undefined || !(await this.hasTooMuch(scope, address, head, nowMs))) return true;
    // Only a round that truncates delays the next one by the whole interval. A view may lag for just a moment.
    const retryAtMs = scope.clock.monotonicMs() + Math.min(truncationIntervalMs, RETRY_INTERVAL_MS);
    this.nextRoundAtMs = Math.max(this.nextRoundAtMs, retryAtMs);
    const first = await this.firstToStay(scope, address, head, nowMs);
    if (first === undefined || first.firstRevision <= head.firstRevision) return true;
    const { firstRevision } = first;
    const countedIndex = first.index - 1;
    const due = { address, aggregateType, firstRevision, countedIndex };
    if (!(await this.isCounted(scope, due, first.recordedAtMs, nowMs))) return false;

    this.nextRoundAtMs = scope.clock.monotonicMs() + truncationIntervalMs;
    const foldedAtIndex = scope.appliedIndex;
    const found = await scope.read(() =>
      this.lookups.find(address, model.aggregate(aggregateType), {
        kind: 'revision',
        revision: firstRevision - 1,
      }),
    );
    const last = await this.commitWith(scope, address, head, firstRevision - 1);
    // It was removed meanwhile.
    if (found.status !== 'found' || last === undefined) return true;
    // Check again, because a view's build may have begun during the fold.
    if (this.views.isBuilding(aggregateType)) return false;
    const { folded: before } = found;
    if (before.state.length > LIMITS.requestBytesMax) throw tooLarge(aggregateType, before.state.length);
    const { space, customerId } = address;
    await propose(scope, {
      kind: 'cut',
      space,
      customerId,
      stampedAtMs: nowMs,
      actor: '',
      aggregateType,
      firstRevision,
      expectedFirstRevision: head.firstRevision,
      countedIndex,
      nextAppendId: NO_BYTES,
      before,
      foldedAtIndex,
      lastCommit: { index: last.index, originIndex: last.originIndex },
    });
    return true;
  }

  /** Returns the oldest commit to keep. The newest one is always kept. Undefined if the stream has changed meanwhile. */
  private async firstToStay(
    scope: PartitionScope,
    address: CustomerAddress,
    head: StreamHead,
    nowMs: number,
  ): Promise<FoundCommit | undefined> {
    const retain = this.byType.get(head.aggregateType)!;
    if ('maxCount' in retain)
      return await this.commitWith(scope, address, head, head.lastRevision + 1 - retain.maxCount);
    const sinceMs = nowMs - retain.maxAgeMs;
    let [low, high] = [head.firstRevision, head.lastRevision];
    while (low < high) {
      const commit = await this.commitWith(scope, address, head, Math.floor((low + high) / 2));
      if (commit === undefined) return undefined;
      if (commit.recordedAtMs < sinceMs) low = commit.lastRevision + 1;
      else high = commit.firstRevision;
    }
    return await this.commitWith(scope, address, head, Math.min(low, head.lastRevision));
  }

  private async commitWith(
    scope: PartitionScope,
    address: CustomerAddress,
    { aggregateType, firstRevision: first }: StreamHead,
    revision: number,
  ): Promise<FoundCommit | undefined> {
    const [row] = await scope.page(scope.keys.commits(address, aggregateType, first, revision + 1), {
      reverse: true,
      limit: 1,
    });
    if (row === undefined) return undefined;
    const { firstRevision } = parseStreamKey(row.key)!;
    const { events, recordedAtMs, index, originIndex } = decodeCommit(row.value);
    return {
      firstRevision,
      lastRevision: firstRevision + events.length - 1,
      recordedAtMs,
      index,
      originIndex,
    };
  }

  /**
   * Whether no view or consumer of the aggregate needs the events any more.
   * @param recordedAtMs the time of an event after all that are to go
   */
  private async isCounted(
    scope: PartitionScope,
    due: DueTruncation,
    recordedAtMs: number,
    nowMs: number,
  ): Promise<boolean> {
    const { model, viewVersions } = this.environment;
    const { aggregateType } = due;
    const behind = await this.holds.find(scope, due);
    const ofType = (one: { aggregateType: string }) => one.aggregateType === aggregateType;
    const checkpoints = scope.checkpoints().keepers.filter(ofType);
    const definitions = [...model.indexes, ...model.projections].filter(ofType);
    // Wait for the views that are about to begin, but not for those that begin only when queried.
    const isToBegin = definitions.some(
      (one) =>
        viewVersions.isKept(one) &&
        beginsUnasked(one) &&
        !checkpoints.some((checkpoint) => checkpoint.id === idOf(one)),
    );
    if (isToBegin || this.views.isBuilding(aggregateType)) return false;
    if (behind.length === 0) return true;
    // An earlier version stays until the new one is complete everywhere.
    const isKnown = (id: string) => definitions.some((one) => id === idOf(one) || isEarlierVersion(id, one));
    const isAbandoned =
      nowMs - recordedAtMs > ABANDONED_AFTER_MS &&
      behind.every((checkpoint) => !isKnown(checkpoint.id) && consumerOf(checkpoint) === undefined);
    if (!isAbandoned) return false;
    // Drop the abandoned views. If a later model has them again, they are new views.
    const ids = behind.map(({ id }) => id);
    await dropCheckpoints(scope, ids, scope.clock.monotonicMs() + PROPOSAL_TIMEOUT_MS);
    return true;
  }
}

async function propose(scope: PartitionScope, entry: TruncationEntry): Promise<void> {
  const outcome = await scope.propose(entry, scope.clock.monotonicMs() + PROPOSAL_TIMEOUT_MS);
  if (outcome.kind === 'refused') throw outcome.error;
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
