import { expect, test } from 'vitest';
import { PrometheusMetrics } from '../../src/adapters/prometheus-metrics.js';
import type { GossipHealth } from '../../src/ports/membership.js';
import { NODE_METRIC_DEFINITIONS } from '../../src/ports/node-metrics.js';
import { sampleOf } from '../support/exposition.js';
import { Cluster } from './support/cluster.js';

test('a member counts as up while gossip shows it alive or suspect', async () => {
  const cluster = new Cluster();
  const [a] = await cluster.start('a', 'b');
  const scrape = async () => {
    const metrics = new PrometheusMetrics({ definitions: NODE_METRIC_DEFINITIONS, ofProcess: false });
    a.node.meter(metrics);
    const text = await metrics.text();
    return ['a', 'b'].map((member) => sampleOf(text, 'ringfold_member_up', { member }));
  };

  for (const [health, isUp] of Object.entries({ alive: 1, suspect: 1, failed: 0, left: 0 })) {
    cluster.gossip.setHealth('b', health as GossipHealth);
    expect(await scrape(), health).toEqual([1, isUp]);
  }

  cluster.gossip.setHealth('b', 'alive');
  cluster.gossip.forget('b');
  expect(await scrape(), 'unknown to gossip').toEqual([1, 0]);
});
