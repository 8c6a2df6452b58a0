import { RingfoldError } from '../../../core/errors.js';
import { joinTriggers, type Trigger } from '../../../core/shop/segment-trigger.js';
import { isDataFailure } from '../../../features/segments/person-facts.js';
import type { ReconcileParts } from '../../../features/segments/reconcile-memberships.js';
import type { Attempts } from '../../../partition/job-failures.js';
import type { PartitionScope } from '../../../partition/partition-scope.js';
import { sleep } from '../../../ports/clock.js';
import type { HomeRouter } from './home-router.js';

export const EVALUATION_MS_MAX = 120_000;
const RETRY_MS = 200;
/**
 * If an evaluation reads more events than this, the customer's next one is delayed, so that one busy customer cannot
 * occupy the node.
 */
const LIGHT_EVENTS_MAX = 2000;
const REST_MS_PER_EVENT = 0.05;

export interface EvaluationParts extends ReconcileParts {
  readonly router: HomeRouter;
}

interface Waiting {
  trigger: Trigger;
  /** When the latest trigger came. */
  tick: number;
  done?: Promise<void>;
}

/** The evaluations that one partition has asked for. A customer has one at a time, and its waiting ones are joined. */
export class Evaluations {
  private readonly parts: EvaluationParts;
  private readonly scope: PartitionScope;
  private readonly waiting = new Map<string, Waiting>();
  /** By customer: when its next evaluation may begin. */
  private readonly busy = new Map<string, Promise<void>>();

  constructor(parts: EvaluationParts, scope: PartitionScope) {
    this.parts = parts;
    this.scope = scope;
  }

  get size(): number {
    return this.busy.size;
  }

  has(customerId: string): boolean {
    return this.busy.has(customerId);
  }

  /** Resolves after an evaluation that began after the call. It waits for partitions that do not answer. */
  add(customerId: string, trigger: Trigger): Promise<void> {
    const tick = this.parts.services.readings.tick();
    const known = this.waiting.get(customerId);
    if (known !== undefined) {
      known.tick = tick;
      known.trigger = joinTriggers(known.trigger, trigger);
      return known.done!;
    }
    const entry: Waiting = { trigger, tick };
    this.waiting.set(customerId, entry);
    const attempts = this.scope.attempts();
    const evaluated = this.evaluate(customerId, entry, this.busy.get(customerId), attempts).finally(
      attempts.end,
    );
    const free = () => {
      if (this.busy.get(customerId) === rested) this.busy.delete(customerId);
    };
    const rested: Promise<void> = evaluated.then((readEvents) => this.rest(readEvents)).then(free, free);
    this.busy.set(customerId, rested);
    entry.done = evaluated.then(() => undefined);
    return entry.done;
  }

  private async evaluate(
    customerId: string,
    entry: Waiting,
    earlier: Promise<void> | undefined,
    attempts: Attempts,
  ): Promise<number> {
    const { parts } = this;
    const { signal } = this.scope;
    const { clock } = parts.services;
    await earlier;
    for (;;) {
      try {
        const { readEvents, accountId } = await parts.router.evaluate(customerId, () => {
          signal.throwIfAborted();
          if (this.waiting.get(customerId) === entry) this.waiting.delete(customerId);
          const context = { principal: '', deadlineMs: clock.monotonicMs() + EVALUATION_MS_MAX, signal };
          return { trigger: entry.trigger, tick: entry.tick, context };
        });
        if (accountId !== undefined) await this.add(accountId, entry.trigger);
        return readEvents;
      } catch (thrown) {
        signal.throwIfAborted();
        // The person's links cannot be followed. `segmentsOf` reports that, and the list leaves the person out.
        if (isDataFailure(thrown)) return 0;
        // No partition evaluates anybody once the last segment is deleted.
        if (parts.definitions.latest.segments.length === 0) return 0;
        const error = RingfoldError.from(thrown);
        const { code, retryable } = error;
        if (!retryable && code !== 'CUSTOMER_REMOVED' && code !== 'DEADLINE_EXCEEDED') throw failed(thrown);
        attempts.fail(error);
        await sleep(clock, RETRY_MS, signal);
      }
    }
  }

  private rest(readEvents: number): Promise<void> | undefined {
    if (readEvents <= LIGHT_EVENTS_MAX) return undefined;
    return sleep(this.parts.services.clock, readEvents * REST_MS_PER_EVENT, this.scope.signal);
  }
}

/**
 * Turns STORAGE_DAMAGED into UNAVAILABLE. The damage may belong to another partition, which has reported it, and must
 * not quarantine this one.
 */
export function failed(thrown: unknown): RingfoldError {
  const error = RingfoldError.from(thrown);
  return error.code === 'STORAGE_DAMAGED'
    ? new RingfoldError('UNAVAILABLE', error.message, { cause: error })
    : error;
}
