import { expect, it } from 'vitest';
import { MemoryStore } from '../../../src/adapters/memory/memory-store.js';
import { createModel, customer } from '../../../src/core/model/index.js';
import { builtInModel } from '../../../src/core/shop/built-in-model.js';
import type { RingfoldNode } from '../../../src/service/node.js';
import { onceBuilt } from '../../support/once-built.js';
import { anyCall, openTestNode } from '../../support/open-node.js';
import { anAppend, anEvent } from '../../support/store-requests.js';

const earlierModel = createModel(
  [customer],
  builtInModel.indexes.flatMap(({ retiredAtLevel, ...index }) =>
    retiredAtLevel === undefined ? [] : [index],
  ),
);

const register = (node: RingfoldNode, customerId: string, email: string) =>
  node.store.append(anAppend(customerId, [anEvent('registered', { email })]), anyCall);

async function find(node: RingfoldNode, equals: string): Promise<string[]> {
  const request = { index: 'email', keys: { equals }, limit: 10, pageToken: '', isDescending: false };
  return (await onceBuilt(() => node.queries.find(request, anyCall))).customers
    .map(({ customerId }) => customerId)
    .sort();
}

it('a store with an earlier version of an index builds the new one unasked', async () => {
  const options = { store: new MemoryStore(), settings: { partitions: 1 } };
  let node = await openTestNode({ ...options, model: earlierModel });
  await register(node, 'noel', 'noe\u0308l@example.com');
  expect(await find(node, 'no\u00ebl@example.com')).toEqual([]);
  await node.close();

  node = await openTestNode({ ...options, model: builtInModel });
  const [partition] = node.partitions;
  await node.start({ client: 'localhost:1', control: 'localhost:2' });
  await expect
    .poll(() =>
      [...partition!.views.progress()].map(([{ name, version }, share]) => [name, version % 1000, share]),
    )
    .toEqual([['email', 2, 1]]);
  expect(await find(node, 'no\u00ebl@example.com')).toEqual(['noel']);
  await node.close();

  node = await openTestNode({ ...options, model: earlierModel });
  await register(node, 'twin', 'no\u00ebl@example.com');
  expect(await find(node, 'no\u00ebl@example.com')).toEqual(['twin']);
  await node.close();

  node = await openTestNode({ ...options, model: builtInModel });
  expect(await find(node, 'no\u00ebl@example.com')).toEqual(['noel', 'twin']);
  await node.close();
});
