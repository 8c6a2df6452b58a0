import { decodeAppendRecord, encodeAppendRecord } from '../../../codec/rows.js';
import { isRedactedAppend } from '../../../core/redaction.js';
import { NO_BYTES } from '../../../lib/binary/bytes.js';
import { type BackupRow, storeKeyOf, streamOf } from '../../../partition/backup/backup-rows.js';
import { redactedCommit } from '../../../partition/backup/redacted-commit.js';
import { parseDigestKey } from '../../../partition/rows/keys.js';
import { digestOfRow, type HashHeads } from './customer-heads.js';

/**
 * Returns a function that applies the redactions in these tombstones to commits and append ids. An incremental backup
 * does not repeat a redacted commit: its tombstone says how to change the one in the earlier backup.
 */
export function redacting(heads: HashHeads): (rows: BackupRow[]) => BackupRow[] {
  if (![...heads.values()].some(({ tombstone }) => tombstone?.redactions?.length)) return (rows) => rows;
  const redacted = (row: BackupRow): BackupRow => {
    const redactions = heads.get(digestOfRow(row))?.tombstone?.redactions;
    if (redactions === undefined) return row;
    if (row.kind === 'commit') return { ...row, value: redactedCommit(row.value, streamOf(row), redactions) };
    if (row.kind !== 'appendId' || !isRedactedAppend(redactions, parseDigestKey(storeKeyOf(row)).rest))
      return row;
    return {
      ...row,
      value: encodeAppendRecord({ ...decodeAppendRecord(row.value), requestDigest: NO_BYTES }),
    };
  };
  return (rows) => rows.map(redacted);
}
