import type { RecordedEvent } from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import { LIMITS } from '../../core/limits.js';
import type { Aggregate, FoldedEvent } from '../../core/model/aggregate.js';
import { newestState } from '../../core/model/upgrade-state.js';
import { parseJsonBytes } from '../../lib/binary/bytes.js';
import type { MaskTrials } from './mask-trials.js';
import type { ViewTrials } from './view-trials.js';

/** What else is tried with each stored event. */
export interface Trials {
  readonly appends: {
    add(aggregate: Aggregate, state: unknown, stored: RecordedEvent, read: () => FoldedEvent): void;
  };
  readonly masks: MaskTrials;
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
  #state: unknown;
  #hasBegun = false;
  readonly #eventTypes = new Set<string>();
  readonly #trials: Trials | undefined;

  constructor(customerId: string, aggregate: Aggregate, trials?: Trials) {
    this.#trials = trials;
    this.customerId = customerId;
    this.aggregate = aggregate;
    this.#state = aggregate.initial;
  }

  isOf({ customerId, aggregateType }: RecordedEvent): boolean {
    return customerId === this.customerId && aggregateType === this.aggregate.type;
  }

  /** The state after the events that were added. Undefined if one of them has failed. */
  get state(): unknown {
    return this.failedCount === 0 ? this.#state : undefined;
  }

  /** If the stream is truncated, starts from the state that replaced the events before its first one. */
  begin(first: RecordedEvent): void {
    const { stateBefore } = first;
    this.#hasBegun = true;
    if (stateBefore === undefined) return;
    this.#trials?.views.addTruncation(this.aggregate, this.customerId);
    try {
      this.#state = newestState(this.aggregate, parseJsonBytes(stateBefore.state), stateBefore.stateVersion);
    } catch (thrown) {
      this.fail(first.type, this.reasonOf(first, RingfoldError.from(thrown)));
    }
  }

  /** An event that fails is recorded and skipped, so that later events are tried as well. */
  add(event: RecordedEvent): void {
    const { aggregate } = this;
    const read = () => foldedEvent(event);
    this.revision = event.revision;
    this.eventCount++;
    this.#eventTypes.add(event.type);
    if (!this.#hasBegun) this.begin(event);
    try {
      this.#trials?.appends.add(aggregate, this.state, event, read);
      this.#trials?.masks.addEvent(aggregate, event.type, read);
      this.#state = aggregate.fold(this.#state, read());
      if (this.failedCount > 0) return;
      this.#trials?.masks.addState(aggregate, this.#state);
      this.#trials?.views.addEvent(aggregate, read, this.#state);
    } catch (thrown) {
      this.fail(event.type, this.reasonOf(event, RingfoldError.from(thrown)));
    }
  }

  /** The state that a lookup would return. Undefined if it would fail or break its schema: see `failedEvents`. */
  result(): { state: unknown } | undefined {
    if (this.failedCount > 0) return undefined;
    this.#trials?.views.addState(this.aggregate, this.customerId, this.#state, this.#eventTypes);
    const text = JSON.stringify(this.#state);
    const sizeBytes = Buffer.byteLength(text);
    const state = JSON.parse(text);
    const problem =
      sizeBytes > LIMITS.stateBytesMax
        ? `the state has ${sizeBytes} bytes, more than ${LIMITS.stateBytesMax}`
        : this.aggregate.stateMismatch?.(state);
    if (problem === undefined) return { state };
    this.fail('', problem);
    return undefined;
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

export function foldedEvent(event: RecordedEvent): FoldedEvent {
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
