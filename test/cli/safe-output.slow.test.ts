import Papa from 'papaparse';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { connect, customer, defineProjection } from '../../src/client/index.js';
import type { RunningNode } from '../../src/embedded.js';
import { runAt, startRealNode } from '../support/real-node.js';

const refunds = defineProjection({
  name: 'refunds',
  version: 1,
  initial: 0,
  from: { aggregate: customer, events: ['tagged'] },
  key: ({ data }) => (data.tag === '-7' ? -7 : undefined),
  add: (total) => total - 250,
  merge: (a, b) => a + b,
});
/** An escape sequence, its one-character form, DEL, a carriage return and a turn of the writing direction. */
const CONTROLS = '\u001b[5m\u009b5m\u007f\r\u202e';

let node: RunningNode;
beforeAll(async () => {
  node = await startRealNode({ partitions: 2, aggregates: [refunds] });
  await using client = connect(node.address);
  const total = { amountMinor: 1, currency: 'EUR' };
  await client.append('@mia', [
    {
      type: 'registered',
      data: { name: CONTROLS, phone: '+1 555 0100 x7' },
      metadata: { [CONTROLS]: CONTROLS },
    },
    ...['-7', '=A1&B1', 'a;+A1'].map((tag) => ({ type: 'tagged', data: { tag } })),
    { type: 'order-placed', data: { orderId: `o${CONTROLS}\n=2`, itemCount: 1, total } },
  ]);
  await client.values.put('@mia', 'v', CONTROLS);
});
afterAll(() => node.stop());

const csvOf = async (...words: string[]) =>
  Papa.parse((await runAt(node, [...words, '--csv'])).stdout.trim(), {
    delimiter: ',',
    newline: '\n',
  }).data.slice(1);

it('CSV has no formulas, and keeps negative numbers', async () => {
  expect(await csvOf('find', 'tag')).toEqual([
    ["'@mia", "'-7"],
    ["'@mia", "'=A1&B1"],
    ["'@mia", "a;'+A1"],
  ]);
  expect(await csvOf('find', 'phone', '+1 555 0100')).toEqual([["'@mia", "'+15550100"]]);
  expect(await csvOf('find', 'order')).toEqual([["'@mia", "o\\u001b[5m\\u009b5m\\u007f\\u000d\\u202e\n'=2"]]);
  expect(await csvOf('projection', 'refunds')).toEqual([['-7', '-250']]);
});

it.each([
  'find order --states',
  'find order --states --csv',
  'customers --states',
  'get @mia',
  'events @mia',
  'why @mia profile.name',
  'values @mia',
  'values @mia v',
  `find no${CONTROLS}`,
])('%j prints no control character, as text or as JSON', async (line) => {
  for (const more of line.includes('--csv') ? [[]] : [[], ['--json']]) {
    const { stdout, stderr } = await runAt(node, [...line.split(' '), ...more]);
    expect(stdout + stderr).toContain('\\u009b');
    expect((stdout + stderr).replaceAll('\n', '')).not.toMatch(/[\p{Cc}\u202e]/u);
  }
});

it('JSON keeps its meaning, and an export its bytes unless a terminal shows it', async () => {
  expect(JSON.parse((await runAt(node, ['values', '@mia', 'v', '--json'])).stdout).value).toBe(CONTROLS);
  expect((await runAt(node, ['export'])).stdout).toContain('\u009b');
  expect((await runAt(node, ['export'], { columns: 80 })).stdout).not.toContain('\u009b');
});
