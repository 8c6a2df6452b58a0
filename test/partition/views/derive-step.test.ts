import { expect, it, onTestFinished } from 'vitest';
import { systemClock } from '../../../src/adapters/system-clock.js';
import { RingfoldError } from '../../../src/core/errors.js';
import { FEATURE_LEVEL } from '../../../src/core/feature-levels.js';
import { customer, customerModel, defineIndex, defineProjection } from '../../../src/core/model/index.js';
import { Semaphore } from '../../../src/lib/async/semaphore.js';
import { type DeriveContext, type Derived, DeriveStep } from '../../../src/partition/views/derive-step.js';
import { SlowViews } from '../../../src/partition/views/slow-views.js';
import { ViewProblems } from '../../../src/partition/views/view-problems.js';
import { ViewVersions } from '../../../src/partition/views/view-versions.js';
import { WritePacer } from '../../../src/partition/views/write-pacer.js';
import { openTestNode, silentLogger } from '../../support/open-node.js';

it('an event that fails at once for an index and later for a projection leaves no failure to nobody', async () => {
  const byTag = defineIndex({ name: 'by-tag', version: 1, of: customer, keys: ({ tags }) => tags });
  const byName = defineProjection({
    name: 'by-name',
    version: 1,
    initial: 0,
    from: { aggregate: customer },
    key: ({ state }) => state.profile.name,
    add: (total) => total + 1,
    merge: (a, b) => a + b,
  });
  const outdated = new RingfoldError('MODEL_OUTDATED', 'an event is not known');
  const node = await openTestNode();
  onTestFinished(() => node.close());
  const lookups: ReturnType<DeriveContext['lookupsOf']> = {
    find: (_address, _aggregate, asOf) => {
      if (asOf === undefined) throw outdated;
      return Promise.reject(outdated);
    },
    foldCommits: () => undefined,
    findInPassing: () => expect.unreachable('no view is being built'),
  };
  const environment = {
    model: customerModel,
    viewVersions: new ViewVersions(customerModel, () => FEATURE_LEVEL),
    deriveIntervalMs: 100,
    scanSteps: new Semaphore(1),
    viewProblems: new ViewProblems(silentLogger),
    slowViews: new SlowViews(systemClock),
    catalog: { record: undefined },
    admission: { check: () => undefined },
    writePacer: new WritePacer(systemClock),
  };
  const step = new DeriveStep(
    { scope: node.partitions[0]!.scope(), model: environment.model, lookupsOf: () => lookups, environment },
    new Map<Derived, undefined>([
      [byTag, undefined],
      [byName, undefined],
    ]),
    'fill',
  );
  const event = {
    customerId: 'ada',
    aggregateType: 'customer',
    revision: 0,
    type: 'tagged',
    version: 1,
    data: Buffer.from('{"tag":"vip"}'),
    metadata: Buffer.alloc(0),
    appendId: Buffer.alloc(16),
    occurredAtMs: 0,
    recordedAtMs: 0,
    isTimeGiven: false,
  };
  // The test runner fails for a rejection that nobody hears of.
  await expect((async () => await step.add(event, []))()).rejects.toBe(outdated);
});
