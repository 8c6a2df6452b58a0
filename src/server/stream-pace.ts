import type { Clock } from '../ports/clock.js';
import { answerSizeBytes, FIRST_MESSAGE_BYTES } from './answer-size.js';
import { beforeCoding } from './before-coding.js';
import { type CallMemory, NO_ROOM, SMALL_BYTES } from './memory-budget.js';

/** An unread message costs three times its size: encoded, as the handler made it, and the next one, read ahead. */
const COPIES = 3;
/**
 * After a message that costs less than this, no memory is reserved for the next one. The stream is then near its end or
 * follows live events, and may be idle for long.
 */
const BULK_BYTES_MIN = 256 * 1024;

/** Keeps a stream within the memory budget: it asks the store for more only when there is room. */
export class StreamPace {
  private readonly memory: CallMemory;
  /** The memory to reserve for the next message. With 0, the stream reads on without waiting for memory. */
  private expectedBytes: number;
  private heldBytes = 0;
  #hasBegun = false;
  readonly #canResume: boolean;
  readonly #clock: Clock;

  /** @param canResume whether the caller can go on after a refusal. If not, the stream always waits for memory. */
  constructor(memory: CallMemory, clock: Clock, isBulk: boolean, canResume = true) {
    this.#canResume = canResume;
    this.#clock = clock;
    this.memory = memory;
    this.expectedBytes = isBulk ? FIRST_MESSAGE_BYTES : 0;
  }

  /** @throws as `hold` */
  next<Item>(iterator: AsyncIterator<Item>): Promise<IteratorResult<Item>> {
    const { expectedBytes } = this;
    if (expectedBytes === 0) return iterator.next();
    return this.memory.build(() => iterator.next(), expectedBytes, this.#hasBegun && this.#canResume);
  }

  /**
   * Charges a message to the budget. If it returns a promise, wait for that before sending the message.
   * @throws RESOURCE_EXHAUSTED; the caller resumes after the last message that it has
   */
  hold(message: unknown): Promise<void> | undefined {
    const messageBytes = answerSizeBytes(message);
    // A message that has waited for room is checked against the larger budget for small messages, since it may be
    // larger than expected.
    if (!this.memory.connection.hasRoom(this.expectedBytes === 0 ? messageBytes : SMALL_BYTES)) throw NO_ROOM;
    this.#hasBegun = true;
    this.heldBytes = COPIES * messageBytes;
    this.expectedBytes = this.heldBytes < BULK_BYTES_MIN ? 0 : this.heldBytes;
    this.memory.addPending(this.heldBytes);
    return beforeCoding(this.#clock, messageBytes);
  }

  /** Frees the message's memory. Call it when the transport has taken the message. */
  release(): void {
    this.memory.addPending(-this.heldBytes);
    this.heldBytes = 0;
  }
}

/**
 * Yields the items within the memory budget. Ask for the next item only when the transport has taken the one before.
 */
export async function* paced<Item>(
  items: AsyncIterable<Item>,
  memory: CallMemory,
  clock: Clock,
): AsyncIterable<Item> {
  const pace = new StreamPace(memory, clock, true);
  const iterator = items[Symbol.asyncIterator]();
  try {
    for (let next = await pace.next(iterator); !next.done; next = await pace.next(iterator)) {
      await pace.hold(next.value);
      yield next.value;
      pace.release();
    }
  } finally {
    await iterator.return?.();
  }
}
