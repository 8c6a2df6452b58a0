import type { Clock } from '../ports/clock.js';
import { TimeSlice } from '../ports/time-slice.js';

const GATHERING_MS_MIN = 5;
/** Gathering may take this many times as long as the last commit, so that a slow sync still serves many appends. */
const COMMITS_PER_GATHERING = 4;
/** Publishing a batch cannot yield, so even a very slow disk must not make batches grow without end. */
const GATHERING_MS_MAX = 200;
/** Background writes fill a batch without a yield. After this time, the others wait for the next batch. */
export const FILLING_MS_MAX = 3;

/** The time in which entries are applied for one batch. It may span several turns of the event loop. */
export class BatchGathering {
  readonly slice: TimeSlice;
  readonly #clock: Clock;
  readonly #endsAtMs: number;

  constructor(clock: Clock, lastCommitMs: number) {
    const durationMs = Math.max(GATHERING_MS_MIN, COMMITS_PER_GATHERING * lastCommitMs);
    this.slice = new TimeSlice(clock, 'apply');
    this.#clock = clock;
    this.#endsAtMs = clock.monotonicMs() + Math.min(durationMs, GATHERING_MS_MAX);
  }

  /** Whether the batch should be written now, although entries still wait. */
  get hasEnded(): boolean {
    return this.#clock.monotonicMs() >= this.#endsAtMs;
  }
}
