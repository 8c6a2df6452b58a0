import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { jsonTableOf } from '../../../src/sources/json-table.js';
import { ROWS_OF_RECORD_MAX, RowGatherer } from '../../../src/tools/import/read/rows/row-gatherer.js';
import { Spool } from '../../../src/tools/import/read/rows/spool.js';
import { run } from '../../support/command-line.js';
import { FakeClient } from '../../support/fake-client.js';
import { temporaryDirectory } from '../../support/temporary-directory.js';

/** Imports lines from stdin. */
function importing(mapping: object, lines: readonly string[], ...words: string[]) {
  return importInto(new FakeClient(), mapping, lines, ...words);
}

async function importInto(client: FakeClient, mapping: object, lines: readonly string[], ...words: string[]) {
  const path = join(await temporaryDirectory(), 'mapping.json');
  await writeFile(path, JSON.stringify(mapping));
  const stdin = `${lines.join('\n')}\n`;
  const { exitCode, stdout, stderr } = await run(['import', '-', '--mapping', path, ...words], {
    stdin,
    client,
  });
  const data = client.log.map((event) => event.data as Record<string, { amountMinor?: number }>);
  const totals = data.map(({ total }) => total?.amountMinor);
  return { exitCode, printed: (stdout + stderr).replace(/\s+/g, ' '), log: client.log, data, totals };
}

const bills = (data: object, event: object = {}) => ({
  customerId: 'Guest',
  rowsOf: 'Bill',
  aggregate: 'stay',
  currency: 'CHF',
  timeZone: 'UTC',
  events: [{ type: 'billed', key: 'bill-{Bill}', data, ...event }],
});
const amountIn = (column: string, more = {}) => bills({ total: { amount: column, ...more } });

describe('an amount of a record with several rows', () => {
  it.each<[string, string, string[], number[]]>([
    ['differs', 'Amount', ['1,g,4.10', '1,g,0.20', '2,g,3.00', '2,g,3.00'], [430, 600]],
    ['stands on one row', 'Amount', ['1,g,', '1,g,7.00', '1,g,'], [700]],
    ['is named as that of a line', 'Line amount', ['1,g,3.00', '1,g,3.00'], [600]],
    ['is named as that of the order', 'Order total', ['1,g,3.00', '1,g,3.00'], [300]],
    ['is quantity times price', 'Total,Qty,Price', ['1,g,6.00,2,3.00', '1,g,6.00,1,6.00'], [1200]],
    ['ignores the quantity', 'Total,Qty', ['1,g,6.00,2', '1,g,6.00,1'], [600]],
    [
      'is always repeated',
      'Total',
      ['1', '1', '2', '2', '3', '3'].map((n) => `${n},g,${n}.00`),
      [100, 200, 300],
    ],
  ])('is read as the file shows when it %s', async (_, header, rows, totals) => {
    const mapping = amountIn(header.split(',')[0]!);
    expect(await importing(mapping, [`Bill,Guest,${header}`, ...rows])).toMatchObject({
      exitCode: 0,
      totals,
    });
  });

  it('is not read in silence', async () => {
    const { printed } = await importing(amountIn('Sum'), ['Bill,Guest,Sum', '1,g,1.00', '1,g,2.00']);
    expect(printed).toContain('Column "Sum" was added up over the rows of 1 record');
  });

  it('is asked for when the file can be read both ways', async () => {
    const lines = ['Bill,Guest,Sum', '1,g,3.00', '1,g,3.00'];
    const { exitCode, printed, totals } = await importing(amountIn('Sum'), lines);
    expect([exitCode, totals]).toEqual([2, []]);
    expect(printed).toContain('give this amount "per": "row" to add it up, or "per": "record"');
    expect((await importing(amountIn('Sum', { per: 'row' }), lines)).totals).toEqual([600]);
    expect((await importing(amountIn('Sum', { per: 'record' }), lines)).totals).toEqual([300]);
  });

  it('is not added up because one of many repeated totals has a fault', async () => {
    const rows = ['1,g,3.00', '1,g,3.00', '2,g,4.00', '2,g,4.00', '3,g,5.00', '3,g,5.50'];
    expect(await importing(amountIn('Sum'), ['Bill,Guest,Sum', ...rows])).toMatchObject({
      exitCode: 2,
      totals: [],
    });
  });

  it('is multiplied exactly, and rounded half up once', async () => {
    const lines = ['Bill,Guest,Nights,Rate', '1,g,1,1.005', '2,g,1,0.004', '2,g,0.5,0.002', '3,g,-3,0.335'];
    const { totals } = await importing(amountIn('Rate', { times: 'Nights', round: true }), lines);
    expect(totals).toEqual([101, 1, -101]);
    const { exitCode, printed } = await importing(amountIn('Rate', { times: 'Nights' }), lines);
    expect(exitCode).toBe(2);
    expect(printed).toContain('1.005 has more than the 2 decimals of its currency; "round": true');
  });

  it('ignores a row without price and quantity', async () => {
    const lines = ['Bill,Guest,Price,Qty', '1,g,3.00,2', '1,g,,'];
    expect(await importing(amountIn('Price', { times: 'Qty' }), lines)).toMatchObject({
      exitCode: 0,
      totals: [600],
    });
  });

  it('is reported as changed even if its first row alone is no valid amount', async () => {
    const [client, mapping] = [new FakeClient(), amountIn('Sum', { per: 'row' })];
    await importInto(client, mapping, ['Bill,Guest,Sum', '1,g,3.00']);
    const { printed } = await importInto(client, mapping, ['Bill,Guest,Sum', '1,g,0.125', '1,g,0.875']);
    expect(printed).toContain('total.amountMinor: 300 became 100');
  });
});

describe('rows of a record that differ', () => {
  const lines = [
    'Bill,Guest,Room,Beds,Unit,Sum,Day',
    '1,g,A,1,CHF,1.00,2025-03-02',
    '1,g,B,2,EUR,2.00,2025-03-01',
  ];

  it.each<[string, object, string[]?]>([
    ['Beds', bills({ beds: { column: 'Beds', as: 'integer' } })],
    ['Unit', amountIn('Sum', { currency: 'Unit' })],
    ['Sum', amountIn('Sum', { per: 'record' })],
    ['Room', bills({}, { when: [{ column: 'Room', is: ['A'] }] })],
    ['Guest', bills({}), ['Bill,Guest', '1,g', '1,h']],
    ['Rate', amountIn('Rate', { times: 'Beds' }), ['Bill,Guest,Beds,Rate', '1,g,1,2.00', '1,g,1,']],
  ])('are refused for column %s', async (column, mapping, other) => {
    const { exitCode, printed, log } = await importing(mapping, other ?? lines);
    expect([exitCode, log]).toEqual([2, []]);
    expect(printed).toContain(`in column "${column}"`);
  });

  it('give the earliest time, and the first text with a warning', async () => {
    const { log, printed } = await importing(bills({ room: 'Room' }, { time: 'Day' }), lines);
    expect(log).toMatchObject([{ data: { room: 'A' }, occurredAt: new Date('2025-03-01') }]);
    expect(printed).toContain('differ in column "Room", and the first row counts');
  });
});

describe('rows that are not adjacent', () => {
  const header = 'Bill,Guest,Line amount';

  it('are one record, also after a row without a name', async () => {
    const rows = ['1,g,1.00', '2,h,5.00', '1,g,2.00', ',,4.00', '2,,6.00'];
    expect((await importing(amountIn('Line amount'), [header, ...rows])).totals).toEqual([700, 1100]);
  });

  it('are not if they belong to different customers, or repeat the record', async () => {
    const rows = ['1,g,1.00', '1,g,2.00', '2,g,9.00', '1,h,5.00', '3,g,8.00', '1,g,1.00', '1,g,2.00'];
    const { totals } = await importing(amountIn('Line amount'), [header, ...rows]);
    expect(totals.toSorted()).toEqual([300, 500, 800, 900]);
  });

  it('are gathered from JSON lines too', async () => {
    const lines = [1, 2, 1].map((bill, at) => JSON.stringify({ bill, guest: 'g', sum: at + 1 }));
    expect((await importing(amountIn('Sum'), lines)).totals).toEqual([400, 200]);
  });

  it('are all stored for the records before a bad line', async () => {
    const rows = ['1,g,1.00', '2,g,much', '1,g,2.00'];
    expect(await importing(amountIn('Line amount'), [header, ...rows])).toMatchObject({
      exitCode: 2,
      totals: [300],
    });
  });

  it('come back whole from the temporary file', () => {
    const spool = new Spool(100);
    const texts = Array.from({ length: 200 }, (_, at) => 'ä€'.repeat(at % 37) + at);
    for (const text of texts) spool.add(text);
    expect(texts.map((_, at) => spool.read(at))).toEqual(texts);
    spool.close();
  });

  it('are refused beyond the limit, which a sorted file may exceed', () => {
    const gathered = (names: string) => {
      const gatherer = new RowGatherer((runs) => [runs.map((_, at) => at)], 3);
      for (const name of names) gatherer.add({ lineNumber: 1, text: name, cells: [] }, name);
      return gatherer;
    };
    expect(gathered('ab').isFullFor('c')).toBe(false);
    expect(gathered('aabc').isFullFor('d')).toBe(true);
    expect(() => gathered('abac').isFullFor('d')).toThrow(
      'more than 3 records, and their rows are not adjacent',
    );
  });

  it('are not loaded together if they are too many', () => {
    const gatherer = new RowGatherer((runs) => [[...runs.keys()]]);
    const names = ['a', 'b', ...Array(ROWS_OF_RECORD_MAX).fill('a')];
    for (const [at, name] of names.entries())
      gatherer.add({ lineNumber: at + 1, text: name, cells: [] }, name);
    const [record] = gatherer.records();
    gatherer.close();
    expect([record?.rows.length, record?.rowCount]).toEqual([1, ROWS_OF_RECORD_MAX + 1]);
  });
});

describe('a JSON record', () => {
  const visits = (data: object) => ({
    customerId: 'user.id',
    aggregate: 'activity',
    currency: 'EUR',
    events: [{ type: 'visited', key: '{id}', data }],
  });
  const visit =
    '{"id":1,"user":{"id":1234567890123456789},"context":{"a":{"b":[1,null]},"ok":true},"seats":4,"tags":["x","y"],' +
    '"cart":[{"sku":"a","cost":2,"taxes":[{"sum":1},{"sum":2}]},{"sku":"b","cost":2,"taxes":[{"sum":4}]}]}';

  it('keeps objects, and the digits of long ids', async () => {
    const data = {
      context: 'context',
      tags: 'tags',
      list: { column: 'tags', as: 'json' },
      seats: { column: 'seats', as: 'json' },
    };
    const { log } = await importing(visits(data), [visit]);
    expect(log.map(({ customerId, data }) => [customerId, data])).toEqual([
      [
        '1234567890123456789',
        { context: { a: { b: [1, null] }, ok: true }, tags: 'x, y', list: ['x', 'y'], seats: 4 },
      ],
    ]);
  });

  it('has a row for each object of a list, however they are nested', async () => {
    const data = {
      total: { amount: 'cart.cost' },
      taxes: { sum: 'cart.taxes.sum' },
      skus: { list: { sku: 'cart.sku' } },
    };
    expect((await importing(visits(data), [visit])).data).toEqual([
      { total: { amountMinor: 400, currency: 'EUR' }, taxes: 7, skus: [{ sku: 'a' }, { sku: 'b' }] },
    ]);
  });

  it('is left out without a customer, unless no record has the field', async () => {
    expect(await importing(visits({}), ['{"id":2}', visit])).toMatchObject({ exitCode: 0, data: [{}] });
    const { exitCode, printed } = await importing(visits({}), ['{"id":2,"person":7}']);
    expect(exitCode).toBe(2);
    expect(printed).toContain('no field "user.id" for the customer');
  });

  it('keeps the stored event if an earlier version has dropped its object', async () => {
    const client = new FakeClient();
    const lines = [JSON.stringify({ Bill: 1, Guest: 'g', Room: { floor: 2 } })];
    await importInto(client, bills({}), lines);
    const { exitCode, data, printed } = await importInto(client, bills({ room: 'Room' }), lines);
    expect([exitCode, data]).toEqual([0, [{}]]);
    expect(printed).toContain('the stored data stays');
  });

  it('has no column for a path of more than 300 characters', () => {
    const longest = 'a'.repeat(300);
    expect(jsonTableOf([{ [longest]: 1, [`${longest}a`]: 2 }]).names).toEqual([longest, '(further fields)']);
  });

  it('that is broken is refused with the row that continues it, and the others are imported', async () => {
    const bill = (Bill?: number) => JSON.stringify({ Bill, Guest: 'g', Sum: 3 });
    const lines = [bill(1), '{"Bill":2,', bill(), bill(3)];
    expect(await importing(amountIn('Sum'), lines, '--keep-going')).toMatchObject({
      exitCode: 1,
      totals: [300, 300],
    });
  });
});

describe('the example for invoice lines', () => {
  it('makes orders with items, and cancellations of credit notes', async () => {
    const example = await readFile(
      new URL('../../../examples/online-retail.mapping.json', import.meta.url),
      'utf8',
    );
    const { exitCode, log, printed } = await importing(JSON.parse(example), [
      'InvoiceNo,StockCode,Description,Quantity,InvoiceDate,UnitPrice,CustomerID',
      '70,P1,PIN,5,2020-07-01 09:01:00,0.001,41.0',
      'C71,M2,MUG,-2,2020-12-01 09:00:00,1.5,41.0',
      '72,M2,MUG,1,2020-12-01 09:00:00,1.5,',
      '70,M2,MUG,3,2020-07-01 09:00:00,1.5,41.0',
    ]);
    const pence = (amountMinor: number) => ({ amountMinor, currency: 'GBP' });
    const items = [
      { sku: 'P1', name: 'PIN', quantity: 5, price: pence(0.1) },
      { sku: 'M2', name: 'MUG', quantity: 3, price: pence(150) },
    ];
    expect(exitCode).toBe(0);
    expect(
      log.map(({ customerId, type, occurredAt, data }) => [customerId, type, occurredAt.toISOString(), data]),
    ).toEqual([
      [
        '41',
        'order-placed',
        '2020-07-01T08:00:00.000Z',
        { orderId: '70', itemCount: 8, total: pence(451), items },
      ],
      [
        '41',
        'order-cancelled',
        '2020-12-01T09:00:00.000Z',
        { orderId: 'C71', itemCount: 2, total: pence(300) },
      ],
    ]);
    expect(printed).toContain('1 row without a customer');
  });
});

describe('a record', () => {
  it('without a customer is left out even if it cannot be read', async () => {
    expect(await importing(amountIn('Sum'), ['Bill,Guest,Sum', '1,,much', '2,g,3.00'])).toMatchObject({
      exitCode: 0,
      totals: [300],
    });
  });

  it.each([
    [{ below: 1 }, '1'],
    [{ above: 1 }, '2'],
  ])('counts an empty cell as zero in the condition %j', async (condition, bill) => {
    const mapping = bills({ bill: 'Bill' }, { when: [{ column: 'Sum', ...condition }] });
    expect(await importing(mapping, ['Bill,Guest,Sum', '1,g,', '2,g,3'])).toMatchObject({
      exitCode: 0,
      data: [{ bill }],
    });
  });

  it('is left out with the name of the empty column that a condition needs', async () => {
    const mapping = bills({}, { when: [{ column: 'Sum', given: true }] });
    expect((await importing(mapping, ['Bill,Guest,Sum', '1,g,'])).printed).toContain('1 row without "Sum"');
  });

  it.each([
    ['integer', '7'],
    ['country', 'DE'],
    ['date', '2024-03-01'],
  ])('is a bad line if an item of its list is no %s', async (as, valid) => {
    const mapping = bills({ extra: { item: true, as } }, { forEach: { column: 'Extras' } });
    const { exitCode, printed, log } = await importing(
      mapping,
      ['Bill,Guest,Extras', '1,g,unknown', `2,g,${valid}`],
      '--keep-going',
    );
    expect(printed).toContain('line 2: column "Extras": "unknown"');
    expect([exitCode, log.length]).toEqual([1, 1]);
  });

  it('keeps a long text in the field "items" of an order', async () => {
    const items = 'tea;'.repeat(2000);
    const mapping = { ...bills({ items: 'Items' }, { type: 'order-placed' }), aggregate: 'customer' };
    expect((await importing(mapping, ['Bill,Guest,Items', `1,g,${items}`])).data).toEqual([{ items }]);
  });

  it('with too many rows is refused as a whole', async () => {
    const lines = ['Bill,Guest,Sum', ...Array(ROWS_OF_RECORD_MAX + 1).fill('1,g,1'), '2,g,3'];
    const { totals, printed } = await importing(amountIn('Sum', { per: 'row' }), lines, '--keep-going');
    expect(totals).toEqual([300]);
    expect(printed).toContain('line 2: more than 10000 rows belong to it');
  });
});

describe('a mapping for a till or an event log', () => {
  const lines = [
    'Bill,Guest,Day,Hour,Net,Tax,Rebate,Cents,Kind',
    '1,g,2025-03-04,9:15 PM,4.00,0.40,,440,Room Billed',
    '1,g,2025-03-04,9:16 PM,6.00,0.60,1.00,560,Room Billed',
  ];

  it.each([
    [amountIn('Net', { plus: ['Tax'], minus: 'Rebate' })],
    [amountIn('Cents', { unit: 'minor' })],
    [{ ...amountIn('Cents', { unit: 'minor' }), currency: 'JPY' }],
    [{ ...amountIn('Cents'), currency: 'JPY' }],
  ])('adds columns and reads minor units: case %#', async (mapping) => {
    expect(await importing(mapping, lines)).toMatchObject({ exitCode: 0, totals: [1000] });
  });

  it('stores no amount from a column of cents until the mapping names its unit', async () => {
    const { exitCode, totals, printed } = await importing(amountIn('Cents'), lines);
    expect({ exitCode, totals }).toEqual({ exitCode: 2, totals: [] });
    expect(printed).toContain('"unit": "minor"');
    expect((await importing(amountIn('Cents', { unit: 'major' }), lines)).totals).toEqual([100_000]);
  });

  it('takes the type and the time of day from columns', async () => {
    const { log } = await importing(bills({}, { type: '{Kind}', time: 'Day', timeOfDay: 'Hour' }), lines);
    expect(log).toMatchObject([{ type: 'Room Billed', occurredAt: new Date('2025-03-04T21:15Z') }]);
  });

  it.each([
    ['"plus"', bills({ total: { amount: ['Net', 'Tax'] } })],
    ['"timeOfDay": "Hour"', bills({}, { time: ['Day', 'Hour'] })],
  ])('is told about %s if it seems to need that', async (words, mapping) => {
    expect((await importing(mapping, lines)).printed).toContain(words);
  });
});
