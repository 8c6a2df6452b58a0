import { Prng } from '../../lib/prng.js';
import { shorten } from '../../lib/shorten.js';
import { RingfoldError } from '../errors.js';
import type { Aggregate } from './aggregate.js';
import type { DefinedProjection } from './define-projection.js';
import type { Key, ProjectedEvent, Projection } from './derived.js';
import { isSameJson } from './json-value.js';
import { compareKeys } from './ordered-key.js';
import { projectedEvent } from './projected-event.js';
import { occurredAtMsOf, TEST_CUSTOMER_ID, type TestEvent, testTimeMs } from './simulated-stream.js';

/** An event that a projection counts in a test. */
export interface GivenEvent extends TestEvent {
  /** Default: the same one for all events that name none. */
  readonly customerId?: string;
  /** The same as `occurredAt`, in milliseconds since 1970. */
  readonly occurredAtMs?: number;
}

/** Ways in which the events of a key are divided among partitions, and how many of its events are. */
const DIVISIONS = 200;
const DIVIDED_EVENTS_MAX = 200;
const SHOWN_LENGTH_MAX = 200;

/**
 * Counts events in a test and looks for mistakes that would show in a cluster only: functions that depend on something
 * else than their arguments, and a `merge` whose result depends on how the events are divided among partitions.
 *
 *     expect(checkProjection(revenue, events)).toEqual([{ key: 'EUR', value: 2900 }]);
 *
 * @returns the total of each key, in the order of the keys
 * @throws INVALID_MODEL naming the mistake and the fewest events that show it; FOLD_FAILED when a function throws or
 *   changes its arguments; what appending such events throws
 */
export function checkProjection<Total>(
  projection: DefinedProjection<Total>,
  events: readonly GivenEvent[],
): { key: Key; value: Total }[] {
  const byKey = countedByKey(projection, projectedEvents(projection.aggregate, events));
  const totals = byKey.map((counted) => ({ ...counted, value: totalOf(projection, counted.events) }));
  const checkAdd = () => {
    for (const { key, events, value } of totals) {
      const again = totalOf(projection, events);
      if (!isSameJson(value, again)) throw impure(projection, 'add', `the key ${show(key)}`, value, again);
    }
  };
  checkAdd();
  if (!projection.isByCustomer) for (const counted of byKey) checkMerge(projection, counted);
  // Later on, a clock that `add` may have read says something else.
  checkAdd();
  return totals
    .flatMap(({ key, value }) => (value === undefined ? [] : { key, value }))
    .sort((one, other) => compareKeys(one.key, other.key));
}

/** An event, and its place in what the test gave. */
interface Numbered {
  readonly at: number;
  readonly event: ProjectedEvent;
}

interface CountedByKey {
  readonly key: Key;
  readonly events: readonly Numbered[];
}

/** Checked as an append would check them, and with the state of their customer after each. */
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
      ...{ type: given.type, ...checked, metadata, customerId, revision },
      ...{ occurredAtMs, isTimeGiven: givenMs !== undefined, recordedAtMs: occurredAtMs },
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

/** Undefined: there are no events, or the last one has dropped the total. */
function totalOf<Total>(
  projection: DefinedProjection<Total>,
  events: readonly Numbered[],
): Total | undefined {
  let total: unknown;
  for (const { event } of events) total = projection.add(total ?? projection.initial, event);
  return total as Total | undefined;
}

/** The events of a key, each with the partition of two that counts it. */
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

/** Leaves out events one by one, as long as those that are left show a fault. */
function mergeFault(projection: DefinedProjection<unknown>, key: Key, found: Division): RingfoldError {
  let division = found;
  for (let at = 0; at < division.length; ) {
    const fewer = division.toSpliced(at, 1);
    if (faultOf(projection, key, fewer) === undefined) at++;
    else [division, at] = [fewer, 0];
  }
  const parts = partsOf(division).map((events, part) => {
    const shown = events.map(({ at, event }) => `events[${at}] (${event.type} ${show(event.data)})`);
    return shown.length === 0 ? '' : `\n  ${'ab'[part]} counts ${shown.join(', ')}`;
  });
  return invalid(projection, `${faultOf(projection, key, division)}${parts.join('')}`);
}

function partsOf(division: Division): Numbered[][] {
  return [0, 1].map((wanted) =>
    division.filter(({ part }) => part === wanted).map(({ numbered }) => numbered),
  );
}

/**
 * What is wrong with the merged total of two partitions; undefined: nothing. If it is always that of all events, it does
 * not matter either how more than two partitions are grouped.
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
  member: string,
  where: string,
  once: unknown,
  again: unknown,
): RingfoldError {
  const differs = `first it gave ${show(once)}, then ${show(again)}`;
  return invalid(
    projection,
    `${member} depends on something else than its arguments. For ${where}, ${differs}`,
  );
}

function invalid({ name, version }: Projection, message: string): RingfoldError {
  return new RingfoldError('INVALID_MODEL', `projection '${name}' version ${version}: ${message}`, {
    details: { projection: name, version },
  });
}

function show(value: unknown): string {
  return shorten(JSON.stringify(value) ?? 'undefined', SHOWN_LENGTH_MAX);
}
