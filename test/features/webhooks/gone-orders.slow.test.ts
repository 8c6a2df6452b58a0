/** An order that is gone does not count, whichever statement comes first: docs/reference/sales.md. */

import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { signed } from '../../support/vendor-deliveries.js';
import { ConnectedShop, type Hook, permutationsOf, shopifyOrder, wooOrder } from './connected-shop.js';
import { PLACED } from './payloads.js';

const TRASH = { status: 'trash' };
const NO_ID = { id: undefined };
const CORRECT = ['--on-change', 'correct'];

let store: ConnectedShop;
/** The number of the current test's order. Its ids and addresses derive from it. */
let number = 7000;

beforeAll(async () => {
  store = await ConnectedShop.start();
});
afterAll(() => store.shop.close());
beforeEach(() => void number++);

const day = (days: number) => new Date(Date.parse(PLACED) + days * 86_400_000).toISOString();
const emailOf = (name: string) => `${name}${number}@example.com`;
const placedOn = (days: number) => ({ date_created_gmt: day(days).slice(0, 19) });
const second = () => ({ id: number + 60_000, total: '25.00' });
const renumbered = () => ({ number: `R-${number}` });
const deleted = (id = number + 50_000): Hook => ['woocommerce', 'order.deleted', { id }];
const restored = (at: number): Hook => ['woocommerce', 'order.restored', woo(at)[2]];

function woo(at: number, more = {}, name = 'ann'): Hook {
  const [vendor, topic, order] = wooOrder(number, emailOf(name), day(at));
  return [vendor, topic, { ...order, id: number + 50_000, ...more }];
}

function shopify(at: number, more = {}, name = 'ann'): Hook {
  return shopifyOrder(number, emailOf(name), null, { id: number + 50_000, updated_at: day(at), ...more });
}

async function file(at: number, hooks: readonly Hook[], ...options: string[]): Promise<string> {
  return (await store.import(hooks, '--identify', '--as-of', day(at), ...options)).output;
}

/** In euros. */
async function netOf(name = 'ann', { shop } = store): Promise<number> {
  const orders = await shop.client.orders({ email: emailOf(name) });
  return orders.reduce((sum, { netSalesMinor }) => sum + Number(netSalesMinor) / 100, 0);
}

async function warnings(): Promise<string[]> {
  return (await store.shop.admin.writeKeys.warnings('woocommerce')).map(({ reason }) => reason);
}

async function tombstoneCount(): Promise<number> {
  return (await store.tracesOf('"order-gone"')).length;
}

describe('an order that is gone before the store has it', () => {
  const ways = {
    'a file': () => file(3, [woo(2, TRASH)]),
    'a file without ids': () => file(3, [woo(2, { status: 'failed', ...NO_ID })]),
    'a deletion': () => store.send(deleted()),
    'an update': () => store.send(woo(1, TRASH)),
  };

  it.for(Object.entries(ways))('by %s counts only after its restoration', async ([, trash]) => {
    await trash();
    expect(await store.send(woo(0), woo(1))).not.toContain('suppressed');
    expect(await file(0.5, [woo(0)], ...CORRECT)).not.toContain('removed-person');
    expect(await netOf()).toBe(0);
    await store.send(restored(4), woo(5, { total: '45.00' }), woo(1));
    expect(await netOf()).toBe(45);
  });

  it('counts by its latest statement in any order of arrival', async () => {
    const steps = [
      () => store.send(woo(0)),
      () => file(3, [woo(2, TRASH)], ...CORRECT),
      () => store.send(woo(4)),
    ];
    for (const order of permutationsOf(steps)) {
      number++;
      for (const step of order) await step();
      expect(await netOf()).toBe(40);
    }
  });

  it('warns of an undated deletion, which an update with the status trash then dates', async () => {
    await store.send(deleted(), woo(0));
    expect(await warnings()).toContain('deletion-undated');
    await store.send(woo(1, TRASH), woo(2));
    expect(await netOf()).toBe(40);
    expect(await warnings()).toContain('maybe-gone');
  });

  it('keeps out an older file or report without ids, and warns of an undated file', async () => {
    await ways['a file']();
    expect(await file(1, [woo(0, NO_ID)])).toContain('order-gone');
    const order = { id: String(number), placedAt: PLACED, currency: 'EUR', totalMinor: 4000 };
    expect(
      await store.shop.client.report({ source: 'woocommerce', email: emailOf('ann'), asOf: day(1), order }),
    ).toMatchObject({ status: 'unchanged', warnings: [{ code: 'order-gone' }] });
    expect((await store.import([woo(0)], '--identify')).output).toContain('maybe-gone');
    expect(await netOf()).toBe(40);
  });

  it('is recognised under another number, and in another time zone', async () => {
    await ways['a file']();
    await store.send(woo(0, renumbered()));
    expect(await netOf()).toBe(0);
    number++;
    await file(3, [woo(2, { ...TRASH, ...NO_ID, ...placedOn(0.25) })]);
    await store.send(woo(0, { id: number }));
    expect(await netOf()).toBe(0);
  });

  it("does not keep out its namesake, or another shop's order with its id", async () => {
    await ways['a file']();
    await store.send(woo(0, second()), woo(0, placedOn(-30), 'bob'));
    expect([await netOf(), await netOf('bob')]).toEqual([25, 40]);
  });

  it('leaves no tombstone after a dry run, an undated file or a repeat', async () => {
    const before = await tombstoneCount();
    await file(3, [woo(2, TRASH)], '--dry-run');
    await store.import([woo(2, TRASH)]);
    expect(await tombstoneCount()).toBe(before);
    await ways['a file']();
    await ways['a file']();
    expect(await tombstoneCount()).toBe(before + 2);
  });

  it('is cancelled by its late webhook, if it was stored without its id', async () => {
    await file(1, [woo(0, NO_ID)]);
    await store.send(deleted(), woo(0));
    expect(await netOf()).toBe(0);
  });

  it('is no removed person, if Shopify has deleted it', async () => {
    await store.send(['shopify', 'orders/delete', { id: number + 50_000 }]);
    const output = await file(1, [shopify(0)]);
    expect(output).toContain('order-gone');
    expect(output).not.toContain('removed-person');
    expect(await netOf()).toBe(0);
  });
});

describe.for([
  ['a webhook', (more: { id?: number }) => store.send(deleted(more.id))],
  ['a file', (more: object) => file(9, [woo(8, { ...TRASH, ...more })], ...CORRECT)],
] as const)('a stored order that %s trashes', ([, trash]) => {
  it.for([
    ['first', () => ({}), second, 25],
    ['second', second, () => ({}), 40],
  ] as const)('is the %s of two with one number', async ([, one, other, net]) => {
    await store.send(woo(0), woo(1, second()));
    await trash(one());
    expect(await netOf()).toBe(net);
    await trash(other());
    expect(await netOf()).toBe(0);
  });

  it("is not another buyer's order with its number", async () => {
    await store.send(woo(0), woo(1, second(), 'bob'));
    await trash({});
    expect([await netOf(), await netOf('bob')]).toEqual([0, 25]);
  });

  it.for([
    ['number', renumbered],
    ['date', () => placedOn(-5)],
  ] as const)('may have got another %s', async ([, change]) => {
    for (const isKnown of [true, false]) {
      number++;
      await store.send(woo(0), woo(1, isKnown ? { ...change(), total: '45.00' } : {}));
      await trash(change() as object);
      expect(await store.shop.client.orders({ email: emailOf('ann') })).toMatchObject([
        { netSalesMinor: 0, paidMinor: 0 },
      ]);
      await store.send(restored(10));
      expect(await netOf()).toBe(40);
    }
  });
});

describe('a deletion whose id two unnamed shops use', () => {
  it('concerns only its own site, whenever it arrives', async () => {
    for (const name of ['ann', 'bob']) await store.shop.connect(name, { vendor: 'woocommerce' }, 'secret');
    const steps = [
      ['ann', () => woo(0)],
      ['ann', deleted],
      ['bob', () => woo(1, placedOn(-30), 'bob')],
    ] as const;
    for (const order of permutationsOf(steps)) {
      number++;
      for (const [name, hook] of order) {
        const { headers, body } = signed(...hook(), 'secret');
        const site = { 'x-wc-webhook-source': `https://${name}.example/` };
        await store.shop.deliver(name, { body, headers: { ...headers, ...site } });
      }
      expect([await netOf(), await netOf('bob')]).toEqual([0, 40]);
    }
  });

  it('changes nothing if the orders have no sites', async () => {
    await store.send(woo(0), woo(1, { ...placedOn(-30), total: '25.00' }, 'bob'), deleted());
    expect([await netOf(), await netOf('bob')]).toEqual([40, 25]);
    expect(await warnings()).toContain('gone-order-unclear');
  });
});

describe('a trashed record', () => {
  it.for(['file', 'webhook', 'nothing'])(
    'spares its replacement in the same file, after %s',
    async (first) => {
      for (const isReversed of [false, true]) {
        number++;
        if (first === 'file') await file(1, [woo(0)]);
        if (first === 'webhook') await store.send(woo(0));
        const lines = [woo(2, TRASH), woo(2, { id: second().id })];
        for (const at of [3, 4]) {
          await file(at, isReversed ? lines.toReversed() : lines, ...CORRECT);
          await store.send(woo(0));
          expect(await netOf()).toBe(40);
        }
      }
    },
  );

  it('without an id changes none of several orders', async () => {
    await store.send(woo(0), woo(1, second()));
    expect(await file(3, [woo(2, { ...TRASH, ...NO_ID })], ...CORRECT)).toContain('gone-order-unclear');
    expect(await netOf()).toBe(65);
  });

  it("spares another shop's order with its id and number", async () => {
    await store.send(woo(0, placedOn(-30), 'bob'));
    expect(await file(3, [woo(2, TRASH)], ...CORRECT)).toContain('order-stays');
    expect(await netOf('bob')).toBe(40);
  });
});

describe("a removed person's order", () => {
  it.for([
    ['number at Shopify', shopify, { name: '#R1' }],
    ['date at Shopify', shopify, { created_at: day(-5) }],
    ['number at WooCommerce', woo, { number: 'R1' }],
    ['date at WooCommerce', woo, placedOn(-5)],
  ] as const)('stays out under another address and %s', async ([, order, change]) => {
    await store.send(order(0));
    await store.erase(emailOf('ann'));
    expect(await store.send(order(1, change, 'bob'))).toEqual(['suppressed']);
    expect(await file(2, [order(1, change, 'bob')])).toContain('removed-person');
    expect(await store.tracesOf(emailOf('bob'))).toEqual([]);
  });

  it('is known by its site', async () => {
    const sendFrom = async (name: string, hook: Hook) => {
      const { headers, body } = signed(...hook, 'secret');
      const site = { 'x-wc-webhook-source': `https://${name}.example/` };
      return (await store.shop.deliver(name, { body, headers: { ...headers, ...site } })).body.result;
    };
    for (const name of ['north', 'south'])
      await store.shop.connect(name, { vendor: 'woocommerce' }, 'secret');
    await sendFrom('north', woo(0));
    await store.erase(emailOf('ann'));
    expect(await sendFrom('north', woo(1, { ...placedOn(-5), total: '30.00' }, 'bob'))).toBe('suppressed');
    expect(await file(2, [woo(1, placedOn(-5), 'bob')])).toContain('removed-person');
    expect(await sendFrom('south', woo(1, placedOn(-5), 'cy'))).toBe('stored');
  });

  it("keeps out neither its namesake nor another shop's order with its id", async () => {
    await store.send(woo(0));
    await store.erase(emailOf('ann'));
    await store.send(woo(1, second(), 'bob'), woo(1, { ...placedOn(-30), total: '30.00' }, 'cy'));
    expect([await netOf('bob'), await netOf('cy')]).toEqual([25, 30]);
    expect(await file(2, [woo(1, second(), 'bob')])).not.toContain('removed-person');
    expect(await file(2, [woo(1, NO_ID, 'dee')])).toContain('removed-person');
  });
});

describe('an anonymised order', () => {
  const anonymised = (more = {}) => woo(5, { billing: { email: 'deleted@site.invalid' }, ...more });

  async function requestsOf(name: string) {
    const id = await store.idOf({ email: emailOf(name) });
    return (await store.shop.admin.writeKeys.deletions()).filter(({ personId }) => personId === id);
  }

  it("lists its own buyer, and not its namesake's", async () => {
    await store.send(woo(0), woo(1, second(), 'bob'), anonymised());
    expect([await requestsOf('ann'), await requestsOf('bob')]).toMatchObject([[{}], []]);
  });

  it.for([
    ['number', renumbered],
    ['date', () => placedOn(-5)],
  ] as const)('lists its buyer under another %s', async ([, change]) => {
    for (const isKnown of [true, false]) {
      number++;
      await store.send(woo(0), woo(1, isKnown ? change() : {}), anonymised(change()));
      expect(await requestsOf('ann')).toMatchObject([{ remaining: { orders: 0 } }]);
    }
  });

  it('lists its buyer after it was taken for replaced', async () => {
    await file(1, [woo(0)]);
    await store.send(woo(2, { id: second().id }), woo(3, { id: second().id, total: '45.00' }), anonymised());
    expect(await requestsOf('ann')).toHaveLength(1);
  });

  it('keeps out its late webhooks under any number, but not its namesake', async () => {
    expect(await store.send(anonymised(), woo(0), woo(0, renumbered()), woo(1, second(), 'bob'))).toEqual([
      'suppressed',
      'suppressed',
      'suppressed',
      'stored',
    ]);
  });
});
