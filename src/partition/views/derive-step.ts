import type { RecordedEvent } from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import type { Aggregate } from '../../core/model/aggregate.js';
import { PostponedCall } from '../../core/model/loop-guard.js';
import type { Model } from '../../core/model/model.js';
import { encodeKey } from '../../core/model/ordered-key.js';
import { projectedEvent } from '../../core/model/projected-event.js';
import { sameViewIn } from '../../core/model/rollout.js';
import { metadataOf } from '../../core/model/stored-json.js';
import type { Index, ProjectedEvent, Projection } from '../../core/model/view-types.js';
import type { CheckpointRecord } from '../../core/stream/checkpoints.js';
import { type CheckpointDefinition, hasSharedTotals } from '../../core/stream/checkpoints-chunk.js';
import type { CheckpointChange } from '../../core/stream/log-entry.js';
import type { Semaphore } from '../../lib/async/semaphore.js';
import { parseJsonBytes } from '../../lib/binary/bytes.js';
import type { Catalog } from '../../ports/engine.js';
import type { RowHold } from '../../ports/remote-rows.js';
import { wasCountedBefore } from '../history/counted-before.js';
import type { PartitionScope } from '../partition-scope.js';
import type { Found, Lookups } from '../read/lookup.js';
import type { PlacedCommit } from '../read/recorded-event.js';
import type { CacheUse } from '../rows/customer-rows.js';
import { addressOf } from '../rows/keys.js';
import { withRows } from '../rows/prefetch-rows.js';
import { customerPart } from '../write/checkpoint-changes.js';
import { stateOfListedEvents, UnparsedEvent } from './built-in-keys.js';
import { ExpiringTotals } from './derive-expiring-totals.js';
import { EventKeys, mayFillIndex, StateKeys } from './derive-keys.js';
import { Totals } from './derive-totals.js';
import type { SlowViews } from './slow-views.js';
import { StepTimer } from './step-timer.js';
import { type Stop, stoppedAtEvent } from './stop.js';
import type { ViewProblems } from './view-problems.js';
import type { ViewVersions } from './view-versions.js';
import type { WritePacer } from './write-pacer.js';

/** A view: an index or a projection. */
export type Derived = Index | Projection;

/** What the views of all partitions on a node share. */
export interface ViewEnvironment {
  model: Model;
  catalog: Pick<Catalog, 'record'>;
  /** Its check throws until the cluster has admitted the model. */
  admission: { check(): void };
  viewVersions: ViewVersions;
  /** The time between two rounds of updating the views. */
  deriveIntervalMs: number;
  /** Limits the steps that scan the store to `SCAN_STEPS_MAX` at a time. */
  scanSteps: Semaphore;
  viewProblems: ViewProblems;
  slowViews: SlowViews;
  writePacer: WritePacer;
}

export interface DeriveContext {
  scope: PartitionScope;
  /** Gives the views their events and states: the node's model, or the previous one of a rollout. */
  model: Model;
  lookupsOf(aggregate: Aggregate): Pick<Lookups, 'find' | 'findInPassing' | 'foldCommits'>;
  environment: ViewEnvironment;
}

/** The event that takes an entry past this size is its last one. */
const ENTRY_BYTES_MAX = 512 * 1024;
/**
 * The event that takes an entry past this many index keys is its last one. Applying each key reads and writes rows,
 * while all requests wait.
 */
const ENTRY_KEYS_MAX = 1024;
/**
 * Steps on a node that scan the store at a time, until their entries are applied. So a build takes the same memory, and
 * the same share of a batch, with any number of partitions. With two, one computes while the other waits for the disk.
 */
export const SCAN_STEPS_MAX = 2;

/** Collects what some events change in the views of a partition, for one log entry. */
export class DeriveStep {
  /** Set when a projection has failed for an event. The step's result must then be discarded. */
  stop: Omit<Stop, 'readAtIndex'> | undefined;
  private readonly context: DeriveContext;
  private readonly views: ReadonlyMap<Derived, CheckpointRecord | undefined>;
  private readonly cacheUse: CacheUse;
  private readonly indexes: StateKeys[] = [];
  private readonly counters: DefinedCounter[] = [];
  /** Set while the author's functions run, if they have asked for a state that is not folded yet. */
  private lateState: Promise<unknown> | undefined;
  readonly #timer: StepTimer;
  readonly #fed: readonly Derived[];

  /**
   * @param views with their checkpoints; a new view has none
   * @param fed the views that count the step's events. For the other views, the step only moves the checkpoint.
   */
  constructor(
    context: DeriveContext,
    views: ReadonlyMap<Derived, CheckpointRecord | undefined>,
    cacheUse: CacheUse,
    fed: readonly Derived[] = [...views.keys()],
  ) {
    this.#fed = fed;
    this.context = context;
    this.views = views;
    this.cacheUse = cacheUse;
    const { scope, environment } = context;
    this.#timer = new StepTimer(scope.clock, environment);
    for (const definition of fed) {
      const record = views.get(definition);
      const totalRowOf = (key: Uint8Array) =>
        record && scope.get(scope.keys.ofCheckpoint('total', record.number, key));
      const keysRowOf = (who: Uint8Array) => record && scope.customerKeysRow(record.number, who);
      if (definition.kind === 'projection') {
        const counter =
          definition.expiresAfterMs === undefined
            ? new Totals(this.guarded(definition), totalRowOf)
            : new ExpiringTotals(this.guarded(definition), totalRowOf, () =>
                environment.viewProblems.recordMergedRuns(this.listed(definition)),
              );
        this.counters.push({ definition, counter });
      } else if (definition.keysOfEvent !== undefined) {
        const counter = new EventKeys(this.guarded(definition), keysRowOf);
        this.counters.push({ definition, counter });
      } else {
        this.indexes.push(new StateKeys(definition, keysRowOf));
      }
    }
  }

  get isFull(): boolean {
    return this.#timer.isOverdue || this.sizeBytes >= ENTRY_BYTES_MAX || this.keyCount >= ENTRY_KEYS_MAX;
  }

  /** The entry is too large even to finish the current append. */
  get isOverfull(): boolean {
    return this.sizeBytes >= 4 * ENTRY_BYTES_MAX;
  }

  private get sizeBytes(): number {
    let sizeBytes = 0;
    for (const index of this.indexes) sizeBytes += index.sizeBytes;
    for (const { counter } of this.counters) sizeBytes += counter.sizeBytes;
    return sizeBytes;
  }

  private get keyCount(): number {
    let keyCount = 0;
    for (const index of this.indexes) keyCount += index.keyCount;
    for (const { counter } of this.counters) keyCount += counter.keyCount ?? 0;
    return keyCount;
  }

  isOfInterest({ aggregateType, type }: RecordedEvent): boolean {
    for (const definition of this.#fed) if (takes(definition, aggregateType, type)) return true;
    return false;
  }

  /**
   * Prefetches the rows that these events need from a remote store. Totals that customers share are left out, because
   * their keys are known only once the projection has run.
   */
  expectRows(events: readonly { event: RecordedEvent }[], hold: RowHold): void {
    const { keys } = this.context.scope;
    for (const definition of this.#fed) {
      const record = this.views.get(definition);
      const concerned = events.filter(({ event }) => takes(definition, event.aggregateType, event.type));
      if (record && definition.kind === 'index' && definition.keysOfEvent !== undefined)
        for (const { event } of concerned.filter(({ event }) => mayFillIndex(definition, event)))
          hold.add(keys.ofCheckpoint('customerKeys', record.number, customerPart(event.customerId)));
      for (const customerId of new Set(concerned.map(({ event }) => event.customerId))) {
        if (definition.kind === 'index' && definition.keysOfEvent === undefined) {
          hold.add(keys.customer(addressOf(customerId)));
          if (record) hold.add(keys.ofCheckpoint('customerKeys', record.number, customerPart(customerId)));
        } else if (record && definition.kind === 'projection' && definition.isByCustomer)
          hold.add(keys.ofCheckpoint('total', record.number, encodeKey(customerId)));
      }
    }
  }

  /**
   * Returns a promise only if a state has to be waited for.
   * @param commits all that the step has read of the event's stream, in order; empty if that may be outdated
   * @throws MODEL_OUTDATED if the model does not know the event
   */
  add(event: RecordedEvent, commits: readonly PlacedCommit[]): Promise<void> | undefined {
    const { aggregateType, type } = event;
    const counters = this.counters.filter(
      ({ definition }) =>
        takes(definition, aggregateType, type) && !wasCountedBefore(event, this.views.get(definition)),
    );
    const counted = counters.length > 0 ? this.count(event, counters) : undefined;
    // A customer is indexed once per step, with the state after all of its commits.
    const indexes = this.indexes.filter(
      (index) => takes(index.definition, aggregateType, type) && index.begin(event),
    );
    const waited = indexes.length > 0 ? this.index(event, commits, indexes) : undefined;
    return waited === undefined ? counted : Promise.all([counted, waited]).then(() => undefined);
  }

  /**
   * Updates a customer's keys in the indexes. Never throws synchronously: the caller may hold another promise, whose
   * rejection would go unhandled.
   */
  private index(
    { customerId, aggregateType }: RecordedEvent,
    commits: readonly PlacedCommit[],
    indexes: readonly StateKeys[],
  ): Promise<void> | undefined {
    const indexState = (state: unknown) => this.setKeys(customerId, state, indexes);
    const recover = (thrown: unknown) => this.indexAfterFailure(thrown, customerId, aggregateType, indexes);
    try {
      const aggregate = this.context.model.aggregate(aggregateType);
      const definitions = indexes.map(({ definition }) => definition);
      const fold = () =>
        stateOfListedEvents(aggregate, definitions, commits) ??
        this.stateAfter(customerId, aggregateType, commits);
      const state = this.#timer.run(definitions[0]!, fold);
      if (state instanceof Promise) return state.then(indexState, recover);
      indexState(state);
      return undefined;
    } catch (thrown) {
      return Promise.reject(thrown).catch(recover);
    }
  }

  private setKeys(customerId: string, state: unknown, indexes: readonly StateKeys[]): void {
    // The customer was removed meanwhile, and its keys with it.
    if (state === undefined) return;
    for (const index of indexes) {
      try {
        this.#timer.run(index.definition, () => index.update(customerId, state));
      } catch (thrown) {
        this.#leaveOut(index.definition, index, customerId, thrown);
      }
    }
  }

  /** A customer whose state cannot be folded keeps only the keys that come from the built-in fields. */
  private async indexAfterFailure(
    failure: unknown,
    customerId: string,
    aggregateType: string,
    indexes: readonly StateKeys[],
  ): Promise<void> {
    const { scope, model, lookupsOf } = this.context;
    const aggregate = model.aggregate(aggregateType);
    const leaveOut = (some: readonly StateKeys[], thrown: unknown) => {
      for (const index of some) this.#leaveOut(index.definition, index, customerId, thrown);
    };
    const builtInPart = aggregate.hooks?.builtInPart;
    if (builtInPart === undefined || RingfoldError.from(failure).code !== 'FOLD_FAILED')
      return leaveOut(indexes, failure);
    const spared = indexes.filter(({ definition }) => !definition.needsExtension);
    leaveOut(
      indexes.filter((index) => !spared.includes(index)),
      failure,
    );
    if (spared.length === 0) return;
    // Look up by time, so that this state, which has only the built-in fields, is not cached.
    const asOf = { kind: 'time', timeMs: Number.POSITIVE_INFINITY } as const;
    try {
      const found = await scope.read(() =>
        lookupsOf(aggregate).find(addressOf(customerId), builtInPart, asOf),
      );
      this.setKeys(customerId, stateIn(found), spared);
    } catch (thrown) {
      leaveOut(spared, thrown);
    }
  }

  result(): CheckpointChange[] {
    const changes = new Map<Derived, Partial<CheckpointChange>>([
      ...this.indexes.map(({ definition, changes }) => [definition, { customers: changes }] as const),
      ...this.counters.map(({ definition, counter }) => [definition, counter.changes()] as const),
    ]);
    return [...this.views].map(([definition, record]) => ({
      ...noChangeOf(definition, record, this.context),
      ...changes.get(definition),
    }));
  }

  /**
   * The state after `commits` or a later one, perhaps as a promise. Either will do, because every later event that
   * changes a key indexes the customer again. Undefined: the stream was removed.
   */
  private stateAfter(customerId: string, aggregateType: string, commits: readonly PlacedCommit[]): unknown {
    const { scope, model } = this.context;
    const address = addressOf(customerId);
    const aggregate = model.aggregate(aggregateType);
    const lookups = this.context.lookupsOf(aggregate);
    return scope.read(() => {
      const state =
        commits.length === 0 ? undefined : lookups.foldCommits(address, aggregate, commits, this.cacheUse);
      if (state !== undefined) return state;
      return stateIn(
        this.cacheUse === 'peek'
          ? lookups.findInPassing(address, aggregate)
          : lookups.find(address, aggregate, undefined),
      );
    });
  }

  /** Returns the state just after an event, perhaps as a promise. Undefined if the stream was removed. */
  private stateAt({ customerId, revision }: RecordedEvent, aggregate: Aggregate): unknown {
    const { scope } = this.context;
    const lookups = this.context.lookupsOf(aggregate);
    const address = addressOf(customerId);
    return stateIn(scope.read(() => lookups.find(address, aggregate, { kind: 'revision', revision })));
  }

  /**
   * Adds an event to the views. The author's functions ask for the state while they run. If it cannot be folded at
   * once, it is awaited and the functions, which are pure, run again.
   */
  private count(event: RecordedEvent, counters: readonly DefinedCounter[]): Promise<void> | undefined {
    const { scope, model } = this.context;
    const aggregate = model.aggregate(event.aggregateType);
    if (
      counters.every(({ definition }) => isBuiltIn(definition)) &&
      aggregate.isNewest(event.type, event.version)
    ) {
      const unparsed = new UnparsedEvent(event);
      for (const counter of counters) this.countOne(counter, unparsed);
      return undefined;
    }
    const data: unknown = parseJsonBytes(event.data);
    const metadata = metadataOf(event);
    const project = (find: () => unknown): ProjectedEvent =>
      projectedEvent(aggregate, { ...event, data, metadata }, () => {
        const state = find();
        if (!(state instanceof Promise)) return state === undefined ? aggregate.initial : state;
        this.lateState = state;
        throw notFoldedYet();
      });
    let projected: ProjectedEvent;
    try {
      projected = project(() => this.lateState ?? this.stateAt(event, aggregate));
      if (!counters.every(({ definition }) => isBuiltIn(definition))) checkShape(aggregate, projected);
    } catch (thrown) {
      for (const counter of counters) this.#fail(counter, event, thrown);
      return undefined;
    }
    let at = 0;
    // A counter that has to wait has changed nothing yet, so the loop resumes with that same counter.
    const countRest = (): Promise<void> | undefined => {
      for (; at < counters.length; at++) {
        const late = this.countOne(counters[at]!, projected);
        if (late === undefined) continue;
        return late.then(
          (state) => countWith(() => state),
          (thrown) => {
            // Throw a temporary error now, because the view's function might catch it.
            if (RingfoldError.from(thrown).retryable) throw thrown;
            return countWith(() => {
              throw thrown;
            });
          },
        );
      }
      return undefined;
    };
    const countWith = (find: () => unknown) => {
      projected = project(find);
      return countRest();
    };
    return withRows<void>(scope, countRest) ?? undefined;
  }

  /** Returns the state that the counter has to wait for, if any. */
  private countOne(defined: DefinedCounter, event: ProjectedEvent): Promise<unknown> | undefined {
    try {
      this.#timer.run(defined.definition, () => defined.counter.count(event));
    } catch (thrown) {
      if (this.lateState === undefined) this.#fail(defined, event, thrown);
    }
    const { lateState } = this;
    this.lateState = undefined;
    return lateState;
  }

  /**
   * Wraps a view's functions, to discard their result if they asked for a state that is not folded yet. A function may
   * have caught the error that reports this.
   */
  private guarded<View extends Derived>(view: View): View {
    const guard =
      <Given extends unknown[], Result>(derive: (...given: Given) => Result) =>
      (...given: Given) => {
        const result = derive(...given);
        if (this.lateState !== undefined) throw notFoldedYet();
        return result;
      };
    if (view.kind === 'projection') return { ...view, keyOf: guard(view.keyOf), add: guard(view.add) };
    return { ...view, keysOfEvent: view.keysOfEvent && guard(view.keysOfEvent) };
  }

  /** An index leaves the event out. A projection stops, because a total without the event would be wrong. */
  #fail(
    { definition, counter }: DefinedCounter,
    event: RecordedEvent | ProjectedEvent,
    thrown: unknown,
  ): void {
    const { customerId } = event;
    this.#checkDecided(definition, thrown);
    if (counter instanceof EventKeys) this.#leaveOut(definition, counter, customerId, thrown);
    else {
      const error = stoppedAtEvent(definition, event, modelFailure(thrown));
      this.stop ??= { view: this.listed(definition), customerId, error };
    }
  }

  #leaveOut(definition: Derived, keys: StateKeys | EventKeys, customerId: string, thrown: unknown): void {
    const { environment, scope } = this.context;
    this.#checkDecided(definition, thrown);
    const error = modelFailure(thrown);
    environment.viewProblems.recordLeftOut(this.listed(definition), customerId, error, scope.appliedIndex);
    keys.leaveOut(customerId);
  }

  /** A view whose call is postponed waits for it. It counts as slow, so that the other views go on without it. */
  #checkDecided(definition: Derived, thrown: unknown): void {
    if (!(thrown instanceof PostponedCall)) return;
    this.context.environment.slowViews.recordSlowStep(definition);
    throw thrown;
  }

  /** A view that both models of a rollout define is reported once, under its new definition. */
  private listed(definition: Derived): Derived {
    return sameViewIn(this.context.environment.model, definition) ?? definition;
  }
}

/** Collects the changes of a view that depends on each event, not only on the newest state. */
interface EventCounter {
  readonly sizeBytes: number;
  /** The number of keys collected. Undefined for a projection. */
  readonly keyCount?: number;
  count(event: ProjectedEvent): void;
  changes(): Partial<CheckpointChange>;
}

interface DefinedCounter {
  readonly definition: Derived;
  readonly counter: EventCounter;
}

function isBuiltIn(view: Derived): boolean {
  return view.kind === 'index' && view.isBuiltIn === true;
}

/** Returns the error if the model has caused it. Rethrows any other, such as a failed read of the state. */
function modelFailure(thrown: unknown): RingfoldError {
  const error = RingfoldError.from(thrown);
  if (error.code !== 'FOLD_FAILED') throw error;
  const { cause } = error;
  if (cause instanceof RingfoldError && (cause.retryable || cause.code.startsWith('STORAGE_'))) throw cause;
  return error;
}

/**
 * Refuses an event that is not in the shape that the model's functions expect: its upcaster has failed, or a newer model
 * has written it. The fold says which.
 * @throws FOLD_FAILED, MODEL_OUTDATED
 */
function checkShape(aggregate: Aggregate, event: ProjectedEvent): void {
  const expected = aggregate.eventVersions.get(event.type) ?? event.version;
  if (event.version !== expected) aggregate.fold(aggregate.initial, event);
}

function notFoldedYet(): RingfoldError {
  return new RingfoldError('UNAVAILABLE', 'the state is not folded yet');
}

export function stateIn(found: Found | Promise<Found>): unknown {
  if (found instanceof Promise) return found.then(stateIn);
  return found.status === 'found' ? parseJsonBytes(found.folded.state) : undefined;
}

export function takes(definition: Derived, aggregateType: string, eventType: string): boolean {
  const { eventTypes } = definition;
  return definition.aggregateType === aggregateType && (eventTypes.size === 0 || eventTypes.has(eventType));
}

export function definitionOf(view: Derived): CheckpointDefinition {
  const { aggregateType, fingerprint } = view;
  return {
    id: idOf(view),
    aggregateType,
    isByCustomer: view.kind === 'projection' && view.isByCustomer,
    fingerprint,
  };
}

export function noChangeOf(
  view: Derived,
  record: CheckpointRecord | undefined,
  { scope }: DeriveContext,
): CheckpointChange {
  const change = { ...definitionOf(view), counter: record?.counter ?? 0, customers: [], totals: [] };
  const beginsPool = record === undefined && hasSharedTotals(change);
  return beginsPool ? { ...change, firstRange: scope.range } : change;
}

export function idOf({ kind, name, version }: Derived): string {
  return `${kind}/${name}/${version}`;
}
