/**
 * Raises a cluster from below the previous feature level (docs/internals/decisions/0098-two-feature-levels.md).
 *
 * A node behaves as at the previous level from its start, so it must never share a group with a node that behaves as at
 * a lower one. It looks for such nodes before it writes anything, so that a mistaken rolling restart can be undone. Those
 * that it misses get no link (`KnownCluster.admitsPreviousRelease`).
 */

import { decodeReplicaPlace } from '../../../codec/replica-rows.js';
import { applyClusterCommand } from '../../../core/cluster/apply-command.js';
import type { ClusterRecord } from '../../../core/cluster/cluster-record.js';
import { FEATURE_LEVEL, olderNodeRuns, PREVIOUS_LEVEL, raiseNotice } from '../../../core/feature-levels.js';
import { replicaKey, SlotKeys } from '../../../partition/rows/keys.js';
import type { Clock } from '../../../ports/clock.js';
import type { Logger } from '../../../ports/logger.js';
import type { Membership } from '../../../ports/membership.js';
import type { PeerTransport } from '../../../ports/peer-transport.js';
import type { Storage } from '../../../ports/storage.js';
import { CLUSTER_GROUP } from '../group-ids.js';
import type { ClusterProposals } from './cluster-proposals.js';
import { ClusterState } from './cluster-state-machine.js';
import type { KnownCluster } from './known-cluster.js';
import { askLevels } from './supported-levels.js';

export interface StoreRaiseOptions {
  clock: Clock;
  logger: Logger;
  storage: Storage;
  cluster: KnownCluster;
  peers: PeerTransport;
  membership: Pick<Membership, 'members'>;
  proposals: Pick<ClusterProposals, 'propose'>;
}

const RAISE = { kind: 'raise_feature_level', featureLevel: PREVIOUS_LEVEL } as const;

export class StoreRaise {
  readonly #options: StoreRaiseOptions;
  #isPolling = false;

  constructor(options: StoreRaiseOptions) {
    this.#options = options;
  }

  /** Call it before any replica is opened. @throws INVALID_CONFIGURATION if an older member runs */
  async checkMembers(): Promise<void> {
    const { storage, cluster, logger } = this.#options;
    const record = storedRecord(storage);
    if (record === undefined || record.featureLevel >= PREVIOUS_LEVEL) return;
    const others = record.members.filter(
      ({ nodeId, status }) => nodeId !== cluster.nodeId && status !== 'removed',
    );
    await this.checkNodesAt(others.map(({ addresses }) => addresses.peer));
    logger.warn({}, raiseNotice(record.featureLevel));
  }

  /**
   * Learns the cluster's level from these nodes, because this node's record may be missing or out of date.
   * @throws INVALID_CONFIGURATION if an older node runs there, and the cluster is below the previous level
   */
  async checkNodesAt(peerAddresses: readonly string[]): Promise<void> {
    const { cluster } = this.#options;
    const context = { principal: '', deadlineMs: Number.POSITIVE_INFINITY };
    const answers = await Promise.all(
      peerAddresses.map((address) => askLevels({ address }, this.#options, context).catch(() => undefined)),
    );
    for (const answer of answers) cluster.learnLevel(answer?.featureLevel ?? 0);
    if (cluster.agreedLevel >= PREVIOUS_LEVEL) return;
    const older = answers.findIndex((answer) => answer && answer.featureLevelMax < FEATURE_LEVEL);
    if (older !== -1) throw olderNodeRuns(peerAddresses[older]!, answers[older]!.featureLevel);
  }

  /** Proposes the raise until the record has it. Called periodically. */
  poll(): void {
    const { cluster } = this.#options;
    if (this.#isPolling || cluster.clusterId === '' || cluster.agreedLevel >= PREVIOUS_LEVEL) return;
    this.#isPolling = true;
    this.#attempt()
      // The next poll tries again, and the transport logs each older node that it refuses.
      .catch(() => undefined)
      .finally(() => {
        this.#isPolling = false;
      });
  }

  async #attempt(): Promise<void> {
    const { cluster, membership, proposals } = this.#options;
    // The command is refused until each member has reported its new software, or is dead.
    if (applyClusterCommand(cluster.record, RAISE, 0).outcome.kind === 'done')
      await proposals.propose(RAISE).catch(() => undefined);
    const alive = membership
      .members()
      .filter(({ health, clusterId }) => health === 'alive' && clusterId === cluster.clusterId);
    await this.checkNodesAt(alive.map(({ peerAddress }) => peerAddress));
  }
}

/** Returns undefined if the store has no record that can be read. Damage is reported when the replica opens. */
function storedRecord(storage: Storage): ClusterRecord | undefined {
  try {
    const place = storage.getSync(replicaKey(CLUSTER_GROUP));
    if (place === undefined) return undefined;
    return new ClusterState(storage, new SlotKeys(decodeReplicaPlace(place).slot), () => undefined).record;
  } catch {
    return undefined;
  }
}
