import type { CallContext } from '../../core/customer-store.js';
import type { KeyPage, KeyQuery } from '../../core/key-pages.js';
import type { Projection } from '../../core/model/derived.js';
import type { Clock } from '../../ports/clock.js';
import type { Storage } from '../../ports/storage.js';
import type { SlotKeys } from '../rows/keys.js';
import { leftCustomers } from '../split/leftovers.js';
import { movedOn } from '../split/moved-on.js';
import type { Derived } from './derive-step.js';
import { Deriver, type DeriverOptions } from './deriver.js';
import {
  compactedTotals,
  expiredTotals,
  findOne,
  type KeyLifetime,
  listCustomers,
  readPostings,
  readTotals,
} from './read-keys.js';

export interface DerivedDataOptions extends Omit<DeriverOptions, 'expiredTotals' | 'leftCustomers'> {
  storage: Storage;
  keys: SlotKeys;
  clock: Clock;
  /** @throws UNAVAILABLE, STORAGE_DAMAGED when this copy is not to be read */
  checkServing: () => void;
}

/** Which keys of a definition are asked for; without one: all customers. */
export interface DerivedQuery extends KeyQuery {
  readonly definition: Derived | undefined;
  /** The one key that is asked for. */
  readonly equals: Uint8Array | undefined;
  /** How long to wait for a definition that is still being built. */
  readonly patienceMs: number;
}

/** Then other work of the node's has its turn. */
const STEPS_MAX = 16;

/** A partition's indexes and projections: counted while its replica leads, and read there. */
export class DerivedData {
  private readonly options: DerivedDataOptions;
  private readonly deriver: Deriver;

  constructor(options: DerivedDataOptions) {
    this.options = options;
    const { storage, keys, clock } = options;
    this.deriver = new Deriver({
      ...options,
      expiredTotals: (checkpoint) => expiredTotals({ storage, keys, checkpoint, nowMs: clock.nowMs() }),
      leftCustomers: (checkpoint) => leftCustomers({ storage, keys }, checkpoint),
    });
  }

  /**
   * Counts for a while what was applied when the call began; false: there is more of it.
   * @throws NOT_OWNER, UNAVAILABLE, STORAGE_DAMAGED
   */
  async count(): Promise<boolean> {
    const index = this.options.appliedIndex();
    for (let steps = 0; steps < STEPS_MAX; steps++) if (!(await this.deriver.step(index))) return true;
    return false;
  }

  /** So many events wait that they should be counted now. */
  get hasBacklog(): boolean {
    return this.deriver.hasBacklog;
  }

  /** Counts what there is and writes down where definitions stand, before the node stops. */
  async settle(): Promise<void> {
    if (!this.deriver.hasBegun) return;
    this.deriver.isSettling = true;
    await this.count();
  }

  /**
   * Deletes the runs of these keys that have expired, and joins those that count together.
   * @param lifetimes in the order of their keys; at least one
   * @throws NOT_OWNER, UNAVAILABLE, STORAGE_DAMAGED
   */
  async compactTotals(projection: Projection, lifetimes: readonly KeyLifetime[]): Promise<void> {
    const { storage, keys, clock } = this.options;
    await this.deriver.amend(projection, (checkpoint) =>
      compactedTotals({ storage, keys, checkpoint, nowMs: clock.nowMs() }, projection, lifetimes),
    );
  }

  /** How much of the events each definition has counted, from 0 to 1. */
  progress(): ReadonlyMap<Derived, number> {
    return this.deriver.progress();
  }

  /** Whether a definition of the aggregate has not counted all events yet that were there when it began. */
  isBuilding(aggregateType: string): boolean {
    for (const [definition, share] of this.deriver.progress())
      if (definition.aggregateType === aggregateType && share < 1) return true;
    return false;
  }

  /**
   * As of some moment after the call. At once for one key, where nothing has to be waited for: a question asks every
   * partition of the node.
   * @throws NOT_OWNER, UNAVAILABLE also while a definition is being built, MODEL_OUTDATED
   */
  read(query: DerivedQuery, context: CallContext): KeyPage | Promise<KeyPage> {
    const index = this.options.readIndexNow();
    return (
      (typeof index === 'number' ? this.findNow(query, index) : undefined) ??
      this.readPage(query, context, index)
    );
  }

  /** Another copy has taken this one's place, or another one leads. It may be used all the same. */
  close(): void {
    this.deriver.forget();
  }

  private findNow({ definition, equals, after }: DerivedQuery, index: number): KeyPage | undefined {
    if (definition?.kind !== 'index' || equals === undefined || after !== undefined) return undefined;
    const record = this.deriver.counted(definition, index);
    const { storage, keys, clock } = this.options;
    return record && findOne({ storage, keys, checkpoint: record.number, nowMs: clock.nowMs() }, equals);
  }

  private async readPage(
    query: DerivedQuery,
    { deadlineMs }: CallContext,
    readIndex: number | Promise<number>,
  ): Promise<KeyPage> {
    const { storage, keys, clock, checkServing } = this.options;
    const range = this.options.range();
    const index = await readIndex;
    const { definition, equals } = query;
    let page: KeyPage;
    if (definition === undefined) page = await listCustomers({ storage, keys }, query);
    else {
      const untilMs = Math.min(deadlineMs, clock.monotonicMs() + query.patienceMs);
      const { number, isByCustomer } = await this.deriver.reach(
        definition,
        index,
        () => clock.monotonicMs() >= untilMs,
      );
      const source = { storage, keys, checkpoint: number, isByCustomer, nowMs: clock.nowMs() };
      const isOne = definition.kind === 'index' && equals !== undefined && query.after === undefined;
      page =
        (isOne ? findOne(source, equals) : undefined) ??
        (await (definition.kind === 'index' ? readPostings : readTotals)(source, query));
    }
    // The rows of a copy that was replaced meanwhile are being cleared.
    checkServing();
    if (this.options.range() !== range) throw movedOn();
    return page;
  }
}
