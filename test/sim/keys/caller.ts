import { RingfoldError } from '../../../src/core/errors.js';
import { latin1Text, NO_BYTES, utf8Bytes } from '../../../src/lib/binary/bytes.js';
import type { Prng } from '../../../src/lib/numbers/prng.js';
import { CallPort } from '../call-port.js';
import { checkClientError } from '../checkers/client-errors.js';
import { checkKeyTaken } from '../checkers/unique-keys.js';
import { Violation } from '../checkers/violation.js';
import { exponential } from '../exponential.js';
import { idBytes } from '../ringfold-requests.js';
import type { KeyEvent } from './holders.js';
import type { IndexName } from './model.js';
import type { KeyWrite, Surroundings } from './surroundings.js';

const RETRY_MS = 30;
const LEAVE_AFTER_MS_MEAN = 0.5;

export interface Habits {
  /** Each attempt draws one of them. */
  readonly timeoutsMs: readonly number[];
  /** The chance that it cancels an attempt just after the owner has offered the entry. */
  readonly leaveProbability: number;
  /** The chance that it repeats an attempt that got no answer. */
  readonly retryProbability: number;
  /** It repeats no attempt after this time. */
  readonly patienceMs: number;
}

export type WriteEnd = 'stored' | 'refused' | 'unknown';

/** Sends writes and removals, and checks each answer. It can make several calls at a time. */
export class Caller {
  lastError: RingfoldError | undefined;
  readonly #surroundings: Surroundings;
  readonly #random: Prng;
  readonly #habits: Habits;
  readonly #port: CallPort;

  constructor(name: string, surroundings: Surroundings, random: Prng, habits: Habits) {
    this.#surroundings = surroundings;
    this.#random = random;
    this.#habits = habits;
    this.#port = new CallPort(name, surroundings, random, habits.timeoutsMs);
  }

  /** All attempts have the same append id. */
  write(customerId: string, events: readonly KeyEvent[]): Promise<WriteEnd> {
    const { writes } = this.#surroundings;
    const appendId = idBytes(`key-write-${writes.size + 1}`);
    const write: KeyWrite = { customerId, events, offeredCount: 0 };
    writes.set(latin1Text(appendId), write);
    const streams = [...Map.groupBy(events, ({ index }) => index)].map(([aggregateType, own]) => ({
      aggregateType,
      expected: { kind: 'any' } as const,
      events: own.map(({ type, key }) => ({
        type,
        data: utf8Bytes(JSON.stringify({ key })),
        metadata: NO_BYTES,
      })),
    }));
    const send =
      streams.length === 1 && this.#random.chance(0.7)
        ? (signal: AbortSignal) => this.#port.call('append', { customerId, appendId, ...streams[0]! }, signal)
        : (signal: AbortSignal) =>
            this.#port.call('write', { customerId, appendId, streams, values: [] }, signal);
    return this.#patiently(() => this.#attempt(write, send));
  }

  /** @param aggregateType undefined removes the whole customer */
  remove(customerId: string, aggregateType?: IndexName): Promise<WriteEnd> {
    return this.#patiently(async () => {
      await this.#port.call('remove', { customerId, aggregateType });
      return 'stored';
    });
  }

  async #attempt(write: KeyWrite, send: (signal: AbortSignal) => Promise<unknown>): Promise<WriteEnd> {
    const { network, holders, counts } = this.#surroundings;
    const { time } = network;
    const beganAtMs = time.nowMs;
    if (write.storedAtMs !== undefined) counts['retry of a stored write']++;
    const leaving = new AbortController();
    write.onOffered = this.#random.chance(this.#habits.leaveProbability)
      ? () => time.schedule(exponential(this.#random, LEAVE_AFTER_MS_MEAN), () => leaving.abort())
      : undefined;
    try {
      await send(leaving.signal);
    } catch (thrown) {
      if (!(thrown instanceof RingfoldError)) throw thrown;
      if (thrown.code === 'KEY_TAKEN') {
        const { fromMs } = checkKeyTaken(holders, write, thrown, beganAtMs);
        counts.KEY_TAKEN++;
        if (fromMs > beganAtMs) counts['KEY_TAKEN for a key that was taken during the call']++;
        return 'refused';
      }
      // This answers the retry of a write that was removed meanwhile.
      if (thrown.code === 'CUSTOMER_REMOVED' && write.storedAtMs !== undefined) return 'stored';
      const hasLeft = thrown.code === 'CANCELLED' || thrown.code === 'DEADLINE_EXCEEDED';
      if (hasLeft && write.offeredCount > 0) counts['caller who left an offered entry']++;
      throw thrown;
    }
    if (write.storedAtMs !== undefined) return 'stored';
    throw new Violation(
      'appends-kept',
      `no replica has applied an acknowledged write of ${write.customerId}`,
    );
  }

  async #patiently(attempt: () => Promise<WriteEnd>): Promise<WriteEnd> {
    const { time } = this.#surroundings.network;
    const untilMs = time.nowMs + this.#habits.patienceMs;
    for (;;) {
      try {
        return await attempt();
      } catch (thrown) {
        this.lastError = checkClientError(thrown, this.#port.name, this.#surroundings);
      }
      if (time.nowMs >= untilMs || !this.#random.chance(this.#habits.retryProbability)) return 'unknown';
      await time.sleep(exponential(this.#random, RETRY_MS));
    }
  }
}
