import type { RecordedEvent } from '../../core/customer-store.js';

/** The estimated size of an event's numbers, times, append id and field lengths in a message. */
const FIXED_BYTES = 80;
/** The most UTF-8 bytes that one UTF-16 unit takes. */
const BYTES_PER_UNIT_MAX = 3;

/** Estimates the size of an event in a message. For a small event, the names outweigh the data. */
export function messageSizeBytes(event: RecordedEvent): number {
  const { customerId, aggregateType, type, data, metadata, stateBefore, actor = '' } = event;
  const names = (customerId.length + aggregateType.length + type.length + actor.length) * BYTES_PER_UNIT_MAX;
  return FIXED_BYTES + names + data.length + metadata.length + (stateBefore?.state.length ?? 0);
}
