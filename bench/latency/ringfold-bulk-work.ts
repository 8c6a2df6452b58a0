import type { CustomerState } from '../../src/core/model/index.js';
import { checkState, orderEvent } from '../customers.js';
import { checkThat } from '../harness.js';
import { buildNameIndex, countEvents, patiently, type RunningRingfold } from '../ringfold-nodes.js';
import type { BulkPlan, BulkWorks } from './bulk-work.js';

/** The work can run once on a store, because a built-in index cannot be dropped. */
export function ringfoldBulkWorks({ client }: RunningRingfold, plan: BulkPlan): BulkWorks {
  const { customers, eventCount, readBatches, writers, writeBatches } = plan;
  return {
    'a bulk read': {
      how: 'getMany of uncached states',
      async run() {
        for (const names of readBatches) {
          const lookups = await client.getMany<CustomerState>(names, patiently);
          for (const [at, name] of names.entries()) {
            const lookup = lookups[at];
            checkState(name, lookup?.status === 'found' ? lookup.state : undefined, eventCount);
          }
        }
      },
    },
    'an index build': {
      how: 'the first find by name',
      run: () => buildNameIndex(client),
      async check() {
        const { length } = await client.find('name', { prefix: 'name of customer' }, patiently).toArray();
        checkThat(length === customers, `Ringfold's index has ${length} of ${customers} customers`);
      },
    },
    'a bulk write': {
      how: 'appendMany',
      async run() {
        for (let batch = 0; batch < writeBatches; batch++) {
          const { type, data } = orderEvent(batch);
          const items = writers.map((customerId) => ({ customerId, events: { type, data } }));
          for (const outcome of await client.appendMany(items, patiently))
            if (!outcome.ok) throw outcome.error;
        }
      },
      async check() {
        const appended = writers.length * writeBatches;
        const found = await countEvents(client, writers);
        checkThat(found === appended, `Ringfold has ${found} of ${appended} appended events`);
      },
    },
  };
}
