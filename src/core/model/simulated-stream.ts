import { deepFreeze } from '../../lib/json/deep-freeze.js';
import { checkWholeCharacters, InexactJsonError } from '../../lib/json/exact-json.js';
import { jsonPath } from '../../lib/json/json-path.js';
import { MomentError, parseMoment } from '../../lib/time/moment.js';
import {
  noInstantText,
  type TemporalDate,
  type TemporalInstant,
  temporalText,
  temporalTypeOf,
} from '../../lib/time/temporal.js';
import { checkEventType } from '../check-names.js';
import { RingfoldError } from '../errors.js';
import type { Aggregate, FoldedEvent } from './aggregate.js';
import { NotJsonError, toJson } from './json.js';
import { isJsonObject } from './json-value.js';
import {
  applyStage,
  type EnrichStage,
  enriched,
  type IncomingEvent,
  type Stage,
  shapeForStages,
  stagesFor,
  stageThrew,
} from './stage.js';

/** An event in a test, with the fields that a client appends. */
export interface TestEvent {
  readonly type: string;
  readonly data: unknown;
  /** Schema version; default: the event's `defaultVersion`, or else the newest. */
  readonly version?: number | undefined;
  readonly metadata?: Readonly<Record<string, unknown>> | undefined;
  /** A time as the client takes it. Default: a test's events are a second apart, from 2026-01-01 on. */
  readonly occurredAt?: string | { getTime(): number } | TemporalInstant | TemporalDate | undefined;
}

/** The customer of events that name none. */
export const TEST_CUSTOMER_ID = 'customer';

const YEAR_2026_MS = 1_767_225_600_000;

/** The time of the event at this position in a test. */
export function testTimeMs(position: number): number {
  return YEAR_2026_MS + position * 1000;
}

/** The time that an event names, if any. @throws INVALID_ARGUMENT */
export function occurredAtMsOf({ occurredAt }: TestEvent, place: string): number | undefined {
  if (occurredAt === undefined) return undefined;
  const text = typeof occurredAt === 'string' ? occurredAt : temporalText(occurredAt);
  const temporalType = temporalTypeOf(occurredAt);
  if (text === undefined && temporalType !== undefined)
    throw new RingfoldError('INVALID_ARGUMENT', `${place}.occurredAt ${noInstantText(temporalType)}`);
  try {
    const timeMs: number = Object(text === undefined ? occurredAt : parseMoment(text)).getTime?.();
    if (!Number.isInteger(timeMs)) throw new MomentError();
    return timeMs;
  } catch (thrown) {
    if (!(thrown instanceof MomentError)) throw thrown;
    throw new RingfoldError('INVALID_ARGUMENT', `${place}.occurredAt ${thrown.message}`);
  }
}

export interface EventTimes {
  readonly occurredAtMs: number | undefined;
  readonly recordedAtMs: number;
}

/** One customer's events of one aggregate, checked and stored as on a node, but in memory. */
export class SimulatedStream {
  private readonly aggregate: Aggregate;
  private readonly customerId: string;
  private readonly stored: FoldedEvent[] = [];

  constructor(aggregate: Aggregate, customerId: string) {
    this.aggregate = aggregate;
    this.customerId = customerId;
  }

  get length(): number {
    return this.stored.length;
  }

  /** As `append`, after the event's stages. @throws also as `throughStages` */
  appendThrough(intake: readonly Stage[], event: TestEvent, times: EventTimes, place: string): void {
    const { aggregate, customerId } = this;
    const { type } = event;
    const stages = stagesFor(intake, aggregate.type, type);
    if (stages.length === 0) {
      this.append(event, times, place);
      return;
    }
    const { version, data } = shapeForStages(aggregate, event, sentJson(event.data, place, 'data'), place);
    const metadata = sentMetadata(event, place);
    const passed = throughStages(stages, {
      customerId,
      type,
      data,
      metadata,
      occurredAtMs: times.occurredAtMs,
    });
    if (passed !== undefined) this.append({ ...passed, version }, times, place);
  }

  /**
   * Upcasts an event, checks it against its schema and stores the result.
   * @param place names the event in errors
   * @throws UNKNOWN_EVENT, INVALID_EVENT, MODEL_OUTDATED, INVALID_ARGUMENT
   */
  append(event: TestEvent, times: EventTimes, place: string): void {
    checkEventType(event.type);
    const checked = this.aggregate.check(event.type, event.version, sentJson(event.data, place, 'data'));
    this.store({ ...event, ...checked }, times, place);
  }

  /** Stores an event unchecked, as a model that knew no later version of it did. @throws INVALID_EVENT */
  store(event: TestEvent & { readonly version: number }, times: EventTimes, place: string): void {
    const { type, version, data } = event;
    this.stored.push({
      type,
      version,
      data: sentJson(data, place, 'data'),
      metadata: sentMetadata(event, place),
      customerId: this.customerId,
      revision: this.stored.length,
      occurredAtMs: times.occurredAtMs ?? times.recordedAtMs,
      isTimeGiven: times.occurredAtMs !== undefined,
      recordedAtMs: times.recordedAtMs,
    });
  }

  /** Returns a new copy each time, because a node parses an event again for each fold. */
  read(revision: number): FoldedEvent {
    return throughJson(this.stored[revision]!);
  }
}

/** Returns the value as it reads after it was stored or sent. */
export function throughJson<Value>(value: Value): Value {
  return JSON.parse(JSON.stringify(value));
}

function sentMetadata({ metadata = {} }: TestEvent, place: string): FoldedEvent['metadata'] {
  if (!isJsonObject(metadata))
    throw new RingfoldError('INVALID_ARGUMENT', `${place}.metadata must be an object`);
  return sentJson(metadata, place, 'metadata') as FoldedEvent['metadata'];
}

/** @throws INVALID_EVENT for a value that JSON would change, which clients refuse to send */
function sentJson(value: unknown, place: string, field: string): unknown {
  try {
    const json = toJson(value);
    checkWholeCharacters(JSON.stringify({ [field]: json }));
    return json;
  } catch (thrown) {
    if (thrown instanceof InexactJsonError)
      throw new RingfoldError('INVALID_EVENT', `${place}.${thrown.message}`);
    if (!(thrown instanceof NotJsonError)) throw thrown;
    throw new RingfoldError(
      'INVALID_EVENT',
      `${place}.${jsonPath([field, ...thrown.path])} ${thrown.message}`,
    );
  }
}

/**
 * Runs stages for a synchronous test. Returns undefined if a filter drops the event.
 * @throws STAGE_FAILED, STAGE_UNAVAILABLE, INVALID_ARGUMENT for an asynchronous `add`
 */
function throughStages(stages: readonly Stage[], sent: IncomingEvent): IncomingEvent | undefined {
  let event: IncomingEvent | undefined = deepFreeze(sent);
  for (const stage of stages)
    event &&= stage.kind === 'enrich' ? enrichNow(stage, event) : applyStage(stage, event);
  return event;
}

function enrichNow(stage: EnrichStage, event: IncomingEvent): IncomingEvent {
  let returned: unknown;
  try {
    returned = stage.add(event, { signal: new AbortController().signal });
  } catch (thrown) {
    throw stageThrew(stage, event, thrown);
  }
  if (!(returned instanceof Promise)) return enriched(stage, event, returned);
  returned.catch(() => undefined);
  throw new RingfoldError(
    'INVALID_ARGUMENT',
    `stage '${stage.name}' returned a promise, and given() is synchronous: in this test, replace it with an enrich ` +
      'whose add returns its fields directly',
  );
}
