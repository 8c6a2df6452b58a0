import {
  CURRENCY_CODE,
  type ListedPerson,
  type ListPersonsRequest,
  PERSON_SORTS,
  type PersonPage,
  type PersonSort,
  type SearchMatch,
  type SearchRequest,
  type SearchResult,
} from '../../core/directory.js';
import { RingfoldError } from '../../core/errors.js';
import { LIMITS } from '../../core/limits.js';
import { parseJsonBytes, utf8Bytes } from '../../lib/bytes.js';
import { momentText } from '../../lib/moment.js';
import { ringfold } from '../generated/messages.js';
import { coding } from '../method.js';

const { v1 } = ringfold;

/** Persons in a page when the request does not say how many. */
const LIMIT_DEFAULT = 100;
const SORT_NUMBERS: Record<PersonSort, number> = {
  id: 1,
  paid: 2,
  ordered: 3,
  orders: 4,
  'last-order': 5,
  'net-sales': 6,
};

function invalid(message: string): RingfoldError {
  return new RingfoldError('INVALID_ARGUMENT', message);
}

/** @throws INVALID_ARGUMENT */
function listRequestFromWire(message: ringfold.v1.ListPersonsRequest): ListPersonsRequest {
  const { segment, descending, currency, recount, partial, limit, pageToken } = message;
  const sort = message.sort === 0 ? 'id' : PERSON_SORTS.find((one) => SORT_NUMBERS[one] === message.sort);
  if (sort === undefined) throw invalid(`this node does not know sort ${message.sort}`);
  if (currency !== '' && !CURRENCY_CODE.test(currency))
    throw invalid('the currency must be a code such as EUR');
  if (limit > LIMITS.pageItemsMax)
    throw invalid(`a page has at most ${LIMITS.pageItemsMax} persons, not ${limit}`);
  return {
    segment: segment || undefined,
    sort,
    descending,
    currency: currency || undefined,
    recount,
    partial,
    limit: limit || LIMIT_DEFAULT,
    pageToken: pageToken || undefined,
  };
}

/** The model bounds each amount, but not their sum. One integer beyond 2^53 - 1 would make the whole page unreadable. */
function clamped(sumMinor: number): number {
  return Math.max(Number.MIN_SAFE_INTEGER, Math.min(sumMinor, Number.MAX_SAFE_INTEGER));
}

function personToWire(person: ListedPerson): ringfold.v1.ListPersonsResponse.IPerson {
  const { name, email, phone, lastSeenAt, orders, lastOrderAt, spend = [] } = person;
  return {
    personId: person.id,
    customerIds: [...person.customerIds],
    name,
    email,
    phone,
    traits: JSON.stringify(person.traits),
    lastSeenAtMs: lastSeenAt === undefined ? undefined : Date.parse(lastSeenAt),
    isAnonymous: person.anonymous,
    isUnreadable: person.unreadable,
    orders,
    lastOrderAtMs: lastOrderAt === undefined ? undefined : Date.parse(lastOrderAt),
    spend: spend.map(({ currency, orderedMinor, paidMinor, netSalesMinor }) => ({
      currency,
      orderedMinor: clamped(orderedMinor),
      paidMinor: clamped(paidMinor),
      netSalesMinor: netSalesMinor === undefined ? undefined : clamped(netSalesMinor),
    })),
  };
}

function personFromWire(message: ringfold.v1.ListPersonsResponse.IPerson): ListedPerson {
  const person = message as ringfold.v1.ListPersonsResponse.Person;
  const { lastSeenAtMs, orders, lastOrderAtMs } = person;
  const spend = (person.spend as ringfold.v1.ListPersonsResponse.Spend[]).map(
    ({ currency, orderedMinor, paidMinor, netSalesMinor }) => ({
      currency,
      orderedMinor,
      paidMinor,
      netSalesMinor: netSalesMinor ?? undefined,
    }),
  );
  return {
    id: person.personId,
    customerIds: person.customerIds,
    name: person.name || undefined,
    email: person.email || undefined,
    phone: person.phone || undefined,
    traits: person.traits ? JSON.parse(person.traits) : undefined,
    lastSeenAt: lastSeenAtMs == null ? undefined : momentText(lastSeenAtMs),
    anonymous: person.isAnonymous || undefined,
    unreadable: person.isUnreadable || undefined,
    orders: orders ?? undefined,
    lastOrderAt: lastOrderAtMs == null ? undefined : momentText(lastOrderAtMs),
    spend: orders == null ? undefined : spend,
  };
}

export const listPersonsCodec = {
  request: coding(
    v1.ListPersonsRequest,
    (request: ListPersonsRequest) => ({ ...request, sort: SORT_NUMBERS[request.sort] }),
    listRequestFromWire,
  ),
  response: coding(
    v1.ListPersonsResponse,
    (page: PersonPage) => ({
      ...page,
      persons: page.persons.map(personToWire),
      currencies: [...page.currencies],
    }),
    (page) => ({
      persons: page.persons.map(personFromWire),
      nextPageToken: page.nextPageToken || undefined,
      count: page.count,
      countedAtMs: page.countedAtMs ?? undefined,
      countingPercent: page.countingPercent ?? undefined,
      currencies: page.currencies,
      currency: page.currency || undefined,
    }),
  ),
};

function matchToWire({ customerId, aggregate, index, key }: SearchMatch): ringfold.v1.SearchResponse.IMatch {
  return {
    customerId,
    aggregateType: aggregate,
    index,
    key: key === undefined ? undefined : utf8Bytes(JSON.stringify(key)),
  };
}

function matchFromWire(message: ringfold.v1.SearchResponse.IMatch): SearchMatch {
  const { customerId, aggregateType: aggregate, index, key } = message as ringfold.v1.SearchResponse.Match;
  return index === ''
    ? { customerId, aggregate }
    : { customerId, aggregate, index, key: parseJsonBytes(key) };
}

export const searchCodec = {
  request: coding(
    v1.SearchRequest,
    ({ text }: SearchRequest) => ({ text }),
    ({ text }) => {
      if (text !== '' && text.length <= LIMITS.keyBytesMax) return { text };
      throw invalid(`the text of a search must have 1 to ${LIMITS.keyBytesMax} characters`);
    },
  ),
  response: coding(
    v1.SearchResponse,
    ({ customers, hasMore, failures, building }: SearchResult) => ({
      customers: customers.map(matchToWire),
      hasMore,
      failures: [...failures],
      building: [...building],
    }),
    ({ customers, hasMore, failures, building }) => ({
      customers: customers.map(matchFromWire),
      hasMore,
      failures,
      building,
    }),
  ),
};
