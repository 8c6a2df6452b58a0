import type { Clock } from '../../ports/clock.js';
import type { Logger } from '../../ports/logger.js';
import type { RepairListener } from '../leveldb/repair/repair-store.js';
import type { CheckProgress } from '../leveldb/verify-files.js';

const INTERVAL_MS = 2000;

/** Logs how far the check of a store's files has come, so that a long start does not look hung. A short one is silent. */
export function loggedProgress(logger: Logger, clock: Pick<Clock, 'monotonicMs'>): CheckProgress {
  let loggedAtMs = clock.monotonicMs();
  return (part, checkedBytes, totalBytes) => {
    const nowMs = clock.monotonicMs();
    if (nowMs < loggedAtMs + INTERVAL_MS) return;
    loggedAtMs = nowMs;
    const percent = Math.floor((100 * checkedBytes) / totalBytes);
    logger.info({ checkedBytes, totalBytes }, `checking the store's ${part}: ${percent} %`);
  };
}

/** Logs the progress of the checks before a start, and what the repair has found. */
export function loggedCheck(logger: Logger, clock: Pick<Clock, 'monotonicMs'>, root: string): RepairListener {
  return {
    onProgress: loggedProgress(logger, clock),
    onOutdatedRows: (rowCount) =>
      logger.warn(
        { rowCount },
        'an earlier release has read outdated rows from this store. They are repaired, but it may have ' +
          `overwritten events: stop the node, and run \`ringfold recover --data-dir ${root}\``,
      ),
  };
}
