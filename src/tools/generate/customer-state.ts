import type { customer, EventOf, Money } from '../../core/model/index.js';
import type { Prng } from '../../lib/numbers/prng.js';
import type { Basket } from './basket.js';
import { fullName, inventAddress, inventEmail, inventPerson, inventPhone, type Person } from './person.js';

export type CustomerEvent = EventOf<typeof customer>;

export interface Order extends Basket {
  readonly orderId: string;
}

/** The state of a generated customer, which decides what can happen next. */
export interface CustomerLife {
  readonly prng: Prng;
  readonly customerId: string;
  person: Person;
  ordersPlaced: number;
  /** Orders to be paid by invoice, the oldest first. */
  unpaid: Order[];
  /** The latest paid orders, which can still be returned. */
  paid: Order[];
  points: number;
  readonly consents: Set<string>;
  readonly tags: Set<string>;
}

/** Only the latest orders can be returned. This also bounds the memory of a long history. */
const RETURNABLE_ORDERS_MAX = 5;

export function beginLife(prng: Prng, customerId: string): CustomerLife {
  return {
    prng,
    customerId,
    person: inventPerson(prng),
    ordersPlaced: 0,
    unpaid: [],
    paid: [],
    points: 0,
    consents: new Set(),
    tags: new Set(),
  };
}

const CHANNELS = ['web', 'web', 'app', 'app', 'store', 'phone'];

/** The first events of every customer: the registration, and any consent given in its form. */
export function register(life: CustomerLife): CustomerEvent[] {
  const { prng, person } = life;
  const data = {
    name: fullName(person),
    email: inventEmail(prng, person),
    ...(prng.chance(0.6) && { phone: inventPhone(prng, person) }),
    ...(prng.chance(0.8) && { address: inventAddress(prng, person) }),
    channel: prng.pick(CHANNELS),
  };
  const ticked = prng.chance(0.55) ? [giveConsent(life, 'email-marketing', 'registration form')] : [];
  return [{ type: 'registered', data }, ...ticked];
}

export function giveConsent(life: CustomerLife, purpose: string, source: string): CustomerEvent {
  life.consents.add(purpose);
  return { type: 'consent-given', data: { purpose, source } };
}

/** A payment and its loyalty points: one for every 100 minor units. */
export function pay(life: CustomerLife, order: Order): CustomerEvent[] {
  life.paid = [...life.paid, order].slice(-RETURNABLE_ORDERS_MAX);
  const { orderId, total } = order;
  const method = life.prng.pick(['card', 'card', 'paypal', 'transfer']);
  const payment: CustomerEvent = { type: 'payment-received', data: { orderId, amount: total, method } };
  const points = Math.floor(total.amountMinor / 100);
  if (points === 0) return [payment];
  life.points += points;
  return [payment, { type: 'loyalty-points-earned', data: { points, orderId } }];
}

export function refund(amount: Money, orderId: string, reason: string): CustomerEvent {
  return { type: 'payment-refunded', data: { amount, orderId, reason } };
}
