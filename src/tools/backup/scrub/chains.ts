import type { Backup } from '../format/manifest.js';
import { chainIn, type Repository, startOf } from '../repository/repository.js';

/** How the backups of a repository continue each other. */
export class Chains {
  readonly #repository: Repository;
  readonly #byId: ReadonlyMap<string, Backup>;

  constructor(repository: Repository) {
    this.#repository = repository;
    this.#byId = new Map(repository.backups.map((backup) => [backup.manifest.id, backup]));
  }

  /** Returns as much of a backup's chain as the repository has, the oldest first. */
  of(backup: Backup): Backup[] {
    const chain = [backup];
    for (;;) {
      const base = this.#byId.get(chain[0]!.manifest.since?.id ?? '');
      if (base === undefined || chain.includes(base)) return chain;
      chain.unshift(base);
    }
  }

  areRelated(one: Backup, other: Backup): boolean {
    return this.of(one)[0]!.manifest.id === this.of(other)[0]!.manifest.id;
  }

  /** Returns the whole chain, as a restore finds it. @throws INVALID_ARGUMENT if a backup is missing */
  open(backup: Backup): Promise<Backup[]> {
    return chainIn(this.#repository, backup);
  }

  /** The newest chain first, and each backup before the one that it continues, whatever the clocks said. */
  inScrubOrder(backups: readonly Backup[]): Backup[] {
    return backups
      .map((backup) => ({ backup, chain: this.of(backup) }))
      .map(({ backup, chain }) => ({ backup, depth: chain.length, at: startOf(chain[0]!) }))
      .sort((one, other) => other.at - one.at || other.depth - one.depth)
      .map(({ backup }) => backup);
  }
}
