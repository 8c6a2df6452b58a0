/**
 * How a node becomes and stays a member. The cluster record alone says who is a member. Gossip only leads to proposals
 * (`member-health-monitor.ts`), and each group's leader moves its replicas towards the record's placement (`placement-reconciler.ts`).
 *
 * A node stores its cluster's id before it takes part in any group. A node id belongs to one data directory and one
 * process, and its removal is final.
 */

import type { ClusterRecord } from '../../../core/cluster/cluster-record.js';
import type { ModelDeclaration } from '../../../core/cluster/recorded-model.js';
import { RingfoldError } from '../../../core/errors.js';
import { FEATURE_LEVEL, PREVIOUS_LEVEL } from '../../../core/feature-levels.js';
import { shortId } from '../../../core/short-id.js';
import type { BackgroundWrites } from '../../../ports/background-writes.js';
import type { ServiceAddresses } from '../../../ports/engine.js';
import type { Storage } from '../../../ports/storage.js';
import type { RaftParts, RaftSettings } from '../raft-dependencies.js';
import type { ReplicaOpener } from '../replica/replica-opener.js';
import type { SlotRegistry } from '../replica/slot-registry.js';
import type { ClusterProposals } from './cluster-proposals.js';
import { type Enrollment, Joining } from './joining.js';
import { MemberSearch } from './member-search.js';
import { foundCluster, joinCluster, leaveCluster, nodeRemoved, softwareTooOld } from './node-identity.js';
import { Introductions, type IntroductionsOptions } from './node-introductions.js';
import type { StoreRaise } from './store-raise.js';

export interface ClusterMembershipOptions extends IntroductionsOptions {
  parts: RaftParts;
  settings: RaftSettings;
  storage: Storage;
  writes: BackgroundWrites;
  raise: Pick<StoreRaise, 'checkNodesAt'>;
  slots: SlotRegistry;
  opening: ReplicaOpener;
  proposals: ClusterProposals;
}

/**
 * The timeout of the check for a duplicate node. Usually nothing listens at the address, and the check ends at once.
 */
const DUPLICATE_TIMEOUT_MS = 1000;

/** This node's membership: it founds or joins a cluster, keeps its entry in the record current, and stops once removed. */
export class ClusterMembership implements Enrollment {
  readonly introductions: Introductions;
  private readonly options: ClusterMembershipOptions;
  private readonly memberSearch: MemberSearch;
  private joining: Joining | undefined;
  private isCheckingRemoval = false;
  private lastAsked = 0;
  private isRemoved = false;
  /** The feature level that the data directory demands of software that opens it. */
  private levelOnDisk = PREVIOUS_LEVEL;
  private isStopped = false;

  constructor(options: ClusterMembershipOptions) {
    const { parts, cluster, membership } = options;
    const introductions = new Introductions(options);
    this.options = options;
    this.introductions = introductions;
    this.memberSearch = new MemberSearch({ ...parts, cluster, membership, introductions });
  }

  /**
   * Two processes with copies of one directory would vote and acknowledge as one member, and lose what only one of them
   * stored. Call this before the node listens: any process with this node's id at its recorded address is then a
   * duplicate.
   * @throws DATA_DIRECTORY_IN_USE
   */
  async refuseDuplicateNode(): Promise<void> {
    const { cluster } = this.options;
    const { nodeId } = cluster;
    const address = cluster.member(nodeId)?.addresses.peer ?? '';
    if (address === '' || cluster.others().length === 0) return;
    try {
      await this.introductions.ask({ address }, DUPLICATE_TIMEOUT_MS);
    } catch (thrown) {
      if (RingfoldError.from(thrown).details.reason !== 'self') return;
      const message = `node ${shortId(nodeId)} runs already, at ${address}: this data directory is a copy of that node's`;
      throw new RingfoldError('DATA_DIRECTORY_IN_USE', message, { details: { nodeId, address } });
    }
  }

  /** Records this node's addresses, and announces the node to gossip. Call it once the peer transport listens. */
  start(addresses: ServiceAddresses): void {
    this.introductions.addresses = addresses;
    this.introductions.announce();
  }

  /** Starts to look for a cluster if the node has none. Call it once gossip runs. */
  joinIfNeeded(model: ModelDeclaration): void {
    if (this.options.cluster.clusterId !== '') return;
    this.joining = new Joining({
      ...this.options,
      introductions: this.introductions,
      enrollment: this,
      model,
    });
    this.joining.run().catch((error: unknown) => this.options.parts.onFatal(RingfoldError.from(error)));
  }

  stop(): void {
    this.isStopped = true;
    this.joining?.stop();
  }

  async found(): Promise<void> {
    const { parts, settings, cluster, storage, slots, opening } = this.options;
    // A retry must not found the cluster a second time.
    if (cluster.clusterId !== '') return;
    // These rows bypass the group commit, which has no batch in flight before the node has a cluster.
    const founding = { ...parts, ...settings, storage, partitionCount: settings.partitions };
    cluster.identity = await foundCluster(founding, cluster.identity);
    slots.reload();
    await opening.begin();
    this.introductions.announce();
  }

  async join(clusterId: string): Promise<void> {
    const { cluster, writes } = this.options;
    cluster.identity = await joinCluster(writes, cluster.identity, clusterId);
    this.introductions.announce();
  }

  applyRecord(record: ClusterRecord): void {
    const { cluster, parts } = this.options;
    if (cluster.hasRemoved(cluster.nodeId)) this.leave();
    if (record.featureLevel > FEATURE_LEVEL) parts.onFatal(softwareTooOld(record.featureLevel));
    this.keepOlderSoftwareOut();
  }

  /**
   * Returns the peer address of each other node. Gossip takes precedence over the record, because a node that restarts at a
   * new address must be reachable before it can update the record.
   */
  peerAddresses(): Map<string, string> {
    const { cluster, membership } = this.options;
    const addresses = new Map<string, string>();
    for (const { nodeId, addresses: recorded } of cluster.others()) {
      if (recorded.peer !== '') addresses.set(nodeId, recorded.peer);
    }
    for (const { nodeId, peerAddress, health } of membership.members()) {
      if (health === 'alive' && peerAddress !== '') addresses.set(nodeId, peerAddress);
    }
    addresses.delete(cluster.nodeId);
    return addresses;
  }

  /** Called periodically. Checks whether this node was removed, and searches for members that gossip has lost. */
  askMembers(): void {
    this.checkRemoval();
    this.memberSearch.poll();
  }

  /** Updates this node's entry in the record after a restart with other addresses, another zone or other software. */
  keepRecordTrue(): void {
    const { cluster, proposals } = this.options;
    const member = cluster.member(cluster.nodeId);
    if (member === undefined || member.status === 'removed') return;
    const { profile } = this.introductions;
    const { addresses, zone, featureLevelMax } = profile;
    const isTrue =
      member.addresses.client === addresses.client &&
      member.addresses.control === addresses.control &&
      member.addresses.peer === addresses.peer &&
      member.zone === zone &&
      member.featureLevelMax === featureLevelMax;
    if (isTrue) return;
    // A failure is ignored, because the next periodic call proposes the change again.
    proposals.propose({ kind: 'update_member', member: profile }).catch(() => undefined);
  }

  /** Marks the data directory after an upgrade, even if the node was down during the upgrade. */
  keepOlderSoftwareOut(): void {
    const { parts, cluster } = this.options;
    const before = this.levelOnDisk;
    if (cluster.featureLevel <= before) return;
    this.levelOnDisk = cluster.featureLevel;
    parts.keepOlderSoftwareOut?.(cluster.featureLevel).catch(() => {
      // The disk may be full. The next call retries.
      this.levelOnDisk = before;
    });
  }

  /**
   * Asks one other node, in rotation, whether this node was removed. A node that was down during its removal receives
   * no more records. One answer is enough: a record holds only committed changes, and a removal is final.
   */
  private checkRemoval(): void {
    const { cluster, membership } = this.options;
    const alive = membership
      .members()
      .filter((one) => one.health === 'alive' && one.clusterId === cluster.clusterId);
    const nodeIds = [...new Set([...cluster.otherNodeIds(), ...alive.map(({ nodeId }) => nodeId)])];
    if (this.isCheckingRemoval || cluster.clusterId === '' || nodeIds.length === 0) return;
    this.lastAsked = (this.lastAsked + 1) % nodeIds.length;
    this.isCheckingRemoval = true;
    this.introductions
      .ask({ nodeId: nodeIds[this.lastAsked]! })
      .then((answer) => {
        if (answer.askerIsRemoved && answer.clusterId === cluster.clusterId) this.leave();
      })
      // A failure is ignored, because the next check asks another node.
      .catch(() => undefined)
      .finally(() => {
        this.isCheckingRemoval = false;
      });
  }

  private leave(): void {
    if (this.isRemoved || this.isStopped) return;
    this.isRemoved = true;
    const { parts, cluster, writes } = this.options;
    const error = nodeRemoved(cluster.identity);
    parts.logger.warn({ nodeId: cluster.nodeId, cluster: cluster.clusterId }, error.message);
    leaveCluster(writes, cluster.identity)
      // If the write fails, the node learns of its removal again after a restart.
      .catch(() => undefined)
      .finally(() => parts.onFatal(error));
  }
}
