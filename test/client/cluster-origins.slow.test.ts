import { expect, it, onTestFinished } from 'vitest';
import { freeAddress } from '../../bench/free-ports.js';
import { type ConnectOptions, connect } from '../../src/client/index.js';
import type { RunningNode, StartNodeOptions } from '../../src/embedded.js';
import { recover } from '../../src/wiring/recovery.js';
import { backUp, restoreInto } from '../support/back-up-and-restore.js';
import { silentLogger } from '../support/open-node.js';
import { startRealNode } from '../support/real-node.js';
import { temporaryDirectory } from '../support/temporary-directory.js';

const EVENT = { type: 'tagged', data: { tag: 'x' } } as const;

async function startNode(options: StartNodeOptions = {}): Promise<RunningNode> {
  const node = await startRealNode({ partitions: 1, ...options });
  onTestFinished(() => node.stop());
  return node;
}

function open(options: ConnectOptions) {
  const client = connect(options);
  onTestFinished(() => client.close());
  return client;
}

const statusAt = async ({ address }: RunningNode, id: string) => (await open({ address }).get(id)).status;

it.each([true, false])('a client with discover: %s waits for a restore of a restore', async (discover) => {
  const listen = await freeAddress();
  const original = await startNode({ listen });
  const client = open({ address: listen, discover });
  await client.append('ana', EVENT);
  const between = await startNode();
  await restoreInto(between, await backUp(original));
  await original.stop();

  const empty = await startNode({ listen });
  const appended = client.append('bo', EVENT, { deadlineMs: 60_000 });
  await restoreInto(empty, await backUp(between));
  await appended;
  expect((await client.get('ana')).status).toBe('found');
  expect(await statusAt(empty, 'bo')).toBe('found');
});

it('follows the cluster that a recovery makes of its own', async () => {
  const [listen, dataDir] = [await freeAddress(), await temporaryDirectory()];
  const first = await startNode({ listen, dataDir, ephemeral: false });
  const second = await startNode({ join: [first.gossipAddress!] });
  await statusAt(second, 'ana');
  const client = open({ address: listen, discover: false });
  await client.append('ana', EVENT);
  await first.stop();
  await second.stop();

  await recover({ dataDirectory: dataDir, acceptLoss: true, forceNewCluster: true, logger: silentLogger });
  const recovered = await startNode({ listen, dataDir, ephemeral: false });
  expect(recovered.clusterId).not.toBe(first.clusterId);
  expect((await client.get('ana')).status).toBe('found');
});
