import { expect, it } from 'vitest';
import { MemoryStore } from '../../../src/adapters/memory/memory-store.js';
import { defineBuiltInIndex } from '../../../src/core/model/define-index.js';
import { createModel, customer } from '../../../src/core/model/index.js';
import { builtInModel } from '../../../src/core/shop/built-in-model.js';
import type { RingfoldNode } from '../../../src/service/node.js';
import { onceBuilt } from '../../support/once-built.js';
import { anyCall, openTestNode } from '../../support/open-node.js';
import { anAppend, anEvent } from '../../support/store-requests.js';

/** Has the first version of `tag`, which tells spellings apart. No version of that index is eager. */
const earlierModel = createModel(
  [customer],
  [defineBuiltInIndex({ name: 'tag', version: 1, of: customer, keys: ({ tags }) => tags })],
);

const addTag = (node: RingfoldNode, customerId: string, tag: string) =>
  node.store.append(anAppend(customerId, [anEvent('tagged', { tag })]), anyCall);

async function find(node: RingfoldNode, equals: string): Promise<string[]> {
  const request = { index: 'tag', keys: { equals }, limit: 10, pageToken: '', isDescending: false };
  return (await onceBuilt(() => node.queries.find(request, anyCall))).customers
    .map(({ customerId }) => customerId)
    .sort();
}

it('a store with an earlier version of an index builds the new one unasked', async () => {
  const options = { store: new MemoryStore(), settings: { partitions: 1 } };
  let node = await openTestNode({ ...options, model: earlierModel });
  await addTag(node, 'noel', 'VIP');
  expect(await find(node, 'vip')).toEqual([]);
  await node.close();

  node = await openTestNode({ ...options, model: builtInModel });
  const [partition] = node.partitions;
  await node.start({ client: 'localhost:1', control: 'localhost:2' });
  await expect
    .poll(() =>
      [...partition!.views.progress()]
        .filter(([{ isEager }]) => !isEager)
        .map(([{ name, version }, share]) => [name, version % 1000, share]),
    )
    .toEqual([['tag', 4, 1]]);
  expect(await find(node, 'vip')).toEqual(['noel']);
  await node.close();

  node = await openTestNode({ ...options, model: earlierModel });
  await addTag(node, 'twin', 'vip');
  expect(await find(node, 'vip')).toEqual(['twin']);
  await node.close();

  node = await openTestNode({ ...options, model: builtInModel });
  expect(await find(node, 'vip')).toEqual(['noel', 'twin']);
  await node.close();
});
