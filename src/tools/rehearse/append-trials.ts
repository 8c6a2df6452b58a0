import type { CustomerHistory } from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import type { Aggregate, FoldedEvent } from '../../core/model/aggregate.js';
import { hasAuthorCode } from '../../core/model/built-in-versions.js';
import type { Model } from '../../core/model/model.js';
import { eventText } from '../../core/model/model-change-text.js';
import { eventOutline, type ModelChange } from '../../core/model/model-changes.js';
import type { EventOutline, ModelOutline } from '../../core/model/model-outline.js';
import { type NewEvent, rulesOf } from '../../core/model/rules.js';
import { applyStage, type IncomingEvent, type Stage, stagesFor } from '../../core/model/stage.js';
import { deepFreeze } from '../../lib/json/deep-freeze.js';
import type { ModelComparison, Unchecked } from './model-comparison.js';
import { ReadingRules } from './reading-rules.js';

/** Stored events of one type that the new model would not store if they were appended again. */
export interface RefusedAppends {
  readonly aggregate: string;
  /** `*` stands for all unlisted types. */
  readonly event: string;
  /** The check that refuses the events. `version` applies only to appends that name no version. */
  readonly cause: 'schema' | 'version' | 'stage' | 'rule';
  count: number;
  latest: { customerId: string; revision: number; recordedAtMs: number; reason: string };
}

interface Trial {
  readonly aggregate: Aggregate;
  readonly stored: Omit<FoldedEvent, 'data' | 'metadata'>;
  /** Returns a new copy each time, because an author's function may change or freeze it. */
  readonly read: () => FoldedEvent;
  readonly next: EventOutline;
  /** The event's definition in the running model. Undefined if that lacks it, or the node does not describe it. */
  readonly old: EventOutline | undefined;
}

const TRIED_CHANGES: readonly ModelChange['kind'][] = [
  'schema-changed',
  'event-version-raised',
  'rule-added',
  'rule-changed',
];

/**
 * Checks whether the new model would accept the stored events, as samples of what running programs append. A schema or
 * rule that looks unchanged is tried too, because it may call a changed function. It gets only the events stored under
 * the running model, since older ones may predate it.
 */
export class AppendTrials {
  readonly #comparison: ModelComparison;
  /** The stages that the new model adds or changes. Stored events have already passed the others. */
  readonly #newStages: readonly Stage[];
  readonly #refused = new Map<string, RefusedAppends>();
  readonly #unchecked = new Map<string, string>();
  readonly #sampled = new Set<EventOutline | undefined>();
  readonly #readingRules: ReadingRules;
  /** For each rule with `reads` that had stored events to try: whether the other states were known for any of them. */
  readonly #wasTried = new Map<string, boolean>();

  constructor(model: Model, comparison: ModelComparison) {
    const { running, changes } = comparison;
    const names = changes.flatMap((one) =>
      one.kind === 'stage-added' || one.kind === 'stage-changed' ? one.name : [],
    );
    this.#comparison = comparison;
    this.#newStages = model.intake.filter(({ name }) => running === undefined || names.includes(name));
    for (const { kind, name } of this.#newStages)
      if (kind === 'enrich')
        this.#unchecked.set(`appends that pass stage '${name}'`, 'a rehearsal runs no enrich stage');
    this.#readingRules = new ReadingRules(model);
  }

  get refused(): RefusedAppends[] {
    return [...this.#refused.values()];
  }

  get unchecked(): Unchecked[] {
    const { changes, next } = this.#comparison;
    const unchecked = new Map(this.#unchecked);
    for (const change of changes) {
      if (!('event' in change) || !TRIED_CHANGES.includes(change.kind)) continue;
      if (!this.#sampled.has(eventIn(next, change.aggregate, change.event)))
        unchecked.set(
          `appends of ${eventText(change.aggregate, change.event)}`,
          'no such event is stored in its current version',
        );
    }
    for (const [what, wasTried] of this.#wasTried)
      if (!wasTried)
        unchecked.set(
          what,
          'the states that it reads are unknown for its stored events; test it with given()',
        );
    return [...unchecked].map(([what, reason]) => ({ what, reason }));
  }

  /** Call it before `add` gets the history's events. */
  addHistory(history: CustomerHistory): void {
    this.#readingRules.addHistory(history);
  }

  /** Call it after the last history. */
  finish(): void {
    this.#readingRules.finishCustomer();
  }

  /** @param state the new model's state before the event; undefined if its fold has failed */
  add(aggregate: Aggregate, state: unknown, stored: Trial['stored'], read: Trial['read']): void {
    if (!hasAuthorCode(aggregate) && this.#newStages.length === 0) return;
    const { running } = this.#comparison;
    const next = eventIn(this.#comparison.next, aggregate.type, stored.type);
    const old = eventIn(running?.previous ?? running?.current ?? [], aggregate.type, stored.type);
    // Skip events of an earlier version, which show only what programs used to append.
    if (next === undefined || stored.version < (old?.version ?? 0)) return;
    this.#sampled.add(next);
    const stages = stagesFor(this.#newStages, aggregate.type, stored.type);
    if (stages.some(({ kind }) => kind === 'enrich')) return;
    const trial = { aggregate, stored, read, next, old };
    const staged =
      stages.length === 0 ? read : this.#attempt(trial, 'stage', () => afterStages(trial, stages));
    if (staged === undefined) return;
    const isRecent = stored.recordedAtMs >= (running?.sinceMs ?? 0);
    const checked = this.#checkSchema(trial, staged, isRecent);
    if (checked === undefined || state === undefined || next.rule === undefined) return;
    if (!isRecent && next.rule === old?.rule && !this.#readsChangedState(aggregate)) return;
    const event = { type: stored.type, read: checked };
    if (aggregate.reads === undefined)
      this.#attempt(trial, 'rule', () => rulesOf(aggregate)?.check(state, [event], []));
    else this.#awaitReadStreams(trial, event);
  }

  /** Whether an aggregate in `reads` has changed as a whole, and not only in an event, a stage or a view. */
  #readsChangedState(aggregate: Aggregate): boolean {
    const readTypes = rulesOf(aggregate)?.readTypes ?? [];
    return this.#comparison.changes.some(
      (change) => readTypes.includes(change.aggregate) && !('event' in change || 'name' in change),
    );
  }

  #awaitReadStreams(trial: Trial, event: NewEvent): void {
    const { aggregate, stored, next } = trial;
    const what = `the rule of ${eventText(aggregate.type, next.type)}`;
    this.#wasTried.getOrInsert(what, false);
    const attempt = (check: () => void) => {
      this.#wasTried.set(what, true);
      this.#attempt(trial, 'rule', check);
    };
    const { revision, recordedAtMs } = stored;
    this.#readingRules.wait({ ...event, aggregate, revision, recordedAtMs, attempt });
  }

  /** Returns the event as it would be stored, or undefined if it is refused. */
  #checkSchema(trial: Trial, read: Trial['read'], isRecent: boolean): Trial['read'] | undefined {
    const { aggregate, stored, next, old } = trial;
    const isStaged = read !== trial.read;
    if (next.schema === undefined && !isStaged) return read;
    const isChanged =
      isStaged || next.version !== old?.version || next.schema?.fingerprint !== old.schema?.fingerprint;
    if ((old ?? next).schema?.transforms) {
      const reason = 'it transforms the data, so stored events do not show what programs send';
      if (isChanged) this.#unchecked.set(`the schema of ${eventText(aggregate.type, next.type)}`, reason);
      return read;
    }
    const meantVersion = old?.defaultVersion ?? stored.version;
    if (!isStaged && meantVersion === stored.version && next.defaultVersion > meantVersion)
      this.#attempt(trial, 'version', () => aggregate.check(stored.type, undefined, read().data));
    if (!isChanged && !isRecent) return read;
    return this.#attempt(trial, 'schema', () => {
      const event = read();
      const checked = aggregate.check(event.type, event.version, event.data);
      return () => ({ ...event, ...checked });
    });
  }

  /** Returns the result of `run`. If that throws, records a refusal and returns undefined. */
  #attempt<Result>(
    { aggregate, stored, next }: Trial,
    cause: RefusedAppends['cause'],
    run: () => Result,
  ): Result | undefined {
    try {
      return run();
    } catch (thrown) {
      const { customerId, revision, recordedAtMs } = stored;
      const reason = RingfoldError.from(thrown).message.replace(/; nothing was stored$/, '');
      const latest = { customerId, revision, recordedAtMs, reason };
      const key = `${aggregate.type} ${cause} ${next.type}`;
      const refused = this.#refused.get(key) ?? {
        aggregate: aggregate.type,
        event: next.type,
        cause,
        count: 0,
        latest,
      };
      refused.count++;
      if (recordedAtMs >= refused.latest.recordedAtMs) refused.latest = latest;
      this.#refused.set(key, refused);
      return undefined;
    }
  }
}

function eventIn(outline: ModelOutline, aggregateType: string, event: string): EventOutline | undefined {
  const aggregate = outline.find(({ type }) => type === aggregateType);
  return aggregate && eventOutline(aggregate, event);
}

/** Returns `read` itself if the stages change nothing. @throws STAGE_FAILED, also if a stage drops the event */
function afterStages({ aggregate, read }: Trial, stages: readonly Stage[]): Trial['read'] {
  const stored = read();
  const { customerId, type, metadata } = stored;
  const { version, data } = aggregate.newest(type, stored.version, stored.data);
  const occurredAtMs = stored.isTimeGiven ? stored.occurredAtMs : undefined;
  const incoming: IncomingEvent = deepFreeze({ customerId, type, data, metadata, occurredAtMs });
  let event = incoming;
  for (const stage of stages) {
    const passed = stage.kind === 'enrich' ? event : applyStage(stage, event);
    if (passed === undefined)
      throw new RingfoldError('STAGE_FAILED', `stage '${stage.name}' drops event '${type}'`);
    event = passed;
  }
  return event === incoming
    ? read
    : () => ({ ...stored, version, data: event.data, metadata: event.metadata });
}
