export type Phase = 'reading' | 'folding' | 'replicating';

/** Whole milliseconds. The four parts add up to `durationMs`. */
export type RequestTimes = Record<`${'duration' | 'waiting' | Phase}Ms`, number>;

/**
 * Divides the time of one request among phases. Steps may overlap, but each moment counts once: as folding if any step
 * folds, else as reading, else as replicating, else as waiting.
 */
export class RequestTrace {
  readonly id: string | undefined;
  readonly startedAtMs: number;
  readonly #clock: { monotonicMs(): number };
  #countedUntilMs: number;
  #readingSteps = 0;
  #foldingSteps = 0;
  #replicatingSteps = 0;
  #readingMs = 0;
  #foldingMs = 0;
  #replicatingMs = 0;

  constructor(clock: { monotonicMs(): number }, id: string | undefined, startedAtMs = clock.monotonicMs()) {
    this.id = id;
    this.startedAtMs = startedAtMs;
    this.#clock = clock;
    this.#countedUntilMs = startedAtMs;
  }

  /** @param nowMs lets many requests share one reading of the clock */
  begin(phase: Phase, nowMs = this.#clock.monotonicMs()): void {
    this.#addSteps(phase, 1, nowMs);
  }

  end(phase: Phase, nowMs = this.#clock.monotonicMs()): void {
    this.#addSteps(phase, -1, nowMs);
  }

  /** Counts a step from now until `work` settles. */
  until(phase: Phase, work: Promise<unknown>): void {
    const end = () => this.end(phase);
    this.begin(phase);
    work.then(end, end);
  }

  /** Returns the times so far. They include unfinished steps, such as a write that has outlasted its deadline. */
  times(): RequestTimes {
    this.#countUntil(this.#clock.monotonicMs());
    const durationMs = Math.ceil(this.#countedUntilMs - this.startedAtMs);
    const readingMs = Math.floor(this.#readingMs);
    const foldingMs = Math.floor(this.#foldingMs);
    const replicatingMs = Math.floor(this.#replicatingMs);
    const waitingMs = durationMs - readingMs - foldingMs - replicatingMs;
    return { durationMs, waitingMs, readingMs, foldingMs, replicatingMs };
  }

  #addSteps(phase: Phase, count: number, nowMs: number): void {
    this.#countUntil(nowMs);
    if (phase === 'folding') this.#foldingSteps += count;
    else if (phase === 'reading') this.#readingSteps += count;
    else this.#replicatingSteps += count;
  }

  #countUntil(nowMs: number): void {
    const elapsedMs = nowMs - this.#countedUntilMs;
    this.#countedUntilMs = nowMs;
    if (this.#foldingSteps > 0) this.#foldingMs += elapsedMs;
    else if (this.#readingSteps > 0) this.#readingMs += elapsedMs;
    else if (this.#replicatingSteps > 0) this.#replicatingMs += elapsedMs;
  }
}
