import type {
  Configuration,
  Entry,
  Position,
  ReplicaId,
  SnapshotMetadata,
} from '../../../core/raft/types.js';
import { assert } from '../../../lib/assert.js';
import { ConfigurationHistory } from './configuration-history.js';
import { HardStateTracker } from './hard-state-tracker.js';
import { RaftLog } from './log.js';
import type { RaftOptions } from './options.js';
import { Outbox } from './outbox.js';

/** The state that a replica has in every role. */
export class ReplicaState<Payload> {
  readonly options: RaftOptions<Payload>;
  readonly id: ReplicaId;
  readonly hardState: HardStateTracker;
  readonly log: RaftLog<Payload>;
  readonly configurations: ConfigurationHistory;
  readonly outbox: Outbox<Payload>;
  /** The leader of this term, or 0 if none is known. */
  leader: ReplicaId | 0 = 0;
  /** Every replica had the log up to this index, when a leader under load last checked. */
  replicated = 0;
  readonly beginIndex: number;
  private commitIndex: number;
  private appliedIndex: number;
  /** The last index handed out to be applied. */
  private applyingIndex: number;
  /** The last index whose rows are in the batch in flight. */
  private writingIndex: number;

  constructor(options: RaftOptions<Payload>) {
    const { persisted, replicaId, payloadSizeBytes } = options;
    const { applied, entries, hardState, logStart, beginIndex = 0 } = persisted;
    this.options = options;
    this.id = replicaId;
    this.hardState = new HardStateTracker(hardState);
    this.outbox = new Outbox(replicaId, this.hardState);
    this.log = new RaftLog(logStart, payloadSizeBytes);
    this.configurations = new ConfigurationHistory(applied.index, applied.configuration);
    this.beginIndex = beginIndex;
    this.commitIndex = applied.index;
    this.appliedIndex = applied.index;
    this.applyingIndex = applied.index;
    this.writingIndex = applied.index;
    for (const entry of entries) this.reopen(entry);
    assert(
      logStart.index <= applied.index && applied.index <= this.log.lastIndex,
      'what was applied is in the log, or just before it',
    );
    this.reachTerm(this.log.lastTerm);
  }

  get term(): number {
    return this.hardState.term;
  }

  get commit(): number {
    return this.commitIndex;
  }

  get applied(): number {
    return this.appliedIndex;
  }

  get last(): Position {
    return { index: this.log.lastIndex, term: this.log.lastTerm };
  }

  get isVoter(): boolean {
    return this.configurations.isVoter(this.id);
  }

  /**
   * Raises the term. A snapshot can leave the log in a later term than the durable hard state. The replica has not
   * voted in that term, or the vote would be on disk.
   */
  reachTerm(term: number): void {
    if (term <= this.hardState.term) return;
    this.hardState.term = term;
    this.hardState.votedFor = 0;
  }

  get mayCampaign(): boolean {
    return (
      this.log.lastIndex >= this.beginIndex && this.configurations.mayCampaign(this.id, this.commitIndex)
    );
  }

  append(entry: Entry<Payload>): void {
    this.log.append(entry);
    if (entry.kind === 'configuration') this.configurations.append(entry.index, entry.configuration);
  }

  truncate(fromIndex: number): void {
    assert(fromIndex > this.commitIndex && fromIndex > this.applyingIndex, 'committed entries are for good');
    this.log.truncate(fromIndex);
    this.configurations.truncate(fromIndex);
  }

  commitTo(index: number): void {
    if (index <= this.commitIndex) return;
    assert(
      index <= this.log.lastIndex,
      'what is committed was acknowledged, and what was acknowledged is here',
    );
    this.commitIndex = index;
    this.configurations.forgetBefore(index);
  }

  /**
   * Returns the last index that the next batch may apply. An entry must be committed and durable first. For an only
   * voter, the batch that writes an entry also commits it, so the same batch may apply it.
   */
  applicableIndex(isDecidedAlone: boolean): number {
    return isDecidedAlone ? this.log.lastIndex : Math.min(this.commitIndex, this.log.durableIndex);
  }

  /** Returns how many entries up to this index are not handed out yet. */
  unappliedCount(upToIndex: number): number {
    return Math.max(0, upToIndex - this.applyingIndex);
  }

  /** Hands out the next entries to apply. Compute `upToIndex` before taking the batch's unwritten entries. */
  takeApplicable(upToIndex: number, countMax: number): readonly Entry<Payload>[] {
    const lastIndex = Math.min(upToIndex, this.applyingIndex + countMax);
    if (lastIndex <= this.applyingIndex) return [];
    const entries = this.log.slice(this.applyingIndex + 1, lastIndex);
    this.applyingIndex = lastIndex;
    return entries;
  }

  /** Whether some applied entries have rows that are not durable yet. */
  get hasUnwrittenRows(): boolean {
    return this.applyingIndex > this.appliedIndex;
  }

  /** Records that the next batch has the rows of all entries handed out. */
  beginWrite(): void {
    this.writingIndex = this.applyingIndex;
  }

  /** Records that the batch is durable. */
  settle(): void {
    this.hardState.settle();
    this.log.settle();
    this.appliedIndex = this.writingIndex;
    this.commitTo(this.appliedIndex);
    this.outbox.settle(this.log.durableIndex);
  }

  /** Restarts the log after a snapshot has replaced the rows. */
  restore({ index, term, configuration }: SnapshotMetadata): void {
    this.log.reset({ index, term });
    this.configurations.reset(index, configuration);
    this.commitIndex = index;
    this.appliedIndex = index;
    this.applyingIndex = index;
    this.writingIndex = index;
    this.outbox.forgetAcknowledgement();
  }

  get configuration(): Configuration {
    return this.configurations.current;
  }

  private reopen(entry: Entry<Payload>): void {
    this.log.append(entry);
    this.log.takeUnwritten();
    this.log.settle();
    const isApplied = entry.index <= this.appliedIndex;
    if (entry.kind === 'configuration' && !isApplied) {
      this.configurations.append(entry.index, entry.configuration);
    }
  }
}
