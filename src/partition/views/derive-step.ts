import { decodeCustomerKeys } from '../../codec/derived-rows.js';
import type { RecordedEvent } from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import { FEATURE_LEVELS } from '../../core/feature-levels.js';
import type { Aggregate } from '../../core/model/aggregate.js';
import type { Index, ProjectedEvent, Projection } from '../../core/model/derived.js';
import { encodeKey } from '../../core/model/ordered-key.js';
import { projectedEvent } from '../../core/model/projected-event.js';
import type { CheckpointRecord } from '../../core/stream/checkpoints.js';
import type { CheckpointDefinition } from '../../core/stream/checkpoints-chunk.js';
import type { CheckpointChange, CustomerKeysChange } from '../../core/stream/log-entry.js';
import { asBuffer, utf8Text } from '../../lib/bytes.js';
import type { Clock } from '../../ports/clock.js';
import type { SlotKeys } from '../rows/keys.js';
import { customerPart } from '../write/apply-set.js';
import { ExpiringTotals } from './derive-expiring-totals.js';
import { Totals } from './derive-totals.js';
import type { SharedTimeSlice } from './shared-time-slice.js';

export type Derived = Index | Projection;

/** What may be wrong with a definition: its functions fail or are slow, or they were changed without a new version. */
export type ViewProblem =
  | { kind: 'failed'; error: RingfoldError }
  | { kind: 'slow'; durationMs: number }
  | { kind: 'changed' };

/** A customer's state, encoded; undefined: it has none. */
export type EncodedState = Uint8Array | undefined;

export interface DeriveOptions {
  aggregate: (type: string) => Aggregate;
  featureLevel: () => number;
  keys: SlotKeys;
  /** What is durable. */
  row: (key: Uint8Array) => Uint8Array | undefined;
  /** After the event of a revision, or now. */
  stateOf: (
    customerId: string,
    aggregateType: string,
    revision: number | undefined,
  ) => EncodedState | Promise<EncodedState>;
  /** An author's function failed for an event or customer, which is left out. */
  onFailure: (definition: Derived, error: RingfoldError) => void;
  /** An author's function took more than `DERIVE_MS_MAX` of CPU time for one event, while the node could do nothing else. */
  onSlow: (definition: Derived, durationMs: number) => void;
  clock: Pick<Clock, 'monotonicMs'>;
  turns: Pick<SharedTimeSlice, 'usedMs'>;
}

/**
 * @limit model CPU time of an index or projection function for one event. `ringfold status` reports the function as
 * slow.
 */
const DERIVE_MS_MAX = 50;
/** An entry holds about so much: the event that passes it is the last one. */
const ENTRY_BYTES_MAX = 512 * 1024;

/** What some events change in the definitions of a partition, as long as that fits into an entry. */
export class DeriveStep {
  private readonly options: DeriveOptions;
  private readonly indexes: IndexChanges[] = [];
  private readonly counters: DefinedCounter[] = [];
  private readonly kept: ReadonlyMap<Derived, CheckpointRecord | undefined>;

  /** @param kept with what is known of them; undefined: they are new */
  constructor(options: DeriveOptions, kept: ReadonlyMap<Derived, CheckpointRecord | undefined>) {
    this.options = options;
    this.kept = kept;
    const { keys, row } = options;
    for (const [definition, record] of kept) {
      const read = (key: (checkpoint: number) => Buffer) =>
        record === undefined ? undefined : row(key(record.number));
      if (definition.kind === 'projection') {
        const totalRowOf = (key: Uint8Array) =>
          read((checkpoint) => keys.ofCheckpoint('total', checkpoint, key));
        const counter =
          definition.expiresAfterMs === undefined
            ? new Totals(definition, totalRowOf)
            : new ExpiringTotals(definition, totalRowOf, options.featureLevel() >= FEATURE_LEVELS.totalRuns);
        this.counters.push({ definition, counter });
      } else if (definition.keysOfEvent !== undefined) {
        this.counters.push({ definition, counter: new EventKeys(definition) });
      } else {
        const keysRowOf = (who: Uint8Array) =>
          read((checkpoint) => keys.ofCheckpoint('customerKeys', checkpoint, who));
        this.indexes.push(new IndexChanges(definition, keysRowOf));
      }
    }
  }

  get isFull(): boolean {
    return this.sizeBytes >= ENTRY_BYTES_MAX;
  }

  /** Not even the rest of an append has room. */
  get isOverfull(): boolean {
    return this.sizeBytes >= 4 * ENTRY_BYTES_MAX;
  }

  private get sizeBytes(): number {
    let sizeBytes = 0;
    for (const index of this.indexes) sizeBytes += index.sizeBytes;
    for (const { counter } of this.counters) sizeBytes += counter.sizeBytes;
    return sizeBytes;
  }

  /** Whether any definition takes note of such events. */
  isOfInterest({ aggregateType, type }: RecordedEvent): boolean {
    for (const definition of this.kept.keys()) if (takes(definition, aggregateType, type)) return true;
    return false;
  }

  /** Undefined: it is done. @throws MODEL_OUTDATED, at once or later, when this node's model does not know the event */
  add(event: RecordedEvent): Promise<void> | undefined {
    const { aggregateType, type, customerId } = event;
    const counters = this.counters.filter(({ definition }) => takes(definition, aggregateType, type));
    const counted = counters.length > 0 ? this.count(event, counters) : undefined;
    const indexes = this.indexes.filter(({ definition }) => takes(definition, aggregateType, type));
    const waited = indexes.length > 0 ? this.look(customerId, aggregateType, indexes) : undefined;
    return waited === undefined ? counted : Promise.all([counted, waited]).then(() => undefined);
  }

  /** Customers are looked at once, since it is the newest state that counts. Fails later at the earliest: others may be waited for. */
  private look(
    customerId: string,
    aggregateType: string,
    indexes: readonly IndexChanges[],
  ): Promise<void> | undefined {
    const left = indexes.filter((index) => index.begin(customerId));
    if (left.length === 0) return undefined;
    const lookAt = (state: EncodedState) => {
      // It was removed meanwhile, and its keys with it.
      if (state === undefined) return;
      const value: unknown = JSON.parse(utf8Text(state));
      for (const index of left) this.orLeaveOut(index.definition, () => index.look(customerId, value));
    };
    // Whoever has no state is found by nothing, whatever was right before.
    const leaveOut = (thrown: unknown) => {
      for (const index of left) this.orLeaveOut(index.definition, () => index.fail(customerId, thrown));
    };
    try {
      const found = this.options.stateOf(customerId, aggregateType, undefined);
      if (found instanceof Promise) return found.then(lookAt, leaveOut);
      lookAt(found);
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
    return [...this.kept].map(([definition, record]) => ({
      ...{ ...definitionOf(definition), counter: record?.counter ?? 0, customers: [], totals: [] },
      ...changes.get(definition),
    }));
  }

  /**
   * States are asked for while the author's functions run. Those that take longer to fold are waited for, and the
   * functions, which are pure, run again.
   */
  private count(event: RecordedEvent, counters: readonly DefinedCounter[]): Promise<void> | undefined {
    const aggregate = this.options.aggregate(event.aggregateType);
    const data: unknown = JSON.parse(utf8Text(event.data));
    const metadata = event.metadata.length === 0 ? NO_METADATA : JSON.parse(utf8Text(event.metadata));
    let late: Promise<EncodedState> | undefined;
    const stateOf = () => this.options.stateOf(event.customerId, aggregate.type, event.revision);
    const inHand = (find: () => EncodedState | Promise<EncodedState>): ProjectedEvent =>
      projectedEvent(aggregate, { ...event, data, metadata }, () => {
        const state = find();
        if (!(state instanceof Promise))
          return state === undefined ? aggregate.initial : JSON.parse(utf8Text(state));
        late = state;
        throw new RingfoldError('UNAVAILABLE', 'the state is not folded yet');
      });
    const projected = inHand(stateOf);
    for (const [at, counter] of counters.entries()) {
      if (this.countOne(counter, projected, () => late !== undefined)) continue;
      const countLeft = (find: () => EncodedState) => {
        const again = inHand(find);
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

  /** False: the state is not there yet. */
  private countOne(
    { definition, counter }: DefinedCounter,
    event: ProjectedEvent,
    isLate: () => boolean,
  ): boolean {
    return this.orLeaveOut(definition, () => counter.count(event), isLate);
  }

  /** False: it is to be tried again. */
  private orLeaveOut(definition: Derived, derive: () => void, isLate: () => boolean = () => false): boolean {
    const { clock, turns } = this.options;
    const beganAtMs = clock.monotonicMs();
    try {
      derive();
      const durationMs = clock.monotonicMs() - beganAtMs;
      // The machine may have been busy with something else.
      const usedMs = durationMs > DERIVE_MS_MAX ? Math.min(durationMs, turns.usedMs) : 0;
      if (usedMs > DERIVE_MS_MAX) this.options.onSlow(definition, usedMs);
    } catch (thrown) {
      if (isLate()) return false;
      const error = RingfoldError.from(thrown);
      if (error.code !== 'FOLD_FAILED') throw error;
      this.options.onFailure(definition, error);
    }
    return true;
  }
}

/** What is made of events one by one. */
interface EventCounter {
  readonly sizeBytes: number;
  count(event: ProjectedEvent): void;
  changes(): Partial<CheckpointChange>;
}

interface DefinedCounter {
  readonly definition: Derived;
  readonly counter: EventCounter;
}

/** Keys that events add to those that their customers have. */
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

/** Customers of one index who are found by other keys than before. */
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

  /** False: the customer was looked at before. */
  begin(customerId: string): boolean {
    if (this.seen.has(customerId)) return false;
    this.seen.add(customerId);
    return true;
  }

  /** @throws FOLD_FAILED when the author's function fails for the state: it is found by nothing then */
  look(customerId: string, state: unknown): void {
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
    if (!isSame) this.note({ customerId, keys, areAdded: false });
  }

  private note(change: CustomerKeysChange): void {
    this.changes.push(change);
    this.sizeBytes += change.keys.reduce((sum, key) => sum + key.length, change.customerId.length);
  }
}

const NO_METADATA = Object.freeze({});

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

export function idOf({ kind, name, version }: Derived): string {
  return `${kind}/${name}/${version}`;
}
