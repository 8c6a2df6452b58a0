import { beforeEach, describe, expect, it } from 'vitest';
import { decodePeerFrame } from '../../../../src/codec/peer-frame.js';
import type { LeaderUpdate, PeerFrame } from '../../../../src/core/raft/frame.js';
import { FRAME_SIZE_BYTES_MAX, OutgoingFrames } from '../../../../src/engines/raft/commit/outgoing-frames.js';
import { LeaderAnnouncements } from '../../../../src/engines/raft/replica/leader-announcements.js';
import { PartitionTable } from '../../../../src/engines/raft/replica/partition-table.js';
import { RaftTiming } from '../../../../src/engines/raft/replica/raft-timing.js';
import { ManualClock } from '../../../support/manual-clock.js';
import { nobody } from '../../../support/nobody.js';

const configuration = { replicas: [{ id: 1, nodeId: 'a', role: 'voter' as const }], nextReplicaId: 2 };

function updateOf(more: Partial<LeaderUpdate> = {}): LeaderUpdate {
  return { group: 1, term: 1, configurationIndex: 1, leaderNodeId: 'a', configuration, ...more };
}

describe('the table of leaders', () => {
  it('takes news of a later term or configuration, or of a leader where none was known; nothing older or the same', () => {
    const table = new PartitionTable();
    const told: number[] = [];
    const stop = table.follow((group) => told.push(group));
    expect(table.update(updateOf({ leaderNodeId: '' }))).toBe(true);
    expect(table.leaderNodeId(1)).toBeUndefined();
    expect(table.update(updateOf())).toBe(true);
    expect(table.update(updateOf())).toBe(false);
    expect(table.update(updateOf({ leaderNodeId: '' }))).toBe(false);
    expect(table.update(updateOf({ configurationIndex: 7 }))).toBe(true);
    expect(table.update(updateOf({ configurationIndex: 6 }))).toBe(false);
    // A later term counts whatever it knows of configurations.
    expect(table.update(updateOf({ term: 2, configurationIndex: 3, leaderNodeId: 'b' }))).toBe(true);
    expect(table.update(updateOf({ term: 1, configurationIndex: 9 }))).toBe(false);
    expect(table.leaderNodeId(1)).toBe('b');
    expect(table.version).toBe(4);
    stop();
    expect(table.update(updateOf({ group: 2 }))).toBe(true);
    expect(told).toEqual([1, 1, 1, 1]);
    expect(table.get(3)).toBeUndefined();
  });
});

describe('spreading who leads', () => {
  let clock: ManualClock;
  let sent: [string, number[]][];
  let own: Map<number, { leaderUpdate: LeaderUpdate | undefined }>;
  let peers: string[];
  let spread: LeaderAnnouncements;
  beforeEach(() => {
    clock = new ManualClock();
    [sent, peers] = [[], ['b', 'c', 'd']];
    own = new Map([4, 5].map((group) => [group, { leaderUpdate: updateOf({ group }) }]));
    own.set(6, { leaderUpdate: undefined });
    spread = new LeaderAnnouncements({
      clock,
      replicas: own,
      cluster: { otherNodeIds: () => peers },
      frames: { leaders: (nodeId, updates) => void sent.push([nodeId, updates.map(({ group }) => group)]) },
    });
  });

  it('tells all what is new in a turn at once, the latest of each group', async () => {
    spread.send(updateOf({ group: 1 }));
    spread.send(updateOf({ group: 2 }));
    spread.send(updateOf({ group: 1, term: 2 }));
    expect(sent).toEqual([]);
    await clock.advance(0);
    expect(sent).toEqual(peers.map((nodeId) => [nodeId, [1, 2]]));
    await clock.advance(0);
    expect(sent).toHaveLength(3);
  });

  it('tells everybody everything within two intervals, until it is stopped', async () => {
    spread.start();
    await clock.advance(999);
    expect(sent).toEqual([]);
    await clock.advance(1);
    await clock.advance(1000);
    expect(sent).toEqual([
      ['b', [4, 5]],
      ['d', [4, 5]],
      ['c', [4, 5]],
    ]);
    own.clear();
    await clock.advance(1000);
    own.set(1, { leaderUpdate: updateOf() });
    peers = [];
    await clock.advance(1000);
    expect(sent).toHaveLength(3);
    spread.stop();
    peers = ['b'];
    await clock.advance(5000);
    expect(sent).toHaveLength(3);
  });
});

describe('the outbox', () => {
  let clock: ManualClock;
  let frames: { nodeId: string; frame: PeerFrame<Uint8Array> }[];
  let isReachable: boolean;
  let unsent: number[];
  let outbox: OutgoingFrames;
  beforeEach(() => {
    clock = new ManualClock();
    [frames, isReachable, unsent] = [[], true, []];
    outbox = new OutgoingFrames({
      diskReportFor: () => undefined,
      clock,
      peers: {
        ...nobody,
        send: (nodeId, bytes) => {
          if (isReachable) frames.push({ nodeId, frame: decodePeerFrame(bytes, (_, encoded) => encoded) });
          return isReachable;
        },
      },
    });
    outbox.followUnsent(({ group }) => unsent.push(group));
  });

  const heartbeat = (group: number) => ({
    group,
    message: { kind: 'heartbeat' as const, from: 1, to: 2, term: 1, commit: 0 },
    isToLearner: false,
  });
  const append = (group: number, payloadSizeBytes: number) => ({
    group,
    message: {
      kind: 'append_request' as const,
      from: 1,
      to: 2,
      term: 1,
      commit: 0,
      previous: { index: 0, term: 0 },
      entries: [
        {
          kind: 'command' as const,
          index: 1,
          term: 1,
          payload: { encoded: new Uint8Array(payloadSizeBytes) },
        },
      ],
    },
    isToLearner: false,
  });

  it('puts what a turn has for a node into one frame, in order', async () => {
    outbox.message('b', append(1, 10));
    outbox.message('c', heartbeat(2));
    outbox.message('b', append(3, 10));
    outbox.readProbe('b', { round: 1, groups: [{ group: 3, term: 1 }] });
    outbox.failure('b', { group: 9, replica: 4, isQuarantined: true });
    outbox.leaders('b', [updateOf()]);
    expect(frames).toEqual([]);
    await clock.advance(0);
    expect(frames.map(({ nodeId }) => nodeId)).toEqual(['b', 'c']);
    const { frame } = frames[0]!;
    expect(frame.messages.map(({ group }) => group)).toEqual([1, 3]);
    expect(frame).toMatchObject({
      readProbe: { round: 1, groups: [{ group: 3, term: 1 }] },
      troubles: [{ group: 9, replica: 4, isQuarantined: true }],
      leaders: [updateOf()],
    });
    await clock.advance(0);
    expect(frames).toHaveLength(2);
  });

  it('begins another frame when entries would be too large for one; one message may be larger alone', async () => {
    outbox.message('b', append(1, FRAME_SIZE_BYTES_MAX - 400));
    outbox.message('b', append(2, 400));
    outbox.message('b', append(3, 1));
    outbox.message('b', append(4, FRAME_SIZE_BYTES_MAX + 1));
    outbox.message('b', heartbeat(5));
    await clock.advance(0);
    const groups = frames.map(({ frame }) => frame.messages.map(({ group }) => group));
    expect(groups).toEqual([[1, 2], [3], [4], [5]]);
  });

  it('sends every confirmation, one a frame', async () => {
    for (const round of [1, 2]) outbox.readConfirmation('b', { round, groups: [], promiseMs: 0 });
    await clock.advance(0);
    expect(frames.map(({ frame }) => frame.readConfirmation?.round)).toEqual([1, 2]);
  });

  it('tells whose messages could not even be queued', async () => {
    isReachable = false;
    outbox.message('b', heartbeat(1));
    outbox.message('b', heartbeat(2));
    await clock.advance(0);
    expect(unsent).toEqual([1, 2]);
  });
});

describe('the timing of groups', () => {
  const voters = [1, 2, 3].map((id) => ({ id, nodeId: `${id}`, role: 'voter' as const }));
  const options = { tickMs: 25, heartbeatMs: 100, electionTimeoutMs: 500, seed: 7 };

  it('counts in ticks, and waits at least two heartbeats before an election', () => {
    const timing = new RaftTiming(options);
    const { heartbeatTicks, electionTicks } = timing.raftOptions(1, 1, () => ({ configuration, leader: 0 }));
    expect({ heartbeatTicks, electionTicks }).toEqual({
      heartbeatTicks: 4,
      electionTicks: { min: 20, max: 31 },
    });
    const short = new RaftTiming({ ...options, electionTimeoutMs: 10 });
    expect(short.raftOptions(1, 1, () => ({ configuration, leader: 0 })).electionTicks.min).toBe(8);
  });

  it('sends heartbeats by the clock when a busy node ticks late', () => {
    const beatsAt = (timesMs: number[]) => {
      const timing = new RaftTiming(options);
      const { isBeat } = timing.raftOptions(1, 1, () => ({ configuration, leader: 0 }));
      return timesMs.filter((nowMs) => {
        timing.tick(nowMs);
        return isBeat!();
      });
    };
    expect(beatsAt([26, 52, 78, 104, 130, 156, 182, 208])).toEqual([104, 208]);
    expect(beatsAt([26, 52, 78, 104, 254, 404, 554, 704])).toEqual([104, 254, 404, 554, 704]);
  });

  it('has those who may succeed a leader campaign one after the other, in another order in the next group', () => {
    const timing = new RaftTiming(options);
    const ofVoters = { replicas: voters, nextReplicaId: 4 };
    const ticksOf = (group: number, replica: number, leader: number) => {
      const seen = { configuration: ofVoters, leader };
      const { random, electionTicks } = timing.raftOptions(group, replica, () => seen);
      const values = electionTicks.max - electionTicks.min + 1;
      const ticks = Array.from({ length: 100 }, () => Math.floor(random() * values));
      return [Math.min(...ticks), Math.max(...ticks)] as const;
    };
    const first = new Set<number>();
    for (const group of [1, 2, 3, 4]) {
      const [one, other] = [2, 3].map((replica) => ({ replica, ticks: ticksOf(group, replica, 1) }));
      const [earlier, later] = one!.ticks[0] < other!.ticks[0] ? [one!, other!] : [other!, one!];
      first.add(earlier.replica);
      // The others have missed the leader by then, too.
      expect(earlier.ticks[0]).toBeGreaterThanOrEqual(1);
      expect(later.ticks[0] - earlier.ticks[1]).toBeGreaterThan(1);
    }
    expect([...first].sort()).toEqual([2, 3]);
    // Nobody waits for a learner; its draws are never used.
    const learner = timing.raftOptions(1, 9, () => ({ configuration: ofVoters, leader: 1 })).random();
    expect(learner).toBeGreaterThanOrEqual(0);
    expect(learner).toBeLessThan(1);
  });
});
