/** `ringfold sql --mirror`: the file follows the cluster, and loses what the cluster erases. */
import { cp, open, readdir, readFile, rm, stat, symlink, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { z } from 'zod';
import {
  type Client,
  type CustomerState,
  connect,
  connectAdmin,
  defineAggregate,
  type SubscribeOptions,
} from '../../../src/client/index.js';
import { Prng } from '../../../src/lib/numbers/prng.js';
import { TABLE_NAMES } from '../../../src/tools/sql/tables.js';
import { collect } from '../../support/collect.js';
import { run } from '../../support/command-line.js';
import { startGuardedNode } from '../../support/guarded-node.js';
import { temporaryDirectory } from '../../support/temporary-directory.js';
import { waitUntil } from '../../support/wait-until.js';
import { filesWith, orderEvent, sqlAt, startSqlNode } from '../sql.js';

async function newMirror() {
  const directory = await temporaryDirectory();
  const file = join(directory, 'shop.duckdb');
  return { directory, file, mirror: ['--mirror', file] };
}

const note = (text: string) => ({ type: 'note-added', data: { text } });
const registered = (name: string) => ({ type: 'registered', data: { name } });
const IDS = 'select customer_id from customers order by 1';

function meter(options: { mask?: string[]; retain?: { maxCount: number }; fails?: boolean } = {}) {
  const { mask, retain, fails } = options;
  const fold = (_: { last: string }, { data }: { data: { text: string } }) => {
    if (fails && data.text === 'bad') throw new Error('cannot fold');
    return { last: data.text };
  };
  return defineAggregate({
    type: 'meter',
    stateVersion: 1,
    initial: { last: '' },
    ...(retain && { retain }),
    ...(mask && { mask }),
    events: {
      read: { schema: z.strictObject({ text: z.string() }), ...(mask?.length === 0 && { mask }), fold },
    },
  });
}
const read = (client: Client, ...texts: string[]) =>
  client.append(
    'ana',
    texts.map((text) => ({ type: 'read', data: { text } })),
    { aggregate: 'meter' },
  );

it("equals a new load, and its sums equal the persons' states, through random changes", async () => {
  const { client, rows } = await startSqlNode();
  const { mirror } = await newMirror();
  const random = Prng.seeded(48);
  const ids = ['a', 'b', 'c', 'd', 'e', 'f'];
  const types = ['order-placed', 'order-placed', 'order-corrected', 'order-cancelled', 'payment-received'];
  const sale = () =>
    orderEvent(
      random.pick([...types, 'payment-corrected', 'payment-refunded', 'refund-corrected']),
      random.pick(['1', '#1', '2', '3']),
      random.pick([100, 250]),
      {
        currency: random.pick(['EUR', 'EUR', 'JPY']),
        occurredAt: random.pick(['2026-01-01', '2026-01-02', '2026-02-01']),
      },
    );
  const all = TABLE_NAMES.map((name) => `from ${name} order by all`).join(';');
  const sums = `
    select person_id, currency, sum(placed), sum(cancelled), sum(paid), sum(refunded) from (
      select person_id, currency, total_minor as placed, cancelled_minor as cancelled, 0 as paid, 0 as refunded
      from orders
      union all select person_id, currency, 0, 0, if(type like '%refund%', 0, amount_minor),
        if(type like '%refund%', -amount_minor, 0) from payments
    ) group by all order by all`;
  let linkedRounds = 0;
  for (let round = 0; round < 5; round++) {
    for (const id of ids)
      if (round === 0 || random.pick([true, false])) await client.append(id, [sale(), sale(), sale()]);
    for (let step = 0; step < 2; step++) {
      const [one, other] = [random.pick(ids), random.pick(ids)];
      if (one !== other && (await client.person(one)) && (await client.person(other)))
        await client.link(one, other);
    }
    const [link] = (await client.person(random.pick(ids)))?.links ?? [];
    if (round > 0 && link !== undefined) await client.unlink(...link.customerIds);
    if (round === 3) await client.remove(random.pick(ids));

    const expected = new Map<string, unknown[]>();
    for (const id of ids) {
      const person = await client.person<CustomerState>(id);
      if ((person?.customers.length ?? 0) > 1) linkedRounds++;
      for (const [currency, spend] of Object.entries(person?.state?.spend ?? {}))
        expected.set(`${person!.id} ${currency}`, [person!.id, currency, ...Object.values(spend)]);
    }
    const fresh = await rows(all);
    expect(await rows(`${all}; ${sums}`, ...mirror)).toEqual([
      ...fresh,
      ...[...expected.keys()].sort().map((key) => expected.get(key)),
    ]);
  }
  expect(linkedRounds).toBeGreaterThan(10);
});

it('reads only new events, and cannot be changed by a query', async () => {
  const { client, node, rows, command } = await startSqlNode();
  const { mirror, file } = await newMirror();
  await client.append('ana', [note('one'), note('two'), note('three')]);
  await rows(IDS, ...mirror);
  await client.append('bo', note('four'));
  const sentEvents = async () => {
    const metrics = await (await fetch(`http://${node.metricsAddress}/metrics`)).text();
    return Number(/^ringfold_subscri\w*events\w* (\d+)/m.exec(metrics)![1]);
  };
  const before = await sentEvents();
  expect(await rows('select count(*) from events', ...mirror)).toEqual([[4]]);
  expect(await sentEvents()).toBe(before + 1);
  expect((await command(['delete from events', ...mirror])).stderr).toContain('read-only');
  expect((await stat(file)).mode & 0o777).toBe(0o600);
});

it('loses the bytes of removed, redacted and truncated events, also behind a symbolic link', async () => {
  const { client, rows } = await startSqlNode({ aggregates: [meter({ retain: { maxCount: 2 } })] });
  const { directory, file } = await newMirror();
  await client.append('Qzremoved', [registered('Qzname'), orderEvent('order-placed', 'Qzorder', 1)]);
  await client.append('ana', [registered('Ana'), note('Qznote')]);
  await client.link('Qzremoved', 'ana');
  await read(client, 'Qzreading');
  await rows('select 1', '--mirror', file);
  const link = join(await temporaryDirectory(), 'link.duckdb');
  await symlink(file, link);
  const erases = async (texts: string[], erase: () => Promise<unknown>) => {
    for (const text of texts) expect(await filesWith(directory, text), text).toEqual(['shop.duckdb']);
    await erase();
    await rows('select 1', '--mirror', link);
    for (const text of texts) expect(await filesWith(directory, text), text).toEqual([]);
  };
  await erases(['Qznote'], () => client.redact('ana', 1, 'text'));
  await erases(['Qzremoved', 'Qzname', 'Qzorder'], () => client.remove('Qzremoved'));
  const kept = () => collect(client.read('ana', { aggregate: 'meter' }));
  await erases(['Qzreading'], async () => {
    await read(client, ...Array(30).fill('later'));
    await waitUntil(async () => (await kept()).length < 31);
  });
  const left = `select customer_id, person_id, name, (select count(*) from events where aggregate = 'meter'),
    (select data->>'text' from events where type = 'note-added') from customers`;
  expect(await rows(left, '--mirror', file)).toEqual([
    ['ana', 'ana', 'Ana', (await kept()).length, '[redacted]'],
  ]);
  expect(await readdir(directory)).toEqual(['shop.duckdb']);
});

it('goes on past events that were truncated before it got them, without a new load', async () => {
  const { client, rows } = await startSqlNode({ aggregates: [meter({ retain: { maxCount: 2 } })] });
  const { file, mirror } = await newMirror();
  const revisions = 'select revision::INTEGER from events order by 1';
  expect(await rows(revisions, ...mirror)).toEqual([]);
  const { ino } = await stat(file);
  await read(client, ...Array(16).fill('missed'));
  await read(client, 'kept', 'kept');
  await waitUntil(async () => (await collect(client.read('ana', { aggregate: 'meter' }))).length === 2);
  expect(await rows(revisions, ...mirror)).toEqual([[16], [17]]);
  // A new load would rewrite the file.
  expect(await stat(file)).toMatchObject({ ino });
});

it('loses an order that retention drops by age, although its customer has no new event', async () => {
  const customer = defineAggregate({
    type: 'customer',
    stateVersion: 1,
    initial: {},
    retain: { maxAgeMs: 60_000 },
    events: { 'order-placed': { schema: z.looseObject({}), fold: (state) => state } },
  });
  const { client, rows } = await startSqlNode({ aggregates: [customer] });
  const { directory, mirror } = await newMirror();
  const orders = 'select order_id from orders order by 1';
  for (const id of ['Qzold', 'kept']) await client.append('ana', orderEvent('order-placed', id, 1));
  expect(await rows(orders, ...mirror)).toEqual([['Qzold'], ['kept']]);

  let aheadMs = 0;
  for (const clock of [Date, performance]) {
    const now = clock.now.bind(clock);
    const later = vi.spyOn(clock, 'now').mockImplementation(() => now() + aheadMs);
    onTestFinished(() => later.mockRestore());
  }
  // The node may not have planned its first sweep yet, so one jump of the clocks is not always enough.
  const passTime = async () => {
    aheadMs += 80_000;
    return await collect(client.read('ana'));
  };
  await expect.poll(passTime, { interval: 500 }).toHaveLength(1);
  expect(await rows(orders, ...mirror)).toEqual([['kept']]);
  expect(await filesWith(directory, 'Qzold')).toEqual([]);
});

it('has the members of segments, and erases a removed one even if the query does not name them', async () => {
  const { client, rows } = await startSqlNode();
  const { directory, mirror } = await newMirror();
  const consent = (type: string) => ({ type, data: { purpose: 'mail' } });
  for (const id of ['Qzremoved', 'ana', 'bo']) await client.append(id, consent('consent-given'));
  await client.append('guest', orderEvent('order-placed', 'a', 100));
  await client.link('ana', 'guest');
  await client.segments.define('mail', { consent: 'mail' });
  const members = 'select segment, person_id from segment_members order by all';
  expect(await rows(members)).toEqual(['Qzremoved', 'ana', 'bo'].map((id) => ['mail', id]));
  expect(
    await rows('select sum(total - cancelled) from segment_members join orders using (person_id)', ...mirror),
  ).toEqual([[1]]);
  await client.remove('Qzremoved');
  await rows('select 1', ...mirror);
  expect(await filesWith(directory, 'Qzremoved')).toEqual([]);
  await client.append('bo', consent('consent-withdrawn'));
  expect(await rows(members, ...mirror)).toEqual([['mail', 'ana']]);
});

it('follows the masks and rights of its account, and refuses another account', async () => {
  const guarded = await startGuardedNode({ aggregates: [meter({ mask: [] })] });
  onTestFinished(() => guarded.stop());
  const { directory, mirror } = await newMirror();
  await guarded.root.append('Qzid', registered('Qzname'));
  await read(guarded.root, 'Qzreading');
  const token = await guarded.grant('analyst', { read: ['customer', 'meter'] });
  const { rows, command } = sqlAt(guarded.node.address, token);
  await rows(IDS, ...mirror);

  const other = await sqlAt(guarded.node.address, guarded.rootToken).command([IDS, ...mirror]);
  expect(other).toMatchObject({ exitCode: 2, stdout: '' });
  expect(other.stderr).toContain("made with the account 'analyst', but you use the account 'root'");

  for (const [text, change, exitCode] of [
    ['Qzname', () => guarded.access.grant('analyst', { masked: true }), 0],
    ['Qzreading', () => guarded.access.revoke('analyst', { read: ['meter'] }), 0],
    ['Qzid', () => guarded.access.revoke('analyst', { read: ['customer'] }), 10],
  ] as const) {
    expect(await filesWith(directory, text), text).toEqual(['shop.duckdb']);
    await change();
    expect((await command([IDS, ...mirror])).exitCode).toBe(exitCode);
    expect(await filesWith(directory, text), text).toEqual([]);
  }
});

it('follows a new mask and a corrected fold in the model', async () => {
  const place = { ephemeral: false, dataDir: await temporaryDirectory() };
  const { directory, mirror } = await newMirror();
  const guarded = await startGuardedNode({ ...place, aggregates: [meter({ fails: true, mask: [] })] });
  await read(guarded.root, 'Qzreading', 'bad');
  const token = await guarded.grant('analyst', { read: ['meter'], masked: true });
  const failed = await sqlAt(guarded.node.address, token).command([
    'select state from states',
    '--csv',
    ...mirror,
  ]);
  expect(failed).toMatchObject({ exitCode: 0, stdout: 'state\n\n' });
  expect(failed.stderr).toContain("The fold fails for 1 stream, such as 'meter' of ana");
  await guarded.stop();
  for (const [aggregate, state, files] of [
    [meter({ mask: [] }), { last: 'bad' }, ['shop.duckdb']],
    [meter(), null, []],
    [meter({ mask: ['last'] }), {}, []],
  ] as const) {
    const { node } = await startSqlNode({ ...place, aggregates: [aggregate] });
    expect(await sqlAt(node.address, token).rows('select state from states', ...mirror)).toEqual([[state]]);
    expect(await filesWith(directory, 'Qzreading')).toEqual(files);
    await node.stop();
  }
});

it('refuses another cluster, and loads a restored one again', async () => {
  const [source, target] = [await startSqlNode(), await startSqlNode()];
  const { directory, mirror } = await newMirror();
  const backups = await temporaryDirectory();
  const command = async ({ node }: typeof source, ...words: string[]) => {
    const { exitCode, stderr } = await run([...words, '--address', node.address], { connect, connectAdmin });
    expect(exitCode, stderr).toBe(0);
  };
  await source.client.append('ana', note('kept'));
  await command(source, 'backup', backups, '--control', source.node.controlAddress);
  await source.client.append('Qzlost', note('lost'));
  expect(await source.rows(IDS, ...mirror)).toEqual([['Qzlost'], ['ana']]);

  const refused = await target.command([IDS, ...mirror]);
  expect(refused).toMatchObject({ exitCode: 2, stdout: '' });
  expect(refused.stderr).toContain(`is a mirror of cluster ${await source.client.clusterId()}, but this is`);
  expect(await filesWith(directory, 'Qzlost')).toEqual(['shop.duckdb']);

  await command(target, 'restore', backups);
  expect(await target.rows(IDS, ...mirror)).toEqual([['ana']]);
  expect(await filesWith(directory, 'Qzlost')).toEqual([]);

  await target.client.remove('ana');
  expect(await target.rows(IDS, ...mirror)).toEqual([]);
  await command(target, 'restore', backups, '--customer', 'ana');
  expect(await target.rows("select data->>'text' from events", ...mirror)).toEqual([['kept']]);
});

it('loads everything again from an older copy of the data directory', async () => {
  const [dataDir, older] = [await temporaryDirectory(), await temporaryDirectory()];
  const { mirror } = await newMirror();
  const session = async (customerId: string) => {
    const { client, node, rows } = await startSqlNode({ ephemeral: false, dataDir });
    await client.append(customerId, note('text'));
    return await rows(IDS, ...mirror).finally(() => node.stop());
  };
  await session('ana');
  await cp(dataDir, older, { recursive: true });
  expect(await session('bo')).toEqual([['ana'], ['bo']]);
  await rm(dataDir, { recursive: true });
  await cp(older, dataDir, { recursive: true });
  expect(await session('cy')).toEqual([['ana'], ['cy']]);
});

it('gives up a load that makes no progress, and writes a new file for the next', async () => {
  const { client, command, rows } = await startSqlNode();
  const { file, mirror } = await newMirror();
  await client.append('ana', note('text'));
  // A subscription does not catch up while a partition has no leader.
  const stalling: typeof connect = (options) => {
    const real = connect(options);
    const subscribe = real.subscribe.bind(real);
    return Object.assign(real, {
      subscribe: (filter: SubscribeOptions) => {
        const feed = subscribe(filter);
        const items = feed[Symbol.asyncIterator]();
        const withoutEnd = async function* () {
          for await (const item of { [Symbol.asyncIterator]: () => items })
            if (item.kind !== 'caughtUp') yield item;
        };
        return Object.assign(feed, { [Symbol.asyncIterator]: withoutEnd });
      },
    });
  };
  const stalled = await command([IDS, '--deadline', '2s', ...mirror], { connect: stalling });
  expect(stalled).toMatchObject({ exitCode: 5, stdout: '' });
  expect(stalled.stderr).toContain('the load has made no progress');

  // DuckDB writes the rows of a large transaction to the file before the commit.
  const before = await open(file);
  onTestFinished(() => before.close());
  expect(await rows(IDS, ...mirror)).toEqual([['ana']]);
  expect((await before.stat()).nlink).toBe(0);
});

it('leaves a file alone that is no mirror', async () => {
  const { rows, command } = await startSqlNode();
  const { directory, file } = await newMirror();
  const [text, own] = [join(directory, 'notes.csv'), join(directory, 'own.duckdb')];
  await writeFile(text, 'a,b\n');
  await rows(`attach '${own}'; create table own.orders as select 1`);
  for (const path of [text, own]) {
    const before = await readFile(path);
    const { exitCode, stderr } = await command([IDS, '--mirror', path]);
    expect([exitCode, stderr]).toEqual([2, expect.stringContaining('is not a mirror')]);
    expect((await readFile(path)).equals(before)).toBe(true);
  }
  expect((await command([IDS, '--mirror', join(file, 'x')])).stderr).toContain('there is no such directory');
});
