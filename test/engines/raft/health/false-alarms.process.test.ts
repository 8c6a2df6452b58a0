import { expect, it } from 'vitest';
import { AppendLoad } from '../../../support/append-load.js';
import { LocalCluster } from '../../../support/local-cluster.js';
import { times } from '../../../support/thorough.js';
import { waitUntil } from '../../../support/wait-until.js';

const DURATION_MS = times(20_000, 300_000);
const WRITERS = 200;
const APPENDS_BETWEEN_RESTARTS = 3000;
const ALARM = /old copy|the clock of this node/;

it('full load with restarts finds no wrong clock and no old copy', async () => {
  const cluster = await LocalCluster.start(3, { partitionCount: 8 });
  const load = AppendLoad.onAll(cluster, { workers: WRITERS, pauseMs: 0, attemptDeadlineMs: 2000 }).start();
  const logs: string[] = [];
  const endsAtMs = performance.now() + DURATION_MS;
  let offsetSecondsMax = 0;
  let round = 0;
  for (; performance.now() < endsAtMs; round++) {
    const count = load.acknowledged.length + APPENDS_BETWEEN_RESTARTS;
    await waitUntil(() => load.acknowledged.length >= count, 'more appends');
    for (const node of cluster.nodes)
      offsetSecondsMax = Math.max(
        offsetSecondsMax,
        Math.abs(await node.metric('ringfold_clock_offset_seconds')),
      );
    const stopped = round % 4 === 3 ? cluster.nodes : [cluster.nodes[round % 3]!];
    const ends = await Promise.all(stopped.map((node) => node.kill(round % 4 === 0 ? 'SIGTERM' : 'SIGKILL')));
    logs.push(...ends.map(({ stderr }) => stderr));
    await Promise.all(stopped.map((node) => node.restart()));
  }
  await load.stop();
  await cluster.settled();
  for (const node of cluster.nodes) logs.push((await node.kill('SIGTERM')).stderr);

  expect(logs.join('')).not.toBe('');
  expect(logs.flatMap((log) => log.split('\n')).filter((line) => ALARM.test(line))).toEqual([]);
  expect(offsetSecondsMax).toBeLessThan(5);
  expect(load.failures).toEqual([]);
  console.log(
    `${load.acknowledged.length} appends, ${round} rounds of restarts, clocks within ${offsetSecondsMax} s`,
  );
});
