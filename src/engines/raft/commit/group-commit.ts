import { RingfoldError } from '../../../core/errors.js';
import type { Cancel, Clock } from '../../../ports/clock.js';
import type { RowBatch, Storage } from '../../../ports/storage.js';

/** One that has rows to write, in a loop that writes for all: a partition's log, or background work. */
export interface BatchMember {
  /** There is something to put into a batch. */
  readonly hasWork: boolean;
  /** Puts what there is, and stops when the batch has reached `sizeBytesMax`; the rest waits for the next one. */
  collect(batch: RowBatch, sizeBytesMax: number): void;
  /** What `collect` put is durable. Whoever has more asks for another batch. */
  settle(): void;
  /** What `collect` put may or may not have become durable. */
  fail(error: RingfoldError): void;
}

export interface GroupCommitOptions {
  storage: Storage;
  clock: Clock;
  batchSizeBytesMax: number;
  /** The store refused a batch: it accepts no more before it was opened anew. */
  onFailure: (error: RingfoldError) => void;
  /** Time from handing a batch to the store until it is durable, and its size. */
  onCommit?: (durationMs: number, sizeBytes: number, rowCount: number) => void;
  /** Sends what the members have to say to other nodes, without waiting for the next turn of the event loop. */
  flush?: () => void;
}

/** Rows for which nobody waits have a batch of their own when nothing else was written for so long. */
const PATIENCE_MS = 5;
/** Under load they let so many batches pass: until then their partition has mostly more to write. */
const BATCHES_PASSED_MAX = 4;
/** A batch of fewer members takes all along who could wait. */
const SMALL_BATCH_MEMBERS = 3;

/**
 * One loop a node, one fsync a turn: collects the work of all who have some into one batch, makes it
 * durable, then lets them answer. While a batch is under way the next one's work gathers, so load makes batches
 * larger instead of queues longer.
 */
export class GroupCommit {
  private readonly options: GroupCommitOptions;
  private readonly members = new Set<BatchMember>();
  private background: BatchMember | undefined;
  /** They have asked for a batch, in this order: whoever finds no room in one comes first in the next. */
  private readonly due = new Set<BatchMember>();
  /** They can wait: since that batch, in this order. */
  private readonly patient = new Map<BatchMember, number>();
  private batches = 0;
  private lastMembers = 0;
  private cancelTimer: Cancel | undefined;
  private isScheduled = false;
  private turn: Promise<void> = Promise.resolve();
  private failure: RingfoldError | undefined;

  constructor(options: GroupCommitOptions) {
    this.options = options;
  }

  /** It hears of every failure from now on. */
  add(member: BatchMember): void {
    this.members.add(member);
  }

  /** It has no more work; of a batch that it is in it still hears the end. */
  remove(member: BatchMember): void {
    this.members.delete(member);
    this.due.delete(member);
    this.patient.delete(member);
  }

  /** The member whose rows come before all others': where both write the same row, the others' stays. */
  addBackground(member: BatchMember): void {
    this.background = member;
    this.add(member);
  }

  /** Batches have many members: what nobody waits for should cost little. */
  get isUnderLoad(): boolean {
    return this.lastMembers >= SMALL_BATCH_MEMBERS;
  }

  /** Why nothing is written at the moment. */
  get stoppedBy(): RingfoldError | undefined {
    return this.failure;
  }

  /** A member has work that somebody waits for. What arrives in this turn of the event loop goes into one batch. */
  wake(member: BatchMember): void {
    this.due.add(member);
    this.begin();
  }

  /** A member has work that nobody waits for. */
  wakeSoon(member: BatchMember): void {
    if (this.failure !== undefined || this.due.has(member) || this.patient.has(member)) return;
    this.patient.set(member, this.batches);
    if (!this.isScheduled) this.scheduleNextPatient();
  }

  /** The store was opened anew. */
  resume(): void {
    this.failure = undefined;
    this.begin();
  }

  /** Writes what is waiting, then nothing more. */
  async close(): Promise<void> {
    for (const member of this.patient.keys()) this.due.add(member);
    this.begin();
    while (this.isScheduled) {
      await new Promise<void>((resolve) => this.options.clock.defer(resolve));
      await this.turn;
    }
    this.failure ??= new RingfoldError('UNAVAILABLE', 'the node has stopped');
    this.patient.clear();
    this.cancelTimer?.();
  }

  private begin(): void {
    if (this.isScheduled || this.failure !== undefined || this.due.size === 0) return;
    this.isScheduled = true;
    this.options.clock.defer(() => {
      this.turn = this.run();
    });
  }

  private scheduleNextPatient(): void {
    if (this.cancelTimer !== undefined || this.patient.size === 0) return;
    this.cancelTimer = this.options.clock.schedule(PATIENCE_MS, () => {
      this.cancelTimer = undefined;
      if (this.isScheduled) return;
      for (const member of this.patient.keys()) this.due.add(member);
      this.begin();
    });
  }

  private async run(): Promise<void> {
    while (this.failure === undefined && this.due.size > 0) {
      await this.commitOne();
      // What has arrived meanwhile belongs into the next batch.
      if (this.due.size > 0) await new Promise<void>((resolve) => this.options.clock.defer(resolve));
    }
    this.isScheduled = false;
    this.scheduleNextPatient();
  }

  private async commitOne(): Promise<void> {
    const { storage, clock, batchSizeBytesMax, onCommit, flush } = this.options;
    const contributors: BatchMember[] = [];
    try {
      const batch = storage.batch();
      this.collect(batch, batchSizeBytesMax, contributors);
      this.lastMembers = contributors.length;
      flush?.();
      const startedAtMs = clock.monotonicMs();
      // Decisions that changed nothing rest on rows that are durable already, or in this batch.
      if (batch.sizeBytes > 0) {
        await storage.commit(batch);
        onCommit?.(clock.monotonicMs() - startedAtMs, batch.sizeBytes, batch.rowCount);
      }
    } catch (error) {
      this.stop(RingfoldError.from(error), contributors);
      return;
    }
    for (const member of contributors) member.settle();
    // Otherwise acknowledgements share a frame with the entries of the next batch.
    if (this.due.size === 0) flush?.();
  }

  private collect(batch: RowBatch, sizeBytesMax: number, contributors: BatchMember[]): void {
    const { due, patient, background } = this;
    this.batches++;
    const sinceMax = this.batches - (due.size < SMALL_BATCH_MEMBERS ? 0 : BATCHES_PASSED_MAX);
    for (const [member, since] of patient) {
      if (since > sinceMax) break;
      due.add(member);
    }
    const take = (member: BatchMember) => {
      due.delete(member);
      patient.delete(member);
      if (!member.hasWork) return;
      contributors.push(member);
      member.collect(batch, sizeBytesMax);
    };
    if (background !== undefined && due.has(background)) take(background);
    for (const member of due) {
      if (batch.sizeBytes >= sizeBytesMax) return;
      take(member);
    }
  }

  /** Nobody is left waiting, neither those in the batch nor those behind it. */
  private stop(error: RingfoldError, contributors: readonly BatchMember[]): void {
    this.failure = error;
    this.due.clear();
    this.patient.clear();
    // One that has been removed while it was in the batch is told as well.
    for (const member of new Set([...this.members, ...contributors])) member.fail(error);
    this.options.onFailure(error);
  }
}
