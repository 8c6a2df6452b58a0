import { describe, expect, it } from 'vitest';
import { systemClock } from '../../src/adapters/system-clock.js';
import type { CallContext, ExplainRequest, RecordedEvent } from '../../src/core/customer-store.js';
import { LIMITS } from '../../src/core/limits.js';
import { defineAggregate, z } from '../../src/core/model/index.js';
import { utf8Bytes, utf8Text } from '../../src/lib/binary/bytes.js';
import { type ExplainedStore, explainValue } from '../../src/partition/read/explain-value.js';
import { countingScheduler } from '../support/counting-scheduler.js';

const counter = defineAggregate({
  type: 'counter',
  stateVersion: 1,
  initial: { sum: 0, highest: 0 },
  events: {
    counted: {
      schema: z.strictObject({ by: z.int() }),
      fold: ({ sum, highest }, { data: { by } }) => ({ sum: sum + by, highest: Math.max(highest, by) }),
    },
  },
});
const anyCall: CallContext = { principal: 'test', deadlineMs: Number.POSITIVE_INFINITY };
const BATCH_EVENTS = 500;

/** A store with one stream, of so many events that each count by their revision and one. */
function storeOf(count: number, metadata: Uint8Array = new Uint8Array(0)): ExplainedStore {
  const eventAt = (revision: number): RecordedEvent => ({
    customerId: 'ada',
    aggregateType: 'counter',
    revision,
    type: 'counted',
    version: 1,
    data: utf8Bytes(JSON.stringify({ by: revision + 1 })),
    metadata,
    occurredAtMs: revision,
    recordedAtMs: revision,
    appendId: new Uint8Array(16),
  });
  return {
    get: () => ({
      status: 'found',
      state: utf8Bytes('{}'),
      stateVersion: 1,
      revision: count - 1,
      recordedAtMs: 0,
      sessionToken: '',
    }),
    async *read() {
      for (let from = 0; from < count; from += BATCH_EVENTS) {
        const length = Math.min(BATCH_EVENTS, count - from);
        yield { events: Array.from({ length }, (_, at) => eventAt(from + at)), lastRevision: count - 1 };
      }
    },
  };
}

const explain = (store: ExplainedStore, path: string, context = anyCall, clock = systemClock) => {
  const request: ExplainRequest = { customerId: 'ada', aggregateType: 'counter', path: [path] };
  return explainValue(store, { aggregate: counter, clock }, request, 0, context);
};

describe('the explanation of a value', () => {
  it('holds as many events as a long history has behind a sum', async () => {
    const { value, events } = await explain(storeOf(2000), 'sum');
    expect(utf8Text(value)).toBe('2001000');
    expect(events).toHaveLength(2000);
    expect((await explain(storeOf(2000), 'highest')).events.map((event) => event.revision)).toEqual([1999]);
  });

  it('is refused when there are more events, or bytes, than it is found from', async () => {
    const { explainedEventsMax, explainedBytesMax } = LIMITS;
    const tooMany = { code: 'REQUEST_TOO_LARGE', details: { explainedEventsMax } };
    expect((await explain(storeOf(explainedEventsMax), 'highest')).events).toHaveLength(1);
    await expect(explain(storeOf(explainedEventsMax + 1), 'highest')).rejects.toMatchObject(tooMany);
    const metadata = utf8Bytes(JSON.stringify({ text: 'x'.repeat(explainedBytesMax / 100) }));
    await expect(explain(storeOf(100, metadata), 'highest')).rejects.toMatchObject(tooMany);
  });

  it('gives others their turn, and ends when nobody waits for it any more', async () => {
    let slices = 0;
    const clock = {
      ...systemClock,
      // Every look at the clock takes a millisecond.
      monotonicMs: () => ++slices,
      scheduler: countingScheduler(1),
    };
    await expect(explain(storeOf(1000), 'sum', { ...anyCall, deadlineMs: 20 }, clock)).rejects.toMatchObject({
      code: 'DEADLINE_EXCEEDED',
    });
    expect(slices).toBeLessThan(30);
    const gone = { ...anyCall, isCancelled: true };
    await expect(explain(storeOf(1000), 'sum', gone, clock)).rejects.toMatchObject({ code: 'CANCELLED' });
  });
});
