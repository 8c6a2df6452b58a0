import type { Aggregate } from '../core/model/aggregate.js';
import { hasBuiltInFields } from '../core/model/built-in-versions.js';
import type { Model } from '../core/model/model.js';
import { segmentEvents } from '../core/model/segment-events.js';
import {
  claim,
  digestKeys,
  identity,
  linksIndex,
  namedSalesIndex,
  refusalsIndex,
  removal,
  restriction,
} from './identity/aggregates.js';
import { marksIndex, saleMarks } from './identity/sale-marks.js';
import { statedTimes } from './identity/stated-times.js';
import { numbersIndex } from './identity/vendor-number-lookup.js';
import { sourceOrdersIndex } from './reports/source-orders-index.js';
import { membersIndex, segmentDefinitions } from './segments/aggregates.js';
import { deletionList } from './webhooks/deletion-list.js';
import { lossList } from './webhooks/loss-list.js';
import { writeKeysAggregate } from './write-keys/write-keys-aggregate.js';

const RESERVED: readonly Aggregate[] = [
  identity,
  claim,
  restriction,
  removal,
  digestKeys,
  statedTimes,
  saleMarks,
  writeKeysAggregate,
  deletionList,
  lossList,
  segmentDefinitions,
  segmentEvents,
];

/** Returns a model that has the reserved indexes, and can look up the reserved aggregates. It does not list those. */
export function withReservedAggregates(model: Model): Model {
  const { previous } = model;
  const hasCustomer = model.aggregates.some(
    (one) => one.type === numbersIndex.aggregateType && hasBuiltInFields(one),
  );
  return {
    ...model,
    indexes: [
      ...model.indexes,
      membersIndex,
      linksIndex,
      refusalsIndex,
      namedSalesIndex,
      marksIndex,
      ...(hasCustomer ? [numbersIndex, sourceOrdersIndex] : []),
    ],
    aggregate: lookUpWithReserved(model),
    previous: previous && { ...previous, aggregate: lookUpWithReserved(previous) },
  };
}

function lookUpWithReserved(model: Model): Model['aggregate'] {
  const byType = new Map([...model.aggregates, ...RESERVED].map((aggregate) => [aggregate.type, aggregate]));
  return (type) => byType.get(type) ?? model.aggregate(type);
}
