/** A small model that uses every feature which leaves rows in a store. */
import {
  defineAggregate,
  defineIndex,
  defineProjection,
  filter,
  z,
} from '../../../../src/core/model/index.js';

export const HOUR_MS = 3_600_000;
export const READINGS_KEPT = 5;

const booked = z.strictObject({ cents: z.int(), tag: z.string(), isPoison: z.boolean() });
export type Booked = z.infer<typeof booked>;

/** The aggregate that consumers react to. */
const account = defineAggregate({
  type: 'account',
  stateVersion: 1,
  initial: { cents: 0, tag: '' },
  mask: ['tag'],
  events: {
    booked: { schema: booked, fold: ({ cents }, { data }) => ({ cents: cents + data.cents, tag: data.tag }) },
  },
});

/** Its streams are truncated. */
const meter = defineAggregate({
  type: 'meter',
  stateVersion: 1,
  initial: { sum: 0, tag: '' },
  events: {
    booked: { schema: booked, fold: ({ sum }, { data }) => ({ sum: sum + data.cents, tag: data.tag }) },
  },
  retain: { maxCount: READINGS_KEPT },
});

const sum = {
  version: 1,
  initial: 0,
  add: (total: number, { data }: { data: Booked }) => total + data.cents,
};
const byTag = { key: ({ data }: { data: Booked }) => data.tag, merge: (a: number, b: number) => a + b };

export const INDEXES = [account, meter].flatMap((aggregate) => {
  const of = aggregate as typeof account;
  return [
    defineIndex({ name: `${of.type}-tag`, version: 1, of, keys: ({ tag }) => [tag] }),
    defineIndex({ name: `${of.type}-amounts`, version: 1, of, eventKeys: ({ data }) => [data.cents] }),
  ];
});

export const PROJECTIONS = [account, meter].flatMap((aggregate) => {
  const from = { aggregate: aggregate as typeof account };
  const name = (suffix: string) => `${aggregate.type}-${suffix}`;
  return [
    defineProjection({ ...sum, from, name: name('by-customer') }),
    defineProjection({ ...sum, from, name: name('by-tag'), ...byTag }),
    defineProjection({ ...sum, from, name: name('recent-by-customer'), expiresAfterMs: 30 * HOUR_MS }),
    defineProjection({ ...sum, from, name: name('recent-by-tag'), ...byTag, expiresAfterMs: 30 * HOUR_MS }),
  ];
});

/** `activity` is built in. It takes what consumers append. */
export const AGGREGATES = ['account', 'meter', 'activity'];

export const MODEL = {
  aggregates: [account, meter, ...INDEXES, ...PROJECTIONS],
  intake: [filter({ name: 'no-zeros', of: account, keep: ({ data }) => data.cents !== 0 })],
};
