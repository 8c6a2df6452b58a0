import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { ringfoldJson, startRingfold } from '../../support/ringfold-process.js';
import { temporaryDirectory } from '../../support/temporary-directory.js';
import { CDNOW_FILE, CDNOW_TOTALS, hasCdnow } from './cdnow.js';

const MODEL = `
import { customer, defineProjection } from 'ringfold/model';

export const revenueByMonth = defineProjection({
  name: 'revenue-by-month',
  version: 1,
  from: { aggregate: customer, events: ['order-placed'] },
  key: (event) => new Date(event.occurredAtMs).toISOString().slice(0, 7),
  initial: 0,
  add: (total, event) => total + event.data.total.amountMinor,
  merge: (a, b) => a + b,
});
`;

describe.skipIf(!hasCdnow)('revenue by month of the CDNOW sample', () => {
  it.each(['before', 'after'])('is that of the file, when defined %s the import', async (defined) => {
    const directory = await temporaryDirectory();
    const model = join(directory, 'revenue.ts');
    await writeFile(model, MODEL);
    const data = join(directory, 'data');
    const withModel = { args: ['--model', model] };
    let node = await startRingfold(data, defined === 'before' ? withModel : {});
    await ringfoldJson('import', CDNOW_FILE, '--address', node.address);
    if (defined === 'after') {
      await node.kill('SIGTERM');
      node = await startRingfold(data, withModel);
    }
    const expected = await centsByMonth();
    expect(expected.reduce((sum, { value }) => sum + value, 0)).toBe(CDNOW_TOTALS.cents);
    const totals = await ringfoldJson('projection', 'revenue-by-month', '--address', node.address);
    expect(totals).toEqual(expected);
    expect((await node.kill('SIGTERM')).exitCode).toBe(0);
  });
});

/** Straight from the file: the third column is the day, the fifth the dollars. */
async function centsByMonth(): Promise<{ key: string; value: number }[]> {
  const cents = new Map<string, number>();
  for (const line of (await readFile(CDNOW_FILE, 'latin1')).trim().split('\n')) {
    const [, , day, , dollars] = line.trim().split(/\s+/);
    const month = `${day!.slice(0, 4)}-${day!.slice(4, 6)}`;
    cents.set(month, (cents.get(month) ?? 0) + Number(dollars!.replace('.', '')));
  }
  return [...cents].sort().map(([key, value]) => ({ key, value }));
}
