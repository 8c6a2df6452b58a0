/**
 * The nodes' side of a restore. The command drives it in steps, and may repeat a step at any node. No partition takes
 * rows before all are closed and known to be empty. One change of the cluster's record finishes the restore and
 * installs the backup's accounts. The restored partitions open only after that, even if the command has died.
 */

import type {
  BackupRestores,
  ClusterRestoreStep,
  PartitionAction,
  RestoreAnswer,
  RestoreBases,
  RestoredPartition,
  RestoreStep,
} from '../../core/backup-restore.js';
import type { ModelDeclaration } from '../../core/cluster/recorded-model.js';
import type { CallContext } from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import { HASH_SPACE_SIZE } from '../../core/hash.js';
import type { Model } from '../../core/model/model.js';
import { summaryOf } from '../../core/model/model-summary.js';
import { viewsOf } from '../../core/model/rollout.js';
import { Semaphore } from '../../lib/async/semaphore.js';
import { encodedViewsOf } from '../../partition/backup/checkpoints-restore-plan.js';
import type { LocalPartitions } from '../../partition/local-partitions.js';
import { notBegun } from '../../partition/restore/apply-restoration.js';
import { checkTruncationVersion, RESTORED_NUMBER_MAX } from '../../partition/restore/restored-rows.js';
import type { ViewVersions } from '../../partition/views/view-versions.js';
import { nodeIsJoining } from '../../ports/call-checks.js';
import type { Clock } from '../../ports/clock.js';
import type { Engine } from '../../ports/engine.js';
import type { Logger } from '../../ports/logger.js';
import type { AccountGate } from '../access/account-gate.js';
import type { BuildSurvey } from '../queries/build-survey.js';
import type { RestoreRouting } from './restore-routing.js';

export interface NodeRestoresOptions {
  model: Model;
  declaration: ModelDeclaration;
  viewVersions: Pick<ViewVersions, 'isKept'>;
  clock: Clock;
  logger: Logger;
  routing: RestoreRouting;
  engine: Engine;
  partitions: LocalPartitions;
  gate: AccountGate;
  builds: Pick<BuildSurvey, 'cluster'>;
}

const ASKED_AT_ONCE_MAX = 64;
/** Length of the id of a restore. Past this limit, the call fails with `INVALID_ARGUMENT`. */
const RESTORE_ID_LENGTH_MAX = 64;
const RETRY_MS = 20;
const OPEN_DEADLINE_MS = 5000;

type StepOf<Kind> = Extract<ClusterRestoreStep, { kind: Kind }>;

/** Takes the steps of a restore at any node, and has each partition's owner do its share (docs/internals/decisions/0036). */
export class NodeRestores implements BackupRestores {
  private readonly options: NodeRestoresOptions;

  constructor(options: NodeRestoresOptions) {
    this.options = options;
  }

  isFinished(restoreId: string): boolean {
    return this.options.gate.restore?.restoreId === restoreId;
  }

  async restoreBackup(step: RestoreStep, context: CallContext): Promise<RestoreAnswer> {
    const { engine, routing } = this.options;
    checkStep(step);
    if (engine.ownership.map.isEmpty) throw nodeIsJoining();
    if (this.isFinished(step.restoreId)) {
      const answer = await this.open(step.restoreId, context);
      // The command waits for the indexes with this step, because it may have no token for other calls.
      return step.kind === 'check' ? { ...answer, builds: await this.options.builds.cluster() } : answer;
    }
    switch (step.kind) {
      case 'check':
        return await this.check(step, context);
      case 'begin':
        return answerOf(await this.begin(step, context));
      case 'rows':
      case 'keepers':
        return answerOf([await routing.atOwner(step, context)]);
      case 'finish':
        return await this.finish(step, context);
      default:
        throw new RingfoldError('INVALID_ARGUMENT', `only nodes take the step '${step.kind}' of a restore`);
    }
  }

  /**
   * Opens the partitions of a finished restore. Call periodically: the command, or the node that it asked, may have
   * died between the finish and the opening.
   */
  openFinished(): void {
    const { gate, partitions, engine, clock } = this.options;
    const restoreId = gate.restore?.restoreId;
    if (restoreId === undefined) return;
    const context = { principal: '', deadlineMs: clock.monotonicMs() + OPEN_DEADLINE_MS };
    for (const partition of partitions.all()) {
      if (!engine.ownership.owns(partition.number)) continue;
      const { latest } = partition.restoration;
      if (latest.phase !== 'filling' || latest.restoreId !== restoreId) continue;
      // Ignore a failure, because the next call tries again.
      partition
        .restoreBackup({ kind: 'open', restoreId, hash: partition.range.start }, context)
        .catch(() => undefined);
    }
  }

  private async check(
    { restoreId, cutVersions }: StepOf<'check'>,
    context: CallContext,
  ): Promise<RestoreAnswer> {
    const { model, declaration } = this.options;
    for (const version of cutVersions) checkTruncationVersion(version, model);
    const partitions = await this.reserving(restoreId, context, () =>
      this.atAll('inspect', restoreId, context),
    );
    const views = viewsOf(model).filter((view) => this.options.viewVersions.isKept(view));
    return { ...answerOf(partitions), model: summaryOf(model), views: encodedViewsOf(views), declaration };
  }

  /** No partition takes rows before all are closed and known to be empty. */
  private async begin(step: StepOf<'begin'>, context: CallContext): Promise<RestoredPartition[]> {
    const { restoreId, indexBase, versionsUntil } = step;
    await this.reserving(restoreId, context, async () => {
      await this.atAll('inspect', restoreId, context);
      return await this.atAll('reserve', restoreId, context);
    });
    const partitions = await this.atAll({ indexBase, versionsUntil }, restoreId, context);
    this.options.logger.info(
      { restoreId },
      'a backup is being restored; the cluster is closed until that is done',
    );
    return partitions;
  }

  /** If the cluster refuses the restore, this opens the partitions that it, or an attempt that broke off, has reserved. */
  private async reserving<Result>(
    restoreId: string,
    context: CallContext,
    work: () => Promise<Result>,
  ): Promise<Result> {
    try {
      return await work();
    } catch (thrown) {
      if (RingfoldError.from(thrown).code === 'INVALID_ARGUMENT')
        await this.atAll('release', restoreId, context);
      throw thrown;
    }
  }

  private async finish(step: StepOf<'finish'>, context: CallContext): Promise<RestoreAnswer> {
    const { engine, clock, logger } = this.options;
    const { restoreId, accounts, model } = step;
    // Check that the restore has begun in every partition, which only an empty cluster allows. Otherwise this step
    // could install accounts in a cluster that is in use.
    const partitions = await this.atAll('inspect', restoreId, context);
    if (partitions.some(({ restoredAtIndex }) => restoredAtIndex === 0)) throw notBegun();
    const atMs = Math.floor(clock.nowMs());
    const origins = step.origins.map((origin, at) => (at === 0 ? { ...origin, restoredAtMs: atMs } : origin));
    await engine.catalog.propose({
      kind: 'finish_restore',
      restoreId,
      atMs,
      accounts,
      origins,
      ...(model && { model }),
    });
    logger.info({ restoreId, by: context.principal }, 'a backup was restored');
    return await this.open(restoreId, context);
  }

  private async open(restoreId: string, context: CallContext): Promise<RestoreAnswer> {
    const partitions = await this.atAll('open', restoreId, context);
    if (this.isFinished(restoreId)) return { ...answerOf(partitions), finished: this.options.gate.restore };
    throw notYet('this node has not yet learned that the restore is finished');
  }

  /**
   * Runs a step in every partition. Waits for all partitions even if one fails, so that no step is still running
   * afterwards. A refusal takes precedence.
   */
  private async atAll(
    what: PartitionAction | RestoreBases,
    restoreId: string,
    context: CallContext,
  ): Promise<RestoredPartition[]> {
    const { engine, routing } = this.options;
    const step = typeof what === 'string' ? { kind: what } : { kind: 'begin_partition' as const, ...what };
    const limit = new Semaphore(ASKED_AT_ONCE_MAX);
    const { inOrder, ranges } = engine.ownership.map;
    const answers = await Promise.allSettled(
      inOrder.map((number) =>
        limit.run(() => routing.atOwner({ ...step, restoreId, hash: ranges[number]!.start }, context)),
      ),
    );
    const errors = answers.flatMap((one) =>
      one.status === 'rejected' ? RingfoldError.from(one.reason) : [],
    );
    if (errors.length > 0) throw errors.find(({ retryable }) => !retryable) ?? errors[0];
    const partitions = answers.flatMap((one) => (one.status === 'fulfilled' ? one.value : []));
    if (partitions.every(({ end }, at) => end === (partitions[at + 1]?.start ?? HASH_SPACE_SIZE)))
      return partitions;
    throw notYet('a partition was split a moment ago');
  }
}

function checkStep(step: RestoreStep): void {
  const { length } = step.restoreId;
  if (length === 0 || length > RESTORE_ID_LENGTH_MAX)
    throw new RingfoldError(
      'INVALID_ARGUMENT',
      `the id of a restore has 1 to ${RESTORE_ID_LENGTH_MAX} characters`,
    );
  const numbers =
    step.kind === 'begin'
      ? [step.indexBase, step.versionsUntil]
      : step.kind === 'rows'
        ? [step.sourceIndexBase]
        : [];
  if (numbers.some((number) => number > RESTORED_NUMBER_MAX))
    throw new RingfoldError('INVALID_ARGUMENT', 'the indexes and versions of a backup are at most 2^52');
}

function answerOf(partitions: readonly RestoredPartition[]): RestoreAnswer {
  return { partitions, model: [], finished: undefined };
}

function notYet(why: string): RingfoldError {
  return new RingfoldError('UNAVAILABLE', `${why}; try again`, { retryAfterMs: RETRY_MS });
}
