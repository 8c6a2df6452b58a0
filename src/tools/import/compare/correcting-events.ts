import type { NewEvent } from '../../../client/types.js';
import type { Address, CustomerEventData, Money } from '../../../core/shop/customer-events.js';
import { isSame } from '../../../lib/json/json-equality.js';
import type { EventContent } from './event-difference.js';

/**
 * Returns the built-in customer events that turn the recorded version into the file's version, such as the difference
 * of an amount or the new value of a field.
 * @returns undefined if no event can express the change
 */
export function correctingEvents(before: EventContent, now: EventContent): NewEvent[] | undefined {
  if (before.type !== now.type) return undefined;
  const correct = CORRECTIONS[now.type];
  return correct?.(before.data as never, now.data as never);
}

type Correction = (before: never, now: never) => NewEvent[] | undefined;

const CORRECTIONS: Readonly<Record<string, Correction>> = {
  'order-placed': correctOrder,
  'payment-received': correctPayment,
  'payment-refunded': correctRefund,
  'loyalty-points-earned': correctPoints('loyalty-points-earned', 'loyalty-points-spent'),
  'loyalty-points-spent': correctPoints('loyalty-points-spent', 'loyalty-points-earned'),
  registered: correctProfile,
  tagged: (before: CustomerEventData<'tagged'>, now: CustomerEventData<'tagged'>) => [
    { type: 'untagged', data: { tag: before.tag } },
    { type: 'tagged', data: now },
  ],
  ...Object.fromEntries(
    [
      ...['name-changed', 'email-changed', 'phone-changed', 'address-changed', 'consent-given'],
      ...['consent-withdrawn', 'note-added', 'merged-into', 'closed'],
    ].map((type): [string, Correction] => [type, (_, now: unknown) => [{ type, data: now }]]),
  ),
};

function correctOrder(
  before: CustomerEventData<'orderPlaced'>,
  now: CustomerEventData<'orderPlaced'>,
): NewEvent[] | undefined {
  const { orderId } = before;
  if (orderId !== now.orderId) return undefined;
  const itemCount = now.itemCount - before.itemCount;
  const sums = amountDifferences(before.total, now.total, itemCount !== 0).map((total, at) => ({
    type: 'order-corrected',
    data: { orderId, itemCount: at === 0 ? itemCount : 0, total },
  }));
  const { items } = now;
  if (items === undefined || isSame(before.items, items)) return sums;
  return [...sums, { type: 'order-itemized', data: { orderId, items } }];
}

function correctPayment(
  before: CustomerEventData<'paymentReceived'>,
  now: CustomerEventData<'paymentReceived'>,
): NewEvent[] | undefined {
  if (before.orderId !== now.orderId) return undefined;
  return amountDifferences(before.amount, now.amount, false).map((amount) => ({
    type: 'payment-corrected',
    data: { amount, ...(now.orderId !== undefined && { orderId: now.orderId }) },
  }));
}

/** A higher amount is a further refund. A lower amount may come from an older export, so it corrects nothing. */
function correctRefund(
  before: CustomerEventData<'paymentRefunded'>,
  now: CustomerEventData<'paymentRefunded'>,
): NewEvent[] | undefined {
  const amountMinor = now.amount.amountMinor - before.amount.amountMinor;
  if (amountMinor < 0 || now.amount.currency !== before.amount.currency) return undefined;
  if (amountMinor === 0) return [];
  return [{ type: 'payment-refunded', data: { ...now, amount: { ...now.amount, amountMinor } } }];
}

function correctPoints(more: string, less: string): Correction {
  return (before: { points: number }, now: { points: number }) => {
    const points = now.points - before.points;
    if (points === 0) return [];
    return [{ type: points > 0 ? more : less, data: { ...now, points: Math.abs(points) } }];
  };
}

/** An amount in the wrong currency is reversed in full. */
function amountDifferences(before: Money, now: Money, isNeeded: boolean): Money[] {
  if (before.currency !== now.currency) {
    return [
      { amountMinor: -before.amountMinor, currency: before.currency },
      { amountMinor: now.amountMinor, currency: now.currency },
    ];
  }
  const amountMinor = now.amountMinor - before.amountMinor;
  return amountMinor === 0 && !isNeeded ? [] : [{ amountMinor, currency: now.currency }];
}

function correctProfile(
  before: CustomerEventData<'registered'>,
  now: CustomerEventData<'registered'>,
): NewEvent[] | undefined {
  // A name or an e-mail address can be replaced, but not removed.
  const isLost = (field: 'name' | 'email') => before[field] !== undefined && now[field] === undefined;
  if (isLost('name') || isLost('email')) return undefined;
  const changes: [string, Record<string, string | Address | null | undefined>][] = [
    ['name-changed', { name: now.name }],
    ['email-changed', { email: now.email }],
    ['phone-changed', { phone: now.phone ?? null }],
    ['address-changed', { address: now.address ?? null }],
  ];
  const was: Readonly<Record<string, unknown>> = before;
  return changes.flatMap(([type, data]) => {
    const [[field, value]] = Object.entries(data) as [[string, unknown]];
    return isSame(was[field] ?? null, value ?? null) ? [] : [{ type, data }];
  });
}
