import type { Cancel, Clock } from '../ports/clock.js';

/**
 * A shorter round is not divided into turns. Its jobs wait in order to share a batch, and have little to do each time.
 */
export const DIVIDED_ROUND_MS_MIN = 500;
/** The time between two turns. Each turn wakes an idle node, and may cost a sync. */
export const TURN_MS = 25;
/** The turns of a longer round lie within this time before its end. */
export const TURNS_SPAN_MS_MAX = 1000;
/** Its multiples spread evenly, also if a node leads only every second or fourth partition. */
const GOLDEN_RATIO = (1 + Math.sqrt(5)) / 2;

interface Turn {
  /** When the turn comes next, or came last, on the monotonic clock. */
  dueAtMs: number;
  waiting: { readonly begun: Promise<void>; readonly cancel: Cancel } | undefined;
}

/**
 * Times the periodic work of a node's partitions. If all of them began together, calls would queue behind the sum of
 * their work. So a round is divided into turns, and each partition has a fixed one. The jobs of a turn share a timer.
 */
export class Rounds {
  readonly #clock: Clock;
  readonly #beganAtMs: number;
  /** By the round's interval and the turn's lead. */
  readonly #turns = new Map<string, Turn>();

  constructor(clock: Clock) {
    this.#clock = clock;
    this.#beganAtMs = clock.monotonicMs();
  }

  /** Resolves at the partition's next turn, which comes within `intervalMs`. */
  next(intervalMs: number, partition: number): Promise<void> {
    const leadMs = leadMsOf(intervalMs, partition);
    const turn = this.#turns.getOrInsertComputed(`${intervalMs} ${leadMs}`, () => ({
      dueAtMs: this.#beganAtMs - leadMs,
      waiting: undefined,
    }));
    if (turn.waiting !== undefined) return turn.waiting.begun;
    const delayMs = intervalMs < DIVIDED_ROUND_MS_MIN ? intervalMs : this.#advance(turn, intervalMs);
    const { promise: begun, resolve } = Promise.withResolvers<void>();
    const cancel = this.#clock.schedule(delayMs, () => {
      turn.waiting = undefined;
      resolve();
    });
    turn.waiting = { begun, cancel };
    return begun;
  }

  cancel(): void {
    for (const { waiting } of this.#turns.values()) waiting?.cancel();
    this.#turns.clear();
  }

  /**
   * Moves the turn on by whole intervals, and returns the time until then. Counting from now instead would join for good
   * all turns that one pause of the process has delayed.
   */
  #advance(turn: Turn, intervalMs: number): number {
    const nowMs = this.#clock.monotonicMs();
    // A timer can run a little early, which must not repeat its turn.
    const missedCount = Math.max(0, Math.floor((nowMs - turn.dueAtMs) / intervalMs));
    turn.dueAtMs += (missedCount + 1) * intervalMs;
    return Math.min(intervalMs, Math.ceil(turn.dueAtMs - nowMs));
  }
}

/** Returns how long before the end of each round the partition has its turn. */
function leadMsOf(intervalMs: number, partition: number): number {
  if (intervalMs < DIVIDED_ROUND_MS_MIN) return 0;
  const turnCount = Math.floor(Math.min(intervalMs, TURNS_SPAN_MS_MAX) / TURN_MS);
  return TURN_MS * Math.floor(((partition * GOLDEN_RATIO) % 1) * turnCount);
}
