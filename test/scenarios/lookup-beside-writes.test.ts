import { describe, expect, test } from 'vitest';
import { decodeSessionToken } from '../../src/codec/session-token.js';
import { anyCall } from '../support/open-node.js';
import { aGet, aWrite, stateOf, valuesOf } from '../support/store-requests.js';
import { openTestStorage, type StoreWithLog } from '../support/test-storage.js';
import { Cluster } from './support/cluster.js';
import { placeOrders, register } from './support/customers.js';
import { nodesByRole } from './support/steps.js';
import type { StoryNode } from './support/story-node.js';

const WRITES: Record<string, (at: StoryNode) => Promise<{ sessionToken: string }>> = {
  'an append': (at) => placeOrders(at, 'ada', 'first'),
  'a value': ({ node }) => node.store.write(aWrite('ada', [{ name: 'cart', value: 1 }]), anyCall),
  'a removal': ({ node }) => node.store.remove({ customerId: 'ada' }, anyCall),
};

async function start(confirmEveryRead: boolean) {
  const cluster = new Cluster({ settings: { confirmEveryRead } });
  await cluster.start('a', 'b', 'c');
  const [leader] = await nodesByRole(cluster);
  for (const id of ['ada', 'bob']) await cluster.run(register(leader, id, `${id}@example.com`));
  return { cluster, leader };
}

async function lookUp({ node }: StoryNode, customerId: string) {
  const [{ state }, values] = await Promise.all([
    stateOf(node.store, customerId),
    valuesOf(node.store, customerId),
  ]);
  return { state, values };
}

describe.each([false, true])('with confirmEveryRead %s', (confirmEveryRead) => {
  test.each(Object.entries(WRITES))('only its own customer waits for the rows of %s', async (_, write) => {
    const { cluster, leader } = await start(confirmEveryRead);
    const [ada, bob] = await cluster.run(Promise.all([lookUp(leader, 'ada'), lookUp(leader, 'bob')]));
    const written = await cluster.run(write(leader));
    const rows = leader.disk.holdWrites();

    const beforeBatch = lookUp(leader, 'ada');
    await cluster.until('the rows are on their way to the disk', () => rows.hasCaught);
    const amidBatch = lookUp(leader, 'ada');
    expect(await cluster.run(lookUp(leader, 'bob'))).toEqual(bob);
    const { sessionToken } = await cluster.run(leader.node.store.get(aGet('bob'), anyCall));
    expect(decodeSessionToken(sessionToken)).toEqual(decodeSessionToken(written.sessionToken));

    rows.end();
    expect(await cluster.run(beforeBatch)).not.toEqual(ada);
    expect(await cluster.run(amidBatch)).toEqual(await beforeBatch);
  });
});

test('a lookup waits for a write that only the followers have stored', async () => {
  const { cluster, leader } = await start(false);
  await cluster.run(lookUp(leader, 'bob'));
  const entry = leader.disk.holdWrites();
  const written = placeOrders(leader, 'ada', 'first');
  await cluster.pass(50);
  const found = lookUp(leader, 'ada');
  await cluster.pass(10);
  entry.end();
  await cluster.run(written);
  expect((await cluster.run(found)).state.orders.placed).toBe(1);
});

test('the token of a lookup never names an entry that an only replica may still lose', async () => {
  const cluster = new Cluster();
  const [only] = await cluster.start('a');
  const { sessionToken } = await cluster.run(placeOrders(only, 'bob', 'first'));
  const batch = only.disk.holdWrites();
  void placeOrders(only, 'ada', 'first');
  await cluster.until('the append is applied and not yet durable', () => batch.hasCaught);
  expect(await cluster.run(only.node.store.get(aGet('bob'), anyCall))).toMatchObject({ sessionToken });
});

test('a commit may block the main thread only if few lookups have come since the last one', async () => {
  const flags: (boolean | undefined)[] = [];
  const cluster = new Cluster({
    openStorage: (store) => {
      const files = (store as StoreWithLog).logFiles();
      const write: typeof files.write = (segment, position, bytes, mustNotBlock) => {
        if (Buffer.from(bytes).includes('watched')) flags.push(mustNotBlock);
        return files.write(segment, position, bytes);
      };
      return openTestStorage({ ...store, logFiles: () => ({ ...files, write }) } as StoreWithLog);
    },
  });
  const [only] = await cluster.start('a');
  for (const count of [8, 1]) {
    for (let at = 0; at < count; at++) await stateOf(only.node.store, 'bob');
    await cluster.run(placeOrders(only, 'ada', `watched-${count}`));
  }
  expect(flags).toEqual([true, false]);
});
