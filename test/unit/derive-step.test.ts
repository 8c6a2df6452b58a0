import { expect, it } from 'vitest';
import { RingfoldError } from '../../src/core/errors.js';
import { FEATURE_LEVEL } from '../../src/core/feature-levels.js';
import { customer, defineIndex, defineProjection } from '../../src/core/model/index.js';
import { SlotKeys } from '../../src/partition/rows/keys.js';
import { type Derived, DeriveStep } from '../../src/partition/views/derive-step.js';
import { ManualClock } from '../support/manual-clock.js';

it('an event that fails at once for an index and later for a projection leaves no failure to nobody', async () => {
  const byTag = defineIndex({ name: 'by-tag', version: 1, of: customer, keys: ({ tags }) => tags });
  const byName = defineProjection({
    ...{ name: 'by-name', version: 1, initial: 0, from: { aggregate: customer } },
    key: ({ state }) => state.profile.name,
    add: (total) => total + 1,
    merge: (a, b) => a + b,
  });
  const outdated = new RingfoldError('MODEL_OUTDATED', 'an event is not known');
  const step = new DeriveStep(
    {
      ...{
        featureLevel: () => FEATURE_LEVEL,
        aggregate: () => customer,
        keys: new SlotKeys(1),
        clock: new ManualClock(),
        row: () => undefined,
      },
      ...{ onFailure: () => undefined, onSlow: () => undefined, turns: { usedMs: 0 } },
      stateOf: (_customerId, _type, revision) => {
        if (revision === undefined) throw outdated;
        return Promise.reject(outdated);
      },
    },
    new Map<Derived, undefined>([
      [byTag, undefined],
      [byName, undefined],
    ]),
  );
  const event = {
    ...{ customerId: 'ada', aggregateType: 'customer', revision: 0, type: 'tagged', version: 1 },
    ...{ data: Buffer.from('{"tag":"vip"}'), metadata: Buffer.alloc(0), appendId: Buffer.alloc(16) },
    ...{ occurredAtMs: 0, recordedAtMs: 0, isTimeGiven: false },
  };
  // The test runner fails for a rejection that nobody hears of.
  await expect((async () => await step.add(event))()).rejects.toBe(outdated);
});
