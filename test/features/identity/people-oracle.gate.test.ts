/**
 * Compares every person with a naive oracle after each `identify`, link, unlink, append and removal, while writes fail.
 * people-under-kills.process.test.ts kills real nodes.
 */

import { expect, it } from 'vitest';
import { systemClock } from '../../../src/adapters/system-clock.js';
import { RingfoldError } from '../../../src/core/errors.js';
import { customerModel } from '../../../src/core/model/index.js';
import type { FeatureCalls } from '../../../src/features/base/reserved-streams.js';
import { NodePeople } from '../../../src/features/people/node-people.js';
import { withReservedAggregates } from '../../../src/features/reserved-aggregates.js';
import type { Prng } from '../../../src/lib/numbers/prng.js';
import { anyCall, openTestNode } from '../../support/open-node.js';
import { seededPrng } from '../../support/seeds.js';
import { times } from '../../support/thorough.js';
import { type PeoplePort, PeopleWorkload } from './property/workload.js';

/** Fails some writes before or after they are done, as the death of the node that runs a call would. */
function failing(calls: FeatureCalls, random: Prng, probability: number): FeatureCalls {
  const unlessDead = () => {
    if (random.chance(probability)) throw new RingfoldError('UNAVAILABLE', 'the node has died');
  };
  const risky = async <Result>(write: () => Promise<Result>) => {
    unlessDead();
    const result = await write();
    unlessDead();
    return result;
  };
  return {
    ...calls,
    append: (request, context) => risky(() => calls.append(request, context)),
    remove: (request, context) => risky(() => calls.remove(request, context)),
  };
}

it.each([
  { seed: 1, probability: 0 },
  { seed: 2, probability: 0.02 },
])('persons agree with a naive oracle: %o', async ({ seed, probability }) => {
  const node = await openTestNode();
  const random = seededPrng(seed);
  const calls = failing(node.ownCalls, seededPrng(seed, 1), probability);
  const model = withReservedAggregates(customerModel);
  const people = new NodePeople({
    calls,
    readCustomer: node.readCustomer,
    model,
    clock: systemClock,
    random: seededPrng(seed, 2),
  });
  const port: PeoplePort = {
    async call(name, request) {
      const target = name === 'append' || name === 'remove' ? node.store : people;
      return await Reflect.get(target, name === 'getPerson' ? 'person' : name).call(target, request, anyCall);
    },
    async afterFailure(error) {
      if (error.message !== 'the node has died') throw error;
    },
  };
  const workload = new PeopleWorkload('ana', port, random);
  await workload.run(() => workload.counts.steps >= times(500, 30_000)).finally(() => node.close());
  const { linkedPersons, races, abandoned } = workload.counts;
  expect(linkedPersons).toBeGreaterThan(500);
  expect(probability === 0 ? races : abandoned).toBeGreaterThan(3);
});
