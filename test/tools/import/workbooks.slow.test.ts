import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { unzipSync, zipSync } from 'fflate';
import { describe, expect, it } from 'vitest';
import { workbookParts } from '../../../src/tools/import/read/workbook/archive.js';
import { run } from '../../support/command-line.js';
import { temporaryDirectory } from '../../support/temporary-directory.js';
import { STYLE, workbook, zipOf } from './workbook.js';

const MAPPING = {
  customerId: 'Member',
  aggregate: 'loan',
  timeZone: 'Europe/Oslo',
  currency: 'KWD',
  events: [{ type: 'lent', key: '{Member}', time: 'Day', data: { fee: { amount: 'Fee' }, note: 'Note' } }],
};
const HEADER = ['Member', 'Day', 'Fee', 'Note'];
const number = (digits: string, style = 0) => `<c s="${style}"><v>${digits}</v></c>`;
const date = (serial: string) => number(serial, STYLE.dateAndTime);
/** 2024-03-27 10:00, of which a binary fraction falls short. */
const DAY = date('45378.416666666664');
const ROW = ['ann', DAY, number('2'), 'fine'];

async function importing(bytes: Uint8Array, ...words: string[]) {
  const directory = await temporaryDirectory();
  const [path, mapping] = [join(directory, 'loans.xlsx'), join(directory, 'loans.json')];
  await writeFile(path, bytes);
  await writeFile(mapping, JSON.stringify(MAPPING));
  return { ...(await run(['import', path, '--mapping', mapping, ...words])), directory, mapping };
}

async function eventsOf(rows: string[][], options = {}, ...words: string[]) {
  const { exitCode, stderr, client } = await importing(
    workbook({ Loans: [HEADER, ...rows] }, options),
    ...words,
  );
  expect([exitCode, stderr]).toEqual([0, '']);
  return client.log
    .map(({ customerId, occurredAt, data }) => ({
      customerId,
      at: occurredAt.toISOString(),
      ...(data as object),
    }))
    .sort((a, b) => (a.customerId < b.customerId ? -1 : 1));
}

describe('the cells of a workbook', () => {
  it('keep the digits of long ids, and the zeros that their format shows', async () => {
    const ids = [number('1234', STYLE.zipCode), number('1541815603606036481'), number('6.010123456789E+12')];
    expect(await eventsOf(ids.map((id) => ROW.with(0, id)))).toMatchObject([
      { customerId: '01234' },
      { customerId: '1541815603606036481' },
      { customerId: '6010123456789' },
    ]);
  });

  it.each([
    [DAY, undefined],
    [date('43916.416666666664'), '1'],
    [date('43916.416666666664'), 'true'],
    ['<c t="d"><v>2024-03-27T10:00:00</v></c>', undefined],
  ])('have times on the clock of the time zone: %s, 1904: %s', async (cell, date1904) => {
    expect(await eventsOf([ROW.with(1, cell)], { date1904 })).toMatchObject([
      { at: '2024-03-27T09:00:00.000Z' },
    ]);
  });

  it.each([[[]], [['--decimal', 'comma']]])(
    'have numbers with one meaning, with the options %j',
    async (words) => {
      const rows = [
        ['a', DAY, number('1.234'), ''],
        ['b', DAY, '<c><f>100.1-100</f><v>9.9999999999994316E-2</v></c>', ''],
      ];
      expect(await eventsOf(rows, {}, ...words)).toMatchObject([
        { fee: { amountMinor: 1234 } },
        { fee: { amountMinor: 100 } },
      ]);
    },
  );

  it('have shared, formatted and calculated text', async () => {
    const rows = [
      ['a', DAY, '<c/>', '<c t="s"><v>0</v></c>'],
      ['b', DAY, '<c/>', '<c t="inlineStr"><is><r><t>=ri</t></r><r><t>ch</t></r></is></c>'],
      ['c', DAY, '<c/>', '<c t="str"><f>A1&amp;"x"</f><v>+47 Zoë</v></c>'],
    ];
    expect(await eventsOf(rows, { sharedStrings: ['"a", b\n&amp; Å'] })).toMatchObject([
      { note: '"a", b\n& Å' },
      { note: '=rich' },
      { note: '+47 Zoë' },
    ]);
  });

  it.each([
    [ROW.with(0, number('1.5418156036060365E+18')), 'lost its last digits'],
    [ROW.with(0, '<c t="e"><v>#N/A</v></c>'), '"#N/A" is the error of a formula'],
    [ROW.with(2, '<c t="e"><f>1/0</f><v>#DIV/0!</v></c>'), 'column "Fee": "#DIV/0!" is no amount'],
    [ROW.with(2, '<c><f>1+1</f><v></v></c>'), 'column "Fee" has a formula without a saved result'],
    [ROW.with(2, '<c><f>1+1</f><v/></c>'), 'column "Fee" has a formula without a saved result'],
  ])('are refused when their value is lost (%#)', async (row, message) => {
    const { exitCode, stderr } = await importing(workbook({ Loans: [['Loans of March'], [], HEADER, row] }));
    expect(exitCode).toBe(2);
    expect(stderr).toContain('loans.xlsx line 4: ');
    expect(stderr).toContain(message);
  });

  it.each([
    ['0.75', '18:00:00'],
    ['1E+20', '#NUM!'],
  ])('show the date %s, which has no day, as %s', async (serial, note) => {
    expect(await eventsOf([ROW.with(3, date(serial))])).toMatchObject([{ note }]);
  });
});

function withTruncatedSheet(): Uint8Array {
  const parts = unzipSync(workbook({ Loans: [HEADER, ROW] }));
  const name = 'xl/worksheets/sheet0.xml';
  return zipSync({ ...parts, [name]: parts[name]!.subarray(0, -'</sheetData></worksheet>'.length) });
}

/** Changes the unpacked size in the first entry of the zip file's directory. */
function withHugePart(): Uint8Array {
  const bytes = Buffer.from(zipSync({ 'xl/workbook.xml': new Uint8Array(1) }, { level: 0 }));
  bytes.writeUInt32LE(2 ** 28 + 1, bytes.indexOf('PK\x01\x02') + 24);
  return bytes;
}

describe('a workbook', () => {
  it('gives the sheet that the mapping knows, and names the others', async () => {
    const { stdout, stderr, client } = await importing(
      workbook({ Cover: [['Loans']], March: [HEADER, ROW], Empty: [] }),
    );
    expect(client.log).toHaveLength(1);
    expect(stdout).toContain('sheet "March"');
    expect(stderr).toContain('The workbook has 1 other sheet, not imported: "Cover".');
  });

  it('needs --sheet if several sheets fit', async () => {
    const bytes = workbook({ March: [HEADER, ROW], April: [HEADER, ROW.with(0, 'bo')] });
    expect((await importing(bytes)).stderr).toContain('"March", "April". Name one at a time with --sheet');
    expect((await importing(bytes, '--sheet', 'april')).client.log).toMatchObject([{ customerId: 'bo' }]);
    expect((await importing(bytes, '--sheet', 'May')).stderr).toContain('it has no sheet "May"');
  });

  it('leaves its bad rows in a CSV file that can be imported', async () => {
    const bytes = workbook({ Loans: [HEADER, ROW, ['bo', DAY, 'two', '=1+1']] });
    const { exitCode, client, directory, mapping } = await importing(bytes, '--keep-going');
    expect(exitCode).toBe(1);
    const path = join(directory, 'loans.refused.csv');
    const refused = await readFile(path, 'utf8');
    expect(refused).toContain("'=1+1");
    await writeFile(path, refused.replace('two', '2'));
    await run(['import', path, '--mapping', mapping], { client });
    expect(client.log[1]).toMatchObject({ customerId: 'bo', data: { note: '=1+1' } });
  });

  const far = Array.from({ length: 4000 }, () => ['<c r="XFD1"><v>1</v></c>']);
  it.each<[string, () => Uint8Array]>([
    ['the workbook or zip archive is damaged', () => workbook({ Loans: [HEADER, ROW] }).subarray(0, -100)],
    ['more than 100 times its size', () => workbook({ Loans: [[' '.repeat(17 * 2 ** 20)]] })],
    ['delete stray cells far from the table', () => workbook({ Loans: far })],
    ['an OpenDocument file (.ods)', () => zipOf({ mimetype: '', 'content.xml': '' })],
    ['the workbook is empty', () => workbook({ Loans: [] })],
    ['sheet "Long": the mapping', () => workbook({ Short: [['a', 'b']], Long: [['c', 'd'], ROW] })],
    ['the workbook is damaged', withTruncatedSheet],
    ['it unpacks to more than 256 MiB', withHugePart],
    ['Apple Numbers', () => zipOf({ 'Index/Document.iwa': '' })],
    ['a zip archive: unpack it', () => zipOf({ 'loans.csv': '' })],
    ['an old workbook (.xls)', () => Buffer.from('d0cf11e0a1b11ae1', 'hex')],
    ['it is HTML or XML', () => Buffer.from('<html><table><tr><td>Member</td></tr></table></html>')],
  ])('is refused with the cause: %s', async (message, bytes) => {
    const { exitCode, stderr } = await importing(bytes());
    expect(exitCode).toBe(2);
    expect(stderr).toContain(message);
  });

  it('is not read beyond 256 MiB', async () => {
    const input = Readable.from(Array(257).fill(Buffer.alloc(2 ** 20)));
    await expect(workbookParts(input, 'loans.xlsx')).rejects.toThrow('more than 256 MiB');
  });
});
