import { customer, z } from 'ringfold/model';

export const myCustomer = customer.extend({
  stateVersion: 1,
  initial: { cardNumber: null as string | null, lifetimePoints: 0 },
  mask: ['cardNumber'],
  events: {
    // An event of your own.
    'shop.card-issued': {
      schema: z.strictObject({ cardNumber: z.string() }),
      fold: (_, { data }) => ({ cardNumber: data.cardNumber }),
    },
    // A built-in event that also changes one of your fields.
    'loyalty-points-earned': {
      fold: (state, { data }) => ({ lifetimePoints: state.lifetimePoints + data.points }),
    },
    // A rule on a built-in event.
    'loyalty-points-spent': {
      allow: (state, { data }) => data.points <= state.points || `only ${state.points} points are left`,
    },
  },
});
