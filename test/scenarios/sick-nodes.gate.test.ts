import { describe, expect, it } from 'vitest';
import { NO_RIGHTS } from '../../src/core/access/account.js';
import { customerModel } from '../../src/core/model/index.js';
import { UNUSED_KEY } from '../../src/partition/rows/keys.js';
import { anyCall } from '../support/open-node.js';
import { aGet, aSubscription, eventsOf, orderIdOf, orderIdsOf } from '../support/store-requests.js';
import { Cluster } from './support/cluster.js';
import { placeOrders, STAYING } from './support/customers.js';
import { GROUP, nodesByRole, ordersOn, placeOrder } from './support/steps.js';
import type { StoryNode } from './support/story-node.js';

/** The promised time until others lead. */
const HANDED_OVER_MS = 3000;
/** A node judges its contact only after its links have had time to open. */
const STARTED_MS = 5000;

const causesOf = ({ node }: StoryNode) => node.engine.health.sicknesses.map(({ cause }) => cause);
const leads = ({ node }: StoryNode) => node.engine.ownership.owns(0);
const wasSick = (node: StoryNode) => node.hasLogged('this node is sick');
const ordersAt = async ({ node }: StoryNode, customerId = 'ada') =>
  orderIdsOf(await eventsOf(node.store, customerId));
const outcomeOf = (call: unknown) =>
  Promise.resolve(call).then(
    () => 'ok',
    ({ code }) => code,
  );

async function startThree(settings = {}) {
  const cluster = new Cluster({ settings: { heartbeatMs: 150, electionTimeoutMs: 600, ...settings } });
  await cluster.start('a', 'b', 'c');
  const [leader, second, third] = await nodesByRole(cluster);
  await placeOrder(cluster, leader, 'ada', 'first');
  // The founding's quick writes must not share an interval with the story's.
  await cluster.pass(700);
  const untilHandedOver = (withinMs = HANDED_OVER_MS) =>
    cluster.until('another node leads', () => leads(second) || leads(third), withinMs);
  return { cluster, leader, second, third, untilHandedOver };
}

/** Makes the leader's next write hang. */
function hang(leader: StoryNode) {
  return { writes: leader.disk.holdWrites(), append: outcomeOf(placeOrders(leader, 'ada', 'second')) };
}

function subscribe({ node }: StoryNode) {
  const orderIds: string[] = [];
  const read = async () => {
    for await (const { events } of node.store.subscribe(aSubscription(), anyCall))
      orderIds.push(...events.map(orderIdOf));
  };
  return { orderIds, end: outcomeOf(read()) };
}

describe('a leader whose disk hangs', () => {
  it('hands over, frees its callers, and leads again after the hung write has completed', async () => {
    const { cluster, leader, second, untilHandedOver } = await startThree();
    const feed = subscribe(leader);
    const { writes, append } = hang(leader);
    await cluster.pass(100);
    const waitingRead = ordersAt(leader);

    await untilHandedOver();

    expect(await cluster.run(append)).toBe('UNAVAILABLE');
    expect(await cluster.run(waitingRead)).toEqual(['first', 'second']);
    expect(causesOf(leader)).toEqual(['disk_stalled']);
    expect(leader.node.readiness).toMatchObject({ isReady: false, isPartlyReady: false });
    await placeOrder(cluster, leader, 'ada', 'third');
    expect(await ordersOn(cluster, leader, 'ada')).toContain('second');
    const routes = leader.node.store.watchRoutes({}, anyCall)[Symbol.asyncIterator]();
    expect((await cluster.run(routes.next())).value.ownerlessCount).toBe(1);
    await cluster.until('its feed goes on', () => feed.orderIds.length >= 3, HANDED_OVER_MS);

    writes.end();
    await cluster.settle();
    expect(await cluster.run(ordersAt(leader))).toEqual(['first', 'second', 'third']);
    expect(feed.orderIds).toEqual(['first', 'second', 'third']);
    expect([leads(leader), wasSick(second)]).toEqual([true, false]);
  });

  it('refuses callers while it has missed a change of accounts, but still describes itself', async () => {
    const { cluster, leader, second, untilHandedOver } = await startThree();
    const access = { gate: leader.node.gate, model: customerModel, readLog: undefined };
    const { calls } = leader.node.dispatcher({ access, meters: undefined });
    const lookUp = () => cluster.run(outcomeOf((async () => calls.get(aGet('ada'), anyCall))()));
    const { writes } = hang(leader);
    await untilHandedOver();
    await cluster.pass(1000);
    expect(await lookUp()).toBe('ok');

    const [rights, token] = [
      { ...NO_RIGHTS, operate: true },
      { hash: '0'.repeat(32), validMs: 0 },
    ];
    const grant = { kind: 'grant', name: 'root', rights, token, unmasks: false, commonName: '' } as const;
    await cluster.run(second.node.accounts.changeAccess(grant, anyCall));
    await cluster.pass(1000);

    expect(await lookUp()).toBe('UNAVAILABLE');
    expect((await cluster.run(calls.describeNode({}, anyCall))).sicknesses).toHaveLength(1);
    writes.end();
    await cluster.pass(1000);
    expect(await lookUp()).toBe('UNAUTHENTICATED');
  });

  it('hands over later to nodes that send no reports', async () => {
    const { cluster, leader, untilHandedOver } = await startThree();
    cluster.network.drop(({ health }) => health !== undefined);
    await cluster.pass(STARTED_MS);
    hang(leader);

    await cluster.pass(4000);

    expect(leads(leader)).toBe(true);
    await untilHandedOver();
  });

  it('resigns if the transfer fails', async () => {
    const { cluster, leader, untilHandedOver } = await startThree();
    cluster.network.drop(({ message }) => message?.kind === 'timeout_now');
    hang(leader);

    await untilHandedOver(4000);

    expect(leads(leader)).toBe(false);
  });

  it('gets its partition back only twice if the disk recovers every ten seconds', async () => {
    const { cluster, leader, second } = await startThree();
    const ledAgain: boolean[] = [];
    for (let round = 0; round < 4; round++) {
      const writes = leader.disk.holdWrites();
      void outcomeOf(placeOrders(second, 'ada', `order-${round}`));
      await cluster.pass(HANDED_OVER_MS);
      writes.end();
      await cluster.pass(12_000);
      ledAgain.push(leads(leader));
    }

    expect(ledAgain).toEqual([true, true, false, false]);
    expect(second.node.admin.describeThisNode().unsteadyNodeIds).toEqual([leader.id]);
    await cluster.until('it has been well for long enough', () => leads(leader));
  });
});

describe('a slow disk', () => {
  it('is found by probes after one write, and gets no partition back while it stays slow', async () => {
    const { cluster, leader, untilHandedOver } = await startThree();
    leader.disk.writeMs = 200;
    await placeOrder(cluster, leader, 'ada', 'second');

    await untilHandedOver(10_000);
    await cluster.pass(1000);
    const { term } = await cluster.partition();
    await cluster.pass(8000);

    expect(leader.node.readiness.reasons).toEqual([
      expect.stringMatching(/a write takes 200 ms, against 1 ms/),
    ]);
    expect((await cluster.partition()).term).toBe(term);
  });

  it('keeps its partition if a successor would need its vote', async () => {
    const { cluster, leader, third } = await startThree();
    third.crash();
    leader.disk.writeMs = 2000;

    for (const orderId of ['second', 'third']) await placeOrder(cluster, leader, 'ada', orderId);

    expect([leads(leader), causesOf(leader)]).toEqual([true, ['disk_stalled']]);
    expect(leader.node.readiness).toMatchObject({ isReady: false, isPartlyReady: true });
  });

  it('keeps its partition if the other disks are too slow for an election', async () => {
    const { cluster, leader } = await startThree();
    for (const node of cluster.nodes) node.disk.writeMs = node === leader ? 3000 : 500;

    for (const orderId of ['second', 'third']) await placeOrder(cluster, leader, 'ada', orderId);

    expect(leads(leader)).toBe(true);
  });

  it('does not hold up a split under load', async () => {
    const { cluster, leader, second } = await startThree();
    second.disk.writeMs = 200;
    await placeOrder(cluster, leader, 'ada', 'second');
    await cluster.until('the follower is sick', () => wasSick(second));

    await cluster.pass(1000);
    await cluster.run(leader.node.admin.splitPartition({ partition: 0 }));
    for (let at = 0; at < 100 && leader.node.map.inOrder.length === 1; at++) {
      void outcomeOf(placeOrders(leader, `buyer-${at}`, 'first'));
      await cluster.pass(80);
    }

    expect(leader.node.map.inOrder).toHaveLength(2);
  });

  it('still gets a replica when the replication factor is raised', async () => {
    const { cluster, leader, third } = await startThree({ replicationFactor: 1 });
    third.disk.writeMs = 150;
    void third.node.engine.writes.write((batch) => batch.delete(UNUSED_KEY));
    await cluster.until('it is sick', () => wasSick(third));

    await cluster.run(leader.node.admin.setReplicationFactor(3));

    const voters = () =>
      leader.node.engine.admin.partitions()[0]!.replicas.filter(({ role }) => role === 'voter');
    await cluster.eventually('there are three voters', () => voters().length === 3);
    expect(causesOf(third)).toEqual(['disk_slow']);
  });

  it('campaigns late, and wins if it has the longest log', async () => {
    const { cluster, leader, second, third } = await startThree();
    second.disk.writeMs = 200;
    await placeOrder(cluster, leader, 'ada', 'second');
    await cluster.until('the follower is sick', () => causesOf(second).length > 0);
    cluster.network.drop(({ from, to }) => from === leader.id && to === third.id);
    await placeOrder(cluster, leader, 'ada', 'third');
    const campaigns = cluster.network.watch(
      ({ from, group, message }) => from === second.id && group === GROUP && message?.kind === 'vote_request',
    );

    leader.crash();
    await cluster.pass(1500);

    expect(campaigns).toEqual([]);
    await cluster.until('it leads', () => leads(second), HANDED_OVER_MS);
  });
});

describe('nobody steps aside', () => {
  it.each([
    [300, false],
    [2000, true],
  ])('if all disks take %i ms', async (writeMs, isSick) => {
    const { cluster, leader } = await startThree();
    const { term } = await cluster.partition();
    for (const { disk } of cluster.nodes) disk.writeMs = writeMs;

    for (let at = 0; at < 8000 / writeMs; at++) await placeOrder(cluster, leader, 'ada', `order-${at}`);

    expect(cluster.nodes.map(wasSick)).toEqual([isSick, isSick, isSick]);
    expect(cluster.nodes.map(({ node }) => node.readiness.isPartlyReady)).toEqual([true, true, true]);
    for (const { disk } of cluster.nodes) disk.writeMs = 1;
    await cluster.settle();
    expect((await cluster.partition()).term).toBe(term);
  });

  it('if one disk is far faster than the others', async () => {
    const { cluster, leader, second, third } = await startThree();
    for (const { disk } of [second, third]) disk.writeMs = 200;

    for (let at = 0; at < 20; at++) await placeOrder(cluster, leader, 'ada', `order-${at}`);

    expect(cluster.nodes.filter(wasSick)).toEqual([]);
  });

  it('if all disks hang, although only the leader has had to write', async () => {
    const { cluster, leader } = await startThree();
    for (const { disk } of cluster.nodes) disk.holdWrites();
    cluster.network.drop(({ message }) => message?.kind === 'append_request');
    void outcomeOf(placeOrders(leader, 'bob', 'second'));

    await cluster.pass(5000);

    expect(await cluster.run(ordersAt(leader))).toEqual(['first']);
  });

  it("if the only node's disk hangs for a minute", async () => {
    const cluster = new Cluster();
    const [only] = await cluster.start('a');
    await placeOrder(cluster, only, 'ada', 'first');
    const { writes, append } = hang(only);

    await cluster.pass(60_000);

    expect(only.node.readiness).toMatchObject({ isReady: false, isPartlyReady: true });
    expect(await cluster.run(ordersAt(only))).toEqual(['first']);
    writes.end();
    expect(await cluster.run(append)).toBe('ok');
    await cluster.until('it is ready', () => only.node.readiness.isReady, 10_000);
    await cluster.pass(1000);
    const writeCount = only.disk.written.length;
    await cluster.pass(10_000);
    expect(only.disk.written).toHaveLength(writeCount);
  });

  it('if a node dies, or if the others run a version that sends no reports', async () => {
    const { cluster, leader, second, third } = await startThree();
    cluster.network.drop(({ from, health }) => from === second.id && health !== undefined);
    await cluster.pass(STARTED_MS);

    third.crash();
    await cluster.pass(8000);

    expect([wasSick(leader), wasSick(second)]).toEqual([false, false]);
  });

  it('if one partition has no leader', async () => {
    const { cluster } = await startThree();

    cluster.network.drop(({ group }) => group === GROUP);
    await cluster.pass(8000);

    expect(cluster.nodes.filter((node) => leads(node) || wasSick(node))).toEqual([]);
  });
});

describe('a node that is cut off', () => {
  it.each(['from', 'to'] as const)('ends and refuses feeds if frames %s it are lost', async (direction) => {
    const { cluster, leader, second, third } = await startThree();
    await cluster.pass(STARTED_MS);
    const feed = subscribe(third);
    await cluster.until('the feed runs', () => feed.orderIds.length > 0);
    const cutAtMs = cluster.time.nowMs;

    const cut = cluster.network.drop((sent) => sent[direction] === third.id);

    expect(await cluster.run(feed.end)).toBe('UNAVAILABLE');
    expect(await cluster.run(subscribe(third).end)).toBe('UNAVAILABLE');
    expect(cluster.time.nowMs - cutAtMs).toBeLessThan(HANDED_OVER_MS);
    expect([causesOf(third), third.node.readiness.isPartlyReady]).toEqual([['cut_off'], false]);
    cut.end();
    await cluster.settle();
    expect([wasSick(leader), wasSick(second)]).toEqual([false, false]);
  });

  it('from one other node is the only one of the two that steps aside', async () => {
    const cluster = new Cluster({ settings: { partitions: 3 } });
    const [a, b, c] = await cluster.start('a', 'b', 'c');
    await cluster.pass(STARTED_MS);

    cluster.network.drop(({ from, to }) => from !== 'b' && to !== 'b');
    await cluster.pass(HANDED_OVER_MS);

    expect(c.node.engine.health.messageOf('cut_off')).toContain('cut off from node a');
    expect([a, b, c].map(({ node }) => node.readiness.isReady)).toEqual([true, true, false]);
    expect(wasSick(a)).toBe(false);
  });

  it('sends the events of the partitions that it still owns, before its feed ends', async () => {
    const cluster = new Cluster({ settings: { partitions: 2, replicationFactor: 1 } });
    await cluster.start('a', 'b');
    const [last, other] = await nodesByRole(cluster);
    const feed = subscribe(last);
    await cluster.pass(STARTED_MS);

    other.crash();
    await cluster.until('it is sick', () => wasSick(last));
    await placeOrder(cluster, last, STAYING[0]!, 'first');

    expect(await cluster.run(feed.end)).toBe('UNAVAILABLE');
    expect(feed.orderIds).toEqual(['first']);
  });

  it("ends the feed of a well node, if it has a partition's only replica", async () => {
    const cluster = new Cluster({ settings: { partitions: 3, replicationFactor: 1 } });
    const [a] = await cluster.start('a', 'b', 'c');
    const feed = subscribe(a);
    await cluster.pass(STARTED_MS);

    cluster.network.hold(({ from, to }) => from !== 'b' && to !== 'b');

    expect([await cluster.run(feed.end), wasSick(a)]).toEqual(['UNAVAILABLE', false]);
  });

  it('stays the sick one while its links come back one by one', async () => {
    const cluster = new Cluster();
    const [a, , c] = await cluster.start('a', 'b', 'c');
    const wholeCut = cluster.network.isolate('a');
    cluster.network.drop(({ from, to }) => from !== 'b' && to !== 'b');
    await cluster.until('it is sick', () => wasSick(a));

    wholeCut.end();
    await cluster.pass(5000);

    expect([causesOf(a), wasSick(c)]).toEqual([['cut_off'], false]);
  });
});
