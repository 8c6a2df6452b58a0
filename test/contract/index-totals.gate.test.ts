import * as fc from 'fast-check';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import type { IndexTotal, TotalsRequest } from '../../src/core/customer-queries.js';
import { LIMITS } from '../../src/core/limits.js';
import { createModel, defineAggregate, defineIndex, z } from '../../src/core/model/index.js';
import type { Index } from '../../src/core/model/view-types.js';
import { utf8Bytes } from '../../src/lib/binary/bytes.js';
import type { RingfoldNode } from '../../src/service/node.js';
import { onceBuilt } from '../support/once-built.js';
import { anyCall, openTestNodeWith } from '../support/open-node.js';
import { storeAtPreviousLevel } from '../support/previous-level.js';
import { anAppend, anEvent, aRemove } from '../support/store-requests.js';
import { times } from '../support/thorough.js';
import { type NodeOptions, newDatabase, onEmbeddedEngine, openNode } from './engine.js';

type Line = [key: string, amount: unknown];
type Change = [name: string, first: Index, changed: Index, sum: number | undefined];
const aggregateType = 'account';
const account = defineAggregate({
  type: aggregateType,
  stateVersion: 1,
  initial: { lines: [] as Line[] },
  events: { set: { schema: z.strictObject({ lines: z.array(z.any()) }), fold: (_, { data }) => data } },
});
const ofAccount = { name: 'sums', version: 1, of: account };
const sums = defineIndex({ ...ofAccount, amounts: ({ lines }) => lines as [string, number][] });
const plain = defineIndex({ ...ofAccount, name: 'plain', keys: ({ lines }) => lines.map(([key]) => key) });

let node: RingfoldNode;
let database = newDatabase();
const open = async (indexes: Index[] = [sums, plain], options: NodeOptions = {}) => {
  node = await openNode({ database, model: createModel([account], indexes), ...options });
};
const close = async () => {
  await node.close();
  database = newDatabase();
};

const set = (customerId: string, lines: unknown[]) =>
  node.store.append(anAppend(customerId, [anEvent('set', { lines })], { aggregateType }), anyCall);

/** Follows the pages to the end. */
async function totals(index: string, more: Partial<TotalsRequest> = {}): Promise<IndexTotal[]> {
  const all: IndexTotal[] = [];
  let pageToken = '';
  do {
    const request = { index, keys: {}, limit: 1000, isDescending: false, ...more, pageToken };
    const page = await onceBuilt(() => node.queries.readTotals(request, anyCall));
    all.push(...page.totals);
    pageToken = page.nextPageToken;
  } while (pageToken !== '');
  return all;
}

it('totals equal a plain sum over the states, for any selection, order and page size', async () => {
  const key = fc.constantFrom('a', 'ab', 'b', 'c', 'd');
  const lines = fc.array(fc.tuple(key, fc.integer({ min: -5, max: 5 })), { maxLength: 4 });
  const step = fc.record({
    kind: fc.constantFrom('set', 'set', 'remove', 'redact', 'restart'),
    customer: fc.nat(5),
    lines,
    keys: fc.oneof(
      fc.record({ equals: key }),
      fc.record({ prefix: key, from: key, to: key }, { requiredKeys: [] }),
    ),
    limit: fc.constantFrom(1, 2, 1000),
    isDescending: fc.boolean(),
  });
  const law = fc.asyncProperty(fc.array(step, { minLength: 12, maxLength: 24 }), async (steps) => {
    await open();
    await using _ = { [Symbol.asyncDispose]: close };
    const states = new Map<string, { lines: [string, number][]; revision: number }>();
    for (const { kind, customer, lines, ...query } of steps) {
      const customerId = `c${customer}`;
      const state = states.get(customerId);
      if (kind === 'restart') {
        await node.close();
        await open();
      } else if (kind === 'set' || state === undefined)
        states.set(customerId, { lines, revision: (await set(customerId, lines)).lastRevision });
      else if (kind === 'remove') {
        await node.store.remove(aRemove(customerId), anyCall);
        states.delete(customerId);
      } else if (state.lines.length > 0) {
        const { revision } = state;
        const redaction = { revision, path: ['lines', '0', '1'], replacement: utf8Bytes('0') };
        await node.store.redact({ customerId, aggregateType, ...redaction }, anyCall);
        state.lines = state.lines.with(0, [state.lines[0]![0], 0]);
      }
      const { equals, prefix = '', from = '', to = 'z' }: Record<string, string> = query.keys;
      const expected = ['a', 'ab', 'b', 'c', 'd']
        .filter((key) => key === (equals ?? key) && key.startsWith(prefix) && from <= key && key < to)
        .map((key) => {
          const own = [...states.values()].map(({ lines }) => lines.filter((line) => line[0] === key));
          const sum = own.flat().reduce((total, [, amount]) => total + amount, 0);
          return { key, customers: own.filter(({ length }) => length > 0).length, sum };
        })
        .filter(({ customers }) => customers > 0);
      if (query.isDescending) expected.reverse();
      expect(await totals('sums', query)).toEqual(expected);
      expect(await totals('plain', query)).toEqual(expected.map((total) => ({ ...total, sum: undefined })));
    }
  });
  await fc.assert(law, { numRuns: times(6, 100) });
});

describe('the totals of an index', () => {
  afterEach(close);

  it('count keys with more customers than one read returns, in both directions', async () => {
    node = await openNode({ database, model: createModel([account], [plain]), settings: { partitions: 1 } });
    const keysOf = (at: number) => [
      ['all'],
      ...(at % 2 === 0 ? [['even']] : []),
      [`own-${1000 + at}`],
      ['rest'],
    ];
    await Promise.all(Array.from({ length: 200 }, (_, at) => set(`c${at}`, keysOf(at))));
    const own = Array.from({ length: 200 }, (_, at) => ({ key: `own-${1000 + at}`, customers: 1 }));
    const expected = [
      { key: 'all', customers: 200 },
      { key: 'even', customers: 100 },
      ...own,
      { key: 'rest', customers: 200 },
    ];
    expect(await totals('plain')).toEqual(expected);
    expect(await totals('plain', { isDescending: true, limit: 70 })).toEqual(expected.toReversed());
  });

  it.each([
    ['a fraction', [['a', 1.5]], 'must be a safe integer, such as a number of cents, but is 1.5'],
    ['a text', [['a', '5']], 'must be a safe integer'],
    ['null', [['a', null]], 'must be a safe integer'],
    ['no safe integer', [['a', 2 ** 53]], 'must be a safe integer'],
    [
      'two amounts past the safe integers',
      [
        ['a', 2 ** 52],
        ['a', 2 ** 52],
      ],
      'must be a safe integer',
    ],
    ['a key alone', ['a'], 'a list of pairs [key, amount]'],
    [
      'too many keys',
      Array.from({ length: LIMITS.keysPerCustomerMax + 1 }, (_, at) => [at, 1]),
      'at most 256',
    ],
  ])('fail while a customer has %s, and name that customer', async (_, lines, reason) => {
    await open([sums]);
    await set('ada', [['b', 7]]);
    await set('bob', lines);
    for (const keys of [{}, { equals: 'b' }])
      await expect(totals('sums', { keys })).rejects.toMatchObject({
        code: 'FOLD_FAILED',
        message: expect.stringContaining(reason),
        details: { index: 'sums', customerId: 'bob' },
      });
    await set('bob', [['b', 1]]);
    expect(await totals('sums')).toEqual([{ key: 'b', customers: 2, sum: 8 }]);
  });

  it('fail only for a key whose sum is no safe integer, and are exact again when it has fallen', async () => {
    await open([sums]);
    const ids = Array.from({ length: 40 }, (_, at) => `c${at}`);
    for (const id of ids)
      await set(id, [
        ['big', Number.MAX_SAFE_INTEGER],
        ['small', 1],
      ]);
    await expect(totals('sums')).rejects.toMatchObject({
      code: 'FOLD_FAILED',
      message: expect.stringContaining(`"big" in index 'sums' is ${40n * BigInt(Number.MAX_SAFE_INTEGER)}`),
    });
    expect(await totals('sums', { keys: { equals: 'small' } })).toEqual([
      { key: 'small', customers: 40, sum: 40 },
    ]);
    for (const id of ids) await set(id, [['big', 3]]);
    expect(await totals('sums')).toEqual([{ key: 'big', customers: 40, sum: 120 }]);
  });

  it('add any number of amounts under one key', async () => {
    await open([sums]);
    await set('ada', Array(1000).fill(['a', 2]));
    expect(await totals('sums')).toEqual([{ key: 'a', customers: 1, sum: 2000 }]);
  });

  const doubled = defineIndex({
    ...ofAccount,
    amounts: ({ lines }) => lines.map(([key, amount]) => [key, 2 * Number(amount)]),
  });
  const withoutAmounts = { ...plain, name: 'sums' };
  const changesOfKind: Change[] = [
    ['keys for amounts', sums, withoutAmounts, 8],
    ['amounts for keys', withoutAmounts, sums, undefined],
  ];
  const changes: Change[] = [['other amounts', sums, doubled, 8], ...changesOfKind];
  const restart = async (indexes: Index[], options: NodeOptions = {}) => {
    await node.close();
    await open(indexes, options);
  };
  const fill = async (index: Index) => {
    await open([index]);
    await set('ada', [['a', 7]]);
    await totals('sums');
  };
  const expectStopUntilUndone = async ([, first, changed, sum]: Change, options: NodeOptions = {}) => {
    await fill(first);
    await restart([changed], options);
    await set('ada', [['a', 8]]);
    await expect(totals('sums')).rejects.toThrow('Raise its version, or undo the change');
    await restart([first]);
    expect(await totals('sums')).toEqual([{ key: 'a', customers: 1, sum }]);
  };

  it.for(changes)(
    'stay right when a node is refused for a change to %s without a new version',
    async ([, first, changed, sum]) => {
      await fill(first);
      await set('ada', [['a', 8]]);
      // PostgreSQL refuses the node as it opens, and the embedded engine refuses its calls.
      const serving = restart([changed], { onFatal: () => undefined }).then(() => set('ada', [['a', 9]]));
      await expect(serving).rejects.toThrow("index 'sums' has changed");
      await restart([first]);
      expect(await totals('sums')).toEqual([{ key: 'a', customers: 1, sum }]);
    },
  );

  it.for(changesOfKind)('fail after an accepted change to %s, and are right when it is undone', (change) =>
    expectStopUntilUndone(change, { settings: { acceptChange: ['sums'] } }),
  );

  onEmbeddedEngine(() => {
    describe('before the cluster records its model', () => {
      beforeEach(async () => {
        const store = await storeAtPreviousLevel(4);
        database.openNode = (features, options) => openTestNodeWith(features, { ...options, store });
      });

      it.for(changes)(
        'fail after a change to %s without a new version, and are right when it is undone',
        (change) => expectStopUntilUndone(change),
      );

      it('get no amounts of a changed definition from a redaction', async () => {
        await fill(sums);
        await restart([doubled]);
        const redaction = { revision: 0, path: ['lines', '0', '1'], replacement: utf8Bytes('1') };
        await node.store.redact({ customerId: 'ada', aggregateType, ...redaction }, anyCall);
        await restart([sums]);
        expect(await totals('sums')).toEqual([{ key: 'a', customers: 1, sum: 1 }]);
      });
    });
  });

  it('are not answered by an earlier version without amounts', async () => {
    await fill(withoutAmounts);
    await restart([withoutAmounts, { ...sums, version: 2 }]);
    expect(await totals('sums')).toEqual([{ key: 'a', customers: 1, sum: 7 }]);
  });
});
