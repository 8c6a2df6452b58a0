import type { RecordedEvent } from '../../core/customer-store.js';
import { FEATURE_LEVELS } from '../../core/feature-levels.js';
import { isBuiltIn } from '../../core/model/built-in-versions.js';
import type { Model } from '../../core/model/model.js';
import { EVENT_LEVELS } from '../../core/shop/event-levels.js';
import { parseJsonBytes } from '../../lib/bytes.js';
import { checkFeatureLevel } from '../history/restore-history.js';

type EncodedEvent = Pick<RecordedEvent, 'type' | 'data'>;

interface EncodedStream {
  readonly aggregateType: string;
  readonly events: readonly EncodedEvent[];
}

/**
 * The built-in customer of an older member lacks some events. A `customer` from a model file means the same to all members,
 * so it may have such events of its own.
 *
 * @throws INVALID_ARGUMENT for an event that needs a higher feature level
 */
export function checkEventLevels(streams: Iterable<EncodedStream>, model: Model, level: number): void {
  if (level >= FEATURE_LEVELS.ledger) return;
  for (const { aggregateType, events } of streams) {
    if (aggregateType !== 'customer' || !isBuiltIn(model.aggregate(aggregateType))) continue;
    for (const event of events) {
      const isItemizing = level < FEATURE_LEVELS.orderItems && hasItems(event);
      const needed = EVENT_LEVELS.get(isItemizing ? 'order-itemized' : event.type);
      if (needed !== undefined) checkFeatureLevel(level, needed.level, needed.purpose);
    }
  }
}

/** As `checkEventLevels`, for a history that is restored. */
export function checkRestoredEventLevels(
  events: readonly RecordedEvent[],
  model: Model,
  level: number,
): void {
  const own = events.filter(({ aggregateType }) => aggregateType === 'customer');
  if (own.length > 0) checkEventLevels([{ aggregateType: 'customer', events: own }], model, level);
}

function hasItems({ type, data }: EncodedEvent): boolean {
  if (type !== 'order-placed') return false;
  try {
    return Object(parseJsonBytes(data)).items !== undefined;
  } catch {
    // The restore refuses data that is not JSON, and names its place.
    return false;
  }
}
