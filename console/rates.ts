import type { Durations } from '../src/server/http/schemas.js';

/**
 * The duration within which a share of the requests between two samples were answered. It interpolates within a bucket,
 * like `histogram_quantile` of Prometheus. Undefined: there were no requests.
 */
export function quantileMs(before: Durations, after: Durations, share: number): number | undefined {
  const rank = (after.count - before.count) * share;
  if (rank <= 0) return undefined;
  let lower = { upToMs: 0, count: 0 };
  for (const [at, { upToMs, count: total }] of after.buckets.entries()) {
    const count = total - (before.buckets[at]?.count ?? 0);
    if (count >= rank)
      return lower.upToMs + ((upToMs - lower.upToMs) * (rank - lower.count)) / (count - lower.count);
    lower = { upToMs, count };
  }
  return lower.upToMs;
}

/** Adds up histograms that have the same bounds. */
export function sumOfDurations(all: readonly Durations[]): Durations {
  const sum = (countOf: (one: Durations) => number) => all.reduce((total, one) => total + countOf(one), 0);
  return {
    count: sum(({ count }) => count),
    buckets: (all[0]?.buckets ?? []).map(({ upToMs }, at) => ({
      upToMs,
      count: sum(({ buckets }) => buckets[at]!.count),
    })),
  };
}
