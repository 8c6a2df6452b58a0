import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { declarationOf } from '../../../src/core/model/declare-model.js';
import { customerModel, type Model } from '../../../src/core/model/index.js';
import type { RingfoldNode } from '../../../src/service/node.js';
import { newSchemaName, startPostgresNode } from '../../support/postgres-node.js';
import { hasTestDatabase, type TestDatabase, testDatabase } from '../../support/postgres-server.js';
import { waitUntil } from '../../support/wait-until.js';
import { aWallet, paid } from '../../support/wallet-model.js';

const GUARDED = customerModel.withAggregates([aWallet({ events: { paid: { ...paid, allow: () => true } } })]);

let database: TestDatabase;

describe.skipIf(!hasTestDatabase())('a rollout on PostgreSQL', () => {
  beforeAll(async () => {
    database = await testDatabase();
  });
  afterAll(() => database.stop());

  it('lets the last node of the old model restart, and refuses that model once it is replaced', async (context) => {
    const options = { url: database.url, schema: newSchemaName(), settings: { partitions: 2 } };
    const start = async (model: Model) => {
      const node = await startPostgresNode({ ...options, model });
      context.onTestFinished(() => node.close());
      return node;
    };
    const restart = async (node: RingfoldNode, model: Model) => {
      await node.close();
      const isPresent = ({ nodeId, status }: { nodeId: string; status: string }) =>
        nodeId === node.nodeId && status !== 'removed';
      await waitUntil(() => !updated.record!.members.some(isPresent), 'the node has left');
      // The running node has now had its chance to record the guard.
      await updated.engine.catalog.propose({
        kind: 'declare_model',
        nodeId: updated.nodeId,
        model: declarationOf(GUARDED),
      });
      return await start(model);
    };
    const old = await start(customerModel);
    const updated = await start(GUARDED);
    const restarted = await restart(old, customerModel);
    await restart(restarted, GUARDED);
    await expect(start(customerModel)).rejects.toThrow('--accept-change wallet');
  });
});
