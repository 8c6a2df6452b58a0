import { EmmettError, inMemoryReactor } from '@event-driven-io/emmett';
import { beforeEach, describe, expect, it, vi } from 'vitest';
import {
  getRingfoldEventStore,
  type RingfoldConsumer,
  type RingfoldEventStore,
} from '../../clients/emmett/src/index.js';
import { startRealNode } from '../support/real-node.js';
import { added, type CartEvent, confirmed } from './emmett-cart.js';

type ReactorOptions = Omit<Partial<Parameters<RingfoldConsumer['reactor']>[0]>, 'eachBatch'>;

let store: RingfoldEventStore;

beforeEach(async () => {
  const node = await startRealNode({ partitions: 4 });
  store = getRingfoldEventStore(node.address);
  await store.appendToStream('cart-1', [1, 2, 3].map(added));
  return async () => {
    await store.close();
    await node.stop();
  };
});

async function catchUp(consumer: RingfoldConsumer): Promise<void> {
  await Promise.all([consumer.start(), consumer.whenCaughtUp().finally(() => consumer.stop())]);
}

function counting(options: ReactorOptions = {}) {
  const counts: number[] = [];
  const consumer = store.consumer();
  consumer.reactor({
    processorId: 'counter',
    eachMessage: ({ data }) => void counts.push(data.count),
    ...options,
  });
  return { consumer, counts };
}

/** What a new consumer is given. */
async function consumed(options?: ReactorOptions): Promise<number[]> {
  const { consumer, counts } = counting(options);
  await catchUp(consumer);
  return counts;
}

describe('a consumer for Emmett', () => {
  it('refuses by name each option that would have no effect', () => {
    const handle = () => {};
    const projection = { name: 'carts', canHandle: ['Confirmed'], handle };
    const attempts = {
      onBeforeCommit: () =>
        getRingfoldEventStore(store.client, { hooks: { onBeforeCommit: handle } as object }),
      schema: () => getRingfoldEventStore(store.client, { schema: {} } as object),
      stopWhen: () => store.consumer({ stopWhen: { noMessagesLeft: true } } as object),
      lock: () => counting({ lock: {} } as object),
      eachBatch: () => counting({ eachBatch: handle } as object),
      canHandle: () => store.consumer().projector({ projection, canHandle: [] }),
      truncateOnStart: () => store.consumer().projector({ projection, truncateOnStart: true }),
    };
    for (const [name, attempt] of Object.entries(attempts)) expect(attempt).toThrow(name);
  });

  it('initializes each of many projections, without a process warning', async () => {
    const consumer = store.consumer();
    const init = vi.fn();
    for (let number = 0; number < 12; number++)
      consumer.projector({ projection: { name: `p${number}`, canHandle: [], handle: () => {}, init } });
    await catchUp(consumer);
    expect(init).toHaveBeenCalledTimes(12);
  });

  it('resumes at its checkpoint, also in the middle of an append', async () => {
    expect(await consumed({ stopAfter: ({ data }) => data.count === 2 })).toEqual([1, 2]);
    expect(await consumed()).toEqual([3]);
    expect(await consumed()).toEqual([]);
  });

  it.each<ReactorOptions>([{ version: 2 }, { processorId: 'other' }, { startFrom: 'BEGINNING' }])(
    'starts over with %o',
    async (options) => {
      await consumed();
      expect(await consumed(options)).toEqual([1, 2, 3]);
    },
  );

  it('follows new events from the end, of the types that it can handle', async () => {
    const { consumer, counts } = counting({ startFrom: 'END', canHandle: ['Added'], stopAfter: () => true });
    const ended = consumer.start();
    await consumer.whenCaughtUp();
    await store.appendToStream('cart-2', [confirmed, added(4)]);
    await ended;
    expect([counts, consumer.isRunning]).toEqual([[4], false]);
  });

  it('starts after the checkpoint of a message, and refuses others', async () => {
    const checkpoints: string[] = [];
    await consumed({ eachMessage: ({ metadata }) => void checkpoints.push(metadata.checkpoint) });
    expect(await consumed({ startFrom: { lastCheckpoint: checkpoints[0]! } })).toEqual([2, 3]);
    await expect(consumed({ startFrom: { lastCheckpoint: '17' } })).rejects.toThrow(/metadata.checkpoint/);
  });

  const error = new EmmettError('no mail today');
  it.each([
    ['throws', () => Promise.reject(error)],
    ['stops with an error', () => ({ type: 'STOP' as const, error })],
  ])('delivers a message again after its handler %s', async (_, fail) => {
    await expect(
      consumed({ eachMessage: ({ data }) => (data.count === 2 ? fail() : undefined) }),
    ).rejects.toBe(error);
    expect(await consumed()).toEqual([2, 3]);
  });

  it.each([
    ['BEGINNING', [1, 2, 3, 4]],
    ['END', [4]],
  ] as const)('goes to the %s at its first start only', async (startFrom, expected) => {
    const { consumer, counts } = counting({ startFrom });
    await catchUp(consumer);
    await store.appendToStream('cart-1', [added(4)]);
    await catchUp(consumer);
    expect(counts).toEqual(expected);
  });

  it("gives Emmett's own processors each event of many partitions once, across restarts", async () => {
    const more = Array.from({ length: 30 }, (_, at) => at + 4);
    await Promise.all(more.map((count) => store.appendToStream(`cart-${count}`, [added(count)])));
    const counts: number[] = [];
    const processor = inMemoryReactor({
      processorId: 'in-memory',
      eachMessage: ({ data }) => void counts.push(data.count),
      stopAfter: () => counts.length % 7 === 0,
    });
    const consumer = store.consumer({ processors: [processor] });
    for (let starts = 0; starts < 5; starts++) await catchUp(consumer);
    expect(counts.toSorted((a, b) => a - b)).toEqual([1, 2, 3, ...more]);
  });

  it('projects, and builds a truncated read model again', async () => {
    const rows: bigint[] = [];
    for (const truncateOnStart of [false, false, true]) {
      const consumer = store.consumer();
      consumer.projector<CartEvent>({
        truncateOnStart,
        projection: {
          name: 'positions',
          canHandle: ['Added'],
          handle: (events) => void rows.push(...events.map(({ metadata }) => metadata.streamPosition)),
          truncate: async () => void rows.splice(0),
        },
      });
      for (let starts = 0; starts < 2; starts++) {
        await catchUp(consumer);
        expect(rows).toEqual([1n, 2n, 3n]);
      }
    }
  });

  it('calls eachBatch', async () => {
    const eachBatch = vi.fn();
    const consumer = store.consumer();
    consumer.reactor({ processorId: 'batches', eachBatch });
    await catchUp(consumer);
    expect(eachBatch.mock.calls.flatMap(([messages]) => messages)).toMatchObject(
      (await store.readStream('cart-1')).events,
    );
  });

  it('fails when another process has taken over its processor', async () => {
    const { consumer } = counting();
    const failed = expect(consumer.start()).rejects.toThrow(/another process/);
    await consumer.whenCaughtUp();
    await consumed();
    await store.appendToStream('cart-1', [added(4)]);
    await failed;
  });

  it('stops with its store, and closes its processors', async () => {
    const onClose = vi.fn();
    const { consumer } = counting({ hooks: { onClose } });
    const ended = consumer.start();
    await consumer.whenCaughtUp();
    await store.close();
    await ended;
    expect(onClose).toHaveBeenCalledOnce();
  });

  it('does not start without a processor', async () => {
    await expect(store.consumer().start()).rejects.toThrow(/add a processor/);
  });
});
