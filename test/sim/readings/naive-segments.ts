/** The segments of the world `personReadings`, each with a naive evaluation that shares no code with the product. */
import type { Condition } from '../../../src/core/shop/segments.js';
import {
  CURRENCY,
  hasConsent,
  type NaivePerson,
  ordersIn,
  PURPOSE,
  SECRET_PREFIX,
  totalMinorOf,
} from './naive-person.js';
import type { Stream } from './timeline.js';

/** Every order has this total until it is redacted. */
export const ORDER_MINOR = 100;
/** `why` lists this many of the events behind a value. */
const LISTED_EVENTS_MAX = 20;
/** A comparison with these numbers changes its result with nearly every event. */
const ODD = Array.from({ length: 50 }, (_, at) => 2 * at + 1);

export interface NaiveReason {
  readonly holds: boolean;
  /** Only a count or a sum has these two. */
  readonly value?: unknown;
  readonly events?: readonly string[];
  readonly parts: readonly NaiveReason[];
}

interface NaiveCondition {
  readonly condition: Condition;
  reasonFor(person: NaivePerson): NaiveReason;
}

export function placeOf({ customerId, revision }: { customerId: string; revision: number }): string {
  return `${customerId}/${revision}`;
}

function measured(
  condition: Condition & { readonly in: readonly number[] },
  eventsOf: (person: NaivePerson) => Stream,
  measure = (events: Stream) => events.length,
): NaiveCondition {
  return {
    condition,
    reasonFor(person) {
      const events = eventsOf(person);
      const value = measure(events);
      const listed = events.slice(-LISTED_EVENTS_MAX).reverse().map(placeOf);
      return { holds: condition.in.includes(value), value, events: listed, parts: [] };
    },
  };
}

function group(
  condition: Condition,
  conditions: readonly NaiveCondition[],
  decide: (results: readonly boolean[]) => boolean,
): NaiveCondition {
  return {
    condition,
    reasonFor(person) {
      const parts = conditions.map((one) => one.reasonFor(person));
      return { holds: decide(parts.map(({ holds }) => holds)), parts };
    },
  };
}

function all(...parts: NaiveCondition[]): NaiveCondition {
  return group({ all: parts.map((one) => one.condition) }, parts, (results) => !results.includes(false));
}

function any(...parts: NaiveCondition[]): NaiveCondition {
  return group({ any: parts.map((one) => one.condition) }, parts, (results) => results.includes(true));
}

function not(part: NaiveCondition): NaiveCondition {
  return group({ not: part.condition }, [part], ([holds]) => !holds);
}

const PAGE_VIEW = { did: 'page', aggregate: 'activity' };
const ordersOf = ({ events }: NaivePerson) => ordersIn(events);

const oddOrdersInState = measured({ state: 'orders.placed', in: ODD }, ordersOf);
const oddOrderEvents = measured({ did: 'order-placed', in: ODD }, ordersOf);
const oddSales = measured(
  { netSales: CURRENCY, in: ODD.map((count) => count * ORDER_MINOR) },
  ordersOf,
  totalMinorOf,
);
const oddViews = measured({ ...PAGE_VIEW, in: ODD }, ({ views }) => views);
const oddSecrets = measured(
  { ...PAGE_VIEW, where: { secret: { contains: SECRET_PREFIX } }, in: ODD },
  ({ views }) => views.filter(({ data }) => String(data.secret).startsWith(SECRET_PREFIX)),
);
const consent: NaiveCondition = {
  condition: { consent: PURPOSE },
  reasonFor: ({ events }) => ({ holds: hasConsent(events), parts: [] }),
};

export const SEGMENTS = {
  buyers: all(oddOrdersInState, oddSales, not(oddViews)),
  /** No person is ever in it. */
  contradiction: any(all(oddOrdersInState, not(oddOrderEvents)), all(oddOrderEvents, not(oddOrdersInState))),
  subscribers: all(consent, any(oddSales, not(oddSecrets))),
  visitors: any(oddSecrets, oddOrderEvents),
};

export type SegmentName = keyof typeof SEGMENTS;
export const SEGMENT_NAMES = Object.keys(SEGMENTS) as SegmentName[];
