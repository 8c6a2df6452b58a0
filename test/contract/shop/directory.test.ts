/** The list of persons and the search, as calls of a node on any engine. */
import { afterEach, beforeEach, expect, it } from 'vitest';
import { systemClock } from '../../../src/adapters/system-clock.js';
import type { Clock } from '../../../src/ports/clock.js';
import type { RingfoldNode } from '../../../src/service/node.js';
import { anyCall } from '../../support/open-node.js';
import { peopleOf } from '../../support/people.js';
import { anAppend, anEvent } from '../../support/store-requests.js';
import { newDatabase, openShopNode } from '../engine.js';

const WAIT = { timeout: 30_000 };
const HOUR_MS = 60 * 60_000;

/** The delays of the timers that are set and not cancelled. */
const timers = new Set<{ delayMs: number }>();
const clock: Clock = {
  ...systemClock,
  schedule(delayMs, task) {
    const timer = { delayMs };
    timers.add(timer);
    const cancel = systemClock.schedule(delayMs, task);
    return () => {
      timers.delete(timer);
      cancel();
    };
  },
};

let node: RingfoldNode;
beforeEach(async () => {
  timers.clear();
  node = await openShopNode({ database: newDatabase(), clock });
  await node.start({ client: 'node:1', control: 'node:2' });
  for (const id of ['ana', 'ana-2', 'ben'])
    await node.store.append(anAppend(id, [anEvent('registered', {})]), anyCall);
});
afterEach(() => node.close());

const { link } = peopleOf(() => node.store);
const list = () =>
  node.store.listPersons(
    { sort: 'id', descending: false, recount: false, partial: false, limit: 10 },
    anyCall,
  );

it('lists linked customers as one person', async () => {
  await link('ana', 'ana-2');
  await expect.poll(list, WAIT).toMatchObject({
    count: 2,
    persons: [{ customerIds: { length: 2 } }, { id: 'ben' }],
  });
});

it('finds a customer by its id', async () => {
  await expect
    .poll(() => node.store.search({ text: 'ana' }, anyCall), WAIT)
    .toEqual({
      customers: [{ customerId: 'ana', aggregate: 'customer' }],
      hasMore: false,
      failures: [],
      building: [],
    });
});

it('drops its lists when it closes, so that no timer keeps the process alive', async () => {
  const listTimers = () => [...timers].filter(({ delayMs }) => delayMs === HOUR_MS).length;
  await expect.poll(list, WAIT).toMatchObject({ count: 3 });
  expect(listTimers()).toBeGreaterThan(0);
  await node.close();
  await expect(list()).rejects.toMatchObject({ code: 'CLOSED' });
  expect(listTimers()).toBe(0);
});
