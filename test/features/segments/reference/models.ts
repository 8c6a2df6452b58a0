/** The models of the generated persons. Their folds depend on the order of events, so a wrong merge changes a state. */
import { activity, createModel, customer, defineAggregate, z } from '../../../../src/core/model/index.js';

const tickets = {
  stateVersion: 1,
  initial: { open: 0, topic: '' },
  events: {
    opened: {
      schema: z.strictObject({ topic: z.string(), minutes: z.number() }),
      fold: ({ open }: { open: number }, { data }: { data: { topic: string } }) => ({
        open: open + 1,
        topic: data.topic,
      }),
    },
    solved: {
      schema: z.strictObject({}),
      fold: ({ open, topic }: { open: number; topic: string }) => ({ open: Math.max(0, open - 1), topic }),
    },
  },
};

const others = [
  activity,
  defineAggregate({ type: 'merged-tickets', merge: true, ...tickets }),
  defineAggregate({ type: 'own-tickets', ...tickets }),
];

export const TICKET_AGGREGATES = ['merged-tickets', 'own-tickets'];

const extended = customer.extend({
  stateVersion: 1,
  initial: { stamps: 0, tier: '' },
  events: {
    'order-placed': { fold: ({ stamps }) => ({ stamps: stamps + 1 }) },
    tagged: { fold: ({ stamps }) => ({ stamps: stamps + 2 }) },
    'shop.tier-set': {
      schema: z.strictObject({ tier: z.string() }),
      fold: ({ stamps }, { data }) => ({ tier: data.tier, stamps: Math.floor(stamps / 2) }),
    },
  },
});

export const BUILT_IN_MODEL = createModel([customer, ...others]);
export const EXTENDED_MODEL = createModel([extended, ...others]);
