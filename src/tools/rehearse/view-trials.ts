/** Tries the indexes and projections of a new model on the stored events. */
import { RingfoldError } from '../../core/errors.js';
import type { Aggregate, FoldedEvent } from '../../core/model/aggregate.js';
import { isBuiltInViewVersion } from '../../core/model/built-in-versions.js';
import type { Model } from '../../core/model/model.js';
import type { ModelChange } from '../../core/model/model-changes.js';
import { projectedEvent } from '../../core/model/projected-event.js';
import { viewsOf } from '../../core/model/rollout.js';
import { needsAllEvents } from '../../core/model/view-retention.js';
import type { Index, IndexKey, Projection } from '../../core/model/view-types.js';
import type { ViewName } from '../../core/view-builds.js';
import { DuplicateCount, type DuplicateKeys } from './duplicate-count.js';

type View = Index | Projection;

export interface FailingView extends ViewName {
  /** `stops`: its reads would fail. `leaves-out`: they would fail until the customer is repaired. */
  readonly outcome: 'stops' | 'leaves-out';
  /** Set for a unique index. Every write with a new key would fail too. */
  readonly isUnique?: true;
  readonly customerId: string;
  readonly reason: string;
}

/** An index is tried until it has failed this often, because a call that does not return costs seconds. */
const INDEX_FAILURES_MAX = 5;
/** A stream's totals start again past this many keys. */
const KEYS_MAX = 10_000;

export class ViewTrials {
  readonly failing: FailingView[] = [];
  /** By aggregate, the views that are still tried. */
  readonly #views: Map<string, View[]>;
  readonly #changes: readonly ModelChange[];
  /** The totals of the current stream alone. Those of the whole store would not fit into memory. */
  readonly #totals = new Map<string, unknown>();
  /** `ringfold status` counts the duplicates of the unique indexes that do not change. */
  readonly #duplicates = new Map<View, DuplicateCount>();
  #stream = '';

  constructor(model: Model, changes: readonly ModelChange[]) {
    const own = viewsOf(model).filter(({ version }) => !isBuiltInViewVersion(version));
    this.#views = new Map(Map.groupBy(own, ({ aggregateType }) => aggregateType));
    this.#changes = changes;
    for (const index of model.indexes)
      if (index.isUnique && this.#hasChange(index, 'view-rebuilt', 'unique-added'))
        this.#duplicates.set(index, new DuplicateCount(index.name));
  }

  get duplicates(): DuplicateKeys[] {
    return [...this.#duplicates.values()].flatMap(({ found }) => found ?? []);
  }

  addTruncation({ type }: Aggregate, customerId: string): void {
    for (const view of this.#views.get(type) ?? []) {
      if (!needsAllEvents(view) || !this.#hasChange(view, 'view-added', 'view-rebuilt')) continue;
      const reason =
        `it cannot be built, because retention has truncated the stream of customer '${customerId}'. ` +
        'Keep the earlier version, or set `retainedOnly: true` to count only the remaining events';
      this.#record(view, 'stops', customerId, reason);
    }
  }

  /** Events must come stream by stream. @param state the state after the event */
  addEvent(aggregate: Aggregate, parse: () => FoldedEvent, state: unknown): void {
    const views = this.#views.get(aggregate.type) ?? [];
    if (views.length === 0) return;
    const event = parse();
    const stream = `${aggregate.type}\0${event.customerId}`;
    if (stream !== this.#stream || this.#totals.size > KEYS_MAX) this.#totals.clear();
    this.#stream = stream;
    const projected = projectedEvent(aggregate, event, () => state);
    for (const view of views) {
      if (view.eventTypes.size > 0 && !view.eventTypes.has(event.type)) continue;
      this.#try(view, event.customerId, () => {
        if (view.kind === 'index') return view.keysOfEvent?.(projected);
        const key = view.keyOf(projected);
        if (key === undefined) return;
        const name = JSON.stringify([view.name, view.version, key]);
        const before = this.#totals.get(name);
        this.#totals.set(name, view.add(before === undefined ? view.initial : before, projected));
        return undefined;
      });
    }
  }

  /** @param eventTypes those of the stream. An index with `events` has only the customers with a listed event. */
  addState({ type }: Aggregate, customerId: string, state: unknown, eventTypes: ReadonlySet<string>): void {
    for (const view of this.#views.get(type) ?? [])
      if (
        view.kind === 'index' &&
        (view.eventTypes.size === 0 || !eventTypes.isDisjointFrom(view.eventTypes))
      )
        this.#try(view, customerId, () => view.keysOf(state, customerId));
  }

  #hasChange({ name, version }: View, ...kinds: ModelChange['kind'][]): boolean {
    return this.#changes.some(
      (change) =>
        kinds.includes(change.kind) && 'view' in change && change.name === name && change.version === version,
    );
  }

  /** @param call returns the keys of an index */
  #try(view: View, customerId: string, call: () => readonly IndexKey[] | undefined): void {
    let keys: readonly IndexKey[] | undefined;
    try {
      keys = call();
    } catch (thrown) {
      const outcome = view.kind === 'projection' ? 'stops' : 'leaves-out';
      this.#record(view, outcome, customerId, RingfoldError.from(thrown).message);
    }
    this.#duplicates.get(view)?.add(customerId, keys ?? []);
  }

  #record(view: View, outcome: FailingView['outcome'], customerId: string, reason: string): void {
    const { kind, name, version, aggregateType } = view;
    const unique = view.kind === 'index' && view.isUnique && { isUnique: true as const };
    this.failing.push({ kind, name, version, outcome, ...unique, customerId, reason });
    const count = this.failing.filter((one) => one.name === name && one.version === version).length;
    if (outcome === 'leaves-out' && count < INDEX_FAILURES_MAX) return;
    const others = this.#views.get(aggregateType)!.filter((one) => one !== view);
    this.#views.set(aggregateType, others);
  }
}
