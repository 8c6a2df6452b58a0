import type { LatencyRound } from '../../bench/latency/latency-figure.js';

/** Returns a round with fixed figures, apart from the given ones. */
export function aRound(ratePerSecond: number, figures: Partial<LatencyRound> = {}): LatencyRound {
  return {
    ratePerSecond,
    answeredPerSecond: 0.99 * ratePerSecond,
    calls: 5000,
    p50Ms: 0.3,
    p90Ms: 0.6,
    p99Ms: 1.5,
    p999Ms: 4,
    maxMs: 12,
    latenessP50Ms: 0.1,
    latenessP99Ms: 0.2,
    ...figures,
  };
}
