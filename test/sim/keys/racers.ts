import type { Prng } from '../../../src/lib/numbers/prng.js';
import { exponential } from '../exponential.js';
import type { Role } from '../readings/client.js';
import { Caller, type Habits, type WriteEnd } from './caller.js';
import type { IndexedKey, KeyEvent } from './holders.js';
import { EVENT_INDEX, INDEXES } from './model.js';
import type { Surroundings } from './surroundings.js';

/** The callers keep about this many keys held at most. */
const HELD_KEYS = 9;
/** Old keys are drawn from the latest ones, so that different races meet. */
const LATEST_KEYS = 12;

const HABITS: Habits = {
  timeoutsMs: [20, 200, 200, 1000, 1000, 4000],
  leaveProbability: 0.25,
  retryProbability: 0.7,
  patienceMs: 1000,
};

/** The racers of one race start within about one of these times. */
const SPREADS_MS = [0.5, 3, 10];
const RACERS_MAX = 3;

export function takenEvents(keys: readonly IndexedKey[]): KeyEvent[] {
  return keys.map(({ index, key }) => ({ type: 'taken', index, key }));
}

/** In each step, several customers race for a key, or a holder gives one up. The oracle only helps it to aim. */
export class Racers implements Role {
  readonly thinkMsMean = 25;
  readonly #surroundings: Surroundings;
  readonly #random: Prng;
  readonly #caller: Caller;

  constructor(name: string, surroundings: Surroundings, random: Prng) {
    this.#surroundings = surroundings;
    this.#random = random;
    this.#caller = new Caller(name, surroundings, random, HABITS);
  }

  async step(): Promise<boolean> {
    const { holders } = this.#surroundings;
    const random = this.#random;
    if (random.chance(holders.current.length / HELD_KEYS)) return (await this.#free()) !== 'unknown';
    return (await this.#race()).some((end) => end !== 'unknown');
  }

  take(customerId: string, keys: readonly IndexedKey[]): Promise<WriteEnd> {
    return this.#caller.write(customerId, takenEvents(keys));
  }

  /** All indexes have the same keys, which must not get in each other's way. */
  newKey(): IndexedKey {
    const { keys } = this.#surroundings;
    const index = this.#random.pick(INDEXES);
    keys.push({ index, key: `k${keys.filter((one) => one.index === index).length + 1}` });
    return keys.at(-1)!;
  }

  #race(): Promise<WriteEnd[]> {
    const {
      network: { time },
      customerIds,
      tally,
    } = this.#surroundings;
    const racers = this.#random.shuffled(customerIds).slice(0, this.#random.between(2, RACERS_MAX));
    const spreadMs = this.#random.pick(SPREADS_MS);
    const keys = [this.#pickKey(), this.#pickKey()];
    // Each racer counts as an operation, and the step has counted one.
    tally.begun += racers.length - 1;
    tally.operations += racers.length - 1;
    return Promise.all(
      racers.map(async (customerId, at) => {
        if (at > 0) await time.sleep(exponential(this.#random, spreadMs));
        return await this.#caller.write(customerId, this.#eventsFor(customerId, keys));
      }),
    );
  }

  /** An owner can tell without waiting for its index that a new key is free, but not that an old one is. */
  #pickKey(): IndexedKey {
    const { keys, holders } = this.#surroundings;
    const random = this.#random;
    const free = keys.slice(-LATEST_KEYS).filter((key) => holders.holderOf(key) === undefined);
    if (holders.current.length > 0 && random.chance(0.15)) return random.pick(holders.current);
    return free.length > 0 && random.chance(0.5) ? random.pick(free) : this.newKey();
  }

  #eventsFor(customerId: string, keys: readonly IndexedKey[]): KeyEvent[] {
    const random = this.#random;
    const events = takenEvents(random.chance(0.3) ? random.shuffled(keys) : keys.slice(0, 1));
    const own = this.#surroundings.holders.keysOf(customerId);
    // It changes a key of its own for the new one.
    if (own.length > 0 && random.chance(0.5)) events.unshift(freedEvent(random.pick(own)));
    // It has a further key only in the middle of the write, so that key's holder does not matter.
    if (random.chance(0.1)) {
      const passing = this.#pickKey();
      events.unshift(...takenEvents([passing]), freedEvent(passing));
    }
    return events;
  }

  #free(): Promise<WriteEnd> {
    const held = this.#random.pick(this.#surroundings.holders.current);
    const { customerId, index } = held;
    if (index !== EVENT_INDEX && this.#random.chance(0.7))
      return this.#caller.write(customerId, [freedEvent(held)]);
    return this.#caller.remove(customerId, this.#random.chance(0.5) ? index : undefined);
  }
}

function freedEvent({ index, key }: IndexedKey): KeyEvent {
  return { type: 'freed', index, key };
}
