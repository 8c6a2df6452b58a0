import { expect, it } from 'vitest';
import { askMembers } from '../../src/cli/status/cluster-status.js';
import { findingsOf } from '../../src/cli/status/findings.js';
import { customer, customerModel, defineIndex } from '../../src/core/model/index.js';
import { accountModel, anAccountAppend } from '../support/account-model.js';
import { anyCall } from '../support/open-node.js';
import { clusterAtPreviousLevel } from '../support/previous-level.js';

it('status says that a unique index only reports duplicates, until the upgrade', async () => {
  const index = (name: string, unique: boolean) =>
    defineIndex({ name, version: 1, of: customer, unique, keys: ({ tags }) => tags });
  const model = customerModel.withAggregates([], [index('login', true), index('label', false)]);
  await using cluster = await clusterAtPreviousLevel(1, { nodes: 3, model });
  const { admin } = cluster.running[0]!.node;
  const warnings = async () => {
    const view = await admin.describeCluster();
    const members = await askMembers(view.members, ({ nodeId }) => admin.describeNode(anyCall, nodeId));
    return findingsOf({ ...view, members }).filter(({ kind }) => kind === 'unique_not_enforced');
  };
  expect(await warnings()).toMatchObject([
    { severity: 'warning', message: expect.stringMatching(/'login' only reports.*`ringfold upgrade`/) },
  ]);
  await cluster.patiently(() => admin.upgrade({ checkOnly: false }, anyCall));
  expect(await warnings()).toEqual([]);
});

it('status has a problem once a customer whom a unique index has left out stops all new keys', async () => {
  await using cluster = await clusterAtPreviousLevel(1, { nodes: 1, model: accountModel });
  const { admin, store } = cluster.running[0]!.node;
  const failing = async () => {
    const view = await admin.describeCluster();
    const members = await askMembers(view.members, ({ nodeId }) => admin.describeNode(anyCall, nodeId));
    return findingsOf({ ...view, members }).filter(({ kind }) => kind === 'derived_failing');
  };
  await store.append(anAccountAppend('ada', 'emails', ['torn']), anyCall);
  await cluster.until(async () => (await failing()).length > 0, 'the index has left the customer out');
  expect(await failing()).toMatchObject([{ severity: 'warning' }]);
  await cluster.patiently(() => admin.upgrade({ checkOnly: false }, anyCall));
  expect(await failing()).toMatchObject([
    { severity: 'problem', message: expect.stringContaining('reads and all writes with a new key fail') },
  ]);
});
