/**
 * Runs writes one at a time. After a failed write, all later ones fail with the same error: LevelDB would append them
 * to a broken record and drop them at the next open. Each open of a store has its own gate.
 */
export class WriteGate {
  #last: Promise<void> = Promise.resolve();

  run(write: () => Promise<void>): Promise<void> {
    const done = this.#last.then(write);
    this.#last = done;
    // The caller gets the failure. Without this, the gate's copy would be an unhandled rejection.
    done.catch(() => undefined);
    return done;
  }
}
