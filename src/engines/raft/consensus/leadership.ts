import type {
  Configuration,
  Message,
  Replica,
  ReplicaId,
  ReplicaProgress,
} from '../../../core/raft/types.js';
import { assert } from '../../../lib/assert.js';
import { InFlightWindow } from './in-flight-window.js';
import { Progress } from './progress.js';
import { indexOnQuorum, quorumSize } from './quorum.js';
import type { ReplicaState } from './replica-state.js';

interface Transfer {
  readonly to: ReplicaId;
  readonly sinceTick: number;
  isAsked: boolean;
}

/** The state and behaviour of a leader. Each term gets a new instance. */
export class Leadership<Payload> {
  private readonly state: ReplicaState<Payload>;
  private progresses: Progress[] = [];
  /** The first entry of the term. */
  private readonly firstIndex: number;
  private tickNumber = 0;
  private transfer: Transfer | undefined;
  private hasSentTimeoutNow = false;
  /** Set when there may be something to send: new entries, room in a window or a later commit index. */
  private hasUpdates = true;
  private readonly matchIndexes: number[] = [];

  constructor(state: ReplicaState<Payload>) {
    this.state = state;
    this.followConfiguration();
    this.firstIndex = state.log.lastIndex + 1;
    const mark = state.options.newMark?.();
    const first = { kind: 'empty', index: this.firstIndex, term: state.term } as const;
    state.append(mark === undefined ? first : { ...first, mark });
  }

  get hasCommittedInTerm(): boolean {
    return this.state.commit >= this.firstIndex;
  }

  get isTransferring(): boolean {
    return this.transfer !== undefined;
  }

  /**
   * Whether `timeout_now` was sent. It stays true after an abandoned transfer, because the message can still arrive.
   */
  get hasAskedSuccessor(): boolean {
    return this.hasSentTimeoutNow;
  }

  /** Returns the index of the first new entry. */
  appendCommands(payloads: readonly Payload[]): number {
    const { term, log } = this.state;
    const firstIndex = log.lastIndex + 1;
    for (let at = 0; at < payloads.length; at++) {
      log.append({ kind: 'command', payload: payloads[at]!, index: firstIndex + at, term });
    }
    this.hasUpdates = true;
    return firstIndex;
  }

  appendConfiguration(configuration: Configuration): number {
    const { term, log } = this.state;
    const index = log.lastIndex + 1;
    this.state.append({ kind: 'configuration', configuration, index, term });
    this.followConfiguration();
    this.hasUpdates = true;
    return index;
  }

  tick(): void {
    const { heartbeatTicks, electionTicks, isBeat } = this.state.options;
    this.tickNumber++;
    if (this.transfer !== undefined && this.tickNumber - this.transfer.sinceTick >= electionTicks.min) {
      this.transfer = undefined;
    }
    if (isBeat?.() ?? this.tickNumber % heartbeatTicks === 0) {
      for (const progress of this.progresses) this.sendHeartbeat(progress);
    }
    for (const progress of this.progresses) {
      const isOfferOld = this.tickNumber - progress.offeredAtTick >= electionTicks.min;
      if (progress.state === 'snapshot' && isOfferOld) this.offerSnapshot(progress);
    }
  }

  /** CheckQuorum: a leader that hears from no quorum may have been replaced without knowing it. */
  get hasLostQuorum(): boolean {
    if (this.tickNumber < this.state.options.electionTicks.min) return false;
    const { voters } = this.state.configurations;
    // This runs on every tick, so it allocates nothing.
    let activeCount = 0;
    for (const voter of voters) if (voter === this.state.id || this.isVoterActive(voter)) activeCount++;
    return activeCount < quorumSize(voters.length);
  }

  progress(): ReplicaProgress[] {
    return this.progresses.map((progress) => ({
      replica: progress.replica,
      matchIndex: progress.matchIndex,
      isActive: this.isActive(progress),
      state: progress.state,
    }));
  }

  takeAcknowledgement(message: Extract<Message<Payload>, { kind: 'append_response' }>): void {
    const progress = this.find(message.from);
    if (progress === undefined) return;
    progress.heardAtTick = this.tickNumber;
    const { log } = this.state;
    if (message.isRejected) {
      const agreementIndex = log.lastIndexUpTo(message.hint.index, message.hint.term);
      if (progress.reject(message.rejectedIndex, agreementIndex)) this.hasUpdates = true;
      return;
    }
    assert(message.matchIndex <= log.lastIndex, 'a replica acknowledges what its leader has');
    this.hasUpdates = true;
    if (!progress.acknowledge(message.matchIndex, log.start.index)) {
      // A repeated acknowledgement asks for the commit index, because a reader is waiting on that follower.
      progress.wantsCommit = true;
      return;
    }
    if (progress.state === 'snapshot') this.offerSnapshot(progress);
    this.advanceCommit();
    this.askTransferee();
  }

  takeHeartbeatResponse(from: ReplicaId): void {
    const progress = this.find(from);
    if (progress === undefined) return;
    progress.heardAtTick = this.tickNumber;
    const isStalled = progress.isStalledAtHeartbeat();
    this.hasUpdates = true;
    const { state, matchIndex, nextIndex } = progress;
    const { lastIndex } = this.state.log;
    if (state === 'replicating' && isStalled && matchIndex < lastIndex && matchIndex < nextIndex - 1) {
      this.sendAppend(progress, nextIndex - 1);
    }
  }

  /**
   * Only an entry of the current term commits by counting replicas. Earlier entries commit with it (§3.6.2, §5.4.2).
   */
  advanceCommit(): void {
    const { state, matchIndexes } = this;
    const { voters } = state.configurations;
    matchIndexes.length = 0;
    for (const voter of voters) {
      matchIndexes.push(voter === state.id ? state.log.durableIndex : (this.find(voter)?.matchIndex ?? 0));
    }
    const index = indexOnQuorum(matchIndexes);
    if (index <= state.commit || state.log.termAt(index) !== state.term) return;
    state.commitTo(index);
    this.hasUpdates = true;
  }

  beginTransfer(to: ReplicaId): void {
    this.transfer = { to, sinceTick: this.tickNumber, isAsked: false };
    this.askTransferee();
  }

  /**
   * The message that makes another voter campaign at once, for a leader that cannot go on. It goes to the voter that is
   * likely to have the longest log, since no other can win. Undefined when there is no other voter.
   */
  successorRequest(): Message<Payload> | undefined {
    const { configurations } = this.state;
    const rank = (progress: Progress) =>
      progress.state === 'replicating' && this.isActive(progress) ? progress.nextIndex : progress.matchIndex;
    let successor: Progress | undefined;
    for (const progress of this.progresses) {
      if (!configurations.isVoter(progress.replica.id)) continue;
      const lead =
        successor && (rank(progress) - rank(successor) || progress.heardAtTick - successor.heardAtTick);
      if (lead === undefined || lead > 0) successor = progress;
    }
    return successor && this.timeoutNow(successor.replica.id);
  }

  reportUnreachable(replica: ReplicaId): void {
    const progress = this.find(replica);
    if (progress?.state !== 'replicating') return;
    progress.probe();
    this.hasUpdates = true;
  }

  /** Whether a follower has not been sent the latest commit index that it can use. */
  get hasCommitToSend(): boolean {
    for (const progress of this.progresses) if (this.commitFor(progress) > progress.sentCommit) return true;
    return false;
  }

  /**
   * Sends each follower the entries that fit its window.
   * @param isLazy if true, a new commit index gets no message of its own unless the follower has asked for it. Append
   * requests then also carry the index that all replicas have reached.
   */
  replicate(isLazy: boolean): void {
    if (!this.hasUpdates && (isLazy || !this.hasCommitToSend)) return;
    this.hasUpdates = false;
    this.state.replicated = isLazy ? this.replicatedIndex : 0;
    const { lastIndex } = this.state.log;
    for (const progress of this.progresses) {
      if (progress.state === 'probing' && !progress.isProbeSent) this.sendAppend(progress, lastIndex);
      while (progress.state === 'replicating' && progress.nextIndex <= lastIndex && !progress.window.isFull) {
        this.sendAppend(progress, lastIndex);
      }
      const isCommitNew = this.commitFor(progress) > progress.sentCommit;
      if (isCommitNew && (!isLazy || progress.wantsCommit)) this.sendHeartbeat(progress);
    }
  }

  private get replicatedIndex(): number {
    // Include this leader's own disk, because the followers alone can commit an entry.
    let index = Math.min(this.state.commit, this.state.log.durableIndex);
    for (const { matchIndex } of this.progresses) index = Math.min(index, matchIndex);
    return index;
  }

  /** Sends entries up to `lastIndex`. If there are none, the empty request checks whether the logs match. */
  private sendAppend(progress: Progress, lastIndex: number): void {
    const { id, term, log, commit, replicated, options, outbox } = this.state;
    const previousIndex = progress.nextIndex - 1;
    const previousTerm = log.termAt(previousIndex);
    if (previousTerm === undefined) {
      this.offerSnapshot(progress);
      return;
    }
    const toIndex =
      previousIndex < lastIndex
        ? log.lastIndexWithin(progress.nextIndex, options.appendBytesMax)
        : previousIndex;
    outbox.send({
      kind: 'append_request',
      from: id,
      to: progress.replica.id,
      term,
      previous: { index: previousIndex, term: previousTerm },
      entries: toIndex > previousIndex ? log.slice(progress.nextIndex, toIndex) : [],
      commit,
      replicated: replicated || undefined,
    });
    if (progress.state === 'replicating') progress.sentCommit = Math.min(commit, toIndex);
    progress.sent(toIndex, log.bytesBetween(previousIndex, toIndex));
  }

  private sendHeartbeat(progress: Progress): void {
    const commit = this.commitFor(progress);
    if (commit > progress.sentCommit) progress.wantsCommit = false;
    progress.sentCommit = Math.max(commit, progress.sentCommit);
    const { id, term, outbox } = this.state;
    outbox.send({ kind: 'heartbeat', from: id, to: progress.replica.id, term, commit });
  }

  /** Caps the commit index at the follower's match index, because a heartbeat does not check that the logs match. */
  private commitFor(progress: Progress): number {
    return Math.min(progress.matchIndex, this.state.commit);
  }

  private offerSnapshot(progress: Progress): void {
    progress.awaitSnapshot(this.tickNumber);
    const { id, term, outbox, log } = this.state;
    outbox.send({ kind: 'snapshot_offer', from: id, to: progress.replica.id, term, position: log.start });
  }

  /** Sends `timeout_now` once, when the transferee has the whole log. */
  private askTransferee(): void {
    const { transfer } = this;
    if (transfer === undefined || transfer.isAsked) return;
    if (this.find(transfer.to)?.matchIndex !== this.state.log.lastIndex) return;
    transfer.isAsked = true;
    this.state.outbox.send(this.timeoutNow(transfer.to));
  }

  private timeoutNow(to: ReplicaId): Message<Payload> {
    this.hasSentTimeoutNow = true;
    return { kind: 'timeout_now', from: this.state.id, to, term: this.state.term };
  }

  private isActive(progress: Progress): boolean {
    return this.tickNumber - progress.heardAtTick < this.state.options.electionTicks.min;
  }

  private isVoterActive(id: ReplicaId): boolean {
    const progress = this.find(id);
    return progress !== undefined && this.isActive(progress);
  }

  private find(id: ReplicaId): Progress | undefined {
    for (const progress of this.progresses) if (progress.replica.id === id) return progress;
    return undefined;
  }

  /** Tracks the replicas of a new configuration, and keeps the progress of known ones. */
  private followConfiguration(): void {
    const others = this.state.configuration.replicas.filter(({ id }) => id !== this.state.id);
    this.progresses = others.map((replica) => {
      const known = this.find(replica.id);
      if (known === undefined) return this.unknown(replica);
      known.replica = replica;
      return known;
    });
    if (this.transfer !== undefined && !this.state.configurations.isVoter(this.transfer.to)) {
      this.transfer = undefined;
    }
  }

  private unknown(replica: Replica): Progress {
    const { inFlightMessagesMax, inFlightBytesMax } = this.state.options;
    const window = new InFlightWindow(inFlightMessagesMax, inFlightBytesMax);
    return new Progress(replica, this.state.log.lastIndex + 1, window);
  }
}
