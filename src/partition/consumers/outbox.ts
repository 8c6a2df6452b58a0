import type { WriteRequest } from '../../core/customer-store.js';
import { type ErrorCode, RingfoldError } from '../../core/errors.js';
import { isConstraintError } from '../../core/model/constraints.js';
import { withoutKey } from '../../core/model/key-errors.js';
import { isRuleError, withoutRuleReason } from '../../core/model/rule-errors.js';
import type { RefusalCause } from '../../core/stream/consumer-stream-state.js';
import { asBuffer } from '../../lib/binary/bytes.js';
import type { Attempts } from '../job-failures.js';
import { writeWithoutRedacted } from './causes.js';
import type { ConsumerContext } from './consumer-context.js';
import type { FailedEvents, HeldFailure } from './failed-events.js';
import type { ProgressTracker } from './progress-tracker.js';
import { afterRefusal, refusalModeOf, voidWrite } from './refusals.js';
import { originOfWrites, refusalMessage, withoutFirstWrite } from './stream-progress.js';
import type { StreamName } from './stream-reads.js';
import { idOf } from './stream-reads.js';

const RETRY_MS_MIN = 50;
const RETRY_MS_MAX = 5_000;
/** Attempts at a write whose rule allows it again by the time that its reason is looked up. */
const OVERTAKEN_ATTEMPTS_MAX = 3;

/** Another attempt would get these errors again, as it would a constraint's. Any other error is a node's fault. */
const REFUSALS: ReadonlySet<ErrorCode> = new Set([
  ...(['INVALID_ARGUMENT', 'REQUEST_TOO_LARGE', 'UNKNOWN_AGGREGATE', 'UNKNOWN_EVENT'] as const),
  ...(['INVALID_EVENT', 'REVISION_CONFLICT', 'STAGE_FAILED'] as const),
]);

/** Further refusals, if the program handles them. A used append id may be one that was voided. */
const HANDLED_REFUSALS: ReadonlySet<ErrorCode> = new Set(['CUSTOMER_REMOVED', 'APPEND_ID_REUSED']);

const VOIDED_MESSAGE = 'the write was refused when its event was first handled, and can only go to onRefused';

interface FailedAttempt {
  readonly error: RingfoldError;
  readonly isRefusal: boolean;
  /** Set for a refusal, if the cluster can store it. */
  readonly cause?: RefusalCause;
}

/** Carries out the writes that handlers have returned, in order for each stream. */
export class Outbox {
  private readonly context: ConsumerContext;
  private readonly progress: ProgressTracker;
  private readonly failures: FailedEvents;
  private readonly underWay = new Map<string, Promise<void>>();

  constructor(context: ConsumerContext, progress: ProgressTracker, failures: FailedEvents) {
    this.context = context;
    this.progress = progress;
    this.failures = failures;
  }

  /**
   * Resolves when each write of the stream is done or refused. The row that lists the writes must already be durable.
   */
  flush(name: StreamName): Promise<void> {
    const id = idOf(name);
    const flushed =
      this.underWay.get(id) ??
      this.progress.held.during(name, () => this.sendAll(name)).finally(() => this.underWay.delete(id));
    this.underWay.set(id, flushed);
    return flushed;
  }

  private async sendAll(name: StreamName): Promise<void> {
    for (;;) {
      const [first] = this.progress.get(name).writes;
      if (first === undefined) return;
      const retries = this.context.scope.attempts();
      try {
        await this.send(name, first, retries);
      } finally {
        retries.end();
      }
    }
  }

  private async send(name: StreamName, write: WriteRequest, retries: Attempts): Promise<void> {
    const { progress, failures } = this;
    const { scope, holds, pacer, consumer } = this.context;
    let isSkipped = false;
    let failure: HeldFailure | undefined;
    for (let attempts = 1; ; attempts++) {
      // Wait while a backup holds the outboxes. A write that began now could be in a backup without the event that
      // caused it.
      while (holds.released !== undefined) await holds.released;
      pacer.check();
      const failed: FailedAttempt | undefined = isSkipped
        ? undefined
        : await this.attemptAfter(failure, name, write);
      // The row must not change during a backup's hold, so nothing may be awaited between this loop and the change.
      while (holds.released !== undefined) await holds.released;
      pacer.check();
      const stream = progress.get(name);
      const [first] = stream.writes;
      // The customer was removed meanwhile.
      if (first === undefined || !asBuffer(first.appendId).equals(write.appendId)) return;
      if (failed === undefined) return progress.change(name, withoutFirstWrite(stream));
      const { error, isRefusal, cause } = failed;
      const isOvertaken = isRuleError(error) && cause !== undefined && cause.stateRevision === undefined;
      if (isOvertaken && attempts < OVERTAKEN_ATTEMPTS_MAX) continue;
      // Leave out a rule's reason, which may quote the target customer's state. The message is stored with this stream,
      // so it would outlast that customer's removal.
      const message: string = refusalMessage(withoutRuleReason(error));
      const refused =
        isRefusal &&
        progress.tracked.hasRoomFor(name) &&
        afterRefusal(stream, consumer.demand, message, cause);
      if (refused) return progress.change(name, refused);
      const delayMs = Math.min(RETRY_MS_MIN * 2 ** (attempts - 1), RETRY_MS_MAX);
      // Retry temporary errors quietly, except those of a stage. A stage may always throw for one event, so an operator
      // must be able to skip the write.
      if (error.retryable && error.code !== 'STAGE_UNAVAILABLE') {
        failure = undefined;
        retries.fail(error);
        await scope.sleep(delayMs);
      } else {
        // Stop reporting the attempts as a stalled job. From now on, the failure shows as an event that blocks the
        // consumer.
        retries.end();
        const { revision, timer } = originOfWrites(stream);
        failure = { ...name, revision, timer: timer?.name ?? '', attempts, message };
        isSkipped = (await failures.hold(failure, delayMs)) === 'skip';
      }
    }
  }

  private attemptAfter(
    failure: HeldFailure | undefined,
    name: StreamName,
    write: WriteRequest,
  ): Promise<FailedAttempt | undefined> {
    const attempt = this.attempt(name, write);
    return failure === undefined ? attempt : this.failures.holdDuring(failure, attempt);
  }

  private async attempt(name: StreamName, write: WriteRequest): Promise<FailedAttempt | undefined> {
    try {
      await this.context.consumer.write(writeWithoutRedacted(write, this.context.scope, name));
      return undefined;
    } catch (thrown) {
      // The error is stored with this stream, where no removal of the key's holder would find it.
      return await this.judge(name, write, withoutKey(RingfoldError.from(thrown))).catch((failure) => ({
        error: RingfoldError.from(failure),
        isRefusal: false,
      }));
    }
  }

  private async judge(
    name: StreamName,
    write: WriteRequest,
    answer: RingfoldError,
  ): Promise<FailedAttempt | undefined> {
    const { consumer } = this.context;
    const mode = refusalModeOf(this.progress.get(name), consumer.demand);
    const isHandled = mode === 'handle';
    // A filter stage also leaves an id without events, and a repeat differs from the first write if that had no cause.
    // The id is used already, so voiding it changes nothing, and tells the two apart.
    const isVoided = mode !== undefined && hasNoEvents(write, answer) && (await voidWrite(consumer, write));
    const error = isVoided ? new RingfoldError(answer.code, VOIDED_MESSAGE) : answer;
    // An earlier attempt at the same event has written a different result under this id.
    if (error.code === 'APPEND_ID_REUSED' && !isHandled && !isVoided) return undefined;
    const isListed = REFUSALS.has(error.code) || (isHandled && HANDLED_REFUSALS.has(error.code));
    const isRefusal = isVoided || isListed || isConstraintError(error);
    if (!isRefusal) return { error, isRefusal };
    return { error, isRefusal, cause: await consumer.reasons.causeOf(write, error) };
  }
}

/** Whether the target has used up the write's append id without storing an event. An event that is handled again meets this. */
function hasNoEvents({ streams }: WriteRequest, { code, details }: RingfoldError): boolean {
  return code === 'APPEND_ID_REUSED' && streams.length > 0 && details.firstRevision === undefined;
}
