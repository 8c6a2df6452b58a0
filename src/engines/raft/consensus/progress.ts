import type { Replica, ReplicaProgress } from '../../../core/raft/types.js';
import type { InFlightWindow } from './in-flight-window.js';

/**
 * A leader's view of another replica.
 * - probing: the point where the logs match is unknown. One append request is sent at a time.
 * - replicating: the point is known. Append requests are pipelined within a window.
 * - snapshot: the replica needs compacted entries. Nothing is sent until it has installed a snapshot.
 */
export class Progress {
  replica: Replica;
  state: ReplicaProgress['state'] = 'probing';
  matchIndex = 0;
  nextIndex: number;
  /** While probing: a response is outstanding. */
  isProbeSent = false;
  /** The highest commit index sent to the replica. */
  sentCommit = 0;
  /** The replica wants the next commit index without delay. */
  wantsCommit = false;
  /** The leader's tick at the replica's last response. -Infinity until the replica first responds. */
  heardAtTick = -Infinity;
  offeredAtTick = 0;
  readonly window: InFlightWindow;
  private matchAtHeartbeat = -1;

  constructor(replica: Replica, nextIndex: number, window: InFlightWindow) {
    this.replica = replica;
    this.nextIndex = nextIndex;
    this.window = window;
  }

  /** Records a sent append request. A probe does not advance until its response arrives. */
  sent(lastIndex: number, sizeBytes: number): void {
    if (this.state === 'probing') {
      this.isProbeSent = true;
    } else if (lastIndex >= this.nextIndex) {
      this.nextIndex = lastIndex + 1;
      this.window.add(lastIndex, sizeBytes);
    }
  }

  /**
   * Records that the replica's log durably matches up to `matchIndex`. Returns true if the progress changed.
   * @param logStartIndex a replica that has reached this index no longer needs a snapshot
   */
  acknowledge(matchIndex: number, logStartIndex: number): boolean {
    const isAhead = matchIndex > this.matchIndex;
    if (isAhead) this.matchIndex = matchIndex;
    this.window.arrivedThrough(matchIndex);
    const hasWaitedFor =
      this.state === 'snapshot' ? this.matchIndex >= logStartIndex : this.matchIndex === matchIndex;
    if (this.state !== 'replicating' && hasWaitedFor) {
      this.replicate();
      return true;
    }
    this.nextIndex = Math.max(this.nextIndex, this.matchIndex + 1);
    return isAhead;
  }

  /**
   * Records that the replica lacks an entry. Returns false for a stale response.
   * @param agreementIndex the last index at which the logs can match
   */
  reject(rejectedIndex: number, agreementIndex: number): boolean {
    if (this.state === 'snapshot' || rejectedIndex <= this.matchIndex) return false;
    if (this.state === 'replicating') {
      this.probe();
      return true;
    }
    if (rejectedIndex !== this.nextIndex - 1) return false;
    this.nextIndex = Math.max(Math.min(rejectedIndex, agreementIndex + 1), this.matchIndex + 1);
    this.isProbeSent = false;
    return true;
  }

  /** Goes back to probing from the match index, because sent messages may be lost. */
  probe(): void {
    this.state = 'probing';
    this.nextIndex = this.matchIndex + 1;
    this.isProbeSent = false;
    this.window.clear();
  }

  awaitSnapshot(tick: number): void {
    this.state = 'snapshot';
    this.offeredAtTick = tick;
    this.window.clear();
  }

  /**
   * Records a heartbeat response. Returns true if the replica has not advanced since its previous one: messages may be
   * lost, and only another append request can find out.
   */
  isStalledAtHeartbeat(): boolean {
    const isStalled = this.matchAtHeartbeat === this.matchIndex;
    this.matchAtHeartbeat = this.matchIndex;
    this.isProbeSent = false;
    return isStalled;
  }

  private replicate(): void {
    this.state = 'replicating';
    this.nextIndex = this.matchIndex + 1;
    this.window.clear();
  }
}
