import { readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import type { Client } from '../../../src/client/index.js';
import { filesHolding } from '../../support/leveldb-files.js';
import { LocalCluster, type LocalNode } from '../../support/local-cluster.js';
import { runRingfold } from '../../support/ringfold-process.js';
import { changeRecord, latestRecords } from '../../support/segment-files.js';
import { waitUntil } from '../../support/wait-until.js';

const ERASE_WITHIN_MS = 10_000;
const SEGMENT_NAME = /^write-ahead-[01]$/;

const storeOf = (node: LocalNode) => join(node.directory, 'store');
const tag = (client: Client, customerId: string, tag: string) =>
  client.append(customerId, { type: 'tagged', data: { tag } });

async function tagsOf(client: Client, customerId: string): Promise<unknown[]> {
  const tags: unknown[] = [];
  for await (const { data } of client.read(customerId)) tags.push((data as { tag: string }).tag);
  return tags;
}

/** A node that was killed after one append for each of these customers. */
async function killedAfter(customerIds: readonly string[]): Promise<LocalNode> {
  const [node] = (await LocalCluster.start(1)).nodes as [LocalNode];
  await waitUntil(async () => (await latestRecords(storeOf(node))).length > 0, 'the log begins');
  for (const customerId of customerIds) await tag(node.client, customerId, `tag-of-${customerId}`);
  await node.kill();
  return node;
}

describe('a node that is killed', () => {
  it('serves the appends that only its log has, after it has filled both segments', async () => {
    const node = await killedAfter([]);
    await node.restart();
    const padding = 'x'.repeat(100_000);
    const customerIds = Array.from({ length: 400 }, (_, at) => `customer-${at}`);
    const results = await node.client.appendMany(
      customerIds.map((customerId) => ({
        customerId,
        aggregate: 'activity',
        events: [{ type: 'seen', data: { padding, customerId } }],
      })),
      { deadlineMs: 120_000 },
    );
    expect(results.filter(({ ok }) => !ok)).toEqual([]);
    await tag(node.client, 'ada', 'the-last-one');
    await node.kill();
    expect(await filesHolding(storeOf(node), ['the-last-one'])).toEqual([
      expect.stringMatching(SEGMENT_NAME),
    ]);

    await node.restart();
    expect(await tagsOf(node.client, 'ada')).toEqual(['the-last-one']);
    for (const customerId of customerIds) {
      const lookup = await node.client.get(customerId, { aggregate: 'activity' });
      expect(lookup, customerId).toMatchObject({ revision: 0n });
    }
  });

  it('refuses a log with a damaged record, and `recover` keeps the records around it', async () => {
    const node = await killedAfter(['ada', 'bob', 'cy']);
    const records = await latestRecords(storeOf(node));
    const at = (await readFile(records[0]!.path)).indexOf('tag-of-bob');
    await changeRecord(records.findLast(({ position }) => position <= at)!, (record) =>
      record.fill(0, 40, 60),
    );
    await expect(node.restart()).rejects.toThrow(
      /record \d+ of the write-ahead log is damaged.*ringfold recover/s,
    );

    const recover = (...more: string[]) =>
      runRingfold('recover', '--data-dir', node.directory, '--json', ...more);
    const report = await recover();
    expect([report.exitCode, JSON.parse(report.stdout).lost.batches]).toEqual([6, 1]);
    expect((await recover('--accept-loss')).exitCode).toBe(0);
    await node.restart();
    await tag(node.client, 'cy', 'again');
    expect(await Promise.all(['ada', 'bob', 'cy'].map((id) => tagsOf(node.client, id)))).toEqual([
      ['tag-of-ada'],
      [],
      ['tag-of-cy', 'again'],
    ]);
  });

  it('refuses a store whose log was deleted', async () => {
    const node = await killedAfter(['ada']);
    await rm((await latestRecords(storeOf(node)))[0]!.path);
    await expect(node.restart()).rejects.toThrow(/of the write-ahead log is missing/);
  });
});

it('the last node of a cluster becomes a new cluster with the entries in its log', async () => {
  const cluster = await LocalCluster.start(3);
  const [node] = cluster.nodes as [LocalNode];
  const customerIds = Array.from({ length: 20 }, (_, at) => `customer-${at}`);
  await Promise.all(customerIds.map((customerId) => tag(node.client, customerId, 'before')));
  await cluster.settled({ isQuiet: true });
  // With one node gone, each majority includes this one.
  await cluster.nodes[2]!.kill();
  await Promise.all(customerIds.map((customerId) => tag(node.client, customerId, 'after')));
  await cluster.killAll();

  const forced = ['--force-new-cluster', '--accept-loss'];
  expect((await runRingfold('recover', '--data-dir', node.directory, ...forced)).exitCode).toBe(0);
  await node.disconnect();
  await node.start();
  for (const customerId of customerIds)
    expect(await tagsOf(node.client, customerId)).toEqual(['before', 'after']);
});

it.each([1, 3])('a removed customer leaves all files of %i idle nodes in time', async (count) => {
  const cluster = await LocalCluster.start(count, { args: ['--erase-within-ms', String(ERASE_WITHIN_MS)] });
  const { client } = cluster.nodes[0]!;
  const secrets = ['marked-customer', 'marked-event'];
  const holding = async () =>
    (await Promise.all(cluster.nodes.map((node) => filesHolding(storeOf(node), secrets)))).flat();
  await tag(client, 'bob', 'stays');
  await tag(client, 'marked-customer', 'marked-event');
  await client.get('marked-customer');
  expect(await holding()).toContainEqual(expect.stringMatching(SEGMENT_NAME));

  await client.remove('marked-customer');
  await waitUntil(async () => (await holding()).length === 0, 'no file has the customer', ERASE_WITHIN_MS);
  expect(await tagsOf(client, 'bob')).toEqual(['stays']);
});
