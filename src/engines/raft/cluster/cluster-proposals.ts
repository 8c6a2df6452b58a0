import { decodeClusterCommand, encodeClusterCommand } from '../../../codec/cluster-record.js';
import {
  type ClusterProposalAnswer,
  decodeClusterProposalAnswer,
  encodePeerRequest,
} from '../../../codec/peer-request.js';
import type { ClusterCommand } from '../../../core/cluster/commands.js';
import { type ErrorCode, RingfoldError } from '../../../core/errors.js';
import type { Clock } from '../../../ports/clock.js';
import type { PeerTarget, PeerTransport } from '../../../ports/peer-transport.js';
import { CLUSTER_GROUP } from '../group-ids.js';
import type { KnownCluster } from './known-cluster.js';

export interface ClusterProposalsOptions {
  clock: Clock;
  peers: PeerTransport;
  cluster: KnownCluster;
}

/** Time for the cluster to agree on a change, such as `ringfold drain`. Past this limit, the request fails. */
const TIMEOUT_MS = 5000;

/**
 * Errors that concern only the local replica, so the leader may still accept the change. A new replica may not know the
 * leader although the table does, and local damage must not block other members or joining nodes.
 */
const NOT_DECIDED_HERE: ReadonlySet<ErrorCode> = new Set([
  'NOT_OWNER',
  'UNAVAILABLE',
  'STORAGE_DAMAGED',
  'STORAGE_FULL',
]);

/**
 * Commands whose callers read the record right afterwards. A leader answers before it has written the record, so these
 * commands also wait for that write.
 */
const READ_NEXT: ReadonlySet<ClusterCommand['kind']> = new Set([
  'change_access',
  'finish_restore',
  'set_session_key',
  'sign_out',
]);

/** Proposes changes to the cluster record: locally if this node leads the cluster group, otherwise at the leader. */
export class ClusterProposals {
  private readonly options: ClusterProposalsOptions;

  constructor(options: ClusterProposalsOptions) {
    this.options = options;
  }

  /**
   * Resolves when the change is committed.
   * @throws the state machine's refusal, or UNAVAILABLE if the cluster group cannot be reached
   */
  async propose(command: ClusterCommand): Promise<void> {
    await this.agreeOn(command);
  }

  /** Like `propose`, but returns the index of a record that includes the change. */
  async agreeOn(command: ClusterCommand): Promise<number> {
    try {
      return await this.proposeHere(command);
    } catch (thrown) {
      const error = RingfoldError.from(thrown);
      if (!NOT_DECIDED_HERE.has(error.code)) throw error;
      const nodeId = this.options.cluster.otherLeader(CLUSTER_GROUP);
      if (nodeId === undefined) throw error.code === 'NOT_OWNER' ? noLeader() : error;
      return (await this.proposeAt({ nodeId }, command)).index;
    }
  }

  /** Sends a proposal to another node. A joining node names it by address, and that node forwards it to the leader. */
  async proposeAt(
    target: PeerTarget,
    command: ClusterCommand,
    isForwarded = 'nodeId' in target,
  ): Promise<ClusterProposalAnswer> {
    const request = { kind: 'proposal', command: encodeClusterCommand(command), isForwarded } as const;
    const deadlineMs = this.options.clock.monotonicMs() + TIMEOUT_MS;
    const answer = await this.options.peers.call(target, encodePeerRequest(request), { deadlineMs });
    return decodeClusterProposalAnswer(answer);
  }

  /** Handles another node's proposal. @throws like `propose`, but UNAVAILABLE for a failure of this node's disk */
  async serve(encoded: Uint8Array, isForwarded: boolean): Promise<ClusterProposalAnswer> {
    const command = decodeClusterCommand(encoded);
    try {
      if (isForwarded) await this.proposeHere(command);
      else await this.propose(command);
    } catch (thrown) {
      throw errorForPeer(RingfoldError.from(thrown));
    }
    const record = this.options.cluster.record;
    if (record === undefined) throw noLeader();
    return { clusterId: record.clusterId, index: record.index };
  }

  private async proposeHere(command: ClusterCommand): Promise<number> {
    const log = this.options.cluster.replica?.log;
    if (log === undefined) throw noLeader();
    const deadlineMs = this.options.clock.monotonicMs() + TIMEOUT_MS;
    const outcome = await log.propose(command, { deadlineMs });
    if (outcome.kind === 'refused') throw outcome.error;
    if (READ_NEXT.has(command.kind)) await log.readBarrier();
    return this.options.cluster.record?.index ?? 0;
  }
}

/**
 * Turns a failure of this node's disk into a retryable error, so that the calling node does not take it for its own.
 */
function errorForPeer(error: RingfoldError): RingfoldError {
  if (error.code !== 'STORAGE_DAMAGED' && error.code !== 'STORAGE_FAILED') return error;
  const message =
    'the copy of the cluster record at the node that was asked is hurt; try again, or another node';
  return new RingfoldError('UNAVAILABLE', message, { cause: error });
}

function noLeader(): RingfoldError {
  return new RingfoldError(
    'UNAVAILABLE',
    'the leader of the cluster group is not known at the moment; try again',
  );
}
