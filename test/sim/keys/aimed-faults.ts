import { decodeLogEntry } from '../../../src/codec/log-entry.js';
import { decodePeerFrame, encodePeerFrame } from '../../../src/codec/peer-frame.js';
import { customerHash } from '../../../src/core/hash.js';
import type { SplitEntry } from '../../../src/core/stream/log-entry.js';
import { groupOf } from '../../../src/engines/raft/group-ids.js';
import type { Prng } from '../../../src/lib/numbers/prng.js';
import type { Partition } from '../../../src/partition/partition.js';
import { type IndexedKey, keysAfter } from './holders.js';
import type { LogMoments } from './log-watcher.js';
import type { Racers } from './racers.js';
import type { KeyWrite, Surroundings } from './surroundings.js';

const STALL_PROBABILITY = 0.05;
const PAUSE_PROBABILITY = 0.005;
/** Shorter than an election timeout, so the leader stays. */
const STALL_MS = { min: 10, max: 80 };
/** Long enough for another node to take over. */
const PAUSE_MS = { min: 100, max: 700 };
const TAKERS_AT_SPLIT = 3;
/** Long enough for a search. */
const SPLIT_STALL_MS = 15;
/** Long enough for the new partition to open and answer a search. */
const LOSS_AFTER_SPLIT_MS = 150;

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
    if (this.#random.chance(STALL_PROBABILITY))
      this.#stallFollowers(nodeId, this.#random.between(STALL_MS.min, STALL_MS.max));
    else if (this.#random.chance(PAUSE_PROBABILITY))
      machines.find((one) => one.nodeId === nodeId)!.pause(this.#random.between(PAUSE_MS.min, PAUSE_MS.max));
  }

  /** Customers who stay in the partition take keys. Their entries follow the split in the log, and are committed late. */
  splitOffered({ atHash }: SplitEntry, { range, number }: Partition, nodeId: string): void {
    const { pace, customerIds } = this.#surroundings;
    if (pace.isCalm) return;
    this.#stallFollowers(nodeId, SPLIT_STALL_MS);
    this.#loseEntriesAfterSplit(groupOf(number));
    const stays = (hash: number) => range.start <= hash && hash < atHash;
    const staying = this.#random.shuffled(customerIds.filter((id) => stays(customerHash('', id))));
    for (const customerId of staying.slice(0, TAKERS_AT_SPLIT))
      this.#take(customerId, [this.#racers.newKey()]);
  }

  /** Other customers ask for the keys of these writes. */
  splitOvertook(writes: readonly KeyWrite[]): void {
    const { pace, customerIds } = this.#surroundings;
    if (pace.isCalm) return;
    for (const { customerId, events } of writes)
      this.#take(this.#random.pick(customerIds.filter((id) => id !== customerId)), keysAfter([], events));
  }

  /** The call begins after the node's present step. */
  #take(customerId: string, keys: readonly IndexedKey[]): void {
    const { time } = this.#surroundings.network;
    time.schedule(0, () => void this.#racers.take(customerId, keys).catch((thrown) => time.fail(thrown)));
  }

  #loseEntriesAfterSplit(splitGroup: number): void {
    const { frameFilters, time } = this.#surroundings.network;
    let splitIndex = Number.POSITIVE_INFINITY;
    const filter = (bytes: Uint8Array) => {
      const frame = decodePeerFrame(bytes, (_, encoded) => ({ encoded }));
      const messages = frame.messages.filter(({ group, message }) => {
        if (group !== splitGroup || message.kind !== 'append_request') return true;
        for (const entry of message.entries)
          if (entry.kind === 'command' && decodeLogEntry(entry.payload.encoded).kind === 'split')
            splitIndex = entry.index;
        return (message.entries[0]?.index ?? 0) <= splitIndex;
      });
      return messages.length === frame.messages.length ? bytes : encodePeerFrame({ ...frame, messages });
    };
    frameFilters.add(filter);
    time.schedule(LOSS_AFTER_SPLIT_MS, () => frameFilters.delete(filter));
  }

  /** The leader commits nothing for a moment, but all nodes answer searches. */
  #stallFollowers(leaderId: string, durationMs: number): void {
    const { machines, network } = this.#surroundings;
    network.trace.tell(leaderId, 'stalled', `the other disks hang for ${durationMs} ms`);
    for (const { store } of machines.filter(({ nodeId }) => nodeId !== leaderId)) {
      store.hang();
      network.time.schedule(durationMs, () => store.endHang());
    }
  }
}
