import { describe, expect, it } from 'vitest';
import { decodePeerFrame, type EncodedPayload, encodePeerFrame } from '../../../../src/codec/peer-frame.js';
import type { GroupMessage } from '../../../../src/core/raft/frame.js';
import { GroupCommit } from '../../../../src/engines/raft/commit/group-commit.js';
import { OutgoingFrames } from '../../../../src/engines/raft/commit/outgoing-frames.js';
import type { RowBatch } from '../../../../src/ports/storage.js';
import { ManualClock } from '../../../support/manual-clock.js';
import { nobody } from '../../../support/nobody.js';

function run(group: number, entryCount: number): GroupMessage<EncodedPayload> {
  const entries = Array.from({ length: entryCount }, (_, at) => {
    return { kind: 'command' as const, index: at + 1, term: 1, payload: { encoded: Buffer.alloc(200, at) } };
  });
  const body = { kind: 'append_request' as const, previous: { index: 0, term: 0 }, entries, commit: 0 };
  return { group, message: { ...body, from: 1, to: 2, term: 1 }, isToLearner: false };
}

describe('frames between replicas', () => {
  it('share their buffer with a large run, but not with a small one that would keep it in memory', () => {
    // The frame must be too large for Node.js's pool of buffers, where the copy of the small run lies.
    const frame = encodePeerFrame({ messages: [run(1, 400), run(2, 1)], troubles: [], leaders: [] });
    const sharingGroups = new Set<number>();
    decodePeerFrame(frame, (group, payload) => payload.buffer === frame.buffer && sharingGroups.add(group));
    expect([...sharingGroups]).toEqual([1]);
  });

  it("carry the messages that follow a batch together with the next batch's entries", async () => {
    const clock = new ManualClock();
    const groupsByFrame: number[][] = [];
    const send = (_: string, bytes: Uint8Array) =>
      groupsByFrame.push(decodePeerFrame(bytes, () => undefined).messages.map(({ group }) => group)) > 0;
    const frames = new OutgoingFrames({ clock, peers: { ...nobody, send }, diskReportFor: () => undefined });
    const batch = { put: () => undefined, delete: () => undefined, sizeBytes: 1, rowCount: 1 };
    const storage = {
      batch: () => batch,
      commit: async (_: RowBatch) => undefined,
      handleFailure: () => undefined,
    };
    const loop = new GroupCommit({ storage, clock, frames, batchSizeBytesMax: 1000 });
    let sentCount = 0;
    const sendNext = () => frames.message('other', run(++sentCount, 1));
    const member = {
      hasWork: true,
      collect: sendNext,
      fail: () => undefined,
      settle: () => {
        sendNext();
        if (sentCount < 4) loop.wake(member);
      },
    };
    loop.wake(member);
    for (let turn = 0; turn < 4; turn++) await clock.advance(1);
    expect(groupsByFrame).toEqual([[1], [2, 3], [4]]);
  });
});
