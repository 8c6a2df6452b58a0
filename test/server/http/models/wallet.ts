/** Nobody spends more points than they have. */
import { defineAggregate, z } from 'ringfold/model';

const schema = z.strictObject({ points: z.int() });

export const wallet = defineAggregate({
  type: 'wallet',
  stateVersion: 1,
  initial: { points: 0 },
  events: {
    earned: { schema, fold: (state, { data }) => ({ points: state.points + data.points }) },
    spent: {
      schema,
      allow: (state, { data }) => data.points <= state.points || `only ${state.points} left`,
      fold: (state, { data }) => ({ points: state.points - data.points }),
    },
  },
});
