/** The rows about the histories of data directories: proto/ringfold/internal/storage.proto. */
import type { DiskHistory, DiskPosition } from '../core/raft/disk-history.js';
import type { ReplicaId } from '../core/raft/types.js';
import { ringfold } from './generated/messages.js';

const { OwnDiskRow, SeenDisksRow } = ringfold.internal;

/** What a node decided when it last found its directory to be an old copy. */
export interface OldCopyVerdict {
  readonly foundAtMs: number;
  /** The replicas that must be replaced, by group. */
  readonly oldReplicas: ReadonlyMap<number, ReplicaId>;
  /** The groups that go on with what is left, because they have no other voter. */
  readonly keptGroups: readonly number[];
}

export interface OwnDisk {
  readonly history: DiskHistory;
  readonly verdict: OldCopyVerdict | undefined;
}

export function encodeOwnDisk({ history, verdict }: OwnDisk): Uint8Array {
  return OwnDiskRow.encode({
    epoch: history.epoch,
    starts: history.starts.map((one) => ({ ...one, hasEnded: one.lastBatch !== undefined })),
    verdict: verdict && {
      foundAtMs: verdict.foundAtMs,
      oldReplicas: Array.from(verdict.oldReplicas, ([group, replicaId]) => ({ group, replicaId })),
      keptGroups: [...verdict.keptGroups],
    },
  }).finish();
}

export function decodeOwnDisk(value: Uint8Array): OwnDisk {
  const { epoch, starts, verdict } = OwnDiskRow.decode(value);
  return {
    history: {
      epoch,
      starts: starts.map(({ start, mark, lastBatch, hasEnded }) => ({
        start: start ?? 0,
        mark: mark ?? 0,
        lastBatch: hasEnded ? (lastBatch ?? 0) : undefined,
      })),
    },
    verdict: verdict == null ? undefined : verdictOf(verdict),
  };
}

function verdictOf({
  foundAtMs,
  oldReplicas,
  keptGroups,
}: ringfold.internal.OwnDiskRow.IVerdict): OldCopyVerdict {
  return {
    foundAtMs: foundAtMs ?? 0,
    oldReplicas: new Map(oldReplicas?.map(({ group, replicaId }) => [group ?? 0, replicaId ?? 0])),
    keptGroups: keptGroups ?? [],
  };
}

/** @param positions by node id */
export function encodeSeenDisks(positions: Iterable<readonly [string, DiskPosition]>): Uint8Array {
  const disks = Array.from(positions, ([nodeId, position]) => ({ nodeId, position }));
  return SeenDisksRow.encode({ disks }).finish();
}

export function decodeSeenDisks(value: Uint8Array): Map<string, DiskPosition> {
  const { disks } = SeenDisksRow.decode(value);
  return new Map(disks.map(({ nodeId, position }) => [nodeId ?? '', position as DiskPosition]));
}
