/** The restore of a whole backup into an empty cluster (docs/internals/decisions/0036). */

import type { Account } from './access/account.js';
import type { FinishedRestore } from './cluster/cluster-record.js';
import type { ModelDeclaration, RecordedModel } from './cluster/recorded-model.js';
import type { Origin } from './cluster/restore-origins.js';
import type { CallContext } from './customer-store.js';
import type { KeyRange } from './key-range.js';
import type { ModelSummary } from './model/model-summary.js';
import type { ClusterBuilds } from './view-builds.js';

export interface BackupRestores {
  /**
   * Takes one step: `check`, `begin`, all `rows`, all `keepers`, then `finish`. Every step may be repeated. Once the
   * restore is complete, a step changes nothing and its answer says so.
   * @throws INVALID_ARGUMENT when the cluster has data, or another restore is under way
   */
  restoreBackup(step: RestoreStep, context: CallContext): Promise<RestoreAnswer>;
}

export type RestoreStep = ClusterRestoreStep | PartitionRestoreStep;

interface StepBase {
  /** The same for every attempt at the same backup with the same options. */
  readonly restoreId: string;
}

export type ClusterRestoreStep = StepBase &
  (
    | { readonly kind: 'check'; readonly cutVersions: readonly TruncationVersion[] }
    | ({ readonly kind: 'begin' } & RestoreBases)
    | {
        readonly kind: 'finish';
        readonly accounts: readonly Account[];
        readonly origins: readonly Origin[];
        readonly model?: RecordedModel;
      }
  );

/** A step for the partition that covers `hash`. Callers send `rows` and `keepers`. Only nodes send the other kinds. */
export type PartitionRestoreStep = StepBase & { readonly hash: number } & (
    | { readonly kind: 'rows'; readonly rows: Uint8Array; readonly sourceIndexBase: number }
    | { readonly kind: 'keepers'; readonly content: Uint8Array }
    | { readonly kind: PartitionAction }
    | ({ readonly kind: 'begin_partition' } & RestoreBases)
  );

export const PARTITION_ACTIONS = ['inspect', 'reserve', 'release', 'open'] as const;
export type PartitionAction = (typeof PARTITION_ACTIONS)[number];

/** The highest index and value version of the backup. The restored cluster continues above them. */
export interface RestoreBases {
  /** No restored commit has a higher origin index. */
  readonly indexBase: number;
  /** No value in the source had a higher version. */
  readonly versionsUntil: number;
}

/** The backup has truncated streams of this aggregate whose states are of this version. */
export interface TruncationVersion {
  readonly aggregateType: string;
  readonly stateVersion: number;
}

export interface RestoreAnswer {
  /** The partitions that the step affected, in the order of their ranges. */
  readonly partitions: readonly RestoredPartition[];
  /** The answering node's model; empty except for `check`. */
  readonly model: ModelSummary;
  /** The answering node's indexes and projections, encoded. Only the answer to `check` has them. */
  readonly views?: Uint8Array;
  /** The answering node's model, as it declares it. Only the answer to `check` has it. */
  readonly declaration?: ModelDeclaration | undefined;
  /** Undefined: the restore is not complete. */
  readonly finished: FinishedRestore | undefined;
  /** Only in the answer to a `check` of a complete restore, and only if the cluster can tell. */
  readonly builds?: ClusterBuilds | undefined;
}

export interface RestoredPartition extends KeyRange {
  /** The log index that all restored rows get. 0: this restore has not begun there. */
  readonly restoredAtIndex: number;
}
