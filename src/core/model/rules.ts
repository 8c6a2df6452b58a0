import { deepFreeze } from '../../lib/json/deep-freeze.js';
import { RingfoldError } from '../errors.js';
import type { Aggregate, EventRule, FoldedEvent } from './aggregate.js';
import { FoldGuard, type Folding, FROZEN } from './fold-guard.js';
import { LoopError, PostponedCall } from './loop-guard.js';
import { type RuledEvent, ruleError } from './rule-errors.js';

/** An event that a request would add to a stream. */
export interface NewEvent {
  readonly type: string;
  /** Indexes get this, but folds and rules do not. */
  readonly isImported?: boolean | undefined;
  /** Returns a new copy each time, because a rule gets a frozen event and a fold does not. */
  read(): FoldedEvent;
}

/** One of the customer's streams that an aggregate `reads`. */
export interface ReadStream {
  /** The model's aggregate. */
  readonly aggregate: Aggregate;
  readonly storedState: unknown;
  /** The request's events for this stream, if they come before the events that are checked. */
  readonly earlierEvents: readonly NewEvent[];
}

const CHANGES_ARGUMENT = 'it tried to change the state or the event, which are frozen';

const NO_STATES = Object.freeze({});

const RULES = new WeakMap<Aggregate, Rules>();

/** Undefined if no event of the aggregate has `allow`. */
export function rulesOf(aggregate: Aggregate): Rules | undefined {
  if (aggregate.rules !== undefined && !RULES.has(aggregate)) RULES.set(aggregate, new Rules(aggregate));
  return RULES.get(aggregate);
}

/** Runs the `allow` functions of one aggregate. See docs/reference/intake.md. */
export class Rules {
  /** The types of the other aggregates whose states the rules get. */
  readonly readTypes: readonly string[];
  readonly #aggregate: Aggregate;
  readonly #guard = new FoldGuard();
  /** Each rule in the form that the guard can watch, with all its states in the first argument. */
  readonly #watched = new Map<EventRule, Folding>();

  constructor(aggregate: Aggregate) {
    this.#aggregate = aggregate;
    this.readTypes = Object.values(aggregate.reads ?? {}).map(({ type }) => type);
    for (const rule of aggregate.rules!.values())
      this.#watched.set(rule, {
        fold: ([state, others]: [unknown, object], event: FoldedEvent) => rule(state, event, others),
      });
  }

  has(eventType: string): boolean {
    return this.#ruleOf(eventType) !== undefined;
  }

  /**
   * Runs the rule of each event in turn, on the state after the events before it.
   * @param before the stream's state, which this call freezes
   * @param readStreams one for each of `readTypes`
   * @throws RULE_REFUSED, RULE_FAILED
   */
  check(before: unknown, events: readonly NewEvent[], readStreams: readonly ReadStream[]): void {
    let state = before;
    let others: object | undefined;
    let foldedCount = 0;
    for (let at = 0; at < events.length; at++) {
      const rule = this.#ruleOf(events[at]!.type);
      if (rule === undefined) continue;
      try {
        while (foldedCount < at) state = this.#aggregate.fold(state, events[foldedCount++]!.read());
        others ??= this.#statesOf(readStreams);
      } catch (thrown) {
        throw this.withoutState(thrown, events, at);
      }
      this.#ask(rule, deepFreeze(state), events[at]!.read(), others, this.#place(events, at));
    }
  }

  /** Turns a failed fold into the failure of the rule that needed its state. Other errors stay as they are. */
  withoutState(
    thrown: unknown,
    events: readonly { type: string }[],
    at = events.findIndex(({ type }) => this.has(type)),
  ): RingfoldError {
    const error = RingfoldError.from(thrown);
    if (error.code !== 'FOLD_FAILED') return error;
    return ruleError('RULE_FAILED', this.#place(events, at), error.message);
  }

  #ruleOf(eventType: string): EventRule | undefined {
    const { rules, eventVersions } = this.#aggregate;
    return rules?.get(eventVersions.has(eventType) ? eventType : '*');
  }

  #place(events: readonly { type: string }[], eventIndex: number): RuledEvent {
    const place = { aggregate: this.#aggregate.type, eventType: events[eventIndex]!.type, eventIndex };
    return this.readTypes.length === 0 ? place : { ...place, reads: this.readTypes.join() };
  }

  /** Returns the rules' third argument. @throws as `Aggregate.fold` */
  #statesOf(streams: readonly ReadStream[]): object {
    const { reads } = this.#aggregate;
    if (reads === undefined) return NO_STATES;
    const states = Object.entries(reads).map(([name, { type }]) => {
      const { aggregate, storedState, earlierEvents } = streams.find((one) => one.aggregate.type === type)!;
      return [name, earlierEvents.reduce((state, event) => aggregate.fold(state, event.read()), storedState)];
    });
    return deepFreeze(Object.fromEntries(states));
  }

  #ask(rule: EventRule, state: unknown, stored: FoldedEvent, others: object, place: RuledEvent): void {
    const event = deepFreeze(this.#newest(stored, place));
    let answer: unknown;
    try {
      answer = rule(state, event, others);
    } catch (thrown) {
      throw thrown instanceof PostponedCall ? thrown : ruleError('RULE_FAILED', place, thrownText(thrown));
    }
    if (typeof answer === 'string' && answer !== '') throw ruleError('RULE_REFUSED', place, answer);
    // A rejection that nobody handles would end the process.
    if (answer instanceof Promise) answer.catch(() => undefined);
    if (answer !== true) throw ruleError('RULE_FAILED', place, wrongAnswerText(answer));
    // Check whether the rule tried to change the frozen state, which throws nothing outside strict mode.
    if (this.#guard.faultOf(answer, this.#watched.get(rule)!, [state, others], event) !== undefined)
      throw ruleError('RULE_FAILED', place, CHANGES_ARGUMENT);
  }

  /**
   * Upcasts an event for its rule. In the first step of a rollout, an event is stored in the previous model's shape.
   */
  #newest(event: FoldedEvent, place: RuledEvent): FoldedEvent {
    const { type, version, data } = event;
    if (this.#aggregate.isNewest(type, version)) return event;
    const shape = this.#aggregate.newest(type, version, data);
    if (shape.version !== version) return { ...event, ...shape };
    throw ruleError('RULE_FAILED', place, `the event cannot be upcast from version ${version}`);
  }
}

function thrownText(thrown: unknown): string {
  if (thrown instanceof LoopError) return thrown.message;
  if (thrown instanceof TypeError && FROZEN.test(thrown.message)) return CHANGES_ARGUMENT;
  if (thrown instanceof Error) return `it threw ${thrown.name}: ${thrown.message}`;
  return typeof thrown === 'string' ? `it threw: ${thrown}` : 'it threw';
}

function wrongAnswerText(answer: unknown): string {
  if (answer instanceof Promise) return 'it returned a promise, but allow must be synchronous';
  const what = answer ? `a value of type ${typeof answer}` : String(answer) || 'an empty text';
  return `it returned ${what}, but allow must return true or the reason for a refusal`;
}
