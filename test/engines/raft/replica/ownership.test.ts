import { expect, it } from 'vitest';
import {
  RaftOwnership,
  type RaftOwnershipOptions,
} from '../../../../src/engines/raft/cluster/raft-ownership.js';
import { groupOf } from '../../../../src/engines/raft/group-ids.js';
import { PartitionTable } from '../../../../src/engines/raft/replica/partition-table.js';

it('counts the planned copies of a partition until its leader reports the real ones', () => {
  const table = new PartitionTable();
  const placement = { current: [] as string[][] };
  const ownership = new RaftOwnership({ groups: { table }, placement } as unknown as RaftOwnershipOptions);
  expect(ownership.hasOtherCopies(0)).toBe(false);
  placement.current = [['a']];
  expect(ownership.hasOtherCopies(0)).toBe(false);
  placement.current = [['a', 'b', 'c']];
  expect(ownership.hasOtherCopies(0)).toBe(true);
  const configuration = { replicas: [{ id: 1, nodeId: 'a', role: 'voter' as const }], nextReplicaId: 2 };
  table.update({ group: groupOf(0), term: 1, configurationIndex: 1, leaderNodeId: 'a', configuration });
  expect(ownership.hasOtherCopies(0)).toBe(false);
});
