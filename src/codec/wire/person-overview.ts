import type { OverviewRequest, PersonOverview } from '../../core/person-overview.js';
import { ringfold } from '../generated/messages.js';
import { coding } from '../method.js';
import { aggregateTypeOrDefault } from './checks.js';
import { personFromWire, personRequestFromWire, personRequestToWire, personToWire } from './people.js';
import { ordersPageFromWire, ordersPageToWire } from './reports.js';

const { v1 } = ringfold;

export const getPersonOverviewCodec = {
  request: coding(
    v1.GetPersonOverviewRequest,
    (request: OverviewRequest): ringfold.v1.IGetPersonOverviewRequest => ({
      ...request,
      person: personRequestToWire(request.person),
      aggregateTypes: [...request.aggregateTypes],
    }),
    ({ person, aggregateTypes, withSegments, orderLimit }) => ({
      person: personRequestFromWire((person ?? {}) as ringfold.v1.GetPersonRequest),
      aggregateTypes: aggregateTypes.map((type) => aggregateTypeOrDefault(type)),
      withSegments,
      orderLimit: orderLimit ?? undefined,
    }),
  ),
  response: coding(
    v1.GetPersonOverviewResponse,
    ({ person, aggregates, segments, orders }: PersonOverview): ringfold.v1.IGetPersonOverviewResponse => ({
      person: personToWire(person),
      aggregates: aggregates.map((aggregate) => ({ ...aggregate, customers: [...aggregate.customers] })),
      segments: [...segments],
      orders: orders && ordersPageToWire(orders),
    }),
    ({ person, aggregates, segments, orders }) => ({
      person: personFromWire(person as ringfold.v1.GetPersonResponse),
      aggregates: aggregates.map(({ aggregateType, state, customers }) => ({
        aggregateType: aggregateType!,
        state: state!,
        customers: customers!.map((own) => ({ customerId: own.customerId!, state: own.state! })),
      })),
      segments,
      orders: orders ? ordersPageFromWire(orders as ringfold.v1.ListOrdersResponse) : undefined,
    }),
  ),
};
