import type { ClusterRecord } from '../../../core/cluster/record.js';
import { RingfoldError } from '../../../core/errors.js';
import { checkFeatureLevel } from '../../../partition/history/restore-history.js';
import type { Clock } from '../../../ports/clock.js';
import type { PartitionLog } from '../../../ports/partition-log.js';
import type { PeerTransport } from '../../../ports/peer-transport.js';
import { FEATURE_LEVEL_MIN } from './identity.js';
import { askLevels } from './software-levels.js';

export interface ClusterLevelOptions {
  clock: Clock;
  peers: PeerTransport;
  /** The node that leads the cluster group, if known and not this one. */
  leaderNodeId: () => string | undefined;
  /** This node's replica of the cluster group. */
  log: () => Pick<PartitionLog<unknown, unknown>, 'readBarrier'> | undefined;
  otherMembers: () => readonly string[];
}

/**
 * @limit cluster Time that `ringfold upgrade` waits for running nodes to learn the new feature level. The command stops
 * waiting.
 */
const SPREAD_MS_MAX = 2000;
const POLL_MS = 20;
const RETRY_MS = 50;

/**
 * The cluster's feature level. A node's record may lag, and then it refuses what the cluster can do. So a refusal is final
 * only after the leader of the cluster group has confirmed it.
 */
export class ClusterLevel {
  private readonly options: ClusterLevelOptions;
  private seen = FEATURE_LEVEL_MIN;

  constructor(options: ClusterLevelOptions) {
    this.options = options;
  }

  /** The highest that this node has seen: a level is never lowered, and the record may be missing for a while. */
  get known(): number {
    return this.seen;
  }

  learn({ featureLevel }: ClusterRecord): void {
    this.seen = Math.max(this.seen, featureLevel);
  }

  /**
   * @param what the cluster cannot do below that level
   * @throws INVALID_ARGUMENT if the cluster lacks the level, UNAVAILABLE if this node may only lag
   */
  async require(needed: number, what: string): Promise<void> {
    try {
      checkFeatureLevel(this.known, needed, what);
    } catch (error) {
      throw await this.confirmRefusal(error);
    }
  }

  /** Returns the error to report. It is a retryable one instead of a refusal that the cluster does not confirm. */
  async confirmRefusal(error: unknown): Promise<unknown> {
    const needed = error instanceof RingfoldError ? error.details.neededFeatureLevel : undefined;
    if (needed === undefined) return error;
    const agreed = await this.agreed().catch(() => undefined);
    if (agreed !== undefined && agreed < Number(needed)) return error;
    const why =
      agreed === undefined
        ? 'the cluster cannot confirm its level at the moment'
        : 'a node has not yet learned that the cluster has it';
    return new RingfoldError('UNAVAILABLE', `this needs feature level ${needed}, and ${why}; try again`, {
      retryAfterMs: RETRY_MS,
    });
  }

  /**
   * Waits until this node and all others that answer know the level. A node that lags would go on without the new
   * features in silence: it would not mark imported events, for example.
   */
  async awaitSpread(level: number): Promise<void> {
    const { clock, otherMembers } = this.options;
    const deadlineMs = clock.monotonicMs() + SPREAD_MS_MAX;
    const poll = async (levelThere: () => number | Promise<number>) => {
      while ((await levelThere()) < level && clock.monotonicMs() < deadlineMs)
        await new Promise<void>((resolve) => void clock.schedule(POLL_MS, resolve));
    };
    await Promise.allSettled([
      poll(() => this.known),
      ...otherMembers().map((nodeId) => poll(() => this.levelAt(nodeId, deadlineMs))),
    ]);
  }

  /** Undefined, or a rejection, when no leader of the cluster group answers. */
  private async agreed(): Promise<number | undefined> {
    const leader = this.options.leaderNodeId();
    if (leader !== undefined)
      return Math.max(await this.levelAt(leader, Number.POSITIVE_INFINITY), this.known);
    const log = this.options.log();
    if (log === undefined) return undefined;
    await log.readBarrier();
    return this.known;
  }

  private async levelAt(nodeId: string, deadlineMs: number): Promise<number> {
    return (await askLevels(nodeId, this.options, { principal: '', deadlineMs })).featureLevel;
  }
}
