import type { SnapshotMoment, SnapshotPiece, SnapshotRequest } from '../../core/cluster-admin.js';
import { ringfold } from '../generated/messages.js';
import { coding } from '../method.js';
import { checkPartition } from './admin-requests.js';

/** @throws INVALID_ARGUMENT */
function snapshotRequestFromWire(message: ringfold.v1.SnapshotRequest): SnapshotRequest {
  const { partition, since, removalsOnly, withSuppressions } = message;
  checkPartition(partition);
  return {
    partition,
    ...(since != null && { since: { index: since.index ?? 0, mark: since.mark ?? 0 } }),
    ...(removalsOnly && { removalsOnly }),
    ...(withSuppressions && { withSuppressions }),
  };
}

function snapshotRequestToWire(request: SnapshotRequest): ringfold.v1.ISnapshotRequest {
  return request;
}

function snapshotPieceFromWire(message: ringfold.v1.SnapshotResponse): SnapshotPiece {
  const { histories, firstHash, lastHash, events, values, removals, moment, hasSuppressions } = message;
  const chunk = { histories, firstHash, lastHash, events, values, removals };
  return moment == null
    ? chunk
    : { ...chunk, moment: momentFromWire(moment), ...(hasSuppressions && { hasSuppressions }) };
}

function momentFromWire(message: ringfold.v1.SnapshotResponse.IMoment): SnapshotMoment {
  const { start, end, index, mark, takenAtMs } = message as ringfold.v1.SnapshotResponse.Moment;
  return { start, end, index, mark, takenAtMs };
}

function snapshotPieceToWire(chunk: SnapshotPiece): ringfold.v1.ISnapshotResponse {
  return chunk;
}

export const snapshotCodec = {
  request: coding(ringfold.v1.SnapshotRequest, snapshotRequestToWire, snapshotRequestFromWire),
  response: coding(ringfold.v1.SnapshotResponse, snapshotPieceToWire, snapshotPieceFromWire),
};
