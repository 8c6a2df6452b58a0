import { dirname, join } from 'node:path';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import type { ConsumeOptions, Effects } from '../../../src/client/consume-types.js';
import type { Client } from '../../../src/client/types.js';
import type { CustomerStore } from '../../../src/core/customer-store.js';
import { RingfoldError } from '../../../src/core/errors.js';
import { defineAggregate, z } from '../../../src/core/model/index.js';
import { collect } from '../../support/collect.js';
import { onNodeOpened } from '../../support/opened-nodes.js';
import { TestCluster } from '../../support/restoring.js';
import { waitUntil } from '../../support/wait-until.js';

const HOUR_MS = 3_600_000;
const tagged = (tag: string) => ({ type: 'tagged', data: { tag } });
const tagsOf = async (client: Client, customerId: string) =>
  (await collect(client.read(customerId))).map(({ data }) => (data as { tag: string }).tag);
const inventory = async (client: Client) => (await client.consumers.inventory('mail'))?.kept;

/** A process of the consumer `mail`. It notes `customer tag state` for events, and `customer timer` for timers. */
function worker(
  client: Client,
  effectsOf: (tag: string) => Effects | undefined = () => undefined,
  options: ConsumeOptions = {},
) {
  const calls: string[] = [];
  const ids: string[] = [];
  const onTimer: ConsumeOptions['onTimer'] = ({ customerId, name }) =>
    void calls.push(`${customerId} ${name}`);
  const consumer = client.consume(
    'mail',
    { from: 'beginning', eventTypes: ['tagged'], onTimer, onError() {}, ...options },
    ({ customerId, data }, { state, id }) => {
      const { tag } = data as { tag: string };
      calls.push([customerId, tag, state ?? []].flat().join(' '));
      ids.push(id);
      return effectsOf(tag);
    },
  );
  return {
    calls,
    ids,
    /** Waits for so many calls, and until every position is saved. */
    async finish(count: number): Promise<string[]> {
      await waitUntil(
        () => calls.length >= count,
        () => `${count} calls (${calls})`,
      );
      await waitUntil(async () => (await client.consumers.list())[0]?.appendsBehind === 0, 'catching up');
      await consumer.close();
      return calls.toSorted();
    },
  };
}

const remembering = (tag: string): Effects => ({ state: tag, later: [{ name: 'remind', afterMs: HOUR_MS }] });

describe('a consumer after a restore', () => {
  it('goes on where it was, also over two restores without a process between them', async () => {
    const source = await TestCluster.start({ partitions: 3 });
    await source.client.append('ida', tagged('first'));
    await source.client.append('jon', tagged('wrong'));
    const failing = (tag: string) => {
      if (tag === 'wrong') throw new Error('no such address');
      return remembering(tag);
    };
    const before = worker(source.client, failing, { onFailure: 'park', attempts: 1 });
    await before.finish(2);
    await source.client.append('kim', tagged('unread'));
    const first = await source.backUp();

    const between = await TestCluster.start({ partitions: 1 });
    expect(await between.restore(first)).toBe('');
    await between.client.append('ida', tagged('second'));
    const target = await TestCluster.start({ partitions: 4 });
    await target.restore(await between.backUp());
    const { client } = target;
    await waitUntil(async () => (await client.consumers.list())[0]?.parked === 1, 'the parked event');
    expect((await target.run(['consumers'])).stdout).toMatch(/mail +jon +customer@0 .*no such address/);
    expect(await inventory(client)).toEqual({ states: 1, timers: 1, writes: 0, failures: 1 });

    const after = worker(client);
    await client.consumers.retry('mail');
    expect(await after.finish(3)).toEqual(['ida second first', 'jon wrong', 'kim unread']);
    expect(after.ids[after.calls.indexOf('jon wrong')]).toBe(before.ids[before.calls.indexOf('jon wrong')]);
  });

  it('fires a timer after the unread event that was recorded before its time', async () => {
    const source = await TestCluster.start({ partitions: 2 });
    for (const customerId of ['paid', 'late']) await source.client.append(customerId, tagged('ordered'));
    await worker(source.client, remembering).finish(2);
    await source.client.append('paid', tagged('payment'));
    const directory = await source.backUp();
    await source.destroy();

    const nowMs = Date.now;
    const clock = vi.spyOn(Date, 'now').mockImplementation(() => nowMs() + 2 * HOUR_MS);
    onTestFinished(() => clock.mockRestore());
    const target = await TestCluster.start({ partitions: 3 });
    await target.restore(directory);
    const after = worker(target.client, () => ({ cancel: ['remind'] }));
    await waitUntil(async () => (await inventory(target.client))?.timers === 0, 'the end of all timers');
    expect(await after.finish(2)).toEqual(['late remind', 'paid payment ordered']);
  });

  it('that began now gets no older event, also when its new process asks for more types', async () => {
    const source = await TestCluster.start({ partitions: 2 });
    await source.client.append('ida', tagged('history'));
    const appendedAtMs = Date.now();
    await waitUntil(() => Date.now() > appendedAtMs + 1);
    const before = worker(source.client, undefined, { from: 'now' });
    await waitUntil(async () => (await source.client.consumers.list()).length > 0);
    await source.client.append('ida', tagged('handled'));
    await before.finish(1);
    await source.client.append('jon', tagged('unread'));
    const target = await TestCluster.start({ partitions: 3 });
    await target.restore(await source.backUp());
    const after = worker(target.client, undefined, { from: 'now', eventTypes: [] });
    expect(await after.finish(1)).toEqual(['jon unread']);
  });

  it('waits for each program that has asked for events, and for no mix of their filters', async () => {
    const source = await TestCluster.start({ partitions: 2 });
    await source.client.append('ida', tagged('handled'));
    await worker(source.client).finish(1);
    const onVisits = { aggregates: ['activity'], eventTypes: ['page-viewed'] };
    await source.client.append('ida', { type: 'page-viewed', data: {} }, { aggregate: 'activity' });
    const visits = worker(source.client, undefined, onVisits);
    await visits.finish(1);
    const target = await TestCluster.start({ partitions: 3 });
    await target.restore(await source.backUp());
    worker(target.client);
    await expect
      .poll(() => target.client.consumers.list())
      .toMatchObject([{ unserved: ['page-viewed events of activity'] }]);
  });

  it('misses nothing and gets nothing twice while it runs through a restore that breaks off', async () => {
    const source = await TestCluster.start({ partitions: 3 });
    const customers = Array.from({ length: 20 }, (_, at) => `c${at}`);
    await Promise.all(customers.map((id) => source.client.append(id, tagged('old'))));
    await worker(source.client, remembering).finish(20);
    await Promise.all(customers.map((id) => source.client.append(id, tagged('new'))));
    const directory = await source.backUp();

    const target = await TestCluster.start({ partitions: 4 });
    const running = worker(target.client);
    await waitUntil(async () => (await target.client.consumers.list())[0]?.processes === 1);
    for (const stepsMax of [0, 6]) {
      let steps = 0;
      const broken = await target.restoreThrough(directory, async (step, send) => {
        if (step.kind === 'keepers' && ++steps > stepsMax) throw new RingfoldError('CANCELLED', 'killed');
        return await send(step);
      });
      expect(broken.exitCode).not.toBe(0);
    }
    expect(running.calls).toEqual([]);
    await target.restore(directory);
    expect(await running.finish(20)).toEqual(customers.map((id) => `${id} new old`).sort());
  });

  it('sends its unfinished writes without a process, but none to a customer who was removed since', async () => {
    let store!: CustomerStore;
    onNodeOpened((node) => {
      store = node.store;
    });
    const source = await TestCluster.start({ partitions: 2 });
    const refusing = vi.spyOn(store, 'write').mockRejectedValue(new RingfoldError('UNAVAILABLE', 'not now'));
    await source.client.append('ida', tagged('invited'));
    const append = ['friend', 'leaver'].map((customerId) => ({ customerId, events: tagged('gift') }));
    const before = worker(source.client, (tag) => (tag === 'invited' ? { append } : undefined));
    await waitUntil(async () => (await inventory(source.client))?.writes === 2, 'the writes');
    const directory = await source.backUp();
    refusing.mockRestore();
    await before.finish(3);
    await source.client.remove('leaver');
    await source.run(['backup', join(dirname(directory), 'later')]);

    const target = await TestCluster.start({ partitions: 3 });
    await target.restore(directory);
    await waitUntil(async () => (await inventory(target.client))?.writes === 0, 'the end of the writes');
    expect(await tagsOf(target.client, 'friend')).toEqual(['gift']);
    expect(await tagsOf(target.client, 'leaver')).toEqual([]);
  });

  it('keeps its unread events from retention', async () => {
    const events = { tagged: { schema: z.strictObject({ tag: z.string() }), fold: () => ({}) } };
    const aggregates = ['log', 'unread'].map((type) =>
      defineAggregate({ type, stateVersion: 1, initial: {}, retain: { maxCount: 2 }, events }),
    );
    const write = async (client: Client, customerId: string, count: number) => {
      for (let at = 0; at < count; at++)
        await client.append(customerId, tagged('line'), { aggregate: 'log' });
    };
    const source = await TestCluster.start({ partitions: 1, aggregates });
    await write(source.client, 'ida', 1);
    await worker(source.client, undefined, { aggregates: ['log'] }).finish(1);
    await write(source.client, 'ida', 20);
    const target = await TestCluster.start({ partitions: 1, aggregates });
    await target.restore(await source.backUp());
    await write(target.client, 'ida', 10);
    // Both streams become due with one write, so the round that truncates the second has passed the first.
    const lines = (count: number) => Array.from({ length: count }, () => tagged('line'));
    await target.client.append('ida', lines(15), { aggregate: 'unread' });
    const appends = [
      { aggregate: 'log', events: lines(1) },
      { aggregate: 'unread', events: lines(5) },
    ];
    await target.client.write('ida', { appends });
    await waitUntil(
      async () => (await collect(target.client.read('ida', { aggregate: 'unread' }))).length === 5,
      'a round of retention',
    );
    expect(await worker(target.client, undefined, { aggregates: ['log'] }).finish(31)).toHaveLength(31);
  });

  it('with --until needs an option, repeats no event, and gets the new events that take the revisions of lost ones', async () => {
    const source = await TestCluster.start({ partitions: 2 });
    for (const customerId of ['ida', 'jon']) await source.client.append(customerId, tagged('kept'));
    const until = new Date();
    await waitUntil(() => Date.now() > until.getTime());
    await source.client.append('ida', [tagged('lost'), tagged('lost')]);
    await worker(source.client, remembering).finish(4);
    const target = await TestCluster.start({ partitions: 3 });
    const words = [await source.backUp(), '--until', until.toISOString()] as const;
    const { exitCode, stderr } = await target.run(['restore', ...words]);
    expect([exitCode, stderr]).toEqual([2, expect.stringMatching(/turn back.*\(mail\)/s)]);
    expect(await target.client.get('ida')).toMatchObject({ status: 'not_found' });
    await target.restore(...words, '--accept-consumer-gaps');
    for (const customerId of ['ida', 'jon']) await target.client.append(customerId, tagged('new'));
    expect(await worker(target.client).finish(2)).toEqual(['ida new', 'jon new kept']);
    expect(await inventory(target.client)).toMatchObject({ states: 1, timers: 1 });
  });
});
