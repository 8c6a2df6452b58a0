import type { CallOptions, Client, CustomerHistory } from '../../../client/types.js';
import { decodeCustomerRecord, decodeTombstone } from '../../../codec/rows.js';
import { CUSTOMER } from '../../../core/access/caller.js';
import type { RestoreAnswer, RestoreStep } from '../../../core/backup-restore.js';
import { indexBaseAfter, type Origin } from '../../../core/cluster/restore-origins.js';
import { HASH_SPACE_SIZE } from '../../../core/hash.js';
import { MARKS_AGGREGATE } from '../../../core/reserved-names.js';
import { type BackupRow, packedSizeBytes } from '../../../partition/backup/backup-rows.js';
import { RowDigest } from '../../../partition/backup/row-digest.js';
import type { ByteRate } from '../bandwidth-limit.js';
import type { Backup, Manifest } from '../format/manifest.js';
import { withAdditions } from '../merge/add-events.js';
import { markAdditions, suppressionAdditions, writeKeyAddition } from '../merge/additions.js';
import { mergedRows } from '../merge/merged-rows.js';
import { checkDigests } from '../verify/verify-backup.js';
import { noTotals, type RestoredTotals } from './history-writer.js';
import type { Permissions } from './known-permissions.js';
import type { CheckpointsRestore } from './restore-checkpoints.js';
import { withRestoredCounts } from './restored-counts.js';
import { RowSender } from './row-sender.js';

export interface LoadOptions {
  client: Pick<Client, 'restoreBackup'>;
  /** Backups of format 2, the oldest first. */
  chain: readonly Backup[];
  restoreId: string;
  checkpoints: CheckpointsRestore;
  /** The removals to apply. Each call starts from the beginning. */
  removals?: (() => AsyncIterable<CustomerHistory>) | undefined;
  permissions?: Permissions | undefined;
  /** Gets numbers of opt-outs that are left out, because their customers' ids are unknown. */
  onUnstored?: (count: number) => void;
  untilMs?: number | undefined;
  /**
   * Whether the caller has already checked the chain against the manifest's digests. It must if `removals` or `untilMs`
   * leave rows out.
   */
  isVerified?: boolean;
  rate?: ByteRate;
  callOptions: CallOptions;
  /** @param share the fraction of the customers that are done, from 0 to 1 */
  onProgress?: (share: number, events: number) => void;
}

/** Long enough for the election of a leader, and for a disk that stalls. */
const STEP_DEADLINE_MS = 30_000;

/**
 * Closes an empty cluster and fills it with the rows of a backup. It stays closed until the step `finish`.
 * @throws STORAGE_DAMAGED when the rows differ from the manifest's digests; any error with which the cluster refuses a step
 */
export async function loadRows(options: LoadOptions): Promise<RestoredTotals> {
  const { chain, restoreId, removals, permissions, untilMs, rate, callOptions, onProgress } = options;
  const { manifest } = chain.at(-1)!;
  const source = originOf(manifest, untilMs);
  const versionsUntil = Math.max(...manifest.parts.map((part) => part.versionsUntil ?? 0));
  const bases = { indexBase: indexBaseAfter(source), versionsUntil };
  const { partitions } = await takeStep(options, { kind: 'begin', restoreId, ...bases });

  const sender = new RowSender(partitions, async (hash, rows) => {
    await takeStep(options, { kind: 'rows', restoreId, hash, rows, sourceIndexBase: source.indexBase });
  });
  const totals = noTotals();
  const digest = options.isVerified ? undefined : new RowDigest();
  const projections = {
    at: (hash: number) => options.checkpoints.projectionsAt(hash),
    sourceIndexBase: source.indexBase,
  };
  const backedUp = async function* () {
    for await (const rows of mergedRows({ chain, removals: removals?.(), untilMs, projections })) {
      for (const row of rows) {
        digest?.add(row);
        count(row, totals);
      }
      yield rows.map((row) => withRestoredCounts(row, projections));
    }
  };
  const addedTypes = new Set<string>();
  let pages: AsyncIterable<readonly BackupRow[]> = backedUp();
  for (const additions of permissions ? additionsFor(permissions, source.takenAtMs, options) : [])
    pages = withAdditions(pages, additions, chain.at(-1)!, (type) => addedTypes.add(type));
  for await (const rows of pages) {
    const sizeBytes = rows.reduce((sum, row) => sum + packedSizeBytes(row), 0);
    await rate?.take(sizeBytes, callOptions.signal);
    await sender.add(rows);
    if (rows.length > 0) onProgress?.(rows[0]!.hash / HASH_SPACE_SIZE, totals.events);
  }
  await sender.flush();
  if (digest !== undefined)
    checkDigests(chain.at(-1)!, digest.value, '. The cluster stays closed: start a new one');
  await options.checkpoints.run({
    ranges: partitions,
    addedAfterIndex:
      addedTypes.has(CUSTOMER) || addedTypes.has(MARKS_AGGREGATE) ? bases.indexBase : undefined,
    async send(hash, content) {
      await rate?.take(content.length, callOptions.signal);
      await takeStep(options, { kind: 'keepers', restoreId, hash, content });
    },
  });
  return totals;
}

function additionsFor(permissions: Permissions, takenAtMs: number, { onUnstored }: LoadOptions) {
  const { suppressions, movedIds } = permissions;
  return [
    [writeKeyAddition(permissions)],
    ...(suppressions ? [suppressionAdditions(suppressions, onUnstored)] : []),
    ...(movedIds ? [markAdditions(movedIds, takenAtMs)] : []),
  ];
}

export function takeStep(
  { client, callOptions }: Pick<LoadOptions, 'client' | 'callOptions'>,
  step: RestoreStep,
): Promise<RestoreAnswer> {
  return client.restoreBackup(step, { deadlineMs: STEP_DEADLINE_MS, ...callOptions });
}

/** The cluster that was backed up, as the restored one remembers it. The node that finishes adds the time of the restore. */
export function originOf(manifest: Manifest, untilMs: number | undefined): Origin {
  const { clusterId, foundedPartitionCount = 0, startedAt, parts } = manifest;
  return {
    clusterId,
    foundedPartitionCount,
    takenAtMs: Date.parse(startedAt),
    restoredAtMs: 0,
    ...(untilMs !== undefined && { untilMs }),
    indexBase: Math.max(...parts.map(({ indexBase = 0 }) => indexBase)),
    parts: parts.map(({ restoredAtIndex = 0, marks = [], ...part }) => ({ ...part, restoredAtIndex, marks })),
  };
}

function count({ kind, value }: BackupRow, totals: RestoredTotals): void {
  if (kind === 'value') totals.values++;
  else if (kind === 'tombstone') totals.removals += decodeTombstone(value).streams.length;
  else if (kind === 'customer')
    for (const { firstRevision, lastRevision } of decodeCustomerRecord(value).streams)
      totals.events += lastRevision - firstRevision + 1;
}
