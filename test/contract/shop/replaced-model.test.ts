import { expect, it } from 'vitest';
import { defineAggregate, type Model, z } from '../../../src/core/model/index.js';
import { builtInModel } from '../../../src/core/shop/built-in-model.js';
import { anyCall } from '../../support/open-node.js';
import { anAppend, anEvent, stateOf } from '../../support/store-requests.js';
import { newDatabase, openShopNode } from '../engine.js';

const aggregateType = 'activity';
const EVENTS = 20;

it('an aggregate that replaces a built-in one folds the events that are there, not the states stored for the other', async () => {
  const database = newDatabase();
  const stateWith = async (model: Model, append?: number) => {
    const node = await openShopNode({ database, model });
    const events = Array.from({ length: append ?? 0 }, (_, page) => anEvent('page-viewed', { page }));
    if (append) await node.store.append(anAppend('ada', events, { aggregateType }), anyCall);
    const { state } = await stateOf(node.store, 'ada', { aggregateType });
    await node.close();
    return state;
  };
  expect(await stateWith(builtInModel, EVENTS)).toMatchObject({ events: EVENTS });
  const own = defineAggregate({
    type: aggregateType,
    stateVersion: 1,
    initial: { pages: 0 },
    events: {
      'page-viewed': {
        schema: z.strictObject({ page: z.int() }),
        fold: ({ pages }) => ({ pages: pages + 1 }),
      },
    },
  });
  expect(await stateWith(builtInModel.withAggregates([own]))).toEqual({ pages: EVENTS });
});
