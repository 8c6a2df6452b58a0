/** Folds a person's history, and records what decides whether later events can continue the result. */

import type { RecordedEvent } from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import { countedAtMs } from '../../core/event-time.js';
import { LIMITS } from '../../core/limits.js';
import type { Aggregate } from '../../core/model/aggregate.js';
import { foldedEvent } from '../../core/model/folded-event.js';
import { type RequestTrace, traceFold } from '../../lib/async/request-trace.js';
import { parseJsonBytes } from '../../lib/binary/bytes.js';
import { IDENTITY_LIMITS } from '../identity/limits.js';
import type { CountedHistory } from './counted-history.js';
import { comparableTimes, type SharedTopic, sharedTopicOf } from './merge-events.js';
import type { MergedHistory } from './merged-history.js';

/** A cached state needs its own buffer, because a slice of Node's pool would keep the whole pool. */
const ENCODER = new TextEncoder();

export interface PersonFold {
  readonly state: Uint8Array;
  readonly eventCount: number;
  readonly sizeBytes: number;
  /** What was folded from each customer's stream, by customer id. */
  readonly streams: ReadonlyMap<string, Readonly<FoldedStream>>;
}

interface FoldedStream {
  /** The latest time of its events, and of its counted events. */
  latestMs: number;
  latestCountedMs: number;
  topics: readonly SharedTopic[];
}

/** @param earlier must pass `canContinue` @throws FOLD_FAILED */
export async function foldPerson(
  counted: CountedHistory,
  aggregate: Aggregate,
  trace: RequestTrace | undefined,
  earlier?: PersonFold,
): Promise<PersonFold> {
  const { history } = counted;
  const streams = new Map([...(earlier?.streams ?? [])].map(([id, stream]) => [id, { ...stream }]));
  const comparable = comparableTimes(
    [...streams].map(([customerId, { latestCountedMs }]) => ({ customerId, occurredAtMs: latestCountedMs })),
  );
  const fail = (thrown: unknown): never => {
    const [customerId] = streams.keys();
    aggregate.reportFailure?.(thrown, { customerId: customerId!, isPerson: true });
    throw thrown;
  };
  let state = earlier === undefined ? aggregate.initial : parseJsonBytes(earlier.state);
  let foldCount = 0;
  const add = (stored: RecordedEvent) => {
    const stream = record(streams, stored);
    for (const event of counted.eventsFor(stored)) {
      stream.latestCountedMs = Math.max(stream.latestCountedMs, countedAtMs(event));
      try {
        state = aggregate.fold(state, comparable(foldedEvent(event)));
      } catch (thrown) {
        fail(thrown);
      }
      foldCount++;
    }
  };
  await traceFold(
    trace,
    aggregate.type,
    () => history.visit(add),
    () => foldCount,
  );
  const bytes = ENCODER.encode(JSON.stringify(state));
  if (bytes.length > LIMITS.stateBytesMax) {
    const message = `the person's state of '${aggregate.type}' has more than ${LIMITS.stateBytesMax} bytes: let the model keep less`;
    fail(new RingfoldError('FOLD_FAILED', message));
  }
  return {
    state: bytes,
    streams,
    eventCount: (earlier?.eventCount ?? 0) + history.eventCount,
    sizeBytes: (earlier?.sizeBytes ?? 0) + history.sizeBytes,
  };
}

/** Whether the added events sort after the folded ones, and neither group changes which events of the other count. */
export async function canContinue(earlier: PersonFold, added: MergedHistory): Promise<boolean> {
  const { mergedEventsMax, mergedBytesMax } = IDENTITY_LIMITS;
  if (earlier.eventCount + added.eventCount > mergedEventsMax) return false;
  if (earlier.sizeBytes + added.sizeBytes > mergedBytesMax) return false;
  const streams = new Map([...earlier.streams].map(([id, stream]) => [id, { ...stream }]));
  const firstKeysMs = new Map<string, number>();
  const addedTopics = new Set<SharedTopic>();
  let hasVoid = false;
  await added.visit((event) => {
    hasVoid ||= event.type === 'order-voided';
    const { latestMs } = record(streams, event);
    if (!firstKeysMs.has(event.customerId)) firstKeysMs.set(event.customerId, latestMs);
    const topic = sharedTopicOf(event);
    if (topic !== undefined) addedTopics.add(topic);
  });
  // The times of the remaining orders come from the whole history.
  if (hasVoid) return false;
  for (const [customerId, keyMs] of firstKeysMs)
    for (const [otherId, { latestMs }] of earlier.streams)
      if (keyMs < latestMs || (keyMs === latestMs && customerId < otherId)) return false;
  return [...addedTopics].every(
    (topic) => [...streams.values()].filter(({ topics }) => topics.includes(topic)).length === 1,
  );
}

function record(streams: Map<string, FoldedStream>, event: RecordedEvent): FoldedStream {
  const { customerId } = event;
  const occurredAtMs = countedAtMs(event);
  let stream = streams.get(customerId);
  if (stream === undefined) {
    stream = {
      latestMs: occurredAtMs,
      latestCountedMs: Number.NEGATIVE_INFINITY,
      topics: [],
    };
    streams.set(customerId, stream);
  }
  stream.latestMs = Math.max(stream.latestMs, occurredAtMs);
  const topic = sharedTopicOf(event);
  if (topic !== undefined && !stream.topics.includes(topic)) stream.topics = [...stream.topics, topic];
  return stream;
}
