/**
 * Raises a cluster from below the previous feature level (docs/internals/decisions/0098-two-feature-levels.md).
 *
 * A node behaves as at the previous level from its start, so it must never share a group with a node that behaves as at
 * a lower one. It looks for such nodes before it writes anything, so that a mistaken rolling restart can be undone. Those
 * that it misses get no link (`KnownCluster.admitsPreviousRelease`).
 *
 * If the raise would move replicas, the record keeps its level until `ringfold upgrade`, which first checks for room.
 */

import { decodeReplicaPlace } from '../../../codec/replica-rows.js';
import { applyClusterCommand } from '../../../core/cluster/apply-command.js';
import type { ClusterRecord } from '../../../core/cluster/cluster-record.js';
import { RingfoldError } from '../../../core/errors.js';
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
import type { CurrentPlacement } from './current-placement.js';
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
  placement: Pick<CurrentPlacement, 'movedAt'>;
}

const RAISE = { kind: 'raise_feature_level', featureLevel: PREVIOUS_LEVEL } as const;

export class StoreRaise {
  readonly #options: StoreRaiseOptions;
  #isPolling = false;
  /** The last record whose raise would move replicas. */
  #heldRecord: ClusterRecord | undefined;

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
    const olderErrors = await Promise.all(
      peerAddresses.map((address) =>
        askLevels({ address }, this.#options, context).then(
          ({ featureLevel, featureLevelMax }) => {
            cluster.learnLevel(featureLevel);
            return featureLevelMax < FEATURE_LEVEL ? olderNodeRuns(address, featureLevel) : undefined;
          },
          // Software below level 12 cannot encrypt with the cluster key, so it cannot be asked.
          (thrown) =>
            RingfoldError.from(thrown).details.reason === 'unencrypted' ? olderNodeRuns(address) : undefined,
        ),
      ),
    );
    const error = olderErrors.find((one) => one !== undefined);
    if (error !== undefined && cluster.agreedLevel < PREVIOUS_LEVEL) throw error;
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
    if (applyClusterCommand(cluster.record, RAISE, 0).outcome.kind === 'done' && !this.#movesReplicas())
      await proposals.propose(RAISE).catch(() => undefined);
    const alive = membership
      .members()
      .filter(({ health, clusterId }) => health === 'alive' && clusterId === cluster.clusterId);
    await this.checkNodesAt(alive.map(({ peerAddress }) => peerAddress));
  }

  #movesReplicas(): boolean {
    const { cluster, placement } = this.#options;
    if (cluster.record !== this.#heldRecord && placement.movedAt(PREVIOUS_LEVEL) === undefined) return false;
    this.#heldRecord = cluster.record;
    return true;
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
