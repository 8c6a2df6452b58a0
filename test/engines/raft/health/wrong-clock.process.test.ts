/** One of three real nodes has a date that is 400 days ahead, first by a step and then from its start. */

import { rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { collect } from '../../../support/collect.js';
import { LocalCluster } from '../../../support/local-cluster.js';
import { ON_LOOPBACK } from '../../../support/node-hosts.js';
import { runRingfold } from '../../../support/ringfold-process.js';
import { temporaryDirectory } from '../../../support/temporary-directory.js';
import { patiently, waitUntil } from '../../../support/wait-until.js';

const DAY_MS = 86_400_000;
/** The model's sweep for old events has come round within this time. */
const SWEPT_MS = 18_000;
const MODEL = join(import.meta.dirname, 'retaining-model.mjs');
const WRONG_DATE = join(import.meta.dirname, '../../../support/wrong-date.mjs');
const CUSTOMER_IDS = Array.from({ length: 30 }, (_, at) => `customer-${at}`);

it('a wrong date deletes, fires and dates nothing, and status names its node', async () => {
  const dateFile = join(await temporaryDirectory(), 'ahead');
  const wrapper = [
    'env',
    `WRONG_DATE_FILE=${dateFile}`,
    `NODE_OPTIONS=${process.env.NODE_OPTIONS ?? ''} --import ${WRONG_DATE}`,
  ];
  const place = async (number: number, directory: string) => ({
    ...(await ON_LOOPBACK.place(number, directory)),
    wrapper: number === 0 ? wrapper : [],
  });
  const cluster = await LocalCluster.start(3, { args: ['--model', MODEL], hosts: { ...ON_LOOPBACK, place } });
  const [wrong, right] = [cluster.nodes[0]!, cluster.nodes[1]!];
  const { client } = right;

  const fired: string[] = [];
  const handled = new Set<string>();
  const consumer = client.consume(
    'reminders',
    { from: 'beginning', aggregates: ['customer'], onTimer: ({ name }) => void fired.push(name) },
    ({ customerId }) => {
      handled.add(customerId);
      return { later: [{ name: 'remind', afterMs: 14 * DAY_MS, data: {} }] };
    },
  );
  onTestFinished(() => consumer.close());
  const visit = (id: string) => client.append(id, { type: 'seen', data: {} }, { aggregate: 'visits' });
  for (const id of CUSTOMER_IDS) {
    await client.values.put(id, 'coupon', 1, { ttlMs: 30 * DAY_MS });
    await client.append(id, { type: 'tagged', data: { tag: 'buyer' } });
    await visit(id);
  }
  await client.segments.define('lapsed', { not: { did: 'tagged', within: '30d' } });
  await waitUntil(() => handled.size === CUSTOMER_IDS.length, 'the timers are set');

  let visitCount = 1;
  const expectNoHarm = async () => {
    await waitUntil(async () => (await wrong.metric('ringfold_clock_offset_seconds')) > 60, 'the verdict');
    const { members } = await cluster.settled({ isLedAsPlaced: true });
    expect(members.find(({ member }) => member.nodeId === wrong.nodeId)!.member.leaders).toBeGreaterThan(0);
    visitCount++;
    for (const id of CUSTOMER_IDS) {
      await visit(id);
    }
    // Once the short-lived values are gone, the background work of every partition has had its turn.
    const eventsOf = (id: string, aggregate: string) =>
      patiently(() => collect(client.read(id, { aggregate })));
    for (const id of CUSTOMER_IDS) await client.values.put(id, 'brief', 1, { ttlMs: SWEPT_MS });
    for (const id of CUSTOMER_IDS) {
      await waitUntil(async () => (await client.values.get(id, 'brief')) === undefined, 'an expiry');
      expect(await client.values.get(id, 'coupon')).toBeDefined();
      const visits = await eventsOf(id, 'visits');
      expect(visits).toHaveLength(visitCount);
      expect(visits.at(-1)!.recordedAt.getTime()).toBeLessThan(Date.now() + 60_000);
    }
    expect(fired).toEqual([]);
    expect(await collect(client.segments.members('lapsed'))).toEqual([]);

    const { stdout } = await runRingfold('status', '--control', right.process.controlAddress);
    const warning = "is 400 d ahead of the others, so it uses the majority's time";
    expect(stdout.replace(/\s+/g, ' ')).toContain(`the clock of node ${wrong.nodeId.slice(0, 8)} ${warning}`);
    expect(wrong.process.log()).toContain(`the clock of this node ${warning}`);
  };

  await cluster.settled({ isLedAsPlaced: true });
  await writeFile(dateFile, '');
  await expectNoHarm();
  await wrong.kill();
  await wrong.restart();
  await expectNoHarm();

  await rm(dateFile);
  await waitUntil(
    async () => (await wrong.metric('ringfold_clock_offset_seconds')) < 5,
    'the end of the warning',
  );
  for (const node of cluster.nodes.slice(1))
    expect(node.process.log()).not.toContain('the clock of this node');
}, 600_000);
