import { expect, it } from 'vitest';
import { CLOCK_WAIT_MS } from '../../src/engines/health/cluster-clock.js';
import { offsetOf, ROUND_MS, startWithValue, WRONG_MS, wasBlamed } from './support/clocks.js';
import type { Sent } from './support/network.js';

it.each([
  [WRONG_MS, '400 d ahead of'],
  [-WRONG_MS, '400 d behind'],
])("a leader whose clock jumps by %i ms uses the majority's time until it is right", async (skewMs, text) => {
  const { cluster, leader, second, third, put, valueNames, errorDays } = await startWithValue();
  leader.setClock(skewMs);
  expect(errorDays(leader)).toBe(0);
  await cluster.run(put(leader, 'voucher'));
  await cluster.pass(CLOCK_WAIT_MS + ROUND_MS);
  expect(errorDays(leader)).toBe(0);
  expect(offsetOf(leader)).toEqual({ aheadMs: expect.closeTo(skewMs, -2), isOutvoted: true });
  expect(leader.hasLogged(`warn: the clock of this node is ${text} the others, so it uses`)).toBe(true);

  leader.setClock(0);
  await cluster.pass(ROUND_MS);
  expect(offsetOf(leader)).toBeUndefined();
  expect(await valueNames()).toEqual(['coupon', 'voucher']);
  expect([second, third].some(wasBlamed)).toBe(false);
});

it('a clock that is ten seconds ahead is named, and still followed', async () => {
  const { cluster, leader, second } = await startWithValue();
  leader.setClock(10_000);
  await cluster.pass(ROUND_MS);
  expect(offsetOf(leader)).toEqual({ aheadMs: expect.closeTo(10_000, -2), isOutvoted: false });
  expect(leader.node.engine.clock.nowMs()).toBe(leader.clock.nowMs());
  expect(offsetOf(second)).toBeUndefined();
});

it("a wrong node that is then cut off keeps the majority's time, also through another step", async () => {
  const { cluster, leader, valueNames, errorDays } = await startWithValue(undefined, {
    replicationFactor: 1,
  });
  leader.setClock(WRONG_MS);
  await cluster.pass(ROUND_MS);
  cluster.network.isolate(leader.id);
  await cluster.pass(2 * CLOCK_WAIT_MS);
  leader.setClock(2 * WRONG_MS);
  await cluster.pass(CLOCK_WAIT_MS + ROUND_MS);
  expect(errorDays(leader)).toBe(0);
  expect(await valueNames()).toEqual(['coupon']);
});

it('a node that crashes again and again while it starts with a wrong date neither expires nor dates anything', async () => {
  const { cluster, leader, put, valueNames } = await startWithValue(undefined, { replicationFactor: 1 });
  const reports = cluster.network.drop(({ to, health }) => to === leader.id && health !== undefined);
  leader.crash();
  leader.setClock(WRONG_MS);
  for (const lifeMs of [0, 100, ROUND_MS]) {
    await cluster.run(leader.start());
    Promise.resolve(put(leader, 'lost')).catch(() => undefined);
    await cluster.pass(lifeMs);
    leader.crash();
  }
  await cluster.run(leader.start());
  const waiting = put(leader, 'voucher');
  expect(await valueNames()).toEqual(['coupon']);
  reports.end();
  await cluster.until('the node has checked its clock', () => !leader.node.engine.clock.isStarting, 300);
  await cluster.run(waiting);
  await cluster.pass(ROUND_MS);
  expect(await valueNames()).toEqual(['coupon', 'voucher']);
});

it('reports that are over a minute late make no clock look wrong', async () => {
  const settings = { heartbeatMs: 2000, electionTimeoutMs: 10_000 };
  const { cluster, leader, errorDays } = await startWithValue(undefined, settings);
  const isReport = ({ to, health }: Sent) => to === leader.id && health !== undefined;
  const late = cluster.network.hold(isReport);
  await cluster.pass(11_000);
  cluster.network.drop(isReport);
  await cluster.pass(70_000);
  late.end();
  await cluster.pass(10_000);
  expect(errorDays(leader)).toBe(0);
  expect(cluster.nodes.some(wasBlamed)).toBe(false);
});
