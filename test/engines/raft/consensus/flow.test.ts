/** Bounds, and one past each. */
import { describe, expect, it } from 'vitest';
import type { Message } from '../../../../src/core/raft/types.js';
import { ENTRY_OVERHEAD_BYTES } from '../../../../src/engines/raft/consensus/log.js';
import { OUTBOX_MESSAGES_MAX } from '../../../../src/engines/raft/consensus/outbox.js';
import { RaftGroup } from './raft-group.js';
import type { TestOptions } from './raft-replica.js';

const ENTRY_BYTES = ENTRY_OVERHEAD_BYTES + 1;

function led(voters: readonly number[], overrides: Partial<TestOptions> = {}): RaftGroup {
  const group = new RaftGroup(voters, [], overrides);
  group.elect(1);
  return group;
}

const letters = (count: number) => Array.from({ length: count }, () => 'x');

/** Of each append_request to 2, how many entries. */
function sizesSent(group: RaftGroup): number[] {
  const messages = group.raft(1).takeMessages();
  group.post(messages);
  return messages.flatMap((one) =>
    one.kind === 'append_request' && one.to === 2 ? [one.entries.length] : [],
  );
}

describe('an append_request', () => {
  it('has what fits into its bytes, and one entry at least', () => {
    const group = led([1, 2], { appendBytesMax: 3 * ENTRY_BYTES });
    group.raft(1).propose(letters(7));
    expect(sizesSent(group)).toEqual([3, 3, 1]);
    group.stabilize();
    group.raft(1).propose(['y'.repeat(1000), 'z']);
    expect(sizesSent(group)).toEqual([1, 1]);
  });
});

describe('the window of a follower', () => {
  it('has so many messages at once, and the next ones when they have arrived', () => {
    const group = led([1, 2], { appendBytesMax: 1, inFlightMessagesMax: 3 });
    group.raft(1).propose(letters(5));
    expect(sizesSent(group)).toEqual([1, 1, 1]);
    group.raft(1).propose(letters(1));
    expect(sizesSent(group)).toEqual([]);
    group.stabilize([2]);
    group.deliver();
    expect(sizesSent(group)).toEqual([1, 1, 1]);
  });

  it('has so many bytes at once', () => {
    const group = led([1, 2], { appendBytesMax: ENTRY_BYTES, inFlightBytesMax: 2 * ENTRY_BYTES });
    group.raft(1).propose(letters(5));
    expect(sizesSent(group)).toEqual([1, 1]);
    group.stabilize([2]);
    group.deliver();
    expect(sizesSent(group)).toEqual([1, 1]);
  });

  it('is forgotten when the follower cannot be reached: one question at a time, from what is known', () => {
    const group = led([1, 2, 3], { appendBytesMax: 1 });
    group.raft(1).propose(letters(3));
    expect(sizesSent(group)).toEqual([1, 1, 1]);
    group.network = [];
    group.raft(1).reportUnreachable(2);
    expect(group.raft(1).progress()[0]!.state).toBe('probing');
    expect(sizesSent(group)).toEqual([1]);
    group.raft(1).propose(letters(1));
    expect(sizesSent(group)).toEqual([]);
    group.stabilize();
    expect(group.raft(1).progress()[0]).toMatchObject({ state: 'replicating', matchIndex: 5 });
    // Unknown ones, and those that are asked already, are left alone.
    group.raft(1).reportUnreachable(9);
  });

  it('does not hide a loss for ever: what does not move is asked at heartbeats', () => {
    const group = led([1, 2]);
    group.raft(1).propose(['a']);
    group.collect(1);
    group.network = [];
    for (let beat = 0; beat < 2; beat++) {
      group.tick([1], 3);
      group.stabilize();
    }
    expect(group.of(2).disk.commands).toEqual(['a']);
  });
});

describe('proposals', () => {
  it('are refused when too much is not committed, and taken again when it is', () => {
    const group = led([1, 2], { uncommittedBytesMax: 2 * ENTRY_BYTES });
    expect(group.raft(1).propose(['a'])).toEqual({ index: 2, term: 1 });
    expect(group.raft(1).propose(['b'])).toEqual({ index: 3, term: 1 });
    expect(group.raft(1).propose(['c'])).toBe('too_much_uncommitted');
    group.stabilize();
    expect(group.raft(1).propose(['c'])).toEqual({ index: 4, term: 1 });
  });

  it('are refused by those who do not lead, and while leadership is handed over', () => {
    const group = led([1, 2, 3]);
    expect(group.raft(2).propose(['a'])).toBe('not_leader');
    expect(group.raft(2).proposeChange({ kind: 'remove', replica: 1 })).toBe('not_leader');
    expect(group.raft(2).transferLeadership(1)).toBe('not_leader');
    expect(group.raft(1).transferLeadership(1)).toBeUndefined();
    expect(group.raft(1).isTransferring).toBe(false);
    group.of(3).crash();
    expect(group.raft(1).transferLeadership(3)).toBeUndefined();
    for (let tick = 0; tick < 10; tick++) {
      expect(group.raft(1).propose(['a'])).toBe('transferring');
      group.tick([1]);
      group.stabilize();
    }
    expect(group.raft(1).propose(['a'])).toEqual({ index: 2, term: 1 });
  });
});

describe('the outbox', () => {
  it('keeps so many messages while the disk does not answer, and loses further ones', () => {
    const group = led([1, 2, 3]);
    const heartbeat: Message<string> = { kind: 'heartbeat', from: 3, to: 2, term: 2, commit: 0 };
    for (let beat = 0; beat < OUTBOX_MESSAGES_MAX + 1; beat++) group.raft(2).step(heartbeat);
    expect(group.of(2).beginWrite().messages).toHaveLength(OUTBOX_MESSAGES_MAX);
  });
});

describe('compaction', () => {
  it('goes as far as was applied, and not further', () => {
    const group = led([1]);
    group.raft(1).propose(['a']);
    expect(() => group.raft(1).compact(2)).toThrow('broken invariant');
    group.stabilize();
    expect(group.raft(1).compact(2)).toEqual({ index: 2, term: 1 });
    expect(group.raft(1).compact(1)).toEqual({ index: 2, term: 1 });
  });
});

describe('reads', () => {
  it('begin at a leader that has committed in its term, and are confirmed in that term alone', () => {
    const group = led([1, 2, 3]);
    expect(group.raft(2).startRead()).toBeUndefined();
    expect(group.raft(1).startRead()).toEqual({ index: 1, term: 1 });
    expect([
      group.raft(2).confirmsTerm(1),
      group.raft(2).confirmsTerm(0),
      group.raft(2).confirmsTerm(2),
    ]).toEqual([true, false, false]);
  });
});

describe('a lazy replica', () => {
  /** The leader has committed one more entry than its follower knows of. */
  function committedLazily(): RaftGroup {
    const group = led([1, 2]);
    group.raft(1).isLazy = true;
    group.raft(1).propose(['a']);
    group.stabilize();
    expect(group.raft(2).commit).toBe(group.raft(1).commit - 1);
    return group;
  }

  it('sends its commit index with the next entries', () => {
    const group = committedLazily();
    const { commit } = group.raft(1);
    group.raft(1).propose(['b']);
    expect(group.raft(1).takeMessages()).toMatchObject([{ kind: 'append_request', commit }]);
  });

  it('sends its commit index on request, and is asked only once', () => {
    const group = committedLazily();
    group.raft(2).requestCommit();
    group.raft(2).requestCommit();
    const requests = group.raft(2).takeMessages();
    expect(requests).toHaveLength(1);
    group.post(requests);
    group.stabilize();
    expect(group.raft(2).commit).toBe(group.raft(1).commit);
  });

  it('reports how far all replicas are, which the slowest one decides', () => {
    const group = led([1, 2, 3]);
    const replicated = () => [1, 2].map((id) => group.raft(id).replicated);
    const commit = (command: string) => {
      group.raft(1).propose([command]);
      group.stabilize();
    };
    commit('a');
    expect(replicated()).toEqual([0, 0]);
    group.raft(1).isLazy = true;
    commit('b');
    expect(replicated()).toEqual([3, 2]);
    group.of(3).crash();
    for (const command of ['c', 'd', 'e']) commit(command);
    expect([group.raft(1).commit, ...replicated()]).toEqual([6, 3, 3]);
  });

  it('does not report entries that the followers have and its own disk lacks', () => {
    const group = led([1, 2, 3]);
    const leader = group.raft(1);
    const durableIndex = leader.lastIndex;
    leader.isLazy = true;
    leader.propose(['a']);
    group.of(1).beginWrite();
    group.collect(1);
    group.stabilize([2, 3]);
    group.deliver(({ to }) => to === 1);
    expect(leader.commit).toBe(durableIndex + 1);
    leader.propose(['b']);
    group.collect(1);
    group.stabilize([2, 3]);
    expect(group.raft(2).replicated).toBe(durableIndex);
  });

  it('applies nothing while it follows, and everything once it campaigns', () => {
    const group = led([1, 2]);
    const follower = group.raft(2);
    follower.isLazy = true;
    group.raft(1).propose(['a', 'b']);
    group.stabilize();
    expect([follower.backlog, follower.hasReady, follower.takeCommitted()]).toEqual([2, false, []]);
    follower.campaign();
    expect(follower.takeCommitted()).toHaveLength(2);
  });
});
