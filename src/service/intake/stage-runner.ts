import { RingfoldError } from '../../core/errors.js';
import {
  applyStage,
  type EnrichStage,
  enriched,
  type FilterStage,
  type IncomingEvent,
  type SanitizeStage,
  type Stage,
  stageThrew,
  stageUnavailable,
} from '../../core/model/stage.js';
import { Cancellation } from '../../lib/async/cancellation.js';
import { Semaphore } from '../../lib/async/semaphore.js';
import type { CallerWatch } from '../../lib/async/waiting-line.js';
import type { Clock } from '../../ports/clock.js';
import type { Logger } from '../../ports/logger.js';

/** A stage that keeps failing is logged once per interval. */
const WARN_INTERVAL_MS = 60_000;

/** Runs one stage for all requests of a node: keeps its deadline, bounds its calls and counts its results. */
export class StageRunner {
  readonly counts = { passed: 0, filtered: 0, STAGE_FAILED: 0, STAGE_UNAVAILABLE: 0 };
  private readonly stage: Stage;
  private readonly clock: Clock;
  private readonly logger: Logger;
  private readonly permits: Semaphore;
  /** Each function abandons one call in progress. */
  private readonly calls = new Set<(error: RingfoldError) => void>();
  private timeoutsInARow = 0;
  private warnedAtMs = Number.NEGATIVE_INFINITY;

  constructor(stage: Stage, clock: Clock, logger: Logger) {
    this.stage = stage;
    this.clock = clock;
    this.logger = logger;
    this.permits = new Semaphore(stage.kind === 'enrich' ? stage.concurrency : 0);
  }

  /**
   * @param checkWanted throws if nobody needs the result any more
   * @returns undefined if the stage drops the event
   * @throws STAGE_FAILED, STAGE_UNAVAILABLE
   */
  async run(
    event: IncomingEvent,
    checkWanted: () => void,
    watch: CallerWatch,
  ): Promise<IncomingEvent | undefined> {
    const { stage } = this;
    const counted = async () => {
      checkWanted();
      try {
        const result = stage.kind === 'enrich' ? await this.call(stage, event) : this.apply(stage, event);
        this.counts[result === undefined ? 'filtered' : 'passed']++;
        return result;
      } catch (thrown) {
        this.recordFailure(RingfoldError.from(thrown));
        throw thrown;
      }
    };
    return await (stage.kind === 'enrich' ? this.permits.run(counted, watch) : counted());
  }

  /** Ends the calls in progress. */
  abort(error: RingfoldError): void {
    for (const giveUp of this.calls) giveUp(error);
  }

  /** The time of a synchronous function is judged when it returns. Only a loop is stopped before that. */
  private apply(stage: FilterStage | SanitizeStage, event: IncomingEvent): IncomingEvent | undefined {
    const startedAtMs = this.clock.monotonicMs();
    const result = applyStage(stage, event);
    if (this.clock.monotonicMs() - startedAtMs > stage.timeoutMs) throw this.tooSlow(event);
    return result;
  }

  private async call(stage: EnrichStage, event: IncomingEvent): Promise<IncomingEvent> {
    // While the stage keeps timing out, allow one call at a time and fail the others at once. Otherwise the queue would
    // drain one timeout at a time, and calls that ignore their signal would pile up.
    if (this.timeoutsInARow >= stage.concurrency && this.calls.size > 0)
      throw stageUnavailable(stage, event, `its last ${this.timeoutsInARow} calls took too long`);
    let giveUp!: (error: RingfoldError) => void;
    const cancellation = new Cancellation();
    const givenUp = new Promise<never>((_resolve, reject) => {
      giveUp = (error) => {
        reject(error);
        cancellation.cancel();
      };
    });
    const cancelTimer = this.clock.schedule(stage.timeoutMs, () => {
      this.timeoutsInARow++;
      giveUp(this.tooSlow(event));
    });
    this.calls.add(giveUp);
    try {
      const returned = await Promise.race([givenUp, addTo(stage, event, cancellation)]);
      this.timeoutsInARow = 0;
      return enriched(stage, event, returned);
    } finally {
      cancelTimer();
      this.calls.delete(giveUp);
    }
  }

  private tooSlow(event: IncomingEvent): RingfoldError {
    return stageUnavailable(this.stage, event, `it took longer than ${this.stage.timeoutMs} ms`);
  }

  private recordFailure({ code, message }: RingfoldError): void {
    if (code !== 'STAGE_FAILED' && code !== 'STAGE_UNAVAILABLE') return;
    this.counts[code]++;
    const nowMs = this.clock.monotonicMs();
    if (nowMs - this.warnedAtMs < WARN_INTERVAL_MS) return;
    this.warnedAtMs = nowMs;
    this.logger.warn({ stage: this.stage.name, code }, message);
  }
}

async function addTo(
  stage: EnrichStage,
  event: IncomingEvent,
  call: { signal: AbortSignal },
): Promise<unknown> {
  try {
    return await stage.add(event, call);
  } catch (thrown) {
    throw stageThrew(stage, event, thrown);
  }
}
