import { ENDLESS_SCOPE, type Patch, type RevertedFix } from '../mutant.js';

/** The job goes on with a scope that the split has not ended. */
const COPY_BEGUN_AFTER_SPLIT: Patch = {
  file: 'src/partition/split/copy-job.ts',
  find: 'const slot = await slots.allocate();',
  replace: `const slot = await slots.allocate();
    scope = ${ENDLESS_SCOPE};`,
};

export const REVERTED_STORY_FIXES: readonly RevertedFix[] = [
  {
    name: 'an entry is offered in a later term than that of its reservation',
    scenario: 'test/scenarios/key-reserved-in-earlier-term.test.ts',
    patches: [
      {
        file: 'src/partition/unique/key-checks.ts',
        find: 'copy.log.tenure !== write.tenure',
        replace: 'false',
      },
    ],
  },
  {
    name: 'a partition that is only reserved counts as known',
    scenario: 'test/scenarios/subscription-behind-split.test.ts',
    patches: [
      {
        file: 'src/core/partition-map.ts',
        find: 'range !== undefined && range.end > range.start ? range : undefined',
        replace: 'range',
      },
    ],
  },
  {
    name: "a subscription begins at a leader's index from after an unknown split",
    scenario: 'test/scenarios/subscription-behind-split.test.ts',
    patches: [
      {
        file: 'src/service/subscribe/leader-indexes.ts',
        find: 'isAfterUnknownSplit(number, cursor, this.map)',
        replace: 'false',
      },
    ],
  },
  {
    name: 'a partition that was split off does not stand for its own parts',
    scenario: 'test/scenarios/subscription-behind-split.test.ts',
    patches: [
      { file: 'src/service/subscribe/subscription-start.ts', find: '|| followed.has(part)', replace: '' },
    ],
  },
  {
    name: "a new customer does not inherit its address's suppression",
    scenario: 'test/scenarios/inherited-suppression.test.ts',
    patches: [
      {
        file: 'src/features/identify/plan-identify.ts',
        find: 'isNew || isBare ? [naming, ...shared] : [naming]',
        replace: '[naming]',
      },
    ],
  },
  {
    name: "a new link uses a device's stale half",
    scenario: 'test/scenarios/stale-half-of-device.test.ts',
    patches: [
      {
        file: 'src/features/identity/links.ts',
        find: '!isKnown(second) && halfOf(second, firstId) !== undefined',
        replace: 'false',
      },
    ],
  },
  {
    name: 'a failed read while members are counted is a final error',
    scenario: 'test/scenarios/failed-read-of-segment-count.test.ts',
    patches: [
      {
        file: 'src/service/shop/segments/segment-service.ts',
        find: 'this.engine.ownership.hasOtherCopies(number)',
        replace: 'false',
      },
    ],
  },
  {
    name: 'a guard names a removal that reads do not show yet',
    scenario: 'test/scenarios/guard-ahead-of-reads.test.ts',
    patches: [
      {
        file: 'src/partition/erasure/check-removal-guard.ts',
        find: '&& !copy.customers.hasUnpublishedTombstone(address)',
        replace: '',
      },
    ],
  },
  {
    name: 'an alias undoes an unlink while another path joins the customers',
    scenario: 'test/scenarios/alias-between-two-unlinks.test.ts',
    patches: [{ file: 'src/features/identity/links.ts', find: '&& !meetsUnlink', replace: '' }],
  },
  {
    name: 'an identity is removed although an event has just been stored',
    scenario: 'test/scenarios/identify-overtaken-by-removal.test.ts',
    patches: [
      {
        file: 'src/partition/erasure/apply-remove.ts',
        find: 'hasOrdinaryData(customer, tombstone)',
        replace: 'false',
      },
    ],
  },
  {
    name: 'a guarded write overlooks that its customer was taken back',
    scenario: 'test/scenarios/identify-overtaken-by-removal.test.ts',
    patches: [
      {
        file: 'src/partition/erasure/check-removal-guard.ts',
        find: 'takenBack?.index ?? 0',
        replace: '0',
      },
    ],
  },
  {
    name: "identify takes back a customer because of a removed person's device",
    scenario: 'test/scenarios/identify-overtaken-by-removal.test.ts',
    patches: [
      {
        file: 'src/features/identify/removal-check.ts',
        find: '!isOnlyDevice || !isKnown(customer)',
        replace: 'true',
      },
    ],
  },
  {
    name: 'a copy that only a damaged row names stays',
    scenario: 'test/scenarios/copy-named-by-damaged-row.test.ts',
    patches: [
      {
        file: 'src/engines/raft/replica/replicas.ts',
        find: 'this.unnamedCopies?.get(slot) ?? []',
        replace: '[]',
      },
    ],
  },
  {
    name: 'a failed erasure waits longer than a round',
    scenario: 'test/scenarios/failed-read-during-erasure.test.ts',
    patches: [
      {
        file: 'src/partition/erasure/erasure-job.ts',
        find: 'Math.min(RETRY_MS_MAX, rounds.intervalMs)',
        replace: 'RETRY_MS_MAX',
      },
    ],
  },
  {
    name: 'index keys that come after a split stay in the log',
    scenario: 'test/scenarios/index-keys-after-split.test.ts',
    patches: [
      {
        file: 'src/partition/write/state-machine.ts',
        find: "this.applied.push({ kind: 'leftover' }); return { kind: 'set', isApplied: false, index };",
        replace: "return { kind: 'set', isApplied: false, index };",
      },
    ],
  },
  {
    name: 'a state is stored after its customer has left with a split',
    scenario: 'test/scenarios/folded-state-after-split.test.ts',
    patches: [
      {
        file: 'src/partition/partition-scope.ts',
        find: 'this.keys.has(address.hash) ? this.copy.customers.published(address, cacheUse) : undefined',
        replace: 'this.copy.customers.published(address, cacheUse)',
      },
      // A second defence hides the fault: a split empties the cache that has the customer's row.
      {
        file: 'src/partition/partition-copy.ts',
        find: 'for (const cache of this.caches) cache.clear();',
        replace: '',
      },
    ],
  },
  {
    name: 'a search does not report a damaged row',
    scenario: 'test/scenarios/damaged-index-row.test.ts',
    patches: [
      {
        file: 'src/partition/partition-scope.ts',
        find: "if (error.code !== 'STORAGE_DAMAGED') return error;",
        replace: 'return error;',
      },
    ],
  },
  {
    name: "a failed read counts against a consumer's handler",
    scenario: 'test/scenarios/failed-read-of-consumer.test.ts',
    patches: [
      {
        file: 'src/partition/consumers/consumer-run.ts',
        find: "if (code === 'STORAGE_FAILED' || code === 'STORAGE_DAMAGED' || error instanceof RowNotLoaded) this.context.pacer.fail(thrown);",
        replace: '',
      },
    ],
  },
  {
    name: 'a copy is begun for a split that is over',
    scenario: 'test/scenarios/copy-begun-after-split.test.ts',
    patches: [COPY_BEGUN_AFTER_SPLIT],
  },
  {
    name: 'an unused copy becomes a replica',
    scenario: 'test/scenarios/unused-copy-and-snapshot.test.ts',
    patches: [
      {
        file: 'src/engines/raft/replica/split-off-replica.ts',
        find: 'if (applied.index >= index) return undefined;',
        replace: '',
      },
      // A second defence hides the fault: without this patch, no unused copy is ever completed.
      COPY_BEGUN_AFTER_SPLIT,
    ],
  },
  {
    name: 'a stopped replica does not count its last batch as applied',
    scenario: 'test/scenarios/lone-replica-stops-amid-batch.test.ts',
    patches: [
      {
        file: 'src/engines/raft/replica/replicated-log.ts',
        find: 'else this.applied.advance(underWay.appliedTo);',
        replace: '',
      },
    ],
  },
  {
    name: 'a switch to a snapshot changes the slots before it reads',
    scenario: 'test/scenarios/damaged-row-stops-snapshot.test.ts',
    patches: [
      {
        file: 'src/engines/raft/replica/replicas.ts',
        find: `child = putMissedSplit(batch, storage, replica, state.keys);
          slots.switchOn(batch, slot);
          slots.discard(batch, replica.slot);`,
        replace: `slots.switchOn(batch, slot);
          slots.discard(batch, replica.slot);
          child = putMissedSplit(batch, storage, replica, state.keys);`,
      },
    ],
  },
  {
    name: 'a switch to a snapshot does not report a damaged row',
    scenario: 'test/scenarios/damaged-row-stops-snapshot.test.ts',
    patches: [
      {
        file: 'src/engines/raft/replica/replicas.ts',
        find: "if (error.code === 'STORAGE_DAMAGED') replica.quarantine(error);",
        replace: '',
      },
    ],
  },
  {
    name: 'a leader repeats its updates to one node at a time',
    scenario: 'test/scenarios/missed-leader-update.test.ts',
    patches: [
      {
        file: 'src/engines/raft/replica/leader-announcements.ts',
        find: 'if (at % 2 === half)',
        // The old code chose the node at random. Taking them in turn is the best that it could do.
        replace: 'if (at === this.intervals % this.options.cluster.otherNodeIds().length)',
      },
    ],
  },
  {
    name: 'a learner without a leader says that an election is under way',
    scenario: 'test/scenarios/learner-without-leader.test.ts',
    patches: [
      {
        file: 'src/engines/raft/replica/replicated-log.ts',
        find: 'leader === 0 && isVoter ?',
        replace: 'leader === 0 ?',
      },
    ],
  },
  {
    name: 'a start takes an abandoned record for the beginning of a generation',
    scenario: 'test/scenarios/segment-start-torn-twice.test.ts',
    patches: [
      {
        file: 'src/adapters/logged-storage/replay.ts',
        find: '&& !isAbandoned(afterNext.at(-1)!, next.at(-1)!)',
        replace: '',
      },
    ],
  },
  {
    name: 'a feed sends customers of its tail who have left with a split',
    scenario: 'test/scenarios/subscription-amid-split.test.ts',
    patches: [{ file: 'src/partition/feed/feed.ts', find: '!this.isInRange(entry)', replace: 'false' }],
  },
];
