/**
 * The entries in the table of calls for the list of persons, the search and the overview. Each handler is a
 * `Composite`: it reads through other calls as the caller, so the masks and the read log of those calls apply.
 */

import type { ValueOf } from '../codec/plain.js';
import { callCodec, optional, orEmpty, plain, required, v1 } from '../codec/plain.js';
import { listPersonsCodec, searchCodec } from '../codec/shop/directory.js';
import { getPersonCodec } from '../codec/shop/people.js';
import { ORDERS_PAGE } from '../codec/shop/reports.js';
import { aggregateTypeOrDefault } from '../codec/wire/checks.js';
import { CUSTOMER } from '../core/access/caller.js';
import { ACTIVITY } from '../core/model/check-event.js';
import type { ListPersonsRequest, PersonPage } from '../core/shop/person-directory.js';
import { call, type Filter } from './call.js';

const getPersonOverviewCodec = callCodec(
  plain(v1.GetPersonOverviewRequest, {
    person: orEmpty(getPersonCodec.request),
    aggregateTypes: (types): readonly string[] => types.map(aggregateTypeOrDefault),
  }),
  plain(v1.GetPersonOverviewResponse, {
    person: required(getPersonCodec.response, 'the node sent an overview without its person'),
    orders: optional(ORDERS_PAGE),
  }),
);

export type OverviewRequest = ValueOf<typeof getPersonOverviewCodec.request>;
/** A part is empty if it was not requested, or if there is no such person. */
export type PersonOverview = ValueOf<typeof getPersonOverviewCodec.response>;
export type IncludedAggregate = PersonOverview['aggregates'][number];

/**
 * Removes `lastSeenAt` for a caller who may not read `activity`, the aggregate that it comes from. For a masked caller,
 * it removes an email address that is only a customer id, because the mask may hide the person's real one.
 */
const filterRows: Filter<ListPersonsRequest, Promise<PersonPage>> =
  (listPersons, access) => async (request, context) => {
    const page = await listPersons(request, context);
    const caller = access.callerOf(context.principal);
    const persons = page.persons.map((person) => ({
      ...person,
      ...(caller?.has('read', ACTIVITY) === false && { lastSeenAt: undefined }),
      ...(caller?.rights.masked && person.customerIds.includes(person.email ?? '') && { email: undefined }),
    }));
    return { ...page, persons };
  };

export const DIRECTORY_CALLS = {
  listPersons: call({
    kind: 'report',
    readsPartitions: true,
    codec: listPersonsCodec,
    route: 'any_node',
    right: (caller) => caller.need('read', CUSTOMER),
    filter: filterRows,
  }),

  getPersonOverview: call({
    kind: 'report',
    codec: getPersonOverviewCodec,
    route: 'any_node',
    right: (caller) => caller.needAny('read'),
    exchangeField: 17,
  }),

  search: call({
    kind: 'report',
    codec: searchCodec,
    route: 'any_node',
    // Any aggregate or index is enough, because the search skips those that the caller may not read.
    right(caller) {
      const { read, indexes } = caller.rights;
      if (read.length === 0 && indexes.length === 0) caller.need('read', CUSTOMER);
    },
  }),
};
