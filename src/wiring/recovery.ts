/** Puts the adapters together for `ringfold recover`, which checks the data directory of a stopped node. */
import { readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { CheckedStorage } from '../adapters/checked-storage.js';
import { directoryError, missingStore } from '../adapters/data-directory/directory-error.js';
import { lockDirectory } from '../adapters/data-directory/directory-lock.js';
import { raiseFormat, readOrUndefined, requireIdentity } from '../adapters/data-directory/identity-file.js';
import { type DataDirectoryLayout, layoutOf } from '../adapters/data-directory/layout.js';
import { SALVAGE_FILE_PREFIX } from '../adapters/data-directory/recovery-copies.js';
import {
  exists,
  finishStoreReplacement,
  replaceStore,
  timestampText,
} from '../adapters/data-directory/replace-store.js';
import { SalvageFile } from '../adapters/data-directory/salvage-file.js';
import { segmentFileName } from '../adapters/data-directory/segment-files.js';
import { LevelDbStore } from '../adapters/leveldb/leveldb-store.js';
import { rescueStore } from '../adapters/leveldb/rescue/rescue-store.js';
import { isReadFailure } from '../adapters/leveldb/verify/finding.js';
import { verifyFiles } from '../adapters/leveldb/verify-files.js';
import type { Segments } from '../adapters/logged-storage/replay.js';
import { salvageLog } from '../adapters/logged-storage/salvage-log.js';
import { pinoLogger } from '../adapters/pino-logger.js';
import { sha256Digest } from '../adapters/sha256-digest.js';
import { systemClock } from '../adapters/system-clock.js';
import { systemRandom } from '../adapters/system-random.js';
import { RingfoldError } from '../core/errors.js';
import { PREVIOUS_LEVEL } from '../core/feature-levels.js';
import type { RecoverOptions, RecoveryReport } from '../core/recovery-report.js';
import { recoverStore } from '../engines/raft/recovery/recover-store.js';
import { RecoveryFindings } from '../engines/raft/recovery/recovery-findings.js';
import { ALL_ROWS } from '../engines/raft/recovery/store-under-recovery.js';
import type { Segment } from '../ports/log-files.js';
import type { Logger } from '../ports/logger.js';

export type { RecoveryReport } from '../core/recovery-report.js';

/** `logger` receives the progress every second. By default, it writes to standard error. */
type Options = RecoverOptions & { logger?: Logger };

const NO_STORE_YET: RecoveryReport = {
  healthy: true,
  findings: [{ severity: 'note', where: 'store', what: 'there is none yet: no node was ever started here' }],
  lost: {},
  partitions: [],
};

/**
 * Checks a data directory that no node is using, and reports what is damaged or lost. With `acceptLoss` it makes the
 * rest fit to serve, and keeps the damaged store beside it. See docs/reference/recovery.md.
 *
 * @throws DATA_DIRECTORY_IN_USE, DATA_DIRECTORY_UNSUPPORTED, CANCELLED, STORAGE_FULL, STORAGE_FAILED
 * @throws STORAGE_DAMAGED if even LevelDB's repair cannot make a store of what is left
 * @throws INVALID_ARGUMENT for `acceptLoss` if other nodes can replace the lost data
 */
export async function recover(options: Options): Promise<RecoveryReport> {
  try {
    return await recoverLocked(options);
  } catch (thrown) {
    throw directoryError(options.dataDirectory, thrown);
  }
}

async function recoverLocked(options: Options): Promise<RecoveryReport> {
  const layout = layoutOf(options.dataDirectory);
  await requireIdentity(layout);
  const release = await lockDirectory(layout.lock, layout.root);
  try {
    await finishStoreReplacement(layout, systemClock.nowMs());
    return await new DirectoryRecovery(layout, options).run();
  } finally {
    await release();
  }
}

/** One recovery of a locked directory. */
class DirectoryRecovery {
  private readonly layout: DataDirectoryLayout;
  private readonly options: Options;
  private readonly log = new RecoveryFindings();
  private readonly startedAtMs = systemClock.nowMs();
  private readonly salvage: SalvageFile;
  /** Once set, the recovered copy may have replaced the store, so the salvage file must be kept. */
  private isTakingOver = false;

  constructor(layout: DataDirectoryLayout, options: Options) {
    this.layout = layout;
    this.options = options;
    const name = `${SALVAGE_FILE_PREFIX}${timestampText(this.startedAtMs)}.jsonl`;
    this.salvage = new SalvageFile(join(layout.root, name));
  }

  async run(): Promise<RecoveryReport> {
    try {
      const suspicion = await readOrUndefined(this.layout.suspectFile);
      if (!(await exists(this.layout.store))) {
        if (suspicion === undefined) return NO_STORE_YET;
        throw missingStore(this.layout.root, this.layout.store);
      }
      if (suspicion !== undefined)
        this.log.warning('suspect.json', `the disk failed while the node was running: ${suspicion.trim()}`);
      const report = await this.recoverCopy();
      return this.options.acceptLoss && this.log.problems > 0 ? await this.accept(report) : report;
    } catch (error) {
      if (!this.isTakingOver) await this.salvage.discard();
      throw error;
    } finally {
      await rm(this.layout.recovering, { recursive: true, force: true });
    }
  }

  private async recoverCopy(): Promise<RecoveryReport> {
    const { acceptLoss, forceNewCluster = false, signal, logger = pinoLogger() } = this.options;
    const { findings, isRelisted } = await rescueStore(this.layout.store, this.layout.recovering);
    for (const { file, offset, what } of findings)
      this.log.damage(`store/${file}`, offset === 0 ? what : `${what}, at byte ${offset}`);
    const damaged = [...new Set(findings.map(({ file }) => file))];
    const countOf = (ending: string) => damaged.filter((file) => file.endsWith(ending)).length;
    const segments = await this.readSegments();
    const store = new LevelDbStore({ directory: this.layout.recovering });
    const { unmergedSizeBytesMax } = store;
    const { storage, suspicion } = await CheckedStorage.open(store, { unmergedSizeBytesMax });
    try {
      const report = await recoverStore({
        storage,
        suspicion,
        log: this.log,
        logger,
        signal,
        salvageLog: () => salvageLog(segments, storage),
        damagedFiles: { logs: countOf('.log'), tables: countOf('.ldb') },
        // Without `acceptLoss` this is a dry run, and the copy is discarded.
        salvage: acceptLoss ? this.salvage : { line: async () => undefined },
        acceptsLoss: acceptLoss,
        isNewCluster: forceNewCluster,
        clock: systemClock,
        random: systemRandom,
        digest: sha256Digest,
      });
      if (acceptLoss && isRelisted) await storage.compact(ALL_ROWS);
      return report;
    } finally {
      await storage.close();
    }
  }

  /**
   * Reads both segments of the write-ahead log. An unreadable one is treated as empty, so that the recovery continues.
   */
  private async readSegments(): Promise<Segments> {
    const read = (segment: Segment) =>
      readFile(join(this.layout.store, segmentFileName(segment))).catch((thrown) => {
        if (isReadFailure(thrown)) return Buffer.alloc(0);
        throw thrown;
      });
    return [await read(0), await read(1)];
  }

  private async accept(report: RecoveryReport): Promise<RecoveryReport> {
    await this.salvage.finish();
    await this.verifyCopy();
    // The copy has rows that older releases do not know.
    await raiseFormat(this.layout, PREVIOUS_LEVEL);
    this.isTakingOver = true;
    const damagedStore = await replaceStore(this.layout, this.startedAtMs);
    this.log.note(
      damagedStore,
      'the damaged store is kept here; no receipt of an erasure is complete until you delete it',
    );
    const { path, lineCount } = this.salvage;
    const salvaged = lineCount === 0 ? {} : { salvageFile: path };
    if (lineCount > 0) {
      this.log.note(path, `events that stand after a gap: ${lineCount}; \`ringfold import\` takes them back`);
    }
    return { ...report, findings: this.log.findings, ...salvaged };
  }

  /** Checks the files of the recovered copy, because a faulty disk may have damaged them too. */
  private async verifyCopy(): Promise<void> {
    const [finding] = await verifyFiles(this.layout.recovering);
    if (finding === undefined) return;
    throw new RingfoldError(
      'STORAGE_DAMAGED',
      `the recovered copy is damaged, too (${finding.file}: ${finding.what}), so the store was left as it is. ` +
        'Check the disk, copy the data directory to another one, and recover it there',
    );
  }
}
