import { expect, it, onTestFinished } from 'vitest';
import { type ConsumeOptions, connect, connectAdmin, type EventHandler } from '../../../src/client/index.js';
import { runAt, startRealNode } from '../../support/real-node.js';

const TAGGED = { type: 'tagged', data: { tag: 'vip' } };

async function start() {
  const node = await startRealNode({ partitions: 2 });
  const client = connect({ address: node.address });
  onTestFinished(() => client.close().then(() => node.stop()));
  const adminAt = () => connectAdmin({ address: node.controlAddress });
  return {
    client,
    consume: (options: ConsumeOptions, handler: EventHandler) =>
      client.consume('desk', { from: 'beginning', onError: () => undefined, ...options }, handler),
    desk: async () => (await client.consumers.list())[0],
    command: (...words: string[]) => runAt(node, words, { adminAt }),
    metrics: async () => (await fetch(`http://${node.metricsAddress}/metrics`)).text(),
  };
}

it.each([
  ['a foreign object', { id: 7, state: 'open' }, /no member 'id'/],
  ['a state that is no JSON', { state: { total: 1n } }, /state/],
  ['a state that is too large', { state: 'x'.repeat(2_000_000) }, /bytes/],
  [
    'an event that the model refuses',
    { append: [{ customerId: 'ana', events: { type: 'tagged', data: 5 } }] },
    /not valid/,
  ],
])(
  'a handler that returns %s is not called again until an operator says so',
  async (_what, result, reason) => {
    const { client, consume, desk, command } = await start();
    const calls: string[] = [];
    let isRepaired = false;
    consume({ retryMs: 1, retryMsMax: 1 }, ({ customerId, revision }) => {
      calls.push(`${customerId} ${revision}`);
      return isRepaired || customerId !== 'ana' ? undefined : (result as never);
    });
    await client.append('ana', [TAGGED, TAGGED]);
    await expect.poll(desk).toMatchObject({
      events: [{ attempts: 1, isParked: false, retryAt: undefined, message: expect.stringMatching(reason) }],
    });
    await client.append('bob', TAGGED);
    await expect.poll(() => calls).toEqual(['ana 0', 'bob 0']);
    expect((await command('consumers')).stdout).toMatch(
      /only by retry +the handler has run, but its result cannot be stored/,
    );
    isRepaired = true;
    await client.consumers.retry('desk');
    await expect.poll(() => calls).toEqual(['ana 0', 'bob 0', 'ana 0', 'ana 1']);
  },
);

it("a result that cannot be stored is parked at once under 'park', and status warns of it", async () => {
  const { client, consume, desk, command } = await start();
  let calls = 0;
  consume({ onFailure: 'park', retryMs: 1 }, () =>
    calls++ === 0 ? ({ id: 7, state: 'open' } as never) : undefined,
  );
  await client.append('ana', [TAGGED, TAGGED]);
  await expect.poll(desk).toMatchObject({ appendsBehind: 0, events: [{ attempts: 1, isParked: true }] });
  await expect.poll(() => calls).toBe(2);
  const { exitCode, stdout } = await command('status');
  expect(stdout).toContain('the consumer desk has 1 parked event');
  expect(exitCode).toBe(0);
});

it('status and metrics show a consumer that is blocked, and one that is behind without a process', async () => {
  const { client, consume, desk, command, metrics } = await start();
  const findings = async () => JSON.parse((await command('status', '--json')).stdout).findings;
  const consumer = consume({ retryMs: 60_000 }, () => Promise.reject(new Error('the desk is closed')));
  await client.append('ana', TAGGED);
  await expect.poll(desk).toMatchObject({ waiting: 1 });
  expect(await findings()).toContainEqual(
    expect.objectContaining({ kind: 'consumer_blocked', severity: 'problem' }),
  );
  expect(await command('status')).toMatchObject({ exitCode: 7 });
  expect(await metrics()).toContain('ringfold_consumer_waiting_events{consumer="desk"} 1');
  await consumer.close();
  await client.consumers.skip('desk');
  await client.append('bob', TAGGED);
  await expect.poll(findings).toContainEqual({
    kind: 'consumer_lagging',
    severity: 'warning',
    message: expect.stringContaining('No process runs'),
  });
  expect(await metrics()).toMatch(/ringfold_consumer_lag_seconds\{consumer="desk"\} [\d.]*[1-9]/);
});

it('forget takes several names, and deletes none if one is unknown or needs --yes', async () => {
  const { client, command } = await start();
  const names = async () => (await client.consumers.list()).map(({ name }) => name);
  for (const name of ['one', 'three', 'two']) {
    let isHandled = false;
    const options = { from: 'beginning', eventTypes: ['tagged'] } as const;
    const consumer = client.consume(name, options, () => {
      isHandled = true;
      return name === 'three' ? { state: 1 } : undefined;
    });
    if (name === 'one') await client.append('ana', TAGGED);
    await expect.poll(() => isHandled).toBe(true);
    await consumer.close();
  }
  await expect.poll(() => client.consumers.list()).toMatchObject([0, 0, 0].map((behindMs) => ({ behindMs })));
  expect((await command('consumers', 'forget', 'one', 'tow')).stderr).toContain('tow');
  expect((await command('consumers', 'forget', 'one', 'three')).stderr).toContain('--yes');
  expect(await names()).toEqual(['one', 'three', 'two']);
  expect(await command('consumers', 'forget', 'one', 'two', 'one')).toMatchObject({ exitCode: 0 });
  expect(await names()).toEqual(['three']);
});

it('forget says what it drops, and needs --yes only if there is something', async () => {
  const { client, consume, desk, command } = await start();
  const consumer = consume({ retryMs: 60_000 }, ({ customerId }) => {
    if (customerId === 'cem') throw new Error('no');
    return { state: 1, later: [{ name: 'remind', afterMs: 3_600_000 }] };
  });
  for (const customerId of ['ana', 'bob', 'cem']) await client.append(customerId, TAGGED);
  await expect
    .poll(() => client.consumers.inventory('desk'))
    .toMatchObject({ kept: { timers: 2, failures: 1 } });
  await consumer.close();
  const refusal = await command('consumers', 'forget', 'desk');
  expect(refusal.stderr.replaceAll(/\s+/g, ' ')).toContain('drops 2 states, 2 timers and 1 failed event');
  expect(refusal.exitCode).toBe(2);
  expect(await desk()).toMatchObject({ waiting: 1 });
  expect(await command('consumers', 'forget', 'desk', '--yes')).toMatchObject({ exitCode: 0 });
  expect(await desk()).toBeUndefined();

  const idle = consume({ eventTypes: ['registered'] }, () => undefined);
  await expect.poll(desk).toMatchObject({ processes: 1 });
  await idle.close();
  expect(await command('consumers', 'forget', 'desk')).toMatchObject({ exitCode: 0 });
});

it('a deployment that drops a type holds its events until `consumers narrow`', async () => {
  const { client, consume, desk, command } = await start();
  const handled: string[] = [];
  const note: EventHandler = ({ type }) => void handled.push(type);
  const old = consume({ eventTypes: ['tagged', 'untagged'] }, note);
  await client.append('ana', TAGGED);
  await expect.poll(() => handled).toEqual(['tagged']);
  await using _new = consume({ eventTypes: ['tagged'] }, note);
  await expect.poll(desk).toMatchObject({ processes: 2 });
  expect(await command('consumers', 'narrow', 'desk')).toMatchObject({ exitCode: 3 });
  await old.close();
  await client.append('ana', [{ ...TAGGED, type: 'untagged' }, TAGGED]);
  await expect.poll(desk).toMatchObject({ unserved: ['untagged events of customer'], appendsBehind: 1 });
  for (const words of [['status'], ['consumers']]) {
    const { stdout, stderr } = await command(...words);
    expect((stdout + stderr).replaceAll(/\s+/g, ' ')).toMatch(/untagged events.*consumers narrow desk/);
  }
  expect(handled).toEqual(['tagged']);
  const { stdout } = await command('consumers', 'narrow', 'desk', '--json');
  expect(JSON.parse(stdout)).toEqual({ skipped: ['untagged events of customer'] });
  await expect.poll(() => handled).toEqual(['tagged', 'tagged']);
  expect(await desk()).not.toHaveProperty('unserved');
});
