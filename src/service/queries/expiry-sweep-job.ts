import type { KeyPlace } from '../../core/key-pages.js';
import type { Model } from '../../core/model/model.js';
import type { Projection } from '../../core/model/view-types.js';
import type { Job } from '../../partition/jobs.js';
import type { LocalPartitions } from '../../partition/local-partitions.js';
import type { PartitionScope } from '../../partition/partition-scope.js';
import { decodeRuns, lifetimeOf } from '../../partition/views/expiring-total-runs.js';
import type { Clock } from '../../ports/clock.js';
import type { KeyQueries } from './key-queries.js';

const POLL_MS = 200;
/**
 * A sweep judges expiry as of this long ago. An append gets its time before it is committed, so a more recent pause
 * between events may yet be filled.
 */
const COMMIT_MARGIN_MS = 5000;

/**
 * Shows the node's partitions which runs of a projection have expired in the whole cluster, so that they can delete them.
 * A sweep reads the whole projection. So all partitions share this job, and the first one to wake sweeps for the node.
 */
export class ExpirySweepJob implements Job {
  readonly name = 'expirySweep';
  readonly on = 'leader';
  private readonly partitions: LocalPartitions;
  private readonly queries: KeyQueries;
  /** When each projection is swept next, on the monotonic clock. Infinite during its sweep. */
  private readonly dueAtMs: Map<Projection, number>;

  constructor(model: Model, clock: Clock, partitions: LocalPartitions, queries: KeyQueries) {
    this.partitions = partitions;
    this.queries = queries;
    const expiring = model.projections.filter((one) => one.expiresAfterMs !== undefined && !one.isByCustomer);
    this.dueAtMs = new Map(expiring.map((one) => [one, clock.monotonicMs() + intervalMsOf(one)]));
  }

  async run(scope: PartitionScope): Promise<void> {
    const { clock } = scope;
    while (this.dueAtMs.size > 0) {
      await scope.nextRound(POLL_MS);
      for (const [projection, dueAtMs] of this.dueAtMs) {
        if (clock.monotonicMs() < dueAtMs) continue;
        this.dueAtMs.set(projection, Number.POSITIVE_INFINITY);
        try {
          await this.sweep(scope, projection);
        } finally {
          this.dueAtMs.set(projection, clock.monotonicMs() + intervalMsOf(projection));
        }
      }
    }
  }

  /**
   * Deletes a projection's expired runs. Errors are ignored, so that another partition's damage does not quarantine
   * this one. Reads leave expired runs out anyway, so a failure only delays their deletion.
   */
  private async sweep(scope: PartitionScope, projection: Projection): Promise<void> {
    for (let after: KeyPlace | undefined; ;) {
      const nowMs = scope.clock.nowMs();
      const page = await scope.wait(
        this.queries.runsOf(projection, after, scope.signal).catch(() => undefined),
      );
      if (page === undefined || page.rows.length === 0) return;
      const lifetimes = page.rows.map(({ key, value }) => ({
        key,
        ...lifetimeOf(decodeRuns(value, nowMs), projection.expiresAfterMs!, nowMs - COMMIT_MARGIN_MS),
      }));
      await scope.wait(
        Promise.allSettled(
          this.partitions.owned().map(({ views }) => views.compactTotals(projection, lifetimes)),
        ),
      );
      if (!page.hasMore) return;
      after = page.rows.at(-1);
    }
  }
}

/**
 * Returns the time between sweeps: a minute, or a tenth of `expiresAfterMs` if that is longer. It is shorter where a
 * key can gather dozens of runs within a minute.
 */
function intervalMsOf({ expiresAfterMs = 0 }: Projection): number {
  return Math.max(1000, expiresAfterMs / 10, Math.min(60_000, 32 * expiresAfterMs));
}
