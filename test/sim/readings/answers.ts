/** Each kind of answer in a plain form, together with what the oracle answers to the same question. */

import type { ResponseOf } from '../../../src/api/calls.js';
import type { PersonOverview } from '../../../src/api/directory-calls.js';
import type { SegmentMember } from '../../../src/api/segment-calls.js';
import type { ActivityState } from '../../../src/core/shop/activity.js';
import type { CustomerState } from '../../../src/core/shop/customer-state.js';
import type { Reason } from '../../../src/core/shop/segments.js';
import { utf8Text } from '../../../src/lib/binary/bytes.js';
import {
  CURRENCY,
  consentedEmailOf,
  emailIn,
  hasConsent,
  hasEvents,
  type NaivePerson,
  ordersIn,
  PURPOSE,
  partnersOf,
  personOf,
  totalMinorOf,
} from './naive-person.js';
import { type NaiveReason, placeOf, SEGMENT_NAMES, SEGMENTS, type SegmentName } from './naive-segments.js';
import type { Customers } from './timeline.js';

/** The orders that `person` is asked to list. */
export const LISTED_ORDERS = 3;

export interface Answer {
  /** The call, in words. */
  readonly question: string;
  /** The customer that was asked about. For a listed member, the call may have begun at any of its customers. */
  readonly startIds: readonly string[];
  /** It is compared with the oracle's answer as JSON, so both have their fields in the same order. */
  readonly shown: unknown;
  expected(startId: string, customers: Customers): unknown;
}

export function overviewAnswer(customerId: string, overview: PersonOverview): Answer {
  const { person, aggregates, segments, orders } = overview;
  const state = parsed<CustomerState>(person.state);
  const activity = parsed<ActivityState>(aggregates[0]?.state);
  const consent = state?.consents[PURPOSE];
  const shown = {
    personId: person.personId,
    customerIds: person.customers.map((customer) => customer.customerId),
    links: person.links.map((link) => [link.customerId, link.otherId].sort().join('+')).sort(),
    state: {
      email: state?.profile.email,
      hasConsent: consent !== undefined && consent.withdrawnAtMs === undefined,
      placed: state?.orders.placed ?? 0,
      placedMinor: state?.spend[CURRENCY]?.placedMinor ?? 0,
    },
    activity: { events: activity?.events ?? 0, lastData: activity?.types.page?.lastData },
    segments: segments.toSorted(),
    orders: {
      personId: orders?.personId ?? '',
      count: orders?.orderCount ?? 0,
      netSalesMinor: orders?.netSales[0]?.amountMinor ?? 0,
      latest: orders?.orders.map(({ id, totalMinor }) => `${id} ${totalMinor}`) ?? [],
    },
  };
  const expected: Answer['expected'] = (startId, customers) => {
    const whole = expectedOverview(startId, customers);
    return { ...whole, segments: knownAmong(whole.segments, segments, overview.hasStaleDefinitions) };
  };
  return { question: `person ${customerId}`, startIds: [customerId], shown, expected };
}

function expectedOverview(customerId: string, customers: Customers) {
  const person = personOf(customerId, customers);
  const { events, views } = person;
  const customerIds = hasEvents(person) || person.customerIds.length > 1 ? person.customerIds : [];
  const personId = customerIds[0] ?? '';
  const links = customerIds.flatMap((id) =>
    partnersOf(id, customers).flatMap((otherId) => (id < otherId ? `${id}+${otherId}` : [])),
  );
  const orders = ordersIn(events);
  const totalMinor = totalMinorOf(orders);
  const latest = orders.slice(-LISTED_ORDERS).reverse();
  return {
    personId,
    customerIds,
    links: links.sort(),
    state: {
      email: emailIn(events),
      hasConsent: hasConsent(events),
      placed: orders.length,
      placedMinor: totalMinor,
    },
    activity: { events: views.length, lastData: views.at(-1)?.data },
    segments: segmentsOf(person),
    orders: {
      personId,
      count: orders.length,
      netSalesMinor: totalMinor,
      latest: latest.map((order) => `${order.data.orderId} ${totalMinorOf([order])}`),
    },
  };
}

/** A node that says that its definitions are stale may not know of a segment yet. What it names must still be right. */
function knownAmong(right: readonly string[], named: readonly string[], hasStaleDefinitions = false) {
  return hasStaleDefinitions ? right.filter((name) => named.includes(name)) : right;
}

export function segmentsAnswer(
  customerId: string,
  names: readonly string[],
  hasStaleDefinitions = false,
): Answer {
  return {
    question: `segmentsOf ${customerId}`,
    startIds: [customerId],
    shown: names.toSorted(),
    expected: (startId, customers) =>
      knownAmong(segmentsOf(personOf(startId, customers)), names, hasStaleDefinitions),
  };
}

export function whyAnswer(
  name: SegmentName,
  customerId: string,
  explanation: ResponseOf<'explainSegment'>,
): Answer {
  const { personId, reason } = explanation;
  return {
    question: `why ${name} ${customerId}`,
    startIds: [customerId],
    shown: { personId, reason: reason && plainReason(reason) },
    expected(startId, customers) {
      const person = personOf(startId, customers);
      const expected = hasEvents(person) ? SEGMENTS[name].reasonFor(person) : undefined;
      return { personId: person.customerIds[0], reason: expected };
    },
  };
}

/** @param member undefined if the call says that the customer's person is no member */
export function memberAnswer(
  name: SegmentName,
  startIds: readonly string[],
  member: SegmentMember | undefined,
): Answer {
  return {
    question: `member of ${name} ${startIds.join('+')}`,
    startIds,
    shown: member
      ? { personId: member.personId, customerIds: member.customerIds, email: member.email }
      : null,
    expected(startId, customers) {
      const person = personOf(startId, customers);
      if (!isMember(name, person)) return null;
      const { customerIds } = person;
      const email = name === 'subscribers' ? consentedEmailOf(person) : emailIn(person.events);
      return { personId: customerIds[0], customerIds, email: email ?? '' };
    },
  };
}

function isMember(name: SegmentName, person: NaivePerson): boolean {
  return hasEvents(person) && SEGMENTS[name].reasonFor(person).holds;
}

function segmentsOf(person: NaivePerson): string[] {
  return SEGMENT_NAMES.filter((name) => isMember(name, person)).sort();
}

function plainReason({ kind, holds, value, events, parts }: Reason): NaiveReason {
  if (kind === 'consent' || parts.length > 0) return { holds, parts: parts.map(plainReason) };
  return { holds, value, events: events.map(placeOf), parts: [] };
}

function parsed<State>(json: Uint8Array | undefined): State | undefined {
  return json === undefined || json.length === 0 ? undefined : JSON.parse(utf8Text(json));
}
