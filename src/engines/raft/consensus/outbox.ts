import type { Message, ReplicaId } from '../../../core/raft/types.js';
import type { HardStateTracker } from './hard-state-tracker.js';

/** The most messages that may wait. Further ones are dropped, which Raft tolerates. Only a stalled disk causes that. */
export const OUTBOX_MESSAGES_MAX = 4096;

/**
 * Holds outgoing messages until they may be sent. A message vouches for its sender's term and vote, so all messages
 * wait until those are durable. An acknowledgement also waits for its entries. Only the latest one is kept, because
 * entries are acknowledged in order and a term has one leader.
 */
export class Outbox<Payload> {
  private readonly from: ReplicaId;
  private readonly hardState: HardStateTracker;
  private messages: Message<Payload>[] = [];
  private acknowledgedTo: ReplicaId = 0;
  private acknowledgedIndex = 0;

  constructor(from: ReplicaId, hardState: HardStateTracker) {
    this.from = from;
    this.hardState = hardState;
  }

  get hasMessages(): boolean {
    return this.messages.length > 0 && this.hardState.isOnDisk;
  }

  send(message: Message<Payload>): void {
    if (this.messages.length < OUTBOX_MESSAGES_MAX) this.messages.push(message);
  }

  /** Acknowledges the entries up to `index` as soon as they are durable. */
  acknowledge(to: ReplicaId, index: number, durableIndex: number): void {
    if (index <= durableIndex) {
      this.sendAcknowledgement(to, index);
      return;
    }
    this.acknowledgedTo = to;
    this.acknowledgedIndex = Math.max(index, this.acknowledgedIndex);
  }

  /** Drops the pending acknowledgement after the term has changed or the log was replaced. */
  forgetAcknowledgement(): void {
    this.acknowledgedTo = 0;
    this.acknowledgedIndex = 0;
  }

  /** Releases the pending acknowledgement if its entries are durable now. */
  settle(durableIndex: number): void {
    if (this.acknowledgedIndex <= durableIndex) this.sendWaitingAcknowledgement();
  }

  /** Returns the messages that can be sent now. */
  take(): readonly Message<Payload>[] {
    if (!this.hasMessages) return [];
    const messages = this.messages;
    this.messages = [];
    return messages;
  }

  /** Returns the messages that must wait for the next batch. Call it before that batch is handed out. */
  takeWaiting(): readonly Message<Payload>[] {
    const isOnDisk = this.hardState.isOnDisk;
    const others = this.messages;
    if (isOnDisk) this.messages = [];
    this.sendWaitingAcknowledgement();
    const waiting = this.messages;
    this.messages = isOnDisk ? others : [];
    return waiting;
  }

  private sendWaitingAcknowledgement(): void {
    if (this.acknowledgedTo === 0) return;
    this.sendAcknowledgement(this.acknowledgedTo, this.acknowledgedIndex);
    this.forgetAcknowledgement();
  }

  private sendAcknowledgement(to: ReplicaId, matchIndex: number): void {
    const { from, hardState } = this;
    this.send({ kind: 'append_response', from, to, term: hardState.term, isRejected: false, matchIndex });
  }
}
