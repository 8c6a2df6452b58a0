import { onTestFinished } from 'vitest';
import { systemClock } from '../../../../src/adapters/system-clock.js';
import { type AdminClient, type Client, connect, connectAdmin } from '../../../../src/client/index.js';
import type { RunningNode } from '../../../../src/embedded.js';
import { Prng } from '../../../../src/lib/numbers/prng.js';
import { uuidText } from '../../../../src/lib/uuid/uuid.js';
import { run } from '../../../support/command-line.js';
import type { FakeClient } from '../../../support/fake-client.js';
import { startRealNode } from '../../../support/real-node.js';
import { MODEL } from './model.js';

/** A write that was accepted. With `isOther` it sends other content under the same append id. */
export type Retry = (client: Client, isOther: boolean) => Promise<unknown>;

/** What the users of a cluster remember. It outlives the cluster. */
export class World {
  readonly random: Prng;
  readonly customerIds: string[];
  readonly retries: Retry[] = [];
  readonly checkpoints: string[] = [];
  /** Every token that was ever handed out, also revoked ones. */
  readonly tokens: string[] = [];
  /** Empty while access control is off. */
  operatorToken = '';
  /** Events that a consumer is done with, and those that it has failed for, as `keyOf` names them. */
  readonly handled = new Set<string>();
  readonly failed = new Set<string>();
  /** When the consumer `mail` began. */
  mailFrom: Date | undefined;
  /** The time of day for all nodes. It stands still between steps, so that two clusters can be asked at one moment. */
  nowMs = Date.now();
  /** Makes the nodes' hourly and daily jobs due. Raise it only while no call is under way. */
  uptimeAheadMs = 0;

  constructor(seed: number, customerCount: number) {
    this.random = Prng.seeded(seed);
    this.customerIds = Array.from({ length: customerCount }, (_, at) => `customer-${seed}-${at}`);
    const real = { ...systemClock };
    Object.assign(systemClock, {
      nowMs: () => this.nowMs,
      monotonicMs: () => real.monotonicMs() + this.uptimeAheadMs,
    });
    onTestFinished(() => void Object.assign(systemClock, real));
  }

  /** Half of them are of version 7, whose time lets a node skip the lookup. */
  newAppendId(): string {
    const id = Buffer.from(this.random.uuid());
    if (this.random.chance(0.5)) return uuidText(id);
    id.writeUIntBE(this.nowMs, 0, 6);
    id[6] = 0x70 | (id[6]! & 0x0f);
    return uuidText(id);
  }
}

/** A cluster of one node, with the connections of its operator. */
export class Cluster {
  readonly world: World;
  readonly node: RunningNode;
  client!: Client;
  admin!: AdminClient;

  private constructor(world: World, node: RunningNode) {
    this.world = world;
    this.node = node;
    this.connect();
  }

  static async start(world: World, partitions: number): Promise<Cluster> {
    const cluster = new Cluster(world, await startRealNode({ ...MODEL, partitions }));
    onTestFinished(() => cluster.stop());
    return cluster;
  }

  /** Call it when the operator's token has changed. */
  async reconnect(): Promise<void> {
    await Promise.all([this.client.close(), this.admin.close()]);
    this.connect();
  }

  /** Runs a `ringfold` command. @throws what it printed, unless it succeeds */
  async command(words: readonly string[], token = this.world.operatorToken): Promise<void> {
    const client = connect({ address: this.node.address, token });
    const { exitCode, stderr } = await run(words, {
      client: client as unknown as FakeClient,
      adminAt: () => connectAdmin({ address: this.node.controlAddress, token }),
    });
    await client.close();
    if (exitCode !== 0) throw new Error(`ringfold ${words.join(' ')}: ${stderr}`);
  }

  async stop(): Promise<void> {
    await Promise.all([this.client.close(), this.admin.close()]);
    await this.node.stop();
  }

  private connect(): void {
    const token = this.world.operatorToken;
    this.client = connect({ address: this.node.address, token });
    this.admin = connectAdmin({ address: this.node.controlAddress, token });
  }
}
