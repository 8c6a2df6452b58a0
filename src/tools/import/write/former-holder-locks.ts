import { type NumberedAppend, streamOf } from '../imported-append.js';

/**
 * Lets one batch at a time move sales out of a stream. Lanes are chosen by the new buyers, so several batches can take
 * orders from one customer. Each step of a move is a call of its own, and a batch that gets ahead would make the others
 * conflict until they give up.
 */
export class FormerHolderLocks {
  /** By stream: resolves when the last batch that has asked for it ends. */
  readonly #releases = new Map<string, Promise<void>>();

  /**
   * Runs the rounds of one batch. They call `lock` before each send. Only the first call with a move out locks
   * anything, and it queues for all its streams at once, so two batches never wait for each other.
   */
  async during(rounds: (lock: Lock) => Promise<void>): Promise<void> {
    const { promise: released, resolve: release } = Promise.withResolvers<void>();
    const streams = new Set<string>();
    const lock: Lock = async (appends) => {
      if (streams.size > 0) return;
      for (const append of appends) if (append.move === 'out') streams.add(streamOf(append));
      const earlier = Array.from(streams, (stream) => this.#releases.get(stream));
      for (const stream of streams) this.#releases.set(stream, released);
      await Promise.all(earlier);
    };
    try {
      await rounds(lock);
    } finally {
      for (const stream of streams)
        if (this.#releases.get(stream) === released) this.#releases.delete(stream);
      release();
    }
  }
}

/** Resolves when the batch may send these appends. */
export type Lock = (appends: readonly NumberedAppend[]) => Promise<void>;
