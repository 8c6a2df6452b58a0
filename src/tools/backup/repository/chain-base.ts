import { RingfoldError } from '../../../core/errors.js';
import { Lock } from '../files/lock.js';
import type { Backup } from '../format/manifest.js';
import { checkChain, checkFiles, faultOf } from './check-chain.js';
import { checkFits, checkNotTakenOver } from './check-scrubbed-chain.js';
import { openChain } from './repository.js';

/**
 * Data of a chain that is verified before a backup continues it. For the remaining files, only the sizes are checked.
 */
const CHAIN_CHECK_BYTES_MAX = 256 * 1024 * 1024;

/** A backup that is being continued: its chain is checked, and `--keep` does not delete it until `close`. */
export class ChainBase {
  readonly #backup: Backup;
  readonly #lock: Lock | undefined;
  readonly #signal: AbortSignal;

  private constructor(backup: Backup, lock: Lock | undefined, signal: AbortSignal) {
    this.#backup = backup;
    this.#lock = lock;
    this.#signal = signal;
  }

  /** @throws INVALID_ARGUMENT with `details.cannotContinue` if the chain is broken, or with `details.needsFullBackup` */
  static async open(backup: Backup, signal: AbortSignal): Promise<ChainBase> {
    const { directory } = backup;
    const lock = await Lock.take({
      directory,
      kind: 'base',
      command: 'ringfold backup --since',
      signal,
    }).catch((thrown) => {
      // Go on without a lock if the base cannot be written to. `checkContinuedBy` checks the chain again at the end.
      const { code } = RingfoldError.from(thrown);
      if (code === 'INVALID_ARGUMENT' || code === 'PERMISSION_DENIED' || code === 'STORAGE_FULL')
        return undefined;
      throw thrown;
    });
    const base = new ChainBase(backup, lock, signal);
    try {
      await checkNotTakenOver(await base.#check((chain) => checkChain(chain, signal, CHAIN_CHECK_BYTES_MAX)));
      return base;
    } catch (thrown) {
      await base.close();
      throw thrown;
    }
  }

  /**
   * Checks the chain again before the new backup is completed. A backup can take hours, and other programs respect no
   * lock.
   * @throws as `open`
   */
  async checkContinuedBy(next: Backup): Promise<void> {
    const chain = await this.#check(async (chain) => {
      for (const backup of chain) await checkFiles(backup);
    });
    await checkFits(chain, next, this.#signal);
    await checkNotTakenOver(chain);
  }

  async close(): Promise<void> {
    await this.#lock?.release();
  }

  async #check(check: (chain: readonly Backup[]) => Promise<void>): Promise<Backup[]> {
    const { directory, manifest } = this.#backup;
    let fault: string;
    try {
      const chain = await openChain(directory);
      if (chain.at(-1)!.manifest.id === manifest.id) {
        await check(chain);
        return chain;
      }
      fault = 'another backup has replaced it';
    } catch (thrown) {
      fault = faultOf(thrown);
    }
    throw new RingfoldError(
      'INVALID_ARGUMENT',
      `${directory} cannot be continued, because its chain is broken: ${fault}. Make a full backup, without --since`,
      { details: { cannotContinue: true, backup: directory } },
    );
  }
}
