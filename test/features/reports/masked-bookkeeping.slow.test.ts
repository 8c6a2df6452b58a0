/**
 * Programs can write any metadata. Whatever they write, a masked account sees nothing personal in it, and gets the
 * right sums or an error. law/masked-sales.ts checks the metadata that Ringfold writes.
 */
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { z } from 'zod';
import { sha256Digest } from '../../../src/adapters/sha256-digest.js';
import type { Client, NewEvent } from '../../../src/client/index.js';
import { defineAggregate } from '../../../src/core/model/index.js';
import { LEDGER_METADATA_FIELDS } from '../../../src/core/shop/sales/bookkeeping.js';
import { ledgerOf } from '../../../src/core/shop/sales/ledger.js';
import { parseSaleData } from '../../../src/core/shop/sales/sale-data.js';
import { viewsOf } from '../../../src/core/shop/sales/sales-view.js';
import type { StartNodeOptions } from '../../../src/embedded.js';
import type { Prng } from '../../../src/lib/numbers/prng.js';
import { collect } from '../../support/collect.js';
import { startGuardedNode } from '../../support/guarded-node.js';
import { seededPrng } from '../../support/seeds.js';
import { temporaryDirectory } from '../../support/temporary-directory.js';
import { filesWith, orderEvent, sqlAt } from '../../tools/sql.js';

const PERSONAL = ['Qzana Qzberg', 'qzana1985@example.com', 'Qzweg 12, Bonn', '+4917655501', '0176 55501'];
const TRACES = /qz|55501/i;

async function start(options?: StartNodeOptions) {
  const guarded = await startGuardedNode(options);
  onTestFinished(() => guarded.stop());
  const token = await guarded.grant('analyst', { read: ['customer'], masked: true });
  return { ...guarded, analyst: guarded.clientWith(token), sql: sqlAt(guarded.node.address, token) };
}

function randomEvent(random: Prng): NewEvent {
  const text = random.pick(PERSONAL);
  const address = PERSONAL[1]!;
  const orderId = random.pick(['1', '2']);
  const type = random.pick(['order-placed', 'payment-received', 'payment-received', 'payment-refunded']);
  const event = orderEvent(type, orderId, random.pick([100, 200]));
  const data =
    type === 'order-placed' || random.chance(0.3) ? event.data : { amount: Object(event.data).amount };
  const quoted = { ...Object(orderEvent(type, orderId, 300).data), reason: text, [text]: 1 };
  const reported = {
    id: random.pick(['a', 'b', 'c']),
    by: 'report',
    asOfMs: random.pick([1, 2]),
    note: text,
  };
  const usual = {
    source: random.pick(['shopify', 'stripe', 'till', 'web shop', 'Kasse Köln']),
    paymentReference: random.pick(['ch_1', 'ch_2 pi_2', 7]),
    orderReference: random.pick([orderId, '#2', 'id:9']),
    description: `Order #${orderId} for ${text}`,
    reported,
    correctedTo: [{ type, data: quoted, text }],
    customerNumber: text,
    [text]: text,
  };
  const odd = random.pick<object>([
    { [random.pick(LEDGER_METADATA_FIELDS)]: random.pick([text, [text], [[text]], { text }, { [text]: 1 }]) },
    { description: `Order ${address}` },
    { reported: { ...reported, [random.pick(['id', 'namesakeId'])]: text } },
    { reported: { ...reported, shop: address } },
    { reported: { ...reported, also: [{ id: text, type: 'payment-received' }] } },
    {
      correctedTo: [
        { type, data: { ...quoted, [random.pick(['orderId', 'method', 'amount', 'items'])]: text } },
      ],
    },
  ]);
  const metadata = Object.fromEntries(Object.entries(usual).filter(() => random.chance(0.6)));
  return { type, data, metadata: { ...metadata, ...(random.chance(0.3) && odd) } };
}

async function readSales(client: Client, customerIds: readonly string[]) {
  const events = (await Promise.all(customerIds.map((id) => collect(client.read(id))))).flat();
  const ledger = ledgerOf(
    events.map((event) => ({
      ...event,
      revision: Number(event.revision),
      occurredAtMs: event.occurredAt.getTime(),
      recordedAtMs: event.recordedAt.getTime(),
    })),
    sha256Digest,
  );
  const sums = [...viewsOf(ledger)].map(({ orders, surplus, adjustments }) => ({
    orders: orders.map(({ placement: _, itemsEvent: _items, sources, ...order }) => ({
      ...order,
      // Masks replace a source of several words with a digest.
      sources: sources.map((source) => (/ |^digest:/.test(source) ? 'unnamed' : source)).sort(),
    })),
    surplus: surplus.map(({ customerId, revision }) => [customerId, revision]),
    adjustments: adjustments.map(({ type, data }) => [type, parseSaleData(data)]),
  }));
  return { metadata: events.map(({ metadata }) => metadata), sums };
}

it('shows nothing personal, and calls the bookkeeping complete only if it gives the same sums', async () => {
  const { root, analyst } = await start();
  const counts = { complete: 0, partial: 0 };
  for (let index = 0; index < 300; index++) {
    const random = seededPrng(1, index);
    const ids = [`a${index}`, `b${index}`];
    for (const id of ids) await root.append(id, [randomEvent(random), randomEvent(random)]);
    const [stored, masked] = await Promise.all([readSales(root, ids), readSales(analyst, ids)]);
    const history = JSON.stringify(stored.metadata);
    expect(JSON.stringify(masked.metadata), history).not.toMatch(TRACES);
    const isComplete = masked.metadata.every(({ bookkeeping }) => bookkeeping === 'complete');
    if (isComplete) expect(masked.sums, history).toEqual(stored.sums);
    counts[isComplete ? 'complete' : 'partial']++;
  }
  expect(Math.min(counts.complete, counts.partial)).toBeGreaterThan(50);
});

it('gives the sums of a source whose name has several words', async () => {
  const { root, sql } = await start();
  const events = [orderEvent('order-placed', '1', 100), orderEvent('payment-received', '1', 100)];
  await root.append(
    'ana',
    events.map((event) => ({ ...event, metadata: { source: 'web shop' } })),
  );
  expect(await sql.rows('select paid from orders')).toEqual([[1]]);
});

it('refuses sums while text stands for an id, but still erases from a mirror', async () => {
  const { root, sql, command, rootToken } = await start();
  const directory = await temporaryDirectory();
  const mirror = ['--mirror', join(directory, 'shop.duckdb')];
  await root.append('gone', orderEvent('order-placed', 'Qzorder', 100));
  expect(await sql.command(['from orders', ...mirror])).toMatchObject({ exitCode: 0, stderr: '' });
  await root.remove('gone');
  await root.append('ana', [
    orderEvent('order-placed', '1', 100),
    { ...orderEvent('payment-received', '1', 100), metadata: { paymentReference: PERSONAL[0] } },
  ]);
  for (const words of [['from payments'], ['from customers', ...mirror]]) {
    const refused = await sql.command(words);
    expect(refused).toMatchObject({ exitCode: 10, stdout: '' });
    expect(refused.stderr.replaceAll(/\s+/g, ' ')).toMatch(/revision 1 of "ana".*analyst --unmasked/);
  }
  expect(await filesWith(directory, 'Qzorder')).toEqual([]);
  expect(await sql.rows('select customer_id from customers')).toEqual([['ana']]);
  await command(rootToken, ['redact', 'ana', '1', 'metadata.paymentReference']);
  expect(await sql.rows('select paid from orders', ...mirror)).toEqual([[1]]);
});

it("shows no bookkeeping and refuses sums if the user's own model masks amounts", async () => {
  const customer = defineAggregate({
    type: 'customer',
    stateVersion: 1,
    initial: {},
    mask: [],
    events: { 'order-placed': { schema: z.looseObject({}), mask: ['total'], fold: (state) => state } },
  });
  const { root, analyst, sql } = await start({ aggregates: [customer] });
  await root.append('ana', { ...orderEvent('order-placed', '1', 100), metadata: { sumWithDispute: 100 } });
  expect((await collect(analyst.read('ana')))[0]!.metadata).toEqual({ bookkeeping: 'partial' });
  expect(await sql.command(['from orders'])).toMatchObject({ exitCode: 10, stdout: '' });
});
