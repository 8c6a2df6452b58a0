/**
 * Restores a backup into an empty partition (docs/internals/decisions/0036-restore-into-a-closed-cluster.md). The
 * partition is reserved, filled with rows, and opened again, each by entries of its log.
 *
 * It serves nobody in between, and every step can be repeated. Rows are validated before they are proposed, because
 * every replica must be able to apply them. All restored rows share one log index.
 */

import type { PartitionRestoreStep, RestoredPartition } from '../../core/backup-restore.js';
import type { CallContext } from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import type { Model } from '../../core/model/model.js';
import type { RestorationStep } from '../../core/stream/log-entry.js';
import { assert } from '../../lib/assert.js';
import type { PartitionCopy } from '../partition-copy.js';
import { BACKUP_ROW_KINDS } from '../rows/row-kinds.js';
import { movedOn } from '../split/moved-customer-error.js';
import { notBegun, otherRestore } from './apply-restoration.js';
import { RestoredCheckpoints } from './restored-checkpoints.js';
import { restoredRows } from './restored-rows.js';

/** Carries out the steps of a backup's restore on one partition's owner. */
export class PartitionRestore {
  private readonly copy: PartitionCopy;
  private readonly model: Model;
  private readonly checkpoints: RestoredCheckpoints;

  /** Takes the copy instead of a scope, because the steps of a restore end every scope. */
  constructor(copy: PartitionCopy, model: Model) {
    this.copy = copy;
    this.model = model;
    this.checkpoints = new RestoredCheckpoints(copy, model);
  }

  /** @throws INVALID_ARGUMENT, NOT_OWNER, UNAVAILABLE, STORAGE_DAMAGED, and the errors of `PartitionLog.propose` */
  async take(step: PartitionRestoreStep, context: CallContext): Promise<RestoredPartition> {
    const { copy } = this;
    const { keys, restoration } = copy;
    try {
      copy.checkIntact();
      // A new owner may not have applied the beginning of the restore yet.
      await copy.log.readBarrier();
      copy.checkIntact();
      if (!keys.has(step.hash)) throw movedOn();
      await this.run(step, context);
    } catch (thrown) {
      throw copy.report(thrown);
    }
    const { restoreId, phase, restoredAtIndex } = restoration.published;
    const hasBegun = restoreId === step.restoreId && phase !== 'reserved';
    return { ...keys.range, restoredAtIndex: hasBegun ? restoredAtIndex : 0 };
  }

  private async run(step: PartitionRestoreStep, context: CallContext): Promise<void> {
    const { model } = this;
    const { keys, restoration } = this.copy;
    const { restoreId } = step;
    const propose = (logged: RestorationStep) => this.propose(restoreId, logged, context);
    const { restoredAtIndex } = restoration.published;
    switch (step.kind) {
      case 'inspect':
        return await this.checkFree(restoreId);
      case 'reserve':
        await propose({ kind: 'reserve' });
        // Check again, because an append may have come since the inspection. The reservation blocks further ones.
        return await this.checkFree(restoreId);
      case 'release':
        return await propose({ kind: 'release' });
      case 'begin_partition':
        return await propose({ kind: 'begin', indexBase: step.indexBase, versionsUntil: step.versionsUntil });
      case 'rows': {
        this.checkFilling(restoreId);
        const options = {
          keys,
          model,
          restoredAtIndex,
          sourceIndexBase: step.sourceIndexBase,
        };
        return await propose({ kind: 'rows', rows: restoredRows(step.rows, options) });
      }
      case 'keepers':
        this.checkFilling(restoreId);
        return await this.checkpoints.take(step.content, (changes) => {
          const set = { kind: 'set', derivedAtIndex: restoredAtIndex, ...changes } as const;
          return this.propose(restoreId, { kind: 'keepers', set }, { deadlineMs: Number.POSITIVE_INFINITY });
        });
      case 'open':
        if (restoration.finishedRestoreId !== restoreId) throw notKnownAsFinished();
        if (restoration.published.phase === 'filling') await propose({ kind: 'open' });
    }
  }

  private checkFilling(restoreId: string): void {
    const { published } = this.copy.restoration;
    if (published.restoreId !== restoreId || published.phase !== 'filling') throw notBegun();
  }

  /** @throws unless the partition is empty or has only rows of this restore */
  private async checkFree(restoreId: string): Promise<void> {
    const hasRows = await this.hasRows();
    this.copy.checkIntact();
    // Read after the scan: another attempt at this restore may have begun meanwhile.
    const { restoreId: knownId, phase } = this.copy.restoration.latest;
    if (knownId !== restoreId && phase !== 'open') throw otherRestore();
    if (hasRows && (knownId !== restoreId || phase === 'reserved')) throw hasData();
  }

  async hasRows(): Promise<boolean> {
    const { storage, keys } = this.copy;
    for (const kind of BACKUP_ROW_KINDS) {
      const scan = storage.scan(keys.all(kind), { limit: 1 });
      const rows = await scan.next(1).finally(() => scan.close());
      if (rows.length > 0) return true;
    }
    return false;
  }

  private async propose(
    restoreId: string,
    step: RestorationStep,
    context: Pick<CallContext, 'deadlineMs' | 'signal'>,
  ): Promise<void> {
    const { log, clock } = this.copy;
    const base = { space: '', customerId: '', actor: '', stampedAtMs: clock.nowMs() };
    const outcome = await log.propose({ ...base, kind: 'restoration', restoreId, step }, context);
    if (outcome.kind === 'refused') throw outcome.error;
    assert(outcome.kind === 'restoration', 'a restoration entry becomes a step of a restore');
    // Wait until the step is readable, because reads follow it. A `rows` step only needs to be durable.
    if (step.kind !== 'rows') await log.whenApplied(outcome.index);
  }
}

function hasData(): RingfoldError {
  return new RingfoldError(
    'INVALID_ARGUMENT',
    'the cluster has data already. Restore into a new cluster, or only one customer with --customer',
  );
}

function notKnownAsFinished(): RingfoldError {
  return new RingfoldError(
    'UNAVAILABLE',
    'a node has not yet learned that the restore is finished; try again',
  );
}
