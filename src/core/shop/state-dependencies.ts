/** The events that each part of the built-in customer's state depends on. A fold of that part need not parse the others. */
import type { Aggregate } from '../model/aggregate.js';
import { hasAuthorCode } from '../model/built-in-versions.js';
import type { ValuePath } from '../model/json-value.js';
import type { CustomerState, Spend } from './customer-state.js';

export type EventTypes = ReadonlySet<string>;

const REGISTRATIONS = ['registered', 'registration-corrected'];
const PROFILE_CHANGES = [
  'name-changed',
  'email-changed',
  'phone-changed',
  'address-changed',
  'traits-changed',
];

const BY_SUM: Record<keyof Spend, string[]> = {
  placedMinor: ['order-placed', 'order-corrected', 'order-voided'],
  cancelledMinor: ['order-cancelled', 'cancellation-corrected'],
  paidMinor: ['payment-received', 'payment-corrected'],
  refundedMinor: ['payment-refunded', 'refund-corrected'],
};

/** The events of `profile` also give its times in `changedAtMs`. */
const BY_FIELD: Record<Exclude<keyof CustomerState, 'changedAtMs'>, string[]> = {
  profile: [...REGISTRATIONS, ...PROFILE_CHANGES],
  registeredAtMs: REGISTRATIONS,
  consents: ['consent-given', 'consent-withdrawn'],
  orders: [...BY_SUM.placedMinor, ...BY_SUM.cancelledMinor, 'order-reported'],
  spend: Object.values(BY_SUM).flat(),
  points: ['loyalty-points-earned', 'loyalty-points-spent'],
  tags: ['tagged', 'untagged'],
  notes: ['note-added'],
  mergedInto: ['merged-into'],
  closed: [...REGISTRATIONS, 'closed'],
};

const FIELDS = setsOf(BY_FIELD);
const SUMS = setsOf(BY_SUM);

/**
 * Returns the types of the events that the value at a path depends on. Undefined if it may depend on any event.
 * @param isAbsentZero a missing sum counts as 0, so it does not matter which event has brought its currency
 */
export function eventTypesBehind(
  aggregate: Aggregate,
  path: ValuePath,
  isAbsentZero = false,
): EventTypes | undefined {
  if (aggregate.type !== 'customer' || hasAuthorCode(aggregate)) return undefined;
  return (isAbsentZero && path[0] === 'spend' && SUMS.get(path[2]!)) || FIELDS.get(path[0]!);
}

function setsOf(lists: Record<string, string[]>): ReadonlyMap<string, EventTypes> {
  return new Map(Object.entries(lists).map(([name, types]) => [name, new Set(types)]));
}
