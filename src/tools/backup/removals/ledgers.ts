/** The ledgers of a repository: what each cluster has removed, and which backups that concerns. See ADR 37. */

import { RingfoldError } from '../../../core/errors.js';
import { isDraft } from '../../atomic-file.js';
import { deleteFile, join, kindOf, list, nameOf, parentOf } from '../files/files.js';
import { withLock } from '../files/lock.js';
import type { Backup } from '../format/manifest.js';
import { faultOf } from '../repository/check-chain.js';
import { type Repository, readRepository } from '../repository/repository.js';
import {
  clusterOfLedger,
  type Ledger,
  type LedgerHeader,
  ledgerFile,
  readLedger,
  readLedgerHeader,
  writeLedger,
} from './ledger-file.js';
import { type RemovedCustomer, type RemovedCustomers, union } from './removal.js';
import { type Kept, type Scratch, withScratch } from './scratch.js';
import { removalsIn } from './tombstones.js';

export interface LedgersOptions {
  repository: string;
  /** All backups in the repository, the oldest first. */
  backups: readonly Backup[];
  scratch: Scratch;
  signal: AbortSignal;
  /** Receives a sentence for each file whose removals could not be read. */
  onWarning: (message: string) => unknown;
}

export class Ledgers {
  readonly #options: LedgersOptions;

  constructor(options: LedgersOptions) {
    this.#options = options;
  }

  /** Returns the stored ledger, or else an empty one. @throws STORAGE_DAMAGED */
  async read(clusterId: string): Promise<Ledger> {
    const { repository, scratch } = this.#options;
    return (await readLedger(repository, clusterId, scratch)) ?? (await this.empty(clusterId));
  }

  async empty(clusterId: string): Promise<Ledger> {
    const customers = await this.#options.scratch.keep<RemovedCustomer>([]);
    return { clusterId, origins: [], backedUpAtMs: 0, backupIds: [], scrubbed: [], customers };
  }

  /** Adds the removals of the backups that the ledger lacks. Returns the same ledger if there are no such backups. */
  async completed(ledger: Ledger, backups = this.backupsOf(ledger.clusterId)): Promise<Ledger> {
    const { scratch, signal, onWarning } = this.#options;
    let result = ledger;
    for (const backup of backups) {
      const { id, origins = [] } = backup.manifest;
      if (result.backupIds.includes(id)) continue;
      try {
        const customers = await scratch.keep(union(result.customers, removalsIn(backup, signal)));
        result.customers.drop();
        result = {
          ...{ ...result, customers, backupIds: [...result.backupIds, id] },
          origins: origins.length === 0 ? result.origins : origins.map(linkOf),
          backedUpAtMs: Math.max(result.backedUpAtMs, momentOf(backup)),
        };
      } catch (thrown) {
        // A damaged backup must not prevent the use of the others.
        await onWarning(`${faultOf(thrown)}. Removals that only ${backup.directory} knows are missing.`);
      }
    }
    return result;
  }

  /** Brings the stored ledger up to date. @param scrubbed replaces its fingerprints */
  async update(clusterId: string, scrubbed?: readonly string[]): Promise<Ledger> {
    const { repository: directory, signal, onWarning: onWait } = this.#options;
    const command = 'ringfold backup';
    return await withLock({ directory, kind: 'ledger', command, signal, onWait }, async (lock) => {
      await deleteLedgerDrafts(directory, clusterId);
      const stored = await this.read(clusterId);
      const completed = await this.completed(stored);
      if (completed === stored && scrubbed === undefined) return stored;
      const present = new Set(this.backupsOf(clusterId).map(({ manifest }) => manifest.id));
      const backupIds = completed.backupIds.filter((id) => present.has(id));
      const ledger = { ...completed, backupIds, scrubbed: [...(scrubbed ?? completed.scrubbed)] };
      await writeLedger(directory, ledger, () => lock.check());
      return ledger;
    });
  }

  /**
   * Returns the removals that concern a cluster's backups: its own, and those of the clusters that took its place.
   * A cluster never gets the removals of its ancestors, so data that a restore brought back on purpose stays.
   */
  async reaching(ledger: Ledger): Promise<Kept<RemovedCustomer>> {
    let all = ledger.customers;
    for (const clusterId of await this.#successorsOf(ledger)) {
      const { customers } = await this.completed(await this.read(clusterId));
      all = await this.#options.scratch.keep(
        union(all, forAncestor(customers, this.backupsOf(ledger.clusterId))),
      );
      customers.drop();
    }
    return all;
  }

  backupsOf(clusterId: string): Backup[] {
    return this.#options.backups.filter(({ manifest }) => manifest.clusterId === clusterId);
  }

  /** A restored cluster takes the place of its origin unless that has made a backup since: then it is a clone. */
  async #successorsOf(ledger: Ledger): Promise<string[]> {
    const headers = await this.#otherHeaders(ledger.clusterId);
    const backedUpAtMs = (clusterId: string) =>
      Math.max(
        (clusterId === ledger.clusterId ? ledger : headers.get(clusterId))?.backedUpAtMs ?? 0,
        ...this.backupsOf(clusterId).map(momentOf),
      );
    const origins = new Map([...headers].map(([clusterId, header]) => [clusterId, header.origins]));
    for (const { manifest } of this.#options.backups)
      if (manifest.origins !== undefined) origins.set(manifest.clusterId, manifest.origins.map(linkOf));
    const isSuccessor = (links: LedgerHeader['origins']) => {
      const at = links.findIndex(({ clusterId }) => clusterId === ledger.clusterId);
      return (
        at >= 0 && links.slice(0, at + 1).every((link) => backedUpAtMs(link.clusterId) <= link.restoredAtMs)
      );
    };
    return [...origins]
      .filter(([, links]) => isSuccessor(links))
      .map(([clusterId]) => clusterId)
      .sort();
  }

  async #otherHeaders(ownId: string): Promise<Map<string, LedgerHeader>> {
    const { repository, onWarning } = this.#options;
    const headers = new Map<string, LedgerHeader>();
    for (const { name } of await list(repository)) {
      const clusterId = clusterOfLedger(name);
      if (clusterId === undefined || clusterId === ownId) continue;
      try {
        headers.set(clusterId, await readLedgerHeader(repository, clusterId));
      } catch (thrown) {
        await onWarning(`${faultOf(thrown)}.`);
      }
    }
    return headers;
  }
}

/** Returns the refusal if the user may read only the backup itself. @throws when the store fails */
export async function repositoryOf({ directory }: Backup): Promise<Repository | RingfoldError> {
  try {
    return await readRepository(parentOf(directory));
  } catch (thrown) {
    const error = RingfoldError.from(thrown);
    if (error.code === 'PERMISSION_DENIED' || error.code === 'INVALID_ARGUMENT') return error;
    throw error;
  }
}

export interface RecordOptions {
  /** The user has named the parent directory as a repository. */
  isInRepository: boolean;
  signal: AbortSignal;
  onWarning: (message: string) => unknown;
}

/**
 * Adds the removals of a new backup to the ledger beside it. A lone backup gets no ledger, since it knows its removals
 * itself. A ledger that cannot be written is only a warning: the backup is good, and a restore reads its removals.
 */
export async function recordRemovals(backup: Backup, options: RecordOptions): Promise<void> {
  const { isInRepository, signal, onWarning } = options;
  const { id, clusterId, origins = [] } = backup.manifest;
  const repository = parentOf(backup.directory);
  const related = new Set([clusterId, ...origins.map((origin) => origin.clusterId)]);
  try {
    const found = isInRepository ? await readRepository(repository) : await repositoryOf(backup);
    if (found instanceof RingfoldError) return;
    const { backups } = found;
    const isNeeded =
      isInRepository ||
      backups.some(({ manifest }) => manifest.id !== id && related.has(manifest.clusterId)) ||
      (await kindOf(ledgerFile(repository, clusterId))) !== undefined;
    if (!isNeeded) return;
    await withScratch((scratch) =>
      new Ledgers({ repository, backups, scratch, signal, onWarning }).update(clusterId),
    );
  } catch (thrown) {
    const error = RingfoldError.from(thrown);
    if (error.code === 'CANCELLED') throw error;
    await onWarning(`The backup is complete, but its removals are not in the ledger: ${error.message}`);
  }
}

/** The ancestor may have written values after the backup that its successor began with. */
async function* forAncestor(
  customers: RemovedCustomers,
  backups: readonly Backup[],
): AsyncGenerator<RemovedCustomer> {
  const highestVersion = backups
    .flatMap(({ manifest }) => manifest.parts)
    .reduce((highest, part) => Math.max(highest, part.versionsUntil ?? part.index), 0);
  for await (const customer of customers) {
    const values = customer.values.map((removal) =>
      removal.isInherited
        ? removal
        : { ...removal, lastVersion: Math.max(removal.lastVersion, highestVersion) },
    );
    yield { ...customer, values };
  }
}

function linkOf({ clusterId, restoredAtMs }: { clusterId: string; restoredAtMs: number }) {
  return { clusterId, restoredAtMs };
}

/** The time of a backup's last part, by the cluster's clock. */
export function momentOf({ manifest }: Backup): number {
  return manifest.parts.reduce((latest, { takenAt }) => Math.max(latest, Date.parse(takenAt)), 0);
}

/** The repository may be a directory that other programs write to, so only the ledger's own drafts are deleted. */
async function deleteLedgerDrafts(repository: string, clusterId: string): Promise<void> {
  const prefix = `${nameOf(ledgerFile(repository, clusterId))}.`;
  for (const { name } of await list(repository))
    if (name.startsWith(prefix) && isDraft(name)) await deleteFile(join(repository, name));
}
