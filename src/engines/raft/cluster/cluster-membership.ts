import { decodeIdentityAnswer, encodePeerRequest, type IdentityAnswer } from '../../../codec/peer-request.js';
import type { Founding } from '../../../codec/rows.js';
import type { MemberProfile } from '../../../core/cluster/commands.js';
import type { ClusterRecord, Member } from '../../../core/cluster/record.js';
import { RingfoldError } from '../../../core/errors.js';
import { FEATURE_LEVEL } from '../../../core/feature-levels.js';
import type { ModelSummary } from '../../../core/model/model-summary.js';
import type { BackgroundWrites } from '../../../ports/background-writes.js';
import type { ServiceAddresses } from '../../../ports/engine.js';
import type { Membership } from '../../../ports/membership.js';
import type { PeerTarget, PeerTransport } from '../../../ports/peer-transport.js';
import type { RaftParts, RaftSettings } from '../raft-parts.js';
import type { ClusterProposals } from './cluster-proposals.js';
import { FEATURE_LEVEL_MIN, joinCluster, leaveCluster, nodeRemoved, softwareTooOld } from './identity.js';
import { Joining } from './joining.js';
import { MemberSearch } from './member-search.js';
import { ModelWatch } from './model-watch.js';
import { RemovalCheck } from './removal-check.js';

export interface ClusterMembershipOptions {
  parts: RaftParts;
  settings: RaftSettings;
  identity: Founding;
  model: ModelSummary;
  writes: BackgroundWrites;
  peers: PeerTransport;
  membership: Membership;
  proposals: ClusterProposals;
  record: () => ClusterRecord | undefined;
  /** Writes down a cluster with this node as its only member. */
  found: (identity: Founding) => Promise<Founding>;
  onFounded: () => Promise<void>;
}

/** Of a node that is asked what it is. */
const IDENTITY_TIMEOUT_MS = 2000;
/** As a rule nobody is there, and says so at once. */
const TWIN_TIMEOUT_MS = 1000;

/** This node as a member of its cluster: how it comes to have one, what it tells the others, and how it leaves. */
export class ClusterMembership {
  private readonly options: ClusterMembershipOptions;
  private readonly removalCheck: RemovalCheck;
  private readonly memberSearch: MemberSearch;
  private readonly modelWatch: ModelWatch;
  private current: Founding;
  private addresses: ServiceAddresses = { client: '', control: '' };
  private joining: Joining | undefined;
  private isRemoved = false;
  /** What older software is told when it is started on this node's data. */
  private levelOnDisk = FEATURE_LEVEL_MIN;
  private isStopped = false;

  constructor(options: ClusterMembershipOptions) {
    this.options = options;
    this.current = options.identity;
    this.removalCheck = new RemovalCheck({
      clusterId: () => this.clusterId,
      others: () => this.reachableMembers(),
      identityOf: (nodeId) => this.identityOf({ nodeId }),
      onRemoved: () => this.recordRemoved(),
    });
    this.modelWatch = new ModelWatch(options.model, options.parts.logger);
    this.memberSearch = new MemberSearch({
      ...options.parts,
      membership: options.membership,
      clusterId: () => this.clusterId,
      members: () => options.record() && this.others(),
      ownPlaces: () => ({
        recorded: this.memberOf(this.current.nodeId)?.addresses.peer,
        current: this.profile().addresses.peer,
      }),
      identityOf: (address) => this.identityOf({ address }),
    });
  }

  get identity(): Founding {
    return this.current;
  }

  /** Empty while it belongs to no cluster. */
  get clusterId(): string {
    return this.current.clusterId;
  }

  /**
   * Two processes with copies of one directory would vote and acknowledge as one member, and lose what only one of them
   * has. Asks where the record has this node, before it listens itself: whoever has its id there is another one.
   * @throws DATA_DIRECTORY_IN_USE
   */
  async refuseTwin(): Promise<void> {
    const { nodeId } = this.current;
    const address = this.memberOf(nodeId)?.addresses.peer ?? '';
    if (address === '' || this.others().length === 0) return;
    try {
      await this.identityOf({ address }, TWIN_TIMEOUT_MS);
    } catch (thrown) {
      if (RingfoldError.from(thrown).details.reason !== 'self') return;
      const message = `node ${nodeId} runs already, at ${address}: this data directory is a copy of that node's`;
      throw new RingfoldError('DATA_DIRECTORY_IN_USE', message, { details: { nodeId, address } });
    }
  }

  /** Peers and gossip can be reached. */
  start(addresses: ServiceAddresses): void {
    this.addresses = addresses;
    this.announce();
  }

  /** Others are known by now. */
  joinIfNeeded(): void {
    if (this.clusterId === '') this.join();
  }

  stop(): void {
    this.isStopped = true;
    this.joining?.stop();
  }

  applyRecord(record: ClusterRecord): void {
    if (this.clusterId !== '' && this.current.partitionCount === 0)
      this.current = { ...this.current, partitionCount: record.partitions.length };
    if (this.hasRemoved(this.current.nodeId)) this.recordRemoved();
    if (record.featureLevel > FEATURE_LEVEL) this.options.parts.onFatal(softwareTooOld(record.featureLevel));
    this.keepOlderSoftwareOut();
  }

  /** As agreed on. */
  hasRemoved(nodeId: string): boolean {
    return this.memberOf(nodeId)?.status === 'removed';
  }

  /** Those that are in the cluster. */
  otherMembers(): string[] {
    return this.others().map(({ nodeId }) => nodeId);
  }

  /**
   * Where the other nodes are: as gossip says at the moment, else as the record does. A node that came back elsewhere
   * must be found before it can say so in the record.
   */
  peerAddresses(): Map<string, string> {
    const addresses = new Map<string, string>();
    for (const { nodeId, addresses: its } of this.others()) {
      if (its.peer !== '') addresses.set(nodeId, its.peer);
    }
    for (const { nodeId, peerAddress, health } of this.options.membership.members()) {
      if (health === 'alive' && peerAddress !== '') addresses.set(nodeId, peerAddress);
    }
    addresses.delete(this.current.nodeId);
    return addresses;
  }

  /** Whether this node was removed, and where those are whom gossip does not hear. */
  askMembers(): void {
    this.removalCheck.poll();
    this.memberSearch.poll();
  }

  /** The record has this node as it was: it may come back elsewhere, or with other software. */
  keepRecordTrue(): void {
    const member = this.memberOf(this.current.nodeId);
    if (member === undefined || member.status === 'removed') return;
    const profile = this.profile();
    const { addresses, zone, featureLevelMax } = profile;
    const isTrue =
      member.addresses.client === addresses.client &&
      member.addresses.control === addresses.control &&
      member.addresses.peer === addresses.peer &&
      member.zone === zone &&
      member.featureLevelMax === featureLevelMax;
    if (isTrue) return;
    // Tried again at the next look.
    this.options.proposals.propose({ kind: 'update_member', member: profile }).catch(() => undefined);
  }

  /** After an upgrade, also of a node that was away then. */
  keepOlderSoftwareOut(): void {
    const featureLevel = this.options.record()?.featureLevel ?? FEATURE_LEVEL_MIN;
    if (featureLevel <= this.levelOnDisk) return;
    const before = this.levelOnDisk;
    this.levelOnDisk = featureLevel;
    this.options.parts.keepOlderSoftwareOut?.(featureLevel).catch(() => {
      // Such as on a full disk. Tried again at the next look.
      this.levelOnDisk = before;
    });
  }

  private others(): Member[] {
    const members = this.options.record()?.members ?? [];
    return members.filter(({ nodeId, status }) => nodeId !== this.current.nodeId && status !== 'removed');
  }

  private memberOf(nodeId: string) {
    return this.options.record()?.members.find((one) => one.nodeId === nodeId);
  }

  private announce(): void {
    const { parts, settings, peers, membership } = this.options;
    const { nodeId, clusterId } = this.current;
    const peerAddress = parts.advertised(peers.address);
    const state = clusterId === '' ? 'joining' : 'active';
    membership.announce({ nodeId, clusterId, peerAddress, zone: settings.zone, state });
  }

  private profile(): MemberProfile {
    const { parts, settings, peers } = this.options;
    return {
      nodeId: this.current.nodeId,
      addresses: { ...this.addresses, peer: parts.advertised(peers.address) },
      zone: settings.zone,
      featureLevelMax: FEATURE_LEVEL,
    };
  }

  private join(): void {
    const { parts, settings, membership, proposals } = this.options;
    this.joining = new Joining({
      clock: parts.clock,
      logger: parts.logger,
      membership,
      ownNodeId: this.current.nodeId,
      ownAddress: () => parts.resolve(parts.advertised(membership.address)),
      isBootstrapping: settings.bootstrap,
      seeds: () => this.seeds(),
      joinCommand: () => ({ kind: 'join', member: this.profile() }),
      proposeAt: (target, command) => proposals.proposeAt(target, command),
      identityOf: (target) => this.identityOf(target),
      found: () => this.found(),
      joined: (clusterId) => this.becomeMember(clusterId),
    });
    this.joining.run().catch((error: unknown) => parts.onFatal(RingfoldError.from(error)));
  }

  private async seeds() {
    const { parts, settings } = this.options;
    const found = await Promise.all(
      settings.join.map(async (address) => ({ address, resolved: await parts.resolve(address) })),
    );
    return {
      resolved: found.flatMap(({ resolved }) => resolved ?? []),
      unresolved: found.filter(({ resolved }) => resolved === undefined).map(({ address }) => address),
    };
  }

  private async identityOf(target: PeerTarget, withinMs = IDENTITY_TIMEOUT_MS): Promise<IdentityAnswer> {
    const { parts, peers } = this.options;
    const deadlineMs = parts.clock.monotonicMs() + withinMs;
    const request = encodePeerRequest({ kind: 'identity' });
    const answer = decodeIdentityAnswer(await peers.call(target, request, { deadlineMs }));
    this.modelWatch.note(answer.nodeId, answer.model);
    return answer;
  }

  private async found(): Promise<void> {
    // Tried again after it was done, the founding would begin anew what goes on already.
    if (this.clusterId !== '') return;
    this.current = await this.options.found(this.current);
    await this.options.onFounded();
    this.announce();
  }

  private async becomeMember(clusterId: string): Promise<void> {
    this.current = await joinCluster(this.options.writes, this.current, clusterId);
    this.announce();
  }

  private reachableMembers(): string[] {
    const alive = this.options.membership
      .members()
      .filter((one) => one.health === 'alive' && one.clusterId === this.clusterId);
    return [...new Set([...this.otherMembers(), ...alive.map(({ nodeId }) => nodeId)])];
  }

  /** For good: what was agreed on is not taken back. */
  private recordRemoved(): void {
    if (this.isRemoved || this.isStopped) return;
    this.isRemoved = true;
    const { logger, onFatal } = this.options.parts;
    const { nodeId, clusterId } = this.current;
    const error = nodeRemoved(this.current);
    logger.warn({ nodeId, cluster: clusterId }, error.message);
    leaveCluster(this.options.writes, this.current)
      // The next start asks the others again.
      .catch(() => undefined)
      .finally(() => onFatal(error));
  }
}
