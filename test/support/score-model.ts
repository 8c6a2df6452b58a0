import { z } from 'zod';
import { createModel, customer, defineAggregate } from '../../src/core/model/index.js';
import { anAppend, anEvent } from './store-requests.js';

/** A model whose aggregate `game` adds up the scored amounts, times `factor`, in the state's only field. */
export function scoreModel(stateVersion: number, { field = 'score', factor = 1 } = {}) {
  const game = defineAggregate({
    type: 'game',
    stateVersion,
    merge: true,
    initial: { [field]: 0 },
    mask: [],
    events: {
      scored: {
        schema: z.strictObject({ amount: z.number() }),
        mask: [],
        fold: (state, { data }) => ({ [field]: state[field]! + data.amount * factor }),
      },
    },
  });
  return createModel([customer, game]);
}

export const aScore = (customerId: string, amount: number) =>
  anAppend(customerId, [anEvent('scored', { amount })], { aggregateType: 'game' });

export const atLeast = (gte: number, state = 'score') => ({ state, aggregate: 'game', gte });
