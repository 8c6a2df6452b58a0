import { expect, it, onTestFinished } from 'vitest';
import { customerModel, defineIndex, type Model } from '../../src/core/model/index.js';
import { withPreviousModel } from '../../src/core/model/rollout.js';
import { parseJsonBytes } from '../../src/lib/binary/bytes.js';
import { sleep } from '../../src/ports/clock.js';
import { RESTART_MS_MAX } from '../../src/service/folds/model-admission.js';
import { MemoryCluster, type MemoryNode } from '../support/memory-cluster.js';
import { anyCall } from '../support/open-node.js';
import { clusterAtPreviousLevel } from '../support/previous-level.js';
import { aGet, anAppend, anEvent } from '../support/store-requests.js';
import { aWallet, paid, paidTwice } from '../support/wallet-model.js';

const WALLET = { aggregateType: 'wallet' };

function walletModel(event: object, indexVersion?: number): Model {
  const of = aWallet({ events: { paid: event } });
  const views = indexVersion
    ? [defineIndex({ name: 'total', version: indexVersion, of, keys: ({ total }) => [total] })]
    : [];
  return customerModel.withAggregates([of], views);
}

const PLAIN = walletModel(paid);
const GUARDED = walletModel({
  ...paid,
  allow: (_: unknown, { data }: { data: { amount: number } }) => data.amount > 0,
});

async function start(model: Model, isAtPreviousLevel = false) {
  const options = { nodes: 3, model, settings: { partitions: 2 } };
  const cluster = await (isAtPreviousLevel
    ? clusterAtPreviousLevel(2, options)
    : MemoryCluster.start(options));
  onTestFinished(() => cluster[Symbol.asyncDispose]());
  const serves = (member: MemoryNode) =>
    Promise.try(() => member.node.store.get(aGet('nobody'), anyCall)).then(
      () => true,
      () => false,
    );
  /** Returns the refusal, or undefined once the node serves. */
  const outcomeOf = async (member: MemoryNode) => {
    await cluster.until(async () => member.refusedBy !== undefined || (await serves(member)), 'the verdict');
    if (member.refusedBy !== undefined) await cluster.stop(member);
    return member.refusedBy?.message;
  };
  const begin = async (member: MemoryNode, next: Model, acceptChange: string[] = []) => {
    await cluster.stop(member);
    member.settings.acceptChange = acceptChange;
    await cluster.restart(member, next);
  };
  const restart = async (at: number, next: Model, ...acceptChange: string[]) => {
    await begin(cluster.nodes[at]!, next, acceptChange);
    return await outcomeOf(cluster.nodes[at]!);
  };
  const pay = (at: number, amount: number) =>
    cluster.patiently(() =>
      cluster.nodes[at]!.node.store.append(anAppend('ada', [anEvent('paid', { amount })], WALLET), anyCall),
    );
  return { cluster, serves, outcomeOf, begin, restart, pay };
}

it('refuses no restart and no rollback in a rollout, but the old model after its last node', async () => {
  const { restart } = await start(PLAIN);
  const stepOne = withPreviousModel(GUARDED, PLAIN);
  const steps: [number, Model][] = [
    [0, GUARDED],
    [1, GUARDED],
    [2, PLAIN],
    [0, PLAIN],
    [1, PLAIN],
    [0, stepOne],
    [1, stepOne],
    [2, stepOne],
    [0, PLAIN],
    [0, stepOne],
    [0, GUARDED],
    [1, GUARDED],
    [1, PLAIN],
    [1, GUARDED],
    [2, GUARDED],
  ];
  for (const [at, model] of steps) expect(await restart(at, model)).toBeUndefined();
  expect(await restart(0, PLAIN)).toMatch(
    /lacks .* the rules of aggregate 'wallet'.*--model.*--accept-change wallet/,
  );
  expect(await restart(0, stepOne)).toBeUndefined();
});

it('records a guard some minutes after the last node of the old model was removed', async () => {
  const { cluster, restart } = await start(PLAIN);
  for (const at of [0, 1]) await restart(at, GUARDED);
  const { node } = cluster.nodes[0]!;
  const last = cluster.nodes[2]!;
  const { nodeId } = last.node;
  await cluster.stop(last);
  for (const kind of ['drain', 'remove'] as const)
    await cluster.patiently(() => node.engine.catalog.propose({ kind, nodeId }));
  await sleep(cluster.clock, RESTART_MS_MAX / 2);
  expect(node.record!.model!.guards).toEqual([]);
  await sleep(cluster.clock, RESTART_MS_MAX / 2);
  await cluster.until(() => node.record!.model!.guards.length > 0, 'the guard is recorded');
  expect(await restart(1, PLAIN)).toContain('--accept-change wallet');
});

it('drops a guard with one --accept-change, and records it again only after all nodes have run without it', async () => {
  const { restart } = await start(GUARDED);
  expect(await restart(0, PLAIN, 'wallet')).toBeUndefined();
  const steps: [number, Model][] = [
    [0, GUARDED],
    [0, PLAIN],
    [1, PLAIN],
    [2, PLAIN],
    [0, GUARDED],
    [1, GUARDED],
    [2, GUARDED],
  ];
  for (const [at, model] of steps) expect(await restart(at, model)).toBeUndefined();
  expect(await restart(1, PLAIN)).toContain('--accept-change wallet');
});

it('a node without the model votes but serves nothing, and a whole cluster restarts with a new one', async () => {
  const { cluster, serves, outcomeOf, begin, pay } = await start(GUARDED);
  const [first, second, third] = cluster.nodes as [MemoryNode, MemoryNode, MemoryNode];
  await pay(0, 2);
  for (const member of cluster.nodes) await cluster.stop(member);
  await begin(first, customerModel);
  await expect(async () =>
    first.node.store.get(aGet('ada', { consistency: 'eventual' }), anyCall),
  ).rejects.toThrow('has not confirmed its model');
  expect(first.node.readiness).toMatchObject({ isReady: false, isPartlyReady: false });
  expect((await first.node.admin.describeNode(anyCall)).sicknesses).toContainEqual(
    expect.objectContaining({ cause: 'model_unconfirmed' }),
  );
  // Its vote makes the majority that refuses it.
  await begin(second, GUARDED);
  expect(await outcomeOf(first)).toContain('--accept-change wallet');

  const next = walletModel({ ...paidTwice, allow: () => true }, 1);
  await cluster.stop(second);
  for (const member of [first, second, third]) await begin(member, next);
  for (const member of cluster.nodes) expect(await outcomeOf(member)).toBeUndefined();

  // With a model that it has run before, a node needs no other one.
  for (const member of cluster.nodes) await cluster.stop(member);
  await begin(third, next);
  expect(third.node.admission.isOpen).toBe(true);
  expect(await serves(third)).toBe(false);
});

it('refuses a changed view on any node, also with an outdated record, and a joining node before it is a member', async () => {
  const { cluster, restart, outcomeOf } = await start(PLAIN);
  await cluster.stop(cluster.nodes[2]!);
  expect(await restart(0, walletModel(paid, 1))).toBeUndefined();
  expect(await restart(2, walletModel(paidTwice, 1))).toContain("index 'total' has changed");
  expect(await restart(2, walletModel(paidTwice, 2))).toBeUndefined();
  const joining = await cluster.add({}, undefined, walletModel(paid, 2));
  expect(await outcomeOf(joining)).toContain('Set its version to 3');
  expect(cluster.nodes[0]!.node.record!.members).toHaveLength(3);
});

it('while folds differ, a person has the states of the node that is asked, and segments follow the new fold', async () => {
  const { cluster, restart, pay } = await start(PLAIN);
  const storeOf = (at: number) => cluster.nodes[at]!.node.store;
  await pay(0, 2);
  const condition = JSON.stringify({ state: 'total', aggregate: 'wallet', gte: 3 });
  await storeOf(0).defineSegment({ name: 'rich', condition }, anyCall);
  const hasMembers = (count: number) => async () => {
    const [rich] = await cluster.patiently(() => storeOf(0).listSegments({ name: 'rich' }, anyCall));
    return rich?.status === 'live' && rich.count === count;
  };
  await cluster.until(hasMembers(0), 'the segment is built');
  const doubling = walletModel(paidTwice);
  await restart(1, doubling);
  await cluster.settled();
  const totals = [0, 1, 2].map(async (at) => {
    const { state } = await cluster.patiently(() =>
      storeOf(at).getPerson({ who: 'ada', ...WALLET }, anyCall),
    );
    return parseJsonBytes<{ total: number }>(state).total;
  });
  expect(await Promise.all(totals)).toEqual([2, 4, 2]);
  // A mirror that is loaded meanwhile must be loaded again afterwards.
  const otherCode = async () => (await storeOf(1).getReadableModel({}, anyCall)).otherCode;
  expect(await otherCode()).toHaveLength(1);
  await restart(0, doubling);
  await restart(2, doubling);
  await cluster.until(async () => (await otherCode())?.length === 0, 'all nodes have the same code');
  await cluster.until(hasMembers(1), 'the segment is built again');
});

it('a change from before the upgrade stops no node and stays a warning, and refusals begin with the upgrade', async () => {
  const indexed = (factor: 1 | 2) => {
    const of = GUARDED.aggregate('wallet') as ReturnType<typeof aWallet>;
    const keys =
      factor === 1
        ? ({ total }: { total: number }) => [total]
        : ({ total }: { total: number }) => [2 * total];
    return GUARDED.withAggregates([], [defineIndex({ name: 'total', version: 1, of, keys })]);
  };
  const { cluster, serves, restart, pay } = await start(indexed(1), true);
  const all = { keys: {}, limit: 10, pageToken: '', isDescending: false };
  const find = () =>
    cluster.patiently(() => cluster.nodes[0]!.node.store.find({ ...all, index: 'total' }, anyCall));
  await pay(0, 2);
  await find();
  for (const model of [customerModel, indexed(2)])
    for (const at of [0, 1]) expect(await restart(at, model)).toBeUndefined();
  await cluster.settled();
  await cluster.patiently(() => cluster.nodes[0]!.node.admin.upgrade({ checkOnly: false }, anyCall));
  await cluster.until(
    () => cluster.nodes.every(({ node }) => node.record!.model?.guards.length === 1),
    'the guard is recorded',
  );
  expect(await Promise.all(cluster.nodes.map(serves))).toEqual([true, true, true]);
  expect(await restart(2, customerModel)).toContain('--accept-change wallet');
  await find();
  const views = await Promise.all(cluster.running.map(({ node }) => node.admin.describeNode(anyCall)));
  expect(views.flatMap(({ derived }) => derived)).toContainEqual(
    expect.objectContaining({ name: 'total', isChanged: true }),
  );
});
