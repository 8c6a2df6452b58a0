import { writeFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { expect, it } from 'vitest';
import { customer, defineAggregate, defineProjection, z } from '../../../src/core/model/index.js';
import { segmentEvents } from '../../../src/core/model/segment-events.js';
import { isPartFile } from '../../../src/tools/backup/format/manifest.js';
import { collect } from '../../support/collect.js';
import { TestCluster } from '../../support/restoring.js';
import { temporaryDirectory } from '../../support/temporary-directory.js';
import { unpackedFiles } from '../../support/unpacked-backups.js';
import { waitUntil } from '../../support/wait-until.js';

const plan = defineAggregate({
  type: 'plan',
  stateVersion: 1,
  initial: { cents: 0 },
  events: {
    invoiced: {
      schema: z.strictObject({ cents: z.int() }),
      fold: (state, { data }) => ({ cents: state.cents + data.cents }),
    },
  },
});
const sum = {
  version: 1,
  from: { aggregate: plan },
  initial: 0,
  add: (total: number, { data }: { data: { cents: number } }) => total + data.cents,
};
const shared = { ...sum, key: () => 'all', merge: (a: number, b: number) => a + b };
const projections = [
  defineProjection({ ...shared, name: 'revenue' }),
  defineProjection({ ...shared, name: 'recent', expiresAfterMs: 3_600_000 }),
  defineProjection({ ...sum, name: 'own' }),
];
const later = defineProjection({ ...shared, name: 'later' });

const start = (partitions: number, more: (typeof later)[] = []) =>
  TestCluster.start({ partitions, aggregates: [customer, plan, ...projections, ...more] });

/** Each invoice has a millisecond of its own. */
async function invoice({ client }: TestCluster, customerId: string, ...amounts: number[]): Promise<void> {
  for (const cents of amounts) {
    await client.for(plan).append(customerId, { type: 'invoiced', data: { cents } });
    const nowMs = Date.now();
    await waitUntil(() => Date.now() > nowMs);
  }
}

async function totalOf({ client }: TestCluster, name: string): Promise<number> {
  const totals = await collect(client.for<number>(name).list());
  return totals.reduce((all, { value }) => all + value, 0);
}
const totalsOf = (cluster: TestCluster) => Promise.all(projections.map(({ name }) => totalOf(cluster, name)));

async function removeAndRestore(cluster: TestCluster, backup: string): Promise<void> {
  await cluster.client.remove('ada');
  expect(await cluster.restore(backup, '--customer', 'ada')).not.toContain('twice');
}

it('a restored customer has its times and past states', async () => {
  const cluster = await start(1);
  const plans = cluster.client.for(plan);
  await invoice(cluster, 'ada', 1, 10, 100);
  const timesOf = async () => (await collect(plans.read('ada'))).map(({ recordedAt }) => recordedAt);
  const times = await timesOf();
  await removeAndRestore(cluster, await cluster.backUp());
  expect(await timesOf()).toEqual(times);
  const states = await Promise.all(times.map((atTime) => plans.get('ada', { atTime })));
  expect(states).toMatchObject([1, 11, 111].map((cents) => ({ state: { cents } })));
});

it('totals have each event once, across a split and further removals, from old and new backups', async () => {
  const cluster = await start(1);
  await invoice(cluster, 'ada', 1, 10);
  const first = await cluster.backUp();
  await cluster.client.remove('ada');
  await cluster.split(0);
  await cluster.restore(first, '--customer', 'ada');
  expect(await totalsOf(cluster)).toEqual([11, 11, 11]);
  await invoice(cluster, 'ada', 100);
  const second = await cluster.backUp();
  await removeAndRestore(cluster, first);
  expect(await totalsOf(cluster)).toEqual([111, 111, 11]);
  await removeAndRestore(cluster, second);
  expect(await totalsOf(cluster)).toEqual([111, 111, 111]);
  await cluster.restore(second, '--customer', 'ada');
  expect(await totalsOf(cluster)).toEqual([111, 111, 111]);

  const other = await start(2);
  await other.restore(second, '--customer', 'ada');
  await removeAndRestore(other, first);
  expect(await totalsOf(other)).toEqual([111, 111, 11]);
});

it.each(['before', 'after'])(
  'totals have each event once in a cluster from a backup %s the removal',
  async (when) => {
    const [source, target] = await Promise.all([start(2), start(3, [later])]);
    await invoice(source, 'ada', 1, 10);
    expect(await totalsOf(source)).toEqual([11, 11, 11]);
    const early = await source.backUp();
    await invoice(source, 'ada', 100);
    const complete = await source.backUp();
    await source.client.remove('ada');
    const removals = join(await temporaryDirectory(), 'removals.jsonl');
    await writeFile(removals, (await source.run(['removals'])).stdout);

    await target.restore(when === 'before' ? early : await source.backUp(), '--removals', removals);
    expect(await totalOf(target, 'revenue')).toBe(when === 'before' ? 11 : 111);
    expect(await totalOf(target, 'later')).toBe(0);
    expect(await target.restore(complete, '--customer', 'ada')).not.toContain('twice');
    expect([...(await totalsOf(target)), await totalOf(target, 'later')]).toEqual([111, 111, 111, 111]);
  },
);

it.each([
  ['before its events', 0],
  ['among its events', 1],
  ['after its removal', 2],
])('totals from a backup %s have each event of a restored customer once', async (_, moment) => {
  const [source, target] = await Promise.all([start(1), start(2)]);
  let earlier = '';
  const backUpAt = async (now: number) => {
    await totalsOf(source);
    if (now === moment) earlier = await source.backUp();
  };
  await invoice(source, 'bob', 1000);
  await backUpAt(0);
  await invoice(source, 'ada', 1);
  await backUpAt(1);
  await invoice(source, 'ada', 10);
  const complete = await source.backUp();
  await source.client.remove('ada');
  await backUpAt(2);
  await source.restore(complete, '--customer', 'ada');
  const until = new Date().toISOString();
  await invoice(source, 'bob', 0, 5000);
  await target.restore(await source.backUp({ since: earlier }), '--until', until);
  expect(await totalsOf(target)).toEqual([1011, 1011, 1011]);
});

it.each(['before', 'after'])(
  'a projection that is built again %s a whole restore counts a restored customer',
  async (when) => {
    const startAt = (dataDir: string, version: number) =>
      TestCluster.start({
        dataDir,
        ephemeral: false,
        partitions: 1,
        aggregates: [customer, plan, defineProjection({ ...shared, name: 'revenue', version })],
      });
    const rebuilt = async (cluster: TestCluster, dataDir: string) => {
      await cluster.destroy();
      const raised = await startAt(dataDir, 2);
      const isDropped = async () => {
        const files = await unpackedFiles(await raised.backUp());
        // In the parts, only the tombstone still names it. The manifest has it among the recorded definitions.
        const parts = [...files].flatMap(([path, text]) => (isPartFile(basename(path)) ? text : []));
        return parts.join().match(/projection\/revenue\/1/g)?.length === 1;
      };
      await waitUntil(isDropped, 'the end of the first build');
      await raised.destroy();
      const again = await startAt(dataDir, 1);
      expect(await totalOf(again, 'revenue')).toBe(1000);
      return again;
    };
    const [sourceDir, targetDir] = await Promise.all([temporaryDirectory(), temporaryDirectory()]);
    let [source, target] = await Promise.all([startAt(sourceDir, 1), startAt(targetDir, 1)]);
    await invoice(source, 'bob', 1000);
    await invoice(source, 'ada', 1, 10);
    const complete = await source.backUp();
    await source.client.remove('ada');
    if (when === 'before') source = await rebuilt(source, sourceDir);
    await target.restore(await source.backUp());
    if (when === 'after') target = await rebuilt(target, targetDir);
    await target.restore(complete, '--customer', 'ada');
    expect(await totalOf(target, 'revenue')).toBe(1011);
  },
);

it('a restored customer keeps its times through an export and an import', async () => {
  const [source, target] = await Promise.all([start(1), start(1)]);
  await invoice(source, 'ada', 1, 10, 100);
  await removeAndRestore(source, await source.backUp());
  const file = join(await temporaryDirectory(), 'export.jsonl');
  expect(await source.run(['export', '--output', file])).toMatchObject({ exitCode: 0 });
  expect(await target.run(['import', file])).toMatchObject({ exitCode: 0 });
  const eventsOf = ({ client }: TestCluster) => collect(client.for(plan).read('ada'));
  expect(await eventsOf(target)).toEqual(await eventsOf(source));
});

it('a consumer gets each event with its first id, and writes once for it', async () => {
  const cluster = await start(1);
  const plans = cluster.client.for(plan);
  const ids = new Map<number, Set<string>>();
  const consume = () =>
    plans.consume('books', { from: 'beginning' }, ({ customerId, data }, { id }) => {
      if (customerId !== 'ada') return;
      ids.set(data.cents, (ids.get(data.cents) ?? new Set<string>()).add(id));
      return { append: [{ customerId: 'books', events: { type: 'invoiced', data } }] };
    });
  const booked = async () => (await collect(plans.read('books'))).map(({ data }) => data.cents);
  const consumer = consume();
  await invoice(cluster, 'ada', 1, 10);
  await expect.poll(booked).toEqual([1, 10]);
  await consumer.close();
  await invoice(cluster, 'ada', 100);
  await removeAndRestore(cluster, await cluster.backUp());
  await removeAndRestore(cluster, await cluster.backUp());
  await invoice(cluster, 'ada', 1000);
  consume();
  await waitUntil(async () => (await booked()).includes(1000), 'the last invoice');
  expect(await booked()).toEqual([1, 10, 100, 1000]);
  expect([...ids.values()].map(({ size }) => size)).toEqual([1, 1, 1, 1]);
});

it('a restored customer enters a segment only as a backfill', async () => {
  const cluster = await start(1);
  const { client } = cluster;
  await client.append('ada', { type: 'tagged', data: { tag: 'vip' } });
  const backup = await cluster.backUp();
  await client.remove('ada');
  await client.segments.define('vip', { state: 'tags', contains: 'vip' });
  expect(await collect(client.segments.members('vip'))).toEqual([]);
  const changes: string[] = [];
  const eventTypes = ['entered', 'backfill-entered'] as const;
  client
    .for(segmentEvents)
    .consume('changes', { from: 'beginning', eventTypes }, ({ type }) => void changes.push(type));
  await cluster.restore(backup, '--customer', 'ada');
  await waitUntil(() => changes.length > 0, 'a change of membership');
  expect(changes).toEqual(['backfill-entered']);
});
