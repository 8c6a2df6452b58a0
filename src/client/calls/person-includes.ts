import type { OverviewRequest, PersonOverview } from '../../api/directory-calls.js';
import { LIMITS } from '../../core/limits.js';
import { checkArray, checkOptionNames, checkText, invalid, shown } from '../check-arguments.js';
import type { Person, PersonIncludes } from '../people-types.js';
import { aggregateType } from './append-request.js';
import { parsedJson } from './json-bytes.js';
import { publicOrder } from './public-order.js';

/** @throws INVALID_ARGUMENT */
export function requestedParts(include: PersonIncludes): Omit<OverviewRequest, 'person'> {
  if (typeof include !== 'object' || include === null || Array.isArray(include))
    throw invalid(`include must be an object like { segments: true, orders: 5 }, not ${shown(include)}`);
  checkOptionNames(include, ['aggregates', 'segments', 'orders']);
  const { aggregates = [], segments = false, orders } = include;
  checkArray(aggregates, 'include.aggregates');
  for (const name of aggregates) checkText(name, 'each of include.aggregates');
  if (typeof segments !== 'boolean')
    throw invalid(`include.segments must be true or false, not ${shown(segments)}`);
  if (orders !== undefined && !(Number.isInteger(orders) && orders >= 0 && orders <= LIMITS.pageItemsMax))
    throw invalid(
      `the number of orders to include must be from 0 to ${LIMITS.pageItemsMax}, not ${shown(orders)}`,
    );
  return {
    aggregateTypes: aggregates.map((name) => aggregateType(name)),
    withSegments: segments,
    orderLimit: orders,
  };
}

export function includedParts(
  { aggregates, segments, staleSegments, hasStaleDefinitions, orders }: PersonOverview,
  include: PersonIncludes,
): Pick<Person, keyof PersonIncludes | 'staleSegments' | 'hasStaleDefinitions'> {
  const parsed = (state: Uint8Array) => (state.length === 0 ? undefined : parsedJson(state, 'a state'));
  const entries = aggregates.map(({ aggregateType, state, customers }) => [
    aggregateType,
    { state: parsed(state), customers: customers.map((own) => ({ ...own, state: parsed(own.state) })) },
  ]);
  return {
    ...(include.aggregates && { aggregates: Object.fromEntries(entries) }),
    ...(include.segments && { segments }),
    ...(staleSegments.length > 0 && { staleSegments }),
    ...(hasStaleDefinitions && { hasStaleDefinitions }),
    ...(orders && {
      orders: {
        latest: orders.orders.map(publicOrder),
        count: orders.orderCount,
        netSales: orders.netSales,
        isPartial: orders.isPartial,
      },
    }),
  };
}
