import { expect, it } from 'vitest';
import { CLOCK_WAIT_MS } from '../../src/engines/health/cluster-clock.js';
import { DAY_MS, offsetOf, ROUND_MS, startWithValue, wasBlamed } from './support/clocks.js';

it('a cluster whose clocks are all set at once follows them', async () => {
  const { cluster, valueNames, errorDays } = await startWithValue();
  for (const node of cluster.nodes) node.setClock(40 * DAY_MS);
  await cluster.pass(ROUND_MS);
  expect(cluster.nodes.map(errorDays)).toEqual([40, 40, 40]);
  expect(await valueNames()).toEqual([]);
  expect(cluster.nodes.some(wasBlamed)).toBe(false);
});

it('a laptop that sleeps for a day blames no node for the reports that were under way', async () => {
  const { cluster, leader, put, errorDays } = await startWithValue();
  const underWay = cluster.network.hold(({ health }) => health !== undefined);
  await cluster.pass(700);
  // In a sleep, only the wall clock goes on.
  for (const node of cluster.nodes) node.setClock(DAY_MS);
  const later = cluster.network.drop(({ health }) => health !== undefined);
  underWay.end();
  await cluster.pass(200);
  later.end();
  await cluster.run(put(leader));
  await cluster.pass(300);
  expect(cluster.nodes.map(errorDays)).toEqual([1, 1, 1]);
  expect(cluster.nodes.some(wasBlamed)).toBe(false);
});

it('three nodes whose clocks all differ follow their own, and warn', async () => {
  const { cluster, leader, second, third, put, errorDays } = await startWithValue();
  second.setClock(DAY_MS);
  third.setClock(2 * DAY_MS);
  await cluster.pass(ROUND_MS);
  expect([leader, second, third].map(errorDays)).toEqual([0, 1, 2]);
  expect([leader, third].map(offsetOf)).toMatchObject([{ isOutvoted: false }, { isOutvoted: false }]);
  await cluster.run(put(third));
});

it.each([[['a']], [['a', 'b']]])('the nodes %j never wait, and follow their own clocks', async (ids) => {
  const { cluster, leader, put, errorDays } = await startWithValue(ids);
  leader.setClock(DAY_MS);
  expect(errorDays(leader)).toBe(1);
  leader.crash();
  await cluster.run(leader.start());
  expect(leader.node.engine.clock.isStarting).toBe(false);
  await cluster.settle();
  await cluster.run(put(leader));
  await cluster.pass(ROUND_MS);
  expect(cluster.nodes.map(wasBlamed)).toEqual(ids.map(() => ids.length === 2));
});

it('the only replica waits a few seconds for absent nodes, after a start and after a step', async () => {
  const { cluster, leader, put, errorDays } = await startWithValue(undefined, { replicationFactor: 1 });
  for (const node of cluster.nodes) node.crash();
  await cluster.run(leader.start());
  const startedAtMs = cluster.time.nowMs;
  await cluster.run(put(leader));
  expect(cluster.time.nowMs - startedAtMs).toBeCloseTo(CLOCK_WAIT_MS, -3);

  leader.setClock(DAY_MS);
  await cluster.pass(CLOCK_WAIT_MS - 200);
  expect(errorDays(leader)).toBe(0);
  await cluster.pass(400);
  expect(errorDays(leader)).toBe(1);
});
