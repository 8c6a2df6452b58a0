/** Stripe's webhooks and its list of events wrap each object: https://docs.stripe.com/api/events/object. */
import { shorten } from '../../lib/shorten.js';
import type { MappedRecord } from '../mapped-record.js';

const SHOWN_MAX = 50;

/** Returns the object in an event of one of these types. Anything else is returned as it is. */
export function objectInEvent(outer: object, types: RegExp): object {
  const { object, type, data } = outer as {
    object?: unknown;
    type?: unknown;
    data?: { object?: unknown } | null;
  };
  const isRead = object === 'event' && typeof type === 'string' && types.test(type);
  return isRead && data?.object instanceof Object ? data.object : outer;
}

/** A log of events has many types. Returns the reason to leave out one that was not unwrapped. */
export function otherEvent(record: MappedRecord): string | undefined {
  return record.text('object') === 'event'
    ? `with Stripe's event "${shorten(record.text('type'), SHOWN_MAX)}"`
    : undefined;
}
