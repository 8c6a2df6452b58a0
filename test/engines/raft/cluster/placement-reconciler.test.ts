import { describe, expect, it } from 'vitest';
import type { MemberHealth } from '../../../../src/core/cluster-admin.js';
import type { ConfigurationChange, Replica, ReplicaProgress } from '../../../../src/core/raft/types.js';
import { Reconciler } from '../../../../src/engines/raft/cluster/placement-reconciler.js';
import type { Replica as LocalReplica } from '../../../../src/engines/raft/replica/replica.js';
import { ManualClock } from '../../../support/manual-clock.js';
import { silentLogger } from '../../../support/open-node.js';

const voter = (id: number, nodeId: string): Replica => ({ id, nodeId, role: 'voter' });
const learner = (id: number, nodeId: string): Replica => ({ id, nodeId, role: 'learner' });

/** A group that this node, `a`, leads. */
function ledGroup(group: number, replicas: readonly Replica[]) {
  const changes: ConfigurationChange[] = [];
  const progress: ReplicaProgress[] = replicas
    .filter(({ nodeId }) => nodeId !== 'a')
    .map((replica) => ({ replica, matchIndex: 0, isActive: false, state: 'probing' }));
  const raft = {
    role: 'leader',
    replicaId: 1,
    commit: 9,
    hasCommittedInTerm: true,
    isConfigurationPending: false,
    isTransferring: false,
    progress: () => progress,
    configuration: { replicas, nextReplicaId: 9 },
  };
  const log = { raft, proposeChange: (change: ConfigurationChange) => changes.push(change) };
  return { changes, replica: { group, log } as unknown as LocalReplica };
}

function look(
  groups: readonly { replica: LocalReplica }[],
  health: Record<string, MemberHealth>,
): Reconciler {
  const reconciler = new Reconciler({
    founding: { lacksHosts: false, reason: () => undefined },
    clock: new ManualClock(),
    logger: silentLogger,
    groups: {
      replicas: {
        all: () => groups.map(({ replica }) => replica).values(),
        follow: () => undefined,
      } as never,
      isQuarantined: () => false,
    },
    placement: { wantedOf: () => ({ voters: ['a', 'b', 'c'], learners: [] }), sites: new Map() },
    membership: {
      members: () => Object.entries(health).map(([nodeId, health]) => ({ nodeId, health }) as never),
    },
    judge: { isSick: false, unusableNodeIds: [] } as never,
    concurrentMovesMax: 1,
  });
  reconciler.tick();
  return reconciler;
}

describe('moves at once', () => {
  const groups = () => [ledGroup(1, [voter(1, 'a'), learner(2, 'b')]), ledGroup(2, [voter(1, 'a')])];

  it('wait for the replica that is catching up', () => {
    const [first, second] = groups();
    const reconciler = look([first!, second!], { a: 'alive', b: 'alive', c: 'alive' });
    expect([first!.changes, second!.changes, reconciler.movesInProgress]).toEqual([[], [], 1]);
  });

  it.each<MemberHealth>(['failed', 'left'])('do not wait for one whose node has %s', (health) => {
    const [first, second] = groups();
    look([first!, second!], { a: 'alive', b: health, c: 'alive' });
    expect(first!.changes.concat(second!.changes)).toEqual([{ kind: 'add_learner', nodeId: 'c' }]);
  });

  it('do not keep a node from the record, without which it can open no partition', () => {
    const partition = ledGroup(1, [voter(1, 'a'), learner(2, 'b')]);
    const cluster = ledGroup(0, [voter(1, 'a')]);
    look([partition, cluster], { a: 'alive', b: 'alive', c: 'alive' });
    expect(cluster.changes).toEqual([{ kind: 'add_learner', nodeId: 'b' }]);
  });
});
