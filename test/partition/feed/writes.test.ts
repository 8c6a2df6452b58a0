import { expect, it, onTestFinished } from 'vitest';
import { decodeCursor } from '../../../src/codec/checkpoint.js';
import { activity, createModel, customer } from '../../../src/core/model/index.js';
import type { Cursor } from '../../../src/core/stream/cursor.js';
import { anyCall, openTestNode } from '../../support/open-node.js';
import { anAppend, anOrder, aWrite } from '../../support/store-requests.js';

const ALL = { aggregateTypes: new Set<string>(), eventTypes: new Set<string>() };
const STREAMS = ['customer', 'activity'].map((aggregateType) => ({
  aggregateType,
  expected: { kind: 'any' } as const,
  events: [anOrder('1'), anOrder('2')],
}));

/** A partition whose tail has one append, and then writes to two streams. */
async function withWrites(count: number) {
  const settings = { partitions: 1, tailBytesPerPartition: 1024 * 1024 };
  const node = await openTestNode({ model: createModel([customer, activity]), settings });
  onTestFinished(() => node.close());
  const partition = node.partitions[0]!;
  const start = { fromIndex: partition.appliedIndex, sentEvents: 0 };
  await node.store.append(anAppend('first', [anOrder('1')]), anyCall);
  const writes = Array.from({ length: count }, (_, at) => aWrite(`c${at}`, [], { streams: STREAMS }));
  await Promise.all(writes.map((write) => node.store.write(write, anyCall)));
  const eventsAfter = async (cursor: Cursor, removals = false) => {
    const feed = partition.feeds.open({ ...ALL, removals }, cursor);
    const all = [];
    while (feed.isBehind) all.push(...(await feed.step()).events);
    return all.map(({ event, cursor: after }) => ({
      name: `${event.customerId} ${event.aggregateType} ${event.revision}`,
      after: decodeCursor(after),
    }));
  };
  return { start, eventsAfter };
}

it('a write to two streams loses no event at the end of a step', async () => {
  const { start, eventsAfter } = await withWrites(200);
  expect(await eventsAfter(start)).toHaveLength(801);
});

it.each([false, true])(
  'a feed resumes after any event of such a write (with removals: %s)',
  async (removals) => {
    const { start, eventsAfter } = await withWrites(2);
    const all = await eventsAfter(start, removals);
    expect(all).toHaveLength(9);
    for (const [at, { after }] of all.entries())
      expect((await eventsAfter(after, removals)).map(({ name }) => name)).toEqual(
        all.slice(at + 1).map(({ name }) => name),
      );
  },
);
