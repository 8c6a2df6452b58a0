import { beforeEach, describe, expect, it } from 'vitest';
import type { IdentityAnswer } from '../../../src/codec/peer-request.js';
import { RingfoldError } from '../../../src/core/errors.js';
import { FEATURE_LEVEL } from '../../../src/core/feature-levels.js';
import {
  ClusterMembership,
  type ClusterMembershipOptions,
} from '../../../src/engines/raft/cluster/cluster-membership.js';
import type { KnownCluster } from '../../../src/engines/raft/cluster/known-cluster.js';
import { member, recordOf } from '../../support/cluster-records.js';
import { anIdentity, identifyingPeers, knownCluster } from '../../support/known-cluster.js';
import { ManualClock } from '../../support/manual-clock.js';
import { nobodyKnown } from '../../support/nobody.js';
import { RecordingLogger } from '../../support/recording-logger.js';

let featureLevel: number;
let others: string[];
let answers: Record<string, Promise<Partial<IdentityAnswer>>>;
let asked: string[];
let fatal: RingfoldError[];
let markedLevels: number[];
let cluster: KnownCluster;
let membership: ClusterMembership;

beforeEach(() => {
  [featureLevel, others, answers, asked, fatal, markedLevels] = [1, ['a', 'b'], {}, [], [], []];
  cluster = knownCluster('self', () => ({
    ...recordOf(['self', ...others].map((id) => member(id))),
    featureLevel,
  }));
  const parts = {
    clock: new ManualClock(),
    logger: new RecordingLogger(),
    onFatal: (error: RingfoldError) => fatal.push(error),
    keepOlderSoftwareOut: async (level: number) => {
      if (markedLevels.push(level) === 1) throw new Error('no room');
    },
  };
  const peers = identifyingPeers(async (target) => {
    const { nodeId } = target as { nodeId: string };
    asked.push(nodeId);
    return anIdentity(nodeId, await answers[nodeId]);
  });
  // Gossip hears all members, so that none is searched for.
  const gossip = { ...nobodyKnown, members: () => others.map((nodeId) => ({ nodeId, health: 'alive' })) };
  const writes = { write: async () => undefined };
  const options = { parts, cluster, peers, writes, membership: gossip, model: [] };
  membership = new ClusterMembership(options as unknown as ClusterMembershipOptions);
});

const settle = () => new Promise<void>((resolve) => setImmediate(resolve));

it('a node keeps older software out once its cluster is upgraded, and tries again when the disk refused', async () => {
  membership.applyRecord(cluster.record!);
  expect(markedLevels).toEqual([]);
  featureLevel = FEATURE_LEVEL;
  cluster.learn(cluster.record!);
  membership.applyRecord(cluster.record!);
  await settle();
  for (let poll = 0; poll < 3; poll++) membership.keepOlderSoftwareOut();
  expect(markedLevels).toEqual([FEATURE_LEVEL, FEATURE_LEVEL]);
  expect(fatal).toEqual([]);
});

it('a node whose software is too old for its cluster ends, and says what to do', () => {
  featureLevel = FEATURE_LEVEL + 1;
  membership.applyRecord(cluster.record!);
  const message = expect.stringContaining('start the node with the version that the other nodes run');
  expect(fatal).toMatchObject([{ code: 'DATA_DIRECTORY_UNSUPPORTED', message }]);
});

describe('a node that may have been removed', () => {
  async function poll(times = 1): Promise<void> {
    for (let time = 0; time < times; time++) {
      membership.askMembers();
      await settle();
    }
  }

  it('asks the others in turn, and stops when one knows of the removal', async () => {
    await poll(4);
    expect(asked.toSorted()).toEqual(['a', 'a', 'b', 'b']);
    expect(fatal).toEqual([]);
    answers = { b: Promise.resolve({ askerIsRemoved: true }) };
    await poll(2);
    expect(fatal).toMatchObject([{ code: 'NODE_REMOVED' }]);
  });

  it('believes only its own cluster, and asks nobody while it belongs to none', async () => {
    others = ['a'];
    answers = { a: Promise.resolve({ askerIsRemoved: true, clusterId: 'another' }) };
    await poll();
    expect([asked, fatal]).toEqual([['a'], []]);
    const { identity } = cluster;
    cluster.identity = { ...identity, clusterId: '' };
    await poll();
    [cluster.identity, others] = [identity, []];
    await poll();
    expect([asked, fatal]).toEqual([['a'], []]);
  });

  it('waits for one answer at a time, and asks the next node after a failure', async () => {
    let fail: (error: RingfoldError) => void = () => undefined;
    others = ['a'];
    answers = {
      a: new Promise((_, reject) => {
        fail = reject;
      }),
    };
    await poll(3);
    expect(asked).toEqual(['a']);
    fail(new RingfoldError('UNAVAILABLE', 'for a test'));
    await poll();
    others = ['b'];
    await poll();
    expect(asked).toEqual(['a', 'b']);
  });
});
