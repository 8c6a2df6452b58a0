/** The customer id identifies the buyer, and inferred links can end: docs/reference/people.md. All tests share one node. */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { storeUnder } from '../../tools/import/earlier-version.js';
import {
  ConnectedShop,
  type Hook,
  permutationsOf,
  shopifyCustomer,
  shopifyOptOut,
  shopifyOrder,
  soon,
  stripeCharge,
  stripeCustomer,
} from '../webhooks/connected-shop.js';
import { CHANGED, PLACED, WOO_CUSTOMER } from '../webhooks/payloads.js';

let store: ConnectedShop;
let count = 0;

beforeAll(async () => {
  store = await ConnectedShop.start();
});
afterAll(() => store.shop.close());

/** Returns numbers and addresses that no other test has. */
function newNames() {
  const mark = `t${++count}.`;
  return { mark, id: count * 100, address: (name: string) => `${mark}${name}@example.com` };
}

function gift(ownEmail: 'written' | 'missing' = 'written') {
  const { mark, id, address } = newNames();
  const [fay, gil] = [address('fay'), address('gil')];
  const hooks = [
    shopifyCustomer(id, fay),
    shopifyCustomer(id + 1, gil, 'unsubscribed'),
    shopifyOrder(id, gil, { id, email: ownEmail === 'written' ? fay : null }),
  ] as const;
  return { mark, id, fay, gil, hooks };
}

describe("an order with a friend's address", () => {
  it.for(['written', 'missing'] as const)(
    "is the buyer's in any order, if her address is %s",
    async (ownEmail) => {
      for (const order of permutationsOf([0, 1, 2])) {
        const { mark, fay, gil, hooks } = gift(ownEmail);
        await store.send(...order.map((at) => hooks[at]!));
        expect(await store.mailed(mark), `${order}`).toEqual([fay]);
        expect(await store.review({ email: fay })).toEqual([]);
        await store.erase(gil);
        await store.send(hooks[2]);
        expect((await store.person({ email: fay }))?.state).toMatchObject({
          profile: { email: fay },
          orders: { placed: 1 },
        });
        expect(await store.tracesOf(gil), `${order}`).toEqual([]);
      }
    },
  );

  it('goes to the buyer in an import', async () => {
    const { mark, fay, gil, hooks } = gift();
    await store.import([hooks[2]]);
    await store.import(hooks.slice(0, 2));
    expect(await store.mailed(mark)).toEqual([fay]);
    expect((await store.person({ email: fay }))?.state?.orders.placed).toBe(1);
    expect((await store.person({ email: gil }))?.state?.orders.placed).toBe(0);
  });

  it('goes to the buyer even if the column of the contact is chosen as the id', async () => {
    const { mark, fay, gil, hooks } = gift();
    await store.import([hooks[2]], '--customer-id', 'email');
    await store.send(hooks[0]);
    expect(await store.mailed(mark)).toEqual([fay]);
    expect(await store.tracesOf(gil)).toEqual([]);
  });

  it("stays with the account's other orders if the address is its former one", async () => {
    const { id, fay, gil: former } = gift();
    const orders = [former, fay].map((email, at) => shopifyOrder(id + at, email, { id, email: fay }));
    await store.import(orders);
    expect((await store.person({ email: fay }))?.state?.orders.placed).toBe(2);
  });

  it("does not replace the address of the buyer that an import finds by the number, nor take the friend's orders", async () => {
    const { mark, id, fay, gil, hooks } = gift();
    await store.import([hooks[0]]);
    const orders = [hooks[2], shopifyOrder(id + 1, gil, { id: id + 1, email: gil })];
    for (const _ of ['first', 'second']) await store.import(orders);
    expect(await store.mailed(mark)).toEqual([fay]);
    for (const email of [fay, gil]) expect(await store.shop.sums(email)).toMatchObject({ orders: 1 });
  });

  it('does not bring an erased friend back through an import', async () => {
    const { id, fay, gil, hooks } = gift();
    await store.send(hooks[1]);
    await store.erase(gil);
    await store.import([shopifyOrder(id, gil, { id, email: fay }, { created_at: soon() })]);
    expect(await store.shop.sums(fay)).toMatchObject({ orders: 1 });
    expect(await store.tracesOf(gil)).toEqual([]);
  });

  it('forgets an erased friend again once the buyer has an address', async () => {
    const { id, gil, hooks } = gift();
    await store.send(hooks[1]);
    await store.erase(gil);
    await store.send(shopifyOrder(id, gil, { id }, { created_at: soon(), updated_at: soon() }), hooks[0]);
    expect((await store.person({ shopify: String(id) }))?.state?.orders.placed).toBe(1);
    expect(await store.tracesOf(gil)).toEqual([]);
  });

  it('puts no contact on the list for an account without an address', async () => {
    const { mark, id, gil, hooks } = gift('missing');
    await store.send(hooks[2], shopifyCustomer(id, null));
    expect((await store.person({ email: gil }))?.state).toMatchObject({
      consents: { 'email-marketing': {} },
    });
    expect(await store.mailed(mark)).toEqual([]);
    const query = `select count(*) as n from customers where email = '${gil}' and len(own_consents) > 0`;
    expect((await store.run('sql', query, '--json')).stdout).toMatch(/"n":"?0/);
  });

  it.for(['unlink', 'remove'])('keeps the contact off the list after `%s`', async (command) => {
    const { mark, id, gil, hooks } = gift('missing');
    await store.send(hooks[2], shopifyCustomer(id, null));
    const [accountId, guestId] = (await store.person({ shopify: `${id}` }))!.customers.map(
      (one) => one.customerId,
    );
    const words = command === 'unlink' ? [accountId!, guestId!] : [guestId!, '--alone', '--yes'];
    expect(await store.run(command, ...words)).toMatchObject({ exitCode: 0 });
    expect([...(await store.mailed(mark)), ...(await store.mailed('.invalid'))]).toEqual([]);
    expect((await store.person(accountId!))?.state?.profile.email).not.toBe(gil);
  });
});

describe('two customers of Stripe with one bookkeeper', () => {
  function bookkeeping() {
    const { id, address } = newNames();
    const [bea, cal, books] = [address('bea'), address('cal'), address('books')];
    const ids = [{ stripe: `cus_Bea${id}` }, { stripe: `cus_Cal${id}` }] as const;
    const hooks = [
      stripeCustomer(ids[0].stripe, bea),
      stripeCustomer(ids[1].stripe, cal),
      stripeCharge(`ch_Bea${id}`, ids[0].stripe, books),
      stripeCharge(`ch_Cal${id}`, ids[1].stripe, null, { billing_details: { email: books } }),
    ] as const;
    const expectApart = async (label = '') => {
      for (const [at, email] of [bea, cal].entries()) {
        const person = await store.person(ids[at]!);
        expect(person?.customers, label).toHaveLength(1);
        expect(person?.state).toMatchObject({ profile: { email }, spend: { EUR: { paidMinor: 4000 } } });
      }
    };
    return { bea, books, ids, hooks, expectApart };
  }

  it('are two persons in any order', async () => {
    for (const order of permutationsOf([0, 1, 2, 3])) {
      const { hooks, expectApart } = bookkeeping();
      await store.send(...order.map((at) => hooks[at]!));
      await expectApart(`${order}`);
    }
  });

  it('are two persons in an import, and after concurrent webhooks', async () => {
    const imported = bookkeeping();
    await store.import(imported.hooks.slice(2));
    await store.import(imported.hooks.slice(0, 2));
    await imported.expectApart();
    const raced = bookkeeping();
    await Promise.all(raced.hooks.map((hook) => store.send(hook)));
    await raced.expectApart();
  });

  it('are one person, and listed, while they have no own addresses', async () => {
    const { books, ids, hooks } = bookkeeping();
    await store.send(hooks[2]);
    expect((await store.person(ids[0]))?.state?.profile.email).toBe(books);
    expect(await store.review(ids[0])).toEqual([]);
    expect((await store.run('export', '--person', `email=${books}`)).stderr).toMatch(/two\s+people/);
    await store.send(hooks[3]);
    expect(await store.idOf(ids[0])).toBe(await store.idOf(ids[1]));
    const [entry, ...others] = await store.review(ids[0]);
    expect([entry, ...others]).toMatchObject([{ reason: 'shared-contact' }, { reason: 'shared-contact' }]);
    await store.shop.client.link(entry!.customerId!, entry!.holderId!);
    expect(await store.review(ids[0])).toEqual([]);
  });

  it('keep a link that an own address or a caller has confirmed', async () => {
    const { bea, books, ids, hooks } = bookkeeping();
    await store.send(hooks[2], stripeCustomer(ids[0].stripe, books), hooks[0]);
    expect(await store.idOf({ email: bea })).toBe(await store.idOf({ email: books }));
    const other = bookkeeping();
    await store.send(other.hooks[2]);
    const [account, guest] = (await store.person(other.ids[0]))!.customers;
    await store.shop.client.link(account!.customerId, guest!.customerId);
    await store.send(other.hooks[0]);
    expect(await store.idOf({ email: other.bea })).toBe(await store.idOf({ email: other.books }));
  });

  it('are linked again by an older record with the same address', async () => {
    const { bea, books, ids, hooks } = bookkeeping();
    await store.send(hooks[2], hooks[0]);
    expect(await store.idOf({ email: books })).not.toBe(await store.idOf({ email: bea }));
    await store.send(stripeCustomer(ids[0].stripe, books));
    expect(await store.idOf({ email: books })).toBe(await store.idOf({ email: bea }));
  });

  it("name the former contact in a removal, since it may be the person's second address", async () => {
    const { bea, books, hooks } = bookkeeping();
    await store.send(hooks[2], hooks[0]);
    expect((await store.erase(bea)).leftOut).toEqual([await store.idOf({ email: books })]);
  });

  it('count as two persons as soon as an append gives one an address', async () => {
    const { bea, books, ids, hooks } = bookkeeping();
    await store.send(hooks[2]);
    // The person's id may be the guest's, because both can begin in the same millisecond.
    const { customerId } = await store.shop.client.identify(ids[0], { dryRun: true });
    await store.shop.client.append(customerId, [{ type: 'email-changed', data: { email: bea } }]);
    expect((await store.person(customerId))?.customers).toHaveLength(1);
    expect((await store.erase(books)).customerIds).not.toContain(customerId);
    expect(await store.tracesOf(books)).toEqual([]);
  });
});

describe("a guest's tablet", () => {
  async function signIn() {
    const { mark, address } = newNames();
    const [lea, max, anonymousId] = [address('lea'), `${mark}max`, `${mark}tablet`];
    const properties = { order_id: mark, total: 5, currency: 'EUR', products: [{ name: 'Kettle' }] };
    const context = { traits: { email: lea } };
    await store.shop.post('track', {
      event: 'Order Completed',
      anonymousId,
      context,
      properties,
      timestamp: PLACED,
    });
    await store.shop.post('page', { userId: max, anonymousId });
    expect(await store.idOf(max)).toBe(await store.idOf({ email: lea }));
    return { lea, max, anonymousId, address };
  }

  it('joins an account only until it has an address of its own', async () => {
    const { lea, max, anonymousId, address } = await signIn();
    await store.shop.post('identify', { userId: max, anonymousId, traits: { email: address('max') } });
    expect((await store.person(max))?.customers).toHaveLength(1);
    const { html } = (await store.shop.client.persons.accessReport(max))!;
    expect(html).not.toMatch(new RegExp(`${lea}|Kettle`));
  });

  it('ends its link when the guest signs up as another user', async () => {
    const { lea, max } = await signIn();
    await store.shop.post('identify', { userId: `${max}-lea`, traits: { email: lea } });
    expect(await store.idOf(`${max}-lea`)).toBe(await store.idOf({ email: lea }));
    expect((await store.person(max))?.customers).toHaveLength(1);
  });
});

describe('a number that an import has stored', () => {
  /** Stores the objects as an earlier release did: with an address as the customer id, and without identifiers. */
  const storeEarlier = (email: string, hooks: readonly Hook[], ...words: string[]) =>
    storeUnder(store.shop.client, email, JSON.stringify(hooks.map(([, , object]) => object)), ...words);

  it.for(['import first', 'webhooks first'])(
    'finds its customer after a change of address: %s',
    async (order) => {
      const { mark, id, address } = newNames();
      const [xen, moved] = [address('xen'), address('moved')];
      const steps = [
        () => store.import([shopifyCustomer(id, xen)]),
        () =>
          store.send(
            shopifyCustomer(id, moved, 'subscribed', { updated_at: CHANGED }),
            shopifyOptOut(id, moved, CHANGED),
          ),
      ];
      for (const step of order === 'import first' ? steps : steps.toReversed()) await step();
      expect(await store.idOf({ email: xen })).toBe(await store.idOf({ email: moved }));
      expect(await store.mailed(mark)).toEqual([]);
    },
  );

  it('finds a customer of WooCommerce only with the same day of registration', async () => {
    const { id, address } = newNames();
    const hook = (name: string, more = {}) =>
      ['woocommerce', 'customer.updated', { ...WOO_CUSTOMER, id, email: address(name), ...more }] as const;
    await store.import([hook('old'), hook('other', { id: id + 1 })]);
    const oldId = (await store.person({ email: address('old') }))!.id;
    const otherId = (await store.person({ email: address('other') }))!.id;
    await store.send(hook('new'), hook('stranger', { id: id + 1, date_created_gmt: '2024-01-01T00:00:00' }));
    expect(await store.idOf({ email: address('new') })).toBe(oldId);
    expect(await store.idOf({ email: address('stranger') })).not.toBe(otherId);
  });

  it('is listed if only a sale has stored it, and its account has another address', async () => {
    const { id, address } = newNames();
    await storeEarlier(address('books'), [stripeCharge(`ch_Sole${id}`, `cus_Sole${id}`, address('books'))]);
    await store.send(stripeCustomer(`cus_Sole${id}`, address('own')));
    expect(await store.review(address('books'))).toMatchObject([{ reason: 'different-addresses' }]);
    const { stderr } = await store.run('export', '--person', `email=${address('books')}`);
    expect(stderr).toContain(address('own'));
  });

  it('finds nobody in another shop, nor under a contact of several accounts', async () => {
    const { id, address } = newNames();
    await storeEarlier(address('other'), [shopifyCustomer(id, address('other'))], '--source', 'other');
    await storeEarlier(
      address('other'),
      [shopifyOrder(id, address('other'), { id, email: address('other') })],
      '--source',
      'other',
    );
    await store.send(shopifyCustomer(id, address('own')));
    expect(await store.idOf({ email: address('own') })).not.toBe(address('other'));
    await storeEarlier(
      address('books'),
      ['A', 'B'].map((name) => stripeCharge(`ch_${name}${id}`, `cus_${name}${id}`, address('books'))),
    );
    await store.send(stripeCustomer(`cus_A${id}`, address('a')));
    expect(await store.idOf({ email: address('a') })).not.toBe(address('books'));
    expect(await store.review(address('books'))).toMatchObject([
      { reason: 'shared-number', value: `cus_A${id}` },
    ]);
  });
});

describe('accounts with different addresses', () => {
  it('stay linked through a third customer, with a warning and an entry in the review', async () => {
    const { mark, address } = newNames();
    const [u7, u8, company] = [`${mark}u-7`, `${mark}u-8`, `${mark}dune`];
    for (const id of [u7, u8])
      await store.shop.client.append(id, [{ type: 'registered', data: { email: address(id) } }]);
    await store.shop.client.append(company, [{ type: 'registered', data: { name: 'Dune' } }]);
    expect((await store.run('link', u7, company)).stderr).toBe('');
    expect((await store.run('link', u8, company)).stderr).toMatch(/different\s+email\s+addresses/);
    expect(await store.idOf(u8)).toBe(await store.idOf(u7));
    expect(await store.review(u7)).toMatchObject([
      { reason: 'different-addresses', customerId: u8, holderId: u7, value: company },
    ]);
    expect((await store.run('identifiers', 'review')).stderr).toMatch(/ringfold\s+unlink/);
    expect(await store.shop.client.link(u7, u8)).not.toHaveProperty('warnings');
    expect(await store.review(u7)).toEqual([]);
  });

  it("stay apart if one changes its address to the other's, and an export or a removal by it stops", async () => {
    const { id, address } = newNames();
    const [ann, bob] = [address('ann'), address('bob')];
    const change = (number: number, email: string) =>
      shopifyCustomer(number, email, 'subscribed', { updated_at: CHANGED });
    await store.send(
      shopifyCustomer(id, ann),
      shopifyCustomer(id + 1, bob),
      change(id, address('new')),
      change(id + 1, ann),
    );
    const ids = [await store.idOf({ shopify: `${id}` }), await store.idOf({ shopify: `${id + 1}` })];
    expect(await store.review(ids[1]!)).toMatchObject([{ reason: 'shared-identifier', value: ann }]);
    expect(await store.run('export', '--person', `email=${ann}`)).toMatchObject({ exitCode: 4, stdout: '' });
    const { exitCode, stderr } = await store.run('remove', '--person', `email=${ann}`, '--yes');
    expect(exitCode).toBe(4);
    for (const personId of ids) {
      expect(stderr).toContain(personId);
      expect(await store.idOf(personId!)).toBe(personId);
    }
  });
});
