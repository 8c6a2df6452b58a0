import { setTimeout } from 'node:timers/promises';
import type { CallOptions, Client, Lookup } from '../../client/types.js';
import type { RecordedEvent } from '../../core/customer-store.js';
import { type ErrorCode, RingfoldError } from '../../core/errors.js';
import type { Model } from '../../core/model/model.js';
import { type StateDifference, stateDifferences } from '../../core/model/state-differences.js';
import { type FailedEvent, StreamRehearsal } from './stream-rehearsal.js';

/** A state that would be another one under the new model. */
export interface ChangedState {
  customerId: string;
  aggregate: string;
  /** Both models have folded all events up to this one. */
  revision: number;
  /** The first ones of so many. */
  differences: StateDifference[];
  differenceCount: number;
  /** The first events, of so many, that the new model cannot fold: lookups would fail. */
  failedEvents: FailedEvent[];
  failedCount: number;
  /** Why lookups fail with the model of now. */
  failsNow?: string;
}

/** What is counted while it runs. */
export class RehearsalTally {
  events = 0;
  /** States that both models were asked for. */
  states = 0;
  different = 0;
  failing = 0;
  /** The new model lacks them: states and events by aggregate. */
  readonly gone = new Map<string, { states: number; events: number }>();
  /** The model of now lacks them. */
  readonly added = new Set<string>();
  /** States differ, but the new model has the state version of now: nodes would go on with stored states. */
  readonly sameStateVersion = new Map<string, number>();
  readonly startedAtMs = performance.now();

  get seconds(): number {
    return (performance.now() - this.startedAtMs) / 1000;
  }
}

export interface RehearsalOptions {
  client: Client;
  callOptions: CallOptions;
  model: Model;
  eventsPerSecond: number;
  /** Called now and then. */
  onProgress?: (tally: RehearsalTally) => void;
}

/** Lookups under way: few, so that those of others hardly wait for them. */
const LOOKUPS_AT_ONCE = 16;

/** Folds all history with a new model and compares its states with those that nodes answer, at the same revisions. */
export class Rehearsal {
  readonly tally = new RehearsalTally();
  private readonly options: RehearsalOptions;
  private readonly pace: Pace;

  constructor(options: RehearsalOptions) {
    this.options = options;
    this.pace = new Pace(options.eventsPerSecond);
  }

  /** Every state that would differ. Memory holds a few streams at a time, and of each its state alone. */
  async *run(): AsyncGenerator<ChangedState, void, undefined> {
    await this.findAddedAggregates();
    const { client, callOptions } = this.options;
    let whole: RehearsedStream[] = [];
    let last: RehearsedStream | undefined;
    for await (const { events } of client.histories({ signal: callOptions.signal })) {
      for (const event of events) {
        // Events come stream by stream.
        if (last === undefined || !last.isOf(event)) {
          if (whole.length >= LOOKUPS_AT_ONCE) {
            yield* await this.judgeAll(whole);
            whole = [];
          }
          last = this.begin(event);
          whole.push(last);
        }
        last.add(event);
      }
    }
    yield* await this.judgeAll(whole);
  }

  private begin({ customerId, aggregateType }: RecordedEvent): RehearsedStream {
    const aggregate = this.options.model.aggregates.find(({ type }) => type === aggregateType);
    return aggregate === undefined
      ? new GoneStream(customerId, aggregateType)
      : new StreamRehearsal(customerId, aggregate);
  }

  private async judgeAll(streams: readonly RehearsedStream[]): Promise<ChangedState[]> {
    const judged = await Promise.all(streams.map((stream) => this.judge(stream)));
    this.options.onProgress?.(this.tally);
    const eventCount = streams.reduce((sum, stream) => sum + stream.eventCount, 0);
    await this.pace.keep(eventCount, this.options.callOptions.signal);
    return judged.filter((changed) => changed !== undefined);
  }

  private async findAddedAggregates(): Promise<void> {
    const { client, callOptions, model } = this.options;
    for (const { type: aggregate } of model.aggregates) {
      try {
        // Whoever it is: a node refuses an aggregate that it does not know before it looks.
        await client.get('anybody', { ...callOptions, aggregate, consistency: 'eventual' });
      } catch (thrown) {
        if (!hasCode(thrown, 'UNKNOWN_AGGREGATE')) throw thrown;
        this.tally.added.add(aggregate);
      }
    }
  }

  private async judge(stream: RehearsedStream): Promise<ChangedState | undefined> {
    const { tally } = this;
    tally.events += stream.eventCount;
    if (stream instanceof GoneStream) {
      const gone = tally.gone.get(stream.aggregate) ?? { states: 0, events: 0 };
      tally.gone.set(stream.aggregate, { states: gone.states + 1, events: gone.events + stream.eventCount });
      return undefined;
    }
    const { customerId, revision } = stream;
    const aggregate = stream.aggregate.type;
    const then = stream.result();
    const now = tally.added.has(aggregate) ? undefined : await this.lookup(stream);
    // Removed since.
    if (now !== undefined && !('failure' in now) && now.status !== 'found') return undefined;
    tally.states++;
    const { failedEvents, failedCount } = stream;
    const changed = { customerId, aggregate, revision, failedEvents, failedCount };
    if (then === undefined) {
      tally.failing++;
      return { ...changed, differences: [], differenceCount: 0 };
    }
    if (now === undefined) return undefined;
    if ('failure' in now) {
      tally.different++;
      return { ...changed, differences: [], differenceCount: 0, failsNow: now.failure };
    }
    const { shown, count } = stateDifferences(now.state, then.state);
    if (count === 0) return undefined;
    tally.different++;
    if (now.stateVersion === stream.aggregate.stateVersion)
      tally.sameStateVersion.set(aggregate, now.stateVersion);
    return { ...changed, differences: shown, differenceCount: count };
  }

  private async lookup(stream: StreamRehearsal): Promise<Lookup<unknown> | { failure: string }> {
    const { client, callOptions } = this.options;
    const aggregate = stream.aggregate.type;
    const options = { ...callOptions, aggregate, atRevision: stream.revision };
    try {
      const found = await client
        .get(stream.customerId, { ...options, consistency: 'eventual' })
        .catch((thrown: unknown) => {
          if (hasCode(thrown, 'REVISION_NOT_REACHED')) return undefined;
          throw thrown;
        });
      // A replica that is behind may not have all events yet, or none.
      if (found?.status === 'found') return found;
      return await client.get(stream.customerId, options);
    } catch (thrown) {
      if (hasCode(thrown, 'FOLD_FAILED') || hasCode(thrown, 'MODEL_OUTDATED'))
        return { failure: RingfoldError.from(thrown).message };
      // Removed since, and begun anew.
      if (hasCode(thrown, 'REVISION_NOT_REACHED')) return { status: 'not_found', sessionToken: '' };
      throw thrown;
    }
  }
}

type RehearsedStream = StreamRehearsal | GoneStream;

/** A stream whose aggregate the new model lacks. */
class GoneStream {
  readonly aggregate: string;
  eventCount = 0;
  private readonly customerId: string;

  constructor(customerId: string, aggregate: string) {
    this.customerId = customerId;
    this.aggregate = aggregate;
  }

  isOf({ customerId, aggregateType }: RecordedEvent): boolean {
    return customerId === this.customerId && aggregateType === this.aggregate;
  }

  add(_event: RecordedEvent): void {
    this.eventCount++;
  }
}

function hasCode(thrown: unknown, code: ErrorCode): boolean {
  return thrown instanceof RingfoldError && thrown.code === code;
}

/** Spreads work evenly, so that whoever else needs the nodes finds them free in between. */
class Pace {
  private readonly perSecond: number;
  private nextAtMs = 0;

  constructor(perSecond: number) {
    this.perSecond = perSecond;
  }

  /** Waits as long as so much work should have taken since the last time. What was slower is not caught up with. */
  async keep(count: number, signal?: AbortSignal): Promise<void> {
    const nowMs = performance.now();
    this.nextAtMs = Math.max(this.nextAtMs + (count / this.perSecond) * 1000, nowMs);
    // Whoever stops the command finds out at the next request.
    if (this.nextAtMs > nowMs) await setTimeout(this.nextAtMs - nowMs, undefined, { signal }).catch(() => {});
  }
}
