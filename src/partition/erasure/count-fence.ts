import type { RecordedEvent } from '../../core/customer-store.js';
import type { StreamHead } from '../../core/stream/records.js';
import { type Clock, within } from '../../ports/clock.js';
import type { RemoteRows } from '../../ports/remote-rows.js';
import { addressOf, type CustomerAddress, type SlotKeys } from '../rows/keys.js';
import { withRows } from '../rows/prefetch-rows.js';

/** A removal waits for a save of totals until the save is this old. */
const SAVE_MS_MAX = 1000;

type Events = readonly { readonly event: RecordedEvent }[];

/** What the fence uses of a partition's scope. */
interface FenceScope {
  readonly clock: Clock;
  readonly keys: SlotKeys;
  readonly remote: RemoteRows | undefined;
  readonly appliedIndex: number;
  head(address: CustomerAddress, aggregateType: string, cacheUse: 'peek'): StreamHead | undefined;
  readIndex(): unknown;
  wait(promise: Promise<void>): Promise<void>;
}

interface Save {
  readonly events: Events;
  readonly ended: Promise<unknown>;
  readonly overdueAtMs: number;
}

/**
 * Orders a customer's removal and the saves of totals that include its events. A removal records what the projections
 * have counted, so no step may add its events afterwards. Only the saves are ordered, so a removal never waits for the
 * author's functions.
 */
export class CountFence {
  readonly #saves = new Set<Save>();
  readonly #removals = new Set<{ customerId: string; ended: Promise<void> }>();
  /** No removal that has ended has a higher index. */
  #removedUntilIndex = 0;

  /**
   * Runs `save`, unless some of the events were removed since `readAtIndex`.
   * @returns false if the step must be discarded
   */
  async save(
    scope: FenceScope,
    events: Events,
    readAtIndex: number,
    save: () => Promise<void>,
  ): Promise<boolean> {
    for (let checkedIndex = readAtIndex; ;) {
      const removal = [...this.#removals].find(({ customerId }) => concerns(events, customerId));
      if (removal !== undefined) await scope.wait(removal.ended);
      else if (this.#removedUntilIndex <= checkedIndex) break;
      else {
        checkedIndex = this.#removedUntilIndex;
        if (await hasRemoved(scope, events)) return false;
      }
    }
    const saving = save();
    const own = {
      events,
      ended: Promise.allSettled([saving]),
      overdueAtMs: scope.clock.monotonicMs() + SAVE_MS_MAX,
    };
    this.#saves.add(own);
    await saving.finally(() => this.#saves.delete(own));
    return true;
  }

  /**
   * Runs `remove` while no checkpoint passes an event of the customer.
   * @param remove gets false if a save with the customer's events is overdue, and may still move a checkpoint
   */
  async remove<Result>(
    scope: FenceScope,
    customerId: string,
    remove: (isStill: boolean) => Promise<Result>,
  ): Promise<Result> {
    let end = () => {};
    const ended = new Promise<void>((resolve) => {
      end = resolve;
    });
    const removal = { customerId, ended };
    this.#removals.add(removal);
    try {
      return await remove(await this.#awaitSaves(scope, customerId));
    } finally {
      // A removal is answered before readers see it.
      void Promise.allSettled([(async () => scope.readIndex())()]).then(() => {
        this.#removedUntilIndex = Math.max(this.#removedUntilIndex, scope.appliedIndex);
        this.#removals.delete(removal);
        end();
      });
    }
  }

  async #awaitSaves({ clock }: FenceScope, customerId: string): Promise<boolean> {
    for (const { ended, overdueAtMs } of [...this.#saves].filter(({ events }) =>
      concerns(events, customerId),
    )) {
      const leftMs = overdueAtMs - clock.monotonicMs();
      if (leftMs <= 0 || (await within(clock, leftMs, ended)) === undefined) return false;
    }
    return true;
  }
}

function concerns(events: Events, customerId: string): boolean {
  return events.some(({ event }) => event.customerId === customerId);
}

function hasRemoved(scope: FenceScope, events: Events): boolean | Promise<boolean> {
  const isGone = (event: RecordedEvent) =>
    event.revision <
    (scope.head(addressOf(event.customerId), event.aggregateType, 'peek')?.firstRevision ??
      Number.POSITIVE_INFINITY);
  return withRows(
    scope,
    () => events.some(({ event }) => isGone(event)),
    (hold) => {
      for (const { event } of events) hold.add(scope.keys.customer(addressOf(event.customerId)));
    },
  );
}
