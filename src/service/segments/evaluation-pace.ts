import { Semaphore } from '../../lib/async/semaphore.js';
import { Queue } from '../../lib/collections/queue.js';
import type { Clock } from '../../ports/clock.js';

/** Evaluations wait for the disk and for other nodes, so a node runs many at once. */
const AT_ONCE_MAX = 64;
/** Evaluations started per turn of the event loop. They delay lookups and appends by about a millisecond. */
const STARTS_PER_TURN = 4;

/** Shares a node's time between the evaluations of all its partitions and its other work. */
export class EvaluationPace {
  private readonly clock: Clock;
  private readonly permits = new Semaphore(AT_ONCE_MAX);
  private readonly starting = new Queue<() => void>();

  constructor(clock: Clock) {
    this.clock = clock;
  }

  run<Result>(evaluation: () => Promise<Result>): Promise<Result> {
    return this.permits.run(async () => {
      await new Promise<void>((start) => {
        this.starting.push(start);
        if (this.starting.size === 1) this.clock.defer(this.startSome);
      });
      return await evaluation();
    });
  }

  private readonly startSome = (): void => {
    for (let count = 0; count < STARTS_PER_TURN; count++) this.starting.shift()?.();
    if (this.starting.size > 0) this.clock.defer(this.startSome);
  };
}
