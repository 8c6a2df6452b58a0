import { checkAggregateType, checkCustomerId, checkEventType } from '../../core/check-names.js';
import type { AppendRequest, ProposedEvent, WriteRequest } from '../../core/customer-store.js';
import { VERSION_MAX } from '../../core/model/check-fields.js';
import { checkBounds, checkTime } from '../../partition/write/prepare-append.js';

export type CustomerRequest = AppendRequest | WriteRequest | { customerId: string };

/**
 * Whether a request passes the checks that need no model. If not, it must go to the local handler, which refuses it.
 * Encoding it for another node rounds numbers and repairs Unicode, so the owner might accept it, and even for another
 * customer.
 */
export function isWellFormed(request: CustomerRequest): boolean {
  try {
    checkCustomerId(request.customerId);
    if ('values' in request) return isWellFormedWrite(request);
    if (!('events' in request)) return true;
    const { customerId, appendId } = request;
    return isWellFormedWrite({ customerId, appendId, streams: [request], values: [] });
  } catch {
    return false;
  }
}

function isWellFormedWrite(request: WriteRequest): boolean {
  checkBounds(request);
  return request.streams.every(({ aggregateType, events }) => {
    checkAggregateType(aggregateType);
    return events.every(isWellFormedEvent);
  });
}

function isWellFormedEvent(event: ProposedEvent, at: number): boolean {
  const { type, version = 1 } = event;
  checkEventType(type);
  checkTime(event, at);
  return Number.isInteger(version) && version >= 1 && version <= VERSION_MAX;
}
