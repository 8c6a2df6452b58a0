import { PrometheusMetrics } from '../../src/adapters/prometheus-metrics.js';
import { sha256Digest } from '../../src/adapters/sha256-digest.js';
import { featureCalls } from '../../src/features/base/reserved-streams.js';
import { SaleWriter } from '../../src/features/reports/sale-writer.js';
import { Tracker, type TrackerParts } from '../../src/features/tracking/tracker.js';
import { NODE_METRIC_DEFINITIONS } from '../../src/ports/node-metrics.js';
import type { ShopNode } from '../../src/service/shop/shop.js';

/** A tracker on a node, without its HTTP port. If `parts` has a store, orders go through it too. */
export function trackerOn(node: ShopNode, parts: Partial<TrackerParts> = {}): Tracker {
  const { store } = node;
  const { people, writeKeys: keys } = node.features;
  const metrics = new PrometheusMetrics({ definitions: NODE_METRIC_DEFINITIONS, ofProcess: false });
  const all = {
    store,
    people,
    keys,
    metrics,
    admission: node.features.admission,
    clock: people.services.clock,
    digest: sha256Digest,
    ...parts,
  };
  const calls = featureCalls(() => ({ ...node.ownCalls, ...store, ...parts.store }));
  const sales = parts.store
    ? new SaleWriter({ ...all, calls, model: people.services.model })
    : node.features.sales;
  return new Tracker({ sales, ...all });
}
