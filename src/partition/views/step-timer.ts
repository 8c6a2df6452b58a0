import { isBuiltInViewVersion } from '../../core/model/built-in-versions.js';
import type { Model } from '../../core/model/model.js';
import { sameViewIn } from '../../core/model/rollout.js';
import type { Index, Projection } from '../../core/model/view-types.js';
import { type Clock, cpuMsOf } from '../../ports/clock.js';
import type { SlowViews } from './slow-views.js';
import type { ViewProblems } from './view-problems.js';

type View = Index | Projection;

/** A view whose functions take this long in one step is slow. The step ends, and the view leaves the track that it shares. */
const STEP_MS_MAX = 100;
/** A call that takes this long has blocked the node, because the scheduler cannot interrupt it. */
const BLOCKING_MS = 10;
/**
 * CPU time of an index or projection function for one event. Past this limit, `ringfold status` reports the function
 * as slow.
 */
const DERIVE_MS_MAX = 50;
/** Reading the CPU time costs more than most functions, so one reading serves for this long. */
const CPU_READING_MS_MAX = 2;

interface TimerParts {
  readonly model: Model;
  readonly slowViews: SlowViews;
  readonly viewProblems: ViewProblems;
}

/** Measures the author's functions during one step, and records what makes a view slow. */
export class StepTimer {
  /** Some view has used up its time, so the step must end. */
  isOverdue = false;
  readonly #clock: Clock;
  readonly #parts: TimerParts;
  readonly #spentMs = new Map<View, number>();
  #cpuMs = 0;
  #cpuReadAtMs = Number.NEGATIVE_INFINITY;

  constructor(clock: Clock, parts: TimerParts) {
    this.#clock = clock;
    this.#parts = parts;
  }

  /** A call that throws counts too, because an index goes on after it. */
  run<Result>(view: View, derive: () => Result): Result {
    if (isBuiltInViewVersion(view.version)) return derive();
    const beganAtMs = this.#clock.monotonicMs();
    if (beganAtMs - this.#cpuReadAtMs >= CPU_READING_MS_MAX) {
      this.#cpuReadAtMs = beganAtMs;
      this.#cpuMs = cpuMsOf(this.#clock);
    }
    try {
      return derive();
    } finally {
      this.#record(view, this.#clock.monotonicMs() - beganAtMs);
    }
  }

  #record(view: View, elapsedMs: number): void {
    const { model, slowViews, viewProblems } = this.#parts;
    // Confirm a slow call by its CPU time, because the machine may have been busy with something else.
    const usedMs =
      elapsedMs > BLOCKING_MS ? Math.min(elapsedMs, cpuMsOf(this.#clock) - this.#cpuMs) : elapsedMs;
    if (usedMs > BLOCKING_MS) slowViews.recordBlocking(view, usedMs);
    if (usedMs > DERIVE_MS_MAX) viewProblems.recordSlow(sameViewIn(model, view) ?? view, usedMs);
    const spentMs = (this.#spentMs.get(view) ?? 0) + usedMs;
    this.#spentMs.set(view, spentMs);
    if (spentMs < STEP_MS_MAX) return;
    this.isOverdue = true;
    slowViews.recordSlowStep(view);
  }
}
