import { cp, rm } from 'node:fs/promises';
import { expect, it } from 'vitest';
import { findingsOf } from '../../../../src/cli/status/findings.js';
import { LocalCluster, type LocalNode } from '../../../support/local-cluster.js';
import { succeed } from '../../../support/ringfold-process.js';
import { waitUntil } from '../../../support/wait-until.js';

const CUSTOMERS = Array.from({ length: 30 }, (_, at) => `customer-${at}`);
const EVENT = { type: 'tagged', data: { tag: 'x' } } as const;

/** Returns three stopped nodes. Only A has the appends and the removal, because B was down and C's directory is put back. */
async function revertOneOfThree() {
  const cluster = await LocalCluster.start(3, { partitionCount: 4 });
  const [a, b, c] = cluster.nodes as [LocalNode, LocalNode, LocalNode];
  await a.client.append('gone', EVENT);
  await cluster.settled({ isQuiet: true });
  await c.kill('SIGTERM');
  const copy = `${c.directory}-copy`;
  await cp(c.directory, copy, { recursive: true });
  await c.restart();
  await cluster.settled();
  await b.kill('SIGTERM');
  for (const id of CUSTOMERS) await a.client.append(id, EVENT);
  await a.client.remove('gone');
  await Promise.all([a.kill('SIGKILL'), c.kill('SIGKILL')]);
  await rm(c.directory, { recursive: true });
  await cp(copy, c.directory, { recursive: true });
  return { cluster, a, b, c };
}

async function untilBlocked(cluster: LocalCluster, old: LocalNode): Promise<void> {
  await waitUntil(async () => {
    const findings = findingsOf(await cluster.status(old));
    return findings.some(({ kind, nodeIds }) => kind === 'old_copies_block' && nodeIds?.includes(old.nodeId));
  }, 'status names the old copy');
}

async function expectAllThere({ client }: LocalNode): Promise<void> {
  for (const id of CUSTOMERS) expect((await client.get(id)).status).toBe('found');
  expect((await client.get('gone')).status).toBe('removed');
}

it('a node on an old copy answers nothing until the node with the acknowledged writes is back', async () => {
  const { cluster, a, b, c } = await revertOneOfThree();
  await Promise.all([b.restart(), c.restart()]);
  await untilBlocked(cluster, c);
  expect(await c.metric('ringfold_node_sick')).toBeGreaterThan(0);
  const asked = [b, c].flatMap(({ client }) => [
    client.get('gone', { deadlineMs: 3000 }),
    client.append('late', EVENT, { deadlineMs: 3000 }),
  ]);
  expect((await Promise.allSettled(asked)).map(({ status }) => status)).toEqual(asked.map(() => 'rejected'));

  await a.restart();
  await cluster.settled();
  for (const node of cluster.nodes) await expectAllThere(node);
});

it('the directory of an old copy can still become a new cluster', async () => {
  const { cluster, b, c } = await revertOneOfThree();
  await Promise.all([b.restart(), c.restart()]);
  await untilBlocked(cluster, c);
  await Promise.all([b.kill('SIGTERM'), c.kill('SIGTERM'), c.disconnect()]);

  await succeed(['recover', '--data-dir', c.directory, '--force-new-cluster', '--accept-loss']);
  await c.start();
  expect((await c.client.get('gone')).status).toBe('found');
  await c.client.append('late', EVENT);
  expect(findingsOf(await cluster.status(c)).filter(({ severity }) => severity === 'problem')).toEqual([]);
});
