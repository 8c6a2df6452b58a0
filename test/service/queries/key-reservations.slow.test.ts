/** Unique keys in a cluster that changes or fails. The law in `test/sim` covers races under random faults. */
import { expect, it } from 'vitest';
import type { CallContext } from '../../../src/core/customer-store.js';
import { createModel } from '../../../src/core/model/index.js';
import { withPreviousModel } from '../../../src/core/model/rollout.js';
import { account, accountModel, anAccountAppend, emailIndex } from '../../support/account-model.js';
import { MemoryCluster, type MemoryNode } from '../../support/memory-cluster.js';
import { anyCall } from '../../support/open-node.js';
import { clusterAtPreviousLevel } from '../../support/previous-level.js';

const PARTITIONS = 6;

const outcomeOf = (write: Promise<unknown>) =>
  write.then(
    () => 'stored',
    ({ code }) => code,
  );

function setEmail({ node }: MemoryNode, customerId: string, email: string, context: CallContext = anyCall) {
  return node.store.append(anAccountAppend(customerId, 'emails', [email]), context);
}

/** Returns the id of a customer whom this node owns. */
function customerAt(cluster: MemoryCluster, owner: MemoryNode, prefix: string): string {
  const ids = Array.from({ length: 200 }, (_, at) => `${prefix}${at}`);
  return ids.find((id) => cluster.leaderOf(cluster.partitionOf(id)) === owner)!;
}

async function untilAllLead(cluster: MemoryCluster): Promise<void> {
  const leads = (member: MemoryNode) => customerAt(cluster, member, 'any') !== undefined;
  await cluster.until(() => cluster.nodes.every(leads), 'each node leads a partition');
  await cluster.settled();
}

/** Lets a customer of each node take an address, and one of each node try that address again. */
async function expectEveryNodeToRefuse(
  cluster: MemoryCluster,
  round: string,
  spelt = (email: string) => email,
) {
  await untilAllLead(cluster);
  for (const [at, first] of cluster.nodes.entries()) {
    const email = `${round}-${at}`;
    await cluster.patiently(() => setEmail(first, customerAt(cluster, first, `${round}-first`), email));
    for (const second of cluster.nodes) {
      const again = () => setEmail(second, customerAt(cluster, second, `${round}-second`), spelt(email));
      expect(await outcomeOf(cluster.patiently(again))).toBe('KEY_TAKEN');
    }
  }
}

it('while a partition is down, a new key fails as retryable, and other writes go on', async () => {
  const settings = { partitions: PARTITIONS, replicationFactor: 1 };
  await using cluster = await MemoryCluster.start({ nodes: 3, model: accountModel, settings });
  const [first, , third] = cluster.nodes as [MemoryNode, MemoryNode, MemoryNode];
  const [ada, bob] = ['ada', 'bob'].map((name) => customerAt(cluster, first, name)) as [string, string];
  const append = (type: string, data: unknown) =>
    first.node.store.append(anAccountAppend(ada, type, data), anyCall);
  await cluster.patiently(() => setEmail(first, ada, 'a'));
  await cluster.patiently(() => append('coupons', ['c']));
  await cluster.crash(third);

  await expect(setEmail(first, bob, 'b')).rejects.toMatchObject({
    code: 'UNAVAILABLE',
    message: expect.stringContaining(
      "'login' cannot check this write yet, because a partition does not answer",
    ),
  });
  await setEmail(first, ada, 'A');
  await append('coupons', ['c']);
  await append('emails', []);

  // A write without a new key waits for its customer's earlier writes, but these share their time.
  const startMs = first.clock.monotonicMs();
  const queued = ['b', 'c', 'd', 'e'].map((email) => outcomeOf(setEmail(first, ada, email)));
  await append('noted', { length: 1 });
  expect(first.clock.monotonicMs() - startMs).toBeLessThan(4000);
  expect(new Set(await Promise.all(queued))).toEqual(new Set(['UNAVAILABLE']));

  const hurried = { ...anyCall, deadlineMs: first.clock.monotonicMs() + 500 };
  expect(await outcomeOf(setEmail(first, bob, 'b', hurried))).toBe('UNAVAILABLE');
  expect(first.clock.monotonicMs()).toBeLessThan(hurried.deadlineMs);

  await cluster.restart(third);
  await cluster.patiently(() => setEmail(first, ada, 'b'));
});

it('a reservation of a node that is cut off blocks nobody, and its write fails', async () => {
  const settings = { partitions: PARTITIONS };
  await using cluster = await MemoryCluster.start({ nodes: 3, model: accountModel, settings });
  await untilAllLead(cluster);
  const [first, second] = cluster.nodes as [MemoryNode, MemoryNode];
  const [ada, bob] = [customerAt(cluster, first, 'ada'), customerAt(cluster, second, 'bob')];
  await cluster.patiently(() => setEmail(first, ada, 'earlier'));
  cluster.isolate(first);
  const cutOff = outcomeOf(setEmail(first, ada, 'a'));
  await cluster.patiently(() => setEmail(second, bob, 'a'));
  expect(['UNAVAILABLE', 'NOT_OWNER']).toContain(await cutOff);
});

it('below its feature level the index refuses nothing, and afterwards it knows the earlier keys', async () => {
  await using cluster = await clusterAtPreviousLevel(PARTITIONS, { nodes: 1, model: accountModel });
  const [only] = cluster.nodes as [MemoryNode];
  for (const id of ['ada', 'bob']) await setEmail(only, id, 'a');
  await cluster.patiently(() => only.node.admin.upgrade({ checkOnly: false }, anyCall));
  expect(await outcomeOf(cluster.patiently(() => setEmail(only, 'eve', 'a')))).toBe('KEY_TAKEN');
});

it('every node refuses a taken key throughout the rollout of a new version', async () => {
  const exact = createModel([account], [emailIndex({ normalize: undefined })]);
  const caseless = createModel([account], [emailIndex({ version: 2 })]);
  await using cluster = await MemoryCluster.start({ nodes: 3, model: exact, settings: { partitions: 3 } });
  for (const [step, model] of [withPreviousModel(caseless, exact), caseless].entries()) {
    for (const [at, member] of cluster.nodes.entries()) {
      await cluster.stop(member);
      await cluster.restart(member, model);
      await expectEveryNodeToRefuse(cluster, `r${step}${at}`);
    }
  }
  await expectEveryNodeToRefuse(cluster, 'last', (email) => email.toUpperCase());
});

it('a node says so if another one lacks its unique index', async () => {
  const settings = { partitions: PARTITIONS };
  await using cluster = await MemoryCluster.start({ nodes: 3, model: createModel([account]), settings });
  const [first] = cluster.nodes as [MemoryNode];
  await cluster.stop(first);
  await cluster.restart(first, accountModel);
  await untilAllLead(cluster);
  await expect(setEmail(first, customerAt(cluster, first, 'ada'), 'a')).rejects.toMatchObject({
    code: 'UNAVAILABLE',
    message: expect.stringContaining('another node lacks this version'),
  });
});

it('a node with a new version is not answered from the old one', async () => {
  const exact = createModel([account], [emailIndex({ normalize: undefined })]);
  const settings = { partitions: PARTITIONS };
  await using cluster = await MemoryCluster.start({ nodes: 3, model: exact, settings });
  const [first, second] = cluster.nodes as [MemoryNode, MemoryNode];
  await untilAllLead(cluster);
  await cluster.patiently(() => setEmail(second, customerAt(cluster, second, 'ada'), 'Ada'));
  await cluster.stop(first);
  await cluster.restart(first, createModel([account], [emailIndex({ version: 2 })]));
  await untilAllLead(cluster);
  expect(await outcomeOf(setEmail(first, customerAt(cluster, first, 'bob'), 'Ada'))).toBe('UNAVAILABLE');
});
