/**
 * Generates test data for `ringfold generate`. Each customer is a small state machine (`customer-state.ts`), whose next
 * action is drawn from `customer-actions.ts`.
 *
 * The output, including its append ids, depends only on the plan and its seed. So it is the same on every machine, and
 * appending it again stores nothing twice.
 */

import type { NewEvent } from '../../client/types.js';
import { RingfoldError } from '../../core/errors.js';
import { Prng } from '../../lib/numbers/prng.js';
import { uuidText } from '../../lib/uuid/uuid.js';
import { nextAction } from './customer-actions.js';
import { beginLife, type CustomerEvent, type CustomerLife, register } from './customer-state.js';

export interface ShopPlan {
  /** An integer. The same plan gives the same shop, on every machine. */
  seed: number;
  /** The number of customers, from 0 to 9,999,999. */
  customers: number;
  /** The exact number for each customer, 1 to 10,000. Default: random, mostly 5 to 50. */
  eventsPerCustomer?: number;
  /** The earliest time of an event. */
  from: Date;
  /** All events occur before this time. */
  until: Date;
}

/** Events that happened together. Fits `Client.appendMany`. */
export interface ShopAppend {
  customerId: string;
  /** A UUID derived from the seed and the position, so that a second run appends nothing twice. */
  appendId: string;
  events: ShopEvent[];
}

export type ShopEvent = CustomerEvent & NewEvent & { occurredAt: Date };

const CUSTOMERS_MAX = 9_999_999;
const EVENTS_PER_CUSTOMER_MAX = 10_000;

/**
 * Generates a believable shop: people register, order, pay, cancel, return goods, collect points, move, change their
 * consents, and sometimes leave. Customers come one after the other, each in the order of time, so only one is in
 * memory. All events fit the built-in customer model.
 * @throws INVALID_ARGUMENT, at the first step, if the plan is out of range
 */
export function* generateShop(plan: ShopPlan): Generator<ShopAppend, void, undefined> {
  checkPlan(plan);
  for (let index = 0; index < plan.customers; index++) yield* customerAppends(plan, index);
}

/** Returns the id of the customer at an index. Index 0 gives `c-0000001`. */
export function shopCustomerId(index: number): string {
  return `c-${String(index + 1).padStart(7, '0')}`;
}

/** Each customer has its own random number generator, and so does not depend on the customers before it. */
function* customerAppends(plan: ShopPlan, index: number): Generator<ShopAppend, void, undefined> {
  const prng = Prng.seeded(plan.seed, index);
  const life = beginLife(prng, shopCustomerId(index));
  const actions = liveThrough(life, plan.eventsPerCustomer, index);
  const times = occurrenceTimes(prng, actions.length, plan);
  for (const [step, events] of actions.entries()) {
    yield {
      customerId: life.customerId,
      appendId: uuidText(Prng.seeded(plan.seed, index, step).uuid()),
      events: events.map((event) => ({ ...event, occurredAt: new Date(times[step]!) })),
    };
  }
}

function liveThrough(
  life: CustomerLife,
  eventsExactly: number | undefined,
  index: number,
): CustomerEvent[][] {
  const actions = [register(life)];
  const eventsWanted = eventsExactly ?? inventEventCount(life.prng);
  let eventCount = actions[0]!.length;
  while (eventCount < eventsWanted) {
    const events = nextAction(life);
    actions.push(events);
    eventCount += events.length;
  }
  if (eventsExactly === undefined) {
    actions.push(...inventEnd(life.prng, index));
  } else if (eventCount > eventsExactly) {
    const last = actions.pop()!;
    actions.push(last.slice(0, last.length - (eventCount - eventsExactly)));
  }
  return actions;
}

const EVENTS_MIN = 2;
const EVENTS_MAX = 300;

/** The distribution is skewed: half of all customers have up to 18 events, and one in a hundred has over 100. */
function inventEventCount(prng: Prng): number {
  // Draw the count in a loop. A formula would need a logarithm, whose last digit may differ between machines.
  let count = EVENTS_MIN;
  while (count < EVENTS_MAX && prng.chance(0.955)) count++;
  return count;
}

/** Some customers close their account, and some turn out to be duplicates. */
function inventEnd(prng: Prng, index: number): CustomerEvent[][] {
  if (prng.chance(0.03)) {
    const reason = prng.pick(['asked to', 'moved abroad', 'inactive for years']);
    return [[{ type: 'closed', data: { reason } }]];
  }
  if (index === 0 || !prng.chance(0.01)) return [];
  return [[{ type: 'merged-into', data: { customerId: shopCustomerId(prng.below(index)) } }]];
}

/** Returns `count` random times within the plan's period, sorted. */
function occurrenceTimes(prng: Prng, count: number, { from, until }: ShopPlan): number[] {
  const spanMs = until.getTime() - from.getTime();
  const times = Array.from({ length: count }, () => from.getTime() + Math.floor(prng.float() * spanMs));
  return times.sort((one, other) => one - other);
}

function checkPlan({ seed, customers, eventsPerCustomer = 1, from, until }: ShopPlan): void {
  const check = (right: boolean, message: string) => {
    if (!right) throw new RingfoldError('INVALID_ARGUMENT', message);
  };
  const isCount = (value: number, max: number) => Number.isSafeInteger(value) && value >= 0 && value <= max;
  check(Number.isSafeInteger(seed), `the seed must be an integer, but is ${seed}`);
  check(isCount(customers, CUSTOMERS_MAX), `customers must be 0 to ${CUSTOMERS_MAX}, but is ${customers}`);
  check(
    eventsPerCustomer >= 1 && isCount(eventsPerCustomer, EVENTS_PER_CUSTOMER_MAX),
    `events per customer must be 1 to ${EVENTS_PER_CUSTOMER_MAX}, but is ${eventsPerCustomer}`,
  );
  check(from < until, '--from must be before --until');
}
