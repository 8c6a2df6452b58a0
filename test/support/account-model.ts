/** A model with a unique index of each kind. The address `torn` makes the functions of its indexes throw. */
import { createModel, defineAggregate, defineIndex, z } from '../../src/core/model/index.js';
import { anAppend, anEvent } from './store-requests.js';

export const account = defineAggregate({
  type: 'account',
  stateVersion: 1,
  initial: { emails: [] as string[], seats: {} as Record<string, number>, notes: '' },
  events: {
    emails: {
      schema: z.array(z.string()),
      fold: (state, { data }) => ({ ...state, emails: data }),
    },
    seats: {
      schema: z.record(z.string(), z.int()),
      fold: (state, { data }) => ({ ...state, seats: data }),
    },
    coupons: { schema: z.array(z.string()), fold: (state) => state },
    noted: {
      schema: z.object({ length: z.int() }),
      fold: (state, { data }) => ({ ...state, notes: 'x'.repeat(data.length) }),
    },
  },
});

function checked(key: string): string {
  if (key === 'torn') throw new Error('the address is torn');
  return key;
}

export const emailIndex = (more: { version?: number; unique?: boolean; normalize?: undefined } = {}) =>
  defineIndex({
    name: 'login',
    version: 1,
    of: account,
    unique: true,
    events: ['emails', 'noted'],
    normalize: (text) => text.toLowerCase(),
    keys: ({ emails }) => emails.map(checked),
    ...more,
  });

const bySeat = defineIndex({
  name: 'seat',
  version: 1,
  of: account,
  unique: true,
  events: ['seats'],
  amounts: ({ seats }) => Object.entries(seats),
});

const byCoupon = defineIndex({
  name: 'coupon',
  version: 1,
  of: account,
  unique: true,
  events: ['coupons'],
  eventKeys: (event) => (event.type === 'coupons' ? event.data.map(checked) : []),
});

export const accountModel = createModel([account], [emailIndex(), bySeat, byCoupon]);

export function anAccountAppend(customerId: string, type: string, data: unknown, more = {}) {
  return anAppend(customerId, [anEvent(type, data)], { aggregateType: 'account', ...more });
}
