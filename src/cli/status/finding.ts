/** A problem makes the cluster degraded; a warning is worth knowing. */
export interface Finding {
  readonly severity: 'problem' | 'warning';
  /** For programs. */
  readonly kind: FindingKind;
  /** For people. */
  readonly message: string;
  /** The nodes at fault, if the finding is about their health. */
  readonly nodeIds?: readonly string[];
  /** The partitions that have no leader or no majority. */
  readonly partitions?: readonly number[];
  /** With `derived_being_built`: the views that share a pass, and its progress in the whole cluster. */
  readonly build?: {
    readonly views: readonly { readonly kind: string; readonly name: string }[];
    readonly percent: number;
    /** Absent until there is an estimate. */
    readonly leftMs?: number | undefined;
  };
}

export type FindingKind =
  | 'no_tolerance'
  | 'too_few_nodes'
  | 'critical_zone'
  | 'no_leader'
  | 'no_majority'
  | 'too_few_voters'
  | 'even_voters'
  | 'drain_waits'
  | 'member_failed'
  | 'member_dead'
  | 'member_suspect'
  | 'member_silent'
  | 'member_sick'
  | 'member_unsteady'
  | 'clock_wrong'
  | 'replica_problem'
  | 'old_copies_block'
  | 'rolled_back'
  | 'being_restored'
  | 'job_stalled'
  | 'erasure_late'
  | 'erasure_busy'
  | 'manifest_overgrown'
  | 'sales_unfinished'
  | 'consents_unfinished'
  | 'model_lacks'
  | 'models_differ'
  | 'model_rollout'
  | 'model_unreadable'
  | 'model_failing'
  | 'fold_failed'
  | 'function_looping'
  | 'customer_replaced'
  | 'segment_failed'
  | 'derived_being_built'
  | 'derived_stopped'
  | 'derived_partial'
  | 'derived_failing'
  | 'derived_changed'
  | 'derived_slow'
  | 'derived_clashing'
  | 'unique_not_enforced'
  | 'consumer_blocked'
  | 'consumer_lagging'
  | 'consumer_parked'
  | 'retention_held'
  | 'webhooks_lost'
  | 'backups_left'
  | 'ports_unprotected'
  | 'certificate_expiring'
  | 'certificate_expired'
  | 'certificate_refused'
  | 'certificate_doubtful'
  | 'database_unavailable'
  | 'database_unsafe'
  | 'upgrade_waits';
