import { FEATURE_LEVEL, olderNodeRuns, PREVIOUS_LEVEL, raiseNotice } from '../../core/feature-levels.js';
import { markOf } from '../../core/stream/term-marks.js';
import { type Clock, sleep } from '../../ports/clock.js';
import type { Logger } from '../../ports/logger.js';
import type { Random } from '../../ports/random.js';
import type { ClusterTables, StoredRecord } from './cluster-tables.js';
import { LEASE_MS } from './members.js';

const POLL_INTERVAL_MS = 200;

/**
 * Raises the record to the previous level, unless it has changed meanwhile. An older node that starts or wakes up later
 * reads the record before it takes a partition, and stops.
 * @throws INVALID_CONFIGURATION if an older node renews its lease
 */
export async function raiseStore(
  tables: ClusterTables,
  { mark, record }: StoredRecord,
  { clock, random, logger }: { clock: Clock; random: Random; logger: Logger },
): Promise<void> {
  const olderNodes = async () =>
    (await tables.nodes()).filter(({ profile }) => profile.featureLevelMax < FEATURE_LEVEL);
  // A node that was killed leaves its row, so only a new beat shows that one runs.
  let older = await olderNodes();
  const beats = new Map(older.map(({ profile, beat }) => [profile.nodeId, beat]));
  const endsAtMs = clock.monotonicMs() + LEASE_MS;
  while (older.length > 0 && clock.monotonicMs() < endsAtMs) {
    await sleep(clock, POLL_INTERVAL_MS);
    older = await olderNodes();
    const running = older.find(({ profile, beat }) => beats.get(profile.nodeId) !== beat);
    if (running !== undefined) throw olderNodeRuns(running.profile.addresses.client, record.featureLevel);
  }
  for (const { profile, beat } of older) await tables.expire(profile.nodeId, beat);
  logger.warn({}, raiseNotice(record.featureLevel));
  const raised = { ...record, index: record.index + 1, featureLevel: PREVIOUS_LEVEL };
  await tables.replaceRecord(mark, { mark: markOf(random.uuid()), record: raised });
}
