import type { Metrics } from '../../../ports/metrics.js';
import { NODE_METRICS } from '../../../ports/node-metrics.js';

/** Receives the duration and size of each durable batch. */
export type CommitMeter = (durationMs: number, sizeBytes: number, rowCount: number) => void;

export function commitMeter(metrics: Metrics): CommitMeter {
  const seconds = metrics.histogram(NODE_METRICS.commitSeconds);
  const bytes = metrics.histogram(NODE_METRICS.commitBytes);
  const rows = metrics.counter(NODE_METRICS.commitRows);
  return (durationMs, sizeBytes, rowCount) => {
    seconds.observe(durationMs / 1000);
    bytes.observe(sizeBytes);
    rows.add(rowCount);
  };
}
