/** The options of `ringfold recover`. */
export interface RecoverOptions {
  dataDirectory: string;
  /** Continue without the lost data. Otherwise nothing is changed. */
  acceptLoss: boolean;
  /** Make this node's data a cluster of its own, although other nodes have replicas of it. Default: no. */
  forceNewCluster?: boolean;
  /** Aborts the work, and then nothing is changed. */
  signal?: AbortSignal;
}

/** The report of `ringfold recover`. `--json` prints it as it is. */
export interface RecoveryReport {
  /** Nothing is damaged, or the store was repaired and can be served. */
  healthy: boolean;
  findings: readonly Finding[];
  /** What is permanently lost, by kind. Kinds without a loss are left out. */
  lost: Readonly<Partial<Losses>>;
  partitions: readonly RecoveredPartition[];
  /** Other nodes have replicas of this data. They replace what is damaged, so no loss is accepted. */
  hasCopiesElsewhere?: true;
  /** The node leaves its cluster, and its data becomes, or would become, a new one. */
  isNewCluster?: true;
  /** Holds events that were readable but cannot be served, in the format of `ringfold export`. */
  salvageFile?: string;
}

/**
 * damage: something is lost or cannot be trusted. warning: a fault that is repaired without loss. note: information.
 */
export type Severity = 'note' | 'warning' | 'damage';

export interface Finding {
  severity: Severity;
  /** A partition, a customer, a file. */
  where: string;
  what: string;
}

export interface Losses {
  /** Events that are known to have existed. */
  events: number;
  /** Customers with no event left that can be served. */
  customers: number;
  /** Append ids of surviving events. A retry is still recognised, but its events cannot be compared. */
  appendIds: number;
  values: number;
  /** What a consumer remembered of a stream: its state, timers, parked events and pending writes. */
  consumerStates: number;
  /** Records of removed streams. */
  tombstones: number;
  /**
   * Acknowledged batches. The other counts cover their contents only as far as the remaining rows reveal them. A
   * missing file of the write-ahead log counts as one batch.
   */
  batches: number;
  /**
   * Appends and removals of which no row is left. Their events count in `events` if a later event of the stream reveals
   * them. Changes of membership, updates of views and retried appends count too. Partitions that were split have no count.
   */
  logEntries: number;
  /** Unapplied entries after a gap in a log. It is unknown whether they were acknowledged. */
  unappliedEntries: number;
  /** Partitions that only other nodes have, when this one leaves its cluster. */
  partitions: number;
}

export interface RecoveredPartition {
  partition: number;
  state: 'healthy' | 'damaged' | 'recovered';
  /** Customers and events that can be served, or could be after a recovery. */
  customers: number;
  events: number;
}
