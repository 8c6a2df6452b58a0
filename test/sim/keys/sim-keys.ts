/**
 * The world `uniqueKeys`: `npm run soak -- --world uniqueKeys --seeds 500`.
 *
 * The law:
 * 1. No two customers ever have one key of a unique index.
 * 2. The holder that a `KEY_TAKEN` names has had that key at some moment of the call. A stored write never gets one.
 * 3. When the faults end, exactly one of the callers that race for a free key wins, and the others get `KEY_TAKEN`.
 *
 * Twelve customers take, change and free a few keys at a time, in indexes with `keys`, `amounts` and `eventKeys`. A write may take
 * two keys, also in two aggregates. Callers time out, cancel just after the proposal, retry, and remove streams and
 * customers. Meanwhile leaders change, partitions and networks split, commits stall, and nodes crash or pause.
 *
 * The world has no new versions of an index, functions that throw, redactions, restores or upgrades.
 */
import type { Model } from '../../../src/core/model/index.js';
import { Prng } from '../../../src/lib/numbers/prng.js';
import { Violation } from '../checkers/violation.js';
import { RepeatingClient } from '../readings/client.js';
import type { SimNodePorts } from '../sim-node.js';
import { AimedFaults } from './aimed-faults.js';
import { Caller, type Habits } from './caller.js';
import { noKeyCounts } from './counts.js';
import { Holders, type IndexedKey } from './holders.js';
import { LogWatcher } from './log-watcher.js';
import { keysModel } from './model.js';
import { Racers, takenEvents } from './racers.js';
import type { KeysRun, Surroundings } from './surroundings.js';

const CUSTOMER_COUNT = 12;
const CLIENT_COUNT = 4;
const LAST_RACER_COUNT = 4;
const LAST_RACE_KEYS_MAX = 64;
/** Writes that their callers have given up are over after this time without faults. */
const SETTLE_MS = 1000;
/** A write gives up waiting for a rival after three seconds. Without faults, no race may take that long. */
const LAST_HABITS: Habits = {
  timeoutsMs: [2000],
  leaveProbability: 0,
  retryProbability: 1,
  patienceMs: 2000,
};

/** The clients of the world `uniqueKeys`, and the oracle that they are checked against. */
export class SimKeys {
  readonly model: Model;
  readonly clients: readonly RepeatingClient[];
  readonly counts = noKeyCounts();
  /** Give it each partition of each node. */
  readonly watch: NonNullable<SimNodePorts['watchPartition']>;
  readonly #surroundings: Surroundings;
  readonly #random: Prng;
  readonly #lastCaller: Caller;

  constructor(seed: number, run: KeysRun) {
    // Each seed has other ids, and so puts the customers into other partitions.
    const customerIds = Array.from({ length: CUSTOMER_COUNT }, (_, at) => `c${at + 1}-${seed}`);
    const surroundings: Surroundings = {
      ...run,
      customerIds,
      keys: [],
      holders: new Holders(),
      writes: new Map(),
      counts: this.counts,
    };
    let chances = 0;
    const chance = () => Prng.seeded(seed, 16, chances++);
    this.#surroundings = surroundings;
    this.#random = chance();
    this.model = keysModel(this.#random.chance(0.5));
    this.clients = Array.from({ length: CLIENT_COUNT }, (_, at) => {
      const name = `racers${at + 1}`;
      return new RepeatingClient(
        name,
        new Racers(name, surroundings, chance()),
        run,
        chance(),
        async () => undefined,
      );
    });
    const faults = new AimedFaults(
      surroundings,
      chance(),
      new Racers('split-racers', surroundings, chance()),
    );
    const watcher = new LogWatcher(surroundings, faults);
    this.watch = (partition, nodeId) => watcher.watch(partition, nodeId);
    this.#lastCaller = new Caller('last-caller', surroundings, chance(), LAST_HABITS);
  }

  /** Frees all keys, and has customers race for each. Call it when the clients are done. */
  async judge(): Promise<void> {
    const { network, holders } = this.#surroundings;
    await network.time.sleep(SETTLE_MS);
    const holderIds = new Set(holders.current.map(({ customerId }) => customerId));
    await Promise.all([...holderIds].map((customerId) => this.#lastCaller.remove(customerId)));
    if (holders.current.length > 0) throw this.#stuck(`${holders.current[0]!.customerId} cannot be removed`);
    const keys = this.#random.shuffled(this.#surroundings.keys);
    const races: Promise<void>[] = [];
    // A reservation that has leaked could be for any key, so the later races are for many.
    for (let count = 1; keys.length > 0; count = Math.min(2 * count, LAST_RACE_KEYS_MAX))
      races.push(this.#raceFor(keys.splice(0, count)));
    await Promise.all(races);
  }

  /** Each racer wants all these keys, in an order of its own. */
  async #raceFor(keys: readonly IndexedKey[]): Promise<void> {
    const racers = this.#random.shuffled(this.#surroundings.customerIds).slice(0, LAST_RACER_COUNT);
    const ends = await Promise.all(
      racers.map((id) => this.#lastCaller.write(id, takenEvents(this.#random.shuffled(keys)))),
    );
    if (ends.includes('unknown') || ends.filter((end) => end === 'stored').length !== 1) {
      const results = racers.map((id, at) => `${id} ${ends[at]}`).join(', ');
      throw this.#stuck(`the race for ${JSON.stringify(keys)} ends with ${results}`);
    }
    this.counts['race after the faults']++;
  }

  #stuck(what: string): Violation {
    return new Violation(
      'liveness',
      `after the faults, ${what}. The last error: ${this.#lastCaller.lastError?.message}`,
    );
  }
}
