/** Decides whether a change of membership is a backfill. docs/internals/decisions/0047-segments.md has the reasons. */
import type { RecordedEvent } from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import type { BackfillCause } from '../../core/model/segment-events.js';
import { IDENTITY_AGGREGATE, LINK_EVENTS } from '../../core/reserved-names.js';
import type { Backfill, Trigger } from '../../core/shop/segment-trigger.js';
import { MissingFact } from '../base/reading/missing-fact.js';
import type { Definition } from './definitions.js';
import { evaluate } from './evaluate.js';
import type { PersonFacts } from './person-facts.js';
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

  const wasDone = (timeMs: number, isParted = false) => heldAt(change, facts, timeMs, isParted) !== !isIn;
  if (build && wasDone(build.untilMs, true)) return build.cause;
  if (trigger.backfill && wasDone(trigger.backfill.untilMs)) return trigger.backfill.cause;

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
  let [low, high] = [0, runEnds.length];
  while (low < high) {
    const middle = (low + high) >>> 1;
    const timeMs = runEnds[middle]!.recordedAtMs;
    if (wasDone(timeMs, lastLink !== undefined && timeMs < lastLink.recordedAtMs)) high = middle;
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
  const linkedMs = lastLinkEventMs(facts, sinceMs - OVERTAKEN_MS_MAX);
  const fromMs = Math.max(lastChangeMs, segment.definedAtMs, linkedMs);
  if (fromMs >= sinceMs) return false;
  const earlier = recentEvents(predicate, facts, fromMs).filter((event) => event.recordedAtMs < sinceMs);
  const last = earlier.findLastIndex(({ isImported }) => isImported);
  if (last === -1) return false;
  const first = earlier.slice(0, last).findLastIndex(({ isImported }) => !isImported) + 1;
  for (const timeMs of [sinceMs - 1, earlier.at(-1)!.recordedAtMs, earlier[last]!.recordedAtMs])
    if (heldAt(change, facts, timeMs) !== isIn) return false;
  return heldAt(change, facts, earlier[first]!.recordedAtMs - 1) === !isIn;
}

/** When the person's links last changed other than by an import. It is `afterMs` if that was no later. */
function lastLinkEventMs(facts: PersonFacts, afterMs: number): number {
  const found = facts.search({
    name: 'last link',
    aggregateTypes: [IDENTITY_AGGREGATE],
    afterMs,
    begin: () => ({ atMs: afterMs }),
    visit: findLinkEvent,
  });
  return Math.max(...found.map(({ atMs }) => atMs));
}

function findLinkEvent({ type, isImported, recordedAtMs }: RecordedEvent, found: { atMs: number }): boolean {
  if (isImported || !LINK_EVENTS.includes(type)) return false;
  found.atMs = recordedAtMs;
  return true;
}

/** Whether the condition held. Undefined if that cannot be known, for example because of retention. */
function heldAt({ segment, predicate }: Change, facts: PersonFacts, timeMs: number, isParted = false) {
  try {
    return facts.wasTrue(
      { name: segment.name, timeMs, isParted },
      (then) => then.firstStream() !== undefined && evaluate(predicate, then).holds,
    );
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
  const search = { name: 'recent', aggregateTypes: [...types], afterMs: sinceMs - 1 };
  const found = facts.search<RecordedEvent[]>({ ...search, begin: () => [], visit: addRecent });
  return found.flat().sort((one, other) => one.recordedAtMs - other.recordedAtMs);
}

function addRecent(event: RecordedEvent, found: RecordedEvent[]): boolean {
  if (event.aggregateType !== IDENTITY_AGGREGATE || event.type === 'linked') found.push(event);
  return found.length >= RECENT_EVENTS_MAX;
}
