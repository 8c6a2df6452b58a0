import { expect, it } from 'vitest';
import { checkProjection, defineAggregate, defineProjection, z } from '../../../src/core/model/index.js';
import { thrownBy } from '../../support/thrown-by.js';

const counter = defineAggregate({
  type: 'counter',
  stateVersion: 1,
  initial: 0,
  events: {
    counted: { schema: z.int(), fold: (state, event) => state + event.data },
    reset: { schema: z.null(), fold: () => 0 },
  },
});
type Definition = Parameters<typeof defineProjection<typeof counter, unknown, 'counted' | 'reset'>>[0];

const sums = {
  name: 'sums',
  version: 1,
  from: { aggregate: counter },
  initial: 0,
  key: (event: { data: unknown }) => (event.data === null ? undefined : Math.abs(Number(event.data)) % 2),
  add: (total: number, event: { data: unknown }): unknown => total + Number(event.data),
  merge: (a: number, b: number): unknown => a + b,
};
const define = (change: object = {}) => defineProjection({ ...sums, ...change } as unknown as Definition);
const counted = (...numbers: number[]) => numbers.map((data) => ({ type: 'counted', data }));

it('counts the events of a test by key, in the order of the keys', () => {
  expect(checkProjection(define(), [...counted(3, 4, 5, 8), { type: 'reset', data: null }])).toEqual([
    { key: 0, value: 12 },
    { key: 1, value: 8 },
  ]);
});

it('counts by customer, with the state after each event, and begins again after a drop', () => {
  const totals = define({
    key: undefined,
    merge: undefined,
    initial: [],
    add: (total: unknown[], event: { type: string; state: unknown }) =>
      event.type === 'reset' ? undefined : [...total, event.state],
  });
  const events = [
    ...counted(1, 2).map((event) => ({ ...event, customerId: 'ana' })),
    ...counted(5).map((event) => ({ ...event, customerId: 'ben' })),
    { type: 'reset', data: null, customerId: 'ana' },
    { type: 'counted', data: 7, customerId: 'ana' },
    { type: 'counted', data: 1, customerId: 'cem' },
    { type: 'reset', data: null, customerId: 'cem' },
  ];
  expect(checkProjection(totals, events)).toEqual([
    { key: 'ana', value: [7] },
    { key: 'ben', value: [5] },
  ]);
});

it('takes the time of an event as a client does, or in milliseconds', () => {
  const byTime = define({ key: (event: { occurredAtMs: number }) => event.occurredAtMs });
  const events = [
    { type: 'counted', data: 1, occurredAt: '1970-01-02' },
    { type: 'counted', data: 2, occurredAtMs: 86_400_000 },
    { type: 'counted', data: 4 },
  ];
  expect(checkProjection(byTime, events)).toEqual([
    { key: 86_400_000, value: 3 },
    { key: Date.parse('2026-01-01T00:00:02Z'), value: 4 },
  ]);
});

it('takes any data that the schema accepts, even if it is not JSON', () => {
  const visits = defineAggregate({
    type: 'visits',
    stateVersion: 1,
    initial: 0,
    events: { seen: { schema: z.coerce.string().default('never'), fold: (state) => state + 1 } },
  });
  const events = [undefined, new Date(0)].map((data) => ({ type: 'seen', data }));
  const counts = define({ from: { aggregate: visits }, key: () => 'all', add: (total: number) => total + 1 });
  expect(checkProjection(counts, events)).toEqual([{ key: 'all', value: 2 }]);
});

let calls = 0;
it.each<[string, object, string]>([
  [
    'a merge that depends on order',
    { merge: (a: number, b: number) => a - b },
    'merge depends on order. For the key 1, merge(a, b) is -2, but merge(b, a) is 2:\n' +
      '  a counts events[5] (counted 7)\n  b counts events[6] (counted 9)',
  ],
  [
    'a merge that depends on grouping',
    { merge: (a: number, b: number) => (a + b) / 2, key: () => 'all' },
    'merge and add give different totals. For the key "all", merge(a, b) is 7, but adding all events gives 14:\n',
  ],
  [
    'an initial value that each partition counts once more',
    { initial: 10 },
    'merge and add give different totals. For the key 1, merge(a, b) is 36, but adding all events gives 26:\n',
  ],
  [
    'an add that remembers',
    { add: (total: number) => total + ++calls },
    'add depends on something else than its arguments. For the key 1, first it gave',
  ],
  [
    'a key that remembers',
    { key: () => ++calls },
    'key depends on something else than its arguments. For events[0], first it gave',
  ],
])('finds %s, and shows it by few events', (_what, change, message) => {
  const error = thrownBy(() => checkProjection(define(change), counted(1, 2, 3, 4, 5, 7, 9)));
  expect(error.code).toBe('INVALID_MODEL');
  expect(error.message).toContain(`projection 'sums' version 1: ${message}`);
  expect(error.message.match(/events\[/g)?.length ?? 0).toBeLessThanOrEqual(2);
});

it('finds what changes its arguments, in code without strict mode too', () => {
  const add = new Function('total', 'event', 'total.sum += event.data; return total');
  const merge = (a: { sum: number }) => a;
  const changing = define({ initial: { sum: 0 }, add, merge });
  const error = thrownBy(() => checkProjection(changing, counted(1)));
  expect(error.message).toMatch(/^'add' of projection 'sums' version 1 failed .* it changed total.sum/);
});

it('refuses events that the aggregate refuses', () => {
  expect(thrownBy(() => checkProjection(define(), counted(1.5))).code).toBe('INVALID_EVENT');
});
