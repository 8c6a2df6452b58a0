/**
 * A write that conflicts with another call starts over. All retry loops of a call share one budget, so that nested
 * loops do not multiply the attempts. A deadline cannot be the only limit, because a caller need not set one. Each
 * tracked message has its own budget, so that one contested customer does not fail a batch.
 */
import { RingfoldError } from './errors.js';

/**
 * Times that one call, webhook or tracked message starts over because other calls change its customers. Past this
 * limit, the call fails with `UNAVAILABLE` (HTTP 503), "other calls keep changing…". Clients retry it, and the retry
 * completes what was stored.
 */
export const REPEATS_MAX = 200;

/** The repeats that a call has left. A first attempt is free, so a call may write to any number of customers. */
export class AttemptBudget {
  #repeatsLeft: number;

  constructor(repeatsMax = REPEATS_MAX) {
    this.#repeatsLeft = repeatsMax;
  }

  /** Returns false if no repeat is left. */
  takeRepeat(): boolean {
    if (this.#repeatsLeft === 0) return false;
    this.#repeatsLeft--;
    return true;
  }
}

export interface Budgeted {
  /** The budget of the whole call. Absent: each loop has one of its own. */
  readonly attempts?: AttemptBudget | undefined;
}

/**
 * Repeats `attempt` until it returns a result. An attempt returns undefined if another call has changed the data that
 * the attempt read.
 * @param what names the contested data in the error
 * @throws UNAVAILABLE when the budget is spent
 */
export async function untilDecided<Result>(
  what: string,
  { attempts = new AttemptBudget() }: Budgeted,
  attempt: () => Promise<Result | undefined>,
): Promise<Result> {
  do {
    const result = await attempt();
    if (result !== undefined) return result;
  } while (attempts.takeRepeat());
  throw new RingfoldError('UNAVAILABLE', `other calls keep changing ${what}; try again`);
}

/**
 * Returns undefined for a REVISION_CONFLICT, which makes `untilDecided` try again.
 * @throws any other failure
 */
export function unlessConflict(thrown: unknown): undefined {
  if (RingfoldError.from(thrown).code !== 'REVISION_CONFLICT') throw thrown;
}
