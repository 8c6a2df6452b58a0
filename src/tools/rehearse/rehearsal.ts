/**
 * `ringfold rehearse` tries a new model on a cluster's data before it is deployed. The new model runs only in this
 * process, and nothing is written.
 *
 * Each stream is folded here, and compared with the node's state at the same revision, so concurrent appends cause no
 * false differences. `append-trials.ts` also checks whether the new model would still accept the stored events.
 */

import { setTimeout } from 'node:timers/promises';
import type { CallOptions, Client, Lookup } from '../../client/types.js';
import type { RecordedEvent } from '../../core/customer-store.js';
import { type ErrorCode, RingfoldError } from '../../core/errors.js';
import { authorStateVersion } from '../../core/model/built-in-versions.js';
import type { Model } from '../../core/model/model.js';
import { type StateDifference, stateDifferences } from '../../core/model/state-differences.js';
import { isReserved } from '../../core/reserved-names.js';
import type { AppendTrials } from './append-trials.js';
import { DifferenceSummary } from './difference-summary.js';
import { type FailedEvent, StreamRehearsal, type Trials } from './stream-rehearsal.js';

/** A state that would differ under the new model. */
export interface ChangedState {
  customerId: string;
  aggregate: string;
  /** Both models have folded all events up to this one. */
  revision: number;
  /** The first few of `differenceCount`. */
  differences: StateDifference[];
  differenceCount: number;
  /** The first few of the `failedCount` events that the new model cannot fold. Lookups would fail. */
  failedEvents: FailedEvent[];
  failedCount: number;
  /** Why lookups fail with the current model. */
  failsNow?: string;
}

/** The running totals of a rehearsal. */
export class RehearsalTally {
  events = 0;
  /** States that were compared. */
  states = 0;
  different = 0;
  failing = 0;
  readonly fields = new DifferenceSummary();
  /** States and events of the aggregates that the new model lacks. */
  readonly gone = new Map<string, { states: number; events: number }>();
  /** Aggregates that the current model lacks. */
  readonly added = new Set<string>();
  /** Aggregates whose states differ. */
  readonly changed = new Set<string>();
  /** Aggregates with retention whose states differ under the same state version. */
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
  trials: Trials & { readonly appends: AppendTrials };
  eventsPerSecond: number;
  /** Called after each batch of streams. */
  onProgress?: (tally: RehearsalTally) => void;
}

/** The number of concurrent lookups. It is low, so that the lookups of other clients hardly wait. */
const LOOKUPS_AT_ONCE = 16;

/** Folds all history with a new model, and compares each state with the one that the nodes return for that revision. */
export class Rehearsal {
  readonly tally = new RehearsalTally();
  private readonly options: RehearsalOptions;
  private readonly pace: Pace;

  constructor(options: RehearsalOptions) {
    this.options = options;
    this.pace = new Pace(options.eventsPerSecond);
  }

  /** Yields every state that would differ. Only the states of a few streams are in memory at a time. */
  async *run(): AsyncGenerator<ChangedState, void, undefined> {
    await this.findAddedAggregates();
    const { client, callOptions, trials } = this.options;
    let whole: RehearsedStream[] = [];
    let last: RehearsedStream | undefined;
    for await (const history of client.histories({ signal: callOptions.signal })) {
      trials.appends.addHistory(history);
      for (const event of history.events) {
        if (isReserved(event.aggregateType)) continue;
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
    trials.appends.finish();
    yield* await this.judgeAll(whole);
  }

  private begin({ customerId, aggregateType }: RecordedEvent): RehearsedStream {
    const aggregate = this.options.model.aggregates.find(({ type }) => type === aggregateType);
    return aggregate === undefined
      ? new GoneStream(customerId, aggregateType)
      : new StreamRehearsal(customerId, aggregate, this.options.trials);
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
        // Any customer id will do: a node refuses an unknown aggregate before the lookup.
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
    // The stream was removed in the meantime.
    if (now !== undefined && !('failure' in now) && now.status !== 'found') return undefined;
    tally.states++;
    const { failedEvents, failedCount } = stream;
    const changed = { customerId, aggregate, revision, failedEvents, failedCount };
    if (then === undefined) {
      tally.failing++;
      this.options.trials.masks.addFailure(stream.aggregate);
      return { ...changed, differences: [], differenceCount: 0 };
    }
    if (now === undefined) return undefined;
    if ('failure' in now) {
      tally.different++;
      return { ...changed, differences: [], differenceCount: 0, failsNow: now.failure };
    }
    const { shown, count } = stateDifferences(now.state, then.state);
    if (count === 0) return undefined;
    tally.changed.add(aggregate);
    tally.fields.add(aggregate, now.state, then.state);
    this.options.trials.masks.compareStates(stream.aggregate, now.state, then.state);
    tally.different++;
    if (stream.aggregate.retain !== undefined && now.stateVersion === stream.aggregate.stateVersion)
      tally.sameStateVersion.set(aggregate, authorStateVersion(now));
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
      // Unless the state was found, ask again with the default consistency: a lagging replica may lack the events.
      if (found?.status === 'found') return found;
      return await client.get(stream.customerId, options);
    } catch (thrown) {
      if (hasCode(thrown, 'FOLD_FAILED') || hasCode(thrown, 'MODEL_OUTDATED'))
        return { failure: RingfoldError.from(thrown).message };
      // The stream was removed in the meantime, and has started again.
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

/** Spreads work evenly, so that the nodes are free for other clients in between. */
class Pace {
  private readonly perSecond: number;
  private nextAtMs = 0;

  constructor(perSecond: number) {
    this.perSecond = perSecond;
  }

  /** Waits until `count` events' worth of time has passed since the last call. Lost time is not made up. */
  async keep(count: number, signal?: AbortSignal): Promise<void> {
    const nowMs = performance.now();
    this.nextAtMs = Math.max(this.nextAtMs + (count / this.perSecond) * 1000, nowMs);
    // An aborted wait can be ignored, because the next request of a stopped command throws.
    if (this.nextAtMs > nowMs) await setTimeout(this.nextAtMs - nowMs, undefined, { signal }).catch(() => {});
  }
}
