import { setTimeout as sleep } from 'node:timers/promises';
import { expect, it, onTestFinished, vi } from 'vitest';
import { connect } from '../../../src/client/index.js';
import type { CustomerQueries } from '../../../src/core/customer-queries.js';
import { LocalCluster } from '../../support/local-cluster.js';
import { onNodeOpened } from '../../support/opened-nodes.js';
import { startRealNode } from '../../support/real-node.js';
import { waitUntil } from '../../support/wait-until.js';

/** Longer than a client waits for a node that shows no sign of life. */
const SEARCH_MS = 2_000;
const EMAIL = 'ada@example.com';
const registered = { type: 'registered', data: { email: EMAIL } };

it('a slow search is asked once and answered, although another node is connected', async () => {
  const nodes: CustomerQueries[] = [];
  onNodeOpened(({ queries }) => nodes.push(queries));
  const first = await startRealNode({ partitions: 2 });
  onTestFinished(() => first.stop());
  const second = await startRealNode({ join: [first.gossipAddress] });
  onTestFinished(() => second.stop());
  await using client = connect({ addresses: [first.address, second.address], deadlineMs: 20_000 });
  await client.append('ada', registered);
  await waitUntil(async () => (await client.find('email', EMAIL).toArray()).length === 1);
  let searches = 0;
  for (const queries of nodes) {
    const find = queries.find.bind(queries);
    vi.spyOn(queries, 'find').mockImplementation(async (...given) => {
      searches++;
      await sleep(SEARCH_MS);
      return await find(...given);
    });
  }
  expect(await client.find('email', EMAIL).toArray()).toMatchObject([{ customerId: 'ada' }]);
  expect(searches).toBe(1);
});

it('a search does not wait for a leader that hangs once others lead', async () => {
  const cluster = await LocalCluster.start(3);
  await cluster.settled({ isLedAsPlaced: true });
  const hanging = await cluster.busiest();
  const { address } = cluster.nodes.find((node) => node !== hanging)!.process;
  await using client = connect({ address, discover: false, deadlineMs: 30_000 });
  await client.append('ada', registered);
  await client.find('email', EMAIL).toArray();
  process.kill(hanging.process.pid, 'SIGSTOP');
  try {
    // Links between nodes notice a peer that hangs only after their keepalive has timed out.
    const found = await client.find('email', EMAIL, { deadlineMs: 5_000 }).toArray();
    expect(found).toMatchObject([{ customerId: 'ada' }]);
  } finally {
    process.kill(hanging.process.pid, 'SIGCONT');
  }
});
