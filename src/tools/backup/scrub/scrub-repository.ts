/**
 * A scrub rewrites backups without the data of removed customers
 * (docs/internals/decisions/0037-removals-reach-the-backups.md).
 *
 * Every backup stays restorable if the scrub is interrupted. The removal log is written first, and each backup is
 * rewritten before the one that it continues. New parts get new names, and replacing the manifest switches to them
 * (`rewrite-backup.ts`).
 */

import { createHash } from 'node:crypto';
import { RingfoldError } from '../../../core/errors.js';
import { isOfSameEvent } from '../../../core/redaction.js';
import { absolute, kindOf, list, nameOf, parentOf, resolve } from '../files/files.js';
import { type Lock, withLock } from '../files/lock.js';
import { type Backup, HISTORY_FORMAT, isPartFile, manifestText } from '../format/manifest.js';
import { damaged } from '../format/records.js';
import {
  allRemovalsOf,
  countOf,
  HashLookup,
  newerThan,
  type Removal,
  type RemovedCustomer,
  type RemovedCustomers,
  select,
  takesEvent,
  without,
} from '../removals/removal.js';
import { RemovalLogs } from '../removals/removal-logs.js';
import { type Kept, type SpillStore, withSpillStore } from '../removals/spill-store.js';
import { faultOf } from '../repository/check-chain.js';
import { Lineage } from '../repository/cluster-lineage.js';
import {
  chainIn,
  openBackup,
  type Repository,
  readBackup,
  readRepository,
  startOf,
} from '../repository/repository.js';
import {
  deleteOrphanedFiles,
  deleteUnfinished,
  hasOrphanedFiles,
  streamedBackupsIn,
  type WithWriteLock,
} from './orphaned-files.js';
import { type Erased, rewriteBackup } from './rewrite-backup.js';
import { historyChanges } from './scrub-histories.js';
import { RowChanges } from './scrub-rows.js';

/** Erases removed customers from the backups of a repository. ADR 37 explains why every step is safe against a crash. */

export interface ScrubOptions {
  /** A repository, or one backup: then its chain is scrubbed, with all backups that continue it. */
  location: string;
  /** Only removals up to this time are erased. Later ones can still be undone. */
  removedUntilMs: number;
  /**
   * Set when `--every` or `--once` runs the scrub, which then rewrites only the backups that this cluster owns. The id
   * is undefined if the cluster has not answered.
   */
  round?: { clusterId: string | undefined } | undefined;
  signal: AbortSignal;
  onWarning: (message: string) => unknown;
  onRewritten: (directory: string, erased: Erased) => unknown;
}

export interface ScrubReport {
  repository: string;
  /** The backups that were examined. */
  backups: number;
  /** Directories of backups that had broken off. */
  deleted: string[];
  /** Customers with a removal that is too recent, and the time of the oldest such removal. */
  notDue: { customers: number; oldestAtMs: number | undefined };
  /** The backups that could not be scrubbed. They may still hold removed customers. */
  failures: { directory: string; error: RingfoldError }[];
  /** Backups that may hold removed customers, because only their cluster or its declared successor may change them. */
  left: { clusterId: string; backups: number; removedBy: string[]; successorId?: string }[];
}

const COMMAND = 'ringfold backup scrub';

/** Waits for other processes that work on the repository. @throws when the store fails */
export async function scrubRepository(options: ScrubOptions): Promise<ScrubReport> {
  const { location, signal, onWarning: onWait } = options;
  const kind = await kindOf(location);
  if (kind === 'file') throw new RingfoldError('INVALID_ARGUMENT', singleFileText(location));
  if (kind === undefined) throw noRepository(location);
  const single = await readBackup(location);
  const directory = single === undefined ? location : parentOf(location);
  return await withLock({ directory, kind: 'repository', command: COMMAND, signal, onWait }, (lock) =>
    withSpillStore((spill) => new Scrub(options, directory, lock, spill).run(single)),
  );
}

/** The removals that are due in one cluster's backups. */
interface Due {
  readonly customers: Kept<RemovedCustomer>;
  readonly checksum: string;
  /** When the last of these removals first appeared in a backup. Later backups need no scrub. */
  readonly lastSeenAtMs: number;
}

class Scrub {
  readonly #options: ScrubOptions;
  readonly #repository: string;
  readonly #lock: Lock;
  readonly #spill: SpillStore;
  readonly #report: Omit<ScrubReport, 'repository'> = {
    backups: 0,
    deleted: [],
    failures: [],
    left: [],
    notDue: { customers: 0, oldestAtMs: undefined },
  };

  constructor(options: ScrubOptions, repository: string, lock: Lock, spill: SpillStore) {
    this.#options = options;
    this.#repository = repository;
    this.#lock = lock;
    this.#spill = spill;
  }

  async run(single: Backup | undefined): Promise<ScrubReport> {
    const [repository, report] = [this.#repository, this.#report];
    const { signal, onWarning } = this.#options;
    if (single === undefined) await this.#clearRepository();
    const found = await readRepository(repository);
    const { backups, unreadable } = found;
    if (single === undefined)
      for (const failure of unreadable)
        if ((await list(failure.directory).catch(() => [])).some(({ name }) => isPartFile(name)))
          report.failures.push(failure);

    const chains = new Chains(found);
    const wanted = backups.filter((backup) => single === undefined || chains.areRelated(backup, single));
    const removalLogs = new RemovalLogs({ repository, backups, spill: this.#spill, signal, onWarning });
    const lineage = await Lineage.read(found, onWarning);
    for (const clusterId of new Set(wanted.map(({ manifest }) => manifest.clusterId))) {
      const own = wanted.filter(({ manifest }) => manifest.clusterId === clusterId);
      const successorIds = lineage.declaredSuccessorsOf(clusterId);
      const mayRewrite = this.#mayRewrite(lineage, clusterId, backups);
      if (mayRewrite) await this.#scrubCluster(removalLogs, successorIds, chains, own, single !== undefined);
      const copyIds = lineage.copiesOf(clusterId).filter((id) => !successorIds.includes(id));
      // A scheduled run of the cluster that owns these backups does not report removals made in its test copies.
      const isOwnRound = mayRewrite && this.#options.round?.clusterId !== undefined;
      const removedBy = isOwnRound ? [] : await this.#removersAmong(copyIds, removalLogs, clusterId);
      const successorId = successorIds.at(-1);
      if (!mayRewrite || removedBy.length > 0)
        report.left.push({ clusterId, backups: own.length, removedBy, ...(successorId && { successorId }) });
    }
    return { ...report, repository, backups: wanted.length };
  }

  #mayRewrite(lineage: Lineage, makerId: string, all: readonly Backup[]): boolean {
    const { round } = this.#options;
    if (round === undefined) return true;
    if (round.clusterId !== undefined) return lineage.owns(round.clusterId, makerId);
    // The cluster has not answered. If a single cluster owns all backups in the repository, assume that it is this one.
    return lineage.clusterIds.some((id) => all.every(({ manifest }) => lineage.owns(id, manifest.clusterId)));
  }

  /** Returns the copies of a cluster that have due removals of their own. */
  async #removersAmong(
    copyIds: readonly string[],
    removalLogs: RemovalLogs,
    clusterId: string,
  ): Promise<string[]> {
    const removerIds: string[] = [];
    for (const copyId of copyIds) {
      try {
        const { customers: known } = await removalLogs.read(clusterId);
        const due = select(removalLogs.handedBack(copyId, clusterId), (removal) => this.#isDue(removal));
        if ((await countOf(without(due, known))) > 0) removerIds.push(copyId);
        known.drop();
      } catch (thrown) {
        await this.#options.onWarning(`${faultOf(thrown)}.`);
      }
    }
    return removerIds;
  }

  /**
   * Deletes unfinished backups, and warns of single-file backups, which cannot be scrubbed. This runs before the scrub,
   * because it also waits for the backups that are still running.
   */
  async #clearRepository(): Promise<void> {
    const { removedUntilMs, onWarning } = this.#options;
    for (const directory of (await readRepository(this.#repository)).others) {
      const outcome = await deleteUnfinished(directory, removedUntilMs, this.#withWriteLock);
      if (outcome === 'deleted') this.#report.deleted.push(directory);
      if (outcome === 'recent')
        await onWarning(
          `${directory} has no manifest. It stays for now, since it may be a copy that is under way.`,
        );
    }
    for (const file of await streamedBackupsIn(this.#repository)) await onWarning(`${singleFileText(file)}.`);
  }

  /** @param backups the oldest first @param isPartial the cluster may have others */
  async #scrubCluster(
    removalLogs: RemovalLogs,
    successorIds: readonly string[],
    chains: Chains,
    backups: readonly Backup[],
    isPartial: boolean,
  ) {
    const { clusterId } = backups[0]!.manifest;
    // The removal log is written first: a rewritten backup no longer shows when a removal was first seen.
    const removalLog = await removalLogs.update(clusterId);
    const removals = await removalLogs.reaching(removalLog, successorIds);
    const due = await this.#dueOf(withoutMootRedactions(removals, removalLog.customers));
    await this.#countNotDue(removals, backups[0]!);
    const rows = new RowChanges(due.customers, this.#spill, this.#options.signal);
    const scrubbed = new Set(isPartial ? removalLog.scrubbed : []);
    /** By the id of a backup: a backup that continues it, and could not be scrubbed. */
    const blocked = new Map<string, string>();
    for (const backup of chains.inScrubOrder(backups)) {
      const { directory, manifest } = backup;
      try {
        if (await hasOrphanedFiles(backup))
          await this.#withWriteLock(directory, (lock) => deleteOrphanedFiles(directory, lock));
        if (!manifest.parts.some(({ takenAt }) => Date.parse(takenAt) < due.lastSeenAtMs)) continue;
        const isDone = removalLog.scrubbed.includes(fingerprintOf(backup, due));
        if (!isDone && blocked.has(manifest.id)) throw blockedBy(blocked.get(manifest.id)!);
        scrubbed.add(
          fingerprintOf(isDone ? backup : await this.#scrubBackup(backup, chains, due, rows), due),
        );
      } catch (thrown) {
        const error = RingfoldError.from(thrown);
        if (error.code !== 'STORAGE_DAMAGED' && error.code !== 'INVALID_ARGUMENT') throw error;
        this.#report.failures.push({ directory, error });
        for (const { id } of chains
          .of(backup)
          .slice(0, -1)
          .map((one) => one.manifest))
          if (!blocked.has(id)) blocked.set(id, directory);
      } finally {
        rows.forget(backup);
      }
    }
    const { failures } = this.#report;
    for (const { directory, manifest } of backups)
      if (!removalLog.backupIds.includes(manifest.id) && !failures.some((one) => one.directory === directory))
        failures.push({
          directory,
          error: damaged(directory, 'cannot be read, so its removals are unknown'),
        });
    await this.#warnOfBasesElsewhere(backups, chains, due);
    if (scrubbed.size !== removalLog.scrubbed.length || removalLog.scrubbed.some((one) => !scrubbed.has(one)))
      await removalLogs.update(clusterId, [...scrubbed]);
  }

  /** Returns the backup as it is afterwards. */
  async #scrubBackup({ directory }: Backup, chains: Chains, due: Due, rows: RowChanges): Promise<Backup> {
    const { signal, onRewritten } = this.#options;
    // Through a symbolic link, this scrub may have rewritten the backup already.
    const backup = await openBackup(directory);
    return await withSpillStore(async (spill) => {
      const changes =
        backup.manifest.format === HISTORY_FORMAT
          ? await historyChanges(backup, newerThan(backup, due.customers), spill, signal)
          : await rows.of(await chains.open(backup), spill);
      if (changes.parts.size === 0) return backup;
      const { rewritten, erased } = await this.#withWriteLock(backup.directory, (lock) =>
        rewriteBackup(backup, changes, { signal, lock, repositoryLock: this.#lock }),
      );
      await onRewritten(backup.directory, erased);
      return rewritten;
    });
  }

  async #dueOf(removals: RemovedCustomers): Promise<Due> {
    const customers = await this.#spill.keep(select(removals, (removal) => this.#isDue(removal)));
    const checksum = createHash('sha256');
    let lastSeenAtMs = 0;
    for await (const customer of customers) {
      checksum.update(JSON.stringify(customer));
      for (const { seenAtMs } of allRemovalsOf(customer)) lastSeenAtMs = Math.max(lastSeenAtMs, seenAtMs);
    }
    return { customers, checksum: checksum.digest('hex'), lastSeenAtMs };
  }

  async #countNotDue(removals: Kept<RemovedCustomer>, oldest: Backup): Promise<void> {
    const { notDue } = this.#report;
    for await (const customer of select(newerThan(oldest, removals), (one) => !this.#isDue(one))) {
      notDue.customers++;
      const times = allRemovalsOf(customer).map(({ removedAtMs }) => removedAtMs);
      notDue.oldestAtMs = Math.min(notDue.oldestAtMs ?? Number.POSITIVE_INFINITY, ...times);
    }
  }

  async #warnOfBasesElsewhere(backups: readonly Backup[], chains: Chains, due: Due): Promise<void> {
    if (due.customers.isEmpty) return;
    for (const backup of backups) {
      const { since } = backup.manifest;
      if (since === undefined || chains.of(backup).length > 1) continue;
      const base = absolute(resolve(backup.directory, since.directory));
      await this.#options.onWarning(
        `${backup.directory} continues ${base}, which is not in ${this.#repository} and was not scrubbed. If it ` +
          'still exists, move it there and scrub again.',
      );
    }
  }

  #isDue({ removedAtMs }: Removal): boolean {
    return removedAtMs <= this.#options.removedUntilMs;
  }

  readonly #withWriteLock: WithWriteLock = (directory, work) => {
    const { signal, onWarning: onWait } = this.#options;
    return withLock({ directory, kind: 'write', command: COMMAND, signal, onWait }, work);
  };
}

/**
 * Leaves out a successor's redactions of events that the cluster itself has removed. They would change rows of append
 * ids, and the digests of the backups after the removal would no longer match. The scrub of the removal erases these
 * events.
 */
async function* withoutMootRedactions(all: RemovedCustomers, ofCluster: RemovedCustomers): RemovedCustomers {
  const lookup = new HashLookup(ofCluster);
  for await (const customer of all) {
    const own = (await lookup.at(customer.hash)).find(({ digest }) => digest === customer.digest);
    const redactions = customer.redactions?.filter(
      (one) =>
        own === undefined ||
        !takesEvent(own, one.aggregateType, one.revision) ||
        own.redactions?.some((known) => isOfSameEvent(known, one)),
    );
    yield { ...customer, redactions };
  }
}

/**
 * Returns the fingerprint that marks a backup as scrubbed. It changes when the backup is replaced by an earlier copy,
 * or when more removals are due.
 */
function fingerprintOf({ directory, manifest }: Backup, due: Due): string {
  const text = [nameOf(directory), manifestText(manifest), due.checksum].join('\n');
  return createHash('sha256').update(text).digest('base64url').slice(0, 22);
}

function singleFileText(file: string): string {
  return `${file} is a single file, and only backups in directories can be scrubbed. Replace it with a new backup`;
}

function blockedBy(later: string): RingfoldError {
  return new RingfoldError(
    'INVALID_ARGUMENT',
    `${later} continues it and must be scrubbed first. Repair or delete that backup`,
  );
}

export function noRepository(location: string): RingfoldError {
  return new RingfoldError(
    'INVALID_ARGUMENT',
    `${location} has no backups. Name the directory that holds them`,
  );
}

/** How the backups of a repository continue each other. */
class Chains {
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
