/** The calls with which `ringfold backup` reads the rows of a cluster. See docs/internals/decisions/0035-backups-hold-rows.md. */

import type { Account } from './access/account.js';
import type { RecordedModel } from './cluster/recorded-model.js';
import type { Origin } from './cluster/restore-origins.js';
import type { CallContext } from './customer-store.js';
import { RingfoldError } from './errors.js';
import type { KeyRange } from './key-range.js';
import type { ModelSummary } from './model/model-summary.js';
import type { MarkedPosition, TermMark } from './stream/term-marks.js';

export interface BeginBackupRequest {
  /** The call fails if another cluster answers. */
  readonly clusterId: string;
  /** Partitions that end at or before this hash are left out. */
  readonly fromHash: number;
  /** If true, the parts have their digests, but not the customers' rows. This also works during a restore. */
  readonly digestsOnly?: boolean;
}

/** A snapshot of one partition, which a node keeps open until the backup has read it. */
export interface OpenPart extends KeyRange, MarkedPosition {
  readonly partition: number;
  readonly nodeId: string;
  /** When the snapshot was taken, by the clock of the node `nodeId`. */
  readonly takenAtMs: number;
  /**
   * If true, the part must be of the same moment as all others, because a consumer's write may be in flight between
   * them.
   */
  readonly hasConsumers: boolean;
}

/** A cluster at one moment. */
export interface BackupMoment {
  readonly momentId: string;
  readonly foundedPartitionCount: number;
  readonly model: ModelSummary;
  readonly accounts: readonly Account[];
  readonly origins: readonly Origin[];
  /** As in the cluster's record. */
  readonly recoveredFromIds: readonly string[];
  readonly recordedModel?: RecordedModel | undefined;
  /** In the order of their ranges, without a gap. */
  readonly parts: readonly OpenPart[];
}

export interface ReadBackupRequest {
  readonly clusterId: string;
  readonly momentId: string;
  /** `partition` and the next field are copied from the part. */
  readonly partition: number;
  readonly nodeId: string;
  /** If set, the node sends only what has changed since this position. */
  readonly since?: MarkedPosition;
}

/** Customers' rows in backup order. A chunk without rows reports progress. */
export interface RowChunk {
  readonly kind: 'rows';
  readonly rows: Uint8Array;
  /** The hashes that the chunk covers, both included. */
  readonly firstHash: number;
  readonly lastHash: number;
  readonly events: number;
  /** The number of values, including the unchanged values that the chunk leaves out. */
  readonly values: number;
  readonly removals: number;
}

/** Describes all live rows of a part, including the rows that an incremental part leaves out. */
export interface PartSummary {
  readonly kind: 'summary';
  readonly marks: readonly TermMark[];
  /** This field and the next are 0 unless the partition was restored. */
  readonly restoredAtIndex: number;
  readonly indexBase: number;
  /** No value has ever had a higher version. */
  readonly versionsUntil: number;
  /** The number of rows and their checksum, for each kind of row. */
  readonly digests: Readonly<Record<string, { readonly rows: number; readonly checksum: number }>>;
  /** When the oldest event was recorded; undefined without events. */
  readonly firstEventAtMs: number | undefined;
}

/** A part consists of chunks of rows, then the records of views and consumers, then one summary. */
export type BackupItem = RowChunk | { readonly kind: 'keepers'; readonly record: Uint8Array } | PartSummary;

/** The parts of a moment that these nodes keep open. */
export interface OpenMoment {
  readonly momentId: string;
  readonly nodeIds: readonly string[];
}

/** All methods fail with RingfoldError and nothing else. */
export interface BackupAdmin {
  /**
   * Opens a snapshot of each partition, which together form one moment of the cluster.
   * @throws INVALID_ARGUMENT (another cluster or a restore in progress), UNAVAILABLE
   */
  begin(request: BeginBackupRequest, context: CallContext): Promise<BackupMoment>;
  /**
   * Streams the contents of a part. Each part can be read only once.
   * @throws INVALID_ARGUMENT (another cluster, or `since` is of another history), STORAGE_DAMAGED, UNAVAILABLE
   */
  read(request: ReadBackupRequest, context: CallContext): AsyncIterable<BackupItem>;
  /** Keeps the unread parts open for another minute. Nodes that do not answer are passed over. */
  keep(moment: OpenMoment, context: CallContext): Promise<void>;
  /** Closes the unread parts. Nodes that do not answer are passed over. */
  end(moment: OpenMoment, context: CallContext): Promise<void>;
}

export function clusterChanged(expectedId: string, foundId: string): RingfoldError {
  return new RingfoldError(
    'INVALID_ARGUMENT',
    `the backup began in cluster ${expectedId}, but cluster ${foundId} now answers at that address. ` +
      'Check whether the node has lost its data directory',
    { details: { clusterChanged: true } },
  );
}

/** Says how a cluster takes over the backups of another one. */
export function successionAdvice(repository: string, clusterId: string): string {
  const command = `ringfold backup ${repository} --once --successor-of ${clusterId}`;
  return `If ${clusterId} is gone for good, run \`${command}\` on the cluster that has replaced it`;
}
