/** Which customers are visitors: devices that were never linked, and have only activity. */
import type { StoredEvent } from '../../core/customer-store.js';
import type { EventOf } from '../../core/model/aggregate-definition.js';
import { ACTIVITY } from '../../core/model/check-event.js';
import { SEGMENTS_AGGREGATE } from '../../core/reserved-names.js';
import { type CustomerRecord, headOf, type StreamHead } from '../../core/stream/records.js';
import { parseJsonBytes } from '../../lib/binary/bytes.js';
import { type Claim, identity } from './aggregates.js';
import { ANONYMOUS } from './identifiers.js';

/** Returns the streams that must be quiet, or undefined if the customer has something that no visitor has. */
export function visitorStreamsOf(customer: CustomerRecord): StreamHead[] | undefined {
  if (customer.values.length > 0 || headOf(customer, identity.type) === undefined) return undefined;
  // Memberships also change with time and with definitions, so they are no sign of a visit.
  const streams = customer.streams.filter(({ aggregateType }) => aggregateType !== SEGMENTS_AGGREGATE);
  return streams.every(({ aggregateType }) => aggregateType === identity.type || aggregateType === ACTIVITY)
    ? streams
    : undefined;
}

/** @param events all events of `$identity`, because its state forgets a link that has ended */
export function isVisitorIdentity(events: readonly StoredEvent[]): boolean {
  return (
    events[0]?.type === 'began' &&
    events.every(({ type, data }) =>
      fitsVisitor({ type, data: parseJsonBytes(data) } as EventOf<typeof identity>),
    )
  );
}

function fitsVisitor(event: EventOf<typeof identity>): boolean {
  switch (event.type) {
    case 'began':
      // If a removed person's device has begun anew, only this event keeps its page views from being suppressed.
      return event.data.kind === 'anonymous' && event.data.removedAtMs === 0;
    case 'identifier-added':
      return event.data.kind === ANONYMOUS;
    case 'identifier-released':
    case 'expiry-postponed':
      return true;
    case 'refused':
      return event.data.reason === 'junk' || event.data.reason === 'blocked';
    default:
      return false;
  }
}

/** Whether the id has the form that `identify` gives to a device's customer. */
export function isDeviceId(customerId: string): boolean {
  return /^anon_[0-9a-f]{32}$/.test(customerId);
}

/** Returns the id of the anonymous customer that a claim has created, if it has created one. */
export function deviceOfClaim({ data }: StoredEvent): string | undefined {
  const { customerId, beginning } = parseJsonBytes(data) as Claim;
  return beginning?.kind === 'anonymous' ? customerId : undefined;
}
