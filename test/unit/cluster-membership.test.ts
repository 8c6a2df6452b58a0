import { expect, it } from 'vitest';
import type { RingfoldError } from '../../src/core/errors.js';
import { FEATURE_LEVEL } from '../../src/core/feature-levels.js';
import {
  ClusterMembership,
  type ClusterMembershipOptions,
} from '../../src/engines/raft/cluster/cluster-membership.js';
import { member, recordOf } from '../support/cluster-records.js';

/** Node `a` of a cluster whose feature level the test sets; it reaches nobody. */
function seatOf(cluster: { featureLevel: number }, keepOlderSoftwareOut: (level: number) => Promise<void>) {
  const fatal: RingfoldError[] = [];
  const record = () => ({ ...recordOf([member('a')]), ...cluster });
  const seat = new ClusterMembership({
    identity: { nodeId: 'a', clusterId: 'cluster', partitionCount: 64, foundedAtMs: 0 },
    parts: { keepOlderSoftwareOut, onFatal: (error: RingfoldError) => fatal.push(error) },
    record,
  } as unknown as ClusterMembershipOptions);
  return { seat, fatal, applyRecord: () => seat.applyRecord(record()) };
}

it('a node keeps older software out once its cluster is upgraded, and tries again when the disk refused', async () => {
  const cluster = { featureLevel: 1 };
  const levels: number[] = [];
  const { seat, fatal, applyRecord } = seatOf(cluster, async (level) => {
    levels.push(level);
    if (levels.length === 1) throw new Error('no room');
  });
  applyRecord();
  expect(levels).toEqual([]);
  cluster.featureLevel = 2;
  applyRecord();
  await new Promise<void>((resolve) => setImmediate(resolve));
  for (let poll = 0; poll < 3; poll++) seat.keepOlderSoftwareOut();
  expect(levels).toEqual([2, 2]);
  expect(fatal).toEqual([]);
});

it('a node whose software is too old for its cluster ends, and says what to do', () => {
  const { fatal, applyRecord } = seatOf({ featureLevel: FEATURE_LEVEL + 1 }, async () => undefined);
  applyRecord();
  const message = expect.stringContaining('start the node with the version that the other nodes run');
  expect(fatal).toMatchObject([{ code: 'DATA_DIRECTORY_UNSUPPORTED', message }]);
});
