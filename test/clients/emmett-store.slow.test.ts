import { randomUUID } from 'node:crypto';
import {
  CommandHandler,
  DeciderCommandHandler,
  type Event,
  type EventStore,
  ExpectedVersionConflictError,
  getInMemoryEventStore,
  IllegalStateError,
  NO_CONCURRENCY_CHECK,
  STREAM_DOES_NOT_EXIST,
  STREAM_EXISTS,
} from '@event-driven-io/emmett';
import { afterAll, beforeAll, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import {
  getRingfoldEventStore,
  type RingfoldEventStore,
  type RingfoldEventStoreOptions,
  type RingfoldReadEventMetadata,
} from '../../clients/emmett/src/index.js';
import { aggregateFromDecider } from '../../clients/emmett/src/model.js';
import { StreamTurns } from '../../clients/emmett/src/stream-turns.js';
import type { RunningNode } from '../../src/embedded.js';
import { startRealNode } from '../support/real-node.js';
import { added, type CartEvent, cartDecider, confirmed } from './emmett-cart.js';

type Open = (options?: RingfoldEventStoreOptions) => EventStore<RingfoldReadEventMetadata>;

const cart = aggregateFromDecider(cartDecider, { type: 'cart', stateVersion: 1 });
const handle = DeciderCommandHandler(cartDecider);
const ADD = { type: 'Add', data: { count: 1 } } as const;
let node: RunningNode;
let stream: string;

beforeAll(async () => {
  node = await startRealNode({ partitions: 4, aggregates: [cart] });
});
afterAll(() => node.stop());
beforeEach(() => {
  stream = `cart-${randomUUID()}`;
});

function openRingfold(options?: RingfoldEventStoreOptions): RingfoldEventStore {
  const store = getRingfoldEventStore(`ringfold://${node.address}`, options);
  onTestFinished(() => store.close());
  return store;
}

// Emmett's own store runs these too, which shows that they describe Emmett.
describe.each<[string, Open]>([
  ['in memory', (options) => getInMemoryEventStore(options)],
  ['in Ringfold', openRingfold],
])('an event store %s', (_, open) => {
  it('has version 0 and the initial state for an unknown stream', async () => {
    const store = open();
    const none = { currentStreamVersion: 0n, streamExists: false };
    expect(await store.readStream(stream)).toEqual({ ...none, events: [] });
    expect(await store.aggregateStream(stream, cartDecider)).toEqual({
      ...none,
      state: cartDecider.initialState(),
    });
    expect(await store.streamExists(stream)).toBe(false);
  });

  it('numbers events from 1, and keeps their metadata', async () => {
    const store = open();
    const events = [added(1), { ...added(2), metadata: { by: 'ana' } }];
    expect(await store.appendToStream(stream, events)).toEqual({
      nextExpectedStreamVersion: 2n,
      createdNewStream: true,
    });
    expect(await store.appendToStream(stream, [confirmed])).toEqual({
      nextExpectedStreamVersion: 3n,
      createdNewStream: false,
    });
    const read = await store.readStream(stream);
    expect(read.events).toMatchObject([
      { ...added(1), kind: 'Event', metadata: { streamName: stream, streamPosition: 1n } },
      { ...added(2), metadata: { by: 'ana', streamPosition: 2n } },
      { ...confirmed, metadata: { streamPosition: 3n } },
    ]);
    expect(new Set(read.events.map(({ metadata }) => metadata.messageId)).size).toBe(3);
    expect(await store.streamExists(stream)).toBe(true);
  });

  it.each([
    [0, 0n, true],
    [0, 1n, false],
    [0, STREAM_DOES_NOT_EXIST, true],
    [0, STREAM_EXISTS, false],
    [0, NO_CONCURRENCY_CHECK, true],
    [1, 0n, false],
    [1, 1n, true],
    [2, 1n, false],
    [2, 3n, false],
    [2, -1n, false],
    [2, 2n ** 64n, false],
    [2, STREAM_DOES_NOT_EXIST, false],
    [2, STREAM_EXISTS, true],
    [2, NO_CONCURRENCY_CHECK, true],
  ])('at version %i, expecting %s succeeds: %s', async (version, expectedStreamVersion, succeeds) => {
    const store = open();
    if (version > 0) await store.appendToStream(stream, Array(version).fill(added(1)));
    const options = { expectedStreamVersion };
    for (const call of [
      async () => store.readStream(stream, options),
      async () => store.aggregateStream(stream, { ...cartDecider, read: options }),
      async () => store.appendToStream(stream, [added(1), added(1)], options),
    ]) {
      const conflict = new ExpectedVersionConflictError(BigInt(version), expectedStreamVersion);
      if (succeeds) await call();
      else await expect(call()).rejects.toEqual(conflict);
    }
    expect((await store.readStream(stream)).events).toHaveLength(succeeds ? version + 2 : version);
  });

  it.each([
    [{ from: 2n }, [3n, 4n]],
    [{ to: 2n }, [1n, 2n]],
    [{ from: 1n, to: 3n }, [2n, 3n]],
    [{ from: 1n, maxCount: 1n }, [2n]],
    [{ from: 3n, to: 2n ** 64n }, [4n]],
    [{ from: 9n }, []],
    [{ to: 0n }, []],
  ])('reads the range %o', async (range, positions) => {
    const store = open();
    await store.appendToStream(stream, [1, 2, 3, 4].map(added));
    const { events, ...rest } = await store.readStream(stream, range);
    expect(events.map(({ metadata }) => metadata.streamPosition)).toEqual(positions);
    expect(rest).toEqual({ currentStreamVersion: 4n, streamExists: true });
  });

  it('folds the state at an earlier version', async () => {
    const store = open();
    await store.appendToStream(stream, [1, 2, 4].map(added));
    expect(await store.aggregateStream(stream, { ...cartDecider, read: { to: 2n } })).toMatchObject({
      state: { items: 3 },
      currentStreamVersion: 2n,
    });
  });

  it('downcasts what it stores, and upcasts what it reads', async () => {
    type Seen = Event<'Seen', { at: Date }>;
    type Stored = Event<'Seen', { atMs: number }>;
    const versioning = {
      downcast: ({ type, data }: Seen): Stored => ({ type, data: { atMs: data.at.getTime() } }),
      upcast: ({ type, data }: Stored): Seen => ({ type, data: { at: new Date(data.atMs) } }),
    };
    const store = open();
    const seen: Seen = { type: 'Seen', data: { at: new Date(7) } };
    await store.appendToStream(stream, [seen], { schema: { versioning } });
    expect((await store.readStream(stream)).events[0]!.data).toEqual({ atMs: 7 });
    expect((await store.readStream(stream, { schema: { versioning } })).events).toMatchObject([seen]);
  });

  it('calls the hook once for each commit, and ignores its failure', async () => {
    const logged = vi.spyOn(console, 'error').mockImplementation(() => {});
    onTestFinished(() => logged.mockRestore());
    const onAfterCommit = vi.fn().mockRejectedValue(new Error('the bus is down'));
    const store = open({ hooks: { onAfterCommit } });
    await store.appendToStream(stream, [added(1), added(2)]);
    await expect(store.appendToStream(stream, [added(3)], { expectedStreamVersion: 1n })).rejects.toThrow();
    expect(onAfterCommit.mock.calls.map(([messages]) => messages)).toEqual([
      (await store.readStream(stream)).events,
    ]);
  });

  it('handles commands, and passes on their refusals', async () => {
    const store = open();
    expect(await handle(store, stream, [ADD, ADD])).toMatchObject({
      newState: { items: 2 },
      nextExpectedStreamVersion: 2n,
    });
    await store.appendToStream(stream, [confirmed]);
    await expect(handle(store, stream, ADD)).rejects.toThrow(IllegalStateError);
  });

  it('lets a command that was overtaken decide again', async () => {
    const store = open();
    const retrying = CommandHandler({ ...cartDecider, retry: { onVersionConflict: true } });
    const { newState } = await retrying(store, stream, async ({ items }) => {
      if (items === 0) await store.appendToStream(stream, [added(10)]);
      return added(1);
    });
    expect(newState.items).toBe(11);
  });

  it('accepts one of many commands that expect the same version', async () => {
    const store = open();
    const outcomes = await Promise.allSettled(
      Array.from({ length: 10 }, () => handle(store, stream, ADD, { expectedStreamVersion: 0n })),
    );
    expect(outcomes.filter(({ status }) => status === 'fulfilled')).toHaveLength(1);
  });
});

describe('the Ringfold event store', () => {
  const oneToFifty = Array.from({ length: 50 }, (_, at) => at + 1);

  it('handles 50 simultaneous commands on one stream without a retry', async () => {
    const store = openRingfold();
    const results = await Promise.all(oneToFifty.map(() => handle(store, stream, ADD)));
    expect(results.map(({ newState }) => newState.items)).toEqual(oneToFifty);
  });

  it('handles 50 simultaneous commands from two stores, with retries', async () => {
    const stores = [openRingfold(), openRingfold()];
    const retry = { onVersionConflict: 10 };
    const results = await Promise.all(
      oneToFifty.map((at) => handle(stores[at % 2]!, stream, ADD, { retry })),
    );
    expect(new Set(results.map(({ newState }) => newState.items))).toEqual(new Set(oneToFifty));
  });

  it('ends a turn that takes too long', async () => {
    vi.useFakeTimers({ toFake: ['setTimeout'] });
    const turns = new StreamTurns();
    await turns.take(stream);
    const next = turns.take(stream);
    vi.advanceTimersByTime(2_000);
    vi.useRealTimers();
    await expect(next).resolves.toBeTypeOf('function');
  });

  it('stores dates and bigints as text', async () => {
    const store = openRingfold();
    await store.appendToStream(stream, [{ type: 'Paid', data: { at: new Date(0), cents: 5n } }]);
    expect((await store.readStream(stream)).events[0]!.data).toEqual({
      at: '1970-01-01T00:00:00.000Z',
      cents: '5',
    });
  });

  it('checks the version of an append without events', async () => {
    const store = openRingfold();
    expect(await store.appendToStream(stream, [])).toEqual({
      nextExpectedStreamVersion: 0n,
      createdNewStream: false,
    });
    await expect(store.appendToStream(stream, [], { expectedStreamVersion: 1n })).rejects.toThrow(
      ExpectedVersionConflictError,
    );
  });

  it('begins a removed stream anew', async () => {
    const store = openRingfold();
    await handle(store, stream, ADD);
    await store.client.remove(stream);
    expect(await store.streamExists(stream)).toBe(false);
    expect(await handle(store, stream, ADD)).toMatchObject({ createdNewStream: true });
    expect(await handle(store, stream, ADD)).toMatchObject({
      newState: { items: 2 },
      nextExpectedStreamVersion: 3n,
    });
  });

  it('lets the node fold with a decider', async () => {
    const store = openRingfold({ aggregates: [cart] });
    await store.appendToStream<CartEvent>(stream, [added(2), added(3), confirmed]);
    await store.appendToStream('cartoon-1', [added(1)]);
    expect(await store.client.for(cart).get(stream)).toMatchObject({ state: { items: 5, isOpen: false } });
    expect(await store.client.for(cart).get('cartoon-1')).toMatchObject({ status: 'not_found' });
  });

  it('closes only a client of its own', async () => {
    const store = openRingfold();
    await getRingfoldEventStore(store.client).close();
    expect(await store.streamExists(stream)).toBe(false);
    await store.close();
    await expect(store.streamExists(stream)).rejects.toMatchObject({ code: 'CLOSED' });
  });

  it('refuses inline projections instead of ignoring them', () => {
    expect(() => openRingfold({ projections: [] } as object)).toThrow(/inline projections/);
  });
});
