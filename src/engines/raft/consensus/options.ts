import type { PersistedReplica, ReplicaId } from '../../../core/raft/types.js';

export interface RaftOptions<Payload> {
  readonly replicaId: ReplicaId;
  readonly persisted: PersistedReplica<Payload>;
  /** Returns the term mark for a term that this replica leads, or undefined while others may not support marks. */
  readonly newMark?: () => number | undefined;
  /** Returns a number in [0, 1), for election timeouts. */
  readonly random: () => number;
  /**
   * A replica campaigns after hearing from no leader for a time drawn from this range. `min` is also how long a leader
   * lasts without a quorum, and how long a replica refuses its vote after hearing from a leader.
   */
  readonly electionTicks: { readonly min: number; readonly max: number };
  /** Whether the replica's node should leave the leadership to others. Default: false. */
  readonly isSick?: () => boolean;
  /** Must be well below `electionTicks.min`. */
  readonly heartbeatTicks: number;
  /** Whether this tick has heartbeats, instead of every `heartbeatTicks`. Leaders that share it also share their frames. */
  readonly isBeat?: () => boolean;
  /** Bounds the unacknowledged append requests to one replica, together with `inFlightBytesMax`. */
  readonly inFlightMessagesMax: number;
  readonly inFlightBytesMax: number;
  /** The size of the entries in one append request. A request has at least one entry. */
  readonly appendBytesMax: number;
  /** A leader refuses proposals once its uncommitted entries reach this size. */
  readonly uncommittedBytesMax: number;
  readonly payloadSizeBytes: (payload: Payload) => number;
}
