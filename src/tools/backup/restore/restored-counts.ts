import { decodeTombstone, encodeTombstone } from '../../../codec/rows.js';
import { RESTORED_BUILD, rangesOf } from '../../../core/stream/counted-revisions.js';
import type { BackupRow } from '../../../partition/backup/backup-rows.js';
import type { RestoredProjections } from '../merge/left-out-counts.js';

/**
 * Leaves in a tombstone only the counts of the builds that are restored. The cluster numbers them anew, and could then
 * not tell them from earlier builds of the same version.
 */
export function withRestoredCounts(row: BackupRow, projections: RestoredProjections): BackupRow {
  const tombstone = row.kind === 'tombstone' ? decodeTombstone(row.value) : undefined;
  if (tombstone?.counted === undefined) return row;
  const builds = projections.at(row.hash).map(({ id, build }) => ({ id, number: RESTORED_BUILD, ...build }));
  const counted = tombstone.counted.map((stream) => ({
    ...stream,
    ranges: builds.flatMap((build) => rangesOf(stream, build)),
  }));
  return { ...row, value: encodeTombstone({ ...tombstone, counted }) };
}
