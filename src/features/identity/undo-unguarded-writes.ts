/**
 * Protects writes that no guard covers: it checks for a removal after them, and then takes them back. A crash before
 * that check leaves them, so a writer uses a guard wherever it can: docs/internals/decisions/0053-removal-guards.md.
 *
 * No guard covers a new customer that `identify` is about to link, because the removal never touches it. So `identify`
 * checks for suppression again after it has created an identity or recorded a refused link. None of the caller's events
 * is written before that check. A claim can also create a customer whose id the caller chose, and removing an id
 * without events leaves nothing for a guard to see.
 *
 * A customer that has events by then is not taken back, because no later removal would find them. The entry that takes
 * an identity back checks this itself. Backups and imports do not count that entry as a removal.
 */
export class TakeBack<Removal> {
  readonly #steps: ((removal: Removal) => Promise<unknown>)[] = [];

  /**
   * Registers an unguarded write.
   * @param step undoes that write
   */
  add(step: (removal: Removal) => Promise<unknown>): void {
    this.#steps.push(step);
  }

  /**
   * Settles as `writing` does, or returns undefined if its writes were taken back. It checks after a failure too, because
   * the retry would be suppressed before it could take anything back.
   * @param findRemoval is called only if a step was added
   */
  async after<Result>(
    writing: Promise<Result>,
    findRemoval: () => Promise<Removal | false>,
  ): Promise<Result | undefined> {
    await writing.catch(() => undefined);
    const removal = this.#steps.length > 0 && (await findRemoval());
    if (removal === false) return await writing;
    for (const step of this.#steps) await step(removal);
    return undefined;
  }
}
