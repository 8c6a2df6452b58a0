import { callCodec, optional, orEmpty, plain, required, v1 } from '../plain.js';
import { aggregateTypeOrDefault } from './checks.js';
import { getPersonCodec } from './people.js';
import { ORDERS_PAGE } from './reports.js';

export const getPersonOverviewCodec = callCodec(
  plain(v1.GetPersonOverviewRequest, {
    person: orEmpty(getPersonCodec.request),
    aggregateTypes: (types): readonly string[] => types.map(aggregateTypeOrDefault),
  }),
  plain(v1.GetPersonOverviewResponse, {
    person: required(getPersonCodec.response, 'the node sent an overview without its person'),
    orders: optional(ORDERS_PAGE),
  }),
);
