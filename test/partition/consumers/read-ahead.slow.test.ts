import { expect, it, onTestFinished } from 'vitest';
import { ReadAhead } from '../../../src/partition/consumers/read-ahead.js';
import { ConsumedNode, done, MAIL, nameOf } from '../../support/consumed-node.js';

const PARTITIONS = 32;
const CUSTOMERS = 32_000;
const NODE_EVENTS_MAX = 8000;
/** Twice the node's limit, and a step of each partition's feed. */
const READ_AHEAD_MAX = 2 * NODE_EVENTS_MAX + PARTITIONS * 256;

/** Takes events without finishing any, until no new one comes, and returns their number. */
async function countReadAhead(consumed: ConsumedNode, name: string): Promise<number> {
  const taken = new Set<string>();
  for (let call = 0, before = -1; taken.size < NODE_EVENTS_MAX || taken.size > before; call++) {
    before = taken.size;
    // Each call is that of a new process, because one process gets only so many events.
    const request = { consumer: { ...MAIL, name }, sessionId: `${name}-${call}`, waitMs: 500 };
    for (const delivery of await consumed.ask(request)) taken.add(nameOf(delivery));
  }
  return taken.size;
}

it('a node with many partitions reads only so far ahead, and a consumer that hangs starves no other', async () => {
  const consumed = await ConsumedNode.open({ settings: { partitions: PARTITIONS } });
  for (let first = 0; first < CUSTOMERS; first += 500)
    await Promise.all(Array.from({ length: 500 }, (_, at) => consumed.append(`customer-${first + at}`)));

  expect(await countReadAhead(consumed, 'hanging')).toBeLessThanOrEqual(READ_AHEAD_MAX);

  for (let handled = 0; handled < CUSTOMERS;) {
    const taken = await consumed.take(1);
    expect(await consumed.finish(taken, done())).toBeUndefined();
    handled += taken.length;
  }
});

it("windows that fill one after the other hold at most twice the node's limit", () => {
  const readAhead = new ReadAhead();
  const windows = Array.from({ length: 200 }, () => ({ events: 0, sizeBytes: 0 }));
  for (const window of windows) readAhead.update(window, { ...window });
  for (const window of windows)
    while (!readAhead.isFull(window)) readAhead.update(window, { events: ++window.events, sizeBytes: 0 });

  expect(Math.min(...windows.map(({ events }) => events))).toBe(NODE_EVENTS_MAX / windows.length);
  expect(windows.reduce((sum, { events }) => sum + events, 0)).toBeLessThanOrEqual(2 * NODE_EVENTS_MAX);
});

it('a paused consumer reads on when another makes room, although no new entry wakes it', async () => {
  const events = 1999;
  const consumed = await ConsumedNode.open();
  for (let at = 0; at < events; at++) await consumed.append(`customer-${at}`);
  const taken = new Map<string, Set<string>>();
  // One process gets only so many events, so two take turns.
  let calls = 0;
  const takeMore = (name: string) => async () => {
    const own = taken.get(name) ?? new Set();
    const request = { consumer: { ...MAIL, name }, sessionId: `${name}-${calls++ % 2}`, waitMs: 100 };
    for (const delivery of await consumed.ask(request)) own.add(nameOf(delivery));
    return taken.set(name, own).get(name)!.size;
  };
  await consumed.ask({ capacity: 0, waitMs: 100 });
  for (const name of ['a', 'b', 'c']) await expect.poll(takeMore(name)).toBe(events);
  await expect.poll(takeMore('paused')).toBeGreaterThanOrEqual(NODE_EVENTS_MAX / 5);
  // The filters settle after five seconds, which wakes the consumer.
  for (let second = 0; second < 6; second++) {
    consumed.jump(1000);
    expect(await takeMore('paused')()).toBeLessThan(events);
  }

  const untilEnd = new Promise<void>((resolve) => onTestFinished(() => resolve()));
  consumed.onOperation = (operation) => (operation === 'propose' ? untilEnd : undefined);
  for (let handled = 0; handled < events;) {
    const deliveries = await consumed.take(1);
    await consumed.finish(deliveries, done());
    handled += deliveries.length;
  }
  // An idle consumer wakes after a minute anyway.
  await expect.poll(takeMore('paused'), { timeout: 30_000 }).toBe(events);
});
