import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { CustomerState } from '../../../src/core/model/index.js';
import { collect } from '../../support/collect.js';
import { signed } from '../../support/vendor-deliveries.js';
import { ConnectedShop, type Hook, permutationsOf, stripeCharge } from './connected-shop.js';
import { dated, day, newRecords } from './order-records.js';

const HEADER =
  'Name,Id,Email,Financial Status,Currency,Total,Created at,Lineitem quantity,Lineitem name,Lineitem price';

let store: ConnectedShop;
beforeAll(async () => {
  store = await ConnectedShop.start();
});
afterAll(() => store.shop.close());

function newStory() {
  const records = newRecords();
  const { base, emailOf } = records;
  return {
    ...records,
    async csv(
      rows: readonly [id: string, total: number, placed: number, suffix?: string][],
      ...options: string[]
    ) {
      const lines = rows.map(
        ([id, total, placed, suffix = '']) =>
          `#${base}${suffix},${id},${emailOf('ann')},paid,EUR,${total},${day(placed)},1,tea,${total}`,
      );
      const summary = await store.shop.import([HEADER, ...lines].join('\n'), ...options);
      expect(summary.exitCode, summary.output).toBe(0);
      return summary;
    },
    /** Returns the net sales of each order that has any, and all that the buyer has paid. */
    async sums(buyer = 'ann') {
      const email = emailOf(buyer);
      const read = (who: string | { email: string }) =>
        store.shop.client.person<CustomerState>(who, { include: { orders: 50 } });
      const orders = ((await read({ email })) ?? (await read(email)))?.orders?.latest ?? [];
      return {
        net: orders.flatMap(({ netSalesMinor }) => netSalesMinor / 100 || []).sort(),
        paid: orders.reduce((sum, { paidMinor }) => sum + paidMinor / 100, 0),
      };
    },
  };
}

type Story = ReturnType<typeof newStory>;

/** Sends the webhooks in every order of arrival, and each time once more, which must change nothing. */
async function inAnyOrder(hooksOf: (story: Story) => Hook[], expected: Record<string, object>) {
  for (const places of permutationsOf([...hooksOf(newStory()).keys()])) {
    const story = newStory();
    const hooks = places.map((place) => hooksOf(story)[place]!);
    for (const round of ['first', 'again']) {
      await store.send(...hooks);
      for (const [buyer, sums] of Object.entries(expected))
        expect(await story.sums(buyer), `${buyer} after ${places}, ${round}`).toEqual(sums);
    }
  }
}

const NOTHING = { net: [], paid: 0 };

describe('two orders with one number', () => {
  it('count separately, each with its own refund', () =>
    inAnyOrder(({ shopify }) => [shopify(1, 60), shopify(2, 25), shopify(2, 25, { changed: 3, refund: 5 })], {
      ann: { net: [20, 60], paid: 85 },
    }));

  it('count once if the shop deletes one, and share its charge', () =>
    inAnyOrder(
      ({ shopify, deletion, base, emailOf }) => [
        shopify(1, 40),
        deletion(1),
        shopify(2, 40, { changed: 2 }),
        stripeCharge(`ch_${base}`, null, emailOf('ann'), { description: `Order #${base}` }),
      ],
      { ann: { net: [40], paid: 40 } },
    ));

  it.each([
    ['away from the other', 'ann', 'bob', { ann: { net: [60], paid: 60 }, bob: { net: [25], paid: 25 } }],
    ['to the other', 'bob', 'ann', { ann: { net: [25, 60], paid: 85 }, bob: NOTHING }],
  ])('stay apart when one moves %s', (_, from, to, expected) =>
    inAnyOrder(
      ({ shopify }) => [
        shopify(1, 60),
        shopify(2, 25, { buyer: from }),
        shopify(2, 25, { changed: 3, buyer: to }),
      ],
      expected,
    ),
  );

  it.each([[[]], [dated(9)]])(
    'are read from adjacent rows, and corrected separately (%j)',
    async (options) => {
      const { csv, sums, base } = newStory();
      const first = await csv(
        [
          [`${base}1`, 60, 1],
          [`${base}2`, 25, 5],
        ],
        ...options,
      );
      expect(first.output).toContain('another order with this number');
      expect(await sums()).toEqual({ net: [25, 60], paid: 85 });
      expect(
        (
          await csv(
            [
              [`${base}2`, 25, 5],
              [`${base}1`, 60, 1],
            ],
            ...options,
          )
        ).events,
      ).toBe(0);
      await csv([[`${base}2`, 30, 5]], ...options, '--on-change', 'correct');
      expect(await sums()).toEqual({ net: [30, 60], paid: 90 });
    },
  );

  it.each([
    ['two orders', 7001001, { net: [60, 60], paid: 120 }],
    ['the numbered rows of one', 1, { net: [60], paid: 60 }],
  ])('that differ only in their ids and items are %s', async (_, firstId, expected) => {
    const { sums, base, emailOf } = newStory();
    const rows = ['tea', 'mug'].map(
      (item, at) => `#${base},${firstId + at},${emailOf('ann')},paid,EUR,60,${day(1)},1,${item},60`,
    );
    await store.shop.import([HEADER, ...rows].join('\n'), ...dated(9));
    expect(await sums()).toEqual(expected);
  });

  it('are cancelled separately, as the warning advises', async () => {
    const { shopify, sums, base, emailOf } = newStory();
    const hooks = [shopify(1, 60), shopify(2, 60, { placed: 2, changed: 2, refund: 5 })];
    expect((await store.import(hooks)).output).toContain('the total and the time of the other');
    const data = { orderId: `#${base}`, itemCount: 1, total: { amountMinor: 6000, currency: 'EUR' } };
    await store.shop.client.append(emailOf('ann'), {
      type: 'order-cancelled',
      data,
      occurredAt: new Date(day(1)),
    });
    expect((await sums()).net).toEqual([55]);
  });

  it('are not changed by a record without an id', async () => {
    const { shopify, deletion, csv, sums, base, emailOf } = newStory();
    await store.send(shopify(1, 60), shopify(2, 25));
    expect((await csv([['', 99, 1]], ...dated(9))).output).toContain('None was changed');
    for (const source of ['shopify', 'till']) {
      const order = { id: `${base}`, currency: 'EUR', totalMinor: 9900 };
      const { warnings } = await store.shop.client.report({
        source,
        asOf: new Date(day(9)),
        email: emailOf('ann'),
        order,
      });
      expect(warnings.map(({ code }) => code)).toEqual(['ambiguous-order']);
    }
    expect(await sums()).toEqual({ net: [25, 60], paid: 85 });

    await store.send(deletion(1));
    await csv([['', 30, 1]], ...dated(10));
    expect(await sums()).toEqual({ net: [30], paid: 30 });
  });

  it('follow the new id after an undated file has replaced the order', async () => {
    const { csv, sums, base, deletion } = newStory();
    for (const id of [101, 102]) await csv([[`${base + id}`, 60, 1]]);
    for (const id of [101, 102]) expect((await csv([[`${base + id}`, 60, 1]])).events).toBe(0);
    await store.send(deletion(1));
    expect(await sums()).toEqual({ net: [60], paid: 60 });
    await store.send(deletion(2));
    expect(await sums()).toEqual(NOTHING);
  });

  it('count once if a later file has an equal order with a new id', async () => {
    const { csv, sums } = newStory();
    await csv([['81', 60, 1]], ...dated(2));
    expect((await csv([['82', 60, 1]], ...dated(3))).output).toContain('seems to have been replaced');
    expect(await sums()).toEqual({ net: [60], paid: 60 });
    await csv(
      [
        ['81', 60, 1],
        ['82', 60, 1],
      ],
      ...dated(4),
    );
    expect(await sums()).toEqual({ net: [60, 60], paid: 120 });
  });
});

describe('an order that keeps its id', () => {
  it('counts once under a new number', () =>
    inAnyOrder(
      ({ woo }) => [
        woo('', { status: 'cancelled' }),
        woo('', { changed: 2 }),
        woo('WEB-', { changed: 3, total: '30' }),
      ],
      {
        ann: { net: [30], paid: 30 },
      },
    ));

  it('is listed and found by its new number', async () => {
    const { woo, base, emailOf } = newStory();
    await store.send(woo(''), woo('WEB-', { changed: 2 }));
    expect(await store.send(woo(''), woo('WEB-', { changed: 2 }))).toEqual(['unchanged', 'unchanged']);
    const person = await store.shop.client.person<CustomerState>(
      { email: emailOf('ann') },
      { include: { orders: 50 } },
    );
    expect(person!.orders!.latest).toMatchObject([{ id: `WEB-${base}`, itemCount: 2 }]);
    expect(person!.state!.orders).toMatchObject({ placed: 1, lastAtMs: Date.parse(day(1)) });
    expect(await collect(store.shop.client.find('order', `WEB-${base}`))).toHaveLength(1);
  });

  it.each([
    ['date', '', 9],
    ['number', 'WEB-', 1],
  ])('moves to a new buyer with a new %s', (_, prefix, placed) =>
    inAnyOrder(({ woo }) => [woo(''), woo(prefix, { placed, changed: 10, buyer: 'bob' })], {
      ann: NOTHING,
      bob: { net: [40], paid: 40 },
    }),
  );

  it.each([
    [[], []],
    [dated(2), dated(3)],
  ])('counts once if files renumber it (%j)', async (first, second) => {
    const { woo, sums } = newStory();
    await store.import([woo('')], ...first);
    await store.import([woo('WEB-')], ...second);
    expect(await sums()).toEqual({ net: [40], paid: 40 });
  });
});

describe('an id that proves nothing', () => {
  it('is missing from a file', async () => {
    const { shopify, csv, sums } = newStory();
    await csv([['', 60, 1]]);
    await store.send(shopify(1, 60));
    await csv([['', 60, 1]], ...dated(5));
    expect(await sums()).toEqual({ net: [60], paid: 60 });
  });

  it('is rounded by a spreadsheet', async () => {
    const { shopify, csv, sums } = newStory();
    await store.send(shopify(1, 60));
    await csv([['5123450000000', 60, 1]], ...dated(5));
    await csv([['5123450000000', 25, 6, 'b']], ...dated(7));
    expect(await sums()).toEqual({ net: [25, 60], paid: 85 });
  });

  it('only repeats the number', async () => {
    const { shopify, csv, sums, base } = newStory();
    await store.send(shopify(1, 60));
    await csv([[`${base}`, 60, 1]], ...dated(5));
    await store.send(shopify(1, 50, { changed: 6 }));
    expect(await sums()).toEqual({ net: [50], paid: 50 });
  });

  it('is used by two unnamed sites', async () => {
    const { woo, sums } = newStory();
    for (const [at, buyer] of ['ann', 'bob'].entries()) {
      await store.shop.connect(buyer, { vendor: 'woocommerce' }, 'secret');
      const { headers, body } = signed(...woo('', { buyer, placed: 1 + at, changed: 1 + at }), 'secret');
      await store.shop.deliver(buyer, {
        body,
        headers: { ...headers, 'x-wc-webhook-source': `https://${buyer}.example/` },
      });
    }
    for (const buyer of ['ann', 'bob']) expect(await sums(buyer)).toEqual({ net: [40], paid: 40 });
  });
});
