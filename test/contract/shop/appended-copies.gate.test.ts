/** An appended order that a source has stored too counts once, although most appends never read the ledger. */
import { describe, expect, it, onTestFinished } from 'vitest';
import { createModel, customer, defineAggregate, sanitize, z } from '../../../src/core/model/index.js';
import type { Model } from '../../../src/core/model/model.js';
import { builtInModel } from '../../../src/core/shop/built-in-model.js';
import { SALE_EVENTS } from '../../../src/core/shop/sales/report.js';
import { parseJsonBytes, utf8Bytes } from '../../../src/lib/binary/bytes.js';
import { onceBuilt } from '../../support/once-built.js';
import { anyCall } from '../../support/open-node.js';
import { seededPrng } from '../../support/seeds.js';
import { anAppend, anOrder, aRemove, eventsOf } from '../../support/store-requests.js';
import { untilOrdersAreIndexed } from '../../support/until-orders-are-indexed.js';
import { newDatabase, openShopNode } from '../engine.js';

/** A `customer` of one's own has no built-in indexes, so every appended order is compared with the ledger. */
const WITHOUT_INDEX = createModel([
  defineAggregate({
    type: 'customer',
    stateVersion: 1,
    initial: 0,
    events: Object.fromEntries(
      SALE_EVENTS.map((type) => [type, { schema: z.looseObject({}), fold: () => 0 }]),
    ),
  }),
]);

async function openShop(model: Model = builtInModel) {
  const database = newDatabase();
  const open = async () => {
    const opened = await openShopNode({
      database,
      model,
      settings: { partitions: 1, acceptChange: ['customer'] },
    });
    if (model !== WITHOUT_INDEX) await untilOrdersAreIndexed(opened);
    return opened;
  };
  let node = await open();
  onTestFinished(() => node.close());
  const events = (customerId: string) => eventsOf(node.store, customerId);
  return {
    async reopen(next = model) {
      await node.close();
      model = next;
      node = await open();
    },
    append: (customerId: string, id: string) =>
      node.store.append(anAppend(customerId, [anOrder(id)]), anyCall),
    import: (customerId: string, id: string) =>
      node.store.append(anAppend(customerId, [anOrder(id)], { isImported: true }), anyCall),
    report(customerId: string, id: string) {
      const order = { id, currency: 'USD', totalMinor: 100 };
      const report = { source: 'app', shop: customerId, customerId, asOf: '2026-01-01T00:00:00Z', order };
      return onceBuilt(() => node.store.report({ report }, anyCall));
    },
    remove: (customerId: string) => node.store.remove(aRemove(customerId), anyCall),
    /** Gives the customer's first order another id. */
    async redact(customerId: string, id: string) {
      const { revision } = (await events(customerId)).find(({ type }) => type === 'order-placed') ?? {};
      if (revision === undefined) return;
      const replacement = utf8Bytes(JSON.stringify(id));
      const place = { customerId, aggregateType: 'customer', revision, path: ['orderId'] };
      await node.store.redact({ ...place, replacement }, anyCall);
    },
    /** Returns the placed and the voided orders, such as `+1001` and `-1001`. */
    orders: async (customerId: string) =>
      (await events(customerId)).flatMap(({ type, data }) => {
        const sign = { 'order-placed': '+', 'order-voided': '-' }[type];
        return sign === undefined ? [] : sign + Object(parseJsonBytes(data)).orderId;
      }),
  };
}

describe('an appended order', () => {
  it.for(['import', 'report'] as const)('is voided after its %s, however its id is spelled', async (way) => {
    const shop = await openShop();
    await shop[way]('ana', '#1001');
    await shop.append('ana', '1002');
    await shop.append('ana', '1001');
    expect(await shop.orders('ana')).toEqual([
      '+#1001',
      '+1002',
      '+1001',
      expect.stringMatching(/^-#?1001$/),
    ]);
  });

  it.for([1, 2])('is voided exactly if a comparison with the ledger voids it (seed %i)', async (seed) => {
    const random = seededPrng(seed);
    const shops = [await openShop(), await openShop(WITHOUT_INDEX)];
    const steps = ['append', 'append', 'append', 'import', 'import', 'report', 'redact', 'remove'] as const;
    let voidCount = 0;
    for (let count = 1; count <= 160; count++) {
      const step = random.pick(steps);
      const customerId = random.pick(['ana', 'bo']);
      // Old ids fall out of use, because a key that the index has already would hide a missing one.
      const id = `${random.pick(['', '#'])}${Math.floor(count / 8) + random.between(0, 1)}`;
      const orders: string[][] = [];
      for (const shop of shops) {
        if (count % 60 === 0) await shop.reopen();
        await shop[step](customerId, id);
        orders.push(await shop.orders(customerId));
      }
      expect(orders[0], `step ${count}: ${step} ${customerId} ${id}`).toEqual(orders[1]);
      if (step === 'append' && orders[0]!.at(-1)!.startsWith('-')) voidCount++;
    }
    expect(voidCount).toBeGreaterThan(5);
  });

  it('is voided if a stage gives it the id of an imported one', async () => {
    const stage = sanitize({
      name: 'no-prefix',
      of: customer,
      events: ['order-placed'],
      mask: { 'data.orderId': (id: string) => id.replace('web-', '') },
    });
    const shop = await openShop(builtInModel.withAggregates([], [], [stage]));
    await shop.import('ana', '1001');
    await shop.append('ana', 'web-1002');
    await shop.append('ana', 'web-1001');
    expect(await shop.orders('ana')).toEqual(['+1001', '+1002', '+1001', '-1001']);
  });

  it('is voided if the index was built after the import', async () => {
    const shop = await openShop(WITHOUT_INDEX);
    await shop.import('ana', '1001');
    await shop.reopen(builtInModel);
    await shop.append('ana', '1001');
    expect(await shop.orders('ana')).toEqual(['+1001', '+1001', '-1001']);
  });

  it('is voided if a redaction has given its id to an imported one', async () => {
    const shop = await openShop();
    await shop.import('ana', 'wrong');
    await shop.redact('ana', '1001');
    await shop.append('ana', '1001');
    expect(await shop.orders('ana')).toEqual(['+1001', '+1001', '-1001']);
  });
});
