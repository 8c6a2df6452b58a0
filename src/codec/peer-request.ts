/** Calls between nodes ↔ bytes: proto/ringfold/internal/replication.proto. */
import type { ModelSummary } from '../core/model/model-summary.js';
import { ringfold } from './generated/messages.js';
import { modelSummaryFromWire, modelSummaryToWire } from './wire/model-summary.js';

const messages = ringfold.internal;

export type PeerRequest =
  /** Answered by a stream of SnapshotChunk. */
  | { kind: 'snapshot'; group: number }
  /** A command for the cluster group. Answered by a ClusterProposalAnswer. */
  | { kind: 'proposal'; command: Uint8Array; isForwarded: boolean }
  /** A call of the customer store, answered as the method is. */
  | { kind: 'customer_call'; method: string; request: Uint8Array; principal: string; requestId?: string }
  /** Answered by an IdentityAnswer. */
  | { kind: 'identity' }
  /** The answer is empty. */
  | { kind: 'transfer'; group: number; toNodeId: string };

export function encodePeerRequest(request: PeerRequest): Uint8Array {
  return messages.PeerRequest.encode(toMessage(request)).finish();
}

/** @throws RangeError for invalid bytes, or an unknown kind */
export function decodePeerRequest(bytes: Uint8Array): PeerRequest {
  const { snapshot, proposal, customerCall, identity, transfer } = messages.PeerRequest.decode(bytes);
  if (snapshot != null) return { kind: 'snapshot', group: snapshot.group ?? 0 };
  if (proposal != null) {
    const { command, isForwarded } = proposal;
    return { kind: 'proposal', command: command ?? NO_BYTES, isForwarded: isForwarded ?? false };
  }
  if (customerCall != null) {
    const { method, request, principal, requestId } = customerCall;
    return {
      kind: 'customer_call',
      method: method ?? '',
      request: request ?? NO_BYTES,
      principal: principal ?? '',
      requestId: requestId || undefined,
    };
  }
  if (identity != null) return { kind: 'identity' };
  if (transfer != null)
    return { kind: 'transfer', group: transfer.group ?? 0, toNodeId: transfer.toNodeId ?? '' };
  throw new RangeError("a peer's request is of a kind that this version of Ringfold does not know");
}

function toMessage(request: PeerRequest): ringfold.internal.IPeerRequest {
  switch (request.kind) {
    case 'snapshot':
      return { snapshot: { group: request.group } };
    case 'proposal':
      return { proposal: { command: request.command, isForwarded: request.isForwarded } };
    case 'customer_call': {
      const { method, request: body, principal, requestId } = request;
      return { customerCall: { method, request: body, principal, requestId } };
    }
    case 'identity':
      return { identity: {} };
    case 'transfer':
      return { transfer: { group: request.group, toNodeId: request.toNodeId } };
  }
}

export interface IdentityAnswer {
  nodeId: string;
  /** Empty if the node belongs to no cluster yet. */
  clusterId: string;
  /** The node is configured to found a cluster if no other node has. */
  isBootstrapping: boolean;
  /** Its own `--join` does not name it. */
  isUnnamed: boolean;
  /** The cluster has removed the node that asked. */
  askerIsRemoved: boolean;
  /** `host:port` where others gossip with the node. Empty: it does not gossip yet, or its version does not say. */
  gossipAddress: string;
  /** A summary of the node's model. */
  model: ModelSummary;
}

export function encodeIdentityAnswer(answer: IdentityAnswer): Uint8Array {
  const { model, ...others } = answer;
  return messages.IdentityAnswer.encode({ ...others, model: modelSummaryToWire(model) }).finish();
}

export function decodeIdentityAnswer(bytes: Uint8Array): IdentityAnswer {
  const { nodeId, clusterId, isBootstrapping, isUnnamed, askerIsRemoved, gossipAddress, model } =
    messages.IdentityAnswer.decode(bytes);
  return {
    nodeId,
    clusterId,
    isBootstrapping,
    isUnnamed,
    askerIsRemoved,
    gossipAddress,
    model: modelSummaryFromWire(model),
  };
}

export interface ClusterProposalAnswer {
  clusterId: string;
  /** The log index of the command. */
  index: number;
}

export function encodeClusterProposalAnswer(answer: ClusterProposalAnswer): Uint8Array {
  return messages.ClusterProposalAnswer.encode(answer).finish();
}

export function decodeClusterProposalAnswer(bytes: Uint8Array): ClusterProposalAnswer {
  const { clusterId, index } = messages.ClusterProposalAnswer.decode(bytes);
  return { clusterId, index };
}

const NO_BYTES = new Uint8Array(0);
