import type { RecordedEvent } from '../../core/customer-store.js';
import { FEATURE_LEVEL, FEATURE_LEVELS } from '../../core/feature-levels.js';
import { fieldOf } from '../../core/model/json-value.js';
import type { Model } from '../../core/model/model.js';
import { writingModel } from '../../core/model/rollout.js';
import {
  IDENTITY_AGGREGATE,
  MARKS_AGGREGATE,
  PROFILE_AGGREGATE,
  RESTRICTION_AGGREGATE,
  SEGMENT_DEFINITIONS_AGGREGATE,
} from '../../core/reserved-names.js';
import { parseJsonBytes } from '../../lib/binary/bytes.js';
import { checkFeatureLevel } from '../history/restore-history.js';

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
 * Refuses events that the built-in aggregates of an older node do not know.
 *
 * @throws INVALID_ARGUMENT for an event that needs a higher feature level
 */
export function checkEventLevels(streams: Iterable<EncodedStream>, model: Model, level: number): void {
  if (level >= FEATURE_LEVEL) return;
  const { aggregates } = writingModel(model);
  for (const { aggregateType, events } of streams) {
    const neededLevel = aggregates.find(({ type }) => type === aggregateType)?.hooks?.neededLevel;
    if (neededLevel === undefined) continue;
    for (const { type, data } of events) {
      const needed = neededLevel(type, data, level);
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
  if (events.some(({ aggregateType }) => aggregateType === PROFILE_AGGREGATE))
    checkFeatureLevel(level, FEATURE_LEVELS.profiles, 'keep the times of profiles');
  if (events.some(({ aggregateType }) => aggregateType === MARKS_AGGREGATE))
    checkFeatureLevel(level, FEATURE_LEVELS.saleMarks, 'keep the marks of unfinished sales');
  if (events.some(isConsentMark))
    checkFeatureLevel(level, FEATURE_LEVELS.consentMarks, 'keep the marks of unfinished consents');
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
  if (
    events.some(({ aggregateType, type }) => aggregateType === RESTRICTION_AGGREGATE && type === 'order-gone')
  )
    checkFeatureLevel(level, FEATURE_LEVELS.orderTombstones, 'keep the tombstones of trashed orders');
  if (
    events.some(({ aggregateType, type }) => aggregateType === RESTRICTION_AGGREGATE && type === 'opted-out')
  )
    checkFeatureLevel(level, FEATURE_LEVELS.addressOptOuts, 'keep the opt-outs of addresses');
  if (events.some(isHandover))
    checkFeatureLevel(level, FEATURE_LEVELS.addressHandovers, 'keep the former owners of addresses');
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

function isConsentMark(event: RecordedEvent): boolean {
  return event.aggregateType === MARKS_AGGREGATE && fieldOf(fieldIn(event, 'task'), 'kind') === 'consents';
}

function hasField(event: EncodedEvent, field: string): boolean {
  return fieldIn(event, field) !== undefined;
}

function fieldIn({ data }: EncodedEvent, field: string): unknown {
  try {
    return fieldOf(parseJsonBytes(data), field);
  } catch {
    // The restore refuses data that is not JSON, and names its place.
    return undefined;
  }
}
