/** What nodes cost the database. With RINGFOLD_THOROUGH=1 it also measures the cost of a held snapshot. */
import { readFileSync } from 'node:fs';
import { setTimeout as pause } from 'node:timers/promises';
import { describe, expect, it } from 'vitest';
import { closedLoop } from '../../../bench/harness.js';
import type { PostgresServer } from '../../support/postgres-server.js';
import { isThorough, times } from '../../support/thorough.js';
import { canRunScenes, NODE_COUNT, OutageScene, ROUTES, until } from './outage-scene.js';

/** A multiple of the interval at which a node reads the database's health. */
const IDLE_MS = times(10_000, 60_000);
const HOLD_SNAPSHOT = 'begin isolation level repeatable read; select 1';

describe.runIf(canRunScenes).concurrent('nodes on PostgreSQL', () => {
  it.for(ROUTES)('exchange less than 2 kB/s with it while idle, %s', async (route, context) => {
    const { wire } = await new OutageScene(context).start(route, { partitions: 64 });
    const rateOver = async (durationMs: number) => {
      const [bytes, atMs] = [wire.receivedBytes, performance.now()];
      await pause(durationMs);
      return Math.round(((wire.receivedBytes - bytes) * 1000) / (performance.now() - atMs) / NODE_COUNT);
    };
    // The background work after the first appends comes in bursts.
    let rate = 0;
    const isQuiet = async (durationMs: number) => {
      rate = await rateOver(durationMs);
      return rate < 2000;
    };
    await until(
      async () => (await isQuiet(2000)) && (await isQuiet(IDLE_MS)),
      () => `less than ${rate} bytes/s`,
    );
    console.log(`an idle node, ${route}: ${rate} bytes/s in both directions together`);
  });

  it.for(ROUTES)("name another user's old snapshot in `status`, %s", async (route, context) => {
    const scene = await new OutageScene(context).start(route);
    const holder = await scene.connectTo(scene.server);
    const { rows } = await holder.query('select pg_backend_pid() as pid');
    await holder.query(HOLD_SNAPSHOT);
    await scene.operator.query(
      "do 'begin for i in 1..500 loop perform txid_current(); commit; end loop; end'",
    );
    await scene.untilStatus(
      new RegExp(
        `^0 .*transaction of process ${rows[0].pid} \\(user postgres, application 'operator'\\) holds an old snapshot`,
      ),
    );
    if (!isThorough) return;
    await holder.query('commit');
    await scene.untilStatus(/^0 (?!.*old snapshot)/);
  });
});

if (isThorough && canRunScenes && process.platform === 'linux') {
  const STEP_APPENDS = 30_000;
  const STEP_COUNT = 5;
  const CUSTOMER_COUNT = 10_000;
  const CALLERS = 64;

  it.for(['without', 'with'])(
    "prints the database's CPU per append %s a held snapshot",
    async (form, context) => {
      const scene = await new OutageScene(context).start('directly', {
        partitions: 64,
        server: ['shared_buffers=128MB'],
      });
      const append = (at: number) =>
        scene.client.append(`load-${at % CUSTOMER_COUNT}`, { type: 'tagged', data: { tag: 'a' } });
      await closedLoop(CALLERS, CUSTOMER_COUNT, append);
      if (form === 'with') await (await scene.connectTo(scene.server)).query(HOLD_SNAPSHOT);
      const costs: number[] = [];
      for (let step = 0; step < STEP_COUNT; step++) {
        const before = cpuMicrosecondsOf(scene.server);
        await closedLoop(CALLERS, STEP_APPENDS, append);
        costs.push(Math.round((cpuMicrosecondsOf(scene.server) - before) / STEP_APPENDS));
      }
      const { rows } = await scene.operator.query(
        `select pg_size_pretty(pg_relation_size('ringfold.partitions')) as size,
         (select count(*)::int from ringfold.events where customer_id like 'load-%')`,
      );
      console.log(
        `${form} a held snapshot: ${costs.join(', ')} µs in steps of ${STEP_APPENDS}; partitions has ${rows[0].size}`,
      );
      expect(rows[0].count).toBe(CUSTOMER_COUNT + STEP_COUNT * STEP_APPENDS);
    },
  );
}

/** User and system time of all the server's processes, ended ones included. See proc(5). */
function cpuMicrosecondsOf({ dataDirectory }: PostgresServer): number {
  const MICROSECONDS_PER_TICK = 10_000;
  const [pid] = readFileSync(`${dataDirectory}/postmaster.pid`, 'utf8').split('\n');
  const children = readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8').trim().split(' ');
  const ticks = [pid, ...children].flatMap((id) =>
    readFileSync(`/proc/${id}/stat`, 'utf8').split(' ').slice(13, 17),
  );
  return ticks.reduce((sum, count) => sum + Number(count), 0) * MICROSECONDS_PER_TICK;
}
