import type { ClusterRecord } from '../../../core/cluster/cluster-record.js';
import type { ClusterCommand } from '../../../core/cluster/commands.js';
import { RingfoldError } from '../../../core/errors.js';
import { checkFeatureLevel } from '../../../core/feature-levels.js';
import { type Cancel, type Clock, sleep } from '../../../ports/clock.js';
import type { Catalog } from '../../../ports/engine.js';
import type { PeerTransport } from '../../../ports/peer-transport.js';
import { CLUSTER_GROUP } from '../group-ids.js';
import type { ClusterProposals } from './cluster-proposals.js';
import type { KnownCluster } from './known-cluster.js';
import { askLevels } from './supported-levels.js';

export interface RaftCatalogOptions {
  clock: Clock;
  peers: PeerTransport;
  cluster: KnownCluster;
  proposals: ClusterProposals;
}

/**
 * Time that `ringfold upgrade` waits for running nodes to learn the new feature level. Past this limit, the command
 * stops waiting.
 */
const SPREAD_MS_MAX = 2000;
const POLL_MS = 20;
const RETRY_MS = 50;

/**
 * The cluster record and its feature level. A node whose record lags would refuse what the cluster can do, so a refusal is
 * final only after the leader of the cluster group has confirmed it.
 */
export class RaftCatalog implements Catalog {
  private readonly options: RaftCatalogOptions;
  private readonly listeners = new Set<(record: ClusterRecord) => void>();

  constructor(options: RaftCatalogOptions) {
    this.options = options;
  }

  get clusterId(): string {
    return this.options.cluster.clusterId;
  }

  get record(): ClusterRecord | undefined {
    return this.options.cluster.record;
  }

  get featureLevel(): number {
    return this.options.cluster.featureLevel;
  }

  follow(listener: (record: ClusterRecord) => void): Cancel {
    this.listeners.add(listener);
    return () => this.listeners.delete(listener);
  }

  /** Passes a new record to the listeners. */
  publish(record: ClusterRecord): void {
    for (const listener of this.listeners) listener(record);
  }

  propose(command: ClusterCommand): Promise<number> {
    return this.options.proposals.agreeOn(command);
  }

  async requireLevel(needed: number, what: string): Promise<void> {
    try {
      checkFeatureLevel(this.featureLevel, needed, what);
    } catch (error) {
      throw await this.confirmRefusal(error);
    }
  }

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
   * Waits until this node and all reachable members know the level. A lagging node would keep the previous level's
   * behaviour.
   */
  async awaitSpread(level: number): Promise<void> {
    const { clock, cluster } = this.options;
    const deadlineMs = clock.monotonicMs() + SPREAD_MS_MAX;
    const poll = async (levelThere: () => number | Promise<number>) => {
      while ((await levelThere()) < level && clock.monotonicMs() < deadlineMs) await sleep(clock, POLL_MS);
    };
    await Promise.allSettled([
      poll(() => this.featureLevel),
      ...cluster.otherNodeIds().map((nodeId) => poll(() => this.levelAt(nodeId, deadlineMs))),
    ]);
  }

  /** Returns the confirmed level. Returns undefined or rejects if no leader of the cluster group answers. */
  private async agreed(): Promise<number | undefined> {
    const leader = this.options.cluster.otherLeader(CLUSTER_GROUP);
    if (leader !== undefined)
      return Math.max(await this.levelAt(leader, Number.POSITIVE_INFINITY), this.featureLevel);
    const log = this.options.cluster.replica?.log;
    if (log === undefined) return undefined;
    await log.readBarrier();
    return this.featureLevel;
  }

  private async levelAt(nodeId: string, deadlineMs: number): Promise<number> {
    return (await askLevels({ nodeId }, this.options, { principal: '', deadlineMs })).featureLevel;
  }
}
