import { expect, onTestFinished } from 'vitest';
import { connect, customer } from '../../src/client/index.js';
import { startRealNode } from './real-node.js';
import { temporaryDirectory } from './temporary-directory.js';

/** Starts a node whose segment `low` has failed, with `ana` as a recorded member. She is also in the working `vip`. */
export async function nodeWithFailedSegment() {
  const options = {
    ephemeral: false,
    dataDir: await temporaryDirectory(),
    partitions: 1,
    httpListen: '127.0.0.1:0',
  };
  const scored = customer.extend({ stateVersion: 1, initial: { score: 0 }, events: {} });
  const ranked = customer.extend({ stateVersion: 2, initial: { rank: 0 }, events: {} });
  const before = await startRealNode({ ...options, aggregates: [scored] });
  try {
    await using client = connect(before.address);
    await client.append('ana', { type: 'tagged', data: { tag: 'vip' } });
    await client.segments.define('low', { state: 'score', lt: 1 });
    await client.segments.define('vip', { did: 'tagged' });
    await expect.poll(() => client.segments.get('low')).toMatchObject({ count: 1 });
  } finally {
    await before.stop();
  }
  const node = await startRealNode({ ...options, aggregates: [ranked] });
  onTestFinished(() => node.stop());
  return node;
}
