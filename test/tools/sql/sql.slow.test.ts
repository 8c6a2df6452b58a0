/** The tables and the output of `ringfold sql`. */

import { readdir, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import type { CustomerState } from '../../../src/client/index.js';
import { TRACKING_SOURCE } from '../../../src/core/shop/write-keys.js';
import { splitSqlStatements } from '../../../src/tools/sql/parse-sql.js';
import { TABLE_NAMES } from '../../../src/tools/sql/tables.js';
import { type GuardedNode, startGuardedNode } from '../../support/guarded-node.js';
import { temporaryDirectory } from '../../support/temporary-directory.js';
import { WAIT_MS_MAX } from '../../support/wait-until.js';
import { orderEvent, sqlAt, startSqlNode } from '../sql.js';

const item = (sku: string, quantity: number, amountMinor: number) => ({
  sku,
  quantity,
  price: { amountMinor, currency: 'EUR' },
});

describe('the tables', () => {
  it('count corrections, cancellations and refunds as the state does', async () => {
    const { client, rows, command } = await startSqlNode();
    const occurredAt = '2026-01-31T23:30:00.000Z';
    await client.append('ana', [
      orderEvent('order-placed', 'a', 3000, { occurredAt, items: [item('OLD', 1, 3000)] }),
      orderEvent('order-corrected', 'a', -500),
      {
        type: 'order-itemized',
        data: { orderId: 'a', items: [item('TEA', 0.25, 790), item('NUT', 3, 0.4)] },
      },
      orderEvent('order-placed', 'b', 1000, { occurredAt, currency: 'JPY' }),
      orderEvent('order-cancelled', 'b', 1000, { occurredAt, currency: 'JPY' }),
      orderEvent('order-cancelled', 'unknown', 1234, { occurredAt, currency: 'KWD' }),
      orderEvent('payment-received', 'a', 3000),
      orderEvent('payment-corrected', 'a', -500),
      orderEvent('payment-refunded', 'a', 700),
      orderEvent('refund-corrected', 'a', -100),
    ]);
    const orders = 'select order_id, placed_at, cancelled_at, item_count, total, cancelled, cancelled_minor';
    expect(await rows(`${orders} from orders order by 1`)).toEqual([
      ['a', occurredAt, null, 2, 25, 0, 0],
      ['b', occurredAt, occurredAt, 1, 1000, 1000, 1000],
      ['unknown', null, occurredAt, 0, 0, 1.234, 1234],
    ]);
    for (const column of ['net', 'net_minor'])
      expect((await command([`select sum(${column}) from orders`])).exitCode).toBe(2);
    expect(await rows('select line, sku, quantity, price, amount from order_items order by 1')).toEqual([
      [1, 'TEA', 0.25, 7.9, 1.975],
      [2, 'NUT', 3, 0.004, 0.012],
    ]);
    expect((await rows('select amount from payments order by 1')).flat()).toEqual([-7, -5, 1, 30]);
    expect(
      await rows('select paid, refunded, net_sales, net_sales_minor from orders order by order_id'),
    ).toEqual([
      [25, 6, 19, 1900],
      [0, 0, 0, 0],
      [0, 0, -1.234, -1234],
    ]);
  });

  it('have an order of linked customers once, and the consents of the person', async () => {
    const { client, rows } = await startSqlNode();
    const consent = (type: string, occurredAt: string) => ({ type, occurredAt, data: { purpose: 'mail' } });
    await client.append('ana', [
      consent('consent-given', '2025-01-01'),
      orderEvent('order-placed', '#1001', 5000),
      orderEvent('order-cancelled', '#1001', 5000),
      orderEvent('payment-received', '#1001', 5000),
    ]);
    await client.append('guest', [
      consent('consent-withdrawn', '2025-02-01'),
      orderEvent('order-placed', '1001', 5000),
      orderEvent('payment-received', '1001', 5000),
      orderEvent('order-placed', '1002', 700),
    ]);
    const sums =
      'select count(*), sum(total), sum(total - cancelled), (select sum(amount) from payments) from orders';
    const customers = 'select customer_id, person_id, consents from customers order by 1';
    expect(await rows(sums)).toEqual([[3, 107, 57, 100]]);
    expect(await rows(customers)).toEqual([
      ['ana', 'ana', ['mail']],
      ['guest', 'guest', []],
    ]);
    await client.link('guest', 'ana');
    expect(await rows(sums)).toEqual([[2, 57, 7, 50]]);
    expect((await client.person<CustomerState>('ana'))!.state!.spend.EUR).toMatchObject({
      placedMinor: 5700,
    });
    expect(await rows(customers)).toEqual([
      ['ana', 'ana', []],
      ['guest', 'ana', []],
    ]);
  });

  it("agree with the person and a segment on a refund that needs a linked customer's prices", async () => {
    const { client, rows } = await startSqlNode();
    await client.append('ana', orderEvent('order-placed', 'a', 5000, { items: [item('TEA', 2, 2000)] }));
    const metadata = {
      source: TRACKING_SOURCE,
      reported: { id: 'refund', by: 'tracking', open: { products: [{ skus: ['TEA'], quantity: 1 }] } },
    };
    await client.append('guest', { ...orderEvent('payment-refunded', 'a', 0), metadata });
    await client.link('ana', 'guest');
    expect(await rows('select refunded, net_sales from orders')).toEqual([[20, 30]]);
    expect(await rows('select sum(amount) from payments')).toEqual([[-20]]);
    expect((await client.person<CustomerState>('ana'))!.state!.spend.EUR!.refundedMinor).toBe(2000);
    expect(await client.persons.explain('ana', 'spend.EUR.refundedMinor')).toMatchObject({
      value: 2000,
      events: [{ customerId: 'guest', data: { amount: { amountMinor: 0 } } }],
    });
    expect(await client.segments.preview({ netSales: 'EUR', eq: 3000 })).toMatchObject({ matching: 1 });
  });

  it('have the items that a linked customer reports for an order', async () => {
    const { client, rows } = await startSqlNode();
    await client.append('ana', [
      { type: 'registered', data: {} },
      orderEvent('order-placed', 'a', 100, { items: [item('OLD', 1, 100)] }),
    ]);
    await client.append('guest', {
      type: 'order-itemized',
      data: { orderId: 'a', items: [item('TEA', 1, 100)] },
    });
    await client.link('ana', 'guest');
    expect(await rows('select customer_id, sku from order_items')).toEqual([['ana', 'TEA']]);
  });
});

describe('with accounts', () => {
  let guarded: GuardedNode;
  let sql: ReturnType<typeof sqlAt>;
  const as = async (name: string, rights: Parameters<GuardedNode['grant']>[1]) =>
    sqlAt(guarded.node.address, await guarded.grant(name, rights));

  beforeAll(async () => {
    guarded = await startGuardedNode();
    sql = sqlAt(guarded.node.address, guarded.rootToken);
    const { root } = guarded;
    await root.append('ana', [
      { type: 'registered', data: { name: 'Ana' } },
      orderEvent('order-placed', 'a', 100),
    ]);
    await root.append('bo', orderEvent('order-placed', 'a', 100));
    await root.append('bo', { type: 'page-viewed', data: { url: '/tea' } }, { aggregate: 'activity' });
    await root.link('ana', 'bo');
  });
  afterAll(() => guarded.stop());

  it('a masked reader of customers sees persons, but no masked field and no other aggregate', async () => {
    const { rows } = await as('analyst', { read: ['customer'], masked: true });
    expect(await rows('select name, person_id from customers')).toEqual(Array(2).fill([null, 'ana']));
    expect(await rows('select sum(total) from orders')).toEqual([[1]]);
    const everything = 'select aggregate, data from events union all select aggregate, state from states';
    expect(JSON.stringify(await sql.rows(everything))).toMatch(/(?=.*Ana)(?=.*activity)/);
    expect(JSON.stringify(await rows(everything))).not.toMatch(/Ana|activity/);
  });

  it('a table that needs another right is refused, not empty', async () => {
    const { command, rows } = await as('tracker', { read: ['activity'] });
    expect(await rows('select customer_id, aggregate from states')).toEqual([['bo', 'activity']]);
    const refused = await command(['from orders']);
    expect(refused).toMatchObject({ exitCode: 10, stdout: '' });
    expect(refused.stderr).toContain('ringfold access grant tracker --read customer');
    expect((await (await as('nobody', {})).command(['from events'])).exitCode).toBe(10);
  });

  it('loads tables whose names are computed or joined', async () => {
    expect(await sql.rows("select count(*) from query_table('ord' || 'ers')")).toEqual([[1]]);
    expect(await sql.rows('select count(*) from "ORDERS" join Customers using (customer_id)')).toEqual([[1]]);
    expect(
      await sql.rows('pivot orders on currency using sum(total - cancelled) group by person_id'),
    ).toEqual([['ana', 1]]);
  });

  const VALUES = `select 9007199254740993 as big, -12345678901234567890.10 as exact, '=1+1' as "@name", null as nothing,
    timestamptz '2026-01-01 00:30:00.000001+01' as "at", [{a: 1.50}] as list, '{"a":\n1}'::json as json`;

  it('prints every digit, times in UTC, and no formula', async () => {
    const time = '2025-12-31T23:30:00.000001Z';
    expect((await sql.command([VALUES, '--json'])).stdout).toBe(
      '{"big":9007199254740993,"exact":-12345678901234567890.1,"@name":"=1+1","nothing":null,' +
        `"at":"${time}","list":[{"a":1.5}],"json":{"a": 1}}\n`,
    );
    expect((await sql.command([VALUES, '--csv'])).stdout).toBe(
      `big,exact,"'@name",nothing,at,list,json\n` +
        `9007199254740993,-12345678901234567890.1,"'=1+1",,${time},"[{""a"":1.5}]","{""a"":\n1}"\n`,
    );
    const table = await sql.command(["from (values (1.5, chr(27) || 'x'), (20, null)) t(amount, text)"]);
    expect(table.stdout).toBe('amount  text\n  1.50  \\u001bx\n 20.00  NULL\n');
  });

  it.each([
    ["select (1, 2), [(1.50, ('a', null))]", [[[1, 2], [[1.5, ['a', null]]]]]],
    ["/* a /* b; */ it's; */ select 1; -- c\rselect $é$;$é$ /* /* */ ; */", [[1], [';']]],
    [
      "set TimeZone = 'Europe/Berlin'; select timestamptz '2026-01-01 00:00Z', [timestamptz '2026-07-01 00:00Z']",
      [['2026-01-01T01:00:00.000+01:00', ['2026-07-01T02:00:00.000+02:00']]],
    ],
    [
      "set TimeZone = 'America/St_Johns'; select t::timestamptz_ns, t::variant, union_value(a := t) from (select timestamptz '2026-01-01 12:00Z' as t)",
      [Array(3).fill('2026-01-01T08:30:00.000-03:30')],
    ],
  ])('answers %s', async (query, rows) => {
    expect(await sql.rows(query)).toEqual(rows);
  });

  it('prints values of all types', async () => {
    expect(await sql.rows('from test_all_types()')).toHaveLength(3);
    expect(await sql.rows(`select '[1, "a", {"b": [null, [2], {}]}]'::json::variant`)).toEqual([
      [[1, 'a', { b: [null, [2], {}] }]],
    ]);
  });

  it.each(['explain', 'explain analyze'])('prints the plan of %s in lines', async (words) => {
    const { stdout } = await sql.command([`${words} select 1`]);
    expect(stdout).toMatch(/│\n/);
    expect(stdout).not.toContain('\\u000a');
  });

  it('writes Parquet with exact sums, and keeps the old file if the query fails', async () => {
    const directory = await temporaryDirectory();
    const file = join(directory, "it's.parquet");
    const query =
      'select sum(total_minor) + 9007199254740993 as sum, sum(total - cancelled) as net from orders; -- all';
    expect(await sql.rows(query, '--output', file)).toEqual([[file, 1]]);
    expect((await sql.command(["select error('no')", '--output', file])).exitCode).toBe(2);
    const read = await sql.command([`from '${file.replace("'", "''")}'`, '--csv']);
    expect(read.stdout).toBe('sum,net\n9007199254741093,1\n');
    expect(await readdir(directory)).toEqual(["it's.parquet"]);
    expect((await stat(file)).mode & 0o777).toBe(0o600);
  });

  it('reads a script from standard input, and has a prompt on a terminal that survives an error', async () => {
    const stdin =
      "select nam from customers;\ncreate temp table t as\nselect ';' as x;\nfrom t, orders select x;\n";
    const prompt = await sql.command(['--csv'], { stdin, columns: 80 });
    expect(prompt).toMatchObject({ exitCode: 0, stdout: 'x\n";"\n' });
    expect(prompt.stderr).toContain('"nam" not found');
    expect((await sql.command(['--csv'], { stdin: 'select 1 as a; select 2 as b' })).stdout).toBe(
      'a\n1\nb\n2\n',
    );
  });

  it('describes its tables without a node', async () => {
    const { stdout, connections } = await sql.command(['--tables']);
    for (const name of TABLE_NAMES) expect(stdout).toMatch(new RegExp(`^${name}: `, 'm'));
    expect(connections).toEqual([]);
  });

  it.each([
    [['selec 1'], 'syntax error at or near "selec"'],
    [['from ordrs'], 'Did you mean "orders"?'],
    [['select totl from orders'], '"total"'],
    [[' ; -- nothing'], 'the query is empty'],
    [['from orders', '--output', 'x.csv'], 'must end in .parquet'],
    [['from orders', '--output', '/no/such/x.parquet'], 'there is no such directory'],
  ])('refuses %j before it asks the node', async (words, message) => {
    // The token is wrong, so a request would end with another error.
    const result = await sqlAt(guarded.node.address, 'rf_wrong').command(words);
    expect(result).toMatchObject({ exitCode: 2, stdout: '' });
    expect(result.stderr).toContain(message);
  });

  it('fails if a query fails after its first rows', async () => {
    const query = "select if(i = 900_000, error('late'), i) from range(1_000_000) t(i)";
    const { exitCode, stderr } = await sql.command([query, '--csv']);
    expect([exitCode, stderr]).toEqual([2, expect.stringContaining('late')]);
  });

  it('refuses a query that is larger than memory, and spills nothing', async () => {
    const directory = await temporaryDirectory();
    const before = process.cwd();
    process.chdir(directory);
    onTestFinished(() => process.chdir(before));
    const query = "set memory_limit = '40MB'; select count(distinct md5(i::text)) from range(3_000_000) t(i)";
    const { exitCode, stderr } = await sql.command([query]);
    expect([exitCode, stderr]).toEqual([2, expect.stringMatching(/needs more memory.*\n.*--mirror/)]);
    expect(await readdir(directory)).toEqual([]);
  });

  it('installs no extension', async () => {
    const settings = "select value from duckdb_settings() where name like 'auto%_known_extensions'";
    expect(await sql.rows(settings)).toEqual([['false'], ['false']]);
    const { stderr } = await sql.command([`install nothing from '${await temporaryDirectory()}'`]);
    expect(stderr).toContain('installs and loads no extensions');
  });
});

it('applies a memory limit at the start of a query to the load', async () => {
  const { client, command, rows } = await startSqlNode();
  const events = { type: 'note-added', data: { text: 'text '.repeat(200) } };
  const items = Array.from({ length: 10_000 }, (_, at) => ({ customerId: `c${at}`, events }));
  const outcomes = await client.appendMany(items, { deadlineMs: WAIT_MS_MAX });
  expect(outcomes.find(({ ok }) => !ok)).toBeUndefined();
  const count = 'select count(*) from events';
  for (const limit of [
    "set memory_limit = '8MB'",
    "SET threads = 1; /* small */ PRAGMA max_memory = '8MB'",
  ]) {
    const { exitCode, stderr } = await command([`${limit}; ${count}`]);
    expect([exitCode, stderr]).toEqual([
      2,
      expect.stringMatching(/load.* needs more memory.*\n.*memory_limit/),
    ]);
  }
  // Other settings may read the tables, so they must not run before the load.
  const query = `set memory_limit = '1GB'; set variable n = (${count}); select getvariable('n')`;
  expect(await rows(query)).toEqual([[10_000]]);
});

it.each([
  ['select \';\' ; select "a;b" -- c;\n', ["select ';' ", 'select "a;b" -- c;\n'], false],
  ["select $x$;$x$, e'\\';' /* ; */;;", ["select $x$;$x$, e'\\';' /* ; */"], true],
  ["select 'it''s;", ["select 'it''s;"], false],
])('splits %j into statements', (text, statements, isTerminated) => {
  expect(splitSqlStatements(text)).toEqual({ statements, isTerminated });
});
