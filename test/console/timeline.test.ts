import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { eventWords } from '../../console/event-words.js';
import { MergedStreams } from '../../console/views/person/merged-streams.js';
import { customer } from '../../src/core/shop/customer.js';
import type { RecordedEvent } from '../../src/server/http/schemas.js';

const PAGE_EVENTS = 3;

function readerOf(timesMs: readonly number[]) {
  return async (pageToken = '0') => {
    const [from, to] = [Number(pageToken), Number(pageToken) + PAGE_EVENTS];
    const events = timesMs
      .slice(from, to)
      .map((ms) => ({ occurredAt: new Date(ms).toISOString() }) as RecordedEvent);
    return { events, nextPageToken: to < timesMs.length ? String(to) : undefined };
  };
}

it("the console's timeline has the newest events of all streams, also when calls overlap", async () => {
  const newestFirst = (timesMs: number[]) => timesMs.toSorted((one, other) => other - one);
  const streams = fc.array(fc.array(fc.nat(40), { maxLength: 15 }).map(newestFirst), { maxLength: 4 });
  const counts = fc.array(fc.integer({ min: 1, max: 60 }), { minLength: 1, maxLength: 3 });
  await fc.assert(
    fc.property(streams, counts, async (streams, counts) => {
      const merged = new MergedStreams(streams.map(readerOf));
      const all = newestFirst(streams.flat());
      const results = await Promise.all(counts.map((count) => merged.newest(count)));
      expect(
        results.map(({ events, hasMore }) => [
          events.map(({ occurredAt }) => Date.parse(occurredAt)),
          hasMore,
        ]),
      ).toEqual(counts.map((count) => [all.slice(0, count), all.length > count]));
    }),
  );
});

it.each(customer.eventTypes)('the console has words for %s, even without its data', (type) => {
  const words = eventWords({ aggregate: 'customer', type, data: {} }, true);
  expect(words.details).toBeDefined();
  expect(JSON.stringify(words)).not.toMatch(/undefined|NaN|null/);
});
