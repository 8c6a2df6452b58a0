import { expect, onTestFinished, test } from 'vitest';
import { connect } from '../../../../src/client/index.js';
import { LocalCluster } from '../../../support/local-cluster.js';
import { repeatUntil } from '../../../support/wait-until.js';

const LOAD_MS_MIN = 60_000;
const CUSTOMERS = Array.from({ length: 4000 }, (_, at) => `customer-${at}`);

test('a minute of bulk calls causes no election, and tracking, an index and a segment advance', async () => {
  const args = ['--tracking-listen', '127.0.0.1:0'];
  const cluster = await LocalCluster.start(3, { partitionCount: 8, args });
  await cluster.settled({ isLedAsPlaced: true });
  const { process: first, admin } = cluster.nodes[0]!;
  const client = connect({ address: first.address, deadlineMs: LOAD_MS_MIN });
  onTestFinished(() => client.close());
  const { key: writeKey } = await admin.writeKeys.create('shop', { rate: 1_000_000 });
  const elections = () => Promise.all(cluster.nodes.map((node) => node.metric('ringfold_elections_total')));

  const appendToAll = async (eventOf: (customerId: string) => { type: string; data: object }) => {
    const appends = CUSTOMERS.map((customerId) => ({ customerId, events: eventOf(customerId) }));
    expect((await client.appendMany(appends)).filter(({ ok }) => !ok)).toEqual([]);
  };
  /** Sends 2,000 page views of 500 new users, without a retry. */
  const track = async (round: number) => {
    const batch = Array.from({ length: 2000 }, (_, at) => ({
      type: 'page',
      userId: `user-${round}-${at % 500}`,
      anonymousId: `device-${round}-${at % 500}`,
      messageId: `${round}-${at}`,
    }));
    const body = JSON.stringify({ writeKey, batch });
    const answer = await fetch(`${first.trackingUrl}/v1/batch`, { method: 'POST', body });
    expect(answer.status, await answer.text()).toBe(200);
  };
  const bulkCalls = {
    appendMany: (round: number) =>
      appendToAll(() => ({ type: 'tagged', data: { tag: `round-${round % 8}` } })),
    getMany: async () => expect(await client.getMany(CUSTOMERS)).toHaveLength(CUSTOMERS.length),
    track,
  };

  const electionsBefore = await elections();
  await appendToAll((id) => ({ type: 'registered', data: { email: `${id}@example.com` } }));
  const endMs = performance.now() + LOAD_MS_MIN;
  const durationsMs: Record<string, number[]> = {};
  const timed = async (name: string, call: () => Promise<unknown>) => {
    const startMs = performance.now();
    await call();
    durationsMs[name] = [...(durationsMs[name] ?? []), Math.round(performance.now() - startMs)];
  };
  let round = 0;
  for (; performance.now() < endMs; round++)
    for (const [name, call] of Object.entries(bulkCalls)) await timed(name, () => call(round));

  let isDone = false;
  const load = [bulkCalls.appendMany, bulkCalls.getMany].map(async (call) => {
    while (!isDone) await call(round++);
  });
  const build = async () => {
    await timed('index', async () =>
      expect(await client.find('email', 'customer-7@example.com').toArray()).toHaveLength(1),
    );
    await client.segments.define('early', { state: 'tags', contains: 'round-0' });
    // The load changes customers faster than they are evaluated, so the build only advances slowly.
    const hasAdvanced = async () => (await client.segments.get('early')).builtPercent > 0;
    await timed('segment', () => repeatUntil(hasAdvanced, 'the build has advanced'));
  };
  await Promise.all([...load, build().finally(() => (isDone = true))]);

  console.log('durations in ms:', JSON.stringify(durationsMs));
  expect(await elections()).toEqual(electionsBefore);
  for (const node of cluster.nodes) expect(node.process.log()).not.toContain('this node is sick');
});
