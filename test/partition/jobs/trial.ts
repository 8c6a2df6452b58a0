import { customerHash } from '../../../src/core/hash.js';
import type { JobName, JobObserver } from '../../../src/partition/jobs.js';
import type { ScopeOperation } from '../../../src/partition/partition-scope.js';
import { Cluster } from '../../scenarios/support/cluster.js';
import { LEAVING, STAYING } from '../../scenarios/support/customers.js';
import type { StoryNode, StoryNodeOptions } from '../../scenarios/support/story-node.js';
import type { Read } from '../../scenarios/support/trapped-reads.js';

export const ERASE_WITHIN_MS = 400;

/** A job has work for each of these. One is left alone, one may be removed, and one may leave with a split. */
export const [KEPT, REMOVED, DEPARTED] = [STAYING[0]!, STAYING[1]!, LEAVING[0]!];

/** Some work for a job in partition 0. */
export interface JobCase {
  /** What the job does, for the test's name. */
  work: string;
  options?: StoryNodeOptions;
  /** Makes the work. The job is held meanwhile, so this must not wait for it. Time passes by itself. */
  prepare(trial: Trial): Promise<unknown>;
  /** For a preparation that goes on after its calls have returned. */
  isPrepared?(trial: Trial): boolean;
  /** Whether the work is done for `trial.customers`. It is polled, and may do what the job's user would. */
  isDone(trial: Trial): Promise<boolean> | boolean;
  /** Why a split cannot happen while the job is held, if so. */
  withoutSplit?: string;
  /** Why the job makes no reads of its own, if so. */
  withoutReads?: string;
}

/** One run of a case on a cluster of its own. It counts the job's steps on one node, and can stop it at any of them. */
export class Trial {
  readonly cluster: Cluster;
  /** The places so far at which the job could have been held: before and after each awaited operation. */
  awaits = 0;
  /** The lookups and scanned pages that the job has asked of the disk so far. */
  reads = 0;
  isHeld = false;
  isRemoved = false;
  private readonly job: JobName;
  private watched: StoryNode | undefined;
  private gate: Gate | undefined = closedGate();
  private holdAt: number | undefined;
  private isReading = false;
  private readCalls = 0;

  private constructor(job: JobName, { options }: JobCase) {
    const settings = { eraseWithinMs: ERASE_WITHIN_MS, truncationIntervalMs: 0, ...options?.settings };
    this.cluster = new Cluster({ ...options, settings });
    this.job = job;
  }

  /** Starts the nodes and prepares the case. The job stays held until `begin`. */
  static async prepare(job: JobName, jobCase: JobCase, nodeCount: number): Promise<Trial> {
    const trial = new Trial(job, jobCase);
    const { cluster } = trial;
    for (const id of ['a', 'b', 'c'].slice(0, nodeCount))
      await cluster.run(cluster.add(id, { parts: { jobObserver: trial.observerOn(id) } }).start());
    await cluster.settle();
    [trial.watched] = await cluster.placement();
    await cluster.run(jobCase.prepare(trial), 'the case is prepared');
    await cluster.until('the case is prepared', () => jobCase.isPrepared?.(trial) ?? true);
    return trial;
  }

  /** The node whose job meets the fault. It leads partition 0 at first. */
  get node(): StoryNode {
    return this.watched!;
  }

  /** The node that leads partition 0 now, if one does. */
  get leader(): StoryNode | undefined {
    return this.cluster.nodes.find(({ node }) => node.engine.ownership.owns(0));
  }

  /** The customers that partition 0 still has. */
  get customers(): string[] {
    const here = [KEPT, REMOVED, DEPARTED].filter(
      (one) => this.node.node.map.numberOf(customerHash('', one)) === 0,
    );
    return here.filter((customerId) => customerId !== REMOVED || !this.isRemoved);
  }

  /** Lets the job run. It is held again at its await number `holdAt`, and its read number `fail.at` throws. */
  begin({ holdAt, fail }: { holdAt?: number; fail?: { at: number; error: Error } } = {}): void {
    const { disk } = this.node;
    // A scan's page fails later than it is asked for, when the job is no longer known as its reader.
    const pages = new WeakSet<Read>();
    disk.holdScans((read) => {
      if (this.isReading) pages.add(read);
      return false;
    });
    disk.failReads((read) => {
      const isOfJob = read.isScan ? pages.has(read) : this.isReading;
      if (isOfJob && ++this.reads === fail?.at) throw fail.error;
      return false;
    });
    this.holdAt = holdAt;
    this.release();
  }

  release(): void {
    this.gate?.resolve();
    this.gate = undefined;
    this.isHeld = false;
  }

  private observerOn(nodeId: string): JobObserver {
    return {
      observe: (job, partition, operation) => {
        if (job !== this.job || partition !== 0) return undefined;
        const isPreparing = this.gate !== undefined && !this.isHeld;
        if (isPreparing) return this.gate!.promise;
        return nodeId === this.node.id ? this.count(operation) : undefined;
      },
    };
  }

  private count(operation: ScopeOperation): Promise<void> | undefined {
    if (operation === 'read' || operation === 'scan') void this.markReading();
    if (operation === 'read') return undefined;
    if (++this.awaits === this.holdAt) {
      this.gate = closedGate();
      this.isHeld = true;
    }
    return this.gate?.promise;
  }

  /** The scope reads at once after it has reported a read, or in the next microtasks. */
  private async markReading(): Promise<void> {
    const call = ++this.readCalls;
    this.isReading = true;
    for (let turns = 0; turns < 3; turns++) await undefined;
    if (call === this.readCalls) this.isReading = false;
  }
}

interface Gate {
  promise: Promise<void>;
  resolve: () => void;
}

function closedGate(): Gate {
  let resolve!: () => void;
  const promise = new Promise<void>((done) => {
    resolve = done;
  });
  return { promise, resolve };
}
