import { intactValue } from '../../src/adapters/checked-storage/row-checksum.js';
import { decodeOwnDisk, decodeSeenDisks } from '../../src/codec/disk-rows.js';
import type { DiskPosition } from '../../src/core/raft/disk-history.js';
import type { Prng } from '../../src/lib/numbers/prng.js';
import { OWN_DISK_KEY, SEEN_DISKS_KEY } from '../../src/partition/rows/keys.js';
import { type DiskImage, durableRows, replayImage } from '../support/disk-image.js';
import { ELECTION_TIMEOUT_MS } from './fault-profile.js';
import type { Pace } from './pace.js';
import type { SimMachine } from './sim-machine.js';
import type { SimNetwork } from './sim-network.js';

export interface OldDisksOptions {
  network: SimNetwork;
  machines: readonly SimMachine[];
  random: Prng;
  pace: Pace;
  /** Whether all groups can lose a voter, apart from the machine that this fault has hit. */
  canSpareVoter: () => boolean;
  restart: (machine: SimMachine, why: string) => void;
  onRevert: () => void;
}

interface Copy {
  readonly machine: SimMachine;
  readonly nodeId: string;
  readonly image: DiskImage;
  readonly position: Position;
}

type Position = Omit<DiskPosition, 'mark'>;

/** The time in which two nodes acknowledge writes that the third misses, and in which that one could be elected. */
const PHASE_MS = 5 * ELECTION_TIMEOUT_MS;
const POLL_MS = 100;
/** On a very bad network the cluster never becomes whole. */
const CALM_MS_MAX = 4000;

/**
 * Copies a node's disk, and later starts the node on that copy. Ringfold promises to notice this only while a node runs
 * that has seen the newer disk. So the fault waits until all other nodes have stored that, whatever else goes wrong.
 */
export class OldDisks {
  readonly #options: OldDisksOptions;
  #copy: Copy | undefined;
  /** The copy in use, until its replicas are replaced. */
  #reverted: Copy | undefined;
  #calmFromMs = Number.NEGATIVE_INFINITY;
  #hasReverted = false;
  #isStopped = false;

  constructor(options: OldDisksOptions) {
    this.#options = options;
  }

  /** Whether a voter is, or is about to be, out of action for good. */
  get isUnderWay(): boolean {
    return this.#reverted !== undefined;
  }

  /** Whether the other faults must rest. The next step needs a whole cluster, which they seldom allow. */
  get needsCalm(): boolean {
    const calmMs = this.#options.network.time.nowMs - this.#calmFromMs;
    return calmMs > 0 && calmMs < CALM_MS_MAX;
  }

  /** Whether it has not happened yet, and is still worth waiting for. */
  get isOwed(): boolean {
    return !this.#hasReverted && this.#options.network.time.nowMs < this.#calmFromMs + CALM_MS_MAX;
  }

  start(): void {
    if (this.#isStopped) return;
    this.#step();
    this.#options.network.time.schedule(POLL_MS, () => this.start());
  }

  stop(): void {
    this.#isStopped = true;
  }

  #step(): void {
    const { machines, canSpareVoter, restart } = this.#options;
    if (machines.some(({ store }) => store.isDamaged)) return;
    const copy = this.#copy;
    if (this.#reverted !== undefined) {
      const { machine, position } = this.#reverted;
      const isWhole = machine.isUp && canSpareVoter();
      if (isWhole && positionOf(machine.store.image()).epoch > position.epoch) this.#reverted = undefined;
    } else if (copy === undefined || copy.nodeId !== copy.machine.nodeId) this.#takeCopy();
    else if (!canSpareVoter()) return;
    else if (this.#othersOf(copy).every((other) => hasSeenLater(other, copy))) this.#begin(copy);
    else if (this.#options.network.time.nowMs > this.#calmFromMs + PHASE_MS) {
      restart(copy.machine, 'so that idle nodes see a later start');
      this.#allowFaults(0);
    }
  }

  #allowFaults(durationMs: number): void {
    this.#calmFromMs = this.#options.network.time.nowMs + durationMs;
  }

  #takeCopy(): void {
    const { machines, random, network, restart } = this.#options;
    const machine = random.pick(machines);
    const { rows, log } = machine.store.image();
    const image: DiskImage = { rows, log: [Buffer.from(log[0]), Buffer.from(log[1])] };
    this.#copy = { machine, nodeId: machine.nodeId, image, position: positionOf(image) };
    network.trace.tell(machine.nodeId, 'copy', 'of its disk');
    this.#allowFaults(random.float() * PHASE_MS);
    // Otherwise only the number of its batches tells the copy from the disk.
    if (random.chance(0.5)) restart(machine, 'for a copy of its disk');
  }

  /** Often the old copy first meets a node that has missed writes, while those that have them are down. */
  #begin(copy: Copy): void {
    const { network, random, machines, pace } = this.#options;
    this.#copy = undefined;
    this.#reverted = copy;
    this.#allowFaults(3 * PHASE_MS);
    if (random.chance(0.3)) {
      this.#revert(copy);
      return;
    }
    const laggard = random.pick(this.#othersOf(copy));
    laggard.crash('so that it misses writes');
    pace.needsOperations = true;
    network.time.schedule(PHASE_MS, () => {
      if (this.#isStopped) return;
      for (const machine of machines) machine.crash('before a disk is put back');
      this.#revert(copy);
      laggard.start();
      network.time.schedule(PHASE_MS, () => {
        pace.needsOperations = false;
        for (const machine of machines) machine.start();
      });
    });
  }

  #revert({ machine, image }: Copy): void {
    machine.revertDisk(image);
    machine.start();
    this.#hasReverted = true;
    this.#options.onRevert();
  }

  #othersOf({ machine }: Copy): SimMachine[] {
    return this.#options.machines.filter((other) => other !== machine);
  }
}

function hasSeenLater(witness: SimMachine, { nodeId, position }: Copy): boolean {
  const row = rowOf(witness.store.image(), SEEN_DISKS_KEY);
  const seen = row && decodeSeenDisks(row).get(nodeId);
  if (seen === undefined) return false;
  return (seen.epoch - position.epoch || seen.start - position.start || seen.batch - position.batch) > 0;
}

function positionOf(image: DiskImage): Position {
  const row = rowOf(image, OWN_DISK_KEY);
  const history = row && decodeOwnDisk(row).history;
  const log = replayImage(image);
  const batch = typeof log === 'object' ? log.nextSequence - 1 : 0;
  return { epoch: history?.epoch ?? 0, start: history?.starts.at(-1)?.start ?? 0, batch };
}

function rowOf(image: DiskImage, key: Uint8Array): Uint8Array | undefined {
  const text = Buffer.from(key).toString('latin1');
  const row = durableRows(image).find(([other]) => other === text);
  return row && intactValue(key, row[1]);
}
