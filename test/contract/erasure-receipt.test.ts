import { describe, expect, it, onTestFinished } from 'vitest';
import { customerHash } from '../../src/core/hash.js';
import { anyCall } from '../support/open-node.js';
import { anAppend, anOrder, aRemove } from '../support/store-requests.js';
import { openNode } from './engine.js';

describe('waiting for an erasure', () => {
  it('says that it is under way, hurries it, and confirms it for many customers at once', async () => {
    const node = await openNode();
    onTestFinished(() => node.close());
    await node.start({ client: '127.0.0.1:1', control: '127.0.0.1:2' });
    const ids = Array.from({ length: 20_000 }, (_, at) => `c-${at}`);
    const report = (waitMs: number) =>
      node.store.awaitErasure({ customerHashes: ids.map((id) => customerHash('', id)), waitMs }, anyCall);
    for (const id of ids.slice(-20)) {
      await node.store.append(anAppend(id, [anOrder('1')]), anyCall);
      await node.store.remove(aRemove(id), anyCall);
    }

    expect(await report(0)).toMatchObject({
      isComplete: false,
      nodes: [{ nodeId: node.nodeId, obstacle: expect.stringContaining('is still clearing its files') }],
    });
    // A regular round would come after 30 seconds.
    expect(await report(10_000)).toMatchObject({ isComplete: true, nodes: [{ obstacle: '' }] });
  });
});
