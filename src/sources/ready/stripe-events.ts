/** Stripe's webhooks and its list of events wrap each object: https://docs.stripe.com/api/events/object. */
import { shorten } from '../../lib/text/shorten.js';
import { plainWord } from '../labels-and-booleans.js';
import type { MappedRecord } from '../mapped-record.js';

const SHOWN_MAX = 50;

interface StripeEvent {
  readonly object?: unknown;
  readonly type?: unknown;
  readonly account?: unknown;
  readonly api_version?: unknown;
  readonly created?: unknown;
  readonly data?: { readonly object?: unknown } | null;
}

/** Returns the object in an event of one of these types. Anything else is returned as it is. */
export function objectInEvent(outer: StripeEvent, types: RegExp): object {
  const { object, type, data, account } = outer;
  const isRead = object === 'event' && typeof type === 'string' && types.test(type) && !account;
  return isRead && data?.object instanceof Object ? data.object : outer;
}

/** Copies the event's API version and time onto its charge. Both are needed to interpret the refunded amount. */
export function withEventContext(charge: object, { api_version, created }: StripeEvent) {
  return { ...charge, event: { api_version, created } };
}

/** Returns the reason to leave out a Stripe event that `objectInEvent` did not unwrap. */
export function otherEvent(record: MappedRecord): string | undefined {
  if (record.text('object') !== 'event') return undefined;
  return record.text('account') === ''
    ? `with Stripe's event "${shorten(record.text('type'), SHOWN_MAX)}"`
    : 'with an event of a connected account';
}

/** The dashboard's exports have `Test` in the column `Mode`, and the API's objects have `livemode: false`. */
export function isFromTestMode(record: MappedRecord): boolean {
  return ['test', 'false'].includes(plainWord(record.text('mode')));
}
