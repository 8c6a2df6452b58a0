import { PrometheusMetrics } from '../../src/adapters/prometheus-metrics.js';
import { sha256Digest } from '../../src/adapters/sha256-digest.js';
import { systemClock } from '../../src/adapters/system-clock.js';
import { Tracker, type TrackerParts } from '../../src/features/tracking/tracker.js';
import { NODE_METRIC_DEFINITIONS } from '../../src/ports/node-metrics.js';
import type { RingfoldNode } from '../../src/service/node.js';

/** A tracker on a node, without its HTTP port. */
export function trackerOn(
  { store, people, writeKeys: keys }: RingfoldNode,
  parts: Partial<TrackerParts> = {},
): Tracker {
  const metrics = new PrometheusMetrics({ definitions: NODE_METRIC_DEFINITIONS, ofProcess: false });
  return new Tracker({ store, people, keys, metrics, clock: systemClock, digest: sha256Digest, ...parts });
}
