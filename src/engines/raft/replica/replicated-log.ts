import { RingfoldError } from '../../../core/errors.js';
import type {
  Configuration,
  ConfigurationChange,
  Entry,
  HardState,
  Message,
  Position,
  Ready,
  SnapshotMetadata,
} from '../../../core/raft/types.js';
import type { TermMarks } from '../../../core/stream/term-marks.js';
import { assert } from '../../../lib/assert.js';
import type { Cancel, Clock } from '../../../ports/clock.js';
import type { PartitionLog, ProposeOptions, StateMachine } from '../../../ports/partition-log.js';
import type { RowBatch } from '../../../ports/storage.js';
import { TimeSlice } from '../../../ports/time-slice.js';
import { AppliedWaiters, type Waited } from '../../applied-index-waiters.js';
import { notReached } from '../../log-errors.js';
import type { BatchSource, GroupCommit } from '../commit/group-commit.js';
import type { Raft } from '../consensus/raft.js';
import { AppliedRowBuffer } from './applied-row-buffer.js';
import { Command, type CommandCodec } from './command.js';
import { LazyApplyTimer } from './lazy-apply-timer.js';
import type { LogHost } from './log-host.js';
import { LogTail } from './log-tail.js';
import { confirmSpans, Proposals, type Results, Run, rejectSpans, type Span } from './proposals.js';
import { isSameStatus, type RaftStatus, raftStatusOf } from './raft-status.js';
import { electionUnderWay, fateUnknown, leftBehind, stoppedBy } from './replica-refusals.js';
import type { ReplicaRows } from './replica-rows.js';

/** The state that a log drives. */
export interface DrivenState<Value, Outcome> {
  readonly machine: StateMachine<Value, Outcome>;
  /** Whether followers may apply a little later under load. Default: false. */
  readonly mayLag?: boolean;
}

export interface ReplicatedLogOptions<Value, Outcome> {
  group: number;
  raft: Raft<Command<Value>>;
  /** The entries in the log when it was opened. */
  entries: readonly Entry<Command<Value>>[];
  /** The configuration at the applied index. */
  configuration: Configuration;
  codec: CommandCodec<Value>;
  rows: ReplicaRows;
  state: DrivenState<Value, Outcome>;
  clock: Clock;
  /** The capacity of the mailbox. */
  waitingMax: number;
  /** The size of the log that is kept for lagging replicas. */
  tailSizeBytesMax: number;
  loop: Pick<GroupCommit, 'wake' | 'wakeSoon' | 'recordLookup' | 'isUnderLoad' | 'stoppedBy'>;
  host: LogHost;
}

// biome-ignore lint/suspicious/noExplicitAny: groups of different kinds live in one registry; each knows its own types
export type AnyLog = ReplicatedLog<any, any>;

/**
 * Time that a session read waits for the replica to catch up with its token. Past this limit, the error is
 * `UNAVAILABLE`.
 */
const APPLY_WAIT_MAX_MS = 500;

/** An only voter proposes and applies entries of about this size between two looks at its time slice. */
const DECIDED_BYTES_PER_STEP = 2048;
/** A replica applies entries beyond this backlog at once. That slows its leader down, and so bounds the log in memory. */
const UNAPPLIED_ENTRIES_MAX = 4096;

/** An applied entry and its outcome. */
interface Applied<Value, Outcome> {
  readonly entry: Entry<Command<Value>>;
  readonly outcome: Outcome | undefined;
}

/** The work that waits for the batch to become durable. */
interface BatchUnderWay<Value, Outcome> {
  readonly ready: Ready<Command<Value>>;
  /** The batch has the rows of all entries up to this index. */
  readonly appliedTo: number;
  readonly answers: readonly Span<Value, Outcome>[];
  readonly applied: readonly Applied<Value, Outcome>[];
  /** The batch has no entries, only the rows that they produced. */
  readonly isElided: boolean;
}

/**
 * Runs one replica: the Raft core decides, and this class carries that out in the node's group commit.
 *
 * An entry is applied, and its proposer answered, as soon as a majority has it on disk. The resulting rows wait for the
 * next batch. `collect` proposes waiting commands and adds the hard state, entries and waiting rows to the batch. When
 * it is durable, `settle` notifies the core, publishes the rows to readers, and sends the messages that depended on it.
 * For an only voter, an entry and its rows share one batch, and answers wait for it.
 *
 * A replica that is alone in its group stores the rows and the applied index, but no entries. A restart and subscribers
 * read the rows, and a new follower starts from a snapshot, so entries would only write every event twice. It is still
 * a Raft group: with a separate log for single nodes, a partition would have to switch logs while it serves.
 *
 * The scheduler's budget bounds how many entries are applied at a time. No method yields inside.
 */
export class ReplicatedLog<Value, Outcome> implements PartitionLog<Value, Outcome>, BatchSource {
  readonly group: number;
  readonly raft: Raft<Command<Value>>;
  whyOutdated: RingfoldError | undefined;
  private readonly options: ReplicatedLogOptions<Value, Outcome>;
  private readonly proposals: Proposals<Value, Outcome>;
  private readonly applied: AppliedWaiters;
  private readonly tail: LogTail;
  private readonly laziness: LazyApplyTimer;
  private readonly listeners = new Set<() => void>();
  private rows: ReplicaRows;
  private state: DrivenState<Value, Outcome>;
  private isPaused = false;
  /** The rows of applied entries, for the next batch. */
  private readonly waitingRows = new AppliedRowBuffer();
  /** Applied entries to report to the observer once the next batch is durable. */
  private appliedNow: Applied<Value, Outcome>[] = [];
  /** The configuration at the entry being applied. */
  private configuration: Configuration;
  private applying: Position = { index: 0, term: 0 };
  /** The last applied entry, until a batch records it. */
  private lastApplied: Position | undefined;
  private underWay: BatchUnderWay<Value, Outcome> | undefined;
  private seen: RaftStatus | undefined;
  private failure: RingfoldError | undefined;
  /** Committed entries wait for a step of the scheduler. */
  #isApplyPlanned = false;
  /** Why an entry could not be applied in `prepare`. The log stops once a batch has the entries before that one. */
  #prepareError: RingfoldError | undefined;

  constructor(options: ReplicatedLogOptions<Value, Outcome>) {
    this.options = options;
    this.group = options.group;
    this.raft = options.raft;
    this.rows = options.rows;
    this.configuration = options.configuration;
    this.state = options.state;
    this.laziness = new LazyApplyTimer(this.raft, options.clock, () => this.pump());
    this.proposals = new Proposals(options.clock, options.waitingMax);
    this.applied = new AppliedWaiters(this.raft.applied);
    this.tail = new LogTail(options.tailSizeBytesMax);
    for (const entry of options.entries) this.tail.add(entry.index, sizeOf(entry));
    // An only replica needs no votes, and leads from the start.
    if (this.isOnlyReplica) this.raft.campaign();
  }

  // ---- for the partition

  propose(value: Value, options: ProposeOptions): Promise<Outcome> {
    return new Promise((resolve, reject) =>
      this.offer([value], [options], ([result]) =>
        result instanceof RingfoldError ? reject(result) : resolve(result as Outcome),
      ),
    );
  }

  proposeAll(values: readonly Value[], options: readonly ProposeOptions[]): Promise<Results<Outcome>> {
    return new Promise((resolve) => this.offer(values, options, resolve));
  }

  get roomCount(): number {
    return this.options.waitingMax - this.proposals.waitingCount;
  }

  get appliedIndex(): number {
    return this.applied.index;
  }

  get appendIdsUntilMs(): number | undefined {
    return this.rows.appendIdsUntilMs;
  }

  get marks(): TermMarks {
    return this.rows.marks;
  }

  get tenure(): number | undefined {
    return this.raft.role === 'leader' ? this.raft.term : undefined;
  }

  follow(listener: () => void): Cancel {
    this.listeners.add(listener);
    return () => this.listeners.delete(listener);
  }

  readBarrier(hash?: number, caller?: ProposeOptions): Promise<void> | undefined {
    if (hash !== undefined) this.options.loop.recordLookup();
    const { isOnlyVoter } = this;
    const { configurationIndex } = this.raft;
    const hasAppliedAlone = isOnlyVoter && configurationIndex <= this.applied.index;
    // An only voter has applied everything that it acknowledged, even if it can no longer write.
    if (this.failure !== undefined && hasAppliedAlone) return undefined;
    if (this.failure !== undefined) throw this.failure;
    const read = this.raft.startRead();
    if (read === undefined) throw this.whyNotToRead();
    // No other leader is possible, and an only voter acknowledges nothing before it is durable. Entries from before it
    // became the only voter may have been acknowledged from other disks, so those must be applied first.
    if (hasAppliedAlone) return undefined;
    if (isOnlyVoter) return this.caughtUp(configurationIndex, caller);
    const { host } = this.options;
    if (host.useLease(this)) return this.#whenVisible(read.index, hash, caller);
    return host
      .confirmLeadership(this.group, read.term, caller)
      .then(() => this.#whenVisible(read.index, hash, caller));
  }

  /**
   * Returns the highest committed index at which the published rows of this hash's customer are current. Every entry up
   * to it is applied, and is either published or leaves the customer alone.
   *
   * A read index covers all that any replica has acknowledged or shown. A lookup is therefore linearizable as soon as
   * this index has reached its read index.
   */
  visibleIndexOf(hash: number): number {
    const published = this.applied.index;
    const decided = Math.min(this.raft.commit, this.applying.index);
    // After a failure, the machine has forgotten its unpublished entries.
    if (decided <= published || this.isAtRest) return published;
    const firstHidden = this.machine.firstUnpublishedIndex?.(hash) ?? 0;
    return Math.max(published, Math.min(decided, firstHidden - 1));
  }

  #whenVisible(index: number, hash: number | undefined, caller?: ProposeOptions): Promise<void> | undefined {
    const visibleIndex = hash === undefined ? this.applied.index : this.visibleIndexOf(hash);
    return index <= visibleIndex ? undefined : this.caughtUp(index, caller);
  }

  whenApplied(index: number): Promise<void> | undefined {
    if (index <= this.applied.index) return undefined;
    const waited = this.await(index)!;
    const cancel = this.options.clock.schedule(APPLY_WAIT_MAX_MS, () => waited.giveUp(notReached(index)));
    return waited.promise.finally(cancel);
  }

  /** Like `whenApplied`, without a timeout. */
  async caughtUp(index: number, caller?: ProposeOptions): Promise<void> {
    await this.await(index, caller)?.promise;
  }

  /** Entries are applied and their rows are flushed lazily. A reader now waits for them, so request a batch. */
  private await(index: number, caller?: ProposeOptions): Waited | undefined {
    const waited = this.applied.when(index, caller);
    if (waited === undefined || this.isAtRest) return waited;
    if (this.raft.role === 'follower') {
      this.laziness.decide(false);
      this.sendMessages();
    }
    if (this.isBatchDue) this.options.loop.wake(this);
    return waited;
  }

  // ---- for the node

  step(message: Message<Command<Value>>): void {
    if (this.isAtRest) return;
    this.raft.step(message);
    this.pump();
  }

  tick(): void {
    this.proposals.dropUnwanted();
    if (this.applied.isAwaited) this.applied.dropUnwanted(this.options.clock.monotonicMs());
    if (this.isAtRest) return;
    this.raft.tick();
    this.pump();
  }

  /** Applies committed entries, sends the core's messages, and requests a batch if there is something to write. */
  pump(slice?: TimeSlice): void {
    if (!this.isAtRest) {
      // A follower that has begun to apply its backlog finishes it.
      this.laziness.decide(this.mayBeLazy && slice === undefined && !this.#isApplyPlanned);
      this.#applyCommitted(slice);
    }
    this.sendMessages();
    this.reportChanges();
    if (this.isBatchDue) this.options.loop.wake(this);
    else if (this.hasWork) this.options.loop.wakeSoon(this);
  }

  proposeChange(change: ConfigurationChange): ReturnType<Raft<Command<Value>>['proposeChange']> {
    const result = this.raft.proposeChange(change);
    this.pump();
    return result;
  }

  transferLeadership(replica: number): void {
    this.raft.transferLeadership(replica);
    this.pump();
  }

  stepDown(): void {
    this.raft.stepDown();
    this.pump();
  }

  /** Records whether this node's disk keeps the replica behind a well leader. Reads then fail, and go to that leader. */
  markLeftBehind(isLeftBehind: boolean): void {
    if (isLeftBehind === (this.whyOutdated !== undefined)) return;
    this.whyOutdated = isLeftBehind ? leftBehind() : undefined;
    // Do this only once. Later waits are those of jobs, which a slow disk must still finish.
    if (this.whyOutdated !== undefined) this.applied.rejectWaiting(this.whyOutdated);
  }

  /**
   * Stays out of batches until `resume`, while a snapshot is switched on. Call it only while a batch is being filled.
   * @returns the term and vote, to be written with the snapshot
   */
  pause(): HardState {
    assert(this.underWay === undefined, 'a snapshot is switched on between two batches');
    this.isPaused = true;
    return this.raft.hardState;
  }

  /** Continues from a snapshot that is durable in its own slot. */
  switchTo(rows: ReplicaRows, state: DrivenState<Value, Outcome>, metadata: SnapshotMetadata): void {
    assert(this.isPaused, 'a snapshot is switched on while the log is at rest');
    this.rows = rows;
    this.state = state;
    // The snapshot includes everything that the old rows lack.
    this.waitingRows.clear();
    rejectSpans(this.proposals.takeHeld(), fateUnknown());
    this.appliedNow = [];
    this.lastApplied = undefined;
    this.raft.restore(metadata);
    this.configuration = metadata.configuration;
    this.tail.clear();
    this.applied.advance(metadata.index);
    this.resume();
  }

  resume(): void {
    this.isPaused = false;
    this.pump();
  }

  /** The position and configuration of the entry being applied. */
  get place(): SnapshotMetadata {
    const { index, term } = this.applying;
    return { index, term, configuration: this.configuration };
  }

  /** Keeps the entries that a snapshot's receiver will need, until the returned function is called. */
  holdTail(): () => void {
    return this.tail.hold();
  }

  /** Drops the applied entries with the next batch, because removed data must not stay in the log. */
  dropApplied(): void {
    this.tail.dropTo(this.raft.applied);
    this.options.loop.wake(this);
  }

  /** Whether the deletions of `dropApplied` are in a batch or on disk. Always false for a stopped log. */
  get hasDropped(): boolean {
    return this.failure === undefined && !this.tail.hasUnwanted(this.raft.applied);
  }

  get isOnlyVoter(): boolean {
    const { raft } = this;
    return raft.role === 'leader' && raft.isOnlyVoter;
  }

  get waitingCount(): number {
    return this.proposals.waitingCount;
  }

  get stopped(): RingfoldError | undefined {
    return this.failure;
  }

  /** Ends the log and fails its waiting callers. */
  close(error: RingfoldError): void {
    this.failure ??= error;
    this.laziness.close();
    this.proposals.rejectAll(error);
    this.applied.rejectAll(error);
    rejectSpans(this.proposals.takeHeld(), error);
    for (const listener of this.listeners) listener();
  }

  // ---- for the group commit

  get hasWork(): boolean {
    if (this.isAtRest || this.underWay !== undefined) return false;
    return this.isBatchDue || this.raft.hasReady;
  }

  /** Whether a caller or another replica waits for the next batch. */
  private get isBatchDue(): boolean {
    if (this.isAtRest || this.underWay !== undefined) return false;
    const { raft, tail } = this;
    return (
      raft.isReadyDue ||
      this.proposals.hasHeld ||
      this.#prepareError !== undefined ||
      (this.applied.isAwaited && raft.hasReady) ||
      tail.hasSurplus(raft.applied) ||
      this.rows.entries.hasObsoleteRows(raft.applied) ||
      (this.proposals.waitingCount > 0 && this.canPropose)
    );
  }

  get canPrepare(): boolean {
    if (this.isAtRest || this.#prepareError !== undefined) return false;
    return this.proposals.waitingCount > 0 && this.isOnlyVoter && this.canPropose;
  }

  get preparedBytes(): number {
    return this.waitingRows.rows.sizeBytes;
  }

  prepare(): void {
    this.proposeWaiting(DECIDED_BYTES_PER_STEP);
    this.#prepareError = this.apply(this.raft.takeDecided());
    // Damage stops the log while its entry is applied. No batch follows that could answer that entry.
    if (this.failure !== undefined) rejectSpans(this.proposals.takeHeld(), this.failure);
  }

  collect(batch: RowBatch, sizeBytesMax: number): void {
    const { isOnlyVoter } = this;
    if (!isOnlyVoter) this.proposeWaiting(Math.max(1, sizeBytesMax - batch.sizeBytes));
    // Leave a backlog to the scheduler, but for one entry, so that a batch for a waiting reader is never empty.
    const ready = this.raft.ready(this.#isApplyPlanned && !isOnlyVoter ? 1 : undefined);
    const error = this.#prepareError ?? this.apply(ready.committed);
    // A leader can send entries while it writes them. It counts itself only once they are durable.
    this.sendMessages();
    const appliedTo = this.writeRows(batch);
    const isElided = this.isOnlyReplica && appliedTo === this.raft.lastIndex;
    if (ready.truncateFrom !== undefined) {
      this.tail.truncate(ready.truncateFrom);
      this.rows.entries.truncate(batch, ready.truncateFrom);
    }
    if (isElided) this.writeNoLog(batch, ready, appliedTo);
    else this.writeLog(batch, ready, appliedTo);
    const [answers, applied] = [this.proposals.takeHeld(), takeAll(this.appliedNow)];
    this.underWay = { ready, appliedTo, answers, applied, isElided };
    this.stopFor(error);
  }

  settle(): void {
    const { underWay } = this;
    if (underWay === undefined) return;
    this.underWay = undefined;
    // Publish first, so that a caller that reads after its answer sees its write.
    this.machine.publish();
    if (this.failure === undefined) this.persisted(underWay);
    // Advance even though the log has stopped: a sole voter still serves reads, which see this batch's rows.
    else this.applied.advance(underWay.appliedTo);
    confirmSpans(underWay.answers);
    if (this.failure === undefined) this.pump();
  }

  fail(error: RingfoldError): void {
    const answers = this.underWay?.answers ?? [];
    this.underWay = undefined;
    this.machine.discard();
    rejectSpans(answers, error);
    if (this.failure === undefined) this.askSuccessor();
    this.close(error);
  }

  // ---- private

  private get machine(): StateMachine<Value, Outcome> {
    return this.state.machine;
  }

  private get mayBeLazy(): boolean {
    const isReaderWaiting = this.applied.isAwaited && this.raft.role !== 'leader';
    return this.state.mayLag === true && !isReaderWaiting && this.options.loop.isUnderLoad;
  }

  private sendMessages(): void {
    const { raft } = this;
    if (this.applied.isAwaitedAfter(raft.commit)) raft.requestCommit();
    for (const message of raft.takeMessages()) this.options.host.send(this, message);
  }

  private offer(
    values: readonly Value[],
    options: readonly ProposeOptions[],
    onDone: (results: Results<Outcome>) => void,
  ): void {
    const { codec, loop } = this.options;
    const refusal = this.whyNotToPropose();
    if (refusal !== undefined || values.length === 0) {
      onDone(values.map(() => refusal!));
      return;
    }
    const commands = values.map((value) => Command.of(value, codec));
    this.proposals.add(new Run(commands, options, onDone));
    loop.wake(this);
  }

  private proposeWaiting(sizeBytesMax: number): void {
    const { raft, proposals } = this;
    if (proposals.waitingCount === 0 || !this.canPropose) return;
    const commands = proposals.place({ index: raft.lastIndex + 1, term: raft.term }, sizeBytesMax);
    if (commands.length === 0) return;
    const position = raft.propose(commands);
    assert(typeof position !== 'string', 'a leader that has no reason to refuse takes proposals');
  }

  /**
   * Moves the rows of the applied entries into the batch. Returns the applied index that the batch will make durable.
   */
  private writeRows(batch: RowBatch): number {
    const { lastApplied } = this;
    this.waitingRows.moveTo(batch);
    this.machine.seal();
    if (lastApplied === undefined) return this.raft.applied;
    this.machine.putJournal?.(batch, lastApplied.index);
    this.rows.putApplied(batch, lastApplied, this.machine.appendIdsUntilMs);
    this.lastApplied = undefined;
    return lastApplied.index;
  }

  /** Omits the entries, because the rows that they became are in the same batch. */
  private writeNoLog(batch: RowBatch, { hardState }: Ready<Command<Value>>, appliedTo: number): void {
    this.rows.entries.release(batch, appliedTo, appliedTo);
    this.rows.putState(batch, hardState, undefined);
    this.tail.clear();
  }

  private writeLog(batch: RowBatch, ready: Ready<Command<Value>>, appliedTo: number): void {
    const { raft, rows, tail } = this;
    for (const entry of ready.entries) tail.add(entry.index, sizeOf(entry));
    // Under load, entries that nobody needs are dropped before the garbage collector has copied them.
    const surplus = tail.takeSurplus(raft.applied, raft.replicated);
    if (surplus !== undefined) raft.compact(surplus);
    rows.entries.append(batch, ready.entries);
    rows.entries.release(batch, appliedTo, raft.logStart.index);
    rows.putState(batch, ready.hardState, raft.logStart);
  }

  /** @param resumed given in a step of the scheduler */
  #applyCommitted(resumed: TimeSlice | undefined): void {
    const { raft } = this;
    const urgentCount = raft.backlog - this.#backlogMax;
    if (urgentCount > 0) this.stopFor(this.apply(raft.takeCommitted(urgentCount)));
    if (raft.backlog === 0 || this.#isApplyPlanned) return;
    const slice = resumed ?? new TimeSlice(this.options.clock, 'apply');
    do {
      const committed = this.isAtRest ? NONE : raft.takeCommitted(1);
      if (committed.length === 0) return;
      this.stopFor(this.apply(committed));
    } while (raft.backlog === 0 || !slice.isOver);
    this.#isApplyPlanned = true;
    slice.later(() => {
      this.#isApplyPlanned = false;
      if (!this.isAtRest) this.pump(slice);
    });
  }

  /** How many committed entries may wait for the scheduler. */
  get #backlogMax(): number {
    // A leader that steps down first answers all that is committed. Its other proposals have an unknown outcome.
    const hasLost = this.seen?.role === 'leader' && this.raft.role !== 'leader';
    return this.state.mayLag === true && !hasLost ? UNAPPLIED_ENTRIES_MAX : 0;
  }

  /** Applies committed entries to the state machine. Returns the error that stops this replica, if any. */
  private apply(committed: readonly Entry<Command<Value>>[]): RingfoldError | undefined {
    const { proposals, machine, rows } = this;
    const waitingRows = this.waitingRows.rows;
    for (const entry of committed) {
      const isAwaited = proposals.takeCommitted(entry);
      let outcome: Outcome | undefined;
      this.applying = entry;
      if (entry.kind === 'command') {
        try {
          outcome = machine.apply(entry.payload.take(), entry.index, waitingRows);
        } catch (thrown) {
          const error = RingfoldError.from(thrown);
          if (isAwaited) proposals.answer(stoppedBy(error, this.isOnlyReplica));
          return error;
        }
        if (isAwaited) this.answer(outcome);
      } else if (entry.kind === 'configuration') {
        this.configuration = entry.configuration;
        rows.putConfiguration(waitingRows, entry.configuration);
      } else if (entry.mark !== undefined) {
        rows.putMark(waitingRows, entry.index, entry.mark);
      }
      if (machine.stoppedBy !== undefined) break;
      this.lastApplied = entry;
      if (this.options.host.observer !== undefined) this.appliedNow.push({ entry, outcome });
    }
    return machine.stoppedBy;
  }

  /** Answers the proposer of an applied entry. A sole voter holds the answer back until its batch is durable. */
  private answer(outcome: Outcome): void {
    if (this.isOnlyVoter) this.proposals.hold(outcome);
    else this.proposals.answer(outcome);
  }

  private persisted({ isElided, ready, applied }: BatchUnderWay<Value, Outcome>): void {
    this.raft.persisted();
    // Use the batch's flag, because a learner may have been added while the batch was in flight.
    if (isElided) this.raft.compact(this.raft.applied);
    for (const message of ready.messages) this.options.host.send(this, message);
    this.applied.advance(this.raft.applied);
    for (const { entry, outcome } of applied)
      this.options.host.observer?.applied(this.group, this.raft.replicaId, entry, outcome);
  }

  private stopFor(error: RingfoldError | undefined): void {
    if (error !== undefined) this.stop(error);
  }

  /** Takes the replica out of its group, because it cannot continue or cannot be trusted. */
  stop(error: RingfoldError): void {
    if (this.failure !== undefined) return;
    this.askSuccessor();
    // The outcome of open proposals is unknown, because the other replicas may still apply them.
    if (!this.isOnlyReplica) this.proposals.rejectAll(fateUnknown());
    this.close(stoppedBy(error, this.isOnlyReplica));
    this.options.host.onStopped(this, error);
  }

  private askSuccessor(): void {
    const request = this.raft.successorRequest();
    if (request !== undefined) this.options.host.send(this, request);
  }

  private get isOnlyReplica(): boolean {
    const { replicas } = this.raft.configuration;
    return replicas.length === 1 && replicas[0]!.id === this.raft.replicaId && replicas[0]!.role === 'voter';
  }

  /** The log has ended or is switching to a snapshot. It drops messages, as the network might. */
  private get isAtRest(): boolean {
    return this.failure !== undefined || this.isPaused;
  }

  private get canPropose(): boolean {
    return this.raft.proposalRefusal === undefined;
  }

  private whyNotToPropose(): RingfoldError | undefined {
    const stopped = this.failure ?? this.options.loop.stoppedBy;
    if (stopped !== undefined) return stopped;
    return this.raft.role === 'leader' ? undefined : this.whyNotLeader();
  }

  private whyNotToRead(): RingfoldError {
    return this.raft.role === 'leader' ? electionUnderWay() : this.whyNotLeader();
  }

  /**
   * Returns the error for a request that needs the leader. A non-voter never reports an election: if its addition was
   * undone, it hears from no leader, but the node may still know one.
   */
  private whyNotLeader(): RingfoldError {
    const { leader, isVoter } = this.raft;
    return leader === 0 && isVoter ? electionUnderWay() : this.options.host.notOwner(this.group);
  }

  private reportChanges(): void {
    const { raft, seen } = this;
    if (seen !== undefined && isSameStatus(seen, raft)) return;
    const { role } = raft;
    const hasLost = seen?.role === 'leader' && role !== 'leader';
    this.seen = raftStatusOf(raft);
    if (hasLost) this.proposals.rejectAll(fateUnknown());
    else if (role !== 'leader') this.proposals.rejectWaiting(this.whyNotLeader());
    for (const listener of this.listeners) listener();
    this.options.host.onChange(this.group);
  }
}

/** Empties the list and returns its items. It allocates nothing in the usual case of an empty list. */
function takeAll<Item>(items: Item[]): readonly Item[] {
  return items.length === 0 ? NONE : items.splice(0);
}

const NONE: readonly never[] = [];

function sizeOf<Value>(entry: Entry<Command<Value>>): number {
  return entry.kind === 'command' ? entry.payload.sizeBytes : 0;
}
