/**
 * Views are indexes and projections (docs/internals/decisions/0017-leaders-derive-indexes-and-projections.md). The
 * leader runs the model's functions on new events (`view-deriver.ts`), and proposes the changed rows. Followers only apply
 * them.
 *
 * One entry changes a view's rows and its checkpoint together, and is refused if the checkpoint has moved. So each
 * event counts once, also across a change of leader. A query first lets its view catch up, so it reflects every
 * acknowledged append.
 */

import { decodeCustomerKeys } from '../../codec/derived-rows.js';
import type { CallContext } from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import type { KeyPage, KeyQuery, RunMatches } from '../../core/key-pages.js';
import { encodeKey } from '../../core/model/ordered-key.js';
import type { Index, Key, Projection } from '../../core/model/view-types.js';
import type { CheckpointRecord } from '../../core/stream/checkpoints.js';
import type { LogEntry } from '../../core/stream/log-entry.js';
import { andThen } from '../../lib/async/reply.js';
import { startEach } from '../../lib/async/start-each.js';
import { WakeUp } from '../../lib/async/wake-up.js';
import { checkStillWanted } from '../../ports/call-checks.js';
import { within } from '../../ports/clock.js';
import type { Job } from '../jobs.js';
import type { PartitionCopy } from '../partition-copy.js';
import { PartitionScope } from '../partition-scope.js';
import type { Lookups } from '../read/lookup.js';
import { withRows } from '../rows/prefetch-rows.js';
import { customerPart } from '../write/checkpoint-changes.js';
import { type Derived, idOf, type ViewEnvironment } from './derive-step.js';
import { checkWhole, findIfWhole, isSearchable } from './left-out.js';
import type { IsConsumed } from './moved-sweep.js';
import { readIndexTotals } from './read-index-totals.js';
import { findOne, type LeftOut, listCustomers, readLeftOut, readPostings, readTotals } from './read-keys.js';
import type { KeyLifetime } from './stale-rows.js';
import { checkHasEvents } from './truncated-builds.js';
import { Deriver } from './view-deriver.js';
import { beingBuilt, isBuilt, type PartitionBuild } from './view-progress.js';

export interface ViewQuery extends KeyQuery {
  /** Undefined: all customers are listed. */
  readonly definition: Derived | undefined;
  /** Set if a single key is asked for. */
  readonly equals: Uint8Array | undefined;
  /** How long to wait for a view that is still being built. */
  readonly patienceMs: number;
  /** Answers even though the index has left customers out. */
  readonly isRepair?: boolean;
}

/** A search for one key of an index. */
export interface KeySearch {
  readonly index: Index;
  readonly key: Uint8Array;
}

/** A key of a run, and the position of its search. */
export interface RunKey {
  readonly key: Uint8Array;
  readonly at: number;
}

export type RunKeys = ReadonlyMap<Index, readonly RunKey[]>;

const COUNT_PATIENCE_MS = 1000;
/** How long the searches of a run wait for an index that lags. */
const RUN_PATIENCE_MS = 250;

/** Keeps a partition's indexes and projections up with its events, and answers queries from them. */
export class ViewsJob implements Job {
  readonly name = 'views';
  readonly on = 'leader';
  readonly retryMs = 100;
  private readonly copy: PartitionCopy;
  private readonly lookups: Lookups;
  private readonly environment: ViewEnvironment;
  readonly #isConsumed: IsConsumed;
  private latest: Deriver | undefined;

  constructor(copy: PartitionCopy, lookups: Lookups, environment: ViewEnvironment, isConsumed: IsConsumed) {
    this.#isConsumed = isConsumed;
    this.copy = copy;
    this.lookups = lookups;
    this.environment = environment;
  }

  async run(scope: PartitionScope): Promise<void> {
    const { environment } = this;
    const deriver = this.open(scope);
    const backlog = new WakeUp();
    // Under load a round begins early, while the new events are still in the tail.
    scope.follow(() => {
      if (deriver.hasBacklog) backlog.ring();
    });
    for (;;) {
      while (!(await deriver.count())) await scope.nextSlice();
      // A backlog that has arrived during the round must not wait for the next one.
      if (!deriver.hasBacklog) backlog.reset();
      await scope.nextRound(environment.deriveIntervalMs, backlog);
    }
  }

  async settle(scope: PartitionScope): Promise<void> {
    if (this.latest?.hasBegun) await this.open(scope).settle();
  }

  /**
   * A page as of some moment after the call. One key of an index is found synchronously if nothing has to be waited
   * for, because a query asks every partition of the node.
   * @throws NOT_OWNER, MODEL_OUTDATED, FOLD_FAILED; UNAVAILABLE also while the view is being built
   */
  read(query: ViewQuery, context: CallContext): KeyPage | Promise<KeyPage> {
    const scope = new PartitionScope(this.copy);
    return scope.read(() => {
      const index = scope.readIndex();
      const { definition, equals, after, isTotals } = query;
      const oneKey = definition?.kind === 'index' && after === undefined && !isTotals ? equals : undefined;
      const record =
        oneKey && typeof index === 'number' ? this.deriver.counted(definition!, index) : undefined;
      const found = record && findIfWhole(scope, definition as Index, record, oneKey!);
      if (found instanceof Promise)
        return found.then((late) => late ?? this.readPage(scope, query, oneKey, context, index));
      return found ?? this.readPage(scope, query, oneKey, context, index);
    });
  }

  /**
   * Searches for many keys behind one read barrier, and adds their customers to `matches`. It leaves out a search that
   * would delay or fail the others: its index is being built, lags, has stopped or has left a customer out, or its key has several customers here.
   * Synchronous if nothing has to be waited for.
   * @throws NOT_OWNER, UNAVAILABLE
   */
  findKeys(run: RunKeys, matches: RunMatches): void | Promise<void> {
    const scope = new PartitionScope(this.copy);
    const find = (index: Index, checkpoint: CheckpointRecord | undefined, { key, at }: RunKey) =>
      andThen(checkpoint && findIfWhole(scope, index, checkpoint, key), (page) => {
        if (page === undefined) matches[at] = undefined;
        else for (const { who } of page.rows) matches[at]?.push(who);
      });
    const findAll = (readIndex: number) =>
      startEach(run, ([index, keys]) =>
        andThen(this.#checkpointForRun(scope, index, readIndex), (checkpoint) =>
          startEach(keys, (key) => find(index, checkpoint, key)),
        ),
      );
    return scope.read(() => andThen(scope.readIndex(), findAll));
  }

  /** Returns the index's checkpoint once it has reached `readIndex`, or undefined if it cannot do so soon. */
  #checkpointForRun(
    scope: PartitionScope,
    index: Index,
    readIndex: number,
  ): CheckpointRecord | undefined | Promise<CheckpointRecord | undefined> {
    const counted = this.deriver.counted(index, readIndex);
    if (counted !== undefined || !isBuilt(scope, index)) return counted;
    const nowMs = scope.clock.monotonicMs();
    // No caller can cancel a run, so it needs a deadline for a step that is stuck.
    return this.deriver
      .reach(index, readIndex, nowMs + RUN_PATIENCE_MS, { deadlineMs: nowMs + COUNT_PATIENCE_MS })
      .catch(() => undefined);
  }

  /** Resolves when these applied writes may be answered. Undefined if they may be now. See `WritePacer`. */
  pace(entries: readonly LogEntry[], writes: readonly CallContext[]): Promise<unknown> | undefined {
    return this.latest && this.environment.writePacer.delay(this.latest, entries, writes);
  }

  /** As `Deriver.reach`. */
  async reach(view: Derived, index: number, untilMs: number): Promise<void> {
    await new PartitionScope(this.copy).read(() => this.deriver.reach(view, index, untilMs));
  }

  /** Whether the view is known to have counted all events up to `index`. */
  hasCounted(view: Derived, index: number): boolean {
    return this.checkpointAt(view, index) !== undefined;
  }

  /** The view's checkpoint, if `hasCounted`. */
  checkpointAt(view: Derived, index: number): CheckpointRecord | undefined {
    return this.latest?.isOpen ? this.latest.counted(view, index) : undefined;
  }

  /** A customer's stored keys in an author's index. Undefined while it is being built. @throws as `read` */
  async keysOf(
    index: Index,
    customerId: string,
    mayLag: boolean,
  ): Promise<readonly Uint8Array[] | undefined> {
    const scope = new PartitionScope(this.copy);
    if (!isBuilt(scope, index)) return undefined;
    const untilMs = scope.clock.monotonicMs() + COUNT_PATIENCE_MS;
    const record = mayLag
      ? this.checkpointAt(index, 0)
      : await scope.read(async () => await this.deriver.reach(index, await scope.readIndex(), untilMs));
    const row =
      record && (await withRows(scope, () => scope.customerKeysRow(record.number, customerPart(customerId))));
    return row === undefined ? [] : decodeCustomerKeys(row);
  }

  /** False only if no applied event has this key in an index with key rows. It waits for nothing. */
  mayHaveKey(index: Index, key: Key): boolean {
    const record = this.checkpointAt(index, Number.POSITIVE_INFINITY);
    return record === undefined || this.copy.checkpoints.mayHavePosting(record.number, encodeKey(key));
  }

  /** Deletes the expired runs of these keys, and joins the runs that count together. */
  async compactTotals(projection: Projection, lifetimes: readonly KeyLifetime[]): Promise<void> {
    await new PartitionScope(this.copy).read(() => this.deriver.compactTotals(projection, lifetimes));
  }

  /** Returns the share of the partition's past that each loaded view has counted, from 0 to 1. */
  progress(): ReadonlyMap<Derived, number> {
    return this.latest?.progress() ?? new Map();
  }

  /** The faults of these views in this partition. Undefined if the copy does not serve. */
  faults(views: readonly Derived[]): ReturnType<Deriver['faultsOf']>[] | undefined {
    return this.#ifServing((deriver) => views.map((view) => deriver.faultsOf(view)));
  }

  /** The customers that an index has left out here. @throws NOT_OWNER, UNAVAILABLE */
  async leftOut(index: Index): Promise<LeftOut | undefined> {
    const scope = new PartitionScope(this.copy);
    const record = scope.checkpoints().keepers.find(({ id }) => id === idOf(index));
    return record && (await readLeftOut(scope, record));
  }

  /** How far each of these views is. It starts no build. Undefined if the copy does not serve. */
  builds(views: readonly Derived[]): PartitionBuild[] | undefined {
    return this.#ifServing((deriver) => views.map((view) => deriver.buildOf(view)));
  }

  #ifServing<Result>(read: (deriver: Deriver) => Result): Result | undefined {
    try {
      return read(this.deriver);
    } catch (thrown) {
      if (thrown instanceof RingfoldError) return undefined;
      throw thrown;
    }
  }

  /** Whether a view of the aggregate is still counting the events that were stored before it began. */
  isBuilding(aggregateType: string): boolean {
    return [...this.progress()].some(([view, share]) => view.aggregateType === aggregateType && share < 1);
  }

  /** The job's deriver. Queries do not depend on the job, so they get one of their own while it pauses after a failure. */
  private get deriver(): Deriver {
    return this.latest?.isOpen ? this.latest : this.open(new PartitionScope(this.copy));
  }

  private open(scope: PartitionScope): Deriver {
    this.latest?.close();
    this.latest = new Deriver(scope, this.lookups, this.environment, this.#isConsumed);
    return this.latest;
  }

  private async readPage(
    scope: PartitionScope,
    query: ViewQuery,
    oneKey: Uint8Array | undefined,
    context: CallContext,
    readIndex: number | Promise<number>,
  ): Promise<KeyPage> {
    const index = await readIndex;
    checkStillWanted(context, scope.clock);
    const { definition } = query;
    if (definition === undefined) return await listCustomers(scope, query);
    // Always wait briefly for a view that is built. A built view lags by a few events under load. Without a wait, its
    // earlier version would answer every time.
    const wasBuilt = isBuilt(scope, definition);
    const patienceMs = Math.max(query.patienceMs, wasBuilt ? COUNT_PATIENCE_MS : 0);
    const untilMs = Math.min(context.deadlineMs, scope.clock.monotonicMs() + patienceMs);
    const { deriver } = this;
    const reached = query.isTotals
      ? deriver.reachSwept(definition, index, untilMs, context)
      : deriver.reach(definition, index, untilMs, context);
    // A step of a build may wait long for its turn. Answer in time, or the asking node takes the partition to be down.
    const record = await (wasBuilt ? reached : within(scope.clock, patienceMs, reached));
    if (record === undefined) throw beingBuilt(definition);
    checkHasEvents(definition, record);
    if (definition.kind === 'projection') return await readTotals(scope, record, query);
    const stored = { index: definition, record, problems: this.environment.viewProblems };
    const needsCheck = () => query.isTotals || !(query.isRepair || isSearchable(scope, definition, record));
    if (needsCheck()) await checkWhole(scope, stored);
    const page = query.isTotals
      ? await readIndexTotals(scope, definition, record, query)
      : ((oneKey && (await findOne(scope, record, oneKey))) ?? (await readPostings(scope, record, query)));
    // A customer may have been left out during the read.
    if (needsCheck()) await checkWhole(scope, stored);
    return page;
  }
}
