import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { createModel } from '../../../src/core/model/index.js';
import * as jobs from '../../support/job-rounds.js';
import { runBackup } from '../../support/node-backups.js';
import { anyCall, openTestNode } from '../../support/open-node.js';
import { TestCluster } from '../../support/restoring.js';
import { anAppend, anEvent } from '../../support/store-requests.js';
import { temporaryDirectory } from '../../support/temporary-directory.js';
import { waitUntil } from '../../support/wait-until.js';
import { aWallet, paid, paidTwice } from '../../support/wallet-model.js';

const aggregatesWith = (events: object) => [
  aWallet({ events }),
  aWallet({ type: 'meter', events, retain: { maxCount: 1 } }),
];

it('a restore with changed folds warns only of the aggregate with truncated streams', async () => {
  const source = await openTestNode({
    settings: { partitions: 1 },
    model: createModel(aggregatesWith({ paid })),
  });
  onTestFinished(() => source.close());
  await source.start({ client: 'node:1', control: 'node:2' });
  await waitUntil(() => source.record?.folds !== undefined, 'the folds are recorded');
  for (const aggregateType of ['wallet', 'meter'])
    for (let count = 0; count < 20; count++)
      await source.store.append(
        anAppend('ada', [anEvent('paid', { amount: 2 })], { aggregateType }),
        anyCall,
      );
  for (const partition of source.partitions) await jobs.retain(partition);
  const backup = join(await temporaryDirectory(), 'backup');
  await runBackup(source, [backup]);

  const target = await TestCluster.start({ partitions: 1, aggregates: aggregatesWith({ paid: paidTwice }) });
  await target.restore(backup);
  const { modelStatus } = await target.nodes[0]!.admin.describeNode(anyCall);
  expect(modelStatus!.changedFolds).toMatchObject([{ aggregate: 'meter', events: ['paid'] }]);
});
