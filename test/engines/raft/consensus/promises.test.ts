/** The rules of the Raft core that leases rest on. In these groups replica n campaigns after 9 + n ticks. */
import { describe, expect, it } from 'vitest';
import { RaftGroup } from './raft-group.js';

function led(voters = [1, 2, 3]): RaftGroup {
  const group = new RaftGroup(voters);
  group.elect(1);
  return group;
}

function pass(group: RaftGroup, ids: number[], ticks: number): void {
  for (let tick = 0; tick < ticks; tick++) {
    group.tick(ids);
    group.stabilize();
  }
}

/** The leader has crashed, and both followers have seen its connections break. */
function orphaned(): RaftGroup {
  const group = led();
  group.of(1).crash();
  for (const id of [2, 3]) group.raft(id).reportGone(1);
  return group;
}

describe('a replica that has promised', () => {
  it('campaigns in the tick that ends its promise, and not before', () => {
    const group = orphaned();
    group.raft(2).promiseNoElection(8);
    group.raft(2).campaign();
    pass(group, [2], 7);
    expect(group.leaders).toEqual([]);
    pass(group, [2], 1);
    expect(group.leaders).toEqual([2]);
  });

  it('answers a candidate when its promise ends, without being asked again', () => {
    const group = orphaned();
    group.raft(3).promiseNoElection(1);
    pass(group, [2], 5);
    expect([group.raft(2).role, group.raft(3).term]).toEqual(['pre_candidate', 1]);
    pass(group, [3], 1);
    expect(group.leaders).toEqual([2]);
  });

  it('does not vote after it has learned of a later term', () => {
    const group = orphaned();
    const raft = group.raft(3);
    raft.promiseNoElection(5);
    raft.step({ kind: 'heartbeat_response', from: 2, to: 3, term: 2 });
    const last = { index: 9, term: 1 };
    raft.step({ kind: 'vote_request', from: 2, to: 3, term: 2, isPreVote: false, isTransfer: false, last });
    expect(raft.hardState).toEqual({ term: 2, votedFor: 0 });
  });

  it('gives up a campaign whose pre-votes are still on their way', () => {
    const group = orphaned();
    group.raft(2).campaign();
    group.collect(2);
    group.raft(2).promiseNoElection(5);
    group.stabilize();
    expect([group.leaders, group.raft(2).term]).toEqual([[], 1]);
  });

  it('keeps the longer of two promises', () => {
    const group = orphaned();
    group.raft(2).promiseNoElection(8);
    group.raft(2).promiseNoElection(1);
    pass(group, [2], 7);
    expect(group.leaders).toEqual([]);
  });

  it('takes part in a transfer at once', () => {
    const group = led();
    for (const id of [1, 2, 3]) group.raft(id).promiseNoElection(5);
    group.raft(1).transferLeadership(2);
    group.stabilize();
    expect(group.leaders).toEqual([2]);
  });

  it('leads at once if it is the only voter', () => {
    const group = new RaftGroup([1]);
    group.raft(1).promiseNoElection(5);
    group.elect(1);
    expect(group.leaders).toEqual([1]);
  });
});

describe('a leader may hold a lease', () => {
  it('unlike a follower', () => {
    const group = led();
    expect([1, 2].map((id) => group.raft(id).mayHoldLease)).toEqual([true, false]);
  });

  it('until it asks for a successor because it stops', () => {
    const raft = led().raft(1);
    raft.successorRequest();
    expect(raft.mayHoldLease).toBe(false);
  });

  it('again when it is elected for another term', () => {
    const group = led();
    for (const [from, to] of [
      [1, 2],
      [2, 1],
    ] as const) {
      group.raft(from).transferLeadership(to);
      expect(group.raft(from).mayHoldLease).toBe(false);
      group.stabilize();
    }
    expect(group.raft(1).mayHoldLease).toBe(true);
  });

  it('except while a change of the configuration is not committed', () => {
    const group = led();
    group.raft(1).proposeChange({ kind: 'demote', replica: 3 });
    expect(group.raft(1).mayHoldLease).toBe(false);
    group.stabilize();
    expect(group.raft(1).mayHoldLease).toBe(true);
  });
});
