/** The upgrade replaces the built-in indexes that orders and opt-outs search, while both go on. */
import { expect, it, onTestFinished, vi } from 'vitest';
import { RingfoldError } from '../../../src/core/errors.js';
import { FEATURE_LEVEL, PREVIOUS_LEVEL } from '../../../src/core/feature-levels.js';
import { defineBuiltInIndex } from '../../../src/core/model/define-index.js';
import { customer } from '../../../src/core/model/index.js';
import { normalEmail } from '../../../src/core/model/normal-forms.js';
import { builtInModel } from '../../../src/core/shop/built-in-model.js';
import { isReady } from '../../../src/core/view-builds.js';
import { idOf } from '../../../src/partition/views/derive-step.js';
import { FORMER_VERSIONS } from '../../../src/partition/views/view-versions.js';
import { sleep } from '../../../src/ports/clock.js';
import { MemoryCluster, type MemoryNode } from '../../support/memory-cluster.js';
import { clusterAtPreviousLevel } from '../../support/previous-level.js';
import { anAppend, anEvent, anOrder } from '../../support/store-requests.js';

const CUSTOMERS = 240;
const PARTITIONS = 3;
const PAGE_DELAY_MS = 100;
/** A build takes many times as long. */
const CALL_MS_MAX = 1000;

const inUse = builtInModel.indexes.filter(({ fromLevel }) => fromLevel === undefined);
const builtIn = (name: string) => inUse.find((index) => index.name === name)!;
const oldVersions = ['email', 'order', 'payment'].map(builtIn);
/** The new version of `email` ignores dots, so an answer shows which version gave it. */
const newEmail = defineBuiltInIndex({
  name: 'email',
  version: 1,
  of: customer,
  normalize: (text) => normalEmail(text).replaceAll('.', ''),
  keys: ({ profile }) => [profile.email],
  events: ['registered', 'email-changed'],
});
const newVersions = oldVersions.map((old) => ({
  ...(old.name === 'email' ? newEmail : old),
  version: old.version + 1,
  isEager: true,
  fromLevel: FEATURE_LEVEL,
}));
const options = {
  nodes: 3,
  model: { ...builtInModel, indexes: [...inUse, ...newVersions] },
  skewMs: 365 * 86_400_000,
  settings: { partitions: PARTITIONS, heartbeatMs: 150, electionTimeoutMs: 600, feedStepEventsMax: 4 },
};

async function shopOf(cluster: MemoryCluster, customerCount = 12) {
  onTestFinished(() => cluster[Symbol.asyncDispose]());
  await cluster.settled();
  const context = () => ({ principal: 'test', deadlineMs: cluster.clock.monotonicMs() + 10_000 });
  const { store } = cluster.nodes[0]!.node;
  for (let at = 0; at < customerCount; at++) {
    const registered = anEvent('registered', { name: 'Ada', email: `a.${at}@example.com` });
    await store.append(anAppend(`buyer-${at}`, [registered, anOrder(`first-${at}`)]), context());
  }
  await sleep(cluster.clock, 3000);
  return {
    context,
    async find({ node }: MemoryNode, index: string, equals: string): Promise<string[]> {
      const request = { index, keys: { equals }, limit: 10, pageToken: '', isDescending: false };
      const page = await node.ownCalls.findReachable(request, context());
      expect(page.missing).toBeUndefined();
      return page.customers.map(({ customerId }) => customerId);
    },
    /** How many replicas store each of these views. */
    copiesOf: (views: typeof oldVersions) =>
      views.map(
        (view) =>
          cluster.running
            .flatMap(({ node }) => node.partitions)
            .filter((one) =>
              one
                .scope()
                .checkpoints()
                .keepers.some(({ id }) => id === idOf(view)),
            ).length,
      ),
  };
}

/** Slows the scans of one node, so that the others complete their builds long before it. */
function slowDown({ storage, cluster }: MemoryNode): void {
  const scan = storage.scan.bind(storage);
  vi.spyOn(storage, 'scan').mockImplementation((...given) => {
    const rows = scan(...given);
    return {
      next: (rowsMax) => sleep(cluster.clock, PAGE_DELAY_MS).then(() => rows.next(rowsMax)),
      close: () => rows.close(),
    };
  });
}

it('a crash during the change of version ends with the keys of a fresh build, and no erased one', async () => {
  const settings = { ...options.settings, tailBytesPerPartition: 4096 };
  const cluster = await clusterAtPreviousLevel(PARTITIONS, { ...options, settings });
  const { context, copiesOf } = await shopOf(cluster, 60);
  const versions = options.model.indexes.filter(({ name }) => name === 'order');
  expect(copiesOf(versions)).toEqual([9, 0]);
  const crashed = cluster.leaderOf(0)!;
  const { store, admin, queries } = cluster.nodes.find((one) => one !== crashed)!.node;
  const expected = new Map(Array.from({ length: 60 }, (_, at) => [`first-${at}`, `buyer-${at}`]));
  const retrying = <Result>(call: () => Promise<Result>): Promise<Result> =>
    call().catch(async (thrown) => {
      if (!RingfoldError.from(thrown).retryable) throw thrown;
      return await sleep(cluster.clock, 100).then(() => retrying(call));
    });
  const change = async (from: number) => {
    for (let at = from; at < from + 15; at += 3) {
      await retrying(() => store.remove({ customerId: `buyer-${at}` }, context()));
      const replacement = Buffer.from(`"redacted-${at}"`);
      await retrying(() =>
        store.redact(
          {
            customerId: `buyer-${at + 1}`,
            aggregateType: 'customer',
            revision: 1,
            path: ['orderId'],
            replacement,
          },
          context(),
        ),
      );
      await retrying(() => store.append(anAppend(`buyer-${at + 2}`, [anOrder(`later-${at}`)]), context()));
      for (const gone of [at, at + 1]) expected.delete(`first-${gone}`);
      expected.set(`redacted-${at}`, `buyer-${at + 1}`).set(`later-${at}`, `buyer-${at + 2}`);
    }
    const request = { index: 'order', keys: {}, limit: 1000, pageToken: '', isDescending: false };
    const { customers } = await retrying(() => queries.find(request, context()));
    expect(customers.map(({ key, customerId }) => [key, customerId])).toEqual([...expected].sort());
  };

  await change(0);
  slowDown(crashed);
  await admin.upgrade({ checkOnly: false }, context());
  await cluster.until(() => copiesOf(versions)[1] === 9, 'the builds have begun');
  await change(15);
  expect(copiesOf(versions)).toEqual([9, 9]);
  await cluster.crash(crashed);
  await change(30);
  await cluster.restart(crashed);
  await cluster.until(() => copiesOf(versions)[0] === 0, 'the old version is gone');
  await change(45);
  await cluster.replicasAgree();
});

it('no search waits for the new versions, which then replace the old ones everywhere', async () => {
  const cluster = await clusterAtPreviousLevel(PARTITIONS, {
    ...options,
    settings: { ...options.settings, tailBytesPerPartition: 4096 },
  });
  const { context, find, copiesOf } = await shopOf(cluster, CUSTOMERS);
  const { clock, nodes } = cluster;
  expect(copiesOf(newVersions)).toEqual([0, 0, 0]);
  expect(await find(nodes[0]!, 'email', 'a7@example.com')).toEqual([]);
  slowDown(cluster.leaderOf(0)!);

  let isLoading = true;
  let slowestMs = 0;
  const timed = async <Result>(call: Promise<Result>): Promise<Result> => {
    const beganAtMs = clock.monotonicMs();
    const result = await call;
    slowestMs = Math.max(slowestMs, clock.monotonicMs() - beganAtMs);
    return result;
  };
  const load = nodes.map(async (member, number) => {
    const { store } = member.node;
    for (let at = number; isLoading; at += nodes.length) {
      const [buyer, email] = [`buyer-${at % CUSTOMERS}`, `a.${at % CUSTOMERS}@example.com`];
      await timed(store.append(anAppend(buyer, [anOrder(`later-${at}`)]), context()));
      expect(await timed(find(member, 'order', `later-${at}`))).toEqual([buyer]);
      expect(await timed(find(member, 'email', email))).toEqual([buyer]);
      const { builds } = await store.getReadableModel({ withBuilds: true }, context());
      expect(isReady(builds!)).toBe(true);
      await sleep(clock, 100);
    }
  });
  const replacing = async () => {
    await sleep(clock, 200);
    const beganAtMs = clock.monotonicMs();
    await nodes[0]!.node.admin.upgrade({ checkOnly: false }, context());
    await cluster.until(
      () => copiesOf(oldVersions).every((count) => count === 0),
      'the old versions are gone',
    );
    expect(clock.monotonicMs() - beganAtMs).toBeGreaterThan(4 * CALL_MS_MAX);
    await sleep(clock, 1000);
  };
  await Promise.all([...load, replacing().finally(() => (isLoading = false))]);

  expect(slowestMs).toBeLessThan(CALL_MS_MAX);
  expect(copiesOf(newVersions)).toEqual([9, 9, 9]);
  for (const member of nodes) expect(await find(member, 'email', 'a7@example.com')).toEqual(['buyer-7']);
});

it('an idle cluster drops the old versions too, and a restart does not bring them back', async () => {
  const cluster = await clusterAtPreviousLevel(PARTITIONS, options);
  const { context, find, copiesOf } = await shopOf(cluster);
  expect(copiesOf(oldVersions)).toEqual([9, 9, 9]);
  const list = (pageToken: string) =>
    cluster.nodes[0]!.node.store.find(
      { index: 'email', keys: {}, limit: 1, pageToken, isDescending: false },
      context(),
    );
  const { nextPageToken } = await list('');
  await cluster.nodes[0]!.node.admin.upgrade({ checkOnly: false }, context());
  await cluster.until(() => copiesOf(oldVersions).every((count) => count === 0), 'the old versions are gone');
  await expect(list(nextPageToken)).rejects.toThrow('start again without a page token');

  // A node that has just started leads nothing, so only the leaders' refusal can tell it to use the new version.
  const member = cluster.nodes[1]!;
  await cluster.crash(member);
  await cluster.until(() => [0, 1, 2].every((one) => cluster.leaderOf(one) !== undefined), 'new leaders');
  await cluster.restart(member);
  await cluster.until(() => member.node.engine.unreadyReasons.length === 0, 'the node is ready');
  expect(await find(member, 'email', 'a7@example.com')).toEqual(['buyer-7']);
  await cluster.settled();
  await sleep(cluster.clock, 3000);
  expect(copiesOf(oldVersions)).toEqual([0, 0, 0]);
});

it('a new cluster never builds the old versions', async () => {
  const cluster = await MemoryCluster.start(options);
  const { find, copiesOf } = await shopOf(cluster);
  expect(await find(cluster.nodes[2]!, 'email', 'a7@example.com')).toEqual(['buyer-7']);
  expect(copiesOf(oldVersions)).toEqual([0, 0, 0]);
});

it('a node of the previous release, which still defines the former versions, finds right after its start', async () => {
  const former = inUse.flatMap((index) =>
    FORMER_VERSIONS.some(({ name }) => name === index.name)
      ? [
          { ...index, version: index.version - 1 },
          { ...index, fromLevel: PREVIOUS_LEVEL },
        ]
      : index,
  );
  const cluster = await MemoryCluster.start({ ...options, model: builtInModel });
  const { find } = await shopOf(cluster);
  const released = cluster.nodes[2]!;
  await cluster.stop(released);
  await cluster.until(() => [0, 1, 2].every((partition) => cluster.leaderOf(partition)), 'new leaders');
  await cluster.restart(released, { ...builtInModel, indexes: former });
  expect(await cluster.patiently(() => find(released, 'order', 'first-7'))).toEqual(['buyer-7']);
});
