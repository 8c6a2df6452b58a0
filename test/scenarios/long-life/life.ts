import { PrometheusMetrics } from '../../../src/adapters/prometheus-metrics.js';
import type { Calls } from '../../../src/api/calls.js';
import { newWriteKey } from '../../../src/core/access/write-key-text.js';
import type { Delivery, DeliveryDone, DeliveryFailed } from '../../../src/core/consumers.js';
import { builtInModel } from '../../../src/core/shop/built-in-model.js';
import type { Tracker } from '../../../src/features/tracking/tracker.js';
import { utf8Bytes } from '../../../src/lib/binary/bytes.js';
import { NODE_METRIC_DEFINITIONS } from '../../../src/ports/node-metrics.js';
import { collect } from '../../support/collect.js';
import { done, failure, HOUR_MS } from '../../support/consumed-node.js';
import { MemoryCluster, type MemoryNode } from '../../support/memory-cluster.js';
import { anyCall } from '../../support/open-node.js';
import { peopleOf } from '../../support/people.js';
import { orderReport } from '../../support/reports.js';
import {
  aGet,
  anAppend,
  anEvent,
  anOrder,
  appendIdOf,
  aSubscription,
  aWrite,
} from '../../support/store-requests.js';
import { trackerOn } from '../../support/tracker.js';

export const PARTITIONS = 2;
export const CUSTOMERS_PER_ROUND = 8;
export const VISITORS_PER_ROUND = 200;
const ELECTIONS_PER_ROUND = 10;
const SUBSCRIPTIONS_PER_NODE = 12;
export const ROUNDS_PER_PERSON = 2;
export const ROUNDS_PER_NODE = 4;
/** The customers who stay. All are members of every segment. */
export const RESIDENTS = 8;
const BUYERS = { state: 'orders.placed', gte: 1 };

/** The caches are small, so that they are full early. */
const SETTINGS = {
  partitions: PARTITIONS,
  heartbeatMs: 1000,
  electionTimeoutMs: 5000,
  deriveIntervalMs: 1000,
  eraseWithinMs: 10_000,
  foldCacheBytes: 64 * 1024,
  customerCacheBytes: 64 * 1024,
  tailBytesPerPartition: 16 * 1024,
  logTailBytesPerPartition: 16 * 1024,
};

/**
 * A cluster that ages in rounds. Each round creates things under new names and deletes them again, so the live data is
 * the same after every round. The first three nodes never restart, because that would hide what they keep in memory.
 */
export class Life implements AsyncDisposable {
  readonly cluster: MemoryCluster;
  readonly metrics = new PrometheusMetrics({ definitions: NODE_METRIC_DEFINITIONS, ofProcess: false });
  readonly #tracker: Tracker;
  readonly #store: Calls;
  readonly #elders: readonly MemoryNode[];
  #round = 0;

  private constructor(cluster: MemoryCluster) {
    const { node } = cluster.nodes[0]!;
    this.cluster = cluster;
    this.#elders = [...cluster.nodes];
    this.#store = node.store;
    this.#tracker = trackerOn(node, { metrics: this.metrics });
    node.meter(this.metrics);
  }

  static async begin(): Promise<Life> {
    const life = new Life(await MemoryCluster.start({ nodes: 3, model: builtInModel, settings: SETTINGS }));
    for (let at = 0; at < RESIDENTS; at++)
      await life.#store.append(anAppend(`resident-${at}`, [anOrder(`first-${at}`)]), anyCall);
    await life.#defineSegment('buyers');
    return life;
  }

  /** Goes on until the cluster is `age` rounds old. */
  async liveUntil(age: number): Promise<void> {
    for (; this.#round < age; this.#round++) {
      const name = `round-${String(this.#round).padStart(4, '0')}`;
      const ids = Array.from({ length: CUSTOMERS_PER_ROUND }, (_, at) => `${name}-${at}`);
      await this.#arrive(ids);
      await this.#visit(name);
      if (this.#round % ROUNDS_PER_PERSON === 0) await this.#shop(name);
      await this.#defineSegment(name);
      await this.#consume(name);
      await this.#consume('lasting');
      await this.#follow(ids);
      await this.#backUp(name);
      await this.#call((store) => store.deleteSegment({ name }, anyCall));
      await this.#call((store) => store.changeConsumer({ consumer: name, action: 'forget' }, anyCall));
      await Promise.all(
        ids.map((customerId) => this.#call((store) => store.remove({ customerId }, anyCall))),
      );
      await this.#elect();
      if (this.#round % ROUNDS_PER_NODE === 0) await this.#joinAndLeave();
    }
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.cluster[Symbol.asyncDispose]();
  }

  #call<Result>(call: (store: Calls) => Result | Promise<Result>): Promise<Result> {
    return this.cluster.patiently(() => call(this.#store));
  }

  /** Each new customer has one append with an id. Some get a value that expires, or a redaction. */
  async #arrive(ids: readonly string[]): Promise<void> {
    const arrive = async (customerId: string, at: number) => {
      const email = `${customerId}@example.com`;
      const events = [anEvent('registered', { name: customerId, email }), anOrder(customerId)];
      await this.#call((store) =>
        store.append(anAppend(customerId, events, { appendId: appendIdOf(1) }), anyCall),
      );
      await this.#call((store) => store.get(aGet(customerId), anyCall));
      if (at >= RESIDENTS / 4) return;
      const values = [
        { name: customerId, value: 1, ttlMs: 1000 },
        { name: 'cart', value: customerId },
      ];
      for (const owner of [customerId, `resident-${at}`])
        await this.#call((store) => store.write(aWrite(owner, values), anyCall));
      const query = { index: 'email', keys: { equals: email }, limit: 1, pageToken: '', isDescending: false };
      await this.#call((store) => store.find(query, anyCall));
      const redaction = { revision: 0, path: ['name'], replacement: utf8Bytes('"gone"') };
      await this.#call((store) =>
        store.redact({ customerId, aggregateType: 'customer', ...redaction }, anyCall),
      );
    };
    await Promise.all(ids.map(arrive));
  }

  /** Customers who are removed at once. They are cheap, so there are many. */
  async #visit(name: string): Promise<void> {
    const view = anEvent('page-viewed', { path: '/' });
    const visit = async (customerId: string) => {
      const append = anAppend(customerId, [view], { aggregateType: 'activity', appendId: appendIdOf(1) });
      await this.#call((store) => store.append(append, anyCall));
      await this.#call((store) => store.remove({ customerId }, anyCall));
    };
    await Promise.all(Array.from({ length: VISITORS_PER_ROUND }, (_, at) => visit(`${name}-visitor-${at}`)));
  }

  /** A visitor is tracked with a new write key, logs in, buys and is removed. */
  async #shop(name: string): Promise<void> {
    const key = newWriteKey(false, (size) => Buffer.alloc(size, name.slice(-4)));
    const userId = `${name}-buyer`;
    const visitor = { anonymousId: `${name}-browser` };
    const batch = [
      { type: 'page', ...visitor, messageId: `${name}-1` },
      {
        type: 'identify',
        ...visitor,
        userId,
        traits: { email: `${userId}@example.com` },
        messageId: `${name}-2`,
      },
      { type: 'track', userId, event: name, messageId: `${name}-3` },
      { type: 'unknown', userId },
    ];
    await this.#call((store) => store.createWriteKey({ name, isBrowser: false, key, rate: 1000 }, anyCall));
    const stored = await this.#call(() => this.#elders[0]!.node.features.writeKeys.find(key));
    await this.#call(() => this.#tracker.track(stored!, undefined, { batch }));
    await this.#call((store) =>
      store.report({ report: orderReport({ id: name }, { customerId: userId }) }, anyCall),
    );
    await this.#call((store) => store.getPersonSegments({ customerId: userId }, anyCall));
    await this.#call((store) => peopleOf(() => store).removePerson(userId));
    await this.#call((store) => store.revokeWriteKey({ name }, anyCall));
  }

  async #defineSegment(name: string): Promise<void> {
    await this.#call((store) => store.defineSegment({ name, condition: JSON.stringify(BUYERS) }, anyCall));
    const list = () => this.#call((store) => store.listSegments({ name }, anyCall));
    await this.cluster.until(async () => (await list())[0]!.status === 'live', `segment ${name} is built`);
  }

  /** A new process handles all waiting events and leaves. It stores states, timers and failures. */
  async #consume(name: string): Promise<void> {
    const consumer = { name, aggregateTypes: ['customer'], eventTypes: [] };
    const sessionId = `process-${this.#round}`;
    const consumeAt = async ({ id: nodeId }: MemoryNode) => {
      const request = { nodeId, consumer, sessionId, capacity: 1000, waitMs: 100, doneIds: [] };
      const take = (receivedId: number, isLeaving: boolean) =>
        this.#call((store) =>
          store.takeEvents({ ...request, start: { kind: 'beginning' }, receivedId, isLeaving }, anyCall),
        );
      for (let taken = await take(0, false); taken.length > 0; taken = await take(taken.at(-1)!.id, false)) {
        const deliveries = taken.map((delivery) => ({ id: delivery.id, outcome: outcomeOf(delivery) }));
        await this.#call((store) =>
          store.finishEvents({ nodeId, consumer: name, sessionId, deliveries }, anyCall),
        );
      }
      await take(0, true);
    };
    await Promise.all(this.#elders.map(consumeAt));
  }

  /** Subscriptions and watches begin and end. */
  async #follow(ids: readonly string[]): Promise<void> {
    for (const { node } of this.#elders) {
      const subscribe = async () => {
        const request = aSubscription({ start: { kind: 'now' } });
        for await (const { caughtUp } of node.store.subscribe(request, anyCall)) if (caughtUp) break;
      };
      for (let count = 0; count < SUBSCRIPTIONS_PER_NODE; count++) await this.#call(subscribe);
      const watch = node.watches.open(() => undefined);
      for (const [at, customerId] of ids.entries()) watch.begin(at + 1, aGet(customerId));
      watch.close();
    }
  }

  /** A backup is completed and recorded. Now and then another one is abandoned. */
  async #backUp(id: string): Promise<void> {
    const { admin, clusterId } = this.#elders[0]!.node;
    const begin = () => admin.backups.begin({ clusterId, fromHash: 0 }, anyCall);
    await this.#call(async () => {
      const { momentId, parts } = await begin();
      for (const { partition, nodeId } of parts)
        await collect(admin.backups.read({ clusterId, momentId, partition, nodeId }, anyCall));
      await admin.recordBackup({ clusterId, backup: { id, location: id, takenAtMs: parts[0]!.takenAtMs } });
    });
    if (this.#round % 4 === 0) await this.#call(begin);
  }

  async #elect(): Promise<void> {
    const { cluster } = this;
    for (let count = 0; count < ELECTIONS_PER_ROUND; count++) {
      const partition = count % PARTITIONS;
      await cluster.until(() => cluster.leaderOf(partition) !== undefined, 'the partition has a leader');
      const next =
        this.#elders[(this.#elders.indexOf(cluster.leaderOf(partition)!) + 1) % this.#elders.length]!;
      await this.#call(() => next.node.admin.transferLeader(partition, next.id, anyCall));
    }
    await cluster.settled();
  }

  async #joinAndLeave(): Promise<void> {
    const { cluster } = this;
    const member = await cluster.add();
    await cluster.settled();
    await this.#call(() => this.#elders[0]!.node.admin.drain(member.id));
    await cluster.until(() => !member.isRunning, 'the drained node has stopped', 120_000);
    cluster.nodes.pop();
    await cluster.settled();
  }
}

function outcomeOf({ id, subject }: Delivery): DeliveryDone | DeliveryFailed {
  if (subject.kind === 'event' && subject.event.customerId.endsWith('-7'))
    return failure({ isParked: id % 2 === 0 });
  return done({ state: utf8Bytes('1'), later: [{ name: 'remind', afterMs: HOUR_MS, data: utf8Bytes('1') }] });
}
