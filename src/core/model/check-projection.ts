import { Prng } from '../../lib/numbers/prng.js';
import { shorten } from '../../lib/text/shorten.js';
import { RingfoldError } from '../errors.js';
import type { Aggregate } from './aggregate.js';
import type { DefinedProjection } from './define-projection.js';
import { GuardedDefinitions } from './guard-definitions.js';
import { isSameJson } from './json-value.js';
import type { LoopGuard } from './loop-guard.js';
import { compareKeys } from './ordered-key.js';
import { projectedEvent } from './projected-event.js';
import { occurredAtMsOf, TEST_CUSTOMER_ID, type TestEvent, testTimeMs } from './simulated-stream.js';
import type { Key, ProjectedEvent, Projection } from './view-types.js';

/** An event that a projection counts in a test. */
export interface GivenEvent extends TestEvent {
  /** Default: one customer shared by all events without an id. */
  readonly customerId?: string;
  /** The same as `occurredAt`, in milliseconds since 1970. */
  readonly occurredAtMs?: number;
}

/** How many random divisions of a key's events among partitions are tried, and how many events each divides. */
const DIVISIONS = 200;
const DIVIDED_EVENTS_MAX = 200;
const SHOWN_LENGTH_MAX = 200;

/**
 * Runs a projection in a test, and checks for mistakes that would only show in a cluster: impure functions, and a
 * `merge` whose result depends on how the events are divided among partitions.
 *
 *     expect(checkProjection(revenue, events)).toEqual([{ key: 'EUR', value: 2900 }]);
 *
 * Events have the same fields as in `given`. They can also have a `customerId`, and `occurredAtMs` instead of
 * `occurredAt`.
 * @returns the total of each key, in key order
 * @throws INVALID_MODEL naming the mistake and the fewest events that show it; FOLD_FAILED when a function throws or
 *   changes its arguments; any error that appending these events would throw
 */
export function checkProjection<Total>(
  projection: DefinedProjection<Total>,
  events: readonly GivenEvent[],
): { key: Key; value: Total }[] {
  return checkGuardedProjection(undefined, projection, events);
}

/** Implements `checkProjection`. With a guard, a function that does not return fails the test. */
export function checkGuardedProjection<Total>(
  guard: LoopGuard | undefined,
  defined: DefinedProjection<Total>,
  events: readonly GivenEvent[],
): { key: Key; value: Total }[] {
  const guarded = guard && new GuardedDefinitions(guard);
  const projection = guarded?.view(defined) ?? defined;
  const aggregate = guarded?.aggregate(defined.aggregate) ?? defined.aggregate;
  const byKey = countedByKey(projection, projectedEvents(aggregate, events));
  const totals = byKey.map((counted) => ({ ...counted, value: totalOf(projection, counted.events) }));
  const checkAdd = () => {
    for (const { key, events, value } of totals) {
      const again = totalOf(projection, events);
      if (!isSameJson(value, again)) throw impure(projection, 'add', `the key ${show(key)}`, value, again);
    }
  };
  checkAdd();
  for (const counted of projection.isByCustomer ? [] : byKey) {
    if (guard === undefined) checkMerge(projection, counted);
    else guard.batch(() => checkMerge(projection, counted));
  }
  // Check again: if `add` reads a clock, the time has moved on by now.
  checkAdd();
  return totals
    .flatMap(({ key, value }) => (value === undefined ? [] : { key, value }))
    .sort((one, other) => compareKeys(one.key, other.key));
}

/** An event and its position in the test's list. */
interface Numbered {
  readonly at: number;
  readonly event: ProjectedEvent;
}

interface CountedByKey {
  readonly key: Key;
  readonly events: readonly Numbered[];
}

/** Checks the events as an append would, and attaches the customer's state after each. */
function projectedEvents(aggregate: Aggregate, events: readonly GivenEvent[]): Numbered[] {
  const customers = new Map<string, { state: unknown; revision: number }>();
  return events.map(({ customerId = TEST_CUSTOMER_ID, metadata = {}, ...given }, at) => {
    const givenMs = given.occurredAtMs ?? occurredAtMsOf(given, `events[${at}]`);
    const occurredAtMs = givenMs ?? testTimeMs(at);
    const { state: before, revision } = customers.get(customerId) ?? {
      state: aggregate.initial,
      revision: 0,
    };
    const checked = aggregate.check(given.type, given.version, given.data);
    const event = {
      type: given.type,
      ...checked,
      metadata,
      customerId,
      revision,
      occurredAtMs,
      isTimeGiven: givenMs !== undefined,
      recordedAtMs: occurredAtMs,
    };
    const state = aggregate.fold(before, event);
    customers.set(customerId, { state, revision: revision + 1 });
    return { at, event: projectedEvent(aggregate, event, () => state) };
  });
}

function countedByKey(projection: Projection, events: readonly Numbered[]): CountedByKey[] {
  const { eventTypes } = projection;
  const byKey = new Map<string, { key: Key; events: Numbered[] }>();
  for (const numbered of events) {
    const { at, event } = numbered;
    if (eventTypes.size > 0 && !eventTypes.has(event.type)) continue;
    const key = projection.keyOf(event);
    const again = projection.keyOf(event);
    if (!isSameJson(key, again)) throw impure(projection, 'key', `events[${at}]`, key, again);
    if (key === undefined) continue;
    const counted = byKey.get(JSON.stringify(key)) ?? { key, events: [] };
    counted.events.push(numbered);
    byKey.set(JSON.stringify(key), counted);
  }
  return [...byKey.values()];
}

/** Returns undefined if there are no events, or if the last one dropped the total. */
function totalOf<Total>(
  projection: DefinedProjection<Total>,
  events: readonly Numbered[],
): Total | undefined {
  let total: unknown;
  for (const { event } of events) total = projection.add(total ?? projection.initial, event);
  return total as Total | undefined;
}

/** The events of a key, each assigned to one of two partitions. */
type Division = readonly { readonly numbered: Numbered; readonly part: number }[];

function checkMerge(projection: DefinedProjection<unknown>, { key, events }: CountedByKey): void {
  const chance = Prng.seeded(events.length);
  for (let attempt = 0; attempt < DIVISIONS; attempt++) {
    const division = events
      .slice(0, DIVIDED_EVENTS_MAX)
      .map((numbered) => ({ numbered, part: chance.below(2) }));
    if (faultOf(projection, key, division) !== undefined) throw mergeFault(projection, key, division);
  }
}

/** Shrinks the example: drops events one by one for as long as the fault still shows. */
function mergeFault(projection: DefinedProjection<unknown>, key: Key, found: Division): RingfoldError {
  let division = found;
  for (let at = 0; at < division.length;) {
    const fewer = division.toSpliced(at, 1);
    if (faultOf(projection, key, fewer) === undefined) at++;
    else [division, at] = [fewer, 0];
  }
  const parts = partsOf(division).map((events, part) => {
    const shown = events.map(({ at, event }) => `events[${at}] (${event.type} ${show(event.data)})`);
    return shown.length === 0 ? '' : `\n  ${'ab'[part]} counts ${shown.join(', ')}`;
  });
  return invalidProjection(projection, `${faultOf(projection, key, division)}${parts.join('')}`);
}

function partsOf(division: Division): Numbered[][] {
  return [0, 1].map((wanted) =>
    division.filter(({ part }) => part === wanted).map(({ numbered }) => numbered),
  );
}

/**
 * Describes what is wrong with the merged total of two partitions, or returns undefined. Two are enough: if their merge
 * always equals the total of all events, so does any grouping of more.
 */
function faultOf(projection: DefinedProjection<unknown>, key: Key, division: Division): string | undefined {
  const [a, b] = partsOf(division).map((events) => totalOf(projection, events));
  const merged = (one: unknown, other: unknown) =>
    one === undefined || other === undefined ? (one ?? other) : projection.merge(one, other, key);
  const [ab, ba] = [merged(a, b), merged(b, a)];
  const where = `For the key ${show(key)}, merge(a, b) is ${show(ab)}`;
  if (!isSameJson(ab, ba)) return `merge depends on order. ${where}, but merge(b, a) is ${show(ba)}:`;
  const inOnePlace = totalOf(
    projection,
    division.map(({ numbered }) => numbered),
  );
  if (isSameJson(ab, inOnePlace)) return undefined;
  return `merge and add give different totals. ${where}, but adding all events gives ${show(inOnePlace)}:`;
}

function impure(
  projection: Projection,
  functionName: string,
  where: string,
  once: unknown,
  again: unknown,
): RingfoldError {
  const differs = `first it gave ${show(once)}, then ${show(again)}`;
  return invalidProjection(
    projection,
    `${functionName} depends on something else than its arguments. For ${where}, ${differs}`,
  );
}

function invalidProjection({ name, version }: Projection, message: string): RingfoldError {
  return new RingfoldError('INVALID_MODEL', `projection '${name}' version ${version}: ${message}`, {
    details: { projection: name, version },
  });
}

function show(value: unknown): string {
  return shorten(JSON.stringify(value) ?? 'undefined', SHOWN_LENGTH_MAX);
}
