import type { RecordedEvent, StateBefore } from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import { LIMITS } from '../../core/limits.js';
import type { Aggregate, FoldedEvent } from '../../core/model/aggregate.js';
import { newestState } from '../../core/model/upgrade-state.js';
import { parseJsonBytes } from '../../lib/binary/bytes.js';
import type { AppendTrials } from './append-trials.js';
import type { ViewTrials } from './view-trials.js';

/** What else is tried with each stored event. */
export interface Trials {
  readonly appends: AppendTrials;
  readonly views: ViewTrials;
}

/** An event that the new model cannot fold, or does not know. */
export interface FailedEvent {
  revision: number;
  type: string;
  reason: string;
}

/** The most failed events that are listed for one stream. Further failures are only counted. */
const FAILED_EVENTS_MAX = 20;

/** One stream as the new model folds it, event by event. */
export class StreamRehearsal {
  readonly customerId: string;
  readonly aggregate: Aggregate;
  readonly failedEvents: FailedEvent[] = [];
  failedCount = 0;
  eventCount = 0;
  /** The revision of the last event that was added. */
  revision = -1;
  private state: unknown;
  readonly #trials: Trials | undefined;

  constructor(customerId: string, aggregate: Aggregate, trials?: Trials) {
    this.#trials = trials;
    this.customerId = customerId;
    this.aggregate = aggregate;
    this.state = aggregate.initial;
  }

  isOf({ customerId, aggregateType }: RecordedEvent): boolean {
    return customerId === this.customerId && aggregateType === this.aggregate.type;
  }

  /** An event that fails is recorded and skipped, so that later events are tried as well. */
  add(event: RecordedEvent): void {
    this.revision = event.revision;
    this.eventCount++;
    try {
      if (event.stateBefore !== undefined) {
        this.#trials?.views.addTruncation(this.aggregate, this.customerId);
        this.beginWith(event.stateBefore);
      }
      const state = this.failedCount === 0 ? this.state : undefined;
      this.#trials?.appends.add(this.aggregate, state, event, () => foldedEvent(event));
      this.state = this.aggregate.fold(this.state, foldedEvent(event));
      if (this.failedCount === 0)
        this.#trials?.views.addEvent(this.aggregate, () => foldedEvent(event), this.state);
    } catch (thrown) {
      this.fail(event.type, this.reasonOf(event, RingfoldError.from(thrown)));
    }
  }

  /** The state that a lookup would return. Undefined if it would fail; `failedEvents` then says why. */
  result(): { state: unknown } | undefined {
    if (this.failedCount > 0) return undefined;
    this.#trials?.views.addState(this.aggregate, this.customerId, this.state);
    const text = JSON.stringify(this.state);
    const sizeBytes = Buffer.byteLength(text);
    if (sizeBytes <= LIMITS.stateBytesMax) return { state: JSON.parse(text) };
    this.fail('', `the state has ${sizeBytes} bytes, more than ${LIMITS.stateBytesMax}`);
    return undefined;
  }

  /** Starts from the state that replaced the truncated events. */
  private beginWith({ state, stateVersion }: StateBefore): void {
    this.state = newestState(this.aggregate, parseJsonBytes(state), stateVersion);
  }

  private fail(type: string, reason: string): void {
    this.failedCount++;
    if (this.failedEvents.length < FAILED_EVENTS_MAX)
      this.failedEvents.push({ revision: this.revision, type, reason });
  }

  private reasonOf({ type, version }: RecordedEvent, error: RingfoldError): string {
    if (error.details.stateVersion !== undefined) return error.message;
    if (error.code !== 'MODEL_OUTDATED') return String(error.details.reason ?? error.message);
    return this.aggregate.eventTypes.includes(type)
      ? `the model does not know version ${version} of it`
      : 'the model has no such event';
  }
}

function foldedEvent(event: RecordedEvent): FoldedEvent {
  const { type, version, metadata, customerId, revision, occurredAtMs, isTimeGiven, recordedAtMs } = event;
  return {
    type,
    version,
    customerId,
    revision,
    occurredAtMs,
    isTimeGiven,
    recordedAtMs,
    data: parseJsonBytes(event.data),
    metadata: metadata.length === 0 ? {} : parseJsonBytes(metadata),
  };
}
