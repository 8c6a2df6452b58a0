import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { MemoryStore } from '../../src/adapters/memory/memory-store.js';
import { systemClock } from '../../src/adapters/system-clock.js';
import { customerModel, defineAggregate, type Model, z } from '../../src/core/model/index.js';
import type { RingfoldNode } from '../../src/service/node.js';
import { anyCall, openTestNode } from '../support/open-node.js';
import { anAppend, anEvent, anOrder, eventsOf, orderIdsOf, stateOf } from '../support/store-requests.js';
import { storageOn } from '../support/test-storage.js';

const counter = (stateVersion: number, step: number) =>
  defineAggregate({
    type: 'counter',
    stateVersion,
    initial: { value: 0 },
    snapshotEvery: 4,
    events: {
      counted: { schema: z.strictObject({}), fold: ({ value }) => ({ value: value + step }) },
      broken: {
        schema: z.strictObject({}),
        fold: () => {
          throw new Error('cannot be folded');
        },
      },
    },
  });

let nowMs: number;
let store: MemoryStore;
let node: RingfoldNode;
const clock = { ...systemClock, nowMs: () => nowMs };
const open = async (
  step = 1,
  stateVersion = 1,
  model: Model = customerModel.withAggregates([counter(stateVersion, step)]),
) => {
  const opened = await openTestNode({ store, clock, model });
  // A job stores the folded states.
  await opened.start({ client: 'localhost:1', control: 'localhost:2' });
  return opened;
};

beforeEach(async () => {
  nowMs = 1000;
  store = new MemoryStore();
  node = await open();
});
afterEach(() => node.close());

const append = (...args: Parameters<typeof anAppend>) => node.store.append(anAppend(...args), anyCall);
const count = (times: number) =>
  append(
    'ada',
    Array.from({ length: times }, () => anEvent('counted', {})),
    { aggregateType: 'counter' },
  );
const counterState = async (more = {}) => {
  const { result, state } = await stateOf(node.store, 'ada', { aggregateType: 'counter', ...more });
  return { revision: result.status === 'found' ? result.revision : result.status, value: state?.value };
};

describe('a lookup', () => {
  it('follows every append, from cache and without', async () => {
    for (let placed = 1; placed <= 30; placed++) {
      await append('ada', [anOrder(String(placed))]);
      if (placed % 3 === 0) node.foldCache.clear();
      expect((await stateOf(node.store, 'ada')).state.orders.placed).toBe(placed);
    }
  });

  it('answers the same bytes from the cache', async () => {
    await append('ada', [anOrder('1')]);
    const first = await stateOf(node.store, 'ada');
    const second = await stateOf(node.store, 'ada');
    expect(second.result).toEqual(first.result);
    expect(node.foldCache.hits).toBe(1);
  });
});

describe('folded-state rows', () => {
  const storedStates = async () => {
    const rows = await Promise.all(
      node.partitions.map(async (partition) => {
        const scan = storageOn(store).scan(partition.keys.all('foldedState'));
        const found = await scan.next(10);
        await scan.close();
        return found.length;
      }),
    );
    return rows.reduce((sum, length) => sum + length, 0);
  };
  /** States gather before they are written. */
  const isStored = () => expect.poll(storedStates).toBe(1);

  it('are written after a long fold, and used by the next cold lookup', async () => {
    for (let i = 0; i < 9; i++) await count(1);
    await counterState();
    await count(1);
    await isStored();
    await node.close();
    // The step tells folded from stored: only what comes after the row is folded by 100.
    node = await open(100);
    expect(await counterState()).toEqual({ revision: 9, value: 9 + 100 });
  });

  it('are ignored and made anew when the state version differs', async () => {
    for (let i = 0; i < 9; i++) await count(1);
    await counterState();
    await count(1);
    await isStored();
    await node.close();
    node = await open(100, 2);
    expect(await counterState()).toEqual({ revision: 9, value: 1000 });
  });

  it('are not used for a moment before them', async () => {
    for (let i = 0; i < 9; i++) await count(1);
    await counterState();
    await count(1);
    await isStored();
    node.foldCache.clear();
    expect(await counterState({ asOf: { kind: 'revision', revision: 3 } })).toEqual({
      revision: 3,
      value: 4,
    });
  });
});

describe('a read', () => {
  const ids = async (more = {}) => orderIdsOf(await eventsOf(node.store, 'ada', more));

  it('asks the store for no more rows than it is to show', async () => {
    for (let id = 0; id < 40; id++) await append('ada', [anOrder(`${id}`)]);
    let rowsRead = 0;
    const storage = storageOn(store);
    const { scan } = storage;
    storage.scan = (...given) => {
      const rows = scan.apply(storage, given);
      const next = async (rowsMax: number) => {
        const some = await rows.next(rowsMax);
        rowsRead += some.length;
        return some;
      };
      return { next, close: () => rows.close() };
    };
    expect(await ids({ direction: 'backwards', limit: 2 })).toEqual(['39', '38']);
    expect(rowsRead).toBe(2);
    expect(await ids({ direction: 'backwards', limit: 20 })).toHaveLength(20);
    expect(rowsRead).toBe(22);
    expect(await ids({ limit: 20 })).toHaveLength(20);
    expect(rowsRead, 'the start of a stream is read by key').toBe(22);
  });

  it('gives every range of a stream, also if it ends inside a commit', async () => {
    const all = Array.from({ length: 70 }, (_, at) => `${at}`);
    for (let at = 0; at < all.length; at += 7)
      await append(
        'ada',
        all.slice(at, at + 7).map((id) => anOrder(id)),
      );
    for (const last of [0, 5, 6, 7, 63, 64, 69]) {
      const expected = all.slice(0, last + 1);
      expect(await ids({ toRevision: last })).toEqual(expected);
      expect(await ids({ limit: last + 1 })).toEqual(expected);
      expect(await ids({ direction: 'backwards', fromRevision: last })).toEqual(expected.toReversed());
    }
  });
});
