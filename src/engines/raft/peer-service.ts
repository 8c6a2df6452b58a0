import { CLUSTER_ADMIN_SERVICE } from '../../codec/cluster-admin-service.js';
import {
  decodePeerRequest,
  encodeClusterProposalAnswer,
  encodeIdentityAnswer,
  type IdentityAnswer,
  type PeerRequest,
} from '../../codec/peer-request.js';
import type { NodeView } from '../../core/cluster-admin.js';
import type { CallContext } from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import type { PeerCallContext, PeerHandlers } from '../../ports/peer-transport.js';
import {
  BACKUP_PART_QUESTION,
  BACKUP_STEP_QUESTION,
  type NodeBackups,
} from '../../service/backup/node-backups.js';
import { type Consumers, isConsumerMethod } from '../../service/consumers/consumers.js';
import { KEY_QUESTION, type KeyQueries } from '../../service/queries/key-queries.js';
import { RESTORE_QUESTION, type RestoreRouting } from '../../service/restore/restore-routing.js';
import type { CustomerCalls } from '../../service/routing/customer-calls.js';
import type { ClusterProposals } from './cluster/cluster-proposals.js';
import { DESCRIPTION_QUESTION, SNAPSHOT_QUESTION } from './cluster/node-admin.js';
import { SOFTWARE_QUESTION, softwareAnswer } from './cluster/software-levels.js';
import { COPY_QUESTION } from './split/partition-splitter.js';

export interface PeerServiceOptions {
  /** For the node that asks. */
  identity: (askerNodeId: string) => IdentityAnswer;
  featureLevel: () => number;
  description: (context: CallContext) => Promise<NodeView>;
  proposals: ClusterProposals;
  customerCalls: CustomerCalls;
  queries: KeyQueries;
  consumers: Consumers;
  backups: NodeBackups;
  restores: RestoreRouting;
  /** @throws UNAVAILABLE when the asking node has admitted a caller that it no longer may */
  checkPassedOn: (principal: string) => void;
  splitCopyAnswer: (question: Uint8Array) => Uint8Array;
  onFrame: (fromNodeId: string, frame: Uint8Array) => void;
  onDisconnected: (nodeId: string) => void;
  /** Of customers, for an operator who has asked another node. */
  partitionSnapshot: (request: Uint8Array, context: PeerCallContext) => AsyncIterable<Uint8Array>;
  /** Of rows, for another replica. */
  snapshotOf: (group: number) => AsyncIterable<Uint8Array>;
  transferLeader: (group: number, toNodeId: string) => Promise<void>;
}

const NOTHING = new Uint8Array(0);

/** What this node does for others: frames to its replicas, calls, snapshots. */
export class PeerService implements PeerHandlers {
  private readonly options: PeerServiceOptions;

  constructor(options: PeerServiceOptions) {
    this.options = options;
  }

  onFrame(fromNodeId: string, frame: Uint8Array): void {
    this.options.onFrame(fromNodeId, frame);
  }

  onDisconnected(nodeId: string): void {
    this.options.onDisconnected(nodeId);
  }

  async onCall(bytes: Uint8Array, context: PeerCallContext): Promise<Uint8Array> {
    const request = decodeRequest(bytes);
    this.checkCaller(request);
    const answer = await this.answer(request, context);
    // The call may have waited while a restore ended.
    this.checkCaller(request);
    return answer;
  }

  private checkCaller(request: PeerRequest): void {
    if (request.kind === 'customer_call') this.options.checkPassedOn(request.principal);
  }

  private async answer(request: PeerRequest, context: PeerCallContext): Promise<Uint8Array> {
    const { identity, proposals, customerCalls, transferLeader } = this.options;
    switch (request.kind) {
      case 'identity':
        return encodeIdentityAnswer(identity(context.fromNodeId));
      case 'proposal':
        return encodeClusterProposalAnswer(await proposals.serve(request.command, request.isForwarded));
      case 'customer_call':
        if (request.method === SOFTWARE_QUESTION) return softwareAnswer(this.options.featureLevel());
        if (request.method === DESCRIPTION_QUESTION)
          return CLUSTER_ADMIN_SERVICE.describeNode.responseSerialize(
            await this.options.description({ ...context, principal: request.principal }),
          );
        if (request.method === KEY_QUESTION)
          return await this.options.queries.serve(request.request, {
            ...context,
            principal: request.principal,
          });
        if (isConsumerMethod(request.method))
          return await this.options.consumers.serve(request.method, request.request, {
            ...context,
            principal: request.principal,
          });
        if (request.method === RESTORE_QUESTION)
          return await this.options.restores.serve(request.request, { ...context, principal: '' });
        if (request.method === BACKUP_STEP_QUESTION)
          return await this.options.backups.serveStep(request.request);
        if (request.method === COPY_QUESTION) return this.options.splitCopyAnswer(request.request);
        return await customerCalls.serve(request, context);
      case 'transfer':
        await transferLeader(request.group, request.toNodeId);
        return NOTHING;
      case 'snapshot':
        throw new RingfoldError('INVALID_ARGUMENT', 'a snapshot is a stream, not an answer');
    }
  }

  async *onStream(bytes: Uint8Array, context: PeerCallContext): AsyncIterable<Uint8Array> {
    const request = decodeRequest(bytes);
    this.checkCaller(request);
    if (request.kind === 'snapshot') yield* this.options.snapshotOf(request.group);
    else if (request.kind === 'customer_call' && request.method === SNAPSHOT_QUESTION)
      yield* this.options.partitionSnapshot(request.request, context);
    else if (request.kind === 'customer_call' && request.method === BACKUP_PART_QUESTION)
      yield* this.options.backups.servePart(request.request, context);
    else if (request.kind === 'customer_call')
      yield* this.options.customerCalls.serveStream(request, context);
    else throw new RingfoldError('INVALID_ARGUMENT', `\`${request.kind}\` is answered once, not by a stream`);
  }
}

function decodeRequest(bytes: Uint8Array): ReturnType<typeof decodePeerRequest> {
  try {
    return decodePeerRequest(bytes);
  } catch (cause) {
    const reason = RingfoldError.from(cause).message;
    throw new RingfoldError('INVALID_ARGUMENT', `the request of another node cannot be read: ${reason}`, {
      cause,
    });
  }
}
