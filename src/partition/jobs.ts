/**
 * Background work can meet damage or a split at any step. If each task checked for these by itself, nothing would
 * notice a missing check. So a job gets a `PartitionScope` and never the storage. The scope makes all checks, and one
 * test injects every fault at every step of every job.
 *
 * A job loses its memory when its scope ends, so it must store its progress or be cheap to repeat. Lookups and the
 * state machine use the partition's copy directly, because they do not wait. Restores and backups of rows are requests,
 * not jobs.
 *
 * A loop that retries within a run reports its failures to `scope.attempts()`, so that job-failures.ts sees them all.
 *
 * Each job is a file named `*-job.ts`. These run on the leader:
 * - `views` updates indexes and projections.
 * - `consumer` hands out one consumer's events, and carries out the results.
 * - `segments` evaluates persons after events, at due times and for a new definition.
 * - `expiry` and `expirySweep` delete expired values and totals.
 * - `retention` truncates streams.
 * - `removedKeys` deletes the keys of removed customers from the indexes with key rows.
 * - `sales` finishes the moves of orders that a crash or an outage has interrupted.
 * - `visitors` removes anonymous visitors after `--expire-visitors-ms`.
 *
 * These run on every copy, which is a node's own rows of the partition:
 * - `foldedStates` stores states that took long to fold.
 * - `postingFilters` keeps a Bloom filter of each searched index, so that a search skips partitions without its key.
 * - `erasure` clears removed and redacted data from the disk.
 * - `splitCopy` copies the part that is being split off.
 */
import { setMaxListeners } from 'node:events';
import type { StalledJob } from '../core/cluster-admin.js';
import { RingfoldError } from '../core/errors.js';
import { WakeUp } from '../lib/async/wake-up.js';
import type { Clock } from '../ports/clock.js';
import type { Logger } from '../ports/logger.js';
import { JobFailures } from './job-failures.js';
import type { PartitionCopy } from './partition-copy.js';
import { PartitionScope, type ScopeOperation } from './partition-scope.js';
import { Rounds } from './rounds.js';

/** Every job, with the words that log its failure. Each needs a case in test/partition/jobs. */
export const JOBS = {
  expiry: 'values could not be expired yet',
  foldedStates: 'folded states could not be stored',
  retention: 'a stream could not be cut',
  erasure: 'clearing removed streams failed',
  splitCopy: 'copying a part of a partition failed, and begins again',
  views: 'indexes and projections do not go on',
  removedKeys: 'the index keys of removed customers could not be deleted yet',
  postingFilters: 'the keys of an index could not be read into memory',
  expirySweep: 'expired totals could not be deleted yet',
  segments: 'the members of segments are not brought up to date',
  sales: 'unfinished sales and consents could not be listed',
  visitors: 'quiet visitors could not be removed',
  consumer: "a partition's events are not handed out",
} as const;

export type JobName = keyof typeof JOBS;

/** Background work on one partition. */
export interface Job {
  readonly name: JobName;
  /** `leader`: runs where the partition is led, unless a restore has closed it. `replica`: runs on every copy. */
  readonly on: 'leader' | 'replica';
  /** The pause after a failure. Default: 500. */
  readonly retryMs?: number;
  /** Logged with each failure. */
  readonly logFields?: Readonly<Record<string, string>>;
  /**
   * Works until the scope ends, and lets every error pass. It is called again with each new scope and after a failure,
   * never twice at a time, and goes on from stored progress.
   */
  run(scope: PartitionScope): Promise<void>;
  /** Saves what would otherwise be done again after a restart. Called when the node stops, after `run` has ended. */
  settle?(scope: PartitionScope): Promise<void>;
}

export interface JobHandle {
  /** Ends the job's scope at once, and resolves when the job has returned. */
  stop(): Promise<void>;
}

/** Sees the operations of all jobs, and can hold them. For tests. */
export interface JobObserver {
  observe(job: JobName, partition: number, operation: ScopeOperation): Promise<void> | undefined;
}

/** A proposal of a job that has not started within this time fails, and the job tries again. */
export const PROPOSAL_TIMEOUT_MS = 5000;

const RETRY_MS = 500;
/** How often a waiting job checks whether the catalog has marked a restore as finished, which opens the partition. */
const CLOSED_POLL_MS = 100;
/** Time that jobs get to settle when the node stops. */
const SETTLE_MS_MAX = 1000;

/** Runs the jobs of all partitions on a node. Nothing else starts, aborts or retries them, or logs their errors. */
export class JobRunner {
  private readonly node: JobNode;
  private readonly supervisors = new Set<Supervisor>();

  constructor(clock: Clock, logger: Logger, observer?: JobObserver) {
    this.node = { clock, logger, observer, rounds: new Rounds(clock), phase: 'opening' };
  }

  /** The job runs whenever it may, until it is stopped or the copy is retired or damaged. */
  add(copy: PartitionCopy, job: Job): JobHandle {
    const supervisor = new Supervisor(this.node, copy, job);
    this.supervisors.add(supervisor);
    void supervisor.done.then(() => this.supervisors.delete(supervisor));
    return supervisor;
  }

  get stalled(): StalledJob[] {
    return [...this.supervisors].flatMap(({ failures }) => failures.stall ?? []);
  }

  start(): void {
    if (this.node.phase === 'opening') this.node.phase = 'running';
    for (const supervisor of this.supervisors) supervisor.review();
  }

  /** Ends all jobs and lets them settle. The logs must take entries until it resolves. */
  async stop(): Promise<void> {
    const supervisors = [...this.supervisors];
    this.node.phase = 'stopped';
    await Promise.all(supervisors.map((supervisor) => supervisor.stop()));
    const cancel = this.node.clock.schedule(SETTLE_MS_MAX, () => {
      for (const supervisor of supervisors) void supervisor.stop();
    });
    await Promise.all(supervisors.map((supervisor) => supervisor.settle()));
    cancel();
    this.node.rounds.cancel();
  }
}

/** What the jobs of a node share. */
interface JobNode {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly observer: JobObserver | undefined;
  readonly rounds: Rounds;
  phase: 'opening' | 'running' | 'stopped';
}

/** Keeps one job running on one copy. */
class Supervisor implements JobHandle {
  readonly done: Promise<void>;
  readonly failures: JobFailures;
  private readonly node: JobNode;
  private readonly copy: PartitionCopy;
  private readonly job: Job;
  private readonly changed = new WakeUp();
  /** The last scope that was opened, and what it depends on. */
  private current:
    | { ending: AbortController; copySignal: AbortSignal; tenure: number | undefined }
    | undefined;
  private isStopped = false;

  constructor(node: JobNode, copy: PartitionCopy, job: Job) {
    this.node = node;
    this.copy = copy;
    this.job = job;
    const { name, logFields } = job;
    const described = { name, partition: copy.number, consequence: JOBS[name], logFields };
    this.failures = new JobFailures(described, node.clock, node.logger);
    this.done = this.supervise().finally(copy.followState(() => this.review()));
  }

  stop(): Promise<void> {
    this.isStopped = true;
    this.current?.ending.abort(new RingfoldError('UNAVAILABLE', 'the work was stopped; try again'));
    this.changed.ring();
    return this.done;
  }

  async settle(): Promise<void> {
    if (this.job.settle === undefined || this.current === undefined || !this.mayRun) return;
    const stopFollowing = this.copy.followState(() => this.review());
    const scope = this.openScope();
    // A failure is harmless, because the job repeats unsaved work after the restart.
    await this.job.settle(scope).catch((thrown: unknown) => scope.report(thrown));
    stopFollowing();
  }

  /** Ends the scope if what it depends on has changed, and starts the job if it may run now. */
  review(): void {
    const { current } = this;
    if (current !== undefined && !current.ending.signal.aborted) {
      const reason = this.reasonToEnd(current.copySignal, current.tenure);
      if (reason === undefined) return;
      current.ending.abort(reason);
    }
    this.changed.ring();
  }

  private reasonToEnd(copySignal: AbortSignal, tenure: number | undefined): RingfoldError | undefined {
    if (copySignal.aborted) return copySignal.reason;
    const { log, number } = this.copy;
    if (log.stopped !== undefined) return log.stopped;
    if (this.job.on === 'replica' || log.tenure === tenure) return undefined;
    return new RingfoldError('UNAVAILABLE', `this node no longer leads partition ${number}; try again`);
  }

  private get mayRun(): boolean {
    const { copy, job } = this;
    if (!copy.isActive) return false;
    return job.on === 'replica' || (copy.log.tenure !== undefined && !copy.restoration.isClosed);
  }

  /** For a job that may not run: whether that can change without a call of `review`. */
  private get awaitsCatalog(): boolean {
    const { copy } = this;
    return copy.isActive && copy.log.tenure !== undefined && copy.restoration.published.phase === 'open';
  }

  private async supervise(): Promise<void> {
    const { copy, node } = this;
    // Start asynchronously, because the caller of `add` may still be building what the job uses.
    await Promise.resolve();
    while (!this.isStopped && node.phase !== 'stopped' && !copy.signal.aborted) {
      if (node.phase === 'opening') await this.pause();
      else if (this.mayRun) await this.runOnce();
      else await this.pause(this.awaitsCatalog ? CLOSED_POLL_MS : undefined);
    }
  }

  private async runOnce(): Promise<void> {
    const scope = this.openScope();
    try {
      await this.job.run(scope);
    } catch (thrown) {
      if (scope.signal.aborted) return;
      const error = scope.report(thrown);
      // Damage has ended the scope, and is logged with the quarantine.
      if (scope.signal.aborted) return;
      this.current?.ending.abort(error);
      this.failures.failRun(error);
      return await this.pause(this.job.retryMs ?? RETRY_MS);
    }
    while (!scope.signal.aborted) await this.pause();
  }

  private openScope(): PartitionScope {
    const { copy, job } = this;
    const { rounds, observer } = this.node;
    const ending = new AbortController();
    setMaxListeners(0, ending.signal);
    this.current = { ending, copySignal: copy.signal, tenure: copy.log.tenure };
    return new PartitionScope(copy, {
      name: job.name,
      signal: ending.signal,
      ignoresRestore: job.on === 'replica',
      nextRound: (intervalMs) => rounds.next(intervalMs, copy.number),
      attempts: () => this.failures.attempts(),
      observe: observer && ((operation) => observer.observe(job.name, copy.number, operation)),
    });
  }

  /** Waits for the next change, or for `delayMs` if that is sooner. */
  private async pause(delayMs?: number): Promise<void> {
    const { changed, node } = this;
    changed.reset();
    const cancel = delayMs === undefined ? undefined : node.clock.schedule(delayMs, () => changed.ring());
    await changed.rung();
    cancel?.();
  }
}
