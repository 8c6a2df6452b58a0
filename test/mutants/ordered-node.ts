import { insertAfter, type Mutant } from './mutant.js';

const LOG = 'src/engines/raft/replica/replicated-log.ts';

/** Lets test/engines/raft/faults/node-preload.mjs crash a real process at named places, or turn on a bug in it. */
export const ORDERED_NODE: Mutant = {
  name: 'a node takes orders from a test',
  patches: [
    insertAfter(
      LOG,
      'this.underWay = { ready, appliedTo, answers, applied, isElided };',
      "testOrders.reachBatch('not on disk', this.underWay, this.raft.applied);",
    ),
    insertAfter(
      LOG,
      'settle(): void {',
      "testOrders.reachBatch('on disk and not reported', this.underWay, this.raft.applied);",
    ),
    insertAfter(LOG, 'pause(): HardState {', "testOrders.reach('snapshot, not switched on');"),
    insertAfter(
      'src/engines/raft/replica/snapshot-installer.ts',
      'await this.load.write(rows);',
      "testOrders.reach('snapshot, half written');",
    ),
    // The leader takes its own disk for a majority.
    insertAfter(
      'src/engines/raft/consensus/leadership.ts',
      'advanceCommit(): void {',
      "if (testOrders.bug === 'commits alone') this.state.commitTo(this.state.log.durableIndex);",
    ),
    // A removed customer looks as if it had never existed.
    insertAfter(
      'src/partition/rows/customer-rows.ts',
      'latestTombstone(address: CustomerAddress): Tombstone | undefined {',
      "if (testOrders.bug === 'forgets removals') return undefined;",
    ),
  ],
};
