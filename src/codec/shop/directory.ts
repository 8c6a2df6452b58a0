import { RingfoldError } from '../../core/errors.js';
import { LIMITS } from '../../core/limits.js';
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
} from '../../core/shop/person-directory.js';
import type { Traits } from '../../core/shop/trait-values.js';
import { parseJsonBytes, utf8Bytes } from '../../lib/binary/bytes.js';
import { momentText } from '../../lib/time/moment.js';
import { ABSENT_IF_EMPTY, callCodec, each, jsonText, optional, plain, reshaped, v1 } from '../plain.js';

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

const LIST_REQUEST = plain(v1.ListPersonsRequest, {
  segment: ABSENT_IF_EMPTY,
  sort: {
    toWire: (sort: PersonSort) => SORT_NUMBERS[sort],
    fromWire(number) {
      const sort = number === 0 ? 'id' : PERSON_SORTS.find((one) => SORT_NUMBERS[one] === number);
      if (sort === undefined) throw invalid(`this node does not know sort ${number}`);
      return sort;
    },
  },
  currency(currency) {
    if (currency === '' || CURRENCY_CODE.test(currency)) return currency || undefined;
    throw invalid('the currency must be a code such as EUR');
  },
  limit(limit) {
    if (limit <= LIMITS.pageItemsMax) return limit || LIMIT_DEFAULT;
    throw invalid(`a page has at most ${LIMITS.pageItemsMax} persons, not ${limit}`);
  },
  pageToken: ABSENT_IF_EMPTY,
});

/**
 * Limits a sum to the safe integers. The model bounds each amount, but not their sum. One integer beyond 2^53 - 1 would
 * make the whole page unreadable.
 */
function clamped(sumMinor: number): number {
  return Math.max(Number.MIN_SAFE_INTEGER, Math.min(sumMinor, Number.MAX_SAFE_INTEGER));
}

const CLAMPED = { toWire: clamped, fromWire: (sumMinor: number) => sumMinor };

const SPEND = plain(v1.ListPersonsResponse.Spend, {
  orderedMinor: CLAMPED,
  paidMinor: CLAMPED,
  netSalesMinor: optional(CLAMPED),
});

const LISTED_PERSON = reshaped(
  plain(v1.ListPersonsResponse.Person, {
    traits: jsonText<Traits>(),
    spend: each(SPEND),
  }),
  ({ id, anonymous, unreadable, lastSeenAt, lastOrderAt, spend = [], ...person }: ListedPerson) => ({
    ...person,
    personId: id,
    isAnonymous: anonymous,
    isUnreadable: unreadable,
    lastSeenAtMs: lastSeenAt === undefined ? undefined : Date.parse(lastSeenAt),
    lastOrderAtMs: lastOrderAt === undefined ? undefined : Date.parse(lastOrderAt),
    spend,
  }),
  ({ personId, isAnonymous, isUnreadable, lastSeenAtMs, lastOrderAtMs, spend, ...person }) => ({
    id: personId,
    ...person,
    name: person.name || undefined,
    email: person.email || undefined,
    phone: person.phone || undefined,
    anonymous: isAnonymous || undefined,
    unreadable: isUnreadable || undefined,
    lastSeenAt: lastSeenAtMs === undefined ? undefined : momentText(lastSeenAtMs),
    lastOrderAt: lastOrderAtMs === undefined ? undefined : momentText(lastOrderAtMs),
    spend: person.orders === undefined ? undefined : spend,
  }),
);

export const listPersonsCodec = callCodec<ListPersonsRequest, PersonPage>(
  LIST_REQUEST,
  plain(v1.ListPersonsResponse, {
    persons: each(LISTED_PERSON),
    nextPageToken: ABSENT_IF_EMPTY,
    currency: ABSENT_IF_EMPTY,
  }),
);

const MATCH = reshaped(
  plain(v1.SearchResponse.Match),
  ({ aggregate, key, ...match }: SearchMatch) => ({
    ...match,
    aggregateType: aggregate,
    key: key === undefined ? undefined : utf8Bytes(JSON.stringify(key)),
  }),
  ({ customerId, aggregateType: aggregate, index, key }): SearchMatch =>
    index === '' ? { customerId, aggregate } : { customerId, aggregate, index, key: parseJsonBytes(key) },
);

export const searchCodec = callCodec<SearchRequest, SearchResult>(
  plain(v1.SearchRequest, {
    text(text) {
      if (text !== '' && text.length <= LIMITS.keyBytesMax) return text;
      throw invalid(`the text of a search must have 1 to ${LIMITS.keyBytesMax} characters`);
    },
  }),
  plain(v1.SearchResponse, { customers: each(MATCH), buildProgress: ABSENT_IF_EMPTY }),
);
