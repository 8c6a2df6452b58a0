import { Readable } from 'node:stream';
import { expect, it } from 'vitest';
import { Columns } from '../../../src/sources/columns.js';
import { MAPPING } from '../../../src/sources/mapping.js';
import { AppendIds } from '../../../src/tools/import/append-ids.js';
import { FileNotes } from '../../../src/tools/import/read/file-notes.js';
import { mapRows } from '../../../src/tools/import/read/rows/map-rows.js';
import type { RowFormat } from '../../../src/tools/import/read/rows/record-mapper.js';
import { collect } from '../../support/collect.js';

const EVENT = { type: 'Counted', key: '{version}', data: {} };
const LISTING_FIELDS = { customerId: 'stream_id', aggregate: 'activity', events: [EVENT] };

/** Reads a stream of four events, the newest first, in chunks of one row. */
async function read(given: object, sortedRecordsMax: number) {
  const mapping = MAPPING.parse(given);
  const columns = new Columns(['stream_id', 'version', 'body'], mapping);
  const format: RowFormat = {
    isJson: false,
    problemOf: () => undefined,
    tableOf: (rows) => ({ columns, rows: rows.map(({ cells }) => cells) }),
  };
  const chunks = [1, 2, 3, 4].map((lineNumber) => ({
    rows: [{ lineNumber, text: '', cells: ['ida', `${4 - lineNumber}`, '{}'] }],
    lineCount: lineNumber,
  }));
  const notes = new FileNotes();
  const chosen = { name: 'counts', mapping, needs: [] };
  const options = { chosen, spelling: {}, appendIds: new AppendIds(''), notes, sortedRecordsMax };
  const mapped = await collect(mapRows(Readable.from(chunks), format, options));
  const lines = mapped.flatMap(({ items }) => items.map(({ lineNumber }) => lineNumber));
  return { lines, sortedBy: notes.sortedBy, remarks: notes.remarks.all.map(({ remark }) => remark.code) };
}

it('sorts a dump that reaches the limit', async () => {
  expect(await read(LISTING_FIELDS, 4)).toEqual({ lines: [4, 3, 2, 1], sortedBy: 'version', remarks: [] });
});

it.each([{}, { revision: 'version' }, { events: [{ ...EVENT, data: 'body' }] }])(
  'refuses a dump past the limit if its mapping has %j',
  async (more) => {
    await expect(read({ ...LISTING_FIELDS, ...more }, 3)).rejects.toThrow('too many to sort by revision');
  },
);
