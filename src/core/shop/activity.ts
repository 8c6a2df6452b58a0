import { z } from 'zod';
import type { Aggregate, FoldedEvent } from '../model/aggregate.js';
import { hasAuthorCode } from '../model/built-in-versions.js';
import { ACTIVITY } from '../model/check-event.js';
import { defineBuiltIn } from '../model/define-aggregate.js';
import { isOutdated } from '../model/is-outdated.js';
import { ownField } from '../model/label-maps.js';
import type { MaskPath, Masks } from '../model/mask.js';
import {
  ORDER_EVENTS,
  OTHER_METADATA,
  OTHER_PRODUCT_FIELDS,
  OTHER_PROPERTIES,
} from '../model/mask-wildcards.js';

const eventTypeActivity = z
  .object({
    events: z.int(),
    firstAtMs: z.int(),
    lastAtMs: z.int(),
    /** The data of the event that occurred last. Absent if it is too long to keep here. */
    lastData: z.unknown().optional(),
  })
  .readonly();

const activityState = z
  .object({
    /** The number of all events, including types that did not fit into `types`. */
    events: z.int(),
    firstAtMs: z.int().nullable(),
    lastAtMs: z.int().nullable(),
    types: z.record(z.string(), eventTypeActivity).readonly(),
  })
  .readonly();

/** Counts of a customer's events. Times say when events occurred, in milliseconds since 1970. */
export interface ActivityState extends z.output<typeof activityState> {}

export interface EventTypeActivity extends z.output<typeof eventTypeActivity> {}

/** Limits of the state. The events themselves are always stored in full. */
export const ACTIVITY_STATE_LIMITS = {
  /**
   * @limit common Event types in the state of `activity`. Further types count only in the total `events`. Their events
   * are stored, and segments read them.
   */
  typesMax: 32,
  /** @limit read Length of `lastData` in the state of `activity`, as JSON. The field is absent. The event has the data. */
  lastDataLengthMax: 500,
} as const;

const nothing: ActivityState = { events: 0, firstAtMs: null, lastAtMs: null, types: {} };

const counts = defineBuiltIn({
  type: ACTIVITY,
  stateVersion: 1,
  state: activityState as z.ZodType<ActivityState>,
  initial: nothing,
  events: { '*': { fold: counted } },
});

/** The types of tracked events whose data are traits, and therefore masked. */
const TRAIT_EVENTS = ['identify', 'group'];
/** A tracked order's extra properties may hold the buyer's addresses, so they are masked, as they are in `customer`. */
const ORDER_PATHS = [[OTHER_PROPERTIES], ['products', OTHER_PRODUCT_FIELDS]];
/** Hides traits, extra order properties and the metadata. `activity-masks.ts` decides about the rest of the data. */
const masks: Masks = {
  state: [
    ...TRAIT_EVENTS.map((type) => ['types', type, 'lastData']),
    ...ORDER_PATHS.map((path) => ['types', ORDER_EVENTS, 'lastData', ...path]),
  ],
  events: new Map<string, readonly MaskPath[]>([
    ...TRAIT_EVENTS.map((type) => [type, [['*']]] as const),
    [ORDER_EVENTS, ORDER_PATHS],
  ]),
  otherEvents: [],
  metadata: [[OTHER_METADATA]],
};

/**
 * Accepts any event with any data, so the first append needs no model. A model file may define an aggregate of this
 * type with schemas and folds, which then folds the events that are already stored.
 */
export const activity: typeof counts = { ...counts, masks };

export function isBuiltInActivity(aggregate: Aggregate): boolean {
  return aggregate.type === ACTIVITY && !hasAuthorCode(aggregate);
}

function counted(state: ActivityState, event: FoldedEvent): ActivityState {
  const { type, occurredAtMs: atMs } = event;
  const known = ownField(state.types, type);
  const hasRoom = known !== undefined || Object.keys(state.types).length < ACTIVITY_STATE_LIMITS.typesMax;
  return {
    events: state.events + 1,
    firstAtMs: Math.min(state.firstAtMs ?? atMs, atMs),
    lastAtMs: Math.max(state.lastAtMs ?? atMs, atMs),
    types: hasRoom ? { ...state.types, [type]: countedOfType(known, event) } : state.types,
  };
}

function countedOfType(known: EventTypeActivity | undefined, event: FoldedEvent): EventTypeActivity {
  const { data, occurredAtMs: atMs } = event;
  const isLast = !isOutdated(event, known?.lastAtMs);
  const lastData = isLast ? keptData(data) : known?.lastData;
  return {
    events: (known?.events ?? 0) + 1,
    firstAtMs: Math.min(known?.firstAtMs ?? atMs, atMs),
    lastAtMs: Math.max(known?.lastAtMs ?? atMs, atMs),
    ...(lastData !== undefined && { lastData }),
  };
}

/** Returns an event's data as `lastData`: undefined if it is too long. */
export function keptData(data: unknown): unknown {
  return JSON.stringify(data).length <= ACTIVITY_STATE_LIMITS.lastDataLengthMax ? data : undefined;
}
