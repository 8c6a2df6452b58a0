import { customerHash } from '../../../src/core/hash.js';
import type { SplitEntry } from '../../../src/core/stream/log-entry.js';
import type { Prng } from '../../../src/lib/numbers/prng.js';
import type { Partition } from '../../../src/partition/partition.js';
import type { LogMoments } from './log-watcher.js';
import type { Racers } from './racers.js';
import type { Surroundings } from './surroundings.js';

const STALL_PROBABILITY = 0.05;
const PAUSE_PROBABILITY = 0.005;
/** Shorter than an election timeout, so the leader stays. */
const STALL_MS = { min: 10, max: 80 };
/** Long enough for another node to take over. */
const PAUSE_MS = { min: 100, max: 700 };
const RACES_AT_SPLIT = 3;
const SPREAD_AT_SPLIT_MS = 20;

/** An entry is undecided for too short a time to be hit by chance, so these faults wait for one. */
export class AimedFaults implements LogMoments {
  readonly #surroundings: Surroundings;
  readonly #random: Prng;
  readonly #racers: Racers;

  constructor(surroundings: Surroundings, random: Prng, racers: Racers) {
    this.#surroundings = surroundings;
    this.#random = random;
    this.#racers = racers;
  }

  writeOffered(nodeId: string): void {
    const { pace, machines } = this.#surroundings;
    if (pace.isCalm) return;
    if (this.#random.chance(STALL_PROBABILITY)) this.#stallFollowers(nodeId);
    else if (this.#random.chance(PAUSE_PROBABILITY))
      machines.find((one) => one.nodeId === nodeId)!.pause(this.#random.between(PAUSE_MS.min, PAUSE_MS.max));
  }

  /** Customers who stay in the partition start races, so that their entries follow the split in the log. */
  splitOffered({ atHash }: SplitEntry, { range }: Partition): void {
    const { pace, customerIds, network } = this.#surroundings;
    if (pace.isCalm) return;
    const stays = (hash: number) => range.start <= hash && hash < atHash;
    const staying = this.#random.shuffled(customerIds.filter((id) => stays(customerHash('', id))));
    for (const first of staying.slice(0, RACES_AT_SPLIT)) {
      const rivals = this.#random.shuffled(customerIds.filter((id) => id !== first)).slice(0, 2);
      this.#racers.race([first, ...rivals], SPREAD_AT_SPLIT_MS).catch((thrown) => network.time.fail(thrown));
    }
  }

  splitOvertookWrite(nodeId: string): void {
    if (!this.#surroundings.pace.isCalm) this.#stallFollowers(nodeId);
  }

  /** The leader commits nothing for a moment, but all nodes answer searches. */
  #stallFollowers(leaderId: string): void {
    const { machines, network } = this.#surroundings;
    const durationMs = this.#random.between(STALL_MS.min, STALL_MS.max);
    network.trace.tell(leaderId, 'stalled', `the other disks hang for ${durationMs} ms`);
    for (const { store } of machines.filter(({ nodeId }) => nodeId !== leaderId)) {
      store.hang();
      network.time.schedule(durationMs, () => store.endHang());
    }
  }
}
