/** An extended customer with a rule, an aggregate of the person, and one of each customer. */
import { customer, defineAggregate, z } from '../../src/core/model/index.js';

const member = customer.extend({
  stateVersion: 1,
  initial: { tier: 'none', cardNumber: '' },
  mask: ['cardNumber'],
  events: {
    joined: {
      schema: z.object({ tier: z.string(), cardNumber: z.string() }),
      mask: ['cardNumber'],
      fold: (state, { data }) => ({ ...state, ...data }),
    },
    untagged: { allow: ({ tier }) => tier !== 'gold' || 'a gold member keeps all tags' },
  },
});

const subscription = defineAggregate({
  type: 'subscription',
  stateVersion: 1,
  merge: true,
  initial: { plan: '', iban: '' },
  mask: ['iban'],
  events: {
    subscribed: {
      schema: z.object({ plan: z.string(), iban: z.string() }),
      mask: ['iban'],
      fold: (_, { data }) => data,
    },
  },
});

const wallet = defineAggregate({
  type: 'wallet',
  stateVersion: 1,
  initial: { coins: 0 },
  events: { filled: { schema: z.object({ coins: z.int() }), fold: (_, { data }) => data } },
});

export const CLUB_AGGREGATES = [member, subscription, wallet];
