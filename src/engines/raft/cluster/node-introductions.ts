import { decodeIdentityAnswer, encodePeerRequest, type IdentityAnswer } from '../../../codec/peer-request.js';
import type { MemberProfile } from '../../../core/cluster/commands.js';
import { FEATURE_LEVEL } from '../../../core/feature-levels.js';
import { gapsText, type ModelSummary, modelGaps } from '../../../core/model/model-summary.js';
import { shortId } from '../../../core/short-id.js';
import type { ServiceAddresses } from '../../../ports/engine.js';
import type { Membership } from '../../../ports/membership.js';
import type { PeerTarget, PeerTransport } from '../../../ports/peer-transport.js';
import type { RaftParts, RaftSettings } from '../raft-dependencies.js';
import type { KnownCluster } from './known-cluster.js';

export interface IntroductionsOptions {
  parts: Pick<RaftParts, 'clock' | 'logger' | 'advertised'>;
  settings: Pick<RaftSettings, 'zone' | 'bootstrap'>;
  cluster: KnownCluster;
  model: ModelSummary;
  peers: PeerTransport;
  membership: Membership;
}

const IDENTITY_TIMEOUT_MS = 2000;
/** The most distinct differences between models that are logged. */
const WARNINGS_MAX = 100;

/** Describes this node to the other nodes, and asks them to describe themselves. */
export class Introductions {
  private readonly options: IntroductionsOptions;
  private readonly loggedGaps = new Set<string>();
  /** Empty until the node listens. */
  addresses: ServiceAddresses = { client: '', control: '' };
  /** Empty until the node gossips. */
  gossipAddress = '';
  /** Set once the node knows that its `--join` does not name it. */
  isUnnamed = false;

  constructor(options: IntroductionsOptions) {
    this.options = options;
  }

  /** What the cluster record should say about this node. */
  get profile(): MemberProfile {
    const { parts, settings, cluster, peers } = this.options;
    return {
      nodeId: cluster.nodeId,
      addresses: { ...this.addresses, peer: parts.advertised(peers.address) },
      zone: settings.zone,
      featureLevelMax: FEATURE_LEVEL,
    };
  }

  /** Spreads this node's identity by gossip. */
  announce(): void {
    const { nodeId, addresses, zone } = this.profile;
    const { clusterId } = this.options.cluster;
    const state = clusterId === '' ? 'joining' : 'active';
    this.options.membership.announce({ nodeId, clusterId, peerAddress: addresses.peer, zone, state });
  }

  /** Answers another node's `ask`. */
  answer(askerNodeId: string): IdentityAnswer {
    const { cluster, settings, model } = this.options;
    return {
      ...cluster.identity,
      isBootstrapping: settings.bootstrap,
      isUnnamed: this.isUnnamed,
      askerIsRemoved: cluster.hasRemoved(askerNodeId),
      gossipAddress: this.gossipAddress,
      model,
    };
  }

  /** Asks a node for its identity, and logs an error if its model has something that this node's model lacks. */
  async ask(target: PeerTarget, withinMs = IDENTITY_TIMEOUT_MS): Promise<IdentityAnswer> {
    const { parts, peers } = this.options;
    const deadlineMs = parts.clock.monotonicMs() + withinMs;
    const request = encodePeerRequest({ kind: 'identity' });
    const answer = decodeIdentityAnswer(await peers.call(target, request, { deadlineMs }));
    this.compareModels(answer);
    return answer;
  }

  /** Logs what the other node's model has and this node's lacks. */
  private compareModels({ nodeId, model }: IdentityAnswer): void {
    if (this.options.model.length === 0) return;
    const gaps = modelGaps(this.options.model, model);
    const lacking = gapsText(gaps);
    if (lacking === '' || this.loggedGaps.has(lacking) || this.loggedGaps.size >= WARNINGS_MAX) return;
    this.loggedGaps.add(lacking);
    const effect = gaps.some(({ stage }) => stage !== undefined)
      ? 'Events are stored here without passing that stage'
      : 'Appends and queries that need it fail here';
    this.options.parts.logger.error(
      { otherNodeId: nodeId },
      `the model of this node lacks ${lacking}, which node ${shortId(nodeId)} has. ${effect}: ` +
        'start this node again with the same --model files as the others',
    );
  }
}
