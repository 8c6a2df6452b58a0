/** Reports and orders through the client, HTTP and the command line, on one real node with accounts. */

import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { inspect } from 'node:util';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { CALLS } from '../../../src/api/calls.js';
import type { Rights } from '../../../src/core/access/account.js';
import { Caller } from '../../../src/core/access/caller.js';
import { createModel, defineAggregate, z } from '../../../src/core/model/index.js';
import { EXIT } from '../../../src/tools/terminal/exit-codes.js';
import { collect } from '../../support/collect.js';
import { type GuardedNode, startGuardedNode } from '../../support/guarded-node.js';
import { askHttp } from '../../support/http-api.js';
import { day, orderReport, paymentReport } from '../../support/reports.js';
import { ordered } from '../../support/shop-events.js';
import { temporaryDirectory } from '../../support/temporary-directory.js';

const email = 'ana@example.com';
const DENIED = { code: 'PERMISSION_DENIED' };
const of = (customerId: string, order = {}) =>
  orderReport({ id: `of-${customerId}`, ...order }, { customerId });

let shop: GuardedNode;
beforeAll(async () => {
  shop = await startGuardedNode();
  await shop.root.report(
    orderReport({ paidMinor: 3000, placedAt: new Date(day(1)) }, { shop: 'berlin', email }),
  );
});
afterAll(() => shop.stop());

const http = (line: string, json?: unknown) =>
  askHttp(shop.node.httpUrl!, line, { json, headers: { authorization: `Bearer ${shop.rootToken}` } });

it('the client lists all pages of orders', async () => {
  const { root } = shop;
  await root.append(
    'big',
    Array.from({ length: 1000 }, (_, at) => ordered(`B-${at}`, 1, 'EUR', '2019-01-01')),
  );
  await root.report(of('big', { paidMinor: 3000, refundedMinor: 500, cancelledAt: day(2), itemCount: 2 }));
  const orders = await root.orders('big');
  expect(orders).toHaveLength(1001);
  expect(orders[0]).toStrictEqual({
    id: 'of-big',
    customerId: 'big',
    placedAt: new Date(day(1)),
    cancelledAt: new Date(day(2)),
    currency: 'EUR',
    totalMinor: 3400,
    cancelledMinor: 3400,
    paidMinor: 3000,
    refundedMinor: 500,
    netSalesMinor: 0,
    itemCount: 2,
    sources: ['shop'],
    isDoubtful: false,
  });
  expect(await root.orders({ email })).toMatchObject([{ id: '#1002', shop: 'berlin' }]);
  expect(await root.orders('nobody')).toEqual([]);
});

it.each([
  { paidMinor: Number.NaN },
  { cancelledAt: new Date('never') },
  { totalMinor: 1n },
  { id: '\ud83d' },
])('the client refuses what JSON would change: %o', async (order) => {
  await expect(shop.root.report(of('odd', order))).rejects.toMatchObject({
    code: 'INVALID_ARGUMENT',
    message: expect.stringContaining(`order.${Object.keys(order)}`),
  });
});

it('an account that cannot read learns no stored sum and no other customer', async () => {
  const writer = shop.clientWith(await shop.grant('writer', { append: ['customer'] }));
  const { customerId, events } = await writer.report(paymentReport({}, { customerId: 'payer' }));
  expect({ customerId, events }).toEqual({
    customerId: 'payer',
    events: [{ type: 'payment-received', data: {} }],
  });
  expect(await shop.root.orders('ana')).toMatchObject([{ paidMinor: 3400 }]);
  await expect(writer.orders('ana')).rejects.toMatchObject(DENIED);
});

it('a masked account sees nothing from metadata, and cannot ask for an address', async () => {
  const masked = shop.clientWith(
    await shop.grant('masked', { read: ['customer'], append: ['customer'], masked: true }),
  );
  const [order] = await masked.orders('ana');
  expect([order!.totalMinor, order!.shop, order!.sources]).toEqual([3400, undefined, []]);
  await expect(masked.orders({ email })).rejects.toMatchObject(DENIED);
  await expect(masked.report(orderReport({}, { email }))).rejects.toMatchObject(DENIED);
});

it.each([[['total.amountMinor']], [undefined]])(
  'a masked account gets no orders whose events have the mask %j',
  (mask) => {
    const events = { 'order-placed': { schema: z.looseObject({}), mask, fold: () => ({}) } };
    const model = createModel([
      defineAggregate({ type: 'customer', stateVersion: 1, initial: {}, mask: [], events }),
    ]);
    const rights: Partial<Rights> = { read: ['customer'], masked: true };
    const caller = new Caller('masked', rights as Rights);
    const { right } = CALLS.listOrders;
    expect(
      () => right === 'any_caller' || right(caller, { who: 'ana', limit: 1, pageToken: '' }, model),
    ).toThrow('--unmasked');
  },
);

it('the read log names the customers whose orders were listed', async () => {
  const readLog = join(await temporaryDirectory(), 'reads.log');
  const logged = await startGuardedNode({ readLog });
  onTestFinished(() => logged.stop());
  await logged.root.report(orderReport({}, { email }));
  await logged.root.orders({ email });
  await expect.poll(() => readFile(readLog, 'utf8')).toMatch(/"orders".*"customerIds":\["ana"\]/);
});

it('HTTP takes one report or a list, and lists orders', async () => {
  const wrong = await http('POST /v1/reports', [of('ben'), of('cy', { currency: 'euro' })]);
  expect(wrong.json).toMatchObject({ status: 400, details: { index: '1', path: 'order.currency' } });
  expect((await http('POST /v1/reports', Array(101).fill(of('ben')))).status).toBe(413);
  expect((await http('GET /v1/persons/ben/orders')).status).toBe(404);
  expect((await http('POST /v1/reports', [of('undefined'), of('ben')])).json).toMatchObject([
    { status: 'refused', problem: { code: 'INVALID_ARGUMENT' } },
    { status: 'stored', events: [{ type: 'order-placed', data: { orderId: 'of-ben' } }] },
  ]);
  expect((await http('POST /v1/reports', of('ben'))).json).toEqual({
    status: 'unchanged',
    customerId: 'ben',
    events: [],
    warnings: [],
  });
  expect((await http(`GET /v1/persons/${email}/orders?by=email`)).json).toMatchObject({
    personId: 'ana',
    orders: [{ placedAt: day(1) }],
    netSales: [{ currency: 'EUR', amountMinor: 3400 }],
  });
});

it('the command prints each result with its warnings, and says where it stopped', async () => {
  const list = [{ ...of('dee', { paidMinor: 2 }), asOf: day(2) }, of('dee', { paidMinor: 1 }), {}];
  expect(await shop.command(shop.rootToken, ['report', '-'], JSON.stringify(list))).toMatchObject({
    exitCode: EXIT.invalid,
    stdout: 'stored  dee  order-placed, payment-received\nunchanged  dee\n',
    stderr: expect.stringMatching(/warning \(older\).*stopped at report 3 of 3/s),
  });
});

it('a masked account sees no traits, and a page view without its path', async () => {
  const masked = shop.clientWith(
    await shop.grant('support', { read: ['*'], append: ['customer'], masked: true }),
  );
  const secret = { illness: 'gout' };
  const profile = { source: 'crm', customerId: 'pia', profile: { traits: secret } };
  await shop.root.report(profile);
  const metadata = { source: 'tracking', context: { traits: secret } };
  const events = [
    { type: 'identify', data: secret, metadata },
    { type: 'group', data: secret, metadata },
    { type: 'page', data: { path: '/' }, metadata },
  ];
  await shop.root.append('pia', events, { aggregate: 'activity' });

  for (const aggregate of ['customer', 'activity']) {
    const seen = [await masked.get('pia', { aggregate }), await collect(masked.read('pia', { aggregate }))];
    expect(inspect(seen, { depth: null })).not.toMatch(/illness|gout/);
  }
  const page = (await collect(masked.read('pia', { aggregate: 'activity' }))).at(-1);
  expect([page?.type, page?.data, page?.metadata.source]).toEqual(['page', {}, 'tracking']);
  await expect(masked.report(profile)).rejects.toMatchObject(DENIED);
});

it('an account that cannot read does not learn whether an old value is the stored one', async () => {
  const writer = shop.clientWith(await shop.grant('blind', { append: ['customer'] }));
  const named = (name: string) => ({ source: 'crm', customerId: 'quinn', profile: { name } });
  await shop.root.report(named('Quinn'));
  const guess = (name: string) => writer.report({ ...named(name), asOf: '2020-01-01T00:00:00Z' });
  expect(await guess('Quinn')).toEqual(await guess('Rae'));
});
