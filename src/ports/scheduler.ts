/**
 * Shares the main thread among all long work. Work that has yielded goes on in steps, within one budget for each turn
 * of the event loop. Everything else, such as a lone call or a message of Raft, runs between those turns without
 * asking. Most code uses the scheduler through a `TimeSlice`.
 *
 * Work that does not yield delays every lookup, and can cost a leader its partitions. So every loop over a caller's
 * list, a store's page or a history must yield. It yields by time, because a count of items says little about time. The
 * budget is shared, because separate allowances would add up. A call runs at once for its first millisecond, so short
 * work does not queue behind long work. A burst of new calls starts in steps, because those milliseconds add up.
 *
 * Some work cannot yield: one event's fold, one entry's `apply`, filling and publishing a batch, and parsing or
 * encoding one message. Each has a limit, and the log names the work behind a long turn.
 *
 * The scheduler divides only CPU time. It does not control other waits, such as `Clock.defer`, semaphores, admission,
 * the memory budget and the pauses while the HTTP API loads.
 */

/**
 * A turn's budget is as long as the node's other work has just taken, within these bounds. With a fixed budget, jobs
 * would fall behind the appends of a busy node.
 */
const BUDGET_MS_MIN = 2;
/** Time for long calls and background work in one turn of the event loop. The rest waits for later turns. */
const BUDGET_MS_MAX = 5;
/** Time for starting new calls in one turn of the event loop. Further calls start in steps (`CallStarts`). */
const STARTS_MS_MAX = 15;
/** That time is measured only from every so many calls on, so that a lone call does not pay for it. */
const UNMEASURED_STARTS = 16;
/** Shorter work is not recorded, because it cannot explain a long turn. */
const RECORDED_MS_MIN = 1;

/** What the scheduler needs of an event loop. */
export interface EventLoop {
  /** Measures work. In a simulation, it counts its own calls instead of time, so that runs are repeatable. */
  workMs(): number;
  /** Runs `task` after the I/O that is waiting. */
  defer(task: () => void): void;
  /** Runs `task` in this turn, after all promise callbacks, including any that they add. */
  afterPromises(task: () => void): void;
}

/** One kind of work, such as the job `views`. Its steps run in their order of arrival. */
export interface Lane {
  readonly name: string;
  readonly steps: (() => void)[];
  readonly isBackground: boolean;
  /** The calls that wait for this work. */
  callerCount: number;
  /** The weighted time that the lane has had. The lane with the least goes next. */
  chargedMs: number;
}

/**
 * When both wait, calls and background work get half of the time each. Lanes share their half equally. So a thousand
 * long folds starve neither the commit nor a build.
 *
 * Background work that a call waits for gets half of the background's time. It takes none from the calls, or one client
 * that polls a build would starve the lookups.
 */
export class Scheduler {
  readonly #loop: EventLoop;
  readonly #lanes = new Map<string, Lane>();
  /** The lanes that have steps. */
  readonly #waiting: Lane[] = [];
  /** The lane whose step is running, including that step's promise callbacks. */
  #running: Lane | undefined;
  #isTurnPlanned = false;
  #plannedAtMs = 0;
  #endsAtMs = Number.NEGATIVE_INFINITY;
  #stepBeganAtMs = 0;
  #stepMark = 0;
  #recordedMs = 0;
  /** The charge of the last lane that was chosen. A lane that was idle starts here, and so has saved nothing up. */
  #chargedMsMin = 0;
  #spentMs = new Map<string, number>();
  #startCount = 0;
  #startsEndAtMs = 0;

  constructor(loop: EventLoop) {
    this.#loop = loop;
  }

  workMs(): number {
    return this.#loop.workMs();
  }

  /** When the budget of the running step ends, as `workMs` counts. Outside a step, that is in the past. */
  get endsAtMs(): number {
    return this.#endsAtMs;
  }

  /** Whether any work waits for the main thread. */
  get isBusy(): boolean {
    return this.#waiting.length > 0;
  }

  /** @param name appears in logs and metrics, so it must hold no text that a caller chose */
  lane(name: string, isBackground = false): Lane {
    let lane = this.#lanes.get(name);
    if (lane === undefined) {
      lane = { name, isBackground, steps: [], callerCount: 0, chargedMs: 0 };
      this.#lanes.set(name, lane);
    }
    return lane;
  }

  /** Runs `step` when the lane has its turn, never synchronously. It must not throw. */
  add(lane: Lane, step: () => void): void {
    lane.steps.push(step);
    if (lane.steps.length === 1) {
      lane.chargedMs = Math.max(lane.chargedMs, this.#chargedMsMin);
      this.#waiting.push(lane);
    }
    if (!this.#isTurnPlanned) this.#planTurn(this.workMs());
  }

  /** Counts a new call, and returns whether this turn has time to start it. */
  admitCall(): boolean {
    if (++this.#startCount < UNMEASURED_STARTS) return true;
    if (this.#startCount > UNMEASURED_STARTS) return this.workMs() < this.#startsEndAtMs;
    this.#startsEndAtMs = this.workMs() + STARTS_MS_MAX;
    this.#loop.defer(() => {
      this.#startCount = 0;
    });
    return true;
  }

  /** As `add`, for a call that `admitCall` has held back. */
  addCallStart(step: () => void): void {
    this.add(this.lane('newCall'), step);
  }

  /** Gives the background work of this name a larger share, until `awaited` settles. */
  async forCall<Result>(name: string, awaited: Promise<Result>): Promise<Result> {
    const lane = this.lane(name, true);
    lane.callerCount++;
    try {
      return await awaited;
    } finally {
      lane.callerCount--;
    }
  }

  /** Marks the beginning of some work, for `recordSince`. */
  mark(): number {
    return this.workMs() - this.#recordedMs;
  }

  /** Records that work has held the main thread, so that a long turn can be explained. Nested work counts only once. */
  recordSince(name: string, mark: number): void {
    const durationMs = this.mark() - mark;
    if (durationMs < RECORDED_MS_MIN) return;
    this.#recordedMs += durationMs;
    this.#spentMs.set(name, (this.#spentMs.get(name) ?? 0) + durationMs);
  }

  /** Runs `work` at once, and records the time until it returns. */
  record<Result>(name: string, work: () => Result): Result {
    const mark = this.mark();
    try {
      return work();
    } finally {
      this.recordSince(name, mark);
    }
  }

  /** Returns the recorded time of each kind of work since the last call. */
  takeSpentMs(): ReadonlyMap<string, number> {
    const spentMs = this.#spentMs;
    this.#spentMs = new Map();
    return spentMs;
  }

  #planTurn(nowMs: number): void {
    this.#isTurnPlanned = true;
    this.#plannedAtMs = nowMs;
    this.#loop.defer(this.#beginTurn);
  }

  readonly #beginTurn = (): void => {
    const nowMs = this.workMs();
    this.#endsAtMs = nowMs + Math.min(Math.max(nowMs - this.#plannedAtMs, BUDGET_MS_MIN), BUDGET_MS_MAX);
    this.#beginStep(nowMs);
  };

  #beginStep(nowMs: number): void {
    const lane = this.#waiting.reduce((least, other) => (other.chargedMs < least.chargedMs ? other : least));
    const step = lane.steps.shift()!;
    if (lane.steps.length === 0) this.#waiting.splice(this.#waiting.indexOf(lane), 1);
    this.#running = lane;
    this.#chargedMsMin = lane.chargedMs;
    this.#stepBeganAtMs = nowMs;
    this.#stepMark = nowMs - this.#recordedMs;
    // Most steps only resolve a promise, so their cost shows once its callbacks have run.
    this.#loop.afterPromises(this.#endStep);
    step();
  }

  readonly #endStep = (): void => {
    const nowMs = this.workMs();
    this.#charge(this.#running!, nowMs - this.#stepBeganAtMs);
    if (this.isBusy && nowMs < this.#endsAtMs) {
      this.#beginStep(nowMs);
      return;
    }
    this.#endsAtMs = Number.NEGATIVE_INFINITY;
    this.#isTurnPlanned = false;
    if (this.isBusy) this.#planTurn(nowMs);
  };

  #charge(lane: Lane, durationMs: number): void {
    const group = groupOf(lane);
    let sharingCount = 1;
    let sharesHalf = false;
    for (const other of this.#waiting) {
      if (other !== lane && groupOf(other) === group) sharingCount++;
      sharesHalf ||= lane.isBackground && other.isBackground && groupOf(other) !== group;
    }
    if (sharesHalf) sharingCount *= 2;
    // A step may have met a collection or a pause of the process. Its lane must not be shut out for that long.
    lane.chargedMs += sharingCount * Math.min(durationMs, 2 * BUDGET_MS_MAX);
    if (durationMs >= RECORDED_MS_MIN) this.recordSince(lane.name, this.#stepMark);
  }
}

function groupOf({ isBackground, callerCount }: Lane): 'calls' | 'awaited' | 'background' {
  if (!isBackground) return 'calls';
  return callerCount > 0 ? 'awaited' : 'background';
}
