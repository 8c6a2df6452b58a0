import type { CustomerHistory, RecordedEvent, StreamRemoval } from '../../src/core/customer-store.js';
import { customerHash } from '../../src/core/hash.js';
import { NO_BYTES } from '../../src/lib/binary/bytes.js';
import { anOrder, appendIdOf } from './store-requests.js';

/** An event as an export has it, of an append with this number. */
export function aStoredEvent(
  customerId: string,
  revision: number,
  appendId: number,
  more: Partial<RecordedEvent> = {},
): RecordedEvent {
  const { type, data, metadata } = anOrder(`${revision}`);
  return {
    customerId,
    aggregateType: 'customer',
    revision,
    type,
    version: 1,
    data,
    metadata,
    appendId: appendIdOf(appendId),
    recordedAtMs: 5000 + appendId,
    occurredAtMs: 4000,
    isTimeGiven: true,
    ...more,
  };
}

export function aHistory(customerId: string, more: Partial<CustomerHistory>): CustomerHistory {
  return {
    customerId,
    customerHash: customerHash('', customerId),
    customerDigest: NO_BYTES,
    removals: [],
    removedAppends: [],
    events: [],
    ...more,
  };
}

export function aRemoval(
  customerId: string,
  lastRevision: number,
  aggregateType = 'customer',
): StreamRemoval {
  const named = { customerId, customerHash: customerHash('', customerId), customerDigest: NO_BYTES };
  return { ...named, aggregateType, lastRevision, lastRecordedAtMs: 1 };
}
