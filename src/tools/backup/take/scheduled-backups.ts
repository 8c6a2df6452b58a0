import type { AdminClient } from '../../../client/admin-types.js';
import { successionAdvice } from '../../../core/backup-admin.js';
import { RingfoldError } from '../../../core/errors.js';
import { printable } from '../../../lib/text/printable.js';
import { momentText } from '../../../lib/time/moment.js';
import { EXIT, type ExitCode, exitCodeOf } from '../../terminal/exit-codes.js';
import type { Session } from '../../terminal/session.js';
import type { ByteRate } from '../bandwidth-limit.js';
import { join, list, makeDirectory } from '../files/files.js';
import { HANDOVER_MS, type Lock, withLock } from '../files/lock.js';
import type { Backup } from '../format/manifest.js';
import { pause } from '../pause.js';
import { faultOf } from '../repository/check-chain.js';
import { declareSuccessor } from '../repository/declare-successor.js';
import { deleteOld, deleteUnfinished } from '../repository/delete-old.js';
import { chainIn, momentOf, type Repository, readRepository, startOf } from '../repository/repository.js';
import { isScheduled, scheduledBackupName } from '../repository/scheduled-backup-name.js';
import { scrubAndReport } from '../scrub/scrub-and-report.js';
import { backUpOnce } from './back-up-once.js';

export interface ScheduledBackupOptions {
  session: Session;
  admin: AdminClient;
  /** The repository. Each backup is a subdirectory, named by its time. */
  directory: string;
  /** The time between backups. With 0, only one round runs, and its first failure decides the exit code. */
  everyMs: number;
  /** The age from which backups may be deleted. Undefined: all are kept. */
  keepMs: number | undefined;
  /** The age from which removals are erased from the backups. Undefined: never. */
  scrubAfterMs: number | undefined;
  /** The cluster that this one has replaced, as the user typed it. */
  successorOf: string | undefined;
  rate: ByteRate;
}

/** Backups in one chain of `backup --every`. Past this limit, the next backup is a full one. */
const CHAIN_LENGTH_MAX = 24;

/**
 * Takes a backup in each interval until the command is stopped. After a failure it tries again in the next interval.
 */
export async function backUpOnSchedule(options: ScheduledBackupOptions): Promise<ExitCode> {
  const { session, directory, everyMs } = options;
  await checkLocation(directory);
  const schedule = new Schedule(options);
  if (everyMs === 0) {
    await schedule.runRound();
    if (session.settings.json && schedule.failure !== undefined) throw schedule.failure;
    return schedule.exitCode;
  }
  await session.notes.release();
  while (!session.stopped.aborted) {
    const startedAtMs = Date.now();
    const dueAtMs = await schedule.runRound();
    // When rounds take longer than the interval, a process that waits for the lock must still get its turn.
    const gapMs = Math.min(HANDOVER_MS, (Date.now() - startedAtMs) / 4);
    const waitMs = Math.max(0, gapMs, Math.min(everyMs, dueAtMs - Date.now()));
    await pause(waitMs, session.stopped, 'stopped while waiting for the next backup');
  }
  return EXIT.interrupted;
}

/** A wrong location or missing credentials end the command at its start. An outage of the store does not. */
async function checkLocation(directory: string): Promise<void> {
  try {
    await makeDirectory(directory);
    await list(directory);
  } catch (thrown) {
    if (!RingfoldError.from(thrown).code.startsWith('STORAGE_')) throw thrown;
  }
}

class Schedule {
  /** The code of the first failure. */
  exitCode: ExitCode = EXIT.ok;
  /** The first error. */
  failure: RingfoldError | undefined;
  readonly #options: ScheduledBackupOptions;
  /** The last backup that this process has made or waited for. */
  #previous: Backup | undefined;
  /** Undefined until the cluster has answered. */
  #clusterId: string | undefined;
  /**
   * How far this machine's clock is ahead of the cluster's, as this round's backup shows. A date in the future must not
   * make backups or removals look old.
   */
  #clockAheadMs = 0;
  readonly #reportedUnreadable = new Set<string>();
  /**
   * The ids of the backups that `--keep` found unrestorable. They are remembered, because the check before a backup
   * reads less of a chain and may miss the damage.
   */
  readonly #unrestorable = new Set<string>();

  constructor(options: ScheduledBackupOptions) {
    this.#options = options;
  }

  /** Makes a backup if one is due, deletes old ones, and scrubs. Returns when the next one is due. */
  async runRound(): Promise<number> {
    const { session, directory, everyMs, scrubAfterMs: ageMs } = this.#options;
    const startedAtMs = Date.now();
    this.#clockAheadMs = 0;
    const dueAtMs = await this.#reportingFailure('no backup', async () => {
      await makeDirectory(directory);
      const onWait = (message: string) => this.#note(message);
      return await withLock(
        {
          directory,
          kind: 'repository',
          command: `ringfold backup ${everyMs === 0 ? '--once' : '--every'}`,
          signal: session.stopped,
          onWait,
        },
        (lock) => this.#runLocked(lock),
      );
    });
    // Scrub even if the backup failed, because removals also become due while the cluster is unreachable.
    if (ageMs !== undefined)
      await this.#reportingFailure('no scrub', async () => {
        const exitCode = await scrubAndReport({
          session,
          location: directory,
          ageMs: ageMs + this.#clockAheadMs,
          round: { clusterId: this.#clusterId },
        });
        this.exitCode ||= exitCode;
      });
    return dueAtMs ?? startedAtMs + everyMs;
  }

  async #runLocked(lock: Lock): Promise<number> {
    const { session, admin, directory, everyMs } = this.#options;
    const startedAtMs = Date.now();
    const { clusterId } = await admin.listPartitions(session.callOptions);
    this.#clusterId = clusterId;
    const repository = await readRepository(directory);
    // Take the backup even if the declaration is refused.
    await this.#reportingFailure('no succession', () => this.#declare(repository, clusterId));
    for (const { directory, error } of repository.unreadable) {
      if (isScheduled(directory) && !this.#reportedUnreadable.has(directory)) await this.#note(error.message);
      this.#reportedUnreadable.add(directory);
    }
    const regular = repository.backups.filter((backup) => isScheduled(backup.directory));
    const newest = regular.findLast(({ manifest }) => manifest.clusterId === clusterId);
    const previous = this.#previous ?? newest ?? regular.at(-1);
    if (newest !== undefined && (await this.#isRecent(newest))) return startOf(newest) + everyMs;
    const made = await this.#backUp(
      newest && (await this.#canContinue(repository, newest)) ? newest : undefined,
    );
    this.#previous = made;
    this.#clockAheadMs = Math.max(0, startOf(made) - momentOf(made));
    if (previous !== undefined) await this.#reportOtherCluster(previous, made);
    await this.#reportingFailure('old backups stay', () => this.#cleanUp(made, lock));
    // With `--once`, replace a damaged chain now, because the next run would not know of the damage. `--every` starts a
    // new chain in its next round.
    if (everyMs === 0 && this.#unrestorable.has(made.manifest.id)) {
      await this.#note('making a full backup, because the chain is damaged');
      await this.#backUp(undefined);
    }
    return startedAtMs + everyMs;
  }

  async #declare(repository: Repository, clusterId: string): Promise<void> {
    const { successorOf } = this.#options;
    if (successorOf === undefined) return;
    const replacedId = await declareSuccessor(repository, clusterId, successorOf);
    if (replacedId !== undefined)
      await this.#note(
        `this cluster is the successor of ${replacedId}: its removals and --keep apply to that cluster's backups`,
      );
  }

  async #canContinue(repository: Repository, backup: Backup): Promise<boolean> {
    if (this.#unrestorable.has(backup.manifest.id)) return false;
    // Ignore a broken chain for now. Taking the backup checks the chain again, and reports the fault.
    const chain = await chainIn(repository, backup).catch((thrown) => void faultOf(thrown));
    return chain === undefined || chain.length < CHAIN_LENGTH_MAX;
  }

  /** Whether an earlier run or another process has made the backup of this interval. */
  async #isRecent(newest: Backup): Promise<boolean> {
    const ageMs = Date.now() - startOf(newest);
    const previous = this.#previous;
    if (ageMs < 0 || ageMs >= this.#options.everyMs || newest.manifest.id === previous?.manifest.id)
      return false;
    this.#previous = newest;
    if (previous !== undefined)
      await this.#note(`no backup: another process has just made ${newest.directory}. One process is enough`);
    return true;
  }

  async #reportOtherCluster(previous: Backup, made: Backup): Promise<void> {
    const { clusterId, origins = [], recoveredFromIds = [] } = made.manifest;
    if (previous.manifest.clusterId === clusterId) return;
    if (recoveredFromIds.includes(previous.manifest.clusterId)) {
      const { directory, successorOf } = this.#options;
      if (successorOf !== undefined) return;
      return await this.#note(
        `the cluster was recovered from cluster ${previous.manifest.clusterId}, whose backups keep the customers that ` +
          `you remove from now on. ${successionAdvice(directory, previous.manifest.clusterId)}`,
      );
    }
    if (origins.some((origin) => origin.clusterId === previous.manifest.clusterId))
      return await this.#note(
        `the cluster was restored from cluster ${previous.manifest.clusterId}, whose last chain ends with ${previous.directory}. No --keep deletes that chain`,
      );
    await this.#note(
      `WARNING: the cluster is another one than before: ${clusterId}, and ${previous.directory} is a backup of ` +
        `${previous.manifest.clusterId}. If a node has lost its data, restore that backup into a new cluster. ` +
        '--keep never deletes the last chain of a cluster',
    );
  }

  async #backUp(base: Backup | undefined): Promise<Backup> {
    const { session, admin, rate } = this.#options;
    const directory = join(this.#options.directory, scheduledBackupName(Date.now()));
    try {
      return await backUpOnce({ session, admin, directory, base, rate, isInRepository: true });
    } catch (thrown) {
      const { message, details } = RingfoldError.from(thrown);
      if (base === undefined || details.cannotContinue === undefined) throw thrown;
      await this.#note(`${message.replace(/[.;] make a full backup.*$/i, '')}. Making a full backup`);
      return await backUpOnce({ session, admin, directory, base: undefined, rate, isInRepository: true });
    }
  }

  async #cleanUp(made: Backup, lock: Lock): Promise<void> {
    const { session, directory, keepMs } = this.#options;
    const repository = await readRepository(directory);
    const note = (line: string) => this.#note(line);
    const context = {
      repository,
      ownerId: made.manifest.clusterId,
      lock,
      signal: session.stopped,
      note,
      unrestorable: this.#unrestorable,
    };
    await deleteUnfinished(context);
    const nowMs = Date.now() - this.#clockAheadMs;
    if (keepMs !== undefined) await deleteOld(context, Math.min(nowMs - keepMs, startOf(made)));
  }

  /** Runs `work`. If it fails, records and prints the error, and returns undefined. A cancellation is rethrown. */
  async #reportingFailure<Result>(
    consequence: string,
    work: () => Promise<Result>,
  ): Promise<Result | undefined> {
    try {
      return await work();
    } catch (thrown) {
      const error = RingfoldError.from(thrown);
      if (error.code === 'CANCELLED') throw error;
      this.failure ??= error;
      this.exitCode ||= exitCodeOf(error.code);
      await this.#note(`${consequence}: ${error.message} (${error.code})`);
      return undefined;
    }
  }

  async #note(line: string): Promise<void> {
    await this.#options.session.notes.line(`${momentText(Date.now())} ${printable(line)}`);
  }
}
