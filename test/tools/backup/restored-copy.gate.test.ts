import { cp, rename } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { connect } from '../../../src/client/index.js';
import type { Client } from '../../../src/client/types.js';
import { startNode } from '../../../src/embedded.js';
import { temporaryDirectory } from '../../support/temporary-directory.js';

const tag = (name: string) => ({ type: 'tagged', data: { tag: name } });

/** What a program remembers of a store between its runs. */
async function remembered(client: Client) {
  const subscription = client.subscribe({ from: 'beginning' });
  const tags: unknown[] = [];
  let checkpoint = '';
  for await (const item of subscription) {
    ({ checkpoint } = item);
    if (item.kind === 'caughtUp') break;
    if (item.kind === 'event') tags.push(item.event.data);
  }
  const state = await client.get('ana');
  if (state.status !== 'found') throw new Error(`ana is ${state.status}`);
  return { checkpoint, state, tags };
}

async function firstItem(client: Client, checkpoint: string) {
  for await (const item of client.subscribe({ from: { checkpoint }, deadlineMs: 10_000 })) return item;
  return undefined;
}

describe('a store that is put back from an older copy', () => {
  it('is noticed by what remembers the time after, also when it has grown past that', async () => {
    const directory = await temporaryDirectory();
    const dataDir = join(directory, 'store');
    const open = async () => {
      const node = await startNode({ dataDir, partitions: 2, listen: '127.0.0.1:0', logLevel: 'error' });
      const client = connect(node.address);
      return { client, close: () => client.close().then(() => node.stop()) };
    };

    let { client, close } = await open();
    await client.append('ana', tag('t1'));
    const atCopy = await remembered(client);
    await close();
    await cp(dataDir, join(directory, 'copy'), { recursive: true });

    ({ client, close } = await open());
    await client.append('ana', tag('t2'));
    const afterCopy = await remembered(client);
    expect(await client.get('ana', { notModifiedSince: afterCopy.state })).toMatchObject({
      status: 'not_modified',
    });
    await close();
    await rename(dataDir, join(directory, 'lost'));
    await rename(join(directory, 'copy'), dataDir);

    ({ client, close } = await open());
    try {
      for (const name of ['t3', 't4']) {
        // The second time the state has the revision that it had after the copy.
        await expect(firstItem(client, afterCopy.checkpoint)).rejects.toMatchObject({
          code: 'INVALID_CHECKPOINT',
        });
        const { sessionToken } = afterCopy.state;
        await expect(client.get('ana', { sessionToken })).rejects.toMatchObject({
          code: 'INVALID_SESSION_TOKEN',
        });
        await client.append('ana', tag(name));
        expect(await client.get('ana', { notModifiedSince: afterCopy.state })).toMatchObject({
          status: 'found',
        });
      }
      // What is as old as the copy goes on.
      expect(await firstItem(client, atCopy.checkpoint)).toMatchObject({ event: { data: { tag: 't3' } } });
      expect(await client.get('ana', { sessionToken: atCopy.state.sessionToken })).toMatchObject({
        state: { tags: ['t1', 't3', 't4'] },
      });
    } finally {
      await close();
    }
  });
});
