import Papa from 'papaparse';
import { expect, it } from 'vitest';
import { run } from '../../support/command-line.js';

const HEADER = 'Name,Email,Financial Status,Currency,Total,Created at,Lineitem quantity,Lineitem name,Id';
const order = (number: number, item: string) =>
  `#${number},ida@example.com,paid,EUR,8.00,2026-03-02 10:00:00 +0100,1,${item},${number}`
    .split(',')
    .map((cell) => cell.replace('_', ','));
const tableOf = (...items: string[]) => [HEADER.split(','), ...items.map((item, at) => order(at + 1, item))];
const csvOf = (table: string[][], delimiter = ',', quotes = false) =>
  Papa.unparse(table, { delimiter, quotes, newline: '\n' });

/** Opens and saves a file as a spreadsheet with this separator does. */
function resaved(csv: string, separator: string, { columnCount = 1, quotesAll = false } = {}): string {
  const quoted = (cell: string) =>
    cell.includes('"') || (quotesAll && cell !== '') ? `"${cell.replaceAll('"', '""')}"` : cell;
  const rows = csv.split('\n').map((line) => line.split(separator));
  const width = Math.max(columnCount, ...rows.map(({ length }) => length));
  return rows
    .map((row) => Array.from({ length: width }, (_, at) => quoted(row[at] ?? '')).join(separator))
    .join('\r\n');
}

async function importing(stdin: string) {
  const { exitCode, stdout, stderr, client } = await run(['import', '-', '--keep-going'], { stdin });
  const orders = client.log.filter(({ type }) => type === 'order-placed').length;
  return { exitCode, orders, printed: (stdout + stderr).replace(/\s+/g, ' ') };
}

const TEAS = tableOf('Tea_ green', 'Cup');

it.each([
  ['padded with semicolons', resaved(csvOf(TEAS), ';', { columnCount: 2 })],
  ['without padding', resaved(csvOf(TEAS), ';')],
  ['padded with tabs', resaved(csvOf(TEAS), '\t', { columnCount: 3 })],
  ['with a quoted header', resaved(csvOf(TEAS), ';', { quotesAll: true })],
  ['of an export that quotes every cell', resaved(csvOf(TEAS, ',', true), ';', { columnCount: 2 })],
  ['of an export with semicolons', resaved(csvOf(tableOf('5" pot', 'Cup'), ';'), ',')],
  ['of an export with tabs', resaved(csvOf(tableOf('5" pot', 'Cup'), '\t'), ',', { quotesAll: true })],
  ['split at a semicolon', resaved(csvOf(tableOf('Tea_ green; loose', 'Cup')), ';')],
  ['with line breaks', resaved(csvOf(tableOf('Tea\ngreen', 'Cup\nblue')), ';')],
  ['whose only trace is the padding', resaved(csvOf(tableOf('Tea', 'Cup')), ';', { columnCount: 2 })],
  ['whose first quote comes late', resaved(csvOf(tableOf(...Array(300).fill('Cup'), 'Tea_ green')), ';')],
  ['of an export with one row', `${HEADER}\n"${order(1, 'Tea')}"`],
])('refuses rows in one cell %s, with one message', async (_, file) => {
  const { exitCode, orders, printed } = await importing(file);
  expect({ exitCode, orders }).toEqual({ exitCode: 2, orders: 0 });
  expect(printed).toContain('has saved each row as one cell. Import the original export');
  expect(printed).not.toMatch(/never closed|--customer-id/);
});

it.each([
  ['quotes every cell', csvOf(TEAS, ',', true)],
  ['has a quoted title', `"Orders, March"\n${csvOf(TEAS)}`],
  ['ends with a quoted footer', `${csvOf(tableOf('Tea', 'Cup'))}\n"Total: 2,a,b,c,d,e,f,g,page 1"\n\n`],
  ['has semicolons in its cells', csvOf(tableOf('Tea;"a";b', 'Cup_;"c";'))],
  ['is padded in a column that is not read', csvOf(TEAS).replaceAll(/$/gm, ',Remark;')],
  ['has one wrapped row among regular ones', `${csvOf(TEAS)}\n${resaved(csvOf([order(3, 'a_ b')]), ';')}`],
])('reads a table that %s', async (_, file) => {
  expect((await importing(file)).orders).toBe(2);
});

it('does not blame a spreadsheet for an unknown table with a quoted title', async () => {
  const { printed } = await importing('"Stock, March"\n"Article","Count"\n"Tea","3"\n');
  expect(printed).toContain('unknown kind of table');
});
