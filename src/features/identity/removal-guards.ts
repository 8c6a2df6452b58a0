import { NEVER_REMOVED, removalPositionOf } from '../../core/stream/removal-guard.js';

/** The removals that one call has met. After it has recorded one, it must check for suppression before it writes again. */
export class RemovalGuards {
  readonly #isSupported: boolean;
  readonly #positions = new Map<string, number>();

  constructor(isSupported: boolean) {
    this.#isSupported = isSupported;
  }

  /** Returns `notRemovedAfter` for a write, or undefined if the cluster has no guards yet. */
  of(customerId: string): number | undefined {
    return this.#isSupported ? (this.#positions.get(customerId) ?? NEVER_REMOVED) : undefined;
  }

  /** Returns whether the write has failed because of its guard. */
  record(customerId: string, thrown: unknown): boolean {
    const position = removalPositionOf(thrown);
    if (position !== undefined) this.#positions.set(customerId, position);
    return position !== undefined;
  }
}
