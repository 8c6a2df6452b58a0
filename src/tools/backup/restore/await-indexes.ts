import { setTimeout as sleep } from 'node:timers/promises';
import { RingfoldError } from '../../../core/errors.js';
import { type ClusterBuilds, delaysReadiness, outlookText } from '../../../core/view-builds.js';
import { type Progress, startProgress } from '../../terminal/progress.js';
import type { Session } from '../../terminal/session.js';

/** The pause between two questions doubles between these bounds. */
const POLL_MS_MIN = 25;
const POLL_MS_MAX = 1000;
/** Long enough for the election of a leader. */
const SILENCE_MS_MAX = 30_000;
const BROKE_OFF_NOTE =
  'All data is restored, and the cluster goes on building its indexes. To wait for them, run the same command again.';

/**
 * The last step of a restore: waits until the views that make the store ready answer in every partition, or have stopped.
 * Returns the last answer.
 * @throws CANCELLED; UNAVAILABLE if a partition stays silent
 */
export async function awaitIndexes(
  session: Session,
  ask: () => Promise<ClusterBuilds>,
): Promise<ClusterBuilds> {
  const { stopped, notes } = session;
  const silenceMsMax = session.settings.deadlineMs ?? SILENCE_MS_MAX;
  let completeAtMs = performance.now();
  let progress: Progress | undefined;
  try {
    for (let pauseMs = POLL_MS_MIN; ; pauseMs = Math.min(2 * pauseMs, POLL_MS_MAX)) {
      const known = await ask();
      const awaited = known.builds.filter((build) => delaysReadiness(build) && build.state !== 'stopped');
      if (known.isComplete && awaited.length === 0) return known;
      if (known.isComplete) {
        completeAtMs = performance.now();
        const slowest = awaited.reduce((one, other) => (other.percent < one.percent ? other : one));
        progress ??= startProgress(session, 'indexes', 100, { hasEstimate: false });
        progress.update(slowest.percent, outlookText(slowest));
      } else if (performance.now() - completeAtMs >= silenceMsMax) {
        throw new RingfoldError('UNAVAILABLE', 'some partitions do not answer; see `ringfold status`');
      }
      await sleep(pauseMs, undefined, { signal: stopped }).catch((cause: unknown) => {
        throw new RingfoldError('CANCELLED', 'stopped while waiting for the indexes', { cause });
      });
    }
  } catch (thrown) {
    progress?.stop();
    // The output may be closed after an interruption.
    await notes.prose(BROKE_OFF_NOTE).catch(() => undefined);
    throw thrown;
  } finally {
    progress?.stop();
  }
}
