import type { RevertedFix } from '../mutant.js';

const REPLICAS = 'src/engines/raft/replica/replicas.ts';

export const REVERTED_REPLICA_FIXES: readonly RevertedFix[] = [
  {
    name: 'clearing trusts a list of slots that it made earlier',
    scenario: 'test/scenarios/slot-switched-on-during-clearing.test.ts',
    patches: [
      {
        file: 'src/engines/raft/replica/slot-registry.ts',
        find: '!this.discarded.has(slot) ||',
        replace: '',
      },
    ],
  },
  {
    name: 'a replica counts as made before that is durable',
    scenario: 'test/scenarios/replica-made-on-full-disk.test.ts',
    patches: [
      {
        file: 'src/engines/raft/replica/replica-slot-map.ts',
        find: 'batch.put(replicaKey(group), encodeReplicaPlace(place));',
        replace: 'batch.put(replicaKey(group), encodeReplicaPlace(place)); this.places.set(group, place);',
      },
      // A second defence: a store that is opened again also opens the replicas that only memory knows of.
      {
        file: REPLICAS,
        find: 'if (place.slot === 0 ||',
        replace: 'if (this.places.stored(group).slot === 0 ||',
      },
    ],
  },
  {
    name: 'a new replica that cannot be read is not tried again',
    scenario: 'test/scenarios/new-replica-unreadable.test.ts',
    patches: [
      {
        file: REPLICAS,
        find: "if (RingfoldError.from(error).code === 'STORAGE_FAILED')",
        replace: 'if (false)',
      },
    ],
  },
  {
    name: 'an unreadable cluster record counts as none',
    scenario: 'test/scenarios/record-unreadable-in-snapshot.test.ts',
    patches: [
      {
        file: 'src/engines/raft/cluster/cluster-state-machine.ts',
        find: "if (error.code !== 'STORAGE_DAMAGED') throw error;",
        replace: '',
      },
      {
        file: REPLICAS,
        find: 'if (state.quarantine !== undefined) throw state.quarantine;',
        replace: '',
      },
    ],
  },
  {
    name: 'a replica reports a failed read as damage',
    scenario: 'test/scenarios/vote-kept-after-failed-read.test.ts',
    patches: [
      {
        file: 'src/engines/raft/replica/reopen-after-failed-read.ts',
        find: 'return this.has(group) && !this.isLasting(group);',
        replace: 'return false;',
      },
    ],
  },
  {
    name: 'an erasure forgets what was removed again while it ran',
    scenario: 'test/scenarios/late-retry-during-erasure.test.ts',
    // The fault lost a flag in memory. The erasure row has taken the flag's place, so this loses the row.
    patches: [
      { file: 'src/partition/erasure/eraser.ts', find: 'Buffer.compare(now, value) === 0', replace: 'true' },
    ],
  },
  {
    name: 'a replica whose addition was undone stays',
    scenario: 'test/scenarios/undone-addition.test.ts',
    patches: [
      {
        file: 'src/engines/raft/replica/removed-replica-detector.ts',
        find: 'return log.raft.term > 0 && log.raft.term < term;',
        replace: 'return false;',
      },
    ],
  },
  {
    name: 'a replica asks about its removal only when a leader update comes',
    scenario: 'test/scenarios/removed-learner-asks-again.test.ts',
    patches: [
      {
        file: 'src/engines/raft/replica/group-runtime.ts',
        find: 'this.timing.ticks % this.ticksPerQuestion === 0',
        replace: 'false',
      },
    ],
  },
  {
    name: 'a learner without a leader asks nobody about its removal',
    scenario: 'test/scenarios/learner-removed-while-away.test.ts',
    patches: [
      {
        file: 'src/engines/raft/replica/removed-replica-detector.ts',
        find: 'if (!mayCampaign)',
        replace: 'if (false)',
      },
    ],
  },
  {
    name: 'a new replica overlooks a predecessor that is not open',
    scenario: 'test/scenarios/replica-replaced-before-opening.test.ts',
    patches: [
      {
        file: REPLICAS,
        find: 'const old = this.stored(group);',
        replace: 'const old = this.replicas.get(group);',
      },
    ],
  },
  {
    name: 'a removed replica gives up only the slot that it was opened in',
    scenario: 'test/scenarios/replica-removed-amid-switch.test.ts',
    patches: [
      {
        file: REPLICAS,
        find: '[before.slot, replica?.slot ?? 0]',
        replace: '[replica?.slot ?? before.slot]',
      },
    ],
  },
  {
    name: 'a follower serves a subscription without catching up first',
    scenario: 'test/scenarios/subscription-at-lagging-replica.test.ts',
    patches: [
      {
        file: 'src/service/subscribe/subscription.ts',
        find: 'Math.max(reachedIndex(cursor), appliedIndexMin)',
        replace: 'reachedIndex(cursor)',
      },
    ],
  },
  {
    name: 'a failed read is a final answer',
    scenario: 'test/scenarios/failed-read-is-not-final.test.ts',
    patches: [
      { file: 'src/service/damaged-copy.ts', find: "|| error.code === 'STORAGE_FAILED'", replace: '' },
      { file: 'src/service/routing/router.ts', find: "'STORAGE_FAILED',", replace: '' },
    ],
  },
  {
    name: 'a node that has just started takes its copy for the only one',
    scenario: 'test/scenarios/damage-after-start.test.ts',
    patches: [
      {
        file: 'src/engines/raft/cluster/raft-ownership.ts',
        find: '?? placement.current[partition]',
        replace: '',
      },
    ],
  },
];
