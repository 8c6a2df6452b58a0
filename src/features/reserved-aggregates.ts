import type { Aggregate } from '../core/model/aggregate.js';
import type { Model } from '../core/model/model.js';
import { claim, digestKeys, identity, rule } from './identity/aggregates.js';
import { writeKeysAggregate } from './tracking/write-keys-aggregate.js';

const RESERVED: readonly Aggregate[] = [identity, claim, rule, digestKeys, writeKeysAggregate];

/** Returns a model that can also look up the reserved aggregates. It does not list them. */
export function withReservedAggregates(model: Model): Model {
  const byType = new Map([...model.aggregates, ...RESERVED].map((aggregate) => [aggregate.type, aggregate]));
  return { ...model, aggregate: (type) => byType.get(type) ?? model.aggregate(type) };
}
