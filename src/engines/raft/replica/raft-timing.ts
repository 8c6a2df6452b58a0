import type { Configuration, ReplicaId } from '../../../core/raft/types.js';
import { Prng } from '../../../lib/numbers/prng.js';
import type { PromiseLength } from '../commit/read-index-rounds.js';
import type { RaftOptions } from '../consensus/options.js';

export type MessageBounds = Pick<RaftOptions<never>, 'appendBytesMax' | 'inFlightMessagesMax'>;

export interface RaftTimingOptions {
  tickMs: number;
  heartbeatMs: number;
  /** The shortest time without a leader before a replica campaigns. The longest is 1.5 times this. */
  electionTimeoutMs: number;
  seed: number;
  messageBounds?: MessageBounds;
}

type TimingOfRaft = Omit<RaftOptions<never>, 'replicaId' | 'persisted' | 'payloadSizeBytes'>;

/** Bounds what a slow or silent follower is sent before it answers. */
const IN_FLIGHT_MESSAGES_MAX = 64;
const IN_FLIGHT_BYTES_MAX = 4 * 1024 * 1024;
const APPEND_BYTES_MAX = 512 * 1024;
/**
 * Size of the appends per partition that a majority has not stored yet. Further appends are refused, and the client
 * retries.
 * Bounds the memory of a leader that cannot reach a majority.
 */
const UNCOMMITTED_BYTES_MAX = 64 * 1024 * 1024;

/**
 * The longest promise not to vote. No option changes it, because a node that restarts with other options must still
 * keep its promises. A failover can wait this long.
 */
const PROMISE_MS_MAX = 150;
/** A promise not to vote lasts at most the election timeout divided by this. */
const PROMISES_PER_ELECTION_TIMEOUT = 4;

/** The timing and limits that all groups of a node share. */
export class RaftTiming {
  readonly tickMs: number;
  readonly electionTimeoutMs: number;
  /** What this node promises a leader that confirms its leadership. */
  readonly promise: PromiseLength;
  readonly longestPromise: PromiseLength;
  private readonly heartbeatTicks: number;
  private readonly electionTicks: { min: number; max: number };
  private readonly seed: number;
  private readonly messageBounds: MessageBounds | undefined;
  /** Ticks since the node started. */
  ticks = 0;
  /** Whether the leaders on this node send heartbeats in this tick. */
  isBeat = false;
  #beatAtMs: number | undefined;

  constructor({ tickMs, heartbeatMs, electionTimeoutMs, seed, messageBounds }: RaftTimingOptions) {
    this.tickMs = tickMs;
    this.electionTimeoutMs = electionTimeoutMs;
    this.heartbeatTicks = Math.max(1, Math.round(heartbeatMs / tickMs));
    const min = Math.max(this.heartbeatTicks * 2, Math.round(electionTimeoutMs / tickMs));
    this.electionTicks = { min, max: Math.round(1.5 * min) + 1 };
    const promiseMs = Math.floor(electionTimeoutMs / PROMISES_PER_ELECTION_TIMEOUT);
    this.promise = promiseLength(Math.min(promiseMs, PROMISE_MS_MAX), tickMs);
    this.longestPromise = promiseLength(PROMISE_MS_MAX, tickMs);
    this.seed = seed;
    this.messageBounds = messageBounds;
  }

  /** A busy node has fewer ticks, while its followers' timers go on. So a late tick has heartbeats too. */
  tick(nowMs: number): void {
    const isLate = nowMs - (this.#beatAtMs ?? nowMs) >= this.heartbeatTicks * this.tickMs;
    this.isBeat = ++this.ticks % this.heartbeatTicks === 0 || isLate;
    if (this.isBeat) this.#beatAtMs = nowMs;
  }

  /** Returns a replica's timing and limits. `seen` returns its view of the group, each time that it draws a timeout. */
  raftOptions(
    group: number,
    replicaId: ReplicaId,
    seen: () => { configuration: Configuration; leader: ReplicaId | 0 },
  ): TimingOfRaft {
    const prng = Prng.seeded(this.seed, group, replicaId);
    return {
      electionTicks: this.electionTicks,
      heartbeatTicks: this.heartbeatTicks,
      isBeat: () => this.isBeat,
      inFlightMessagesMax: IN_FLIGHT_MESSAGES_MAX,
      inFlightBytesMax: IN_FLIGHT_BYTES_MAX,
      appendBytesMax: APPEND_BYTES_MAX,
      uncommittedBytesMax: UNCOMMITTED_BYTES_MAX,
      ...this.messageBounds,
      random: () => {
        const { configuration, leader } = seen();
        const place = staggered(prng.uint32() / 2 ** 32, group, replicaId, configuration, leader);
        // Skip the first tick: the others have not missed the leader by then, and would refuse their votes.
        const values = this.electionTicks.max - this.electionTicks.min + 1;
        return (1 + place * (values - 1)) / values;
      },
    };
  }
}

/** Converts a duration to ticks that last at least as long. It adds one, because the first tick may come at once. */
function promiseLength(durationMs: number, tickMs: number): PromiseLength {
  return { durationMs, ticks: 1 + Math.ceil(durationMs / tickMs) };
}

/**
 * Gives each possible successor its own part of the timeout range, so that two seldom campaign at once. The order
 * differs from group to group, which spreads the new leaders over the nodes.
 *
 * Raft draws each timeout at random between T and 2T. With our defaults, about one election in nine then has a split
 * vote, and a failed node has led so many partitions that one of them is usually delayed. In a simulation of 64 groups
 * with T = 600 ms, all have a new leader after a median of 0.67 s with these parts, and after more than a second
 * without.
 *
 * Parts may overlap while a configuration changes. That is harmless, because Raft is safe with any timeouts.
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
  // The second half of each part stays unused, because nodes count their ticks from different moments.
  return (((place + group) % successors.length) + chance / 2) / successors.length;
}
