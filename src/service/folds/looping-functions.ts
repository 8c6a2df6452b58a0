import { type LoopingFunction, loopingFunctionText } from '../../core/fold-problems.js';
import { GuardedDefinitions } from '../../core/model/guard-definitions.js';
import type { LoopGuard } from '../../core/model/loop-guard.js';
import type { Model } from '../../core/model/model.js';
import type { Clock } from '../../ports/clock.js';
import type { Logger } from '../../ports/logger.js';

/** Looping functions that a node logs and lists for `status`. Further ones only fail with their errors. */
const LISTED_MAX = 20;
/** Time for which `status` names a function after its last failure. */
const LISTED_MS = 3_600_000;

/** The functions of the model that this node has stopped. */
export class LoopingFunctions {
  readonly #clock: Clock;
  readonly #logger: Logger;
  readonly #listed = new Map<string, { loop: LoopingFunction; untilMs: number }>();

  constructor(clock: Clock, logger: Logger) {
    this.#clock = clock;
    this.#logger = logger;
  }

  get status(): LoopingFunction[] {
    this.#dropExpired();
    return [...this.#listed.values()].map(({ loop }) => loop);
  }

  /** Returns the model with functions that the guard stops, and that report it here. */
  guard(model: Model, guard: LoopGuard | undefined): Model {
    if (guard === undefined) return model;
    return new GuardedDefinitions(guard, (loop) => this.#record(loop)).model(model);
  }

  #record(loop: LoopingFunction): void {
    this.#dropExpired();
    const text = loopingFunctionText(loop);
    if (!this.#listed.has(text)) {
      if (this.#listed.size === LISTED_MAX) return;
      this.#logger.warn({}, text);
    }
    this.#listed.set(text, { loop, untilMs: this.#clock.monotonicMs() + LISTED_MS });
  }

  #dropExpired(): void {
    const nowMs = this.#clock.monotonicMs();
    for (const [text, { untilMs }] of this.#listed) if (untilMs <= nowMs) this.#listed.delete(text);
  }
}
