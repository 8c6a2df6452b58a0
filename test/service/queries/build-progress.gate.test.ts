import { expect, it, onTestFinished, vi } from 'vitest';
import { askMembers } from '../../../src/cli/status/cluster-status.js';
import { findingsOf } from '../../../src/cli/status/findings.js';
import type { RingfoldError } from '../../../src/core/errors.js';
import { builtInModel } from '../../../src/core/shop/built-in-model.js';
import { isReady } from '../../../src/core/view-builds.js';
import { sleep } from '../../../src/ports/clock.js';
import { MemoryCluster } from '../../support/memory-cluster.js';
import { anyCall } from '../../support/open-node.js';
import { anAppend, anEvent } from '../../support/store-requests.js';

const PARTITIONS = 3;

/** Three nodes that lead a partition each. `slowDown` delays each page that the second node scans. */
async function shop() {
  const settings = {
    partitions: PARTITIONS,
    heartbeatMs: 150,
    electionTimeoutMs: 600,
    tailBytesPerPartition: 1,
    feedStepEventsMax: 4,
  };
  const cluster = await MemoryCluster.start({ nodes: 3, model: builtInModel, settings });
  onTestFinished(() => cluster[Symbol.asyncDispose]());
  await cluster.until(
    () => new Set([0, 1, 2].map((one) => cluster.leaderOf(one)?.id ?? cluster.nodes[0]!.id)).size === 3,
    'balanced leaders',
  );
  await cluster.settled();
  const { store, admin } = cluster.nodes[0]!.node;
  for (let at = 0; at < 300; at++)
    await store.append(anAppend(`guest-${at}`, [anEvent('tagged', { tag: 'vip' })]), anyCall);
  const builds = async () => (await store.getReadableModel({ withBuilds: true }, anyCall)).builds;
  const search = (index: string) =>
    store.find({ index, keys: { equals: 'vip' }, limit: 1, pageToken: '', isDescending: false }, anyCall);
  await cluster.patiently(() => search('email'));
  await sleep(cluster.clock, 3000);
  return {
    cluster,
    store,
    builds,
    search,
    refusal: (index: string) =>
      search(index).then(
        () => undefined,
        (error: RingfoldError) => error.message,
      ),
    slowDown(delayMs: number) {
      const { storage } = cluster.nodes[1]!;
      const scan = storage.scan.bind(storage);
      vi.spyOn(storage, 'scan').mockImplementation((...given) => {
        const rows = scan(...given);
        return {
          next: (rowsMax) => sleep(cluster.clock, delayMs).then(() => rows.next(rowsMax)),
          close: () => rows.close(),
        };
      });
    },
    async findings() {
      const view = await admin.describeCluster();
      const members = await askMembers(view.members, ({ nodeId }) => admin.describeNode(anyCall, nodeId));
      return findingsOf({ ...view, members }).filter(({ kind }) => kind === 'derived_being_built');
    },
  };
}

it('refusals, status and the search count finished partitions, and estimate the time left', async () => {
  const { cluster, store, refusal, findings, slowDown } = await shop();
  slowDown(600);
  await refusal('tag');
  await refusal('tag');
  const [finding] = await findings();
  const estimatedAtMs = cluster.clock.monotonicMs();
  expect(finding!.message).toMatch(/^index 'tag' is being built: [67]\d %, about \d+ s left$/);
  const { buildProgress } = await store.search({ text: 'vip' }, anyCall);
  expect(buildProgress).toMatch(/^\d\d %/);

  const percents: number[] = [];
  for (let message = await refusal('tag'); message !== undefined; message = await refusal('tag')) {
    expect(message).toMatch(/^index 'tag' is still being built \(\d\d %, about \d+ s left\); try again$/);
    percents.push(Number(/\d+/.exec(message)));
  }
  expect(percents[0]).toBeGreaterThan(66);
  expect(percents.at(-1)).toBeGreaterThan(90);
  expect(percents).toEqual(percents.toSorted());
  const ratio = finding!.build!.leftMs! / (cluster.clock.monotonicMs() - estimatedAtMs);
  expect(ratio).toBeGreaterThan(0.4);
  expect(ratio).toBeLessThan(2.5);
});

it('a caller with a short deadline learns of the build in time', async () => {
  const { cluster, store, slowDown } = await shop();
  slowDown(5000);
  const deadlineMs = cluster.clock.monotonicMs() + 1000;
  const request = { index: 'tag', keys: { equals: 'vip' }, limit: 1, pageToken: '', isDescending: false };
  await expect(store.find(request, { ...anyCall, deadlineMs })).rejects.toThrow('is still being built');
  expect(cluster.clock.monotonicMs()).toBeLessThan(deadlineMs);
});

it('a built index that lags is catching up, and the store is not ready meanwhile', async () => {
  const { store, builds, refusal, findings, slowDown } = await shop();
  expect(await builds()).toEqual({ isComplete: true, builds: [] });
  slowDown(5000);
  for (let at = 0; at < 30; at++)
    await store.append(
      anAppend(`new-${at}`, [anEvent('registered', { email: `${at}@example.com` })]),
      anyCall,
    );
  const message = await refusal('email');
  expect(message).toBe("index 'email' is still being built (catching up with the latest events); try again");
  expect(isReady((await builds())!)).toBe(false);
  expect((await findings()).map((one) => one.message)).toEqual([
    "indexes 'email', 'order', 'payment' and 'phone' are catching up with the latest events",
  ]);
});

it('a store is not ready while a leader does not answer', async () => {
  const { cluster, builds } = await shop();
  cluster.network.intercept = (_, call) => {
    if ('method' in call && call.method === 'ViewBuilds') throw new Error('the link is down');
    return undefined;
  };
  expect(isReady((await builds())!)).toBe(false);
});
