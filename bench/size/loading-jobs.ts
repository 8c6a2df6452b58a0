import { checkThat, closedLoop } from '../harness.js';
import { patiently } from '../ringfold-nodes.js';
import { idOf } from '../shop-customers.js';
import { DEVICE_EVERY, deviceOf, historyOf } from './customers.js';
import type { Job } from './job-cost.js';
import type { LargeStore } from './large-store.js';

export const CALLERS = 64;
const CUSTOMERS_PER_BATCH = 100;
const BATCHES_AT_ONCE = 4;

/** Calls `work` with the numbers of all customers, a batch at a time. */
export function inBatches(
  customers: number,
  work: (numbers: number[]) => Promise<unknown>,
): Promise<unknown> {
  return closedLoop(BATCHES_AT_ONCE, Math.ceil(customers / CUSTOMERS_PER_BATCH), (batch) => {
    const first = batch * CUSTOMERS_PER_BATCH;
    const length = Math.min(CUSTOMERS_PER_BATCH, customers - first);
    return work(Array.from({ length }, (_, at) => first + at));
  });
}

export const load: Job<LargeStore> = {
  name: 'load',
  title: 'load',
  unit: 'customer',
  async run({ client, customers }) {
    await inBatches(customers, async (numbers) => {
      const items = numbers.map((at) => ({ customerId: idOf(at), events: historyOf(at) }));
      for (const outcome of await client.appendMany(items, patiently)) if (!outcome.ok) throw outcome.error;
    });
    return { count: customers };
  },
};

export const link: Job<LargeStore> = {
  name: 'link',
  title: 'link a device',
  unit: 'device',
  async run({ client, customers }) {
    const count = customers / DEVICE_EVERY;
    await closedLoop(CALLERS, count, async (device) => {
      const at = device * DEVICE_EVERY;
      const { linked } = await client.identify({ customerId: idOf(at), anonymous: deviceOf(at) });
      checkThat(linked.length === 1, `the link of ${deviceOf(at)}`);
    });
    return { count };
  },
};
