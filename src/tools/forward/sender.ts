import { RingfoldError } from '../../core/errors.js';
import { BackOff, type Permit } from './back-off.js';
import type { ForwardLog } from './forward-log.js';
import type { Message } from './messages.js';
import type { Answer, Receiver } from './receiver.js';
import type { SharedState } from './shared-state.js';

type Compose = () => Promise<Message | undefined>;

/** Sends messages at the pace that the receiver allows. */
export class Sender {
  readonly #receiver: Receiver;
  readonly #shared: SharedState;
  readonly #log: ForwardLog;
  readonly #stop: AbortController;
  readonly #backOff: BackOff;
  readonly #attempts = new Set<Promise<unknown>>();
  #lastFailedId: string | undefined;
  #acceptedCount = 0;

  /** @param stop the sender aborts it when the receiver is gone or redirects */
  constructor(receiver: Receiver, shared: SharedState, log: ForwardLog, stop: AbortController) {
    this.#receiver = receiver;
    this.#shared = shared;
    this.#log = log;
    this.#stop = stop;
    this.#backOff = new BackOff(stop.signal);
  }

  get acceptedCount(): number {
    return this.#acceptedCount;
  }

  /**
   * Waits out all pauses, and calls `compose` anew after each. Returns undefined if that gives no message.
   * @throws the cluster's error, or the reason for stopping
   */
  async send(compose: Compose): Promise<Answer | undefined> {
    for (;;) {
      const permit = await this.#backOff.acquire();
      const attempt = this.#attempt(permit, compose);
      this.#attempts.add(attempt);
      try {
        const outcome = await attempt;
        if (outcome !== 'later') return outcome;
      } finally {
        this.#attempts.delete(attempt);
        this.#backOff.release(permit);
      }
    }
  }

  /** Resolves when no message that was composed before this call is still on its way. */
  async drain(): Promise<void> {
    await Promise.allSettled(this.#attempts);
  }

  async #attempt(permit: Permit, compose: Compose): Promise<Answer | 'later' | undefined> {
    // Calls that start together travel to the node in one message.
    const [message, pausedUntilMs] = await Promise.all([compose(), this.#shared.pausedUntilMs()]);
    if (message === undefined) return undefined;
    this.#pauseUntil(pausedUntilMs);
    if (!this.#backOff.isValid(permit)) return 'later';
    const answer = await this.#receiver.post(message);
    if (answer.kind === 'wrong-url') {
      this.#stop.abort(
        new RingfoldError(
          'INVALID_ARGUMENT',
          `${answer.text}. The messages wait until you start again with a working --url`,
        ),
      );
      return 'later';
    }
    if (answer.kind === 'accepted') {
      this.#acceptedCount++;
      this.#backOff.succeed(permit);
      return answer;
    }
    await this.#slowDown(permit, message, answer);
    return answer.kind === 'throttled' ? 'later' : answer;
  }

  async #slowDown(permit: Permit, { id }: Message, { kind, text, retryAfterMs }: Answer): Promise<void> {
    // Do not pause all requests when the same message fails twice in a row: it has its own retry delays.
    if (kind === 'throttled' || id !== this.#lastFailedId) this.#backOff.fail(permit);
    this.#lastFailedId = id;
    if (kind === 'throttled') this.#log.warn('throttle', `${text}; slowing down`);
    if (retryAfterMs === undefined) return;
    const untilMs = Date.now() + retryAfterMs;
    this.#pauseUntil(untilMs);
    await this.#shared.pauseUntil(untilMs);
  }

  #pauseUntil(untilMs: number): void {
    const delayMs = untilMs - Date.now();
    if (delayMs <= 0) return;
    this.#backOff.pause(delayMs);
    this.#log.warn('pause', `the receiver has asked for a pause until ${new Date(untilMs).toISOString()}`);
  }
}
