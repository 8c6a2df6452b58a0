import type { Configuration, ReplicaId } from '../../../core/raft/types.js';
import { Prng } from '../../../lib/prng.js';
import type { RaftOptions } from '../consensus/options.js';

export interface RaftTimingOptions {
  tickMs: number;
  heartbeatMs: number;
  /** The least time without a leader before a replica asks to become it; the most is half as long again. */
  electionTimeoutMs: number;
  seed: number;
}

type TimingOfRaft = Omit<RaftOptions<never>, 'replicaId' | 'persisted' | 'payloadSizeBytes'>;

/** A slow or silent follower is sent no more than this before it answers. */
const IN_FLIGHT_MESSAGES_MAX = 64;
const IN_FLIGHT_BYTES_MAX = 4 * 1024 * 1024;
const APPEND_BYTES_MAX = 512 * 1024;
/**
 * Bounds the memory of a leader that cannot reach a majority.
 * @limit write Appends per partition that a majority has not stored yet. Further appends are refused, and the client
 * retries.
 */
const UNCOMMITTED_BYTES_MAX = 64 * 1024 * 1024;

/** Time and bounds of all groups on a node. */
export class RaftTiming {
  readonly tickMs: number;
  readonly electionTimeoutMs: number;
  private readonly heartbeatTicks: number;
  private readonly electionTicks: { min: number; max: number };
  private readonly seed: number;
  /** Ticks of the node so far. */
  ticks = 0;

  constructor({ tickMs, heartbeatMs, electionTimeoutMs, seed }: RaftTimingOptions) {
    this.tickMs = tickMs;
    this.electionTimeoutMs = electionTimeoutMs;
    this.heartbeatTicks = Math.max(1, Math.round(heartbeatMs / tickMs));
    const min = Math.max(this.heartbeatTicks * 2, Math.round(electionTimeoutMs / tickMs));
    this.electionTicks = { min, max: Math.round(1.5 * min) + 1 };
    this.seed = seed;
  }

  /** Leaders on this node send heartbeats in this tick. */
  get isBeat(): boolean {
    return this.ticks % this.heartbeatTicks === 0;
  }

  /** @param seen the group as the replica sees it when it draws a timeout */
  raftOptions(
    group: number,
    replicaId: ReplicaId,
    seen: () => { configuration: Configuration; leader: ReplicaId | 0 },
  ): TimingOfRaft {
    const prng = Prng.seeded(this.seed, group, replicaId);
    return {
      electionTicks: this.electionTicks,
      heartbeatTicks: this.heartbeatTicks,
      sharedTicks: () => this.ticks,
      inFlightMessagesMax: IN_FLIGHT_MESSAGES_MAX,
      inFlightBytesMax: IN_FLIGHT_BYTES_MAX,
      appendBytesMax: APPEND_BYTES_MAX,
      uncommittedBytesMax: UNCOMMITTED_BYTES_MAX,
      random: () => {
        const { configuration, leader } = seen();
        const place = staggered(prng.uint32() / 2 ** 32, group, replicaId, configuration, leader);
        // Not in the first tick: by then the others have not missed the leader, and refuse their votes.
        const values = this.electionTicks.max - this.electionTicks.min + 1;
        return (1 + place * (values - 1)) / values;
      },
    };
  }
}

/**
 * Draws the election timeout of each voter that may succeed the leader from a part of the range that is its own, so that
 * two seldom campaign at once (docs/internals/decisions/0009). Who comes first differs from group to group.
 */
function staggered(
  chance: number,
  group: number,
  replicaId: ReplicaId,
  { replicas }: Configuration,
  leader: ReplicaId | 0,
): number {
  const successors = replicas.filter(({ id, role }) => role === 'voter' && id !== leader).map(({ id }) => id);
  const place = successors.sort((a, b) => a - b).indexOf(replicaId);
  if (place === -1) return chance;
  // The second half of each part stays free: nodes count their ticks from different moments.
  return (((place + group) % successors.length) + chance / 2) / successors.length;
}
