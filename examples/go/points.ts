import { defineAggregate, z } from 'ringfold/model';

const amount = z.strictObject({ amount: z.int().positive() });

export const points = defineAggregate({
  type: 'points',
  stateVersion: 1,
  state: z.object({ balance: z.int() }),
  initial: { balance: 0 },
  mask: [],
  events: {
    earned: {
      schema: amount,
      mask: [],
      fold: (state, { data }) => ({ balance: state.balance + data.amount }),
    },
    spent: {
      schema: amount,
      mask: [],
      fold: (state, { data }) => ({ balance: state.balance - data.amount }),
    },
  },
});
