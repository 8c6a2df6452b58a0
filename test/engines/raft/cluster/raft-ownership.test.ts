import { expect, it } from 'vitest';
import type { ClusterRecord } from '../../../../src/core/cluster/cluster-record.js';
import { HASH_SPACE_SIZE } from '../../../../src/core/hash.js';
import type { KeyRange } from '../../../../src/core/key-range.js';
import {
  RaftOwnership,
  type RaftOwnershipOptions,
} from '../../../../src/engines/raft/cluster/raft-ownership.js';

const range = (start: number, end = HASH_SPACE_SIZE) => ({ start, end });
const recordWith = (partitions: KeyRange[]) =>
  ({ partitions, foundedPartitionCount: 1 }) as unknown as ClusterRecord;

it.each([
  ['has only reserved the parent', [range(0), range(50, 50)]],
  ['does not have the parent', [range(0)]],
])('a split waits while the record %s', (_, partitions) => {
  const ownership = new RaftOwnership({} as RaftOwnershipOptions);
  ownership.learn(recordWith(partitions));

  ownership.recordSplit({ partition: 1, child: 2, atHash: 75 });
  expect(ownership.map.inOrder).toEqual([0]);

  ownership.learn(recordWith([range(0, 50), range(50)]));
  expect(ownership.map.ranges).toEqual([range(0, 50), range(50, 75), range(75)]);
});
