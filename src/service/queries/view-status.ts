import type { DerivedStatus } from '../../core/cluster-admin.js';
import { byName } from '../../lib/collections/by-name.js';
import type { LocalPartitions } from '../../partition/local-partitions.js';
import type { Derived } from '../../partition/views/derive-step.js';
import type { ViewProblems } from '../../partition/views/view-problems.js';
import type { ClashCount, Clashes } from './clash-count.js';

/** The state of a node's indexes and projections, for `ringfold status`. */
export class ViewStatus {
  private readonly partitions: LocalPartitions;
  private readonly problems: ViewProblems;
  private readonly clashes: ClashCount;

  constructor(partitions: LocalPartitions, problems: ViewProblems, clashes: ClashCount) {
    this.partitions = partitions;
    this.problems = problems;
    this.clashes = clashes;
  }

  /** Resolves when `status` has the current count of duplicate keys, or counting takes too long. */
  refresh(): Promise<void> {
    return this.clashes.refresh();
  }

  /** The views that are being built, or have problems, by name. */
  status(): DerivedStatus[] {
    const { problems } = this;
    const clashes: ReadonlyMap<Derived, Clashes> = this.clashes.latest;
    const progress = new Map<Derived, number[]>(
      [...problems.views, ...clashes.keys()].map((view) => [view, []]),
    );
    for (const { views } of this.partitions.owned())
      for (const [view, share] of views.progress())
        progress.set(view, [...(progress.get(view) ?? []), share]);
    return [...progress.keys()].sort(byName).flatMap((view) => {
      const shares = progress.get(view)!;
      const { kind, name, version } = view;
      const sum = shares.reduce((total, share) => total + share, 0);
      const countedPercent = shares.length === 0 ? 100 : Math.floor((sum / shares.length) * 100);
      const { count = 0, example } = clashes.get(view) ?? {};
      if (!problems.views.includes(view) && countedPercent === 100 && count === 0) return [];
      const status = { kind, name, version, partitions: shares.length, countedPercent };
      const clashingKey = example === undefined ? '' : JSON.stringify(example);
      return { ...status, ...problems.of(view), clashes: count, clashingKey };
    });
  }
}
