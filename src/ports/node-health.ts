import { RingfoldError } from '../core/errors.js';
import type { Sickness, SicknessCause } from '../core/sickness.js';
import type { Cancel } from './clock.js';
import type { Logger } from './logger.js';

/**
 * The engine's verdict on its own node. Leadership, readiness, routes, feeds, `status` and metrics all read it here.
 * It rests on timeouts and can be wrong, so safety never depends on it.
 */
export class NodeHealth {
  /** The node may have missed a change of accounts that other nodes obey, so it cannot judge callers. */
  hasOutdatedAccounts = false;
  readonly #logger: Logger;
  readonly #messages = new Map<SicknessCause, string>();
  readonly #listeners = new Set<() => void>();

  constructor(logger: Logger) {
    this.#logger = logger;
  }

  get isSick(): boolean {
    return this.#messages.size > 0;
  }

  get sicknesses(): Sickness[] {
    return [...this.#messages].map(([cause, message]) => ({ cause, message }));
  }

  isSickOnlyFor(cause: SicknessCause): boolean {
    return this.#messages.size === 1 && this.#messages.has(cause);
  }

  /** Returns undefined unless the node is sick for this cause. */
  messageOf(cause: SicknessCause): string | undefined {
    return this.#messages.get(cause);
  }

  /** Returns the error that sends a caller to another node, if this one is cut off from its peers or its database. */
  cutOffError(): RingfoldError | undefined {
    const message = this.messageOf('database_unavailable') ?? this.messageOf('cut_off');
    if (message === undefined) return undefined;
    return new RingfoldError('UNAVAILABLE', `try another node, because this one is sick: ${message}`, {
      details: { reason: 'cut_off' },
    });
  }

  /** Records a sickness, or its end if there is no message. Only its beginning and its end are logged. */
  set(cause: SicknessCause, message: string | undefined): void {
    const wasSick = this.#messages.has(cause);
    if (message === undefined) this.#messages.delete(cause);
    else this.#messages.set(cause, message);
    if (wasSick === (message !== undefined)) return;
    if (message !== undefined) this.#logger.warn({ cause }, `this node is sick: ${message}`);
    else if (!this.isSick) this.#logger.info({ cause }, 'this node is well again');
    for (const listener of this.#listeners) listener();
  }

  /** Calls `listener` when a sickness begins or ends. */
  follow(listener: () => void): Cancel {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }
}
