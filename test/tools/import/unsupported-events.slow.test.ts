import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { defineAggregate, z } from '../../../src/core/model/index.js';
import { startRealNode } from '../../support/real-node.js';
import { ImportedShop, shopifyOrder, stripePayment, table } from '../../support/shop-exports.js';

describe('an import into a model without corrections', () => {
  const anyData = { schema: z.looseObject({}), fold: () => ({}) };
  const customer = defineAggregate({
    type: 'customer',
    stateVersion: 1,
    initial: {},
    events: { 'email-changed': anyData, 'order-placed': anyData, 'payment-received': anyData },
  });
  let shop: ImportedShop;
  beforeAll(async () => {
    shop = new ImportedShop(await startRealNode({ partitions: 1, aggregates: [customer] }));
  });
  afterAll(() => shop.close());

  const order = (...given: Parameters<typeof shopifyOrder>) => table([shopifyOrder(...given)]);
  const charge = (email: string, number: number) =>
    table([stripePayment(email, `ch_${number}`, 55, { Description: `Order ${number}` })]);

  it('counts a payment from two sources once', async () => {
    await shop.import(order('ana@example.com', 1, 55));
    expect(await shop.import(charge('ana@example.com', 1))).toMatchObject({
      exitCode: 0,
      events: 0,
      repeatedEvents: 1,
    });
  });

  it('does not give the buyer a payment that it cannot take from the payer', async () => {
    await shop.import(charge('payer@example.com', 2));
    expect(await shop.import(order('ben@example.com', 2, 55))).toMatchObject({
      exitCode: 4,
      output: expect.stringContaining('has no event payment-corrected'),
    });
    expect((await shop.events('ben@example.com')).map(({ type }) => type)).not.toContain('payment-received');
  });

  it('keeps the item count of a stored order', async () => {
    await shop.import(order('cem@example.com', 3, 55, { 'Lineitem name': '', 'Lineitem price': '' }));
    expect(await shop.import(order('cem@example.com', 3, 55, { 'Lineitem quantity': 3 }))).toMatchObject({
      exitCode: 0,
      events: 0,
      correctedEvents: 0,
    });
  });

  it('reports that the node has refused a correction', async () => {
    await shop.import(order('dan@example.com', 4, 55));
    expect(await shop.import(order('dan@example.com', 4, 60), '--on-change', 'correct')).toMatchObject({
      correctedEvents: 0,
      output: expect.stringContaining('UNKNOWN_EVENT'),
    });
  });
});
