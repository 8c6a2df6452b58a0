import { expect, it } from 'vitest';
import { builtInModel } from '../../src/core/model/built-in-model.js';
import type { Index, Projection } from '../../src/core/model/derived.js';
import {
  createModel,
  customer,
  defineAggregate,
  defineIndex,
  defineProjection,
  z,
} from '../../src/core/model/index.js';
import { summaryOf } from '../../src/core/model/model-summary.js';
import { ModelWatch } from '../../src/engines/raft/cluster/model-watch.js';
import { RecordingLogger } from '../support/recording-logger.js';

const aggregate = (type: string, stateVersion = 1) =>
  defineAggregate({
    ...{ type, stateVersion, initial: {} },
    events: { happened: { schema: z.strictObject({}), fold: (state) => state } },
  });
const modelWith = (...aggregates: ReturnType<typeof aggregate>[]) =>
  summaryOf(builtInModel.withAggregates(aggregates));

it('a node says once, as an error, what the models of others have and its own lacks', () => {
  const logger = new RecordingLogger();
  const watch = new ModelWatch(modelWith(aggregate('cart', 2), aggregate('own')), logger);
  watch.note('same', modelWith(aggregate('cart', 2)));
  watch.note('older', modelWith(aggregate('cart', 1)));
  watch.note('does-not-say', []);
  expect(logger.lines).toEqual([]);
  for (const nodeId of ['b', 'c', 'b']) watch.note(nodeId, modelWith(aggregate('customer')));
  watch.note('b', modelWith(aggregate('cart', 3)));
  expect(logger.lines).toEqual([
    expect.stringMatching(/^error: .* lacks aggregate 'customer', which node b has\. .*--model/),
    expect.stringContaining("lacks state version 3 of aggregate 'cart'"),
  ]);
});

it('a node says which indexes and projections it lacks, but no old version of its own', () => {
  const logger = new RecordingLogger();
  const index = (version: number) =>
    defineIndex({ name: 'tags', version, of: customer, keys: ({ tags }) => tags });
  const sales = defineProjection({
    ...{ name: 'sales', version: 1, from: { aggregate: customer }, initial: 0 },
    add: (total) => total + 1,
  });
  const summary = (...derived: (Index | Projection)[]) => summaryOf(builtInModel.withAggregates([], derived));
  const watch = new ModelWatch(summary(index(2)), logger);
  watch.note('older', summary(index(1)));
  // What is built in, an older version of Ringfold may lack.
  new ModelWatch(summaryOf(createModel([customer])), logger).note('same', summaryOf(builtInModel));
  expect(logger.lines).toEqual([]);
  watch.note('b', summary(index(2), index(3), sales));
  expect(logger.lines).toEqual([
    expect.stringContaining(
      "lacks version 3 of index 'tags', version 1 of projection 'sales', which node b has",
    ),
  ]);
});
