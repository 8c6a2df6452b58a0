import { Readable } from 'node:stream';
import { expect, it, vi } from 'vitest';
import { Columns } from '../../../src/sources/columns.js';
import { MappedRecord } from '../../../src/sources/mapped-record.js';
import { MAPPING } from '../../../src/sources/mapping.js';
import { priceIn } from '../../../src/sources/ready/shop-order.js';
import { AppendIds } from '../../../src/tools/import/append-ids.js';
import { FileNotes } from '../../../src/tools/import/read/file-notes.js';
import { jsonlParser } from '../../../src/tools/import/read/jsonl.js';
import { readLines } from '../../../src/tools/import/read/read-lines.js';
import { AmountEvidence } from '../../../src/tools/import/read/rows/detect-repeated-totals.js';
import { mapRows } from '../../../src/tools/import/read/rows/map-rows.js';
import { RecordMapper, type RowFormat } from '../../../src/tools/import/read/rows/record-mapper.js';
import { collect } from '../../support/collect.js';

const BUG = new TypeError('a mistake in the program');
function fail(): never {
  throw BUG;
}
/** A collaborator that fails whenever it is used. */
const BROKEN = new Proxy({}, { get: fail }) as never;

const mapping = MAPPING.parse({
  customerId: 'Guest',
  rowsOf: 'Guest',
  events: [{ type: 'billed', key: 'bill', data: {} }],
});
const rows = [{ lineNumber: 2, text: 'g,3', cells: ['g', '3'] }];
const table = { columns: new Columns(['Guest', 'Sum'], mapping), rows: rows.map(({ cells }) => cells) };
const options = () => ({
  chosen: { name: 'bills', mapping, needs: [] },
  spelling: {},
  appendIds: new AppendIds(''),
  notes: new FileNotes(),
});
const failingOnce = (): RowFormat => ({
  isJson: false,
  problemOf: () => undefined,
  tableOf: vi.fn(() => table).mockImplementationOnce(fail),
});
const mapped = (format: RowFormat) =>
  collect(mapRows(Readable.from([{ rows, lineCount: 2 }]), format, options()));

it.each<[string, () => unknown]>([
  ['a line', () => collect(readLines(Readable.from([[{ number: 1, text: '{}', terminated: true }]]), fail))],
  ['a time', () => jsonlParser(new AppendIds(''), { zone: BROKEN })('{"occurredAt":"2024-03-01 10:00"}')],
  ['a price', () => priceIn(new MappedRecord(table, BROKEN), 'Sum', 'EUR')],
  ['the amounts of a file', () => new AmountEvidence(['Sum']).add(new MappedRecord(table, BROKEN))],
  ['the name of a record', () => mapped(failingOnce())],
  ['the first rows', () => new RecordMapper(failingOnce(), options()).certainRefusalOf(rows)],
  ['a record', () => new RecordMapper(failingOnce(), options()).itemsOf({ rows, rowCount: 1 })],
])('does not blame the file for a bug in reading %s', async (_, read) => {
  await expect(async () => read()).rejects.toBe(BUG);
});

it('stops reading when it has refused the first record', async () => {
  const chunks = await mapped({ isJson: false, problemOf: () => 'it is torn', tableOf: () => table });
  expect(chunks).toMatchObject([{ items: [{ lineNumber: 2, error: { message: 'it is torn' } }] }]);
});
