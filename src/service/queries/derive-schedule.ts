import type { DerivedStatus } from '../../core/cluster-admin.js';
import type { ErrorCode } from '../../core/errors.js';
import { messageForLog } from '../../core/model/failure-for-log.js';
import type { Partition } from '../../partition/partition.js';
import type { Derived, ViewProblem } from '../../partition/views/derive-step.js';
import type { Cancel, Clock } from '../../ports/clock.js';
import type { Logger } from '../../ports/logger.js';
import type { Clashes } from './clash-count.js';
import type { ExpirySweep } from './expiry-sweep.js';

export interface DeriveScheduleOptions {
  /** Those that this node leads at the moment. */
  partitions: () => Iterable<Partition>;
  /** All members know what is written. */
  isAllowed: () => boolean;
  intervalMs: number;
  sweep?: Pick<ExpirySweep, 'poll' | 'stop'>;
  clock: Clock;
  logger: Logger;
}

const SETTLE_MS_MAX = 1000;

type Problems = Pick<DerivedStatus, 'failures' | 'lastFailure' | 'isChanged' | 'slowestMs'>;
const NO_PROBLEMS: Problems = { failures: 0, lastFailure: '', isChanged: false, slowestMs: 0 };

/** Keeps indexes and projections up with the events, in all partitions at once, so that they share their batches. */
export class DeriveSchedule {
  private readonly options: DeriveScheduleOptions;
  /** Of the next round; undefined during one. */
  private cancel: Cancel | undefined;
  private isStopped = false;
  private round: Promise<void> = Promise.resolve();
  private readonly troubles = new Map<Derived, Problems>();
  /** Those of the last round; with an error where it could not go on. */
  private counted = new Map<Partition, ErrorCode | undefined>();

  constructor(options: DeriveScheduleOptions) {
    this.options = options;
  }

  start(delayMs = this.options.intervalMs): void {
    if (this.isStopped) return;
    this.cancel = this.options.clock.schedule(delayMs, () => {
      this.cancel = undefined;
      this.round = this.countAll().then((isDone) => this.start(isDone ? undefined : 0));
    });
  }

  /** To be called often: under load a round begins before its time, while the new events are still in memory. */
  tick(): void {
    if (
      this.cancel === undefined ||
      ![...this.options.partitions()].some(({ derived }) => derived.hasBacklog)
    )
      return;
    this.cancel();
    this.start(0);
  }

  /** What is still led here is counted first, for as long as a stop may take. */
  async stop(): Promise<void> {
    const { clock, partitions, isAllowed } = this.options;
    this.isStopped = true;
    this.cancel?.();
    this.options.sweep?.stop();
    await this.round;
    if (!isAllowed()) return;
    const settled = Promise.allSettled([...partitions()].map(({ derived }) => derived.settle()));
    let cancel: Cancel = () => undefined;
    const isOver = new Promise<void>((resolve) => {
      cancel = clock.schedule(SETTLE_MS_MAX, resolve);
    });
    await Promise.race([settled, isOver]);
    cancel();
  }

  recordFailure(definition: Derived, trouble: ViewProblem): void {
    const { kind, name, version } = definition;
    const known = this.troubles.get(definition) ?? NO_PROBLEMS;
    const now = { ...known };
    let isNew: boolean;
    if (trouble.kind === 'changed') {
      isNew = !known.isChanged;
      now.isChanged = true;
    } else if (trouble.kind === 'slow') {
      isNew = known.slowestMs === 0;
      now.slowestMs = Math.max(known.slowestMs, Math.ceil(trouble.durationMs));
    } else {
      isNew = known.failures === 0;
      now.failures++;
      now.lastFailure = trouble.error.message;
    }
    this.troubles.set(definition, now);
    // Once is enough for the log: the same function may fail for a million customers.
    if (isNew) this.options.logger.warn({ [kind]: name, version }, textOf(definition, trouble));
  }

  /** Definitions that are being built, or that something is wrong with. */
  status(clashes: ReadonlyMap<Derived, Clashes>): DerivedStatus[] {
    const counted = new Map<Derived, number[]>(
      [...this.troubles.keys(), ...clashes.keys()].map((definition) => [definition, []]),
    );
    for (const { derived } of this.options.partitions())
      for (const [definition, share] of derived.progress())
        counted.set(definition, [...(counted.get(definition) ?? []), share]);
    return [...counted].flatMap(([definition, shares]) => {
      const { kind, name, version } = definition;
      const trouble = this.troubles.get(definition);
      const sum = shares.reduce((total, share) => total + share, 0);
      const countedPercent = shares.length === 0 ? 100 : Math.floor((sum / shares.length) * 100);
      const { count = 0, example } = clashes.get(definition) ?? {};
      if (trouble === undefined && countedPercent === 100 && count === 0) return [];
      const status = { kind, name, version, partitions: shares.length, countedPercent };
      const clashingKey = example === undefined ? '' : JSON.stringify(example);
      return { ...status, ...(trouble ?? NO_PROBLEMS), clashes: count, clashingKey };
    });
  }

  /** False: a definition that has just begun has more to count. */
  private async countAll(): Promise<boolean> {
    const { partitions, isAllowed } = this.options;
    if (!isAllowed()) return true;
    this.options.sweep?.poll();
    const before = this.counted;
    this.counted = new Map([...partitions()].map((partition) => [partition, before.get(partition)]));
    // Where another node leads now, nothing is held for what is being built.
    for (const partition of before.keys()) if (!this.counted.has(partition)) partition.derived.close();
    const areDone = await Promise.all([...this.counted.keys()].map((partition) => this.count(partition)));
    return areDone.every((isDone) => isDone);
  }

  private async count(partition: Partition): Promise<boolean> {
    try {
      const isDone = await partition.derived.count();
      this.counted.set(partition, undefined);
      return isDone;
    } catch (thrown) {
      const error = partition.reportDamage(thrown);
      // Another node leads now, or the store has stopped: whoever it concerns is told elsewhere.
      if (error.retryable || this.isStopped || this.counted.get(partition) === error.code) return true;
      this.counted.set(partition, error.code);
      this.options.logger.warn(
        { partition: partition.number, code: error.code },
        `indexes and projections do not go on: ${messageForLog(error)}`,
      );
      return true;
    }
  }
}

function textOf({ kind, name, version }: Derived, trouble: ViewProblem): string {
  if (trouble.kind === 'failed')
    return `${kind} '${name}' left out an event or a customer: ${messageForLog(trouble.error)}. \`ringfold status\` has the details`;
  if (trouble.kind === 'slow')
    return `${kind} '${name}' took ${Math.ceil(trouble.durationMs)} ms for one event, while the node could do nothing else`;
  return (
    `${kind} '${name}' was changed since it was begun, but still has version ${version}: what was counted before ` +
    'stays as it was. Raise its version to count everything again'
  );
}
