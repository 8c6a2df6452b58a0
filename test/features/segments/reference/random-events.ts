/** Generates the events of one case. Values come from short lists, so that events collide and conditions match. */
import { ACTIVITY_STATE_LIMITS } from '../../../../src/core/shop/activity.js';
import { UNDATED_AT_MS } from '../../../../src/core/undated-time.js';
import type { Prng } from '../../../../src/lib/numbers/prng.js';
import { DAY_MS } from '../../../support/segments.js';

export const HOUR_MS = DAY_MS / 24;
export const CURRENCIES = ['EUR', 'EUR', 'EUR', 'USD', 'USD', 'JPY'];
export const PURPOSES = ['email-marketing', 'sms-marketing'];
export const TAGS = ['vip', 'VIP', 'new', 'bad'];
export const SKUS = ['A-7', 'B-1'];
export const PAGES = ['/', '/pricing'];
export const TOPICS = ['bill', 'parcel'];
/** These types come after the fillers of `overflowingActivity`, so a state may have no room for them. */
export const LATE_TYPES = ['Trip Booked', 'Signed Up'];
const NAMES = ['Ana', 'Ben', 'Cem'];

export interface GeneratedEvent {
  readonly type: string;
  readonly data: unknown;
  readonly occurredAtMs?: number | undefined;
}

interface Order {
  readonly orderId: string;
  readonly amountMinor: number;
  readonly currency: string;
  readonly atMs: number | undefined;
}

type Choice = readonly [weight: number, type: string, data: () => unknown];

export function midnightBefore(timeMs: number): number {
  return timeMs - (timeMs % DAY_MS);
}

export class RandomEvents {
  readonly #random: Prng;
  readonly #name: string;
  readonly #isExtended: boolean;
  readonly #nowMs: () => number;
  /** All customers of the case draw from these orders, and so share some. */
  readonly #orders: Order[] = [];

  constructor(random: Prng, name: string, isExtended: boolean, nowMs: () => number) {
    this.#random = random;
    this.#name = name;
    this.#isExtended = isExtended;
    this.#nowMs = nowMs;
  }

  /** @param customerIds the customers that `merged-into` may name */
  events(aggregateType: string, count: number, customerIds: readonly string[]): GeneratedEvent[] {
    return Array.from({ length: count }, () => {
      if (aggregateType === 'activity') return this.#activity();
      if (aggregateType !== 'customer') return this.#ticket();
      return this.#random.chance(0.5) ? this.#sale() : this.#profile(customerIds);
    });
  }

  /** Returns old events of about as many types as a state has room for, and then events of further types. */
  overflowingActivity(): GeneratedEvent[] {
    const length = ACTIVITY_STATE_LIMITS.typesMax + this.#random.between(-1, 2);
    return [
      ...Array.from({ length }, (_, at) => ({ type: `filler-${at}`, data: {}, occurredAtMs: UNDATED_AT_MS })),
      ...[...LATE_TYPES, ...LATE_TYPES].map((type) => this.#activity(type)),
    ];
  }

  /** Returns two new orders, and the void of the first. */
  voidedOrder(): GeneratedEvent[] {
    const [voided, kept] = [this.#newOrder(), this.#newOrder()];
    const placed = this.#sale(voided, 'order-placed');
    const { items: _, ...data } = Object(placed.data);
    return [placed, this.#sale(kept, 'order-placed'), { type: 'order-voided', data }];
  }

  /** Returns an order that each customer of the case can have, with some further events of that sale. */
  sharedOrder(): GeneratedEvent[] {
    const order = this.#orders[0] ?? this.#newOrder();
    const further = [
      'payment-received',
      'payment-refunded',
      'order-corrected',
      'order-cancelled',
      'order-voided',
    ];
    const types = ['order-placed', ...further.filter(() => this.#random.chance(0.35))];
    return types.map((type) => this.#sale(order, type));
  }

  /** Returns changes of a profile that are newer than most others. */
  newProfile(): GeneratedEvent[] {
    return ['name-changed', 'traits-changed'].map((type) => ({
      ...this.#profile([], type),
      occurredAtMs: undefined,
    }));
  }

  /**
   * A given time is a midnight or lies in the last hour of a day. Events are recorded in other hours, so no window of
   * whole days ends during a round of appends.
   */
  #time(): number | undefined {
    const random = this.#random;
    if (random.chance(0.4)) return undefined;
    if (random.chance(0.05)) return UNDATED_AT_MS;
    const days = random.pick([0, 0, -1, -1, -2, -3, -5, -6, -9, -29, -40, 1, 4, 20, 20]);
    return midnightBefore(this.#nowMs()) + days * DAY_MS - random.pick([0, 1 + random.below(HOUR_MS - 1)]);
  }

  #dayText(): string {
    return new Date(this.#nowMs() + this.#random.between(-3, 12) * DAY_MS).toISOString().slice(0, 10);
  }

  #choose(choices: readonly Choice[], wantedType?: string): GeneratedEvent {
    const [, type, data] =
      choices.find(([, type]) => type === wantedType) ?? this.#random.weighted(choices, ([weight]) => weight);
    return { type, data: data(), occurredAtMs: this.#time() };
  }

  #newOrder(): Order {
    const order = {
      orderId: `${this.#name}-order-${this.#orders.length}`,
      amountMinor: 100 * this.#random.between(1, 4),
      currency: this.#random.pick(CURRENCIES),
      atMs: this.#time(),
    };
    this.#orders.push(order);
    return order;
  }

  #someOrder(): Order {
    const isNew = this.#orders.length === 0 || this.#random.chance(0.2);
    return isNew ? this.#newOrder() : this.#random.pick(this.#orders.slice(-4));
  }

  #sale({ orderId, amountMinor, currency, atMs } = this.#someOrder(), wantedType?: string): GeneratedEvent {
    const random = this.#random;
    const total = {
      amountMinor: random.chance(0.75) ? amountMinor : 50 * random.below(8),
      currency: random.chance(0.95) ? currency : random.pick(CURRENCIES),
    };
    const difference = { amountMinor: random.pick([-100, -50, 50]), currency };
    const items = () =>
      Array.from({ length: random.below(4) }, () => ({
        sku: random.pick(SKUS),
        quantity: random.pick([1, 2, 0.1]),
      }));
    const order = () => ({ orderId, itemCount: random.pick([1, 1, 1, 2]), total });
    const correction = () => ({ orderId, itemCount: random.between(-1, 1), total: difference });
    const payment = (amount: object) => () => ({ amount, ...(random.chance(0.85) && { orderId }) });
    const event = this.#choose(
      [
        [9, 'order-placed', () => ({ ...order(), ...(random.chance(0.7) && { items: items() }) })],
        [1, 'order-itemized', () => ({ orderId, items: items() })],
        [2, 'order-cancelled', order],
        [1, 'order-corrected', correction],
        [2, 'order-voided', order],
        [1, 'order-reported', () => ({ orderId })],
        [
          1,
          'cancellation-corrected',
          () => ({ ...correction(), ...(random.chance(0.5) && { reopened: true }) }),
        ],
        [4, 'payment-received', payment(total)],
        [1, 'payment-corrected', payment(difference)],
        [2, 'payment-refunded', payment(total)],
        [1, 'refund-corrected', payment(difference)],
      ],
      wantedType,
    );
    return random.chance(0.6) ? { ...event, occurredAtMs: atMs } : event;
  }

  #profile(customerIds: readonly string[], wantedType?: string): GeneratedEvent {
    const random = this.#random;
    const name = () => ({ name: random.pick(NAMES) });
    const email = () => ({ email: `${random.pick(NAMES).toLowerCase()}@example.com` });
    const address = () => ({ street: '', city: random.pick(['Bonn', 'Graz']), country: 'DE' });
    const traits = () => ({
      plan: random.pick(['free', 'pro', 'team', null]),
      ...(random.chance(0.6) && { seats: random.pick([1, 5, '5', 20, [2, 30], null]) }),
      ...(random.chance(0.6) && { renewsOn: this.#dayText() }),
    });
    const purpose = () => ({ purpose: random.pick(PURPOSES) });
    const tag = () => ({ tag: random.pick(TAGS) });
    const points = () => ({ points: random.between(1, 5) });
    return this.#choose(
      [
        [3, 'registered', () => ({ ...(random.chance(0.7) && name()), ...(random.chance(0.7) && email()) })],
        [1, 'registration-corrected', () => ({})],
        [2, 'name-changed', name],
        [2, 'email-changed', email],
        [1, 'phone-changed', () => ({ phone: random.pick(['+4930555', '0049 30 555', '+431777', null]) })],
        [1, 'address-changed', () => ({ address: random.chance(0.8) ? address() : null })],
        [4, 'traits-changed', () => ({ traits: traits() })],
        [5, 'consent-given', purpose],
        [2, 'consent-withdrawn', purpose],
        [2, 'loyalty-points-earned', points],
        [1, 'loyalty-points-spent', points],
        [4, 'tagged', tag],
        [2, 'untagged', tag],
        [2, 'note-added', () => ({ text: random.pick(TOPICS), author: random.pick(NAMES) })],
        [1, 'merged-into', () => ({ customerId: random.pick([...customerIds, 'stranger']) })],
        [2, 'closed', () => ({ reason: random.pick(TOPICS) })],
        [this.#isExtended ? 2 : 0, 'shop.tier-set', () => ({ tier: random.pick(['gold', 'silver']) })],
      ],
      wantedType,
    );
  }

  #activity(wantedType?: string): GeneratedEvent {
    const random = this.#random;
    const seconds = () => random.pick([0.1, 0.7, 3, '2.50', 'n/a', [1, 2], null]);
    return this.#choose(
      [
        [4, 'page-viewed', () => ({ path: random.pick(PAGES), seconds: seconds() })],
        [2, 'Trip Booked', () => ({ departure: this.#dayText(), seats: random.between(1, 3) })],
        [1, 'Signed Up', () => ({ seats: random.between(1, 3) })],
      ],
      wantedType,
    );
  }

  #ticket(): GeneratedEvent {
    const random = this.#random;
    return this.#choose([
      [3, 'opened', () => ({ topic: random.pick(TOPICS), minutes: random.between(1, 9) })],
      [2, 'solved', () => ({})],
    ]);
  }
}
