import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { customerHash } from '../../../../src/core/hash.js';
import { LocalCluster, type LocalNode } from '../../../support/local-cluster.js';
import { WAIT_MS_MAX } from '../../../support/wait-until.js';

const CHART = readFileSync('deploy/helm/ringfold/templates/nodes.yaml', 'utf8');
const PROBE = /readinessProbe:\s+httpGet: { path: "?([^",]+)/.exec(CHART)![1]!;

const answersOf = (nodes: readonly LocalNode[], path: string) =>
  Promise.all(
    nodes.map(async ({ process }) => {
      const response = await fetch(`http://${process.metricsAddress}${path}`, { method: 'HEAD' });
      return response.status;
    }),
  );

it("passes the chart's probe while some partitions are down, but not on a node that an update has restarted", {
  timeout: 300_000,
}, async () => {
  const cluster = await LocalCluster.start(5, { partitionCount: 10 });
  const { partitions } = await cluster.status();
  const stoppedBy = (pair: readonly LocalNode[]) =>
    partitions.filter(({ placement }) => pair.every(({ nodeId }) => placement.includes(nodeId)));
  const pairs = cluster.nodes.flatMap((one, at) => cluster.nodes.slice(at + 1).map((other) => [one, other]));
  const lost = pairs
    .filter((pair) => stoppedBy(pair).length > 0)
    .toSorted((a, b) => stoppedBy(a).length - stoppedBy(b).length)[0]!;
  const working = Array.from({ length: 30 }, (_, at) => `customer-${at}`).filter((id) => {
    const hash = customerHash('', id);
    return !stoppedBy(lost).some(({ start, end }) => start <= hash && hash < end);
  });
  const appendThrough = ({ client }: LocalNode) =>
    Promise.all(
      working.map((id) =>
        client.append(id, { type: 'tagged', data: { tag: 'a' } }, { deadlineMs: WAIT_MS_MAX }),
      ),
    );

  await Promise.all(lost.map((node) => node.kill()));
  const left = cluster.running;
  await expect.poll(() => answersOf(left, '/readyz')).toEqual([503, 503, 503]);
  for (const node of left) await appendThrough(node);
  await expect.poll(() => answersOf(left, PROBE)).toEqual([200, 200, 200]);

  // A restarted node holds up the update. When all have restarted, the first of them takes the callers.
  const expected = [
    [503, 200, 200],
    [503, 503, 200],
    [200, 503, 503],
  ];
  for (const [at, node] of left.entries()) {
    await node.disconnect();
    await node.kill();
    await node.restart();
    await appendThrough(node);
    expect(await answersOf([node], PROBE)).toEqual([503]);
    await expect.poll(() => answersOf(left, PROBE)).toEqual(expected[at]);
  }

  await lost[0]!.restart();
  for (const path of ['/readyz', PROBE])
    await expect.poll(() => answersOf(cluster.running, path)).toEqual([200, 200, 200, 200]);
});
