import type { DerivedStatus } from '../../core/cluster-admin.js';
import type { Model } from '../../core/model/model.js';
import { viewsOf } from '../../core/model/rollout.js';
import type { Index } from '../../core/model/view-types.js';
import { byName } from '../../lib/collections/by-name.js';
import type { LocalPartitions } from '../../partition/local-partitions.js';
import type { Derived } from '../../partition/views/derive-step.js';
import type { LeftOut } from '../../partition/views/read-keys.js';
import type { ViewProblems } from '../../partition/views/view-problems.js';
import type { ViewVersions } from '../../partition/views/view-versions.js';
import { type Clock, within } from '../../ports/clock.js';
import type { ClashCount, Clashes } from './clash-count.js';

/** `status` goes on with the previous counts if the store is slower than this. */
const REFRESH_MS_MAX = 500;

interface ViewStatusParts {
  readonly model: Model;
  readonly clock: Clock;
  readonly partitions: LocalPartitions;
  readonly problems: ViewProblems;
  readonly viewVersions: ViewVersions;
  readonly clashes: ClashCount;
}

/** The state of a node's indexes and projections, for `ringfold status`. */
export class ViewStatus {
  readonly #parts: ViewStatusParts;
  #leftOut: ReadonlyMap<Derived, readonly LeftOut[]> = new Map();

  constructor(parts: ViewStatusParts) {
    this.#parts = parts;
  }

  /** Resolves when `status` has the current counts of duplicate keys and left-out customers, or counting takes too long. */
  async refresh(): Promise<void> {
    const { clashes, clock } = this.#parts;
    await Promise.all([clashes.refresh(), within(clock, REFRESH_MS_MAX, this.#countLeftOut())]);
  }

  /** The views that are being built, or have problems, by name. */
  status(): DerivedStatus[] {
    const { model, partitions, problems, viewVersions } = this.#parts;
    const clashes: ReadonlyMap<Derived, Clashes> = this.#parts.clashes.latest;
    // The problems of a replaced version end with it.
    const views = viewsOf(model)
      .filter((view) => !viewVersions.isRetired(view))
      .sort(byName);
    const jobs = partitions.owned().map((partition) => partition.views);
    const progress = jobs.map((job) => job.progress());
    const faults = jobs.map((job) => job.faults(views));
    return views.flatMap((view, at) => {
      const { kind, name, version } = view;
      const shares = progress.flatMap((shareOf) => shareOf.get(view) ?? []);
      const sum = shares.reduce((total, share) => total + share, 0);
      const countedPercent = shares.length === 0 ? 100 : Math.floor((sum / shares.length) * 100);
      const { count = 0, example } = clashes.get(view) ?? {};
      const own = faults.flatMap((all) => all?.[at] ?? []);
      const status = {
        kind,
        name,
        version,
        partitions: shares.length,
        countedPercent,
        ...problems.of(view, this.#leftOut.get(view)),
        clashes: count,
        clashingKey: example === undefined ? '' : JSON.stringify(example),
        stoppedBy:
          (own.find((one) => one.stoppedBy)?.stoppedBy ?? problems.readFailures.get(view))?.message ?? '',
        isPartial: own.some(({ isPartial }) => isPartial),
      };
      const { failures, isChanged, slowestMs, stoppedBy, isPartial } = status;
      const hasProblem = failures + slowestMs + count > 0 || isChanged || stoppedBy !== '' || isPartial;
      return hasProblem || countedPercent < 100 ? status : [];
    });
  }

  async #countLeftOut(): Promise<void> {
    const { model, partitions } = this.#parts;
    const count = async (index: Index) => {
      // A partition that cannot be read has a finding of its own.
      const reads = partitions.owned().map(({ views }) => views.leftOut(index).catch(() => undefined));
      return [index, (await Promise.all(reads)).filter((one) => one !== undefined)] as const;
    };
    this.#leftOut = new Map(await Promise.all(model.indexes.map(count)));
  }
}
