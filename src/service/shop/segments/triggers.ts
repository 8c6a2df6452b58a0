/** Which persons must be evaluated after a step of a partition's feed. */

import type { RecordedEvent, StreamRemoval } from '../../../core/customer-store.js';
import { segmentEvents } from '../../../core/model/segment-events.js';
import { eventOf } from '../../../core/model/stored-json.js';
import { isReserved, LINK_EVENTS } from '../../../core/reserved-names.js';
import type { Backfill, Leaving, Trigger } from '../../../core/shop/segment-trigger.js';
import { isExpiry } from '../../../core/shop/visitor-expiry.js';
import { identity } from '../../../features/identity/aggregates.js';
import { ANONYMOUS } from '../../../features/identity/identifiers.js';
import type { Definitions } from '../../../features/segments/definitions.js';

/** An event that is this much older than the feed's position comes from a restored history. Clocks differ by less. */
const RESTORED_AFTER_MS = 60_000;

export interface Concerned extends Trigger {
  readonly customerId: string;
}

/**
 * Returns the customers to evaluate after an event.
 * @param afterMs the event was appended after this time. If it was recorded much earlier, it comes from a restored
 * history, and its changes are backfills
 */
export function concernedBy(
  event: RecordedEvent,
  definitions: Definitions,
  { afterMs, nowMs }: { afterMs: number; nowMs: number },
): Concerned[] {
  const { aggregateType, type, recordedAtMs } = event;
  const isLink = aggregateType === identity.type && LINK_EVENTS.includes(type);
  // An append to `$segments` may rest on facts that have changed since, so its person is checked once more.
  // A fence changes nothing, and a new evaluation would compete with the one that has set it.
  const isRelevant = isReserved(aggregateType)
    ? isLink || (aggregateType === segmentEvents.type && type !== 'fenced')
    : definitions.isRelevant(event, nowMs);
  if (!isRelevant) return [];
  let backfill: Backfill | undefined;
  const isRestored = event.origin !== undefined || recordedAtMs < afterMs - RESTORED_AFTER_MS;
  if (isRestored) backfill = { cause: 'restore', untilMs: afterMs };
  else if (type === 'link-dropped' && isLink) backfill = { cause: 'removal', untilMs: recordedAtMs };
  return (isLink ? endsOf(event) : [event.customerId]).map((id) => ({
    customerId: id,
    sinceMs: recordedAtMs,
    eventAtMs: recordedAtMs,
    backfill,
    leavings: leavingsIn(event),
  }));
}

/** Returns the customers through which the persons of a changed link are evaluated. */
function endsOf(event: RecordedEvent): string[] {
  const { type, data } = eventOf(identity, event);
  // Both halves of a device's link name the account, so they share an evaluation. A lone half changes nothing.
  if (type === 'linked')
    return [data.by === ANONYMOUS && !data.isAnonymous ? data.customerId : event.customerId];
  // The first write of an unlink ends the link for both customers, and the second may never come.
  return 'customerId' in data ? [event.customerId, data.customerId] : [event.customerId];
}

function leavingsIn(event: RecordedEvent): Leaving[] | undefined {
  if (event.aggregateType !== segmentEvents.type) return undefined;
  const { type, data } = eventOf(segmentEvents, event);
  if (type !== 'unshared') return undefined;
  return data.backfills.map((backfill) => ({ ...backfill, atMs: event.recordedAtMs }));
}

/**
 * Returns the customer to evaluate after a removal or redaction. That changes the past, so it causes backfills. The id
 * is empty if nothing of the customer is left.
 */
export function afterRemoval(customerId: string, afterMs: number): Concerned[] {
  return customerId === ''
    ? []
    : [{ customerId, sinceMs: afterMs, backfill: { cause: 'removal', untilMs: afterMs } }];
}

/** Whether other customers may have lost a link. The call that removes a customer updates them, unless its node fails. */
export function endsLinks(removal: StreamRemoval): boolean {
  return removal.aggregateType === identity.type && !removal.isRedaction && !isExpiry(removal);
}

/** When the event wants its person to be evaluated again. */
export function dueAtMsOf(event: RecordedEvent): number {
  if (event.aggregateType !== segmentEvents.type) return Number.POSITIVE_INFINITY;
  const { type, data } = eventOf(segmentEvents, event);
  return (type === 'checked' && data.dueAtMs) || Number.POSITIVE_INFINITY;
}
