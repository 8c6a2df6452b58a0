/** The conditions of the world `people`, each with a naive evaluation that shares no code with the product. */
import type { Condition } from '../../src/core/shop/segments.js';
import type { ShownEvent } from './people-history.js';
import { DAY_MS, SECRET_PREFIX } from './people-messages.js';

export const SEGMENT_NAMES = ['first', 'second', 'third'];

export interface NaiveSegment {
  readonly condition: Condition;
  /** @param events of all the person's customers */
  holds(events: readonly ShownEvent[], nowMs: number): boolean;
}

const PAGE_VIEW = { did: 'page', aggregate: 'activity' };
const viewsIn = (events: readonly ShownEvent[]) => events.filter(({ type }) => type === 'page');
const ordersIn = (events: readonly ShownEvent[]) => events.filter(({ type }) => type === 'order-placed');

/** Each needs a page view or an order, so the customers of other clients are in no segment. */
export const NAIVE_SEGMENTS: readonly NaiveSegment[] = [
  {
    condition: { all: [PAGE_VIEW, { not: { did: 'order-placed' } }] },
    holds: (events) => viewsIn(events).length > 0 && ordersIn(events).length === 0,
  },
  {
    condition: { state: 'orders.placed', in: [1, 3] },
    holds: (events) => [1, 3].includes(ordersIn(events).length),
  },
  {
    // A redaction changes the answer.
    condition: { ...PAGE_VIEW, where: { secret: { contains: SECRET_PREFIX } }, in: [1, 3, 5] },
    holds: (events) =>
      [1, 3, 5].includes(viewsIn(events).filter(({ secret }) => secret?.startsWith(SECRET_PREFIX)).length),
  },
  {
    // Messages are new or a day old, so all clocks agree on the window.
    condition: { ...PAGE_VIEW, within: '12h', gte: 2 },
    holds: (events, nowMs) =>
      viewsIn(events).filter(({ occurredAtMs }) => nowMs - occurredAtMs < DAY_MS / 2).length >= 2,
  },
];
