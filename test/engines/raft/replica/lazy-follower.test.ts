import { beforeEach, describe, expect, it } from 'vitest';
import { BACKLOG_MAX, LAZY_MS_MAX } from '../../../../src/engines/raft/replica/lazy-apply-timer.js';
import type { AnyLog } from '../../../../src/engines/raft/replica/replicated-log.js';
import { waitUntil } from '../../../support/wait-until.js';
import { ReplicasAlone, type Words } from '../replicas-alone.js';

const LEARNER = 2;
const TERM = 3;

let node: ReplicasAlone;
let log: AnyLog;

/** New entries arrive and are stored. The leader has committed all earlier ones. */
async function receive(count: number): Promise<void> {
  const { lastIndex } = log.raft;
  const entries = Array.from({ length: count }, (_, at) => {
    return { kind: 'empty' as const, index: lastIndex + 1 + at, term: TERM };
  });
  const previous = { index: lastIndex, term: lastIndex === 0 ? 0 : TERM };
  node.hear(LEARNER, { kind: 'append_request', previous, entries, commit: lastIndex });
  await node.clock.advance(1);
}

beforeEach(async () => {
  node = await ReplicasAlone.open();
  const replica = await node.make(LEARNER);
  (replica.state as Words).mayLag = true;
  log = replica.log!;
  for (let batch = 0; batch < 10; batch++) await receive(1);
  expect(log.raft.backlog).toBeGreaterThan(1);
});

describe('a follower under load', () => {
  it('acknowledges at once, and applies within a bounded time although the load goes on', async () => {
    const { commit, lastIndex } = log.raft;
    expect(node.sent.at(-1)!.message).toMatchObject({ matchIndex: lastIndex });
    for (let ms = 0; ms < LAZY_MS_MAX; ms++) await receive(1);
    expect(log.appliedIndex).toBeGreaterThanOrEqual(commit);
  });

  it('applies within a bounded time when nothing more arrives', async () => {
    await node.clock.advance(2 * LAZY_MS_MAX);
    expect(log.appliedIndex).toBe(log.raft.commit);
  });

  it('applies a large backlog in steps, without waiting for its timer', async () => {
    await receive(4 * BACKLOG_MAX);
    await receive(1);
    expect(log.raft.backlog).toBeGreaterThan(0);
    await waitUntil(() => log.raft.backlog === 0, 'the backlog is applied');
    await receive(0);
    await node.clock.advance(LAZY_MS_MAX);
    expect(log.appliedIndex).toBe(log.raft.commit);
  });

  it('bounds its backlog, however little time the scheduler has', async () => {
    await receive(10_000);
    await receive(1);
    expect(log.raft.backlog).toBeLessThanOrEqual(4096);
  });

  it('applies at once for a reader', async () => {
    const applied = log.whenApplied(log.raft.commit);
    await node.clock.advance(1);
    expect(log.appliedIndex).toBe(log.raft.commit);
    await applied;
  });

  it('asks its leader at once for a commit index that a reader needs', () => {
    node.sent.length = 0;
    void log.whenApplied(log.raft.lastIndex)?.catch(() => undefined);
    expect(node.sent).toMatchObject([{ message: { kind: 'append_response', matchIndex: log.raft.commit } }]);
  });
});
