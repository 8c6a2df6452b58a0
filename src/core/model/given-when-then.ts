import { jsonPath } from '../../lib/json/json-path.js';
import { shorten } from '../../lib/text/shorten.js';
import { similarName } from '../../lib/text/similar-name.js';
import { type ErrorCode, RingfoldError } from '../errors.js';
import { adoptAggregate } from './adopt-definitions.js';
import type { Aggregate } from './aggregate.js';
import type { EventOf, StateOf } from './aggregate-definition.js';
import { invalidModel } from './check-fields.js';
import { GuardedDefinitions } from './guard-definitions.js';
import { NotJsonError, toJson } from './json.js';
import { fieldOf, isJsonObject } from './json-value.js';
import type { LoopGuard } from './loop-guard.js';
import { type ReadStream, rulesOf } from './rules.js';
import {
  type EventTimes,
  occurredAtMsOf,
  SimulatedStream,
  TEST_CUSTOMER_ID,
  type TestEvent,
  testTimeMs,
  throughJson,
} from './simulated-stream.js';
import { isStage, type Stage } from './stage.js';
import { stateDifferences } from './state-differences.js';

/** An event of this aggregate. Its data can have any type if it names a `version`, since old schemas are not kept. */
export type TestEventOf<Defined extends Aggregate> = Pick<TestEvent, 'metadata' | 'occurredAt'> &
  (
    | (EventOf<Defined> & { version?: undefined })
    | { type: Extract<EventOf<Defined>, { type: string }>['type']; version: number; data: unknown }
  );

type StageList = readonly (Stage | StageList)[];

type History<Defined extends Aggregate> = TestEventOf<Defined> | readonly TestEventOf<Defined>[];

/** The stored events of the aggregates in `reads`, by their names there. */
type ReadHistories<Reads> = {
  readonly [Name in keyof Reads]?: Reads[Name] extends Aggregate ? History<Reads[Name]> : never;
};

export interface Given<Defined extends Aggregate> {
  /** Appends events. It leaves this object unchanged, so tests can share it. One assertion must follow at once. */
  when(events: TestEventOf<Defined> | readonly TestEventOf<Defined>[]): Outcome<StateOf<Defined>>;
}

/** The assertions of a test. Each is synchronous, and throws if it does not hold. */
export interface Outcome<State> {
  /** Asserts the whole state. */
  then(expected: State): void;
  /** Asserts some top-level fields of the state, each with its whole value. */
  thenHas(expected: Partial<State>): void;
  /** Asserts that a node refuses the append, with a message that contains or matches `reason`. */
  thenRefused(reason?: string | RegExp): void;
}

/**
 * Tests an aggregate without a node, under any test runner:
 *
 *     given(cart, [{ type: 'item-added', data: { sku: 'tea', count: 2 } }])
 *       .when({ type: 'item-added', data: { sku: 'cup', count: 1 } })
 *       .then({ items: 3 });
 *
 * Each event is folded twice, from the state in memory and from its JSON, and the results must be equal and fit
 * the aggregate's `state`. A failing fold, rule or stage fails the test, and so does an invalid `history`. None of these counts as a refusal.
 *
 * The first event is recorded at 2026-01-01T00:00:00Z, and each further one a second later. The customer id is
 * `customer`. Size limits and the timeouts of stages do not apply. A `when` without an assertion causes an unhandled rejection.
 *
 * @param history the events that are stored already. The upcasters convert an event of an older `version`, but the
 *   schema does not check it, as on a node. They pass no stages and no rules.
 * @param options.intake the stages that the events of `when` pass, as the model file exports them
 * @param options.reads the histories of the aggregates that the rules read. One that is left out has its initial state.
 */
export function given<Defined extends Aggregate>(
  aggregate: Defined,
  history: NoInfer<History<Defined>> = [],
  options: {
    readonly intake?: StageList;
    readonly reads?: NoInfer<ReadHistories<NonNullable<Defined['reads']>>>;
  } = {},
): Given<Defined> {
  return guardedGiven(undefined, aggregate, history, options);
}

/** Implements `given`. With a guard, a function that does not return fails the test. */
export function guardedGiven<Defined extends Aggregate>(
  guard: LoopGuard | undefined,
  aggregate: Defined,
  history: unknown = [],
  options: unknown = {},
): Given<Defined> {
  const defined = adoptAggregate(aggregate);
  if (defined === undefined) throw misuse('given() takes an aggregate first: given(aggregate, [event, …])');
  const guarded = guard && new GuardedDefinitions(guard);
  const adopted = guarded?.aggregate(defined) ?? defined;
  const stored = eventList(history, 'given');
  const intake = intakeOf(options).map((stage) => guarded?.stage(stage) ?? stage);
  const readStreams = readStreamsOf(adopted, Object(options).reads ?? {}, guarded);
  return {
    when: (events) => {
      const appended = eventList(events, 'when');
      if (appended.length === 0) throw misuse('when() needs at least one event');
      return outcomeOf(adopted, run(adopted, intake, stored, appended, readStreams));
    },
  };
}

function intakeOf(options: unknown): Stage[] {
  const { intake = [], reads = {}, ...others } = Object(options);
  const stages: unknown[] = [intake].flat(Number.POSITIVE_INFINITY);
  const hasOnlyOptions = isJsonObject(options) && isJsonObject(reads) && Object.keys(others).length === 0;
  if (hasOnlyOptions && stages.every(isStage)) return stages;
  throw misuse(
    'the third argument of given() must be { intake, reads }, with stages from filter, sanitize or enrich, and events by name',
  );
}

function readStreamsOf(
  { type, reads = {} }: Aggregate,
  histories: Record<string, unknown>,
  guarded: GuardedDefinitions | undefined,
): ReadStream[] {
  const names = Object.keys(reads);
  const unknown = Object.keys(histories).find((name) => !names.includes(name));
  if (unknown !== undefined)
    throw misuse(`'${type}' does not read '${unknown}'; its reads are: ${names.join(', ') || 'none'}`);
  return Object.entries(reads).map(([name, read]) => {
    const defined = adoptAggregate(read)!;
    const aggregate = guarded?.aggregate(defined) ?? defined;
    const stream = streamOf(aggregate, eventList(histories[name] ?? [], `reads.${name}`), `reads.${name}`);
    return { aggregate, storedState: stateOf(aggregate, stream, stream.length), earlierEvents: [] };
  });
}

const EVENT_FIELDS = ['type', 'data', 'version', 'metadata', 'occurredAt'];

/** Refuses unknown fields, as clients do: a misspelt `occurredAt` would test something else. */
function eventList(events: unknown, step: string): TestEvent[] {
  return Array.from(Array.isArray(events) ? events : [events], (event: unknown, at) => {
    if (!isJsonObject(event)) throw misuse(`${step}[${at}] must be an event like { type, data }`);
    const unknown = Object.keys(event).find((field) => !EVENT_FIELDS.includes(field));
    if (unknown === undefined) return event as unknown as TestEvent;
    const meant = similarName(unknown, EVENT_FIELDS);
    const advice = meant === undefined ? `an event has ${EVENT_FIELDS.join(', ')}` : `did you mean ${meant}?`;
    throw misuse(`${step}[${at}] has no field '${unknown}'; ${advice}`);
  });
}

type Result = { readonly state: unknown } | { readonly refusal: RingfoldError };

/** The errors with which a model refuses an event. Any other error is a mistake in the test. */
const REFUSALS: readonly ErrorCode[] = ['UNKNOWN_EVENT', 'INVALID_EVENT', 'MODEL_OUTDATED', 'RULE_REFUSED'];

function run(
  aggregate: Aggregate,
  intake: readonly Stage[],
  history: readonly TestEvent[],
  appended: readonly TestEvent[],
  readStreams: readonly ReadStream[],
): Result {
  const stream = streamOf(aggregate, history, 'given');
  const storedCount = stream.length;
  try {
    for (const [at, event] of appended.entries())
      stream.appendThrough(intake, event, timesOf(stream, event, `when[${at}]`), `when[${at}]`);
    checkRules(aggregate, stream, storedCount, readStreams);
  } catch (thrown) {
    if (thrown instanceof RingfoldError && REFUSALS.includes(thrown.code)) return { refusal: thrown };
    throw thrown;
  }
  return { state: stateOf(aggregate, stream, stream.length) };
}

function streamOf(aggregate: Aggregate, history: readonly TestEvent[], step: string): SimulatedStream {
  const stream = new SimulatedStream(aggregate, TEST_CUSTOMER_ID);
  for (const [at, event] of history.entries()) {
    const place = `${step}[${at}]`;
    if (isOlderVersion(aggregate, event)) stream.store(event, timesOf(stream, event, place), place);
    else stream.append(event, timesOf(stream, event, place), place);
  }
  return stream;
}

function timesOf(stream: SimulatedStream, event: TestEvent, place: string): EventTimes {
  const occurredAtMs = occurredAtMsOf(event, place);
  // A test's date is never in the future, however late it is.
  const lastMs =
    occurredAtMs !== undefined && stream.length > 0 ? stream.read(stream.length - 1).recordedAtMs : 0;
  return { occurredAtMs, recordedAtMs: Math.max(occurredAtMs ?? 0, lastMs, testTimeMs(stream.length)) };
}

function checkRules(
  aggregate: Aggregate,
  stream: SimulatedStream,
  storedCount: number,
  readStreams: readonly ReadStream[],
): void {
  const events = Array.from({ length: stream.length - storedCount }, (_, at) => {
    const read = () => stream.read(storedCount + at);
    return { type: read().type, read };
  });
  rulesOf(aggregate)?.check(stateOf(aggregate, stream, storedCount), events, readStreams);
}

function isOlderVersion(aggregate: Aggregate, event: TestEvent): event is TestEvent & { version: number } {
  const { type, version = 0 } = event;
  return Number.isInteger(version) && version >= 1 && !aggregate.isNewest(type, version);
}

/**
 * Folds the events twice and compares the states. A node continues either from a state in memory or from its stored
 * JSON, so both must give the same result.
 */
function stateOf(aggregate: Aggregate, stream: SimulatedStream, eventCount: number): unknown {
  let inMemory = aggregate.initial;
  let reloaded = aggregate.initial;
  for (let revision = 0; revision < eventCount; revision++) {
    inMemory = aggregate.fold(inMemory, stream.read(revision));
    reloaded = throughJson(aggregate.fold(reloaded, stream.read(revision)));
    const mismatch = aggregate.stateMismatch?.(reloaded);
    if (mismatch !== undefined)
      throw invalidModel(
        `aggregate '${aggregate.type}'`,
        `after '${stream.read(revision).type}', ${mismatch}`,
      );
    const differences = differenceLines(inMemory, reloaded, ['first', 'then']);
    if (differences === '') continue;
    throw new RingfoldError(
      'INVALID_MODEL',
      `folding '${stream.read(revision).type}' twice gave two states of '${aggregate.type}'. A fold must not depend on ` +
        `a clock, random numbers, changing variables, or fields that are undefined, which JSON drops:${differences}`,
    );
  }
  return reloaded;
}

function outcomeOf(aggregate: Aggregate, result: Result): Outcome<unknown> {
  const unchecked = misuse(
    'this test checks nothing: call then(), thenHas() or thenRefused() right after when()',
  );
  let isChecked = false;
  // This unhandled rejection fails a test that forgets its assertion.
  // The empty step lets an `await` of the outcome go first, which reports the same error.
  void Promise.resolve()
    .then()
    .then(() => {
      if (!isChecked) throw unchecked;
    });
  const acceptedState = () => {
    if ('refusal' in result) throw result.refusal;
    return result.state;
  };
  return {
    then(expected: unknown, reject?: unknown) {
      isChecked = true;
      if (typeof expected !== 'function') return assertSame(aggregate, expected, acceptedState());
      // A state is never a function: `await` or a test runner has taken this object for a promise.
      if (typeof reject !== 'function') throw unchecked;
      reject(unchecked);
    },
    thenHas(expected) {
      isChecked = true;
      const fields = isJsonObject(expected) ? Object.keys(expected) : [];
      if (fields.length === 0) throw misuse('thenHas() needs an object with at least one field of the state');
      const state = acceptedState();
      assertSame(aggregate, expected, Object.fromEntries(fields.map((name) => [name, fieldOf(state, name)])));
    },
    thenRefused(reason = '') {
      isChecked = true;
      // `search` would turn any other object into a pattern that matches every message.
      if (typeof reason !== 'string' && typeof reason?.exec !== 'function')
        throw misuse('thenRefused() takes a text or a regular expression');
      if (!('refusal' in result))
        throw failure(`'${aggregate.type}' accepted the append instead of refusing it`);
      const { message } = result.refusal;
      if (typeof reason === 'string' ? message.includes(reason) : message.search(reason) !== -1) return;
      throw failure(`the append was refused for another reason than ${show(String(reason))}: ${message}`);
    },
  };
}

function assertSame(aggregate: Aggregate, expected: unknown, actual: unknown): void {
  const differences = differenceLines(expectedJson(expected), actual, ['expected', 'got']);
  if (differences === '') return;
  // Test runners print their own comparison of an error's `expected` and `actual`.
  throw Object.assign(failure(`the state of '${aggregate.type}' differs:${differences}`), {
    expected,
    actual,
  });
}

/** Requires the expected state to be JSON. Otherwise a Date or a Map would equal an empty object. */
function expectedJson(expected: unknown): unknown {
  try {
    return toJson(expected);
  } catch (thrown) {
    if (!(thrown instanceof NotJsonError)) throw thrown;
    throw misuse(`the expected ${jsonPath(['state', ...thrown.path])} ${thrown.message}`);
  }
}

/** Returns a line for each difference, each after a line break; an empty text if there is none. */
function differenceLines(one: unknown, other: unknown, labels: readonly [string, string]): string {
  const { shown, count } = stateDifferences(one, other);
  const lines = shown.map(
    ({ path, now, then }) => `${path || 'state'}: ${labels[0]} ${show(now)}, ${labels[1]} ${show(then)}`,
  );
  if (count > shown.length) lines.push(`and ${count - shown.length} more`);
  return lines.map((line) => `\n  ${line}`).join('');
}

const SHOWN_LENGTH_MAX = 200;

function show(value: unknown): string {
  return shorten(JSON.stringify(value) ?? 'nothing', SHOWN_LENGTH_MAX);
}

function failure(message: string): Error {
  return Object.assign(new Error(message), { name: 'AssertionError' });
}

function misuse(message: string): RingfoldError {
  return new RingfoldError('INVALID_ARGUMENT', message);
}
