/**
 * One replica of a group, as a pure step function. Messages and ticks go in. What must be sent, applied and written
 * comes out of `takeMessages`, `takeCommitted` and `ready`. One batch at a time is in flight to the disk, from `ready`
 * to `persisted`, and everything else continues meanwhile.
 *
 * Section numbers refer to Ongaro, "Consensus: Bridging Theory and Practice" (2014). PreVote, CheckQuorum and flow
 * control follow etcd-io/raft.
 *
 * No message leaves before the term and vote that it depends on are durable, and no acknowledgement before its entries
 * (`outbox.ts`). The configuration changes by one replica at a time, and a replica's id is never reused once its
 * addition has committed.
 */

import type {
  Configuration,
  ConfigurationChange,
  Entry,
  HardState,
  Message,
  Position,
  RaftRole,
  Ready,
  ReplicaId,
  ReplicaProgress,
  SnapshotMetadata,
} from '../../../core/raft/types.js';
import { assert, unreachable } from '../../../lib/assert.js';
import { answerOldTerm, answerVoteRequest, Candidacy } from './candidacy.js';
import { changedConfiguration } from './configuration.js';
import { ElectionTimer } from './election-timer.js';
import { assertRestorable, takeAppend, takeHeartbeat, takeOffer, wantsSnapshot } from './follower.js';
import { Leadership } from './leadership.js';
import type { RaftOptions } from './options.js';
import { isQuorumOf } from './quorum.js';
import type { ProposalRefusal, RaftRefusal, TransferRefusal } from './refusals.js';
import { ReplicaState } from './replica-state.js';
import { VotePromise } from './vote-promise.js';

/** A snapshot that the leader says this replica needs. */
export interface SnapshotOffer {
  readonly from: ReplicaId;
  /** The snapshot reaches at least this position. */
  readonly position: Position;
}

/** The Raft state machine of one replica. */
export class Raft<Payload> {
  private readonly state: ReplicaState<Payload>;
  private readonly timer: ElectionTimer;
  private readonly promise = new VotePromise<Payload>();
  private candidacy: Candidacy<Payload> | undefined;
  private leadership: Leadership<Payload> | undefined;
  private offer: SnapshotOffer | undefined;
  private lastOffered: Position | undefined;
  private isBatchInFlight = false;
  /** The configuration that the election timeout was drawn for. */
  private timerConfigurationIndex = -1;
  /** The commit index at the last `requestCommit`. */
  private requestedAfter = -1;
  /**
   * Postpones the work that no proposer waits for. A follower then applies nothing, and a leader sends a new commit
   * index only with entries, with heartbeats or on request.
   */
  isLazy = false;

  constructor(options: RaftOptions<Payload>) {
    const { min, max } = options.electionTicks;
    assert(options.heartbeatTicks < min && min <= max, 'several heartbeats fit into an election timeout');
    this.state = new ReplicaState(options);
    this.timer = new ElectionTimer(
      options.random,
      options.electionTicks,
      options.persisted.hardState.term > 0,
    );
  }

  get replicaId(): ReplicaId {
    return this.state.id;
  }

  /** The current term and vote, which may not be durable yet. */
  get hardState(): HardState {
    const { term, votedFor } = this.state.hardState;
    return { term, votedFor };
  }

  get role(): RaftRole {
    if (this.leadership !== undefined) return 'leader';
    if (this.candidacy === undefined) return 'follower';
    return this.candidacy.isPreVote ? 'pre_candidate' : 'candidate';
  }

  get term(): number {
    return this.state.term;
  }

  /** 0 when no leader is known. */
  get leader(): ReplicaId | 0 {
    return this.state.leader;
  }

  get commit(): number {
    return this.state.commit;
  }

  /** The last index whose rows are durable. */
  get applied(): number {
    return this.state.applied;
  }

  /** No replica needs the entries up to this index. It is 0 unless the group is under load. */
  get replicated(): number {
    return this.state.replicated;
  }

  get lastIndex(): number {
    return this.state.log.lastIndex;
  }

  /** The position before the first entry in memory. */
  get logStart(): Position {
    return this.state.log.start;
  }

  /** The configuration in force, committed or not. */
  get configuration(): Configuration {
    return this.state.configuration;
  }

  /** The index of the entry that holds the configuration in force. */
  get configurationIndex(): number {
    return this.state.configurations.currentIndex;
  }

  /** The configuration in force has not committed yet, and may be undone. */
  get isConfigurationPending(): boolean {
    return this.state.configurations.currentIndex > this.state.commit;
  }

  get isVoter(): boolean {
    return this.state.isVoter;
  }

  get isOnlyVoter(): boolean {
    return this.state.configurations.isOnlyVoter(this.state.id);
  }

  /** Whether this replica leads and has committed an entry of its term, so it knows all earlier commits. */
  get hasCommittedInTerm(): boolean {
    return this.leadership?.hasCommittedInTerm ?? false;
  }

  get isTransferring(): boolean {
    return this.leadership?.isTransferring ?? false;
  }

  /** Returns the leader's view of the other replicas. Empty unless this replica leads. */
  progress(): ReplicaProgress[] {
    return this.leadership?.progress() ?? [];
  }

  step(message: Message<Payload>): void {
    if (message.to !== this.state.id) return;
    // The promise not to vote does not apply to a transfer, because the leader gives up its lease before it requests
    // one.
    if (message.kind === 'vote_request' && !message.isTransfer && this.isBoundByPromise) {
      this.promise.postpone(message);
      return;
    }
    if (!this.admits(message)) return;
    switch (message.kind) {
      case 'vote_request':
        // A repeated request from a candidate that has already won changes nothing.
        if (answerVoteRequest(this.state, message) && this.state.leader === 0) this.awaitLeader();
        break;
      case 'vote_response':
        this.candidacy?.take(message);
        this.countVotes();
        break;
      case 'append_request':
        this.hearLeader(message.from);
        takeAppend(this.state, message);
        break;
      case 'heartbeat':
        this.hearLeader(message.from);
        takeHeartbeat(this.state, message);
        break;
      case 'snapshot_offer':
        this.hearLeader(message.from);
        if (takeOffer(this.state, message)) this.offer = { from: message.from, position: message.position };
        this.lastOffered = message.position;
        break;
      case 'append_response':
        this.leadership?.takeAcknowledgement(message);
        this.resignIfRemoved();
        break;
      case 'heartbeat_response':
        this.leadership?.takeHeartbeatResponse(message.from);
        break;
      case 'timeout_now':
        if (this.role === 'follower' && this.state.mayCampaign) this.elect(true);
        break;
      default:
        unreachable(message);
    }
  }

  tick(): void {
    if (this.promise.tick()) for (const request of this.promise.takePostponed()) this.step(request);
    if (this.leadership !== undefined) {
      this.leadership.tick();
      if (this.leadership.hasLostQuorum) this.stepDown();
    } else if (this.timer.tick() && !this.isBoundByPromise) {
      if (this.state.mayCampaign && !this.leavesElectionToOthers) this.preElect();
      else this.missLeader();
    }
  }

  /** Asks a successor to campaign, and resigns. If this leader can still send, that spares the group an election timeout. */
  stepDown(): void {
    if (this.leadership === undefined) return;
    const request = this.leadership.successorRequest();
    if (request !== undefined) this.state.outbox.send(request);
    this.resign();
  }

  /** Campaigns as if the election timeout had passed. An only voter leads at once. */
  campaign(): void {
    if (this.leadership === undefined && this.state.mayCampaign && !this.isBoundByPromise) this.preElect();
  }

  /**
   * Leads the first term of a group that was just split off. All its replicas were created with a vote for this
   * replica, so no other can be elected in that term.
   */
  takeUpLeadership(): void {
    const { state } = this;
    const { votedFor } = state.hardState;
    assert(
      votedFor === state.id && state.log.lastTerm < state.term,
      'it has the votes, and has not led in this term',
    );
    if (this.leadership === undefined) this.lead();
  }

  /** Why `propose` would refuse, or undefined if it would not. */
  get proposalRefusal(): ProposalRefusal | undefined {
    const { leadership, state } = this;
    if (leadership === undefined) return 'not_leader';
    if (leadership.isTransferring) return 'transferring';
    const uncommittedBytes = state.log.bytesAfter(state.commit);
    return uncommittedBytes >= state.options.uncommittedBytesMax ? 'too_much_uncommitted' : undefined;
  }

  /** Appends the payloads. Returns the position of the first, or why nothing was appended. */
  propose(payloads: readonly Payload[]): Position | ProposalRefusal {
    const refusal = this.proposalRefusal;
    if (refusal !== undefined) return refusal;
    const leadership = this.leadership!;
    assert(payloads.length > 0, 'a proposal proposes something');
    return { index: leadership.appendCommands(payloads), term: this.state.term };
  }

  /** Appends a change, which takes effect at once (§4). Returns its position, or why nothing was appended. */
  proposeChange(change: ConfigurationChange): Position | RaftRefusal {
    const { leadership } = this;
    if (leadership === undefined) return 'not_leader';
    if (leadership.isTransferring) return 'transferring';
    if (!leadership.hasCommittedInTerm) return 'no_commit_in_term';
    if (this.isConfigurationPending) return 'change_in_flight';
    const configuration = changedConfiguration(this.configuration, change);
    if (typeof configuration === 'string') return configuration;
    return { index: leadership.appendConfiguration(configuration), term: this.state.term };
  }

  /**
   * Hands leadership over once the target has the whole log (§3.10). Proposals are refused until the transfer
   * completes, or is abandoned after an election timeout.
   */
  transferLeadership(to: ReplicaId): TransferRefusal | undefined {
    const { leadership, state } = this;
    if (leadership === undefined) return 'not_leader';
    if (leadership.isTransferring) return 'transferring';
    if (to === state.id) return undefined;
    const replica = state.configuration.replicas.find(({ id }) => id === to);
    if (replica === undefined) return 'unknown_replica';
    if (replica.role !== 'voter') return 'not_a_voter';
    leadership.beginTransfer(to);
    return undefined;
  }

  /** Returns the message with which a stopping leader makes another voter campaign at once. It needs no write. */
  successorRequest(): Message<Payload> | undefined {
    return this.leadership?.successorRequest();
  }

  /** Reports that recent messages to the replica may be lost. */
  reportUnreachable(replica: ReplicaId): void {
    this.leadership?.reportUnreachable(replica);
  }

  /**
   * Reports that the replica's process seems to have ended. If it was the leader, this replica shortens its election
   * timeout and stops refusing votes, once its promise has ended. After a false report, it follows the leader again at
   * its next message. Replicas without such a report still refuse their votes, so one broken connection cannot depose
   * a leader.
   */
  reportGone(replica: ReplicaId): void {
    if (this.leadership !== undefined) this.leadership.reportUnreachable(replica);
    else if (this.state.leader === replica) this.timer.hasten();
  }

  /** Whether there is something to write. False while a batch is in flight: new work waits for `persisted`. */
  get hasReady(): boolean {
    const { state } = this;
    if (this.isBatchInFlight) return false;
    return (
      this.isReadyDue ||
      state.hasUnwrittenRows ||
      state.unappliedCount(this.applicableIndex(this.isDecidingAlone)) > 0
    );
  }

  /** Whether other replicas wait for the next batch, because it has entries, a term or a vote. */
  get isReadyDue(): boolean {
    const { state } = this;
    return !this.isBatchInFlight && (state.log.hasUnwritten || state.hardState.hasUpdates);
  }

  /**
   * Returns entries to apply now, in order, without waiting for `ready`. They are durable on a majority and on this
   * replica. Their rows belong in the next batch.
   */
  takeCommitted(countMax = Number.POSITIVE_INFINITY): readonly Entry<Payload>[] {
    return this.state.takeApplicable(this.applicableIndex(false), countMax);
  }

  /**
   * For an only voter: returns entries to apply ahead of `ready`. The next batch commits them, and must have their rows.
   * A later change of the configuration follows them in the log, so no other leader can replace them.
   */
  takeDecided(): readonly Entry<Payload>[] {
    assert(this.isDecidingAlone, 'only a leader without other voters decides alone');
    return this.state.takeApplicable(this.lastIndex, Number.POSITIVE_INFINITY);
  }

  /** Returns the next batch. `persisted` must follow before the next call. */
  ready(committedCountMax = Number.POSITIVE_INFINITY): Ready<Payload> {
    assert(!this.isBatchInFlight, 'one batch at a time is on its way to the disk');
    this.isBatchInFlight = true;
    const { state } = this;
    const applicableIndex = this.applicableIndex(this.isDecidingAlone);
    const ready = {
      messages: state.outbox.takeWaiting(),
      hardState: state.hardState.take(),
      truncateFrom: state.log.takeTruncation(),
      entries: state.log.takeUnwritten(),
      committed: state.takeApplicable(applicableIndex, committedCountMax),
    };
    state.beginWrite();
    return ready;
  }

  /** Reports that the batch of the last `ready` is durable, including the rows of all entries taken until then. */
  persisted(): void {
    assert(this.isBatchInFlight, 'what is durable was handed out');
    this.isBatchInFlight = false;
    this.state.settle();
    this.leadership?.advanceCommit();
    this.resignIfRemoved();
  }

  /** Returns the messages that depend only on durable state, and can be sent at once. */
  takeMessages(): readonly Message<Payload>[] {
    if (!this.state.hardState.isOnDisk) return [];
    this.leadership?.replicate(this.isLazy);
    return this.state.outbox.take();
  }

  /** Whether a follower has entries that it does not yet know to be committed. */
  get hasCommitToSend(): boolean {
    return this.leadership?.hasCommitToSend ?? false;
  }

  /** The number of entries that could be applied now. */
  get backlog(): number {
    return this.state.unappliedCount(this.state.applicableIndex(false));
  }

  /** Asks a lazy leader for the next commit index, by repeating an acknowledgement. It asks once for each index. */
  requestCommit(): void {
    const { leader, commit, outbox, log } = this.state;
    if (leader === 0 || this.leadership !== undefined || this.requestedAfter === commit) return;
    this.requestedAfter = commit;
    outbox.acknowledge(leader, commit, log.durableIndex);
  }

  /**
   * Starts a linearizable read (§6.4). The caller asks a quorum whether it `confirmsTerm`, then waits until `index` is
   * applied. Returns undefined if this replica does not lead, or has not yet committed an entry of its term.
   */
  startRead(): { index: number; term: number } | undefined {
    if (!this.hasCommittedInTerm) return undefined;
    return { index: this.state.commit, term: this.state.term };
  }

  /** Whether this replica is still in the term, and so has not voted for a later leader. */
  confirmsTerm(term: number): boolean {
    return this.state.term === term;
  }

  /** Promises to neither vote nor campaign for this many ticks, unless a leader hands over (§6.4.1). */
  promiseNoElection(ticks: number): void {
    this.promise.extend(ticks);
    // End any candidacy, or pre-votes that are still on their way would make this replica vote for itself.
    this.candidacy = undefined;
  }

  /**
   * Whether the promises of a majority prove that no other leader exists. They do not once this leader has asked for a
   * successor, or while the voters may be changing.
   */
  get mayHoldLease(): boolean {
    return this.leadership?.hasAskedSuccessor === false && !this.isConfigurationPending;
  }

  /** Whether these replicas are a majority of the current voters. A leader must include its own id. */
  isQuorum(replicaIds: Iterable<ReplicaId>): boolean {
    return isQuorumOf(this.state.configurations.voters, replicaIds);
  }

  /** Drops the applied entries up to this index. Returns the new start of the log. */
  compact(index: number): Position {
    assert(index <= this.state.applied, 'only what is applied is compacted');
    this.state.log.compact(index);
    return this.state.log.start;
  }

  /** Whether a snapshot up to `position` would help. Ask again just before switching to it. */
  wantsSnapshot(position: Position): boolean {
    return this.leadership === undefined && wantsSnapshot(this.state, position);
  }

  /** Whether this replica has missed more than the leader's log holds. It acknowledges nothing until it has a snapshot. */
  get needsSnapshot(): boolean {
    return this.lastOffered !== undefined && this.wantsSnapshot(this.lastOffered);
  }

  /** Returns the latest offer once, if it is still wanted. */
  takeSnapshotOffer(): SnapshotOffer | undefined {
    const { offer } = this;
    this.offer = undefined;
    return offer !== undefined && this.wantsSnapshot(offer.position) ? offer : undefined;
  }

  /**
   * Reports that a newer snapshot has durably replaced the state machine and all stored entries. `wantsSnapshot` must have
   * returned true after the last `persisted`, with no `ready` since.
   */
  restore(metadata: SnapshotMetadata): void {
    const { state } = this;
    assert(
      !this.isBatchInFlight && this.leadership === undefined,
      'a snapshot is switched on between batches',
    );
    assertRestorable(state, metadata);
    // The snapshot can be from a later term than its offer.
    if (metadata.term > state.term) this.followTerm(metadata.term);
    state.restore(metadata);
    if (state.leader !== 0) state.outbox.acknowledge(state.leader, metadata.index, metadata.index);
  }

  /**
   * Applies the term rules of all servers, PreVote and CheckQuorum. Returns false if the message needs no more
   * handling.
   */
  private admits(message: Message<Payload>): boolean {
    if (message.term === this.state.term) return true;
    if (message.term < this.state.term) {
      answerOldTerm(this.state, message);
      return false;
    }
    if (message.kind === 'vote_request') {
      // A replica that hears from a leader neither grants its vote nor adopts the new term (§4.2.3).
      if (!message.isTransfer && (this.leadership !== undefined || this.timer.isLeaderFresh)) return false;
      if (message.isPreVote) return true;
    }
    const isOfPreVote = message.kind === 'vote_response' && message.isPreVote && message.isGranted;
    if (!isOfPreVote) this.followTerm(message.term);
    return true;
  }

  private followTerm(term: number): void {
    const { state } = this;
    state.reachTerm(term);
    state.outbox.forgetAcknowledgement();
    this.timer.forgetLeader();
    if (this.leadership !== undefined) this.timer.restart();
    this.follow(0);
  }

  private hearLeader(from: ReplicaId): void {
    const { leader } = this.state;
    assert(this.leadership === undefined && (leader === 0 || leader === from), 'a term has one leader');
    const { currentIndex } = this.state.configurations;
    const isNew = leader === 0 || currentIndex !== this.timerConfigurationIndex;
    this.timerConfigurationIndex = currentIndex;
    this.follow(from);
    // Timeouts are staggered over the possible successors, so a new leader or configuration needs a new one.
    if (isNew) this.timer.restart();
    this.timer.heardLeader();
  }

  private follow(leader: ReplicaId | 0): void {
    this.candidacy = undefined;
    this.leadership = undefined;
    this.state.leader = leader;
  }

  /** Waits for the candidate that received this replica's vote. */
  private awaitLeader(): void {
    this.timer.restart();
    this.follow(0);
  }

  /** Steps down without changing the term. */
  private resign(): void {
    this.follow(0);
    this.timer.restart();
    this.timer.forgetLeader();
  }

  /** A leader that is no longer a voter leads until that change commits (§4.2.2). */
  private resignIfRemoved(): void {
    if (this.leadership === undefined || this.state.isVoter || this.isConfigurationPending) return;
    // Send the commit index first, or the others would need a new leader to learn it.
    if (this.state.hardState.isOnDisk) this.leadership.replicate(false);
    this.resign();
  }

  /** A replica that may not campaign forgets its leader and keeps waiting. */
  private missLeader(): void {
    this.state.leader = 0;
    this.timer.restart();
  }

  private preElect(): void {
    this.stand(new Candidacy(this.state, { isPreVote: true, isTransfer: false }));
  }

  private elect(isTransfer: boolean): void {
    const { state } = this;
    state.reachTerm(state.term + 1);
    state.hardState.votedFor = state.id;
    state.outbox.forgetAcknowledgement();
    this.stand(new Candidacy(state, { isPreVote: false, isTransfer }));
  }

  private stand(candidacy: Candidacy<Payload>): void {
    this.timer.restart();
    this.follow(0);
    this.candidacy = candidacy;
    this.countVotes();
  }

  private countVotes(): void {
    const { candidacy } = this;
    if (candidacy === undefined || candidacy.result === 'pending') return;
    if (candidacy.result === 'lost') this.follow(0);
    else if (candidacy.isPreVote) this.elect(false);
    else this.lead();
  }

  private lead(): void {
    this.follow(this.state.id);
    this.leadership = new Leadership(this.state);
  }

  /**
   * Whether the promise not to vote applies. A sole voter is exempt: the previous leader gave up its lease with the
   * change that left only one voter.
   */
  private get isBoundByPromise(): boolean {
    return this.promise.isInForce && !this.isOnlyVoter;
  }

  private get leavesElectionToOthers(): boolean {
    return this.state.options.isSick?.() === true && !this.isOnlyVoter && !this.timer.haveOthersHadTime;
  }

  private applicableIndex(isDecidedAlone: boolean): number {
    return this.isLazy && this.role === 'follower' ? 0 : this.state.applicableIndex(isDecidedAlone);
  }

  /** Whether writing an entry also commits it. */
  private get isDecidingAlone(): boolean {
    return this.leadership !== undefined && this.state.configurations.isOnlyVoter(this.state.id);
  }
}
