import { redactedAtIndex } from '../../core/stream/records.js';
import type { PartitionScope } from '../partition-scope.js';
import { addressOf } from '../rows/keys.js';

/** The index of the last removal or redaction of a stream. 0 if it has had none. */
export function lastErasureIndex(scope: PartitionScope, customerId: string, aggregateType: string): number {
  const tombstone = scope.tombstone(addressOf(customerId));
  const removed = tombstone?.streams.find((stream) => stream.aggregateType === aggregateType);
  return Math.max(removed?.index ?? 0, redactedAtIndex(tombstone, aggregateType));
}
