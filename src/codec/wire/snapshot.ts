import type { SnapshotPiece, SnapshotRequest } from '../../core/cluster-admin.js';
import { ABSENT_IF_EMPTY, callCodec, checked, plain, v1 } from '../plain.js';
import { checkPartition } from './admin-requests.js';

export const snapshotCodec = callCodec<SnapshotRequest, SnapshotPiece>(
  plain(v1.SnapshotRequest, {
    partition: checked(checkPartition),
    removalsOnly: ABSENT_IF_EMPTY,
    withSuppressions: ABSENT_IF_EMPTY,
  }),
  plain(v1.SnapshotResponse, { hasSuppressions: ABSENT_IF_EMPTY }),
);
