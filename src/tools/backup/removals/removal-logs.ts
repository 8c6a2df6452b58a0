/**
 * A repository has a removal log for each cluster, so that restoring an old backup does not bring back customers who
 * were removed later (docs/internals/decisions/0037-removals-reach-the-backups.md). Its file name, messages and
 * `--ignore-ledger` call it the ledger.
 *
 * The log is built from the tombstones and opt-outs in the backups, and outlives them. It names customers only by digests,
 * and is replaced atomically under a lock. A restore applies it (`removals-to-apply.ts`), and a scrub erases what it
 * lists.
 */

import { RingfoldError } from '../../../core/errors.js';
import { isDraft } from '../../atomic-file.js';
import { deleteFile, join, kindOf, list, nameOf, parentOf } from '../files/files.js';
import { withLock } from '../files/lock.js';
import type { Backup } from '../format/manifest.js';
import { faultOf } from '../repository/check-chain.js';
import { momentOf, readRepository, repositoryOf } from '../repository/repository.js';
import { HashLookup, type Removal, type RemovedCustomer, type RemovedCustomers, union } from './removal.js';
import { type RemovalLog, readRemovalLog, removalLogFile, writeRemovalLog } from './removal-log-file.js';
import { type Kept, type SpillStore, withSpillStore } from './spill-store.js';
import { onlySuppressions } from './suppressions.js';
import { removalsIn } from './tombstones.js';

export interface RemovalLogsOptions {
  repository: string;
  /** All backups in the repository, the oldest first. */
  backups: readonly Backup[];
  spill: SpillStore;
  signal: AbortSignal;
  /** Receives a sentence for each file whose removals could not be read. */
  onWarning: (message: string) => unknown;
}

export class RemovalLogs {
  readonly #options: RemovalLogsOptions;

  constructor(options: RemovalLogsOptions) {
    this.#options = options;
  }

  /** Returns the stored removal log, or else an empty one. @throws STORAGE_DAMAGED */
  async read(clusterId: string): Promise<RemovalLog> {
    const { repository, spill } = this.#options;
    return (await readRemovalLog(repository, clusterId, spill)) ?? (await this.empty(clusterId));
  }

  async empty(clusterId: string): Promise<RemovalLog> {
    const customers = await this.#options.spill.keep<RemovedCustomer>([]);
    return {
      clusterId,
      origins: [],
      backedUpAtMs: 0,
      backupIds: [],
      scrubbed: [],
      hasOptOuts: true,
      customers,
    };
  }

  /**
   * Adds the removals of the backups that the removal log lacks. Returns the same removal log if there are no such
   * backups.
   */
  async completed(
    removalLog: RemovalLog,
    backups = this.backupsOf(removalLog.clusterId),
  ): Promise<RemovalLog> {
    const { spill, signal, onWarning } = this.#options;
    let result = removalLog.hasOptOuts ? removalLog : await this.#withSuppressions(removalLog);
    for (const backup of backups) {
      const { id, origins = [] } = backup.manifest;
      if (result.backupIds.includes(id)) continue;
      try {
        const customers = await spill.keep(union(result.customers, removalsIn(backup, signal)));
        result.customers.drop();
        result = {
          ...result,
          customers,
          backupIds: [...result.backupIds, id],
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

  /** Brings the stored removal log up to date. @param scrubbed replaces its fingerprints */
  async update(clusterId: string, scrubbed?: readonly string[]): Promise<RemovalLog> {
    const { repository: directory, signal, onWarning: onWait } = this.#options;
    const command = 'ringfold backup';
    return await withLock({ directory, kind: 'ledger', command, signal, onWait }, async (lock) => {
      await deleteLogDrafts(directory, clusterId);
      const stored = await this.read(clusterId);
      const completed = await this.completed(stored);
      if (completed === stored && scrubbed === undefined) return stored;
      const present = new Set(this.backupsOf(clusterId).map(({ manifest }) => manifest.id));
      const backupIds = completed.backupIds.filter((id) => present.has(id));
      const removalLog = { ...completed, backupIds, scrubbed: [...(scrubbed ?? completed.scrubbed)] };
      await writeRemovalLog(directory, removalLog, () => lock.check());
      return removalLog;
    });
  }

  /** Returns a cluster's own removals together with those of its successors. */
  async reaching(removalLog: RemovalLog, successorIds: readonly string[]): Promise<Kept<RemovedCustomer>> {
    let all = removalLog.customers;
    for (const successorId of successorIds)
      all = await this.#options.spill.keep(union(all, this.handedBack(successorId, removalLog.clusterId)));
    return all;
  }

  /** Returns a successor's removals as they apply to the backups of the cluster that it has replaced. */
  async *handedBack(successorId: string, clusterId: string): AsyncGenerator<RemovedCustomer> {
    const { customers } = await this.completed(await this.read(successorId));
    const isRecovered = this.backupsOf(successorId).some(({ manifest }) => manifest.recoveredFromIds);
    const former = isRecovered ? (await this.completed(await this.read(clusterId))).customers : undefined;
    yield* forPredecessor(former ? withInherited(customers, former) : customers, this.backupsOf(clusterId));
    customers.drop();
    former?.drop();
  }

  backupsOf(clusterId: string): Backup[] {
    return this.#options.backups.filter(({ manifest }) => manifest.clusterId === clusterId);
  }

  /**
   * Adds the suppressions and opt-outs that a removal log from an earlier release lacks. The newest chain has them all,
   * except for the withdrawals of removed customers.
   */
  async #withSuppressions(removalLog: RemovalLog): Promise<RemovalLog> {
    const { spill, signal, onWarning } = this.#options;
    let { customers } = removalLog;
    for (const backup of this.backupsOf(removalLog.clusterId).toReversed()) {
      try {
        const before = customers;
        customers = await spill.keep(union(before, onlySuppressions(removalsIn(backup, signal))));
        before.drop();
        if (backup.manifest.since === undefined) break;
      } catch (thrown) {
        await onWarning(
          `${faultOf(thrown)}. Suppressions and opt-outs that only ${backup.directory} knows are missing.`,
        );
      }
    }
    return { ...removalLog, customers, hasOptOuts: true };
  }
}

export interface RecordOptions {
  /** The user has named the parent directory as a repository. */
  isInRepository: boolean;
  signal: AbortSignal;
  onWarning: (message: string) => unknown;
}

/**
 * Adds the removals of a new backup to the removal log beside it. A lone backup gets no removal log, since it knows its
 * removals itself. A removal log that cannot be written is only a warning: the backup is good, and a restore reads its
 * removals.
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
      (await kindOf(removalLogFile(repository, clusterId))) !== undefined;
    if (!isNeeded) return;
    await withSpillStore((spill) =>
      new RemovalLogs({ repository, backups, spill, signal, onWarning }).update(clusterId),
    );
  } catch (thrown) {
    const error = RingfoldError.from(thrown);
    if (error.code === 'CANCELLED') throw error;
    await onWarning(`The backup is complete, but its removals are not in the ledger: ${error.message}`);
  }
}

/**
 * Marks the removals that a recovered cluster has from the former one. Unlike a restore, a recovery leaves no such mark
 * in the rows, and without it the values of a customer who has returned would be erased from the former backups.
 */
async function* withInherited(
  customers: RemovedCustomers,
  former: RemovedCustomers,
): AsyncGenerator<RemovedCustomer> {
  const lookup = new HashLookup(former);
  for await (const customer of customers) {
    const known = (await lookup.at(customer.hash)).find(({ digest }) => digest === customer.digest);
    const values = customer.values.map((removal) =>
      known?.values.some(({ lastVersion }) => lastVersion === removal.lastVersion)
        ? { ...removal, isInherited: true as const }
        : removal,
    );
    yield { ...customer, values };
  }
}

/**
 * Adapts a successor's removals to the backups of the cluster that it replaced. That cluster may have written more
 * values and backups after it was copied. So the removals are dated after all its backups, and those that the successor
 * made itself cover all its value versions.
 */
async function* forPredecessor(
  customers: RemovedCustomers,
  backups: readonly Backup[],
): AsyncGenerator<RemovedCustomer> {
  const highestVersion = backups
    .flatMap(({ manifest }) => manifest.parts)
    .reduce((highest, part) => Math.max(highest, part.versionsUntil ?? part.index), 0);
  const afterMs = backups.reduce((latest, backup) => Math.max(latest, momentOf(backup)), 0) + 1;
  const later = <One extends Removal>(removal: One): One => ({
    ...removal,
    seenAtMs: Math.max(removal.seenAtMs, afterMs),
  });
  for await (const customer of customers) {
    const values = customer.values.map((removal) =>
      removal.isInherited
        ? removal
        : { ...removal, lastVersion: Math.max(removal.lastVersion, highestVersion) },
    );
    yield {
      ...customer,
      streams: customer.streams.map(later),
      values: values.map(later),
      redactions: customer.redactions?.map(later),
    };
  }
}

function linkOf({ clusterId, restoredAtMs }: { clusterId: string; restoredAtMs: number }) {
  return { clusterId, restoredAtMs };
}

/** The repository may be a directory that other programs write to, so only the removal log's own drafts are deleted. */
async function deleteLogDrafts(repository: string, clusterId: string): Promise<void> {
  const prefix = `${nameOf(removalLogFile(repository, clusterId))}.`;
  for (const { name } of await list(repository))
    if (name.startsWith(prefix) && isDraft(name)) await deleteFile(join(repository, name));
}
