import { setImmediate as nextTurn, setTimeout as pause } from 'node:timers/promises';
import type { Clock } from '../../src/ports/clock.js';
import { SimClock, SimTime } from '../sim/sim-clock.js';

const STEP_MS = 1;
/** What a turn of the event loop takes. If it took nothing, callers that never rest would keep all timers from firing. */
const TURN_MS = 0.25;

class TurnTakingClock extends SimClock {
  override defer(task: () => void): void {
    this.schedule(TURN_MS, task);
  }
}

/**
 * The simulator's time, which passes by itself while a test awaits something. It jumps to the next timer as soon as
 * nothing else can run. So a test takes the same course on every machine, however busy that is.
 */
export class RunningTime {
  readonly #time = new SimTime();
  readonly clock: Clock;
  readonly #running: Promise<void>;
  #isStopped = false;

  /**
   * @param hasRealIo The test uses files or sockets, whose work the simulator cannot see. Time then passes no faster
   * than real time, and does not catch up after the process was stalled.
   */
  constructor(hasRealIo: boolean, skewMs = 0) {
    this.clock = new TurnTakingClock(this.#time, { skewMs });
    this.#running = this.#run(hasRealIo);
  }

  /** The timers and deferred tasks that are still to run. */
  get timerCount(): number {
    return this.#time.pendingCount;
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    await this.#running;
  }

  async #run(hasRealIo: boolean): Promise<void> {
    const time = this.#time;
    for (;;) {
      await (hasRealIo ? pause(STEP_MS) : nextTurn());
      if (this.#isStopped) return;
      if (hasRealIo) await time.run(time.nowMs + STEP_MS);
      else await time.run(Number.POSITIVE_INFINITY, () => this.#isStopped || time.pendingCount === 0);
    }
  }
}
