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
  /** The decoded request, from which the log takes the aggregate and the partition if nothing was folded. */
  request: unknown;
  /** The first partition that the request has written to on this node. */
  writtenPartition: number | undefined;
  /** The events of all folds together. */
  foldedEvents = 0;
  slowestFold: TracedFold | undefined;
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

  /** Begins a step of replicating. */
  beginWrite(partition: number, nowMs: number): void {
    this.writtenPartition ??= partition;
    this.begin('replicating', nowMs);
  }

  /** Begins a step of a fold. The steps of one fold must not overlap. */
  beginFold(fold: TracedFold): void {
    this.begin('folding');
    fold.beganAtMs = this.#countedUntilMs;
    this.slowestFold ??= fold;
  }

  endFold(fold: TracedFold, eventCount: number): void {
    this.end('folding');
    this.foldedEvents += eventCount;
    fold.durationMs += this.#countedUntilMs - fold.beganAtMs;
    if (fold.durationMs > this.slowestFold!.durationMs) this.slowestFold = fold;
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

/** One fold of a request. It holds no state and no customer id, because the trace may outlive it. */
export class TracedFold {
  readonly aggregate: string;
  /** Undefined if the fold does not know it, or spans several. */
  readonly partition: number | undefined;
  durationMs = 0;
  beganAtMs = 0;

  constructor(aggregate: string, partition?: number) {
    this.aggregate = aggregate;
    this.partition = partition;
  }
}

/** Traces a whole fold as one step, including its pauses. */
export async function traceFold<Result>(
  trace: RequestTrace | undefined,
  aggregate: string,
  work: () => Promise<Result>,
  eventCount: () => number,
): Promise<Result> {
  const fold = new TracedFold(aggregate);
  trace?.beginFold(fold);
  try {
    return await work();
  } finally {
    trace?.endFold(fold, eventCount());
  }
}
