import type { KeyPage, KeyPlace } from '../../core/key-pages.js';
import type { Projection } from '../../core/model/derived.js';
import type { Partition } from '../../partition/partition.js';
import { decodeRuns, lifetimeOf } from '../../partition/views/total-runs.js';
import type { Clock } from '../../ports/clock.js';

export interface ExpirySweepOptions {
  projections: readonly Projection[];
  /** The partitions that this node leads. */
  partitions: () => Iterable<Partition>;
  /** The next keys of a projection, with the runs of all partitions. */
  page: (projection: Projection, after: KeyPlace | undefined, signal: AbortSignal) => Promise<KeyPage>;
  clock: Clock;
}

/** An append gets its time before it is committed, so the latest pauses may yet turn out to be none. */
const COMMIT_MARGIN_MS = 5000;

/** Shows each partition which of its runs have expired in the whole cluster, so that it can delete them. */
export class ExpirySweep {
  private readonly options: ExpirySweepOptions;
  private readonly stopping = new AbortController();
  /** When each projection is swept next; never while its sweep is under way. */
  private readonly dueAtMs: Map<Projection, number>;

  constructor(options: ExpirySweepOptions) {
    this.options = options;
    const expiring = options.projections.filter(
      (one) => one.expiresAfterMs !== undefined && !one.isByCustomer,
    );
    this.dueAtMs = new Map(expiring.map((one) => [one, options.clock.monotonicMs() + intervalMsOf(one)]));
  }

  /** Starts the sweeps that are due. */
  poll(): void {
    const { clock } = this.options;
    for (const [projection, dueAtMs] of this.dueAtMs) {
      if (clock.monotonicMs() < dueAtMs) continue;
      this.dueAtMs.set(projection, Number.POSITIVE_INFINITY);
      const sweepLater = () => this.dueAtMs.set(projection, clock.monotonicMs() + intervalMsOf(projection));
      // Reads leave expired runs out anyway, so a failed sweep only delays their deletion.
      void this.sweep(projection).then(sweepLater, sweepLater);
    }
  }

  stop(): void {
    this.stopping.abort();
  }

  private async sweep(projection: Projection): Promise<void> {
    const { clock, page, partitions } = this.options;
    const { signal } = this.stopping;
    let after: KeyPlace | undefined;
    while (!signal.aborted && [...partitions()].length > 0) {
      const nowMs = clock.nowMs();
      const { rows, hasMore } = await page(projection, after, signal);
      if (rows.length === 0 || signal.aborted) return;
      const lifetimes = rows.map(({ key, value }) => ({
        key,
        ...lifetimeOf(decodeRuns(value, nowMs), projection.expiresAfterMs!, nowMs - COMMIT_MARGIN_MS),
      }));
      await Promise.all(
        [...partitions()].map((partition) =>
          partition.derived
            .compactTotals(projection, lifetimes)
            .catch((thrown) => partition.reportDamage(thrown)),
        ),
      );
      if (!hasMore) return;
      after = rows.at(-1);
    }
  }
}

/** Once a minute or ten times in a key's life, and more often where a key can gather dozens of runs within a minute. */
function intervalMsOf({ expiresAfterMs = 0 }: Projection): number {
  return Math.max(1000, expiresAfterMs / 10, Math.min(60_000, 32 * expiresAfterMs));
}
