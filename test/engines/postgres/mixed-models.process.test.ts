import { it, onTestFinished } from 'vitest';
import type { Model } from '../../../src/core/model/index.js';
import {
  expectAllReadable,
  fill,
  GOING_BACK,
  NEW_MODEL,
  OLD_MODEL,
  ownedBy,
} from '../../service/routing/mixed-models.js';
import { newSchemaName, startPostgresNode } from '../../support/postgres-node.js';
import { hasTestDatabase, testDatabase } from '../../support/postgres-server.js';
import { patiently, waitUntil } from '../../support/wait-until.js';

it.skipIf(!hasTestDatabase())(
  'on PostgreSQL, an owner with an outdated model passes lookups on',
  async () => {
    const database = await testDatabase();
    onTestFinished(() => database.stop());
    const schema = newSchemaName();
    async function start(model: Model) {
      const settings = { ...GOING_BACK, partitions: 8, storeCacheBytes: 1, customerCacheBytes: 1 };
      const node = await startPostgresNode({ url: database.url, schema, model, settings });
      onTestFinished(() => node.close());
      return node;
    }
    const current = await start(NEW_MODEL);
    await fill(current, ['list', 'merged', 'extra']);
    const outdated = await start(OLD_MODEL);
    await waitUntil(() => ownedBy(outdated).length > 0, 'the second node owns a partition');
    await patiently(() => expectAllReadable(outdated, current));
  },
);
