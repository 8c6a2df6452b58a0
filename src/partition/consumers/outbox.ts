import type { WriteRequest } from '../../core/customer-store.js';
import { type ErrorCode, RingfoldError } from '../../core/errors.js';
import { asBuffer } from '../../lib/bytes.js';
import { idOf, type StreamName } from './consumed-streams.js';
import type { ConsumptionOptions } from './consumption-options.js';
import type { FailedEvents, HeldFailure } from './failed-events.js';
import type { Ledger } from './ledger.js';
import { originOfWrites, withoutFirstWrite, withParkedWrite } from './stream-progress.js';

const RETRY_MS_MIN = 50;
const RETRY_MS_MAX = 5_000;

/** What no further attempt would change; everything else is the trouble of a node. */
const REFUSALS: ReadonlySet<ErrorCode> = new Set([
  ...(['INVALID_ARGUMENT', 'REQUEST_TOO_LARGE', 'UNKNOWN_AGGREGATE', 'UNKNOWN_EVENT'] as const),
  ...(['INVALID_EVENT', 'REVISION_CONFLICT', 'STAGE_FAILED'] as const),
]);

export interface OutboxOptions extends Pick<ConsumptionOptions, 'write' | 'clock' | 'holds'> {
  ledger: Ledger;
  troubles: FailedEvents;
  /** @throws why the partition is not served any more */
  checkServing: () => void;
}

/** Carries out the writes that events have led to, each stream's in their order. */
export class Outbox {
  private readonly options: OutboxOptions;
  private readonly underWay = new Map<string, Promise<void>>();

  constructor(options: OutboxOptions) {
    this.options = options;
  }

  /** Resolves when each write of the stream is done or parked. They must be durable. */
  flush(name: StreamName): Promise<void> {
    const id = idOf(name);
    const flushed = this.underWay.get(id) ?? this.sendAll(name).finally(() => this.underWay.delete(id));
    this.underWay.set(id, flushed);
    return flushed;
  }

  private async sendAll(name: StreamName): Promise<void> {
    for (;;) {
      const [first] = this.options.ledger.get(name).writes;
      if (first === undefined) return;
      await this.send(name, first);
    }
  }

  private async send(name: StreamName, write: WriteRequest): Promise<void> {
    const { ledger, troubles, clock, holds, checkServing } = this.options;
    let isSkipped = false;
    let failure: HeldFailure | undefined;
    for (let attempts = 1; ; attempts++) {
      // A write that began now could be in a backup without the event that has led to it.
      while (holds.released !== undefined) await holds.released;
      checkServing();
      const error: RingfoldError | undefined = isSkipped
        ? undefined
        : await this.attemptAfter(failure, write);
      // Nothing may be awaited between this and the change of the row.
      while (holds.released !== undefined) await holds.released;
      checkServing();
      const stream = ledger.get(name);
      const [first] = stream.writes;
      // The customer was removed meanwhile.
      if (first === undefined || !asBuffer(first.appendId).equals(write.appendId)) return;
      if (error === undefined) return void ledger.change(name, withoutFirstWrite(stream));
      const message: string = `what it led to was refused: ${error.message}`;
      const parked =
        REFUSALS.has(error.code) && ledger.tracked.hasRoomFor(name) && withParkedWrite(stream, message);
      if (parked) return void ledger.change(name, parked);
      const delayMs = Math.min(RETRY_MS_MIN * 2 ** (attempts - 1), RETRY_MS_MAX);
      // A stage may throw for one event every time, and then only an operator can end the waiting.
      if (error.retryable && error.code !== 'STAGE_UNAVAILABLE') {
        failure = undefined;
        await new Promise<void>((resolve) => clock.schedule(delayMs, resolve));
      } else {
        const { revision, timer } = originOfWrites(stream);
        failure = { ...name, revision, timer: timer?.name ?? '', attempts, message };
        isSkipped = (await troubles.hold(failure, delayMs)) === 'skip';
      }
    }
  }

  private attemptAfter(
    failure: HeldFailure | undefined,
    write: WriteRequest,
  ): Promise<RingfoldError | undefined> {
    const attempt = this.attempt(write);
    return failure === undefined ? attempt : this.options.troubles.holdDuring(failure, attempt);
  }

  private async attempt(write: WriteRequest): Promise<RingfoldError | undefined> {
    try {
      await this.options.write(write);
      return undefined;
    } catch (thrown) {
      const error = RingfoldError.from(thrown);
      // It was done by an attempt that decided something else.
      return error.code === 'APPEND_ID_REUSED' ? undefined : error;
    }
  }
}
