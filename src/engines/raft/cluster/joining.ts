import type { ModelDeclaration } from '../../../core/cluster/recorded-model.js';
import { RingfoldError } from '../../../core/errors.js';
import { shortId } from '../../../core/short-id.js';
import { sleep } from '../../../ports/clock.js';
import type { GossipMember, Membership } from '../../../ports/membership.js';
import type { RaftParts, RaftSettings } from '../raft-dependencies.js';
import type { ClusterProposals } from './cluster-proposals.js';
import type { Introductions } from './node-introductions.js';
import type { StoreRaise } from './store-raise.js';

/** The two ways in which a node gets a cluster. Both store the result before they resolve. */
export interface Enrollment {
  found(): Promise<void>;
  join(clusterId: string): Promise<void>;
}

export interface JoiningOptions {
  parts: Pick<RaftParts, 'clock' | 'logger' | 'resolve' | 'advertised'>;
  settings: Pick<RaftSettings, 'join' | 'bootstrap'>;
  membership: Membership;
  introductions: Pick<Introductions, 'profile' | 'ask' | 'isUnnamed'>;
  proposals: Pick<ClusterProposals, 'proposeAt'>;
  raise: Pick<StoreRaise, 'checkNodesAt'>;
  enrollment: Enrollment;
  model: ModelDeclaration;
}

const RETRY_INTERVAL_MS = 200;
/** Interval at which a waiting node logs what it waits for. */
const NOTICE_INTERVAL_MS = 10_000;

/**
 * Finds a cluster for a node that has none, by asking the nodes that gossip lists as members. With `--bootstrap`, if
 * all named nodes are present and none has a cluster, the one with the lowest id founds it. A node that `--join` does
 * not name comes after those, because two such nodes may not know of each other yet.
 */
export class Joining {
  private readonly options: JoiningOptions;
  private isStopped = false;
  private noticed = '';
  private noticedAtMs = Number.NEGATIVE_INFINITY;

  constructor(options: JoiningOptions) {
    this.options = options;
  }

  /** Resolves when the node has a cluster or is stopped. */
  async run(): Promise<void> {
    const { clock, logger } = this.options.parts;
    while (!this.isStopped) {
      try {
        if (await this.attempt()) return;
      } catch (thrown) {
        const error = RingfoldError.from(thrown);
        if (!error.retryable) throw error;
        logger.debug({}, `cannot join yet: ${error.message}`);
      }
      await sleep(clock, RETRY_INTERVAL_MS);
    }
  }

  stop(): void {
    this.isStopped = true;
  }

  private async attempt(): Promise<boolean> {
    const { parts, settings, membership, introductions, proposals, raise, enrollment } = this.options;
    const members = membership.members().filter(({ health }) => health === 'alive');
    const founded = members.filter(({ clusterId }) => clusterId !== '');
    await raise.checkNodesAt(founded.map(({ peerAddress }) => peerAddress));
    let failure: RingfoldError | undefined;
    for (const { peerAddress } of founded) {
      // A member that has just joined may not know the leader yet, so try each one.
      const command = { kind: 'join', member: introductions.profile, model: this.options.model } as const;
      const answer = await proposals.proposeAt({ address: peerAddress }, command).catch((thrown: unknown) => {
        failure = RingfoldError.from(thrown);
        if (!failure.retryable) throw failure;
      });
      if (answer === undefined) continue;
      const { clusterId } = answer;
      await enrollment.join(clusterId);
      parts.logger.info({ cluster: clusterId }, 'joined the cluster');
      return true;
    }
    if (failure !== undefined) throw failure;
    if (!settings.bootstrap) {
      const { resolved, unresolved } = await this.seeds();
      const unknown = unresolved.map((address) => `${address} (cannot be resolved)`);
      const asked = [...resolved, ...unknown].join(', ');
      this.notice(`no member of a cluster answers at ${asked}; still trying`);
      return false;
    }
    return await this.foundIfFirst(members);
  }

  private async foundIfFirst(members: readonly GossipMember[]): Promise<boolean> {
    const { parts, membership, introductions, enrollment } = this.options;
    const { resolved, unresolved } = await this.seeds();
    const ownAddress = await parts.resolve(parts.advertised(membership.address));
    const present = new Set([ownAddress, ...members.map(({ gossipAddress }) => gossipAddress)]);
    const missing = [...unresolved, ...resolved.filter((address) => !present.has(address))];
    if (missing.length > 0) {
      this.notice(`waiting for ${missing.join(', ')} to create the cluster`);
      return false;
    }
    introductions.isUnnamed = ownAddress !== undefined && !resolved.includes(ownAddress);
    if (!(await this.allLeaveItToThisNode(members))) return false;
    await enrollment.found();
    parts.logger.info({}, 'founded a new cluster');
    return true;
  }

  /**
   * Whether this node should found the cluster: no other node has one, and none that comes first may found one. It asks
   * the nodes directly, because gossip can be stale and does not say which nodes may found.
   */
  private async allLeaveItToThisNode(members: readonly GossipMember[]): Promise<boolean> {
    const { introductions } = this.options;
    for (const { nodeId, peerAddress } of members) {
      try {
        const { clusterId, isBootstrapping, isUnnamed } = await introductions.ask({ address: peerAddress });
        // That node has a cluster. This node joins it as soon as gossip reports it.
        if (clusterId !== '') return false;
        const isFirst =
          isUnnamed === introductions.isUnnamed ? nodeId < introductions.profile.nodeId : !isUnnamed;
        if (isBootstrapping && isFirst) {
          this.notice(`node ${shortId(nodeId)} founds the cluster`);
          return false;
        }
      } catch (thrown) {
        const { message } = RingfoldError.from(thrown);
        this.notice(`node ${shortId(nodeId)} does not say whether it belongs to a cluster: ${message}`);
        return false;
      }
    }
    return true;
  }

  /** Resolves the addresses of `--join` to `ip:port`, the form in which gossip names nodes. */
  private async seeds(): Promise<{ resolved: string[]; unresolved: string[] }> {
    const { parts, settings } = this.options;
    const found = await Promise.all(
      settings.join.map(async (address) => ({ address, resolved: await parts.resolve(address) })),
    );
    return {
      resolved: found.flatMap(({ resolved }) => resolved ?? []),
      unresolved: found.filter(({ resolved }) => resolved === undefined).map(({ address }) => address),
    };
  }

  /** Logs a new message at once, and a repeated one at intervals. */
  private notice(what: string): void {
    const nowMs = this.options.parts.clock.monotonicMs();
    if (what === this.noticed && nowMs - this.noticedAtMs < NOTICE_INTERVAL_MS) return;
    this.noticed = what;
    this.noticedAtMs = nowMs;
    this.options.parts.logger.info({}, `joining: ${what}`);
  }
}
