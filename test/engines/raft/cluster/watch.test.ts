import { beforeEach, describe, expect, it } from 'vitest';
import type { MemberStatus } from '../../../../src/core/cluster/cluster-record.js';
import type { ClusterCommand } from '../../../../src/core/cluster/commands.js';
import { RingfoldError } from '../../../../src/core/errors.js';
import { FEATURE_LEVEL, PREVIOUS_LEVEL } from '../../../../src/core/feature-levels.js';
import { equalKeyRanges } from '../../../../src/core/key-range.js';
import { PartitionMap } from '../../../../src/core/partition-map.js';
import type { LeaderUpdate } from '../../../../src/core/raft/frame.js';
import type { KnownCluster } from '../../../../src/engines/raft/cluster/known-cluster.js';
import { MemberHealthMonitor } from '../../../../src/engines/raft/cluster/member-health-monitor.js';
import { member, recordOf } from '../../../support/cluster-records.js';
import { knownCluster } from '../../../support/known-cluster.js';
import { ManualClock } from '../../../support/manual-clock.js';
import { nobodyKnown } from '../../../support/nobody.js';
import { RecordingLogger } from '../../../support/recording-logger.js';

const REPLACE_AFTER_MS = 60_000;
/** As long as a member that leaves must be seen to hold nothing. */
const EMPTY_FOR_MS = 3000;

let clock: ManualClock;
let isLeading: boolean;
let statusOfB: MemberStatus;
let levelOfB: number;
let heardMs: number | undefined;
let cluster: KnownCluster;
let proposed: ClusterCommand[];
let refusal: RingfoldError | undefined;
let watch: MemberHealthMonitor;

function updateOf(group: number, nodeId: string, role: 'voter' | 'learner' = 'voter'): LeaderUpdate {
  const configuration = { replicas: [{ id: 1, nodeId, role }], nextReplicaId: 2 };
  return { group, term: 1, configurationIndex: 1, leaderNodeId: nodeId, configuration };
}

beforeEach(() => {
  clock = new ManualClock();
  [isLeading, statusOfB, heardMs, refusal] = [true, 'active', undefined, undefined];
  levelOfB = FEATURE_LEVEL;
  proposed = [];
  cluster = knownCluster('a', () => ({
    ...recordOf([member('a'), member('b', { status: statusOfB, featureLevelMax: levelOfB })]),
    featureLevel: FEATURE_LEVEL,
  }));
  watch = new MemberHealthMonitor({
    clock,
    logger: new RecordingLogger(),
    cluster,
    ownership: { map: new PartitionMap(equalKeyRanges(1)) },
    groups: { leads: () => isLeading, lastHeardMs: () => heardMs },
    membership: nobodyKnown,
    proposals: {
      propose: async (command) => {
        proposed.push(command);
        if (refusal !== undefined) throw refusal;
      },
    },
    replaceAfterMs: REPLACE_AFTER_MS,
  });
});

let term = 0;

function announce(updates: readonly (LeaderUpdate | undefined)[]): void {
  for (const update of updates) if (update !== undefined) cluster.table.update({ ...update, term: ++term });
}

/** Looks once a second. */
async function lookFor(durationMs: number): Promise<void> {
  for (let passedMs = 0; passedMs < durationMs; passedMs += 1000) {
    await clock.advance(1000);
    watch.poll();
  }
  await clock.advance(0);
}

describe('the leader of the cluster group', () => {
  it('takes a member for dead that was silent for the whole time, and never itself', async () => {
    watch.poll();
    await lookFor(REPLACE_AFTER_MS - 1000);
    expect(proposed).toEqual([]);
    await lookFor(1000);
    expect(proposed).toEqual([{ kind: 'mark_dead', nodeId: 'b' }]);
  });

  it('counts from when the member was heard last', async () => {
    watch.poll();
    await lookFor(30_000);
    heardMs = clock.monotonicMs();
    await lookFor(REPLACE_AFTER_MS - 1000);
    expect(proposed).toEqual([]);
    await lookFor(1000);
    expect(proposed).toHaveLength(1);
  });

  it('gives everybody the whole time when it has just begun to lead, and proposes nothing when it does not', async () => {
    watch.poll();
    await lookFor(REPLACE_AFTER_MS - 1000);
    isLeading = false;
    await lookFor(10_000);
    isLeading = true;
    await lookFor(REPLACE_AFTER_MS);
    expect(proposed).toEqual([]);
    await lookFor(1000);
    expect(proposed).toHaveLength(1);
  });

  it('takes a dead member back when it is heard of again, not when it was long ago', async () => {
    statusOfB = 'dead';
    heardMs = clock.monotonicMs();
    await clock.advance(EMPTY_FOR_MS);
    watch.poll();
    expect(proposed).toEqual([]);
    heardMs = clock.monotonicMs();
    watch.poll();
    expect(proposed).toEqual([{ kind: 'mark_alive', nodeId: 'b' }]);
  });

  it('gives up a member below the previous level, although it is heard', () => {
    levelOfB = PREVIOUS_LEVEL - 1;
    watch.poll();
    clock.advance(REPLACE_AFTER_MS);
    heardMs = clock.monotonicMs();
    watch.poll();
    expect(proposed).toEqual([{ kind: 'mark_dead', nodeId: 'b' }]);
  });

  it('leaves a member dead that is back with software too old for the cluster', () => {
    statusOfB = 'dead';
    levelOfB = FEATURE_LEVEL - 1;
    heardMs = clock.monotonicMs();
    watch.poll();
    expect(proposed).toEqual([]);
  });

  it('proposes the same again only when the last proposal is decided', async () => {
    statusOfB = 'dead';
    heardMs = clock.monotonicMs();
    refusal = new RingfoldError('UNAVAILABLE', 'no majority');
    watch.poll();
    watch.poll();
    expect(proposed).toHaveLength(1);
    await clock.advance(0);
    watch.poll();
    expect(proposed).toHaveLength(2);
  });

  it.each<[string, (LeaderUpdate | undefined)[], boolean]>([
    ['holds nothing', [updateOf(0, 'a'), updateOf(1, 'a')], true],
    ['still learns what the cluster agrees on', [updateOf(0, 'b', 'learner'), updateOf(1, 'a')], true],
    ['votes on what the cluster agrees on', [updateOf(0, 'b'), updateOf(1, 'a')], false],
    ['has a learner of a partition', [updateOf(0, 'a'), updateOf(1, 'b', 'learner')], false],
    ['may hold what nothing is known of', [updateOf(0, 'a'), undefined], false],
  ])('with a member that is to leave and %s: removes it %#', async (_, known, isRemoved) => {
    statusOfB = 'draining';
    announce(known);
    watch.poll();
    await lookFor(EMPTY_FOR_MS - 1000);
    expect(proposed).toEqual([]);
    await lookFor(1000);
    expect(proposed).toEqual(isRemoved ? [{ kind: 'remove', nodeId: 'b' }] : []);
  });

  it('removes nobody who held something in between, or while it did not lead', async () => {
    statusOfB = 'draining';
    const nothing = [updateOf(0, 'a'), updateOf(1, 'a')];
    announce(nothing);
    watch.poll();
    await lookFor(EMPTY_FOR_MS - 1000);
    announce([updateOf(1, 'b')]);
    await lookFor(1000);
    announce(nothing);
    await lookFor(EMPTY_FOR_MS);
    expect(proposed).toEqual([]);
    isLeading = false;
    await lookFor(1000);
    isLeading = true;
    await lookFor(EMPTY_FOR_MS);
    expect(proposed).toEqual([]);
    await lookFor(1000);
    expect(proposed).toHaveLength(1);
  });

  it('lets those rest who are removed', async () => {
    statusOfB = 'removed';
    watch.poll();
    await lookFor(2 * REPLACE_AFTER_MS);
    expect(proposed).toEqual([]);
  });
});
