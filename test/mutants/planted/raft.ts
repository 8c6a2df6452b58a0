import { insertAfter, replace } from '../mutant.js';
import type { PlantedBug } from './planted-bug.js';
import { UNSYNCED_RECORDS } from './write-ahead-log.js';

/** Bugs in elections, in replication and in their durability. */
export const RAFT_BUGS: readonly PlantedBug[] = [
  {
    name: 'votes leave before they are on disk',
    patches: [
      insertAfter(
        'src/engines/raft/replica/replicated-log.ts',
        'const appliedTo = this.writeRows(batch);',
        "for (const early of ready.messages) if (early.kind.startsWith('vote_')) this.options.host.send(this, early);",
      ),
    ],
    caughtBy: ['promises-kept'],
    world: 'slowDisks',
  },
  {
    name: 'term and vote are not written',
    patches: [
      insertAfter(
        'src/engines/raft/replica/replica-rows.ts',
        'logStart: Position | undefined): void {',
        'hardState = undefined;',
      ),
    ],
    caughtBy: ['promises-kept'],
  },
  {
    name: 'a replica votes twice in a term',
    patches: [
      replace(
        'src/engines/raft/consensus/candidacy.ts',
        'isPreVote ? term > state.term : isFree',
        'isPreVote ? term > state.term : true',
      ),
    ],
    caughtBy: ['promises-kept', 'one-leader-per-term', 'assertion'],
    firstSeed: 6,
  },
  {
    name: 'a candidate with an old log gets votes',
    patches: [
      replace(
        'src/engines/raft/consensus/candidacy.ts',
        'mayVote && isUpToDate && last.index >= state.beginIndex',
        'mayVote',
      ),
    ],
    caughtBy: ['leader-commits', 'same-state', 'log-matching'],
    firstSeed: 10,
  },
  // Figure 8 of the Raft paper.
  {
    name: 'entries of an old term are committed by counting',
    patches: [
      replace('src/engines/raft/consensus/leadership.ts', '|| state.log.termAt(index) !== state.term', ''),
    ],
    caughtBy: ['leader-commits'],
    world: 'leaderHunt',
  },
  {
    name: 'a follower accepts entries without comparing terms',
    patches: [
      replace(
        'src/engines/raft/consensus/log.ts',
        'this.termAt(position.index) === position.term',
        'position.index >= this.start.index && position.index <= this.lastIndex',
      ),
    ],
    caughtBy: ['same-state', 'log-matching'],
  },
  {
    name: 'a late append drops the entries after it',
    patches: [
      replace(
        'src/engines/raft/consensus/follower.ts',
        'entry.index <= state.commit || state.log.has(entry)',
        'entry.index <= state.commit',
      ),
    ],
    caughtBy: ['promises-kept', 'leader-commits', 'liveness'],
    world: 'wildFrames',
  },
  {
    name: 'a heartbeat commits entries that may differ on the follower',
    patches: [
      replace(
        'src/engines/raft/consensus/leadership.ts',
        'Math.min(progress.matchIndex, this.state.commit)',
        'this.state.commit',
      ),
    ],
    caughtBy: ['liveness', 'log-matching', 'leader-commits'],
  },
  {
    name: 'a leader counts itself before its own disk',
    patches: [
      replace(
        'src/engines/raft/consensus/leadership.ts',
        'voter === state.id ? state.log.durableIndex',
        'voter === state.id ? state.log.lastIndex',
      ),
    ],
    caughtBy: ['same-state', 'leader-commits', 'appends-kept'],
    world: 'slowDisks',
  },
  {
    name: 'a follower acknowledges before its disk',
    patches: [replace('src/engines/raft/consensus/outbox.ts', 'if (index <= durableIndex)', 'if (true)')],
    caughtBy: ['promises-kept', 'leader-commits'],
    world: 'slowDisks',
  },
  {
    name: 'everything is answered before it is on disk',
    patches: [
      UNSYNCED_RECORDS,
      replace(
        'test/sim/ringfold-sim-node.ts',
        'export class RingfoldSimNode',
        "import { UnsyncedDisk } from './unsynced-disk.js'; export class RingfoldSimNode",
      ),
      replace(
        'test/sim/ringfold-sim-node.ts',
        'CheckedStorage.open(store,',
        'CheckedStorage.open(new UnsyncedDisk(store),',
      ),
    ],
    caughtBy: ['promises-kept', 'same-state'],
  },
  {
    name: 'a second configuration change begins before the first has committed',
    patches: [
      insertAfter(
        'src/engines/raft/consensus/raft.ts',
        'get isConfigurationPending(): boolean {',
        'return false;',
      ),
    ],
    caughtBy: ['leader-commits'],
    world: 'joiningInCuts',
  },
  {
    name: 'an only voter answers before its disk has the append',
    patches: [
      replace(
        'src/engines/raft/replica/replicated-log.ts',
        'if (this.isOnlyVoter) this.proposals.hold',
        'if (false) this.proposals.hold',
      ),
    ],
    caughtBy: ['appends-kept', 'promises-kept', 'reads-fresh'],
  },
  {
    name: 'callers are answered by whatever is committed at their index',
    patches: [
      insertAfter(
        'src/engines/raft/replica/proposals.ts',
        'rejectAll(error: RingfoldError): void {',
        'return;',
      ),
      replace('src/engines/raft/replica/proposals.ts', '&& placed.term === term', ''),
    ],
    caughtBy: ['appends-kept'],
    world: 'leaderHunt',
    firstSeed: 14,
  },
];
