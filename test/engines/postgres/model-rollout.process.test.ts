import { it, onTestFinished } from 'vitest';
import type { Model } from '../../../src/core/model/index.js';
import type { RingfoldNode } from '../../../src/service/node.js';
import { newSchemaName, startPostgresNode } from '../../support/postgres-node.js';
import { hasTestDatabase, testDatabase } from '../../support/postgres-server.js';
import { ROLLOUT_SETTINGS, tryRollout } from '../../support/rollout-trial.js';
import { patiently, waitUntil } from '../../support/wait-until.js';
import { oldModel } from '../../support/wishlist-models.js';

it.skipIf(!hasTestDatabase())(
  'no call fails while a model is rolled out on PostgreSQL and taken back',
  async () => {
    const database = await testDatabase();
    const options = {
      url: database.url,
      schema: newSchemaName(),
      settings: { ...ROLLOUT_SETTINGS, partitions: 8 },
    };
    const nodes = new Map<number, RingfoldNode>();
    onTestFinished(async () => {
      await Promise.all([...nodes.values()].map((node) => node.close()));
      await database.stop();
    });
    const restart = async (at: number, model: Model) => {
      const stopped = nodes.get(at);
      nodes.delete(at);
      await stopped?.handOver(500);
      await stopped?.close();
      nodes.set(at, await startPostgresNode({ ...options, model }));
    };
    for (const at of [0, 1, 2]) await restart(at, oldModel);
    await tryRollout({ until: waitUntil, patiently, running: () => [...nodes.values()], restart });
  },
);
