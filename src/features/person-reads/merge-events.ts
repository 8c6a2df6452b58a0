/** How the streams of a person's customers become one history. docs/reference/people.md states the rules. */

import type { RecordedEvent } from '../../core/customer-store.js';
import { asCounted } from '../../core/event-time.js';
import type { Aggregate, FoldedEvent } from '../../core/model/aggregate.js';
import { foldedEvent } from '../../core/model/folded-event.js';
import { entryKindOf } from '../../core/shop/sales/report.js';
import { UNDATED_AT_MS } from '../../core/undated-time.js';
import type { CustomerIdentity } from '../identity/customer-identities.js';
import { unconfirmedDeviceIds } from '../identity/link-evidence.js';
import { isKnown } from '../identity/person-graph.js';

/**
 * The version of the merge rules. Raise it when the same events give a person another state or other orders. Segments
 * are then built again.
 */
export const MERGE_VERSION = 3;

/**
 * Whether linked customers' streams of this aggregate are merged. With retention they never are, because their
 * histories are incomplete.
 */
export function isMerged({ type, merge, retain }: Aggregate): boolean {
  return retain === undefined && (merge === true || type === 'customer' || type === 'activity');
}

/**
 * Whether a single stream's state is the person's state. With a second known customer, closing the first would not
 * close the person.
 * @param holderIds the customers that have events
 */
export function isOneHistory(customers: readonly CustomerIdentity[], holderIds: readonly string[]): boolean {
  return holderIds.length === 1 && customers.every((one) => !isKnown(one) || one.customerId === holderIds[0]);
}

/**
 * Merges streams by time, with ties by their position. Each stream keeps its own order. Returns the index of the stream for
 * each event of the result.
 */
export function mergedOrder(timesMs: readonly (readonly number[])[]): Uint16Array {
  const streams: number[] = [];
  const keysMs: number[] = [];
  for (const [stream, ofStream] of timesMs.entries()) {
    // An event cannot pass the earlier ones of its stream, so it sorts by the latest time so far.
    let latestMs = Number.NEGATIVE_INFINITY;
    for (const timeMs of ofStream) {
      latestMs = Math.max(latestMs, timeMs);
      streams.push(stream);
      keysMs.push(latestMs);
    }
  }
  const places = keysMs.map((_, place) => place).sort((one, other) => keysMs[one]! - keysMs[other]!);
  return new Uint16Array(places.map((place) => streams[place]!));
}

/** An event with its import mark, which folds do not see. */
interface MergedEvent extends FoldedEvent {
  readonly isImported?: boolean | undefined;
}

/**
 * A fold treats an event without a given time as the newest. That is right only within its own stream: after a later
 * event of another customer, its time must be compared. The returned function takes the events of one history in order.
 * @param earlier each customer's latest event, if a fold continues
 */
export function comparableTimes(earlier: readonly Occurrence[] = []) {
  let latest: Occurrence | undefined;
  let latestOfOthersMs = Number.NEGATIVE_INFINITY;
  const isBehindOthers = (event: Occurrence) => {
    const { customerId, occurredAtMs } = event;
    const isSameCustomer = latest === undefined || latest.customerId === customerId;
    const othersMs = isSameCustomer ? latestOfOthersMs : latest!.occurredAtMs;
    if (!isSameCustomer) latestOfOthersMs = Math.max(latestOfOthersMs, Math.min(occurredAtMs, othersMs));
    if (latest === undefined || occurredAtMs > latest.occurredAtMs) latest = event;
    return occurredAtMs < othersMs;
  };
  for (const event of earlier) isBehindOthers(event);
  return <Event extends Occurrence & Pick<RecordedEvent, 'recordedAtMs' | 'isTimeGiven'>>(
    event: Event,
  ): Event =>
    isBehindOthers(asCounted(event)) && !event.isTimeGiven ? { ...event, isTimeGiven: true } : event;
}

type Occurrence = Pick<FoldedEvent, 'customerId' | 'occurredAtMs'>;

/**
 * A group of events in which one customer's event can exclude another customer's from the person's state. If only one
 * customer has events of a topic, all of them are folded.
 */
export type SharedTopic = 'sales' | 'consents';

export const CONSENT_EVENTS = ['consent-given', 'consent-withdrawn'];

export function sharedTopicOf({ aggregateType, type }: RecordedEvent): SharedTopic | undefined {
  if (aggregateType !== 'customer') return undefined;
  if (entryKindOf(type) !== undefined) return 'sales';
  return CONSENT_EVENTS.includes(type) ? 'consents' : undefined;
}

export interface MergeContext {
  readonly customerIds: ReadonlySet<string>;
  /** All known customers are closed. */
  readonly isClosed: boolean;
  /** The devices that only a browser has linked. */
  readonly unconfirmedIds: ReadonlySet<string>;
}

/** @param closedIds the customers whose own states are closed */
export function mergeContextOf(
  customers: readonly CustomerIdentity[],
  closedIds: readonly string[],
): MergeContext {
  return {
    customerIds: new Set(customers.map(({ customerId }) => customerId)),
    isClosed: isClosed(customers, closedIds),
    unconfirmedIds: new Set(unconfirmedDeviceIds(customers)),
  };
}

export function isClosed(customers: readonly CustomerIdentity[], closedIds: readonly string[]): boolean {
  return customers.filter(isKnown).every(({ customerId }) => closedIds.includes(customerId));
}

const PROFILE_EVENTS = [
  'registered',
  'name-changed',
  'email-changed',
  'phone-changed',
  'address-changed',
  'traits-changed',
];

/** Whether the event is a change of a profile that may be a stranger's. */
export function isUnconfirmedProfile(
  { customerId, type }: RecordedEvent,
  mergeContext: MergeContext,
): boolean {
  return mergeContext.unconfirmedIds.has(customerId) && PROFILE_EVENTS.includes(type);
}

/** Returns what `uncountedEvents` needs of an event, or undefined for a type that always counts and affects no other. */
export function outlineOf(recorded: RecordedEvent): MergedEvent | undefined {
  const { type, isImported } = recorded;
  if (!['closed', 'merged-into', ...CONSENT_EVENTS].includes(type)) return undefined;
  const event = foldedEvent(recorded);
  const { purpose, customerId } = Object(event.data);
  const { list, mergedAtMs } = event.metadata;
  const metadata = { list: list === undefined ? undefined : true, mergedAtMs };
  return Object.assign(event, { isImported, data: { purpose, customerId }, metadata });
}

/** Returns the closings, merges and consents that do not count for the person. @param events from `outlineOf` */
export function uncountedEvents(events: readonly MergedEvent[], mergeContext: MergeContext): MergedEvent[] {
  const withdrawers = new Map<unknown, Set<string>>();
  for (const { type, data, customerId } of events) {
    if (type !== 'consent-withdrawn') continue;
    const { purpose } = Object(data);
    withdrawers.set(purpose, (withdrawers.get(purpose) ?? new Set<string>()).add(customerId));
  }
  const counts = (event: MergedEvent) => {
    const { type, data, customerId } = event;
    if (type === 'closed') return mergeContext.isClosed;
    if (type === 'merged-into') return !mergeContext.customerIds.has(Object(data).customerId);
    if (type !== 'consent-given' || !isUndatedImport(event)) return true;
    return [...(withdrawers.get(Object(data).purpose) ?? [])].every((id) => id === customerId);
  };
  return events.filter((event) => !counts(event));
}

/**
 * Whether the event lacks the real time of the consent. An import dates a list's changed row at the time of the import,
 * which says nothing about when the consent was given.
 */
function isUndatedImport({ isImported, isTimeGiven, occurredAtMs, metadata }: MergedEvent): boolean {
  if (metadata.mergedAtMs !== undefined) return false;
  return (
    occurredAtMs === UNDATED_AT_MS || (!isTimeGiven && (isImported === true || metadata.list !== undefined))
  );
}
