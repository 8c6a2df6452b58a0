/** Prints the figures of docs/internals/decisions/0110-even-replicas.md. */
import { expect, it } from 'vitest';
import { FEATURE_LEVEL, PREVIOUS_LEVEL } from '../../../src/core/feature-levels.js';
import { times } from '../../support/thorough.js';
import { clusterOf, countsIn, movesBetween, placed, withSplit } from './placed-clusters.js';

const CLUSTER_COUNT = times(8, 100);
const mean = (values: number[]) => values.reduce((sum, value) => sum + value) / values.length;
const spread = (values: number[]) =>
  `${mean(values).toFixed(1)} (${Math.min(...values)}-${Math.max(...values)})`;

function measure(nodes: number, partitionsFor: (nodes: number) => number, level: number) {
  const clusters = Array.from({ length: CLUSTER_COUNT }, (_, seed) => {
    const recordOf = (count: number, partitionCount: number) =>
      clusterOf({ zones: [[count]], partitionCount, seed }, level);
    const record = recordOf(nodes, partitionsFor(nodes));
    const placement = placed(record);
    const counts = countsIn(record, placement.flat());
    const [smaller, joined] = [nodes - 1, nodes].map((count) =>
      placed(recordOf(count, partitionsFor(nodes - 1))),
    );
    return {
      fewest: Math.min(...counts),
      most: Math.max(...counts),
      join: movesBetween(smaller!, joined!),
      split: movesBetween(placement, placed(withSplit(record))),
      upgrade: movesBetween(placement, placed({ ...record, featureLevel: FEATURE_LEVEL })),
    };
  });
  return (figure: keyof (typeof clusters)[number]) => clusters.map((cluster) => cluster[figure]);
}

it.each([
  { name: 'the default partitions', partitionsFor: (nodes: number) => Math.max(8, 2 * nodes), ratioMax: 1.8 },
  { name: '64 partitions', partitionsFor: () => 64, ratioMax: 1.4 },
])(
  'an added node moves on average at most $ratioMax times its share, with $name',
  ({ partitionsFor, ratioMax }) => {
    const lines = [
      '| nodes | partitions | level | fewest | most | moves for the last node | its share | moves for a split | moves at the upgrade |',
      `|${' --- |'.repeat(9)}`,
    ];
    const total = { moves: 0, shares: 0 };
    for (let nodes = 4; nodes <= 12; nodes++) {
      const share = (3 * partitionsFor(nodes - 1)) / nodes;
      for (const level of [PREVIOUS_LEVEL, FEATURE_LEVEL]) {
        const of = measure(nodes, partitionsFor, level);
        const cells = [
          spread(of('fewest')),
          spread(of('most')),
          spread(of('join')),
          share.toFixed(1),
          spread(of('split')),
        ];
        const upgrade = level === FEATURE_LEVEL ? '' : spread(of('upgrade'));
        lines.push(`| ${[nodes, partitionsFor(nodes), level, ...cells, upgrade].join(' | ')} |`);
        if (level === FEATURE_LEVEL) total.moves += mean(of('join'));
      }
      total.shares += share;
    }
    console.log(`Mean and range of ${CLUSTER_COUNT} clusters:\n\n${lines.join('\n')}`);
    expect(total.moves / total.shares).toBeLessThanOrEqual(ratioMax);
  },
);
