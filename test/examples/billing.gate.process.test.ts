import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { type Client, connect } from '../../src/client/index.js';
import { ROOT } from '../docs/markdown.js';
import { typeErrors } from '../docs/type-check.js';
import { waitUntil } from '../support/wait-until.js';

const MAIN = 'examples/billing/main.ts';

/** The cells of the rows that `console.table` has printed, without their numbers. */
const rowsIn = (text: string) =>
  [...text.matchAll(/^│ \d+ +│ '(.+?)' +│ (\d+) +│ (\d+) +│$/gm)].map(([, key, ...cells]) => [
    key,
    ...cells.map(Number),
  ]);

async function expectLateEventsInTheirPlace(client: Client): Promise<void> {
  const aggregate = 'subscription';
  const dated = (type: string, occurredAt: string, plan?: string, cents?: number) => ({
    type,
    data: { plan, cents },
    occurredAt,
  });
  const stateOf = async (customerId: string, occurredBy?: string) => {
    const lookup = await client.get(customerId, { aggregate, occurredBy });
    return lookup.status === 'found' && lookup.state;
  };
  const now = new Date();
  const monthsAgo = (months: number, day = 1) =>
    new Date(Date.UTC(now.getUTCFullYear(), now.getUTCMonth() - months, day)).toISOString();

  // A late plan, and a late cancellation of the earlier subscription.
  const eve = [
    dated('started', monthsAgo(9), 'basic', 100),
    dated('cancelled', monthsAgo(7)),
    dated('started', monthsAgo(3), 'basic', 100),
    dated('plan-changed', monthsAgo(1), 'pro', 300),
    dated('plan-changed', monthsAgo(2), 'plus', 200),
    dated('cancelled', monthsAgo(8)),
  ];
  await client.append('eve', eve, { aggregate });
  expect(await stateOf('eve')).toMatchObject({ isActive: true, plan: 'pro', cents: 300 });
  expect(await stateOf('eve', monthsAgo(2, 15))).toMatchObject({ isActive: true, plan: 'plus' });
  expect(await stateOf('eve', monthsAgo(8, 15))).toMatchObject({ isActive: false });
  const invoiced = async () => {
    const lookup = await client.get<{ centsByMonth: object }>('eve', { aggregate: 'invoices' });
    return lookup.status === 'found' ? Object.values(lookup.state.centsByMonth) : [];
  };
  await expect.poll(invoiced).toEqual([100, 200, 300, 300]);

  // A late plan and a late start, both from before the cancellation.
  const fay = [
    dated('started', monthsAgo(9), 'basic', 100),
    dated('cancelled', monthsAgo(2)),
    dated('plan-changed', monthsAgo(4), 'plus', 200),
    dated('started', monthsAgo(6), 'pro', 300),
  ];
  await client.append('fay', fay, { aggregate });
  expect(await stateOf('fay')).toMatchObject({ isActive: false });
  expect(await stateOf('fay', monthsAgo(3))).toMatchObject({ isActive: true, plan: 'plus' });
  const revenue = await client.totals('mrr', { prefix: 'p' }).toArray();
  expect(revenue).toMatchObject([{ key: 'pro', customers: 1, sum: 300 }]);
}

it('`npm run billing` renews by timer, invoices under a rule, reports revenue and reads a past month', async () => {
  expect(JSON.parse(readFileSync(join(ROOT, 'package.json'), 'utf8')).scripts.billing).toBe(`node ${MAIN}`);
  const child = spawn(process.execPath, [MAIN], { cwd: ROOT });
  onTestFinished(async () => {
    if (child.kill()) await once(child, 'exit');
  });
  let [output, errors] = ['', ''];
  child.stdout.setEncoding('utf8').on('data', (text) => (output += text));
  child.stderr.setEncoding('utf8').on('data', (text) => (errors += text));
  await waitUntil(() => output.includes('Ctrl+C') || child.exitCode !== null, 'the last report');
  expect(errors).toBe('');

  const month = expect.stringMatching(/^\d{4}-\d{2}$/);
  expect(rowsIn(output)).toEqual([
    [month, 1, 900],
    [month, 2, 1800],
    [month, 3, 10_700],
    [month, 3, 10_700],
    ['team', 2, 9800],
  ]);
  expect(output).toMatch(
    /caused by \{\s+appendId: '[\da-f-]{36}',\s+aggregate: 'subscription',\s+revision: 0,\s+timer: 'renew'/,
  );
  expect(output).toMatch(/before the letter: true\n.* now: false\n/);
  expect(output).toContain('RULE_REFUSED, the subscription is not active');

  // The node still runs, and renews a further subscription.
  await using client = connect(/client port at (\S+)\./.exec(output)![1]!);
  const started = { type: 'started', data: { plan: 'basic', cents: 700 } };
  await client.append('di', started, { aggregate: 'subscription' });
  await expect
    .poll(async () => (await client.totals('invoiced').toArray()).at(-1))
    .toMatchObject({ customers: 4, sum: 11_400 });

  await expectLateEventsInTheirPlace(client);
});

it('the billing example compiles', async () => {
  expect(await typeErrors(MAIN, new Map([[join(ROOT, MAIN), 1]]))).toEqual([]);
});
