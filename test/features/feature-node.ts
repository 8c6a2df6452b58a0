import { onTestFinished } from 'vitest';
import { type ErrorCode, RingfoldError } from '../../src/core/errors.js';
import { customerModel } from '../../src/core/model/index.js';
import type { Model } from '../../src/core/model/model.js';
import { type FeatureCalls, featureCalls } from '../../src/features/base/reserved-streams.js';
import { NodePeople } from '../../src/features/people/node-people.js';
import { withReservedAggregates } from '../../src/features/reserved-aggregates.js';
import { openTestNode } from '../support/open-node.js';
import { peopleOf } from '../support/people.js';
import { seededRandom } from '../support/seeds.js';
import { movableClock } from '../support/segments.js';

/**
 * Opens a node until the test ends. `people` acts as a second node, which reaches the data through `calls`. A test may
 * replace these. The short calls of `peopleOf` go to the first node. `reader` is a third node, with caches of its own.
 * Both read whole customers through `owner`.
 */
export async function openFeatureNode(model: Model = customerModel, secondModel = model) {
  const clock = movableClock();
  const node = await openTestNode({ model, clock, settings: { partitions: 1 } });
  onTestFinished(() => node.close());
  const calls: FeatureCalls = featureCalls(() => node.ownCalls);
  const owner = { readCustomer: node.readCustomer };
  const readCustomer: typeof node.readCustomer = (wanted, context) => owner.readCustomer(wanted, context);
  const environment = {
    calls,
    readCustomer,
    model: withReservedAggregates(secondModel),
    clock,
    random: seededRandom,
  };
  const people = new NodePeople(environment);
  const reader = new NodePeople(environment);

  /** Makes the owner answer with heads alone, as it may. States and events must then come through `calls`. */
  function withholdContents(): void {
    owner.readCustomer = ({ customerId }, context) => node.readCustomer({ customerId, streams: [] }, context);
  }

  /** Makes the matching requests of the second node fail. */
  function fail<Name extends 'get' | 'find' | 'findReachable' | 'redact' | 'explain'>(
    name: Name,
    code: ErrorCode,
    matches: (request: Parameters<FeatureCalls[Name]>[0]) => boolean = () => true,
  ): void {
    const call = calls[name] as (...all: unknown[]) => unknown;
    Object.assign(calls, {
      [name](...all: Parameters<FeatureCalls[Name]>) {
        if (matches(all[0])) return Promise.reject(new RingfoldError(code, `${name} has failed`));
        return call(...all);
      },
    });
  }
  return {
    node,
    clock,
    calls,
    environment,
    people,
    reader,
    owner,
    withholdContents,
    fail,
    ...peopleOf(() => node.store),
  };
}
