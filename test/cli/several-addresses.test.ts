import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { freeAddress } from '../../bench/free-ports.js';
import { connectOrFailFast } from '../../src/cli/probe-port.js';
import { connect, connectAdmin } from '../../src/client/index.js';
import type { RunningNode } from '../../src/embedded.js';
import { run } from '../support/command-line.js';
import { startRealNode } from '../support/real-node.js';

const CLIENTS = { connect: connectOrFailFast(connect), connectAdmin: connectOrFailFast(connectAdmin) };

let node: RunningNode;
let down: string;

beforeAll(async () => {
  node = await startRealNode({ partitions: 1, listen: await freeAddress(2), controlListen: '' });
  down = await freeAddress(2);
});
afterAll(() => node.stop());

it('appends through the second node of --address if the first is down', async () => {
  const words = ['append', 'ana', 'tagged', '{"tag":"vip"}', '--address', `${down},${node.address}`];
  expect(await run(words, CLIENTS)).toMatchObject({ exitCode: 0, stderr: '' });
});

it('asks the second node of --control, or of --address, if the first is down', async () => {
  for (const flags of [
    ['--control', `${down},${node.controlAddress}`],
    ['--address', `${down},${node.address}`],
  ])
    expect(await run(['upgrade', '--check', ...flags], CLIENTS)).toMatchObject({ exitCode: 0, stderr: '' });
});

it('prefers a control port that answers to a silent one', async () => {
  const silent = createServer().listen(0, '127.0.0.1');
  await once(silent, 'listening');
  onTestFinished(() => void silent.close());
  const address = `127.0.0.1:${(silent.address() as AddressInfo).port},${node.controlAddress}`;
  await using admin = await CLIENTS.connectAdmin({ address, deadlineMs: 500 });
  expect((await admin.listPartitions({ deadlineMs: 5000 })).partitions).toHaveLength(1);
});

it('names each address at once if all nodes are down', async () => {
  const addresses = [down, await freeAddress()];
  const { exitCode, stderr } = await run(['get', 'ana', '--address', addresses.join(',')], CLIENTS);
  expect(exitCode).toBe(5);
  for (const address of addresses) expect(stderr).toContain(`${address}:`);
});
