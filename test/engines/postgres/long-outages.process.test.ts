/** With RINGFOLD_THOROUGH=1, the stalls last three minutes. The cases run side by side, and each prints its figures. */
import { setTimeout as pause } from 'node:timers/promises';
import { describe, expect, it, vi } from 'vitest';
import { times } from '../../support/thorough.js';
import { canRunScenes, NODE_COUNT, OutageScene, ROUTES, until } from './outage-scene.js';

vi.setConfig({ maxConcurrency: 12 });

/** The short form outlasts three of a renewal's time limits. */
const OUTAGE_MS = times(10_000, 180_000);
const READ_ONLY_MS = times(2000, 60_000);
/** Keeps the other scenes' starts, which share this process, out of a switchover's time. */
const HEAD_START_MS = times(0, 30_000);
const partitions = times(8, 64);
const SESSIONS_MAX = 7 * NODE_COUNT;
const LOG_LINES_MAX = times(12, 24) * NODE_COUNT;

/** Keeps the outage up under load, ends it, and judges what the nodes have done. */
async function endure(
  scene: OutageScene,
  name: string,
  outageMs: number,
  end: () => Promise<unknown>,
): Promise<void> {
  const openedBefore = scene.wire.openedCount;
  const startedAtMs = performance.now();
  const meanwhile = scene.appendToAll(outageMs);
  meanwhile.catch(() => undefined);
  await pause(outageMs);
  await end();
  const healSeconds = await scene.appendToAll();
  await meanwhile;
  const opened = scene.wire.openedCount - openedBefore;
  const { peakSessions, logLines } = scene;
  console.log(
    `${name}, for ${outageMs / 1000} s: ${NODE_COUNT} nodes had at most ${peakSessions} sessions, ` +
      `opened ${opened} sockets, logged ${logLines.length} lines, and healed in ${healSeconds.toFixed(1)} s`,
  );
  expect(peakSessions).toBeLessThanOrEqual(SESSIONS_MAX);
  expect(logLines.length, logLines.join('\n')).toBeLessThanOrEqual(LOG_LINES_MAX);
  expect(logLines.join('\n')).not.toContain('lost acknowledged writes');
  // Each login takes two sockets, because the server refuses TLS.
  expect(opened / 2 / NODE_COUNT).toBeLessThan(60 + (2 * (performance.now() - startedAtMs)) / 1000);
  await scene.expectEachAppendStoredOnce();
  await scene.untilStatus(/^0 /);
}

async function expectFewStalledPolls(scene: OutageScene): Promise<void> {
  const polls = await scene.sessions("state = 'active' and query ~ 'set beat|select partition, owner'");
  expect(polls.length).toBeLessThanOrEqual(2 * NODE_COUNT);
}

describe.runIf(canRunScenes).concurrent('nodes keep within their sessions, log little and heal', () => {
  it.for(ROUTES)('without the synchronous standby, %s', async (route, context) => {
    const scene = await new OutageScene(context).start(route, { partitions });
    await scene.set('synchronous_standby_names', 'gone');
    await until(async () => (await scene.sessions("wait_event = 'SyncRep'")).length > 0, 'a waiting commit');
    await endure(scene, context.task.name, OUTAGE_MS, async () => {
      await expectFewStalledPolls(scene);
      await scene.untilStatus(/^7 .*commits wait for a synchronous standby/);
      await scene.set('synchronous_standby_names', '');
    });
  });

  it.for([
    ...ROUTES.map((route) => [route, route, []] as const),
    ['through a pgbouncer that abandons slow queries', 'through pgbouncer', ['query_timeout = 2']] as const,
  ])('with locked tables, %s', async ([, route, pooler], context) => {
    const scene = await new OutageScene(context).start(route, { partitions });
    for (const setting of pooler) await scene.setInPooler(setting);
    const holder = await scene.connectTo(scene.server);
    // In a deadlock, the node's statement is the one to fail.
    await holder.query(`set deadlock_timeout = '1h'; set search_path = ringfold;
      begin; lock table nodes, partitions, cluster, commits, customers, rows`);
    await endure(scene, context.task.name, OUTAGE_MS, async () => {
      await expectFewStalledPolls(scene);
      await scene.untilStatus(/^7 .*statements wait for a lock/);
      await holder.query('commit');
    });
  });

  it.for([
    ...ROUTES.map((route) => [route, route, READ_ONLY_MS] as const),
    ...ROUTES.map((route) => [`at once and ${route}`, route, 0] as const),
  ])('in a switchover that leaves connections open, %s', async ([, route, readOnlyMs], context) => {
    const pooler = [`server_round_robin = ${readOnlyMs === 0 ? 1 : 0}`];
    const scene = await new OutageScene(context).start(route, { partitions, pooler });
    const standby = await scene.addSynchronousStandby();
    const operator = await scene.connectTo(standby);
    await pause(HEAD_START_MS);
    await scene.set('default_transaction_read_only', 'on');
    await endure(scene, context.task.name, readOnlyMs, async () => {
      await operator.query('select pg_promote()');
      scene.server = standby;
    });
  });
});
