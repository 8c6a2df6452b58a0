import { expect, it } from 'vitest';
import { RowList } from '../../src/cli/output/row-list.js';
import type { Session } from '../../src/tools/terminal/session.js';

async function printed(
  count: number,
  { json = false, csv = false, columnsMax = undefined as number | undefined },
): Promise<string[]> {
  const lines: string[] = [];
  const session = {
    settings: { json },
    columnsMax,
    colours: { bold: (text: string) => text },
    out: { line: async (text: string) => void lines.push(...text.split('\n')) },
  } as unknown as Session;
  const list = new RowList(session, ['key', 'total'], csv);
  for (let at = 0; at < count; at++)
    await list.add({ cells: [`k${at}`, 'a "long", total\n'.repeat(3)], json: { at } });
  await list.end();
  return lines;
}

it('a long table is printed part by part, with one head', async () => {
  const lines = await printed(1201, {});
  expect(lines).toHaveLength(1202);
  expect(lines.filter((line) => line.startsWith('key'))).toEqual([lines[0]]);
});

it('on a terminal the last column is cut to the window', async () => {
  const [head, row] = await printed(1, { columnsMax: 30 });
  expect(head).toBe('key  total');
  expect(row).toHaveLength(30);
  expect(row).toMatch(/^k0 {3}a "long", total.*…$/);
});

it('an empty list is nothing', async () => {
  for (const options of [{}, { csv: true }, { json: true }]) expect(await printed(0, options)).toEqual([]);
});

it('CSV quotes what has quotes, commas and line ends', async () => {
  const lines = await printed(1, { csv: true });
  expect(lines.join('\n')).toBe(`key,total\nk0,"${'a ""long"", total\n'.repeat(3)}"`);
});
