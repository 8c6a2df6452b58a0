/**
 * Lets answers about one person do without the definitions' partition. A lease counts from when its read was sent, and
 * a change outlasts every lease before it returns. So a call that begins after a change has returned sees it, or says
 * that it may not.
 *
 * Without it, one node would take part in every such call, and all would fail while that partition is down. The owner
 * keeps no record of leases, so they work on both engines. With the definitions in the cluster record, a change would
 * have to wait for every node, including one that is down.
 *
 * - An unchanged repeat of a change waits too, because the first attempt may have failed before its wait was over.
 * - `member`, `members`, `why`, exports and the job always read the definitions. They decide who gets a message, and a
 *   handler of `entered` must find the definition that caused it.
 * - A restore does not wait for leases, so a node may answer without the restored segments until its lease ends.
 */
import { RingfoldError } from '../../core/errors.js';
import { type Clock, sleep, wallMsOf, within } from '../../ports/clock.js';
import type { Catalog } from '../../ports/engine.js';
import type { Reading } from '../base/reading/reading.js';
import type { DefinitionStore, Definitions } from './definitions.js';

/** Nodes of other releases wait by this value too, so a longer lease needs a feature level. */
const LEASE_MS = 100;
/** Each of two clocks may be off by 5 %, as for the leases of reads. */
const CHANGE_WAIT_MS = 1.11 * LEASE_MS;
/**
 * Time that `person` and `segmentsOf` wait for the segments' definitions. Past this limit, they use the last ones that
 * the node has read, and say so.
 */
const READ_WAIT_MS_MAX = 1000;
/** The wait once a read has failed. It is enough to notice that the partition is back. */
const OUTAGE_WAIT_MS = 50;

export interface UsableDefinitions {
  readonly definitions: Definitions;
  /** The lease has ended and could not be renewed. */
  readonly isStale: boolean;
}

interface LeaseParts {
  readonly definitions: DefinitionStore;
  readonly clock: Clock;
  readonly catalog: Pick<Catalog, 'record'>;
  readonly confirmEveryRead?: boolean | undefined;
}

export class DefinitionsLease {
  readonly #parts: LeaseParts;
  readonly #byReading = new WeakMap<Reading, Promise<UsableDefinitions>>();
  /** The last successful read at the time of the last failure. The outage lasts until there is a newer one. */
  #failedAfter: DefinitionStore['confirmation'];

  constructor(parts: LeaseParts) {
    this.#parts = parts;
  }

  /** @throws as `DefinitionStore.current`, if this node has no definitions to fall back on */
  in(reading: Reading): Promise<UsableDefinitions> {
    if (!this.#byReading.has(reading)) this.#byReading.set(reading, this.#read());
    return this.#byReading.get(reading)!;
  }

  async #read(): Promise<UsableDefinitions> {
    const { definitions: store, clock, catalog, confirmEveryRead } = this.#parts;
    const last = store.confirmation;
    // What was read before a restore says nothing about the restored cluster.
    if (last === undefined || last.restoreId !== catalog.record?.restore?.restoreId)
      return { definitions: await store.current(), isStale: false };
    // The monotonic clock stands still while a machine sleeps.
    const ageMs = Math.max(clock.monotonicMs() - last.askedAtMs, wallMsOf(clock) - last.askedAtWallMs);
    if (ageMs < LEASE_MS && !confirmEveryRead) return { definitions: store.latest, isStale: false };
    const waitMs = this.#failedAfter === last ? OUTAGE_WAIT_MS : READ_WAIT_MS_MAX;
    const current = await within(clock, waitMs, store.current().catch(unlessOutage));
    if (current === undefined) this.#failedAfter = last;
    return { definitions: store.latest, isStale: current === undefined };
  }

  /**
   * Resolves when every lease that began before this call has ended. It waits with any options, because another node may
   * have other ones.
   */
  async outlast(): Promise<void> {
    const { clock } = this.#parts;
    const untilMs = clock.monotonicMs() + CHANGE_WAIT_MS;
    // A timer can fire early.
    while (clock.monotonicMs() < untilMs) await sleep(clock, Math.ceil(untilMs - clock.monotonicMs()));
  }
}

function unlessOutage(thrown: unknown): undefined {
  const { retryable, details } = RingfoldError.from(thrown);
  if (!retryable || details.isBeingRestored !== undefined) throw thrown;
  return undefined;
}
