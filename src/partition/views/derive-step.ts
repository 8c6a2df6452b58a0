import { decodeCustomerKeys } from '../../codec/derived-rows.js';
import type { RecordedEvent } from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import { FEATURE_LEVELS } from '../../core/feature-levels.js';
import { customerHash } from '../../core/hash.js';
import type { Index, ProjectedEvent, Projection } from '../../core/model/derived.js';
import type { Model } from '../../core/model/model.js';
import { encodeKey } from '../../core/model/ordered-key.js';
import { projectedEvent } from '../../core/model/projected-event.js';
import type { CheckpointRecord } from '../../core/stream/checkpoints.js';
import type { CheckpointDefinition } from '../../core/stream/checkpoints-chunk.js';
import type { CheckpointChange, CustomerKeysChange } from '../../core/stream/log-entry.js';
import { asBuffer, utf8Text } from '../../lib/bytes.js';
import type { Found, Lookups } from '../read/lookup.js';
import { customerAddress } from '../rows/keys.js';
import type { PartitionScope } from '../scope.js';
import { customerPart } from '../write/apply-set.js';
import { ExpiringTotals } from './derive-expiring-totals.js';
import { Totals } from './derive-totals.js';
import type { SharedTimeSlice } from './shared-time-slice.js';
import type { ViewProblems } from './view-problems.js';

/** A view. */
export type Derived = Index | Projection;

/** A customer's state as JSON. Undefined: the customer has none. */
type EncodedState = Uint8Array | undefined;

/** What the views of all partitions on a node share. */
export interface ViewEnvironment {
  model: Model;
  featureLevel: () => number;
  /** The time between two rounds of counting. */
  deriveIntervalMs: number;
  timeSlice: SharedTimeSlice;
  viewProblems: ViewProblems;
}

export interface DeriveContext {
  scope: PartitionScope;
  lookups: Pick<Lookups, 'find' | 'findInPassing'>;
  environment: ViewEnvironment;
}

/**
 * @limit model CPU time of an index or projection function for one event. `ringfold status` reports the function as
 * slow.
 */
const DERIVE_MS_MAX = 50;
/** The event that takes an entry past this size is its last one. */
const ENTRY_BYTES_MAX = 512 * 1024;

/** Collects what some events change in the views of a partition, for one log entry. */
export class DeriveStep {
  private readonly context: DeriveContext;
  private readonly views: ReadonlyMap<Derived, CheckpointRecord | undefined>;
  private readonly isBuilding: boolean;
  private readonly indexes: IndexChanges[] = [];
  private readonly counters: DefinedCounter[] = [];

  /**
   * @param views with their checkpoints; a new view has none
   * @param isBuilding the step is part of a pass over all customers, whose states should stay out of the cache
   */
  constructor(
    context: DeriveContext,
    views: ReadonlyMap<Derived, CheckpointRecord | undefined>,
    isBuilding: boolean,
  ) {
    this.context = context;
    this.views = views;
    this.isBuilding = isBuilding;
    const { scope, environment } = context;
    for (const [definition, record] of views) {
      const rowsOf = (kind: 'total' | 'customerKeys') => (key: Uint8Array) =>
        record && scope.get(scope.keys.ofCheckpoint(kind, record.number, key));
      if (definition.kind === 'projection') {
        const counter =
          definition.expiresAfterMs === undefined
            ? new Totals(definition, rowsOf('total'))
            : new ExpiringTotals(
                definition,
                rowsOf('total'),
                environment.featureLevel() >= FEATURE_LEVELS.totalRuns,
              );
        this.counters.push({ definition, counter });
      } else if (definition.keysOfEvent !== undefined) {
        this.counters.push({ definition, counter: new EventKeys(definition) });
      } else {
        this.indexes.push(new IndexChanges(definition, rowsOf('customerKeys')));
      }
    }
  }

  get isFull(): boolean {
    return this.sizeBytes >= ENTRY_BYTES_MAX;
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

  isOfInterest({ aggregateType, type }: RecordedEvent): boolean {
    for (const definition of this.views.keys()) if (takes(definition, aggregateType, type)) return true;
    return false;
  }

  /** Returns a promise only if a state has to be waited for. @throws MODEL_OUTDATED if the model does not know the event */
  add(event: RecordedEvent): Promise<void> | undefined {
    const { aggregateType, type, customerId } = event;
    const counters = this.counters.filter(({ definition }) => takes(definition, aggregateType, type));
    const counted = counters.length > 0 ? this.count(event, counters) : undefined;
    const indexes = this.indexes.filter(({ definition }) => takes(definition, aggregateType, type));
    const waited = indexes.length > 0 ? this.index(customerId, aggregateType, indexes) : undefined;
    return waited === undefined ? counted : Promise.all([counted, waited]).then(() => undefined);
  }

  /**
   * Indexes a customer once per step, because only the newest state counts. Never throws synchronously: the caller may
   * hold another promise, whose rejection would go unhandled.
   */
  private index(
    customerId: string,
    aggregateType: string,
    indexes: readonly IndexChanges[],
  ): Promise<void> | undefined {
    const left = indexes.filter((index) => index.begin(customerId));
    if (left.length === 0) return undefined;
    const indexState = (state: EncodedState) => {
      // The customer was removed meanwhile, and its keys with it.
      if (state === undefined) return;
      const value: unknown = JSON.parse(utf8Text(state));
      for (const index of left) this.orLeaveOut(index.definition, () => index.update(customerId, value));
    };
    // A customer whose state cannot be folded loses its earlier keys.
    const leaveOut = (thrown: unknown) => {
      for (const index of left) this.orLeaveOut(index.definition, () => index.fail(customerId, thrown));
    };
    try {
      const found = this.stateOf(customerId, aggregateType, undefined);
      if (found instanceof Promise) return found.then(indexState, leaveOut);
      indexState(found);
      return undefined;
    } catch (thrown) {
      return Promise.reject(thrown).catch(leaveOut);
    }
  }

  result(): CheckpointChange[] {
    const changes = new Map<Derived, Partial<CheckpointChange>>([
      ...this.indexes.map(({ definition, changes }) => [definition, { customers: changes }] as const),
      ...this.counters.map(({ definition, counter }) => [definition, counter.changes()] as const),
    ]);
    return [...this.views].map(([definition, record]) => ({
      ...noChangeOf(definition, record),
      ...changes.get(definition),
    }));
  }

  /** The state after the event at `revision`, or the current one. */
  private stateOf(
    customerId: string,
    aggregateType: string,
    revision: number | undefined,
  ): EncodedState | Promise<EncodedState> {
    const { scope, lookups, environment } = this.context;
    const address = customerAddress('', customerId, customerHash('', customerId));
    const aggregate = environment.model.aggregate(aggregateType);
    const found = scope.read(() => {
      if (revision !== undefined) return lookups.find(address, aggregate, { kind: 'revision', revision });
      return this.isBuilding
        ? lookups.findInPassing(address, aggregate)
        : lookups.find(address, aggregate, undefined);
    });
    return found instanceof Promise ? found.then(stateIn) : stateIn(found);
  }

  /**
   * The author's functions ask for the state while they run. If it cannot be folded at once, it is awaited and the
   * functions, which are pure, run again.
   */
  private count(event: RecordedEvent, counters: readonly DefinedCounter[]): Promise<void> | undefined {
    const aggregate = this.context.environment.model.aggregate(event.aggregateType);
    const data: unknown = JSON.parse(utf8Text(event.data));
    const metadata = event.metadata.length === 0 ? NO_METADATA : JSON.parse(utf8Text(event.metadata));
    let late: Promise<EncodedState> | undefined;
    const stateOf = () => this.stateOf(event.customerId, aggregate.type, event.revision);
    const project = (find: () => EncodedState | Promise<EncodedState>): ProjectedEvent =>
      projectedEvent(aggregate, { ...event, data, metadata }, () => {
        const state = find();
        if (!(state instanceof Promise))
          return state === undefined ? aggregate.initial : JSON.parse(utf8Text(state));
        late = state;
        throw new RingfoldError('UNAVAILABLE', 'the state is not folded yet');
      });
    const projected = project(stateOf);
    for (const [at, counter] of counters.entries()) {
      if (this.countOne(counter, projected, () => late !== undefined)) continue;
      const countLeft = (find: () => EncodedState) => {
        const again = project(find);
        for (const left of counters.slice(at)) this.countOne(left, again, () => false);
      };
      return late!.then(
        (state) => countLeft(() => state),
        (thrown) =>
          countLeft(() => {
            throw thrown;
          }),
      );
    }
    return undefined;
  }

  /** Returns false if the state is not folded yet. */
  private countOne(
    { definition, counter }: DefinedCounter,
    event: ProjectedEvent,
    isLate: () => boolean,
  ): boolean {
    return this.orLeaveOut(definition, () => counter.count(event), isLate);
  }

  /** Runs an author's function and records its problems. Returns false if it must run again, once the state is folded. */
  private orLeaveOut(definition: Derived, derive: () => void, isLate: () => boolean = () => false): boolean {
    const { clock } = this.context.scope;
    const { timeSlice, viewProblems } = this.context.environment;
    const beganAtMs = clock.monotonicMs();
    try {
      derive();
      const durationMs = clock.monotonicMs() - beganAtMs;
      // The machine may have been busy with something else.
      const usedMs = durationMs > DERIVE_MS_MAX ? Math.min(durationMs, timeSlice.usedMs) : 0;
      if (usedMs > DERIVE_MS_MAX) viewProblems.recordSlow(definition, usedMs);
    } catch (thrown) {
      if (isLate()) return false;
      const error = RingfoldError.from(thrown);
      if (error.code !== 'FOLD_FAILED') throw error;
      viewProblems.recordFailure(definition, error);
    }
    return true;
  }
}

/** Collects the changes of a view that depends on each event, not only on the newest state. */
interface EventCounter {
  readonly sizeBytes: number;
  count(event: ProjectedEvent): void;
  changes(): Partial<CheckpointChange>;
}

interface DefinedCounter {
  readonly definition: Derived;
  readonly counter: EventCounter;
}

/** Keys that events add to their customers. */
class EventKeys implements EventCounter {
  private readonly definition: Index;
  private readonly added = new Map<string, Uint8Array[]>();
  sizeBytes = 0;

  constructor(definition: Index) {
    this.definition = definition;
  }

  count(event: ProjectedEvent): void {
    const keys = this.definition.keysOfEvent!(event).map(encodeKey);
    if (keys.length === 0) return;
    const known = this.added.get(event.customerId) ?? [];
    const isNew = (key: Uint8Array) => !known.some((one) => asBuffer(one).equals(key));
    this.added.set(event.customerId, [...known, ...keys.filter(isNew)]);
    this.sizeBytes += keys.reduce((sum, key) => sum + key.length, event.customerId.length);
  }

  changes(): Partial<CheckpointChange> {
    return { customers: [...this.added].map(([customerId, keys]) => ({ customerId, keys, areAdded: true })) };
  }
}

/** The customers whose keys in one index have changed. */
class IndexChanges {
  readonly definition: Index;
  readonly changes: CustomerKeysChange[] = [];
  sizeBytes = 0;
  private readonly seen = new Set<string>();
  private readonly keysRowOf: (who: Uint8Array) => Uint8Array | undefined;

  constructor(definition: Index, keysRowOf: (who: Uint8Array) => Uint8Array | undefined) {
    this.definition = definition;
    this.keysRowOf = keysRowOf;
  }

  /** Returns false if this step has indexed the customer already. */
  begin(customerId: string): boolean {
    if (this.seen.has(customerId)) return false;
    this.seen.add(customerId);
    return true;
  }

  /** @throws FOLD_FAILED when the author's function fails for the state. The customer then has no keys. */
  update(customerId: string, state: unknown): void {
    try {
      this.set(customerId, this.definition.keysOf(state, customerId).map(encodeKey));
    } catch (thrown) {
      this.fail(customerId, thrown);
    }
  }

  fail(customerId: string, thrown: unknown): never {
    if (RingfoldError.from(thrown).code === 'FOLD_FAILED') this.set(customerId, []);
    throw thrown;
  }

  private set(customerId: string, keys: readonly Uint8Array[]): void {
    const row = this.keysRowOf(customerPart(customerId));
    const before = row === undefined ? [] : decodeCustomerKeys(row);
    const isSame =
      keys.length === before.length && keys.every((key, at) => asBuffer(key).equals(before[at]!));
    if (!isSame) this.record({ customerId, keys, areAdded: false });
  }

  private record(change: CustomerKeysChange): void {
    this.changes.push(change);
    this.sizeBytes += change.keys.reduce((sum, key) => sum + key.length, change.customerId.length);
  }
}

const NO_METADATA = Object.freeze({});

function stateIn(found: Found): EncodedState {
  return found.status === 'found' ? found.folded.state : undefined;
}

function takes(definition: Derived, aggregateType: string, eventType: string): boolean {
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

export function noChangeOf(view: Derived, record: CheckpointRecord | undefined): CheckpointChange {
  return { ...definitionOf(view), counter: record?.counter ?? 0, customers: [], totals: [] };
}

export function idOf({ kind, name, version }: Derived): string {
  return `${kind}/${name}/${version}`;
}
