import { describe, expect, test } from 'vitest';
import { anyCall } from '../support/open-node.js';
import { aGet, stateOf } from '../support/store-requests.js';
import { Cluster } from './support/cluster.js';
import { LEAVING, STAYING } from './support/customers.js';
import type { Sent } from './support/network.js';
import { GROUP, letViewsRest, moveReplica, nodesByRole, placeOrder } from './support/steps.js';
import type { StoryNode, StoryNodeOptions } from './support/story-node.js';

const PROMISE_MS = 150;
const LEASE_MS = 135;
/** With fine ticks, an election that is hastened can begin within a few milliseconds. */
const TIMING = { heartbeatMs: 20, electionTimeoutMs: 600 };
const ADA = STAYING[0]!;

async function start(optionsOf: (id: string) => StoryNodeOptions = () => ({}), ids = ['a', 'b', 'c']) {
  const cluster = new Cluster({ settings: TIMING });
  for (const id of ids) await cluster.run(cluster.add(id, optionsOf(id)).start());
  await cluster.settle();
  const [leader, follower, other, spare] = await nodesByRole(cluster);
  await placeOrder(cluster, leader, ADA, 'first');
  await letViewsRest(cluster);
  // The state is cached from here on, and no lease or promise is left.
  await cluster.run(stateOf(leader.node.store, ADA));
  await cluster.pass(2 * PROMISE_MS);
  const probes = cluster.network.watch(({ readProbe }) => readProbe !== undefined);
  const read = () => cluster.run(stateOf(leader.node.store, ADA));
  return { cluster, leader, follower, other, spare, probes, read };
}

/** Starts a linearizable lookup, and returns whether the node has answered it without waiting. */
function answersAtOnce({ node }: StoryNode, customerId = ADA): boolean {
  const answer = node.store.get(aGet(customerId), anyCall);
  if (!(answer instanceof Promise)) return true;
  answer.catch(() => undefined);
  return false;
}

describe('a lease', () => {
  test('begins with one round, and is renewed before a read has to wait', async () => {
    const { cluster, leader, probes } = await start();
    expect(answersAtOnce(leader)).toBe(false);
    for (let read = 0; read < 100; read++) {
      await cluster.pass(10);
      expect(answersAtOnce(leader)).toBe(true);
    }
    expect(probes.length).toBeLessThanOrEqual(1 + 1000 / (LEASE_MS / 2));
  });

  test('is not renewed without reads', async () => {
    const { cluster, leader, probes, read } = await start();
    await read();
    await cluster.pass(1000);
    expect(probes).toHaveLength(1);
    expect(answersAtOnce(leader)).toBe(false);
  });

  test('does not spare a read the wait for the rows of an acknowledged append', async () => {
    const { cluster, leader, read } = await start();
    await read();
    await placeOrder(cluster, leader, ADA, 'second');
    expect((await read()).state.orders.placed).toBe(2);
    expect(answersAtOnce(leader)).toBe(true);
  });

  test('counts from the sending of the probe, and ends before the promises by the margin for drift', async () => {
    const { cluster, leader } = await start();
    const slowAnswers = cluster.network.hold(({ readConfirmation }) => readConfirmation !== undefined);
    answersAtOnce(leader);
    await cluster.pass(100);
    slowAnswers.end();
    cluster.network.drop(({ readProbe }) => readProbe !== undefined);
    await cluster.pass(LEASE_MS - 100 - 2);
    expect(answersAtOnce(leader)).toBe(true);
    await cluster.pass(4);
    expect(answersAtOnce(leader)).toBe(false);
  });

  test.each([1000, -1000])('ends when the wall clock jumps by %i ms', async (skewMs) => {
    const { leader, read } = await start();
    await read();
    leader.clock.setSkew(skewMs);
    expect(answersAtOnce(leader)).toBe(false);
    await read();
    expect(answersAtOnce(leader)).toBe(true);
  });

  test('is not held again in a term in which a transfer was requested, although the request was lost', async () => {
    const { cluster, leader, follower, read } = await start();
    await read();
    const requests = cluster.network.drop(({ message }) => message?.kind === 'timeout_now');
    leader.node.admin.transferLeader(0, follower.id, anyCall).catch(() => undefined);
    await cluster.until('the leader has asked its successor', () => requests.hasCaught);
    expect(answersAtOnce(leader)).toBe(false);

    await placeOrder(cluster, leader, ADA, 'after the transfer was abandoned');
    await read();
    expect(answersAtOnce(leader)).toBe(false);
  });

  test('does not outlast the configuration in which it was granted', async () => {
    const { cluster, leader, follower, spare, read } = await start(undefined, ['a', 'b', 'c', 'd']);
    const changes = cluster.network.watch(
      ({ group, message }) =>
        group === GROUP &&
        message?.kind === 'append_request' &&
        message.entries.some(({ kind }) => kind === 'configuration'),
    );
    const moved = moveReplica(leader, { from: follower, to: spare });
    while (changes.length === 0) {
      await read();
      await cluster.pass(1);
    }
    cluster.network.drop(({ readProbe }) => readProbe !== undefined);
    await cluster.pass(20);
    expect(answersAtOnce(leader)).toBe(false);
    await cluster.run(moved);
  });

  test('does not pass from a partition to the one that is split off', async () => {
    const { cluster, leader, probes } = await start();
    const leaving = LEAVING[0]!;
    await placeOrder(cluster, leader, leaving, 'before');
    await cluster.run(leader.node.admin.splitPartition({ partition: 0 }));
    await cluster.eventually('the partition is split under a lease', async () => {
      await stateOf(leader.node.store, ADA);
      return (await leader.node.admin.describeCluster()).partitions.length === 2;
    });
    await cluster.settle();
    const [owner] = await cluster.placement(1);
    // A node's status has read a customer of the new partition. Let that lease end, and renew the old partition's.
    await cluster.pass(2 * PROMISE_MS);
    await cluster.run(stateOf(leader.node.store, ADA));
    await placeOrder(cluster, owner!, leaving, 'after');
    const before = probes.length;
    expect((await cluster.run(stateOf(leader.node.store, leaving))).state.orders.placed).toBe(2);
    const asked = probes.slice(before).flatMap(({ readProbe }) => readProbe!.groups);
    expect(asked.map(({ group }) => group)).toEqual([GROUP + 1]);
    expect(answersAtOnce(owner!, leaving)).toBe(true);
  });
});

describe('a promise not to vote', () => {
  /** Cuts the leader off so that its followers notice, and returns how long it takes them to elect another. */
  async function failoverMs(cluster: Cluster, leader: StoryNode, followers: StoryNode[]): Promise<number> {
    const startMs = cluster.time.nowMs;
    cluster.network.isolate(leader.id);
    // Each reset draws another delay, and the shortest one counts.
    for (let count = 0; count < 100; count++)
      for (const { id } of followers) cluster.network.reset({ from: leader.id, to: id });
    const isOfSuccessor = ({ from, group, message }: Sent) =>
      from !== leader.id && group === GROUP && message?.kind === 'append_request';
    const appends = cluster.network.watch(isOfSuccessor);
    await cluster.until('another node leads', () => appends.length > 0);
    return cluster.time.nowMs - startMs;
  }

  test('is not made while nobody reads, so nothing delays a failover', async () => {
    const { cluster, leader, follower, other } = await start();
    expect(await failoverMs(cluster, leader, [follower, other])).toBeLessThan(30);
  });

  test('holds although the connection breaks, and delays the failover by no more than its length', async () => {
    const { cluster, leader, follower, other, read } = await start();
    await read();
    const tookMs = await failoverMs(cluster, leader, [follower, other]);
    expect(tookMs).toBeGreaterThan(PROMISE_MS);
    expect(tookMs).toBeLessThan(PROMISE_MS + 30);
  });

  test('holds across a restart', async () => {
    const { cluster, leader, follower, other, probes, read } = await start();
    await read();
    const promisedAtMs = cluster.time.nowMs;
    const promised = cluster.node(probes[0]!.to);
    promised.crash();
    await cluster.run(promised.start());
    const answers = cluster.network.watch(
      ({ from, group, message }) =>
        from === promised.id && group === GROUP && message?.kind === 'heartbeat_response',
    );
    await cluster.until('it follows the leader again', () => answers.length > 0);
    expect(answersAtOnce(leader)).toBe(true);

    cluster.network.drop(({ readProbe }) => readProbe !== undefined);
    await failoverMs(cluster, leader, [follower, other]);
    expect(cluster.time.nowMs - promisedAtMs).toBeGreaterThan(PROMISE_MS);
  });
});

describe('every read takes a round', () => {
  const CONFIRMING = { settings: { confirmEveryRead: true } };

  test.each(['the leader', 'the followers'])('with --confirm-every-read on %s', async (where) => {
    const { leader: usual } = await start();
    const isSet = (id: string) => (id === usual.id) === (where === 'the leader');
    const { leader, read } = await start((id) => (isSet(id) ? CONFIRMING : {}));
    expect(leader.id).toBe(usual.id);
    await read();
    expect(answersAtOnce(leader)).toBe(false);
  });
});
