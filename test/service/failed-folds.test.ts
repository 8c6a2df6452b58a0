import { expect, it, onTestFinished } from 'vitest';
import { createModel } from '../../src/core/model/index.js';
import { ManualClock } from '../support/manual-clock.js';
import { anyCall, openTestNode } from '../support/open-node.js';
import { aGet, anAppend, anEvent } from '../support/store-requests.js';
import { aWallet, paid } from '../support/wallet-model.js';

it('status repeats a slow failing fold only after a pause', async () => {
  let foldingMs = 0;
  const clock = new (class extends ManualClock {
    override monotonicMs = () => this.nowMs() + foldingMs;
  })();
  const fold = () => {
    foldingMs += 3000;
    throw new Error('failed');
  };
  const model = createModel([aWallet({ events: { paid: { ...paid, fold } } })]);
  const node = await openTestNode({ settings: { partitions: 1 }, clock, model });
  onTestFinished(() => node.close());
  const failed = async () => (await node.admin.describeNode(anyCall)).modelStatus!.failedFolds;
  const wallet = { aggregateType: 'wallet' };
  await node.store.append(anAppend('ada', [anEvent('paid', { amount: 1 })], wallet), anyCall);
  await expect(async () => node.store.get(aGet('ada', wallet), anyCall)).rejects.toThrow('failed');

  await failed();
  const afterFirstCheckMs = foldingMs;
  expect(await failed()).toHaveLength(1);
  expect(foldingMs).toBe(afterFirstCheckMs);

  await node.store.remove({ customerId: 'ada' }, anyCall);
  await clock.advance(250_000);
  expect(await failed()).toEqual([]);
});
