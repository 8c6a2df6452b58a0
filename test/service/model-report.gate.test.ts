import { expect, it, onTestFinished } from 'vitest';
import { PrometheusMetrics } from '../../src/adapters/prometheus-metrics.js';
import { askMembers } from '../../src/cli/status/cluster-status.js';
import { findingsOf } from '../../src/cli/status/findings.js';
import { RingfoldError } from '../../src/core/errors.js';
import {
  customer,
  customerModel,
  defineAggregate,
  defineIndex,
  filter,
  type Model,
  z,
} from '../../src/core/model/index.js';
import { modelFingerprint } from '../../src/core/model/model-fingerprint.js';
import { gapsText, modelGaps, summaryOf } from '../../src/core/model/model-summary.js';
import { withPreviousModel } from '../../src/core/model/rollout.js';
import { builtInModel } from '../../src/core/shop/built-in-model.js';
import { NODE_METRIC_DEFINITIONS } from '../../src/ports/node-metrics.js';
import { ModelFailures } from '../../src/service/routing/model-failures.js';
import { ManualClock } from '../support/manual-clock.js';
import { MemoryCluster } from '../support/memory-cluster.js';
import { anyCall } from '../support/open-node.js';
import { aGet, anAppend, anEvent } from '../support/store-requests.js';
import { aWallet, paidTwice } from '../support/wallet-model.js';
import { add, GOING_BACK, lookUp, NEW_MODEL, OLD_MODEL } from './routing/mixed-models.js';

/** Messages name the nodes by their positions. */
async function start(model: Model) {
  const cluster = await MemoryCluster.start({ nodes: 3, model, settings: { ...GOING_BACK, partitions: 1 } });
  onTestFinished(() => cluster[Symbol.asyncDispose]());
  const node = (at: number) => cluster.nodes[at]!.node;
  const positionOf = (nodeId: string) => cluster.nodes.findIndex(({ id }) => id === nodeId);
  return {
    cluster,
    node,
    async restart(next: Model, ...positions: number[]) {
      for (const at of positions) {
        await cluster.stop(cluster.nodes[at]!);
        await cluster.restart(cluster.nodes[at]!, next);
        await cluster.settled();
      }
    },
    async findings() {
      const { admin } = node(0);
      const view = await admin.describeCluster();
      const inOrder = view.members.toSorted((a, b) => positionOf(a.nodeId) - positionOf(b.nodeId));
      const members = await askMembers(inOrder, ({ nodeId }) => admin.describeNode(anyCall, nodeId));
      return findingsOf({ ...view, members })
        .filter(({ kind }) => kind !== 'derived_being_built')
        .map(({ severity, message }) => `${severity}: ${message}`)
        .map((line) =>
          inOrder.reduce(
            (text, { nodeId }) => text.replaceAll(nodeId.slice(0, 8), String(positionOf(nodeId))),
            line,
          ),
        );
    },
    metrics(at: number) {
      const metrics = new PrometheusMetrics({ definitions: NODE_METRIC_DEFINITIONS, ofProcess: false });
      node(at).meter(metrics);
      return metrics.text();
    },
  };
}

const lines = (...patterns: RegExp[]) => patterns.map((pattern) => expect.stringMatching(pattern));

function withStageAndIndex(model: Model, name: string): Model {
  const index = defineIndex({ name, version: 1, of: customer, keys: ({ tags }) => tags });
  return model.withAggregates([], [index], [filter({ name, of: customer, keep: () => true })]);
}

it('a rollout in two steps causes warnings, and neither a problem nor an error in the log', async () => {
  const [before, after] = [withStageAndIndex(OLD_MODEL, 'before'), withStageAndIndex(NEW_MODEL, 'after')];
  const { cluster, restart, findings, metrics } = await start(before);
  await restart(withPreviousModel(after, before), 1, 2);
  expect(await findings()).toEqual(
    lines(/^warning: the model of node 0 lacks state version 2/, /^warning: .* first step on nodes 1, 2:/),
  );
  expect(await metrics(1)).toContain('ringfold_previous_model 1');
  await restart(withPreviousModel(after, before), 0);
  // The first node in step two drops the stage of the previous model, for all.
  cluster.nodes[1]!.settings.acceptChange = ['before'];
  await restart(after, 1);
  expect(await findings()).toEqual(lines(/^warning: .* first step on nodes 0, 2:/));
  await restart(after, 0, 2);
  expect(await findings()).toEqual([]);
  expect(await metrics(1)).toContain(`ringfold_model_info{fingerprint="${modelFingerprint(after)}"} 1`);
  expect(cluster.nodes.flatMap(({ logger }) => logger.lines).join()).not.toContain('lacks');
});

it('status names the nodes whose folds differ, until all have the same', async () => {
  const doubling = customerModel.withAggregates([aWallet({ events: { paid: paidTwice } })]);
  const { restart, findings } = await start(customerModel.withAggregates([aWallet()]));
  await restart(doubling, 1);
  expect(await findings()).toEqual(lines(/^warning: the models differ.* on nodes 0, 2; \w+ on node 1/));
  await restart(doubling, 0, 2);
  expect(await findings()).toEqual([]);
});

it("a follower's failed fold stays in status until the stream is mended, and its metric ends by itself", async () => {
  const { cluster, node, findings, metrics } = await start(customerModel.withAggregates([aWallet()]));
  const at = cluster.nodes.findIndex((one) => one !== cluster.leaderOf(0));
  const { store, admin } = node(at);
  const aggregateType = 'wallet';
  await store.append(anAppend('ada', [anEvent('paid', { amount: 13 })], { aggregateType }), anyCall);
  await cluster.replicasAgree();
  await expect(async () =>
    store.get(aGet('ada', { aggregateType, consistency: 'eventual' }), anyCall),
  ).rejects.toThrow('secret');
  expect(await findings()).toEqual(lines(/^warning: on node.* 'wallet' fails on a stored event 'paid'/));
  expect(await metrics(at)).toContain('ringfold_failed_folds 1');
  await store.remove({ customerId: 'ada' }, anyCall);
  await cluster.until(
    () => admin.describeThisNode().modelStatus!.failedFolds.length === 0,
    'the failure ends',
  );
  expect(await findings()).toEqual([]);
});

it('step one warns if an append without a version will mean another one', async () => {
  const { cluster } = await start(withPreviousModel(NEW_MODEL, OLD_MODEL));
  expect(cluster.nodes[0]!.logger.lines).toContainEqual(
    expect.stringMatching(/^warn.*in step two, .*'added'.* means version 2, not 1/),
  );
});

it('status names the events that nodes cannot read, until they have the model again', async () => {
  const { cluster, node, restart, findings, metrics } = await start(NEW_MODEL);
  await add(node(0), 'ana', 'list');
  await cluster.replicasAgree();
  await restart(OLD_MODEL, 1);
  await lookUp(node(1).store, 'ana', { consistency: 'eventual' });
  expect(await findings()).toEqual(
    lines(/^problem: the model of node 1 lacks/, /^warning: node 1 cannot read .*other nodes have answered/),
  );
  await restart(OLD_MODEL, 0, 2);
  expect(await findings()).toEqual(lines(/^problem: nodes 0, 1, 2 cannot read .* next lookup will fail/));
  for (const aggregateType of ['list', 'typo'])
    await expect(cluster.patiently(() => lookUp(node(1).store, 'ana', { aggregateType }))).rejects.toThrow(
      "the node's model",
    );
  expect(await findings()).toEqual([
    "problem: nodes 0, 1, 2 cannot read version 2 of event 'added' of aggregate 'list': 1 lookup failed. Restart them with the model that wrote this data",
  ]);
  for (const result of ['answered', 'failed'])
    expect(await metrics(1)).toContain(`ringfold_outdated_lookups_total{result="${result}"} 1\n`);
  await restart(withPreviousModel(NEW_MODEL, OLD_MODEL), 0);
  expect((await findings()).join()).not.toContain('problem');
  await restart(NEW_MODEL, 0, 1, 2);
  expect(await findings()).toEqual([]);
});

it('status names a failed segment until it is deleted', async () => {
  const { cluster, node, restart, findings, metrics } = await start(OLD_MODEL);
  const condition = JSON.stringify({ state: 'count', aggregate: 'merged', gte: 1 });
  await node(0).store.defineSegment({ name: 'keen', condition }, anyCall);
  await restart(NEW_MODEL, 0, 1, 2);
  await cluster.until(async () => (await findings()).join().includes('0, 1, 2'), 'all know the segment');
  expect(await findings()).toEqual(lines(/^problem: segment 'keen' has failed .*count/));
  expect(await metrics(2)).toContain('ringfold_failed_segments 1');
  await node(0).store.deleteSegment({ name: 'keen' }, anyCall);
  await cluster.until(async () => (await findings()).length === 0, 'all have forgotten the segment');
});

it('status and the log say what a replaced customer loses, and status notices a rule on one node', async () => {
  const replacement = (allow?: () => true) => {
    const events = { seen: { schema: z.object({}), fold: () => 1, allow } };
    return builtInModel.withAggregates([
      defineAggregate({ type: 'customer', stateVersion: 1, initial: 0, events }),
    ]);
  };
  const { cluster, restart, findings } = await start(replacement());
  await restart(
    replacement(() => true),
    2,
  );
  const losses =
    /^warn.* replaces the built-in customer, .*loses the built-in indexes.*email.*customer\.extend/;
  expect(await findings()).toEqual(
    lines(/^warning: the models differ.* on nodes 0, 1; \w+ on node 2/, losses),
  );
  expect(cluster.nodes[0]!.logger.lines).toContainEqual(expect.stringMatching(losses));
});

it('extensions are compared without the parts that change with the version of Ringfold', () => {
  const rated = { schema: z.object({}), fold: () => ({}) };
  const first = customer.extend({ stateVersion: 1, events: {} });
  const second = customerModel.withAggregates([customer.extend({ stateVersion: 2, events: { rated } })]);
  const eventVersions = new Map([...first.eventVersions, ['later', 1]]);
  const upgraded = builtInModel.withAggregates([
    { ...first, stateVersion: first.stateVersion + 1, eventVersions },
  ]);
  const own = customerModel.withAggregates([first]);
  const lacking = (one: Model, other: Model) => gapsText(modelGaps(summaryOf(one), summaryOf(other)));
  expect(lacking(own, upgraded)).toBe('');
  expect(modelFingerprint(own)).toBe(modelFingerprint(upgraded));
  expect(lacking(customerModel, own)).toBe("the extension of 'customer'");
  expect(lacking(own, second)).toBe(
    "state version 2 of aggregate 'customer', event 'rated' of aggregate 'customer'",
  );
});

it('a node lists the latest 20 unreadable events for an hour', async () => {
  const clock = new ManualClock();
  const failures = new ModelFailures(clock);
  for (let version = 1; version <= 21; version++) {
    const details = { aggregate: 'list', eventType: 'added', version };
    failures.record(new RingfoldError('MODEL_OUTDATED', 'unknown', { details }), 'failed');
  }
  expect(failures.unreadable).toHaveLength(20);
  expect(failures.unreadable[0]).toMatchObject({ version: 2 });
  await clock.advance(3_600_000);
  expect(failures.unreadable).toEqual([]);
});
