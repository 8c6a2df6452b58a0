import { expect, it } from 'vitest';
import { RingfoldError } from '../../../src/core/errors.js';
import { ModelFaults } from '../../../src/features/write-keys/model-faults.js';
import { TRACKING_LIMITS } from '../../../src/features/write-keys/tracking-limits.js';
import { ManualClock } from '../../support/manual-clock.js';

const keyOf = (name: string) => ({ name, digest: name, isBrowser: false, key: '', rate: 1, createdAtMs: 0 });
const ERROR = new RingfoldError('RULE_FAILED', 'it threw', { details: { aggregate: 'customer' } });

it('a fault whose messages went to another node or are lost ends in time, or with its key', async () => {
  const clock = new ManualClock();
  const faults = new ModelFaults(clock);
  faults.recordPostponed(keyOf('stripe'), ERROR, 'evt_1');
  faults.recordRejected(keyOf('woo'), ERROR, 5);
  await clock.advance(TRACKING_LIMITS.faultMsMax - 1);
  expect(faults.open).toHaveLength(2);
  await clock.advance(1);
  expect(faults.open).toEqual([]);
  faults.recordRejected(keyOf('woo'), ERROR, 5);
  expect(faults.open).toMatchObject([{ keyName: 'woo', lostSinceMs: 5 }]);
  faults.retain(new Map());
  expect(faults.open).toEqual([]);
});
