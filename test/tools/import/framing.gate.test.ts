import { readFileSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { FileNotes } from '../../../src/tools/import/read/file-notes.js';
import { readFile } from '../../../src/tools/import/read/read-file.js';
import { RefusedLine } from '../../../src/tools/import/read/read-lines.js';
import { TableRecords } from '../../../src/tools/import/read/table/table-records.js';
import { checkJsonSyntax } from '../../../src/tools/input/json-syntax-error.js';
import { run } from '../../support/command-line.js';
import { temporaryDirectory } from '../../support/temporary-directory.js';

const VISITS = {
  customerId: 'guest',
  aggregate: 'visit',
  events: [{ type: 'visited', key: '{ticket}', data: { remark: 'remark' } }],
};

async function importing(content: string | Uint8Array, mapping?: object | string, ...words: string[]) {
  const directory = await temporaryDirectory();
  const [path, mappingPath] = [join(directory, 'file.txt'), join(directory, 'mapping.json')];
  await writeFile(path, content);
  if (mapping === undefined) return await run(['import', path, ...words]);
  await writeFile(mappingPath, typeof mapping === 'string' ? mapping : JSON.stringify(mapping));
  return await run(['import', path, '--mapping', mappingPath, ...words]);
}

function recordsOf(text: string, columnCount: number) {
  const records = new TableRecords(',', columnCount);
  const lines = text.split('\n').map((line, at) => ({ number: at + 1, text: line, terminated: true }));
  return [...records.add(lines), ...records.end()];
}

describe('quotes in a table', () => {
  it('are read by RFC 4180 whatever the cells look like', async () => {
    const cell = fc.string({ unit: fc.constantFrom('a', ',', ', ', '"', '\n', ' ', '```'), maxLength: 12 });
    const rows = fc.array(fc.tuple(fc.constant('id'), cell, cell), { minLength: 1, maxLength: 6 });
    const written = (text: string) => (/[",\n]/.test(text) ? `"${text.replaceAll('"', '""')}"` : text);
    const property = fc.property(rows, (table) => {
      const records = recordsOf(table.map((row) => row.map(written).join(',')).join('\n'), 3);
      expect(records.map(({ cells }) => cells)).toEqual(table.map((row) => row.map((text) => text.trim())));
    });
    await fc.assert(property, { numRuns: 2000 });
  });

  it('put every line of a broken table into exactly one row', async () => {
    const line = fc.string({ unit: fc.constantFrom('a', ',', '"'), maxLength: 6 }).map((text) => `a${text}`);
    const property = fc.property(fc.array(line, { minLength: 1, maxLength: 12 }), (lines) => {
      const text = lines.join('\n');
      expect(
        recordsOf(text, 3)
          .map((record) => record.text)
          .join('\n'),
      ).toBe(text);
    });
    await fc.assert(property, { numRuns: 2000 });
  });
});

describe('a broken file', () => {
  const table = (rest: string) => `ticket,guest,remark\n${rest}\n`;
  const event = (inside: string) => `{"customerId":"k","type":"tagged","data":{"tag":"t"}${inside}`;

  // In quadratic time each of these takes minutes.
  it.each<[string, string, object?]>([
    ['quotes that open again in every line', table('7",ann,"x\n'.repeat(50_000)), VISITS],
    ['a quote that opens in every line', table('7,ann,"x\n'.repeat(50_000)), VISITS],
    ['spaces and quotes', table(`7, ${' '.repeat(400_000)}x, "${'"" '.repeat(100_000)}`), VISITS],
    ['spaces in JSON', `[${event(`,\n"a":${' '.repeat(800_000)}x}`)}]`],
    ['commas in JSON', event(`${','.repeat(800_000)}x`)],
    ['escaped quotes in JSON', event(`,"a":"${'\\"'.repeat(400_000)}`)],
    ['a long time', event(`,"occurredAt":"1 ${' '.repeat(400_000)}x${' -'.repeat(200_000)}"}`)],
  ])('is refused in linear time: %s', async (_, content, mapping) => {
    const before = process.cpuUsage();
    const { exitCode, stderr } = await importing(content, mapping);
    expect(exitCode).toBe(2);
    expect(stderr).toMatch(/line [12]: /);
    expect(process.cpuUsage(before).user).toBeLessThan(5_000_000);
  });

  it.each([
    ['JSON Lines', '{"customerId":"'],
    ['an array', '[{"customerId":"'],
    ['a table', 'Customer ID,Email,Total Orders\n1,a@example.org,'],
    ['anything else', 'a'],
  ])('is refused without reading an endless line of %s', async (_, beginning) => {
    let mebibytes = 0;
    async function* input() {
      yield Buffer.from(beginning);
      while (++mebibytes < 100) yield Buffer.alloc(2 ** 20, 'x');
    }
    const firstReason = async () => {
      const options = { input: input(), fileName: 'file', source: '', stopped: new AbortController().signal };
      for await (const { items } of readFile(options, new FileNotes())) {
        if (items[0] instanceof RefusedLine) throw items[0].error;
      }
    };
    await expect(firstReason()).rejects.toThrow('it is longer than');
    expect(mebibytes).toBeLessThan(10);
  });
});

describe('records in the answer of an API', () => {
  const visit = { ticket: 7, guest: 'ann', remark: 'late' };

  it.each<[string, object]>([
    ['a list', { object: 'list', url: '/v1/visits', has_more: false, data: [visit] }],
    ['a batch', { context: { library: { name: 'x' }, ips: ['::1'] }, batch: [visit], sentAt: 'today' }],
    ['a list after another', { meta: { id: 1 }, items: [], results: [visit] }],
    ['a single record', { order: visit }],
    ['a list of single records', { orders: [{ order: visit }] }],
    ['GraphQL', { data: { orders: { edges: [{ cursor: 'c', node: visit }] } } }],
    ['a record that has a list', { ...visit, items: [{ sku: 'a' }], order_no: 5 }],
  ])('are found in %s', async (_, answer) => {
    for (const text of [JSON.stringify(answer), JSON.stringify(answer, undefined, 2)]) {
      const { exitCode, client } = await importing(text, VISITS);
      expect(exitCode).toBe(0);
      expect(client.log).toMatchObject([{ customerId: 'ann', data: { remark: 'late' } }]);
    }
  });

  it('stay in their object for a mapping that names it', async () => {
    const events = [{ type: 'visited', key: '{order.ticket}', data: {} }];
    const { client } = await importing(JSON.stringify({ order: visit }), {
      ...VISITS,
      customerId: 'order.guest',
      events,
    });
    expect(client.log).toMatchObject([{ customerId: 'ann' }]);
  });

  it('are not looked for in a record that has the customer of the mapping', async () => {
    const { client } = await importing(JSON.stringify({ items: [{ sku: 'a' }], ...visit }), VISITS);
    expect(client.log).toMatchObject([{ customerId: 'ann' }]);
  });

  it('are found between code fences', async () => {
    const text = `\`\`\`json\n${JSON.stringify({ data: [visit] }, undefined, 1)}\n\`\`\`\n`;
    expect((await importing(text, VISITS)).client.log).toHaveLength(1);
  });

  it.each([
    [[{ orders: [visit], customers: [visit] }], '1 record in another list, such as "customers"'],
    [[{ orders: [visit] }, { errors: 'Too many requests' }], 'line 2: it has no list "orders"'],
    [[{ orders: [] }], 'The file has no records.'],
  ])('are not missed in silence: %j', async (pages, message) => {
    const { stderr } = await importing(pages.map((page) => JSON.stringify(page)).join('\n'), VISITS);
    expect(stderr).toContain(message);
  });

  it('are all kept when several of one line are bad', async () => {
    const path = join(await temporaryDirectory(), 'refused.jsonl');
    const bad = [
      { ...visit, ticket: '' },
      { ...visit, ticket: null },
    ];
    await importing(JSON.stringify({ data: [bad[0], visit, bad[1]] }), VISITS, '--refused', path);
    expect(readFileSync(path, 'utf8')).toBe(bad.map((record) => `${JSON.stringify(record)}\n`).join(''));
  });

  it('come with a warning if the last page is missing', async () => {
    const page = (has_more: boolean) => `${JSON.stringify({ data: [visit], has_more })}\n`;
    expect((await importing(page(true), VISITS)).stderr).toContain('only a part of the list');
    expect((await importing(page(true) + page(false), VISITS)).stderr).not.toContain('only a part');
  });

  it.each<[object, string]>([
    [{ object: 'list', data: [{ id: 'co_1', object: 'coupon' }] }, 'a Stripe object of the kind "coupon"'],
    [{ batch: [{ type: 'page', messageId: 'm', userId: 'u' }] }, 'a Segment message'],
    [{ order: visit }, 'a record of another system with the fields ticket, guest, remark'],
  ])('are described if no mapping knows them: %j', async (answer, kind) => {
    const { exitCode, stderr } = await importing(JSON.stringify(answer));
    expect(exitCode).toBe(2);
    expect(stderr).toContain(`It looks like ${kind}`);
    expect(stderr).toContain('--mapping');
  });
});

describe('a mapping that is no JSON', () => {
  it.each([
    ['{\n  "customerId": "guest",\n}', 'line 3, column 1: property name expected'],
    ['{\n  "customerId": ["a",]\n}', 'line 2, column 22: value expected'],
    ['{\n  "a": 1\n  "b": 2\n}', 'line 3, column 3: comma expected'],
    ['{ // visits\n}', 'line 1, column 3: invalid comment token'],
    [`{"metadata":${'{"members":'.repeat(9000)}1${'}'.repeat(9001)}`, 'nested more than 64 levels deep'],
  ])('is refused with the place (%#)', async (text, message) => {
    const { exitCode, stderr } = await importing('ticket,guest\n', text);
    expect(exitCode).toBe(2);
    expect(stderr).toContain(message);
  });

  it('has a fault exactly when JSON.parse fails', async () => {
    const token = fc.constantFrom(
      '{',
      '}',
      '[',
      ']',
      ',',
      ':',
      '"a"',
      '"',
      '1',
      '-',
      'null',
      ' ',
      '\n',
      '\\',
    );
    const text = fc.oneof(fc.json(), fc.string({ unit: token, maxLength: 7 }));
    const property = fc.property(text, (json) => {
      try {
        checkJsonSyntax(json, 'mapping.json', 64);
      } catch {
        expect(() => JSON.parse(json)).toThrow();
        return;
      }
      JSON.parse(json);
    });
    await fc.assert(property, { numRuns: 5000 });
  });
});

describe('a table that a spreadsheet has saved', () => {
  it('may have years of two digits and phone numbers with extensions', async () => {
    const { exitCode, stdout } = await importing(
      'Record ID,First Name,Last Name,Email,Phone Number,Create Date\n' +
        '1,Ole,Vik,ole@example.org,(555) 010-0199 ext. 204,2/3/22 8:05\n',
      undefined,
      ...['--dates', 'month-first', '--dry-run'],
    );
    expect(exitCode).toBe(0);
    expect(stdout).toMatch(/2022-02-03T08:05.*ext\. 204/);
  });

  it('is asked about amounts that all have three decimals', async () => {
    const text =
      'order_number,order_date,status,order_total,order_currency,billing_email\n' +
      '5,2024-05-06,completed,8.250,EUR,k@example.org\n';
    expect((await importing(text)).stderr).toContain('"8.250" can be read in two ways: say --decimal');
    const { client } = await importing(text, undefined, '--decimal', 'point');
    expect(client.log.find(({ type }) => type === 'order-placed')?.data).toMatchObject({
      total: { amountMinor: 825 },
    });
  });
});
