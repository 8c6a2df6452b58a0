import { expect, it, onTestFinished } from 'vitest';
import { freeAddress } from '../../../bench/free-ports.js';
import { connect, connectAdmin } from '../../../src/client/index.js';
import { run } from '../../support/command-line.js';
import { startRealNode } from '../../support/real-node.js';
import { spawnRingfold } from '../../support/ringfold-process.js';
import { temporaryDirectory } from '../../support/temporary-directory.js';
import { SECRET, TestReceiver } from './test-receiver.js';

it('a forwarder posts nothing of a demo at its address, and goes on when its node is back', async () => {
  const listen = await freeAddress();
  const dataDir = await temporaryDirectory();
  const receiver = await new TestReceiver().listen();
  const tags = () => new Set(receiver.requests.map(({ type, data }) => data.event?.data.tag ?? type));
  const forwardTag = async (tag: string) => {
    await using node = await startRealNode({ listen, dataDir, ephemeral: false, partitions: 2 });
    await using client = connect(node.address);
    await client.append('ana', { type: 'tagged', data: { tag } });
    await expect.poll(tags).toContain(tag);
  };
  const words = ['forward', 'crm', '--url', receiver.url, '--from-beginning', '--address', listen];
  const forwarder = spawnRingfold(words, ['env', `RINGFOLD_WEBHOOK_SECRET=${SECRET}`]);
  onTestFinished(() => void forwarder.kill('SIGKILL'));
  let log = '';
  forwarder.stderr!.on('data', (text) => {
    log += text;
  });
  await forwardTag('before');

  const interrupt = new AbortController();
  await run(['demo'], {
    connect,
    connectAdmin,
    areFree: async () => false,
    startNode: (config) =>
      startRealNode({
        ...config,
        listen,
        controlListen: '127.0.0.1:0',
        peerListen: '127.0.0.1:0',
        gossipListen: '127.0.0.1:0',
        metricsListen: '127.0.0.1:0',
      }),
    interrupted: interrupt.signal,
    onOutput: (text) => {
      if (text.includes('The demo is ready')) interrupt.abort();
    },
  });
  expect(log).toContain("does not name this client's cluster");

  await forwardTag('after');
  expect([...tags()]).toEqual(['before', 'after']);
});
