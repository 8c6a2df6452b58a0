import { createHash } from 'node:crypto';
import type { CallOptions, Client } from '../../client/types.js';
import { RingfoldError } from '../../core/errors.js';
import { CHECKPOINT_VALUE, PAUSE_VALUE, SEGMENT_VALUE, stateCustomerId } from '../../core/forwarder-state.js';
import { refusalBehind } from '../../core/write-outcome.js';

interface Pause {
  /** A digest of the URL, so that a new receiver does not inherit the pause. */
  readonly receiver: string;
  readonly untilMs: number;
}

/**
 * The values that the processes of one forwarder share, and that outlive them. They belong to the customer
 * `ringfold-forward/NAME`. A file would need a volume, and other processes could not see a pause in it.
 */
export class SharedState {
  readonly customerId: string;
  readonly #receiver: string;
  readonly #values: Client['values'];
  readonly #options: CallOptions;
  #pauseLookup: Promise<number> | undefined;

  constructor(client: Client, name: string, url: URL, options: CallOptions) {
    this.customerId = stateCustomerId(name);
    this.#receiver = createHash('sha256').update(url.href).digest('hex').slice(0, 8);
    this.#values = client.values;
    this.#options = options;
  }

  /** Returns the end of the receiver's `Retry-After`, or 0. Concurrent callers share a lookup. */
  pausedUntilMs(): Promise<number> {
    this.#pauseLookup ??= this.#get<Pause>(PAUSE_VALUE)
      .then((pause) => this.#endOf(pause?.value))
      .finally(() => {
        this.#pauseLookup = undefined;
      });
    return this.#pauseLookup;
  }

  /**
   * Stores a pause for all processes, unless a longer one is stored. Like all writes of this class, it ignores the
   * signal that stops the process. If the cluster cannot store the pause, only this process pauses.
   */
  async pauseUntil(untilMs: number): Promise<void> {
    for (;;) {
      const stored = await this.#values.get<Pause>(this.customerId, PAUSE_VALUE);
      const ttlMs = untilMs - Date.now();
      if (ttlMs <= 0 || this.#endOf(stored?.value) >= untilMs) return;
      const expected = stored?.version ?? 'absent';
      if (
        await this.#values
          .put(this.customerId, PAUSE_VALUE, { receiver: this.#receiver, untilMs }, { expected, ttlMs })
          .catch(ignoreConflict)
      )
        return;
    }
  }

  /** Returns the position in the feed of removals. A new forwarder stores `first`. */
  async checkpoint(first: () => Promise<string>): Promise<string> {
    for (;;) {
      const stored = await this.#get<string>(CHECKPOINT_VALUE);
      if (stored !== undefined) return stored.value;
      await this.#values
        .put(this.customerId, CHECKPOINT_VALUE, await first(), { expected: 'absent' })
        .catch(ignoreConflict);
    }
  }

  /** Each process sends every removal, so overwriting a later checkpoint causes only repeats. */
  async saveCheckpoint(checkpoint: string): Promise<void> {
    // Write only if the value exists. A cluster without it may await a restore, which any write would prevent.
    if ((await this.#values.get(this.customerId, CHECKPOINT_VALUE)) === undefined)
      throw new RingfoldError(
        'UNAVAILABLE',
        `the cluster has lost the values of '${this.customerId}'. Restore it, or restart this command`,
      );
    await this.#values.put(this.customerId, CHECKPOINT_VALUE, checkpoint);
  }

  /** Stores the segment's name for the console. Returns false if the account lacks the right. */
  async saveSegment(segment: string): Promise<boolean> {
    try {
      if ((await this.#get<string>(SEGMENT_VALUE))?.value !== segment)
        await this.#values.put(this.customerId, SEGMENT_VALUE, segment);
      return true;
    } catch (thrown) {
      if (RingfoldError.from(thrown).code !== 'PERMISSION_DENIED') throw thrown;
      return false;
    }
  }

  #endOf(pause: Pause | undefined): number {
    return pause?.receiver === this.#receiver ? pause.untilMs : 0;
  }

  #get<Value>(name: string) {
    return this.#values.get<Value>(this.customerId, name, this.#options);
  }
}

function ignoreConflict(thrown: unknown): undefined {
  if (refusalBehind(thrown).code !== 'REVISION_CONFLICT') throw thrown;
}
