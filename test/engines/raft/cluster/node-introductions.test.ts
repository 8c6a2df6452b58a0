import { expect, it } from 'vitest';
import {
  createModel,
  customer,
  defineAggregate,
  defineIndex,
  defineProjection,
  z,
} from '../../../../src/core/model/index.js';
import { type ModelSummary, summaryOf } from '../../../../src/core/model/model-summary.js';
import type { Index, Projection } from '../../../../src/core/model/view-types.js';
import { builtInModel } from '../../../../src/core/shop/built-in-model.js';
import { Introductions } from '../../../../src/engines/raft/cluster/node-introductions.js';
import { anIdentity, identifyingPeers, knownCluster } from '../../../support/known-cluster.js';
import { ManualClock } from '../../../support/manual-clock.js';
import { nobodyKnown } from '../../../support/nobody.js';
import { RecordingLogger } from '../../../support/recording-logger.js';

const aggregate = (type: string, stateVersion = 1) =>
  defineAggregate({
    type,
    stateVersion,
    initial: {},
    events: { happened: { schema: z.strictObject({}), fold: (state) => state } },
  });
const modelWith = (...aggregates: ReturnType<typeof aggregate>[]) =>
  summaryOf(builtInModel.withAggregates(aggregates));

/** Returns a function that lets a node with this model ask another node that has another model. */
function nodeWith(own: ModelSummary, logger: RecordingLogger) {
  let other = anIdentity('');
  const introductions = new Introductions({
    parts: { clock: new ManualClock(), logger, advertised: (address) => address },
    settings: { zone: '', bootstrap: false },
    cluster: knownCluster('self'),
    model: own,
    peers: identifyingPeers(async () => other),
    membership: nobodyKnown,
  });
  return (nodeId: string, model: ModelSummary) => {
    other = anIdentity(nodeId, { model });
    return introductions.ask({ nodeId });
  };
}

it('a node says once, as an error, what the models of others have and its own lacks', async () => {
  const logger = new RecordingLogger();
  const meet = nodeWith(modelWith(aggregate('cart', 2), aggregate('own')), logger);
  await meet('same', modelWith(aggregate('cart', 2)));
  await meet('older', modelWith(aggregate('cart', 1)));
  await meet('does-not-say', []);
  expect(logger.lines).toEqual([]);
  for (const nodeId of ['b', 'c', 'b']) await meet(nodeId, modelWith(aggregate('customer')));
  await meet('b', modelWith(aggregate('cart', 3)));
  expect(logger.lines).toEqual([
    expect.stringMatching(/^error: .* lacks aggregate 'customer', which node b has\. .*--model/),
    expect.stringContaining("lacks state version 3 of aggregate 'cart'"),
  ]);
});

it('a node says which indexes and projections it lacks, but no old version of its own', async () => {
  const logger = new RecordingLogger();
  const index = (version: number) =>
    defineIndex({ name: 'tags', version, of: customer, keys: ({ tags }) => tags });
  const sales = defineProjection({
    name: 'sales',
    version: 1,
    from: { aggregate: customer },
    initial: 0,
    add: (total) => total + 1,
  });
  const summary = (...derived: (Index | Projection)[]) => summaryOf(builtInModel.withAggregates([], derived));
  const meet = nodeWith(summary(index(2)), logger);
  await meet('older', summary(index(1)));
  // What is built in, an older version of Ringfold may lack.
  await nodeWith(summaryOf(createModel([customer])), logger)('same', summaryOf(builtInModel));
  expect(logger.lines).toEqual([]);
  await meet('b', summary(index(2), index(3), sales));
  expect(logger.lines).toEqual([
    expect.stringContaining(
      "lacks version 3 of index 'tags', version 1 of projection 'sales', which node b has",
    ),
  ]);
});
