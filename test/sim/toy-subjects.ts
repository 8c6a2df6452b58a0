import type { EncodedPayload } from '../../src/codec/peer-frame.js';
import type { Ready } from '../../src/core/raft/types.js';
import type { RowBatch } from '../../src/ports/storage.js';
import { raftSubject } from './raft-replica.js';
import type { Subject } from './sim-node.js';
import { ToyReplica } from './toy-replica.js';

/** The toy replicas that a hunt can simulate. All but the first drive the Raft core wrongly. */
export const TOY_SUBJECTS = {
  correct: () => raftSubject(),
  'votes leave before they are on disk': () => raftSubject(VoteNotOnDisk, 'vote not on disk'),
  'everything is answered before it is on disk': () => raftSubject(AnswerBeforeFsync, 'answer before fsync'),
  'a leader reads without asking whether it still leads': () =>
    raftSubject(ReadWithoutReadIndex, 'read without read index'),
} as const satisfies Record<string, () => Subject>;

/** Votes, and requests for votes, leave while the batch that records them is still being written. */
class VoteNotOnDisk extends ToyReplica {
  protected override beforeWrite({ messages }: Ready<EncodedPayload>): void {
    this.host.send(messages.filter(({ kind }) => kind === 'vote_request' || kind === 'vote_response'));
  }
}

/** A batch counts as durable as soon as it was handed to the disk. */
class AnswerBeforeFsync extends ToyReplica {
  private written: Promise<void> = Promise.resolve();

  protected override async persist(batch: RowBatch): Promise<void> {
    this.written = this.written.then(() => super.persist(batch));
    this.written.catch((thrown) => this.host.fail(thrown));
  }
}

/** A leader answers from its own state, without asking whether it still leads. */
class ReadWithoutReadIndex extends ToyReplica {
  protected override async whenReadable(): Promise<void> {
    if (this.raft.role !== 'leader') await super.whenReadable();
  }
}
