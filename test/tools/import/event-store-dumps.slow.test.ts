import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import * as fc from 'fast-check';
import Papa from 'papaparse';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { type Client, connect } from '../../../src/client/index.js';
import { sourceOf } from '../../../src/features/write-keys/webhook-key.js';
import { AppendIds } from '../../../src/tools/import/append-ids.js';
import { RevisionSorter } from '../../../src/tools/import/read/rows/revision-sorter.js';
import { collect } from '../../support/collect.js';
import { runAt, startRealNode } from '../../support/real-node.js';
import { temporaryDirectory } from '../../support/temporary-directory.js';

let node: Awaited<ReturnType<typeof startRealNode>>;
let client: Client;
beforeAll(async () => {
  node = await startRealNode({ partitions: 2 });
  client = connect({ address: node.address });
});
afterAll(() => client.close().then(() => node.stop()));

const TIME = '2026-03-02T10:00:00.1200000Z';
const EVENT = { type: '{eventType}', key: '{eventId}', time: 'updated', data: 'data' };
const FEED = { customerId: 'streamId', aggregate: 'activity', metadata: 'metaData', events: [EVENT] };
const WITH_BODY = {
  ...FEED,
  metadata: {},
  events: [{ ...EVENT, data: { body: { column: 'data', as: 'json' }, author: 'author' } }],
};

let streamCount = 0;
const newStream = () => `basket-${++streamCount}`;
const range = (from: number, to: number) => Array.from({ length: to - from }, (_, at) => from + at);

const entryOf = (streamId: string, eventNumber: number, more: object = {}) => ({
  eventId: `${streamId}/${eventNumber}`,
  eventType: 'Counted',
  eventNumber,
  data: JSON.stringify({ n: eventNumber }),
  streamId,
  updated: TIME,
  ...more,
});
const entriesOf = (streamId: string, from: number, to: number) =>
  range(from, to)
    .map((number) => entryOf(streamId, number))
    .reverse();
const pageOf = (entries: object[]) => ({
  id: 'http://127.0.0.1:2113/streams/%24ce-basket',
  updated: TIME,
  streamId: '$ce-basket',
  links: [{ uri: 'http://127.0.0.1:2113/streams/%24ce-basket', relation: 'self' }],
  entries,
});
const feedOf = (...pages: object[][]) => pages.map((page) => JSON.stringify(pageOf(page), null, 2)).join('');
const linesOf = (records: object[]) => records.map((record) => `${JSON.stringify(record)}\n`).join('');

async function importing(mapping: object, stdin: string, ...words: string[]) {
  const path = join(await temporaryDirectory(), 'mapping.json');
  await writeFile(path, JSON.stringify(mapping));
  const { exitCode, stdout, stderr } = await runAt(node, ['import', '-', '--mapping', path, ...words], {
    stdin,
  });
  return { exitCode, stdout, notes: stderr.replace(/\s+/g, ' ') };
}

async function eventsOf(customerId: string, aggregate = 'activity') {
  const { status } = await client.get(customerId, { aggregate });
  return status === 'found' ? await collect(client.read(customerId, { aggregate })) : [];
}
const dataOf = async (customerId: string) => (await eventsOf(customerId)).map(({ data }) => data);
const numbersOf = async (customerId: string) => (await dataOf(customerId)).map((data) => Object(data).n);

describe('the data of a dump', () => {
  // Text cells are normalised to NFC and lose their no-break spaces, which data must not.
  const data = { text: 'e\u0301\u00a0"\\\n', items: [{ streamId: 'x' }, { sku: 2 }], none: null };
  const metaData = { $correlationId: 'c-1' };
  const asTexts = { data: JSON.stringify(data), metaData: JSON.stringify(metaData) };

  it.each<[string, (stream: string) => string]>([
    ['texts in a feed', (stream) => feedOf([entryOf(stream, 0, asTexts)])],
    ['objects in a feed', (stream) => feedOf([entryOf(stream, 0, { data, metaData })])],
    [
      'texts in an array of pages',
      (stream) => JSON.stringify([pageOf([]), pageOf([entryOf(stream, 0, asTexts)])]),
    ],
    ['texts in JSON lines', (stream) => linesOf([entryOf(stream, 0, asTexts)])],
    ['objects in JSON lines', (stream) => linesOf([entryOf(stream, 0, { data, metaData })])],
    ['objects in an array', (stream) => JSON.stringify([entryOf(stream, 0, { data, metaData })])],
    ['cells of a table', (stream) => Papa.unparse([entryOf(stream, 0, asTexts)])],
  ])('is taken whole from %s', async (_, fileOf) => {
    const stream = newStream();
    expect(await importing(FEED, fileOf(stream))).toMatchObject({ exitCode: 0, notes: '' });
    const events = await eventsOf(stream);
    expect(events.map((event) => [event.data, event.metadata])).toEqual([[data, metaData]]);
  });

  it('is empty for an empty cell, and keeps the digits of a long number', async () => {
    const stream = newStream();
    const cells = ['', null, '{"id":12345678901234567890}'];
    await importing(FEED, linesOf(cells.map((cell, at) => entryOf(stream, at, { data: cell }))));
    expect(await dataOf(stream)).toEqual([{}, {}, { id: '12345678901234567890' }]);
  });

  it.each([
    [{ data: undefined }, 'it has no field "data"'],
    [{ data: '<xml/>' }, 'column "data": "<xml/>" is not JSON'],
    [{ data: `${'['.repeat(9000)}${']'.repeat(9000)}` }, 'levels deep'],
    [{ metaData: '[1]' }, 'is no JSON object'],
  ])('stops the import after the earlier revisions if it is unusable: %#', async (fault, message) => {
    const stream = newStream();
    const file = feedOf([entryOf(stream, 2), entryOf(stream, 1, fault), entryOf(stream, 0)]);
    const { exitCode, notes } = await importing(FEED, file);
    expect([exitCode, await numbersOf(stream)]).toEqual([2, [0]]);
    expect(notes).toContain(message);
    expect(notes).toContain('A part of the dump was imported');
  });

  it('is parsed by "as": "json", and a text that an earlier release stored is no conflict', async () => {
    const author = { name: 'Ida' };
    const stream = newStream();
    await client.appendMany([
      {
        customerId: stream,
        aggregate: 'activity',
        appendId: new AppendIds('').ofKey('activity', `${stream}/0`),
        events: [{ type: 'Counted', data: { body: '{"n":0}', author }, occurredAt: new Date(TIME) }],
      },
    ]);
    const file = feedOf([
      entryOf(stream, 2, { data: '12' }),
      entryOf(stream, 1),
      entryOf(stream, 0, { author }),
    ]);
    for (const onChange of ['fail', 'correct'])
      expect(await importing(WITH_BODY, file, '--on-change', onChange)).toMatchObject({ exitCode: 0 });
    expect(await dataOf(stream)).toEqual([{ body: '{"n":0}', author }, { body: { n: 1 } }, { body: '12' }]);
  });

  it('cannot be taken whole by a webhook key', () => {
    const keyWith = (mapping: object) => () =>
      sourceOf({ vendor: 'stripe', mapping: JSON.stringify(mapping) });
    expect(keyWith(FEED)).toThrow('only an import');
    expect(keyWith({ ...WITH_BODY, revision: 'n' })).toThrow('remove "revision"');
    expect(keyWith(WITH_BODY)).not.toThrow();
  });
});

describe('a record that is no page of a feed', () => {
  const signed = { type: 'Signed', key: 'signed-{id}', data: { id: 'id' } };
  const won = { type: 'Won', key: 'won-{prize}', when: [{ column: 'prize', given: true }], data: {} };
  const mappingOf = (...events: object[]) => ({ customerId: 'user', aggregate: 'activity', events });

  it.each([[[]], [['a']], [[{ id: 'old', user: 'other', prize: 'cup' }]]])(
    'is imported although it lacks the key of one event, and has the entries %j',
    async (entries) => {
      const user = newStream();
      await importing(mappingOf(signed, won), linesOf([{ id: 'a', user, entries }]));
      expect(await dataOf(user)).toEqual([{ id: 'a' }]);
    },
  );

  it('does not hide the later records if it has no key at all', async () => {
    const user = newStream();
    const records = [{ user }, { user, prize: 'cup' }].map((record) => ({ ...record, entries: [] }));
    await importing(mappingOf(won), linesOf(records));
    expect(await dataOf(user)).toEqual([{}]);
  });
});

describe('the order of a dump', () => {
  it('does not depend on the order of the file, its format, repeats or an earlier part', async () => {
    const formats = [
      (entries: object[]) => feedOf(entries.slice(0, 7), entries.slice(7)),
      linesOf,
      (entries: object[]) => `${Papa.unparse(entries)}\r\n`,
    ];
    const shuffled = fc.shuffledSubarray([...range(0, 36), 4, 30], { minLength: 38 });
    const law = fc.property(
      shuffled,
      fc.nat(2),
      fc.nat(12),
      fc.boolean(),
      async (order, format, part, isText) => {
        const streams = [newStream(), newStream(), newStream()];
        const entries = order.map((at) => entryOf(streams[at % 3]!, Math.floor(at / 3)));
        const fileOf = (some: typeof entries) =>
          formats[format]!(
            some.map((entry) => ({
              ...entry,
              ...(isText && { eventNumber: `${entry.eventNumber}` }),
              metaData: '',
            })),
          );
        for (const end of [part + 1, 12]) {
          const file = fileOf(entries.filter(({ eventNumber }) => eventNumber < end));
          expect(await importing(FEED, file)).toMatchObject({ exitCode: 0, notes: '' });
        }
        for (const stream of streams) expect(await numbersOf(stream)).toEqual(range(0, 12));
      },
    );
    await fc.assert(law, { seed: 6, numRuns: 12 });
  });

  it('holds across many batches, and a longer dump with overlapping pages adds only its new events', async () => {
    const stream = newStream();
    await importing(FEED, feedOf(entriesOf(stream, 0, 2)));
    const file = feedOf(entriesOf(stream, 0, 1500), entriesOf(stream, 1, 1500));
    expect(await importing(FEED, file)).toMatchObject({ exitCode: 0, notes: '' });
    expect(await numbersOf(stream)).toEqual(range(0, 1500));
  });

  it('decides which version of an event is the last one', async () => {
    const stream = newStream();
    const data = { orderId: 'no', itemCount: { value: 1 }, total: { amount: 'total' } };
    const events = [{ type: 'order-placed', key: 'order-{no}', data }];
    const rows = [2, 1, 0].map((revision) => `${stream},${revision},7,${10 * (revision + 1)}`);
    const mapping = { customerId: 'stream', revision: 'seq', currency: 'EUR', events };
    await importing(mapping, ['stream,seq,no,total', ...rows, ''].join('\n'), '--on-change', 'correct');
    const amounts = (await eventsOf(stream, 'customer')).map(({ data }) => Object(data).total.amountMinor);
    expect(amounts.reduce((sum, amount) => sum + amount)).toBe(3000);
  });

  it('is shown by a dry run', async () => {
    const { stdout } = await importing(FEED, feedOf(entriesOf(newStream(), 0, 2)), '--dry-run');
    expect(stdout).toMatch(/"n": ?0.*"n": ?1.*sorted by "eventNumber"/s);
  });

  it('leaves no hole in other streams when the node refuses an event', async () => {
    const [stream, other] = [newStream(), newStream()];
    const entries = range(0, 3000)
      .flatMap((number) => entryOf(stream, number))
      .reverse();
    const refused = entryOf(other, 0, { eventType: 'a\u0001b' });
    // The refused event is sent early, and its line is in the middle of the revisions that still wait.
    const file = linesOf([entryOf(other, 1), ...entries.slice(0, 2400), refused, ...entries.slice(2400)]);
    expect(await importing(FEED, file)).toMatchObject({ exitCode: 2 });
    const numbers = await numbersOf(stream);
    expect(numbers).toEqual(range(0, numbers.length));
  });

  it("leaves out the store's own events and links to deleted events", async () => {
    const stream = newStream();
    const file = feedOf([
      { title: '3@basket-0', updated: TIME, summary: '$>' },
      entryOf(stream, 2),
      entryOf(stream, 1, { eventType: '$>', data: '0@other' }),
      entryOf(`$$${stream}`, 0, { eventType: '$metadata' }),
      entryOf(stream, 0),
    ]);
    const { stdout, notes } = await importing(FEED, file);
    expect([await numbersOf(stream), notes]).toEqual([[0, 2], '']);
    expect(stdout).toContain("2 rows with the event store's own events");
  });

  const TABLE = {
    customerId: 'owner',
    aggregate: 'activity',
    events: [{ type: 'Counted', key: '{n}', data: { n: { column: 'n', as: 'integer' } } }],
  };
  it.each<[string, object, string, string[], number[], string]>([
    ['a serial column that the mapping names', { revision: 'seq' }, 'seq', ['20', '9'], [1, 0], ''],
    [
      'a usual column that the mapping names',
      { revision: 'version' },
      'version',
      ['10', '9'],
      [1, 0],
      'earlier revisions',
    ],
    ['each of several streams of a customer', {}, 'stream_id,version', ['a,2', 'a,1', 'b,1'], [1, 0, 2], ''],
    ['the file, without a column for the stream', {}, 'version', ['2', '1'], [0, 1], ''],
    [
      'the file, if versions repeat',
      {},
      'stream_id,version',
      ['a,2', 'a,1', 'a,1'],
      [0, 1, 2],
      'does not number',
    ],
    [
      'the file, if versions are no numbers',
      {},
      'stream_id,version',
      ['a,2', 'a,1', 'a,v3'],
      [0, 1, 2],
      'does not number',
    ],
    [
      'the file, if positions have gaps',
      {},
      'stream_id,position',
      ['a,0', 'a,900', 'a,30'],
      [0, 1, 2],
      'does not number',
    ],
    [
      'a clear name despite a gap',
      {},
      'stream_id,stream_position',
      ['a,0', 'a,9', 'a,3'],
      [0, 2, 1],
      'lacks the revision',
    ],
    [
      'the file among equal revisions',
      { revision: 'seq' },
      'seq',
      ['1', '0', '0'],
      [1, 2, 0],
      'same revision',
    ],
    [
      'nothing, if a named revision is unreadable',
      { revision: 'seq' },
      'seq',
      ['0', '1.5'],
      [],
      'is no revision',
    ],
    [
      'the revisions, with a warning for a gap',
      { revision: 'seq' },
      'seq',
      ['2', '0'],
      [1, 0],
      'lacks the revision',
    ],
  ])('follows %s', async (_, more, header, rows, numbers, note) => {
    const owner = newStream();
    const lines = [`owner,n,${header}`, ...rows.map((row, at) => `${owner},${at},${row}`)];
    const { notes } = await importing({ ...TABLE, ...more }, `${lines.join('\n')}\n`);
    expect(await numbersOf(owner)).toEqual(numbers);
    expect(notes).toEqual(note === '' ? '' : expect.stringContaining(note));
  });

  it.each([
    ['are serial if no two streams share one', (stream: number) => [stream + 1, stream + 21], ''],
    ['have gaps if two streams share one', () => [1, 21], expect.stringContaining('lacks the revision')],
  ])('has positions that %s', async (_, positionsOf, expected) => {
    const rows = range(0, 10).flatMap((at) => {
      const owner = newStream();
      return positionsOf(at).map((position) => ({ owner, n: position, position }));
    });
    expect((await importing({ ...TABLE, revision: 'position' }, linesOf(rows))).notes).toEqual(expected);
  });

  it('follows a vague name despite a gap if the mapping takes the whole data', async () => {
    const stream = newStream();
    const entries = [2, 0].map((version) => entryOf(stream, version, { eventNumber: undefined, version }));
    expect((await importing(FEED, linesOf(entries))).notes).toContain('lacks the revision');
    expect(await numbersOf(stream)).toEqual([0, 2]);
  });

  it('is not asked of a log whose records all have version 1', async () => {
    const streamId = newStream();
    await client.append(streamId, { type: 'Counted', data: { n: 0 } }, { aggregate: 'activity' });
    const file = linesOf([entryOf(streamId, 1, { eventNumber: undefined, version: 1 })]);
    expect(await importing(FEED, file)).toMatchObject({ exitCode: 0, notes: '' });
  });

  it('stops at an empty revision in a column with a clear name', async () => {
    const stream = newStream();
    const file = linesOf([entryOf(stream, 1), entryOf(stream, 2, { eventNumber: '' }), entryOf(stream, 0)]);
    expect([(await importing(FEED, file, '--keep-going')).exitCode, await numbersOf(stream)]).toEqual([
      2,
      [],
    ]);
  });

  it('continues a dump with two events in each row', async () => {
    const stream = newStream();
    const mapping = { ...FEED, events: [EVENT, { ...EVENT, key: 'again-{eventId}' }] };
    for (const [from, to] of [
      [0, 3],
      [3, 5],
    ] as const)
      expect(await importing(mapping, feedOf(entriesOf(stream, from, to)))).toMatchObject({ exitCode: 0 });
    expect(await numbersOf(stream)).toEqual(range(0, 5).flatMap((n) => [n, n]));
  });

  it("holds back a customer's events after a refused one, except for a withdrawal", async () => {
    const stream = newStream();
    const events = [
      ['consent-given', { purpose: 'letter' }],
      ['unknown', {}],
      ['tagged', { tag: 'vip' }],
      ['consent-withdrawn', { purpose: 'letter' }],
    ] as const;
    const file = linesOf(events.map(([eventType, data], at) => entryOf(stream, at, { eventType, data })));
    expect((await importing({ ...FEED, aggregate: 'customer' }, file, '--keep-going')).exitCode).toBe(1);
    expect((await eventsOf(stream, 'customer')).map(({ type }) => type)).toEqual([
      'consent-given',
      'consent-withdrawn',
    ]);
  });

  it('is refused one record past the limit', () => {
    const sorter = new RevisionSorter(2);
    const add = () => sorter.add({ lineNumber: 1, text: '', cells: [] }, { stream: 'a', revision: 0 });
    add();
    add();
    expect(add).toThrow('more than 2 records, too many to sort by revision');
  });
});

describe('a dump in several files', () => {
  const notesOf = async (...parts: [from: number, to: number][]) => {
    const stream = newStream();
    const notes = [];
    for (const part of parts) notes.push((await importing(FEED, feedOf(entriesOf(stream, ...part)))).notes);
    return notes;
  };
  const BEGINS_LATE = expect.stringContaining('neither in the file nor stored');
  const OUT_OF_ORDER = expect.stringMatching(/^error: .*remove the stream/);

  it('needs no warning if the oldest comes first', async () => {
    expect(await notesOf([0, 3], [3, 6], [5, 9], [0, 9])).toEqual(['', '', '', '']);
  });

  it.each([
    [0, BEGINS_LATE],
    [1, ''],
  ])('judges a step of one revision by another stream that begins at %i', async (first, expected) => {
    const stream = newStream();
    await importing(FEED, feedOf(entriesOf(stream, first, first + 2)));
    const file = feedOf(entriesOf(newStream(), first, 2), entriesOf(stream, 3, 5));
    expect((await importing(FEED, file)).notes).toEqual(expected);
  });

  it("does not miss a first revision that is the store's own event", async () => {
    const stream = newStream();
    const file = feedOf([entryOf(stream, 1), entryOf(stream, 0, { eventType: '$>' })]);
    expect((await importing(FEED, file)).notes).toBe('');
  });

  it('warns if the newest comes first, and refuses the older one', async () => {
    expect(await notesOf([3, 6], [0, 3])).toEqual([BEGINS_LATE, OUT_OF_ORDER]);
  });

  it.each<[string, [from: number, to: number, onRemoved: string][], unknown[]]>([
    [
      'after later revisions',
      [
        [3, 5, 'skip'],
        [0, 5, 'restore'],
      ],
      ['', OUT_OF_ORDER],
    ],
    [
      'in a file of their own',
      [
        [3, 5, 'skip'],
        [0, 3, 'restore'],
      ],
      ['', OUT_OF_ORDER],
    ],
    [
      'in order, and once more',
      [
        [0, 2, 'restore'],
        [2, 5, 'restore'],
        [0, 5, 'restore'],
      ],
      ['', '', ''],
    ],
  ])('judges removed events that are restored %s', async (_, parts, expected) => {
    const stream = newStream();
    await importing(FEED, feedOf(entriesOf(stream, 0, 3)));
    await client.remove(stream);
    const warnings = [];
    for (const [from, to, onRemoved] of parts) {
      const { notes } = await importing(FEED, feedOf(entriesOf(stream, from, to)), '--on-removed', onRemoved);
      warnings.push(/remove the stream|neither in the file/.test(notes) ? notes : '');
    }
    expect(warnings).toEqual(expected);
  });

  it('warns of a skipped file, and does not let the whole dump fill the hole', async () => {
    expect(await notesOf([0, 3], [6, 9], [0, 9])).toEqual(['', BEGINS_LATE, OUT_OF_ORDER]);
  });
});
