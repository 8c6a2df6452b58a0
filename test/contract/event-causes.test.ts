import { describe, expect, it } from 'vitest';
import type { AppendRequest } from '../../src/core/customer-store.js';
import { LIMITS } from '../../src/core/limits.js';
import { customerModel, defineAggregate, filter, z } from '../../src/core/model/index.js';
import { NO_BYTES, utf8Bytes, utf8Text } from '../../src/lib/binary/bytes.js';
import { uuidText } from '../../src/lib/uuid/uuid.js';
import { ConsumedNode, done, failure, MAIL, nameOf } from '../support/consumed-node.js';
import { anyCall } from '../support/open-node.js';
import { anEvent, anOrder, appendIdOf, aRemove, aWrite, eventsOf } from '../support/store-requests.js';
import { onEmbeddedEngine, openConsumedNode } from './engine.js';

const invoices = defineAggregate({
  type: 'invoices',
  stateVersion: 1,
  initial: [] as string[],
  events: {
    issued: {
      schema: z.object({ id: z.string() }),
      allow: (ids, { data }) => (data.id === 'bad' || ids.includes(data.id) ? 'refused' : true),
      fold: (ids, { data }) => [...ids, data.id],
    },
  },
});
const model = customerModel.withAggregates([invoices]);
const INVOICES = { aggregateType: 'invoices' };
const APPEND_ID = uuidText(appendIdOf(7));
const CAUSE = { appendId: APPEND_ID, aggregate: 'customer', revision: 0 };
const consumerChain = ['mail'];

const json = (value: object) => utf8Bytes(JSON.stringify(value));
const invoice = (id: string, metadata?: object) => ({
  ...anEvent('issued', { id }),
  metadata: metadata ? json(metadata) : NO_BYTES,
});
const write = (customerId: string, ...events: ReturnType<typeof invoice>[]) =>
  aWrite(customerId, [], { streams: [{ ...INVOICES, expected: { kind: 'any' }, events }] });
const issue = (customerId: string, id: string, metadata?: object) =>
  done({ writes: [write(customerId, invoice(id, metadata))] });
const timer = (name: string) => done({ later: [{ name, afterMs: 0, data: NO_BYTES }] });
const order = (correlationId: unknown = 'c-1'): Partial<AppendRequest> => ({
  appendId: appendIdOf(7),
  events: [{ ...anOrder('1'), metadata: json({ correlationId, ip: '192.0.2.1' }) }],
});

/** Finishes the next delivery with each outcome. */
async function work(mail: ConsumedNode, ...outcomes: Parameters<ConsumedNode['finish']>[1][]) {
  for (const outcome of outcomes) expect(await mail.finish(await mail.take(1), outcome)).toBeUndefined();
}

/** Waits for the customer's invoices, and returns their metadata. */
async function metadataOf({ node }: ConsumedNode, customerId: string, count = 1) {
  const read = () => eventsOf(node.store, customerId, INVOICES).catch(() => []);
  await expect.poll(async () => (await read()).length).toBe(count);
  return (await read()).map(({ metadata }) => JSON.parse(utf8Text(metadata)));
}

async function withOrder(customerId = 'ana', request = order()) {
  const mail = await openConsumedNode({ model });
  await mail.append(customerId, request);
  return mail;
}

describe("a consumer's event", () => {
  it('names its cause, and has its correlation id unless the handler gives one', async () => {
    const mail = await withOrder();
    const own = { correlationId: 'own', causedBy: 'forged', note: 1 };
    await work(mail, done({ writes: [write('ana', invoice('1'), invoice('2', own))] }));
    expect(await metadataOf(mail, 'ana', 2)).toEqual([
      { consumerChain, causedBy: CAUSE, correlationId: 'c-1' },
      { consumerChain, causedBy: CAUSE, correlationId: 'own', note: 1 },
    ]);
  });

  it.each([
    [42, 42],
    ['x'.repeat(255), 'x'.repeat(255)],
    ['x'.repeat(256), undefined],
    [{ email: 'ana@example.com' }, undefined],
  ])('gets only a short text or an integer as its correlation id: %#', async (given, copied) => {
    const mail = await withOrder('ana', order(given));
    await work(mail, issue('ana', '1'));
    expect((await metadataOf(mail, 'ana'))[0].correlationId).toBe(copied);
  });

  it('keeps the first cause through a series of timers, a parked timer and a restart', async () => {
    const mail = await withOrder();
    await work(mail, timer('remind'), timer('renew'), failure({ isParked: true }));
    await mail.restart({ model });
    await mail.ask();
    await expect.poll(() => mail.change('retry')).toBe(1);
    await work(mail, issue('ana', '1'));
    expect(await metadataOf(mail, 'ana')).toEqual([
      { consumerChain, causedBy: { ...CAUSE, timer: 'renew' }, correlationId: 'c-1' },
    ]);
  });

  it('names a parked event that is retried after later ones', async () => {
    const mail = await withOrder();
    await work(mail, failure({ isParked: true }));
    await mail.handle('ana', done());
    await mail.change('retry');
    await work(mail, issue('ana', '1'));
    expect(await metadataOf(mail, 'ana')).toMatchObject([{ causedBy: CAUSE }]);
  });

  it.each([
    ['an event', [], CAUSE],
    ['a timer', [timer('renew')], { ...CAUSE, timer: 'renew' }],
  ])('that compensates has the cause of the refused write: %s', async (_, before, causedBy) => {
    const mail = await withOrder();
    mail.request = { consumer: { ...MAIL, refusalMode: 'handle' } };
    await work(mail, ...before, issue('bob', 'bad'), issue('ana', 'refund'));
    expect(await metadataOf(mail, 'ana')).toEqual([{ consumerChain, causedBy, correlationId: 'c-1' }]);
  });

  it('has its cause in a result of the largest size', async () => {
    const mail = await withOrder();
    const id = 'x'.repeat(LIMITS.consumerWritesBytesMax - '{"id":""}'.length);
    await work(mail, issue('ana', id));
    expect(await metadataOf(mail, 'ana')).toMatchObject([{ causedBy: CAUSE }]);
  });

  it('is stored without a cause if its result would grow too large', async () => {
    const mail = await withOrder('ana', order('\u0001'.repeat(255)));
    const events = Array.from({ length: 700 }, (_, at) => invoice(`${at}`, { causedBy: 'forged' }));
    await work(mail, done({ writes: [write('ana', ...events)] }));
    expect((await metadataOf(mail, 'ana', 700))[0]).toEqual({ consumerChain });
  });

  it.each([
    [['metadata', 'correlationId'], '[redacted]'],
    [['metadata', 'ip'], 'c-1'],
  ])('after a redaction of %j gets the correlation id %s from a timer', async (path, correlationId) => {
    const mail = await withOrder();
    await work(mail, timer('renew'));
    const request = { customerId: 'ana', aggregateType: 'customer', revision: 0, replacement: NO_BYTES };
    await mail.node.store.redact({ ...request, path }, anyCall);
    await work(mail, issue('ana', '1'));
    expect(await metadataOf(mail, 'ana')).toMatchObject([{ correlationId }]);
  });

  it('gets no redacted correlation id from a parked write', async () => {
    const mail = await withOrder();
    await mail.node.store.write(write('bob', invoice('taken')), anyCall);
    await work(mail, issue('bob', 'taken'));
    const request = { customerId: 'ana', aggregateType: 'customer', revision: 0, replacement: NO_BYTES };
    await expect.poll(mail.view).toMatchObject({ parkedCount: 1 });
    await mail.node.store.redact({ ...request, path: ['metadata', 'correlationId'] }, anyCall);
    await mail.node.store.remove(aRemove('bob'), anyCall);
    await expect.poll(() => mail.change('retry')).toBe(1);
    // A retry begins only when a process asks for work.
    await expect.poll(() => mail.ask().then(mail.view)).toMatchObject({ parkedCount: 0 });
    expect(await metadataOf(mail, 'bob')).toMatchObject([{ correlationId: '[redacted]' }]);
  });

  onEmbeddedEngine(() => {
    it('leaves no redacted correlation id in the row of a timer', async () => {
      const mail = await withOrder('ana', order('secret-id'));
      await work(mail, done({ later: [{ name: 'renew', afterMs: 86_400_000, data: NO_BYTES }] }));
      const rowsWith = async (text: string) => {
        const rows = await Promise.all(
          mail.node.partitions.map((partition) => {
            const scope = partition.scope();
            return scope.page(scope.keys.all('total'), { limit: 100 });
          }),
        );
        return rows.flat().filter(({ value }) => Buffer.from(value).includes(text)).length;
      };
      expect([await rowsWith('renew'), await rowsWith('secret-id')]).toEqual([1, 0]);
    });
  });
});

describe("another customer's event", () => {
  it('is marked, and keeps a correlation id that merely has the letters of the id', async () => {
    const mail = await withOrder('ana', order('banana'));
    await work(mail, issue('bob', '1'));
    expect(await metadataOf(mail, 'bob')).toEqual([
      { consumerChain, causedBy: { ...CAUSE, otherCustomer: true }, correlationId: 'banana' },
    ]);
  });

  it('gets no id of the causing customer as a URL spells it', async () => {
    const mail = await withOrder('ana@example.com', order('/customers/ana%40example.com'));
    await work(mail, issue('bob', '1'));
    expect(await metadataOf(mail, 'bob')).toMatchObject([{ correlationId: '[redacted]' }]);
  });

  it('gets no id of the causing customer in the append id, the timer or the correlation id', async () => {
    const mail = await withOrder(APPEND_ID, order(`checkout/${APPEND_ID}/1`));
    await work(mail, timer(`renew-${APPEND_ID}`), issue('bob', '1'));
    const causedBy = { ...CAUSE, appendId: '[redacted]', timer: '[redacted]', otherCustomer: true };
    expect(await metadataOf(mail, 'bob')).toEqual([{ consumerChain, causedBy, correlationId: '[redacted]' }]);
  });
});

onEmbeddedEngine(() => {
  const keep = ({ data }: { data: { id: string } }) => data.id !== 'dropped';
  const filtering = model.withAggregates([], [], [filter({ name: 'drops', of: invoices, keep })]);

  describe.each([undefined, 'report', 'handle'] as const)('with the refusal mode %s', (refusalMode) => {
    it.each([
      ['a rule', model, ['1']],
      ['a stage', filtering, ['1', 'dropped']],
    ])('a write counts once when it is repeated with other metadata, under %s', async (_, model, ids) => {
      const mail = await ConsumedNode.open({ model });
      mail.request = { consumer: { ...MAIL, refusalMode } };
      // An earlier release stored the same write without its cause.
      const outcome = (run: number) => done({ writes: ids.map((id) => write('bob', invoice(id, { run }))) });
      await mail.append('ana', order());
      await mail.append('ana');
      await work(mail, outcome(1), done());
      await mail.ask({ isLeaving: true });
      await mail.change('forget');
      await work(mail, outcome(2));
      // The next event comes only when the writes are done, and after any refusal.
      expect((await mail.take(1)).map(nameOf)).toEqual(['ana 1']);
      expect(await mail.view()).toMatchObject({ events: [] });
      expect(await metadataOf(mail, 'bob')).toMatchObject([{ run: 1 }]);
    });
  });
});
