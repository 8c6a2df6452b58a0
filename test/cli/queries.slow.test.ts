import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { connect, customer, defineIndex, defineProjection } from '../../src/client/index.js';
import type { RunningNode } from '../../src/embedded.js';
import { runAt, startRealNode } from '../support/real-node.js';

const byPoints = defineIndex({
  name: 'points',
  version: 1,
  of: customer,
  keys: ({ points, tags }) => (tags.length > 0 ? [points, ['tags', tags.length]] : []),
});
const revenueByDay = defineProjection({
  name: 'revenue-by-day',
  version: 1,
  initial: 0,
  from: { aggregate: customer, events: ['payment-received'] },
  key: ({ occurredAtMs }) => new Date(occurredAtMs).toISOString().slice(0, 10),
  add: (total, { data }) => total + data.amount.amountMinor,
  merge: (a, b) => a + b,
});

let node: RunningNode;
beforeAll(async () => {
  node = await startRealNode({ partitions: 4, aggregates: [byPoints, revenueByDay] });
  await using client = connect(node.address);
  const paid = (day: string, amountMinor: number) => ({
    type: 'payment-received',
    data: { amount: { amountMinor, currency: 'EUR' } },
    occurredAt: `2026-${day}`,
  });
  await client.append('ana', [
    { type: 'registered', data: { email: 'ana@example.com', name: 'Ana "A", Lyon' } },
    { type: 'tagged', data: { tag: 'vip' } },
    { type: 'loyalty-points-earned', data: { points: 50 } },
    paid('11-30', 100),
    paid('12-01', 250),
  ]);
  await client.append('ben', [{ type: 'registered', data: { email: 'ben@example.com' } }, paid('12-01', 50)]);
});
afterAll(() => node.stop());

const ringfold = (...words: string[]) => runAt(node, words);

describe('ringfold find', () => {
  it('finds customers by an index', async () => {
    expect(await ringfold('find', 'email', 'Ana@example.com')).toMatchObject({
      exitCode: 0,
      stdout: 'customer  key\nana       ana@example.com\n',
    });
    expect((await ringfold('find', 'email', '--prefix', 'b', '--json')).stdout).toBe(
      '{"customerId":"ben","key":"ben@example.com"}\n',
    );
    expect((await ringfold('find', 'email', '--descending', '--limit', '1', '--csv')).stdout).toBe(
      'customer,key\nben,ben@example.com\n',
    );
  });

  it('finds keys that are numbers, or lists', async () => {
    expect((await ringfold('find', 'points', '50', '--csv')).stdout).toBe('customer,key\nana,50\n');
    expect((await ringfold('find', 'points', '--from', '7', '--to', '50')).exitCode).toBe(3);
    expect((await ringfold('find', 'points', '["tags",1]', '--csv')).stdout).toBe(
      'customer,key\nana,"[""tags"",1]"\n',
    );
  });

  it('shows states, cut to the window', async () => {
    const json = JSON.parse((await ringfold('find', 'tag', 'vip', '--states', '--json')).stdout);
    expect(json).toMatchObject({ customerId: 'ana', key: 'vip', status: 'found', revision: 4 });
    expect(json.state.points).toBe(50);
    const { stdout } = await runAt(node, ['find', 'tag', 'vip', '--states', '--no-color'], { columns: 60 });
    expect(stdout.split('\n').map(({ length }) => length)).toEqual([20, 60, 0]);
  });

  it.each(['--prefix', '--from', '--to'])('takes a key or %s, not both', async (option) => {
    expect(await ringfold('find', 'email', 'ana@example.com', option, 'z')).toMatchObject({
      exitCode: 2,
      stdout: '',
      stderr: expect.stringContaining('give a key or a range'),
    });
  });

  it('says when there is nobody, or no such index', async () => {
    expect(await ringfold('find', 'email', 'eve@example.com')).toMatchObject({
      exitCode: 3,
      stdout: '',
      stderr: 'no customer was found\n',
    });
    expect(await ringfold('find', 'emails', 'x')).toMatchObject({
      exitCode: 2,
      stderr: expect.stringContaining("Did you mean 'email'?"),
    });
  });
});

it('ringfold customers lists them', async () => {
  const { stdout } = await ringfold('customers', '--csv');
  expect(stdout.trim().split('\n').sort()).toEqual(['ana', 'ben', 'customer']);
  const first = await ringfold('customers', '--limit', '1', '--json');
  expect(first.stdout).toMatch(/^{"customerId":"\w+"}\n$/);
  const [, more] = /^to continue, add (--page-token=\S+)\n$/.exec(first.stderr)!;
  const second = await ringfold('customers', '--json', more!);
  expect(second).toMatchObject({ exitCode: 0, stderr: '' });
  expect([first.stdout, second.stdout].sort()).toEqual(['{"customerId":"ana"}\n', '{"customerId":"ben"}\n']);
});

it('ringfold projection shows totals', async () => {
  expect((await ringfold('projection', 'revenue-by-day')).stdout).toBe(
    'key         total\n2026-11-30  100\n2026-12-01  300\n',
  );
  expect((await ringfold('projection', 'revenue-by-day', '--from', '2026-12-01', '--json')).stdout).toBe(
    '{"key":"2026-12-01","value":300}\n',
  );
  expect((await ringfold('projection', 'revenue-by-day', '2026-11-30', '--csv')).stdout).toBe(
    'key,total\n2026-11-30,100\n',
  );
  expect(await ringfold('projection', 'revenue-by-day', '2027-01-01')).toMatchObject({ exitCode: 3 });
  expect(await ringfold('projection', 'revenue', '--csv', '--json')).toMatchObject({ exitCode: 2 });
});
