/** Every public call that changes a cluster, with random arguments. */
import {
  type Client,
  customerDigest,
  type Expected,
  type NewEvent,
  RingfoldError,
  type ValueChange,
} from '../../../../src/client/index.js';
import { customerHash } from '../../../../src/core/hash.js';
import { collect } from '../../../support/collect.js';
import { repeatUntil, waitUntil } from '../../../support/wait-until.js';
import { CONSUMERS, friendOf, keyOf, Workers } from './consumers.js';
import { type Booked, HOUR_MS, READINGS_KEPT } from './model.js';
import { itemsFrom } from './questions.js';
import type { Cluster, Retry, World } from './world.js';

export type Step = (cluster: Cluster, world: World) => Promise<unknown>;

/** A stream is truncated when it has so many events more than it keeps. */
const SLACK_EVENTS = 16;
const ALL = ['*'];

function someEvents({ random }: World, count = random.between(1, 3)): NewEvent[] {
  return Array.from({ length: count }, () => {
    // The model's filter drops a zero.
    const cents = random.chance(0.15) ? 0 : random.between(1, 999);
    const data: Booked = { cents, tag: random.pick(['red', 'green', 'blue']), isPoison: random.chance(0.08) };
    return {
      type: 'booked',
      data,
      ...(random.chance(0.2) && { occurredAt: new Date(cents), metadata: { cents } }),
    };
  });
}

function someExpectation({ random }: World): Expected {
  return random.chance(0.6) ? 'any' : random.pick(['no_stream', 'stream_exists', random.below(4)]);
}

function someValueChange({ random }: World): ValueChange {
  const name = random.pick(['cart', 'note']);
  if (random.chance(0.25)) return { name, delete: true };
  const ttlMs = random.chance(0.4) ? random.between(1, 60) * HOUR_MS : undefined;
  return { name, value: random.below(1000), ttlMs, expected: random.chance(0.15) ? 'absent' : undefined };
}

const OTHER_EVENT = { type: 'booked', data: { cents: 1000, tag: 'other', isPoison: false } };

/** Sends a write, and remembers it for retries unless its expectation fails. */
async function send({ client, world }: Cluster, write: Retry): Promise<void> {
  try {
    await write(client, false);
    world.retries.push(write);
  } catch (thrown) {
    if (RingfoldError.from(thrown).code !== 'REVISION_CONFLICT') throw thrown;
  }
}

function append(cluster: Cluster, aggregate: string, events: NewEvent[], expected: Expected): Promise<void> {
  const { world } = cluster;
  const customerId = world.random.pick(world.customerIds);
  const options = { aggregate, expected, appendId: world.newAppendId() };
  return send(cluster, (client, isOther) =>
    client.append(customerId, isOther ? OTHER_EVENT : events, options),
  );
}

const appendAny: Step = (cluster, world) =>
  append(
    cluster,
    world.random.pick(['account', 'account', 'meter']),
    someEvents(world),
    someExpectation(world),
  );

const appendFiltered: Step = (cluster) =>
  append(cluster, 'account', [{ ...OTHER_EVENT, data: { ...OTHER_EVENT.data, cents: 0 } }], 'any');

/** Enough appends to one stream to have it truncated. */
const appendMany: Step = (cluster, world) => {
  const customerId = world.random.pick(world.customerIds);
  const items = Array.from({ length: 6 }, () => {
    return { customerId, aggregate: 'meter', events: someEvents(world, 4), appendId: world.newAppendId() };
  });
  return send(cluster, (client, isOther) =>
    client.appendMany(items.map((item) => (isOther ? { ...item, events: OTHER_EVENT } : item))),
  );
};

const appendImported: Step = (cluster, world) => {
  const [customerId, events] = [world.random.pick(world.customerIds), someEvents(world)];
  const item = { customerId, aggregate: 'account', imported: true, appendId: world.newAppendId() };
  return send(cluster, (client, isOther) =>
    client.appendMany([{ ...item, events: isOther ? OTHER_EVENT : events }]),
  );
};

const update: Step = ({ client }, world) =>
  client.update(world.random.pick(world.customerIds), () => someEvents(world), { aggregate: 'account' });

const write: Step = (cluster, world) => {
  const [customerId, appendId] = [world.random.pick(world.customerIds), world.newAppendId()];
  const appends = ['account', 'meter'].map((aggregate) => ({ aggregate, events: someEvents(world) }));
  const values = world.random.chance(0.7) ? [someValueChange(world)] : [];
  return send(cluster, (client, isOther) =>
    client.write(customerId, { appends: appends.slice(isOther ? 1 : 0), values }, { appendId }),
  );
};

const changeValue: Step = (cluster, world) => {
  const [customerId, appendId] = [world.random.pick(world.customerIds), world.newAppendId()];
  const change = someValueChange(world);
  return send(cluster, ({ values }, isOther) => {
    if (isOther) return values.put(customerId, change.name, 'other', { appendId });
    if ('delete' in change) return values.delete(customerId, change.name, { appendId });
    const { name, value, ...options } = change;
    return values.put(customerId, name, value, { ...options, appendId });
  });
};

const remove: Step = ({ client }, { random, customerIds }) => {
  const customerId = random.pick(customerIds);
  if (random.chance(0.15)) return client.remove(friendOf(customerId));
  return client.remove(customerId, { aggregate: random.pick([undefined, undefined, 'account', 'meter']) });
};

/** Stores a customer's history under a new id, as the import of an export does. */
const importHistory: Step = async ({ client }, { random, customerIds }) => {
  const customerId = `copy-${customerIds.length}`;
  const histories = await collect(client.histories({ customerId: random.pick(customerIds) }));
  const name = {
    customerId,
    customerHash: customerHash('', customerId),
    customerDigest: Buffer.from(customerDigest(customerId), 'hex'),
  };
  const outcomes = await client.restore(
    histories.map((history) => ({
      ...history,
      ...name,
      events: history.events.map((event) => ({ ...event, customerId })),
    })),
  );
  for (const outcome of outcomes) if (outcome instanceof Error) throw outcome;
  customerIds.push(customerId);
};

const consume: Step = async (cluster, world) => {
  const workers = new Workers(cluster, world);
  await workers.attempt(world.random.pick(CONSUMERS), world.random.pick([3, 10, Number.POSITIVE_INFINITY]));
  if (workers.repeated.length > 0) throw new Error(`handled twice: ${workers.repeated}`);
};

const skipParked: Step = async ({ client }, world) => {
  const parked = (await client.consumers.list()).find(({ name }) => name === 'loyalty')?.events ?? [];
  const { customerId } = parked[0] ?? {};
  if (customerId === undefined) return;
  await client.consumers.skip('loyalty', { customerId });
  for (const event of parked) if (event.customerId === customerId) world.handled.add(keyOf('loyalty', event));
};

/** A consumer begins now, keeps a state, and is forgotten. No restore may bring it back. */
const tryAndForget: Step = async (cluster, world) => {
  const { client } = cluster;
  const consumer = client.consume('trial', { aggregates: ['meter'], from: 'now' }, () => ({ state: 1 }));
  const kept = async () => (await client.consumers.inventory('trial'))?.kept;
  try {
    await waitUntil(async () => (await kept()) !== undefined, 'trial has begun');
    world.nowMs += HOUR_MS;
    await append(cluster, 'meter', someEvents(world), 'any');
    await waitUntil(async () => (await kept())!.states > 0, 'trial has a state');
  } finally {
    await consumer.close();
  }
  await client.consumers.forget('trial');
};

/** Keeps a checkpoint from the middle of the past, and one from its end. */
const subscribe: Step = async ({ client }, { random, checkpoints }) => {
  const items = await itemsFrom(client, random.pick([undefined, ...checkpoints]));
  checkpoints.push(random.pick(items).checkpoint, items.at(-1)!.checkpoint);
};

const changeAccess: Step = async (cluster, world) => {
  const { random, tokens } = world;
  if (world.operatorToken === '') {
    const rights = { operate: true, read: ALL, append: ALL, remove: ALL, consumers: ALL };
    world.operatorToken = (await cluster.admin.access.grant('operator', rights)).token!;
    await cluster.reconnect();
  }
  const { access } = cluster.admin;
  const name = random.pick(['shop', 'support']);
  const isKnown = (await access.list()).some((account) => account.name === name);
  if (isKnown && random.chance(0.3)) return await access.revoke(name);
  const rights = { read: [random.pick(['account', 'meter'])], masked: random.chance(0.5) };
  const validMs = random.between(1, 200) * HOUR_MS;
  const { token } = await (isKnown
    ? access.rotate(name, { graceMs: 0 })
    : access.grant(name, rights, { validMs }));
  tokens.push(token!);
};

const split: Step = async ({ admin, node }, { random }) => {
  const { partition } = random.pick((await admin.listPartitions()).partitions);
  const { child } = await admin.splitPartition({ partition });
  await waitUntil(async () => {
    const { partitions } = await node.admin.describeCluster({
      principal: '',
      deadlineMs: Number.POSITIVE_INFINITY,
    });
    return partitions.some((row) => row.partition === child && row.leaderNodeId !== undefined);
  }, 'the split is done');
};

/** Values and totals expire, and timers fall due. */
const passTime: Step = async (_, world) => {
  world.nowMs += world.random.between(1, 12) * HOUR_MS;
};

/** Waits until no stream is due to be truncated. */
export const retain: Step = async ({ client }, world) => {
  const isShort = async (client: Client, customerId: string) =>
    (await collect(client.read(customerId, { aggregate: 'meter' }))).length < READINGS_KEPT + SLACK_EVENTS;
  for (const customerId of world.customerIds)
    await repeatUntil(async () => {
      if (await isShort(client, customerId)) return true;
      world.uptimeAheadMs += 24 * HOUR_MS;
      return false;
    }, `the stream of ${customerId} is truncated`);
};

/** How often each step comes in one round. */
export const STEPS: ReadonlyMap<Step, number> = new Map([
  [appendAny, 20],
  [appendFiltered, 2],
  [appendMany, 4],
  [appendImported, 2],
  [update, 2],
  [write, 5],
  [changeValue, 12],
  [remove, 5],
  [importHistory, 1],
  [consume, 5],
  [skipParked, 1],
  [tryAndForget, 1],
  [subscribe, 3],
  [changeAccess, 2],
  [split, 1],
  [passTime, 5],
  [retain, 1],
]);
