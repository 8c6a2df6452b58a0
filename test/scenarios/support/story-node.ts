import { sha256Digest } from '../../../src/adapters/sha256-digest.js';
import { encodeFounding } from '../../../src/codec/rows.js';
import type { RingfoldError } from '../../../src/core/errors.js';
import { FOUNDING_KEY } from '../../../src/partition/rows/keys.js';
import type { PeerTransport } from '../../../src/ports/peer-transport.js';
import type { Storage } from '../../../src/ports/storage.js';
import { sharedRing } from '../../sim/shared-ring.js';
import { SimClock, type SimTime } from '../../sim/sim-clock.js';
import type { MemoryGossip } from '../../support/memory-membership.js';
import { openTestNode, type TestNodeOptions } from '../../support/open-node.js';
import { RecordingLogger } from '../../support/recording-logger.js';
import { Disk } from './disk.js';
import type { Network } from './network.js';
import { type Trap, Traps } from './trap.js';

type Node = Awaited<ReturnType<typeof openTestNode>>;

export type StoryNodeOptions = Pick<TestNodeOptions, 'settings' | 'model' | 'parts' | 'openStorage'> & {
  /** See `SimClockOptions`. */
  stepsPerMs?: number;
};

interface Surroundings {
  time: SimTime;
  network: Network;
  gossip: MemoryGossip;
}

/** One node of a story, over all runs of its process. */
export class StoryNode {
  readonly id: string;
  readonly disk = new Disk();
  /** The error with which the node has ended its own process. */
  fatal: RingfoldError | undefined;
  private readonly logger = new RecordingLogger();
  private readonly surroundings: Surroundings;
  private readonly options: StoryNodeOptions;
  private process: { clock: SimClock; peers: PeerTransport; node?: Node } | undefined;
  private uuidCount = 0;
  #skewMs = 0;
  readonly #yields = new Traps<string>();

  constructor(id: string, surroundings: Surroundings, options: StoryNodeOptions) {
    this.id = id;
    this.surroundings = surroundings;
    this.options = options;
  }

  get isRunning(): boolean {
    return this.process?.node !== undefined;
  }

  /** The public calls of the running process. They make progress only while the cluster's clock runs. */
  get node(): Node {
    if (this.process?.node === undefined) throw new Error(`node ${this.id} is not running`);
    return this.process.node;
  }

  /** The clocks of the running process. */
  get clock(): SimClock {
    if (this.process === undefined) throw new Error(`node ${this.id} is not running`);
    return this.process.clock;
  }

  /** Sets the machine's wall clock ahead of the true time. It stays so in a restart. */
  setClock(skewMs: number): void {
    this.#skewMs = skewMs;
    this.process?.clock.setSkew(skewMs);
  }

  /** All log lines so far, as `level: message`. */
  get log(): readonly string[] {
    return this.logger.lines;
  }

  hasLogged(text: string): boolean {
    return this.log.some((line) => line.includes(text));
  }

  /** Holds one step of the named work, after it has yielded this many times before. */
  holdYield(name: string, earlierCount = 0): Trap<string> {
    let count = 0;
    return this.#yields.add((yielded) => yielded === name && count++ === earlierCount);
  }

  async start(): Promise<void> {
    const { time, network, gossip } = this.surroundings;
    const clock = new SimClock(time, { stepsPerMs: this.options.stepsPerMs, skewMs: this.#skewMs });
    const addStep = clock.scheduler.add.bind(clock.scheduler);
    clock.scheduler.add = (lane, step) => {
      if (!this.#yields.catches(lane.name, () => addStep(lane, step))) addStep(lane, step);
    };
    const peers = network.transport(this.id, clock);
    const openStorage = this.disk.mount(clock, this.options.openStorage);
    this.process = { clock, peers };
    if (this.disk.written.length === 0) await this.writeId(await openStorage(), clock);
    const node = await openTestNode({
      ...this.options,
      openStorage,
      clock,
      logger: this.logger,
      hasRoom: async () => !this.disk.isFull,
      onFatal: (error) => {
        this.fatal = error;
        this.crash();
      },
      parts: {
        random: { uuid: () => sha256Digest(Buffer.from(`${this.id} ${this.uuidCount++}`)).subarray(0, 16) },
        peers: () => peers,
        membership: () => gossip.membership(this.id),
        makeRing: sharedRing,
        ...this.options.parts,
      },
    });
    this.process.node = node;
    await node.start({ client: `${this.id}:7001`, control: `${this.id}:7002` });
  }

  /** Stops as an operator would. */
  async stop(): Promise<void> {
    await this.node.close();
    this.crash();
  }

  /** Ends the process at once. Batches that are not durable are lost, and the others see the node fail. */
  crash(): void {
    this.process?.clock.stop();
    void this.process?.peers.close();
    this.process = undefined;
    this.surroundings.gossip.kill(this.id);
  }

  /** A node would choose a UUID, but stories are easier to read with names. */
  private async writeId(storage: Storage, clock: SimClock): Promise<void> {
    const batch = storage.batch();
    const identity = { clusterId: '', nodeId: this.id, partitionCount: 0, foundedAtMs: clock.nowMs() };
    batch.put(FOUNDING_KEY, encodeFounding(identity));
    await storage.commit(batch);
    await storage.close();
  }
}
