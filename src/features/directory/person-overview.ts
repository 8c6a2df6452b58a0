import type { Calls, Composite } from '../../api/calls.js';
import type { IncludedAggregate, OverviewRequest, PersonOverview } from '../../api/directory-calls.js';
import { RingfoldError } from '../../core/errors.js';
import { LIMITS } from '../../core/limits.js';
import type { Person } from '../../core/shop/people.js';
import type { Reading } from '../base/reading/reading.js';
import type { Readings } from '../base/reading/readings.js';
import type { NodeSegments } from '../segments/node-segments.js';

/** Further aggregates that one `person` call includes. Past this limit, the error is `INVALID_ARGUMENT`. */
const INCLUDED_AGGREGATES_MAX = 16;

/** Reads each part through its own call, so the right, the mask and the read log of that call apply. All share a reading. */
export function personOverview(
  readings: Readings,
  segments: Pick<NodeSegments, 'expectDefinitions'>,
): Composite<OverviewRequest, PersonOverview> {
  return {
    async compose(calls, request, context) {
      checkCount(request.aggregateTypes.length, INCLUDED_AGGREGATES_MAX, 'further aggregates');
      checkCount(request.orderLimit ?? 0, LIMITS.pageItemsMax, 'orders');
      const overview = await readings.run(context, (reading) => {
        if (request.withSegments) segments.expectDefinitions(reading);
        return overviewIn(calls, request, reading);
      });
      const parts = [overview.person, ...overview.aggregates].flatMap((one) => [one, ...one.customers]);
      context.room?.claim(parts.reduce((sum, { state }) => sum + state.length, 0));
      return overview;
    },
  };
}

async function overviewIn(calls: Calls, request: OverviewRequest, context: Reading): Promise<PersonOverview> {
  const { aggregateTypes, withSegments, orderLimit } = request;
  const person = await calls.getPerson(request.person, context);
  if (person.personId === '')
    return {
      person,
      aggregates: [],
      segments: [],
      staleSegments: [],
      hasStaleDefinitions: false,
      orders: undefined,
    };
  // Prefer the requested customer's id to the person's id. Segments ignore presumed links, so for them the two ids may
  // be different persons.
  const who = typeof request.person.who === 'string' ? request.person.who : person.personId;
  // These functions are async because a call may throw at once, which would leave the other promises unhandled.
  const readAggregate = async (aggregateType: string) =>
    included(aggregateType, await calls.getPerson({ who, aggregateType }, context));
  const readSegments = async () => await calls.getPersonSegments({ customerId: who }, context);
  const readOrders = async (limit: number) => {
    const page = await calls.listOrders({ who, limit: Math.max(limit, 1), pageToken: '' }, context);
    return { ...page, orders: page.orders.slice(0, limit), copies: [], nextPageToken: '' };
  };
  const [aggregates, { names: segments, staleSegments, hasStaleDefinitions }, orders] = await Promise.all([
    Promise.all([...new Set(aggregateTypes)].map(readAggregate)),
    withSegments ? readSegments() : { names: [], staleSegments: [], hasStaleDefinitions: false },
    orderLimit === undefined ? undefined : readOrders(orderLimit),
  ]);
  return { person, aggregates, segments, staleSegments, hasStaleDefinitions, orders };
}

function included(aggregateType: string, { state, customers }: Person): IncludedAggregate {
  const own = customers.filter((customer) => customer.state.length > 0);
  return { aggregateType, state, customers: own.map(({ customerId, state }) => ({ customerId, state })) };
}

function checkCount(count: number, max: number, what: string): void {
  if (count > max)
    throw new RingfoldError(
      'INVALID_ARGUMENT',
      `a person can include at most ${max} ${what}, not ${count}: read the others in a separate call`,
    );
}
