/** Decides whether a change of membership is a backfill. docs/internals/decisions/0047-segments.md has the reasons. */
import type { RecordedEvent } from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import type { BackfillCause } from '../../core/model/segment-events.js';
import { IDENTITY_AGGREGATE, LINK_EVENTS } from '../../core/reserved-names.js';
import type { Backfill, Trigger } from '../../core/shop/segment-trigger.js';
import { MissingFact } from '../reading/missing-fact.js';
import type { Definition } from './definitions.js';
import { evaluate } from './evaluate.js';
import { type PersonFacts, personsAt } from './person-facts.js';
import { leavesOf, type Predicate } from './predicate.js';

export interface Change {
  readonly segment: Definition;
  readonly predicate: Predicate;
  readonly isIn: boolean;
  /** When the person last entered or left the segment. */
  readonly lastChangeMs: number;
  /** Set if the stored membership may be the answer of another condition or model. */
  readonly build: Backfill | undefined;
}

/** The latest events of each stream that are searched for imported ones. */
const RECENT_EVENTS_MAX = 1000;
/** How long before its trigger an evaluation looks for an import that still waits in another partition. */
const OVERTAKEN_MS_MAX = 3_600_000;

/**
 * Returns why the change is a backfill, or undefined if the person or the passing of time has caused it. An evaluation
 * sees newer events than its trigger, so the trigger alone cannot say. The condition is evaluated at earlier moments
 * instead.
 * @throws MissingFact
 */
export function causeOf(change: Change, trigger: Trigger, facts: PersonFacts): BackfillCause | undefined {
  const { segment, predicate, isIn, lastChangeMs, build } = change;
  const leaving = trigger.leavings?.find((one) => one.segment === segment.name && one.atMs > lastChangeMs);
  if (!isIn && leaving !== undefined) return leaving.cause;

  const wasDone = (persons: readonly PersonFacts[]) => heldAt(predicate, ...persons) !== !isIn;
  const wasDoneAt = (timeMs: number) => wasDone([facts.at(timeMs)]);
  if (build && wasDone(personsAt(facts, build.untilMs))) return build.cause;
  if (trigger.backfill && wasDoneAt(trigger.backfill.untilMs)) return trigger.backfill.cause;

  const sinceMs = Math.min(trigger.sinceMs, build?.untilMs ?? trigger.sinceMs);
  if (facts.customers.length > 1 && hasOvertakenImport(change, sinceMs, facts)) return 'import';

  const recent = recentEvents(predicate, facts, sinceMs);
  if (!recent.some(({ isImported }) => isImported)) return undefined;
  // Imported and other events may alternate. A bisection finds the run of events in which the answer changed.
  const runEnds = recent.filter(
    (event, at) => at === recent.length - 1 || !event.isImported !== !recent[at + 1]!.isImported,
  );
  // A segment that is being built has missed links too, so the customers may have been several persons at that time.
  const lastLink = build && recent.findLast(({ aggregateType }) => aggregateType === IDENTITY_AGGREGATE);
  const personsThen = (timeMs: number) =>
    lastLink && timeMs < lastLink.recordedAtMs ? personsAt(facts, timeMs) : [facts.at(timeMs)];
  let [low, high] = [0, runEnds.length];
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (wasDone(personsThen(runEnds[middle]!.recordedAtMs))) high = middle;
    else low = middle + 1;
  }
  return runEnds[low]?.isImported ? 'import' : undefined;
}

/**
 * Linked customers lie in several partitions, so an event of one can be evaluated before an earlier import of another.
 * Returns true only if the answer is known to have changed during that import. A wrong mark would suppress a mail.
 */
function hasOvertakenImport(change: Change, sinceMs: number, facts: PersonFacts): boolean {
  const { segment, predicate, isIn, lastChangeMs } = change;
  // An unfinished unlink is recorded only in the other customer's stream, so its time is unknown here.
  const ids = new Set(facts.customers.map(({ customerId }) => customerId));
  if (facts.customers.some(({ links }) => links.some(({ customerId }) => !ids.has(customerId)))) return false;
  // Look back no further than the last change of membership, condition or links. Older events say nothing about this
  // change.
  const linkedMs = lastLinkEventMs(facts);
  const fromMs = Math.max(sinceMs - OVERTAKEN_MS_MAX, lastChangeMs, segment.definedAtMs, linkedMs);
  if (fromMs >= sinceMs) return false;
  const earlier = recentEvents(predicate, facts, fromMs).filter((event) => event.recordedAtMs < sinceMs);
  const last = earlier.findLastIndex(({ isImported }) => isImported);
  if (last === -1) return false;
  const first = earlier.slice(0, last).findLastIndex(({ isImported }) => !isImported) + 1;
  for (const timeMs of [sinceMs - 1, earlier.at(-1)!.recordedAtMs, earlier[last]!.recordedAtMs])
    if (heldAt(predicate, facts.at(timeMs)) !== isIn) return false;
  return heldAt(predicate, facts.at(earlier[first]!.recordedAtMs - 1)) === !isIn;
}

/** When the person's links last changed other than by an import. 0: never. */
function lastLinkEventMs(facts: PersonFacts): number {
  const timesMs = facts.customers.map(({ customerId }) => {
    const search = { name: 'last link', customerId, aggregateType: IDENTITY_AGGREGATE, afterMs: 0 };
    return facts.search({ ...search, found: { atMs: 0 }, visit: findLinkEvent }).atMs;
  });
  return Math.max(...timesMs);
}

function findLinkEvent({ type, isImported, recordedAtMs }: RecordedEvent, found: { atMs: number }): boolean {
  if (isImported || !LINK_EVENTS.includes(type)) return false;
  found.atMs = recordedAtMs;
  return true;
}

/**
 * Whether the condition held for any of these persons. Undefined if that cannot be known, for example because of
 * retention.
 */
function heldAt(predicate: Predicate, ...persons: PersonFacts[]): boolean | undefined {
  try {
    for (const facts of persons)
      if (facts.firstStream() !== undefined && evaluate(predicate, facts).holds) return true;
    return false;
  } catch (thrown) {
    if (thrown instanceof MissingFact || RingfoldError.from(thrown).retryable) throw thrown;
    return undefined;
  }
}

/**
 * Returns the recent events that can affect the condition, oldest first. They include links, and the person's first
 * stream, because merely existing can satisfy a condition.
 */
function recentEvents(predicate: Predicate, facts: PersonFacts, sinceMs: number): RecordedEvent[] {
  const types = new Set(leavesOf(predicate).map(({ aggregate }) => aggregate.type));
  const first = facts.firstStream();
  if (first !== undefined) types.add(first.aggregateType);
  if (facts.customers.length > 1) types.add(IDENTITY_AGGREGATE);
  const all: RecordedEvent[] = [];
  for (const { customerId } of facts.customers)
    for (const aggregateType of types) {
      const search = { name: 'recent', customerId, aggregateType, afterMs: sinceMs - 1 };
      all.push(...facts.search<RecordedEvent[]>({ ...search, found: [], visit: addRecent }));
    }
  return all.sort((one, other) => one.recordedAtMs - other.recordedAtMs);
}

function addRecent(event: RecordedEvent, found: RecordedEvent[]): boolean {
  if (event.aggregateType !== IDENTITY_AGGREGATE || event.type === 'linked') found.push(event);
  return found.length >= RECENT_EVENTS_MAX;
}
