import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import type { RingfoldNode } from '../../src/service/node.js';
import { anyCall } from '../support/open-node.js';
import { appendIdOf, aRemove, aWrite, valuesOf } from '../support/store-requests.js';
import { type Database, newDatabase, openNode } from './engine.js';
import { SteppedClock } from './stepped-clock.js';

let node: RingfoldNode;
let database: Database;
let clock: SteppedClock;
beforeEach(async () => {
  database = newDatabase();
  clock = new SteppedClock(1_000_000);
  await open();
});
afterEach(() => node.close());

async function open(): Promise<void> {
  node = await openNode({ database, clock });
  await node.start({ client: 'localhost:1', control: 'localhost:2' });
}

async function restart(): Promise<void> {
  await node.close();
  await open();
}

const write = (...args: Parameters<typeof aWrite>) => node.store.write(aWrite(...args), anyCall);
const values = (customerId = 'ada') => valuesOf(node.store, customerId);
const expiryOf = (name: string, customerId = 'ada') =>
  clock.runUntil(`${name} has expired`, async () => !(name in (await values(customerId))));

describe('a value with a time to live', () => {
  it('expires at its time, and not before', async () => {
    await write('ada', [{ name: 'early', value: 1, ttlMs: 999 }]);
    await write('ada', [{ name: 'seen', value: 1, ttlMs: 1000 }]);
    await write('ada', [{ name: 'cart', value: 1, ttlMs: 5000 }]);
    await write('bob', [{ name: 'seen', value: 1 }]);
    clock.jump(999);
    await expiryOf('early');
    expect(Object.keys(await values())).toEqual(['cart', 'seen']);
    clock.jump(1);
    await expiryOf('seen');
    expect(Object.keys(await values())).toEqual(['cart']);
    clock.jump(10_000);
    await expiryOf('cart');
    expect(await values('bob')).toMatchObject({ seen: { value: 1 } });
  });

  it('expires after a restart too, unless it was replaced', async () => {
    await write('ada', [
      { name: 'seen', value: 1, ttlMs: 1000 },
      { name: 'flag', value: 1, ttlMs: 1000 },
    ]);
    await write('ada', [{ name: 'seen', value: 2 }]);
    await restart();
    clock.jump(1000);
    await expiryOf('flag');
    expect(await values()).toMatchObject({ seen: { value: 2 } });
  });

  it('expires together with more values than one step deletes', async () => {
    const ids = Array.from({ length: 600 }, (_, at) => `customer ${at}`);
    await Promise.all(ids.map((id) => write(id, [{ name: 'seen', value: 1, ttlMs: 1000 }])));
    clock.jump(1000);
    await clock.runUntil('all have expired', async () =>
      (await Promise.all(ids.map((id) => values(id)))).every((left) => !('seen' in left)),
    );
  });
});

it.each<[string, () => Promise<unknown>]>([
  ['a newer value', () => write('ada', [{ name: 'cart', value: 'new' }])],
  ['its deletion', () => write('ada', [{ name: 'cart' }])],
  ['the removal of the customer', () => node.store.remove(aRemove('ada'), anyCall)],
  [
    'its expiry',
    () => {
      clock.jump(1001);
      return expiryOf('cart');
    },
  ],
])('a retried write of a value changes nothing after %s', async (_, happens) => {
  const put = () => write('ada', [{ name: 'cart', value: 'old', ttlMs: 1000 }], { appendId: appendIdOf(7) });
  const { valueVersion } = await put();
  await happens();
  const before = await values();
  expect(before).not.toMatchObject({ cart: { value: 'old' } });
  expect(await put()).toMatchObject({ repeated: true, valueVersion });
  expect(await values()).toEqual(before);
  await restart();
  expect(await put()).toMatchObject({ repeated: true, valueVersion });
  expect(await values()).toEqual(before);
});
