import type { RecordedEvent } from '../../core/customer-store.js';
import { FEATURE_LEVELS } from '../../core/feature-levels.js';
import { hasBuiltInFields } from '../../core/model/built-in-versions.js';
import type { Model } from '../../core/model/model.js';
import { writingModel } from '../../core/model/rollout.js';
import {
  IDENTITY_AGGREGATE,
  MARKS_AGGREGATE,
  PROFILE_AGGREGATE,
  RESTRICTION_AGGREGATE,
  SEGMENT_DEFINITIONS_AGGREGATE,
} from '../../core/reserved-names.js';
import { EVENT_LEVELS } from '../../core/shop/event-levels.js';
import { hasEmptyPart } from '../../core/shop/profile/partial-address.js';
import { parseJsonBytes } from '../../lib/binary/bytes.js';
import { checkFeatureLevel } from '../history/restore-history.js';

const ADDRESS_EVENTS = ['registered', 'address-changed'];
const LIFTING_EVENTS = new Map([
  [RESTRICTION_AGGREGATE, ['lifted', 'scope-recorded', 'deletion-requested']],
  [IDENTITY_AGGREGATE, ['removal-undone', 'deleted-by-vendor']],
]);

type EncodedEvent = Pick<RecordedEvent, 'type' | 'data'>;

interface EncodedStream {
  readonly aggregateType: string;
  readonly events: readonly EncodedEvent[];
}

/**
 * Refuses events that the built-in `customer` of an older node does not know. A `customer` from a model file means the
 * same to all members, so it may have such events of its own.
 *
 * @throws INVALID_ARGUMENT for an event that needs a higher feature level
 */
export function checkEventLevels(streams: Iterable<EncodedStream>, model: Model, level: number): void {
  if (level >= FEATURE_LEVELS.partialAddresses) return;
  for (const { aggregateType, events } of streams) {
    if (aggregateType !== 'customer' || !hasBuiltInFields(writingModel(model).aggregate(aggregateType)))
      continue;
    for (const event of events) {
      const isItemizing =
        level < FEATURE_LEVELS.orderItems && event.type === 'order-placed' && hasField(event, 'items');
      const needed = EVENT_LEVELS.get(isItemizing ? 'order-itemized' : event.type);
      if (needed !== undefined) checkFeatureLevel(level, needed.level, needed.purpose);
      if (ADDRESS_EVENTS.includes(event.type) && hasEmptyPart(fieldOf(event, 'address')))
        checkFeatureLevel(level, FEATURE_LEVELS.partialAddresses, 'keep partial addresses');
    }
  }
}

/** As `checkEventLevels`, for a history that is restored. */
export function checkRestoredEventLevels(
  events: readonly RecordedEvent[],
  model: Model,
  level: number,
): void {
  if (events.some(({ aggregateType }) => aggregateType === PROFILE_AGGREGATE))
    checkFeatureLevel(level, FEATURE_LEVELS.profiles, 'keep the times of profiles');
  if (events.some(({ aggregateType }) => aggregateType === MARKS_AGGREGATE))
    checkFeatureLevel(level, FEATURE_LEVELS.saleMarks, 'keep the marks of unfinished sales');
  if (events.some(({ aggregateType, type }) => LIFTING_EVENTS.get(aggregateType)?.includes(type)))
    checkFeatureLevel(
      level,
      FEATURE_LEVELS.liftings,
      'keep the suppressions and deletion requests of an upgraded cluster',
    );
  if (
    events.some(
      ({ aggregateType, type }) => aggregateType === IDENTITY_AGGREGATE && type === 'expiry-postponed',
    )
  )
    checkFeatureLevel(level, FEATURE_LEVELS.visitorExpiry, 'keep the visitors of an upgraded cluster');
  if (events.some(isHandover))
    checkFeatureLevel(level, FEATURE_LEVELS.addressHandovers, 'keep the former holders of addresses');
  if (
    events.some(
      (event) => event.aggregateType === SEGMENT_DEFINITIONS_AGGREGATE && hasField(event, 'initialPaths'),
    )
  )
    checkFeatureLevel(level, FEATURE_LEVELS.segmentModels, 'keep the segments of an upgraded cluster');
  const own = events.filter(({ aggregateType }) => aggregateType === 'customer');
  if (own.length > 0) checkEventLevels([{ aggregateType: 'customer', events: own }], model, level);
}

function isHandover(event: RecordedEvent): boolean {
  return (
    [IDENTITY_AGGREGATE, RESTRICTION_AGGREGATE].includes(event.aggregateType) && hasField(event, 'untilMs')
  );
}

function hasField(event: EncodedEvent, field: string): boolean {
  return fieldOf(event, field) !== undefined;
}

function fieldOf({ data }: EncodedEvent, field: string): unknown {
  try {
    return Object(parseJsonBytes(data))[field];
  } catch {
    // The restore refuses data that is not JSON, and names its place.
    return undefined;
  }
}
