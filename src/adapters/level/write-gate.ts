import { StoreError } from '../../ports/key-value-store.js';

/**
 * Runs writes one at a time. After a failed write, all later ones fail with the same error: LevelDB would append them
 * to a broken record and drop them at the next open. Each open of a store has its own gate.
 */
export class WriteGate {
  readonly #beforeWrite: () => Promise<void> | undefined;
  #last: Promise<void> = Promise.resolve();

  constructor(beforeWrite: () => Promise<void> | undefined = () => undefined) {
    this.#beforeWrite = beforeWrite;
  }

  run(write: () => Promise<void>): Promise<void> {
    const done = this.#last.then(this.#beforeWrite).then(write);
    this.#last = done;
    // The caller gets the failure. Without this, the gate's copy would be an unhandled rejection.
    done.catch(() => undefined);
    return done;
  }

  /** Fails all later writes, and resolves when the earlier ones have ended. */
  close(): Promise<void> {
    return this.run(() => Promise.reject(new StoreError('closed', 'the store is not open'))).catch(
      () => undefined,
    );
  }
}
