import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { Client } from '../../../src/client/types.js';
import { defineAggregate, defineIndex, defineProjection, z } from '../../../src/core/model/index.js';
import type { StartNodeOptions } from '../../../src/embedded.js';
import { NO_BYTES, utf8Bytes, utf8Text } from '../../../src/lib/binary/bytes.js';
import { collect } from '../../support/collect.js';
import { anyCall } from '../../support/open-node.js';
import { newSchemaName } from '../../support/postgres-node.js';
import { hasTestDatabase, sql, type TestDatabase, testDatabase } from '../../support/postgres-server.js';
import { TestCluster } from '../../support/restoring.js';
import { anAppend, eventsOf } from '../../support/store-requests.js';
import { waitUntil } from '../../support/wait-until.js';

const notebook = <Type extends string>(type: Type, more: { retain?: { maxCount: number } } = {}) =>
  defineAggregate({
    type,
    stateVersion: 1,
    initial: { last: null as unknown },
    ...more,
    events: { noted: { schema: z.unknown(), fold: (_, { data }) => ({ last: data }) } },
  });
const notes = notebook('notes');
const aggregates = [notes, notebook('notes-2'), notebook('short', { retain: { maxCount: 4 } })];
const noted = (data: unknown) => ({ type: 'noted', data });
const ofNotes = { aggregate: 'notes' };

describe.runIf(hasTestDatabase())('the view `events`', () => {
  let database: TestDatabase;
  beforeAll(async () => {
    database = await testDatabase();
  });
  afterAll(() => database.stop());

  async function start(options: StartNodeOptions = {}) {
    const schema = newSchemaName();
    const { client, nodes } = await TestCluster.start({
      postgres: database.url,
      postgresSchema: schema,
      partitions: 3,
      aggregates,
      ...options,
    });
    const select = (columns: string, rest = '') =>
      sql(database.url, `select ${columns} from ${schema}.events ${rest}`);
    const revisions = async (customerId: string, aggregate: string) => {
      const rest = `where customer_id = '${customerId}' and aggregate = '${aggregate}' order by 1`;
      return (await select('revision::integer', rest)).map(({ revision }) => revision);
    };
    return { schema, client, store: nodes[0]!.store, select, revisions };
  }

  it('has the columns and values that a client reads', async () => {
    const { client, select } = await start();
    const customers = ['ada', 'ada ', 'Zoë 🦊', "o'brien\\", 'x'.repeat(256)];
    for (const [at, customerId] of customers.entries()) {
      await client.append(customerId, { type: 'tagged', data: { tag: 'new' }, metadata: { by: 'shop' } });
      await client.write(customerId, {
        appends: [
          { aggregate: 'notes', events: [noted({ at }), { ...noted('é'), occurredAt: new Date(1234) }] },
          { aggregate: 'notes-2', events: Array.from({ length: 300 }, (_, count) => noted([count])) },
        ],
        values: [{ name: 'seat', value: at }],
      });
      await client.append(customerId, noted(null), ofNotes);
      await client.append(customerId, noted(false), { aggregate: 'notes-2' });
    }
    await client.values.put('only-values', 'seat', 1);
    await client.identify({ customerId: 'ada', email: 'ada@example.com' });

    const expected = [];
    for (const customerId of customers.toSorted()) {
      for (const aggregate of ['customer', 'notes', 'notes-2']) {
        for await (const event of client.read(customerId, { aggregate })) {
          const { type, version, data, metadata } = event;
          expected.push({
            customer_id: customerId,
            aggregate,
            revision: String(event.revision),
            type,
            version,
            data,
            metadata,
            occurred_at: event.occurredAt,
            recorded_at: event.recordedAt,
          });
        }
      }
    }
    expect(expected).toHaveLength(customers.length * 305);
    const order = 'order by customer_id collate "C", aggregate collate "C", revision';
    expect(await select('*', order)).toEqual(expected);
  });

  it('keeps the text of data and metadata: big numbers, the order of keys, and large events', async () => {
    const { store, select } = await start();
    const texts = [
      '{"z":1,"a":{"y":2,"b":3}}',
      '{"big":9007199254740991,"small":5e-324,"large":1.7976931348623157e+308}',
      '"C:\\\\users\\\\u0000\\\\\\\\ \\" \\n \\u0001 \\u001f"',
      JSON.stringify({ text: 'größer 🦊 '.repeat(15_000) }),
    ];
    const metadata = utf8Bytes('{"z":1e21, "a":1.10,"e":"\\ud83e\\udd8a"}');
    const events = texts.map((text) => ({ type: 'noted', data: utf8Bytes(text), metadata }));
    await store.append(anAppend('ada', events, { aggregateType: 'notes' }), anyCall);
    const stored = await eventsOf(store, 'ada', { aggregateType: 'notes', asStored: true });
    expect(stored.map(({ data }) => utf8Text(data))).toEqual(texts);
    expect(await select('data::text, metadata::text', 'order by revision')).toEqual(
      stored.map((event) => ({ data: utf8Text(event.data), metadata: utf8Text(event.metadata) })),
    );
  });

  it('shows U+0000 as U+FFFD, so that no event can break a query', async () => {
    const { client, select } = await start();
    const cases = [
      ['a\0b', 'a\uFFFDb'],
      ['\\\0', '\\\uFFFD'],
      ['\\u0000', '\\u0000'],
      ['\\\\\0\0', '\\\\\uFFFD\uFFFD'],
    ] as const;
    const events = cases.map(([text]) => ({ ...noted({ text }), metadata: { [text]: 1 } }));
    await client.append('nul\0', events, ofNotes);
    const read = await collect(client.read('nul\0', ofNotes));
    expect(read.map(({ data }) => data)).toEqual(cases.map(([text]) => ({ text })));
    expect(await select("customer_id, data->>'text' as text, metadata::jsonb", 'order by revision')).toEqual(
      cases.map(([, text]) => ({ customer_id: 'nul\uFFFD', text, metadata: { [text]: 1 } })),
    );
  });

  it('has exact times, and -infinity for one before the first that PostgreSQL has', async () => {
    const { store, select } = await start();
    const firstMs = -210_866_803_200_000;
    const times = [0, -1, 1999, -1999, 2 ** 31, 253_402_300_799_999, 8.64e15 - 1001, 8.64e15, firstMs];
    const events = [...times, firstMs - 1, -8.64e15].map((occurredAtMs) => ({
      type: 'noted',
      data: utf8Bytes('1'),
      metadata: NO_BYTES,
      occurredAtMs,
    }));
    await store.append(anAppend('ada', events, { aggregateType: 'notes' }), anyCall);
    const rows = await select('extract(epoch from occurred_at) * 1000 as ms', 'order by revision');
    expect(rows.map(({ ms }) => ms.replace(/\.0+$/, ''))).toEqual([
      ...times.map(String),
      '-Infinity',
      '-Infinity',
    ]);
  });

  it('hides a removed stream at once, and shows only the new events of a customer who returns', async () => {
    const { client, revisions } = await start();
    for (const customerId of ['ada', 'bob'])
      for (const aggregate of ['notes', 'notes-2'])
        await client.append(customerId, [noted(1), noted(2)], { aggregate });
    await client.remove('ada', ofNotes);
    expect([await revisions('ada', 'notes'), await revisions('ada', 'notes-2')]).toEqual([[], [0, 1]]);
    await client.remove('ada');
    expect(await revisions('ada', 'notes-2')).toEqual([]);
    await client.append('ada', noted(3), ofNotes);
    expect([await revisions('ada', 'notes'), await revisions('ada', 'notes-2')]).toEqual([[2], []]);
    expect(await revisions('bob', 'notes')).toEqual([0, 1]);
  });

  it('hides truncated events as soon as a client no longer reads them', async () => {
    const { client, revisions } = await start();
    const ofShort = { aggregate: 'short' };
    for (let at = 0; at < 11; at++) await client.append('ada', [noted(1), noted(2), noted(3)], ofShort);
    const read = async () =>
      (await collect(client.read('ada', ofShort))).map(({ revision }) => Number(revision));
    await waitUntil(async () => (await read()).length < 20, 'the truncation');
    expect(await revisions('ada', 'short')).toEqual(await read());
  });

  it("has no trace of a removed customer's id or data in any table", async () => {
    const views = [
      defineIndex({ name: 'text', version: 1, of: notes, eventKeys: ({ data }) => [String(data)] }),
      defineProjection({
        name: 'latest',
        version: 1,
        from: { aggregate: notes },
        initial: '',
        add: (_, { data }) => String(data),
      }),
    ];
    const { client, schema } = await start({ eraseWithinMs: 1000, aggregates: [...aggregates, ...views] });
    for (const marker of ['MARKER', 'WITNESS']) await leaveTraces(client, marker);
    const consumer = client.consume('mail', { from: 'beginning', onTimer() {} }, ({ data }) => ({
      state: data,
      later: [{ name: String(data), afterMs: 3_600_000 }],
    }));
    const hasCaughtUp = async () => (await client.consumers.list())[0]?.appendsBehind === 0;
    await waitUntil(hasCaughtUp, 'the consumer');
    await consumer.close();
    expect(await client.find('text', {}).toArray()).toHaveLength(2);

    const tablesWith = async (marker: string) => {
      const names = await sql(database.url, 'select tablename from pg_tables where schemaname = $1', [
        schema,
      ]);
      const searches = names.map(
        ({ tablename }) => `select '${tablename}' as name from ${schema}.${tablename} one
          where strpos(one::text, $1) > 0 or strpos(one::text, $2) > 0`,
      );
      const values = [marker, Buffer.from(marker).toString('hex')];
      const found = await sql(database.url, `${searches.join(' union ')} order by 1`, values);
      return found.map(({ name }) => name);
    };
    expect(await tablesWith('MARKER')).toEqual(['commits', 'customers', 'rows']);
    await client.remove('MARKER-id');
    await waitUntil(async () => (await tablesWith('MARKER')).length === 0, 'the erasure');
    expect(await tablesWith('WITNESS')).toEqual(['commits', 'customers', 'rows']);
  });
});

/** Writes enough events for a stored state and a truncation, and a value. */
async function leaveTraces(client: Client, marker: string): Promise<void> {
  const customerId = `${marker}-id`;
  const events = Array.from({ length: 130 }, () => ({ ...noted(marker), metadata: { marker } }));
  await client.append(customerId, events, ofNotes);
  for (let at = 0; at < 3; at++) await client.append(customerId, events.slice(0, 16), { aggregate: 'short' });
  await client.get(customerId, ofNotes);
  await client.values.put(customerId, marker, marker);
}
