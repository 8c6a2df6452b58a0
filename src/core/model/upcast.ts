import { parseJsonBytes, utf8Bytes } from '../../lib/binary/bytes.js';
import type { RecordedEvent } from '../customer-store.js';
import type { Aggregate } from './aggregate.js';
import type { Model } from './model.js';

/**
 * Gives readers events in the newest shape that the model knows. An unknown event stays as it is stored, since the
 * reader may know it.
 */
export function newestShape(model: Model): (event: RecordedEvent) => RecordedEvent {
  const known = new Map<string, Aggregate>(model.aggregates.map((aggregate) => [aggregate.type, aggregate]));
  return (event) => {
    const { type, version } = event;
    const aggregate = known.get(event.aggregateType);
    if (aggregate === undefined || aggregate.isNewest(type, version)) return event;
    const newest = aggregate.newest(type, version, parseJsonBytes(event.data));
    if (newest.version === version) return event;
    return { ...event, version: newest.version, data: utf8Bytes(JSON.stringify(newest.data)) };
  };
}
