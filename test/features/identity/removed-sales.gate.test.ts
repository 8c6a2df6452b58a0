/** A removal follows the money: docs/reference/people.md. Most tests share one node. */

import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { byAddress } from '../../support/customer-ids.js';
import { startGuardedNode } from '../../support/guarded-node.js';
import { stripePayment, table } from '../../support/shop-exports.js';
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
  wooOrder,
} from '../webhooks/connected-shop.js';
import { CHANGED, PLACED, STRIPE_DISPUTE, WOO_CUSTOMER } from '../webhooks/payloads.js';

const ERASED = 'deleted@site.invalid';

let store: ConnectedShop;
let count = 0;

beforeAll(async () => {
  store = await ConnectedShop.start();
});
afterAll(() => store.shop.close());

function newNames() {
  const mark = `t${++count}.`;
  return { mark, id: count * 100, address: (name: string) => `${mark}${name}@example.com` };
}

describe('an order that was paid under a work address', () => {
  function paidAtWork() {
    const { mark, id, address } = newNames();
    const [ana, work, description] = [address('ana'), address('work'), `Order #${id} for ${mark}Lima`];
    const charge = stripeCharge(`ch_Work${id}`, null, work, { description });
    return { ana, work, description, order: shopifyOrder(id, ana, { id, email: ana }), charge };
  }

  it.for(['order first', 'charge first', 'imported charge'])(
    'names the payer, and stays out: %s',
    async (way) => {
      const { ana, work, description, order, charge } = paidAtWork();
      await store.send(...(way === 'charge first' ? [charge, order] : [order]));
      if (way === 'imported charge') await store.import([charge], '--identify');
      else await store.send(charge);
      const payerId = (await store.idOf({ email: work }))!;
      const exported = await store.run('export', '--person', `email=${ana}`);
      expect(exported.stderr).toContain(payerId);
      expect(exported.stdout).not.toContain(payerId);
      expect(
        (await store.shop.client.persons.accessReport((await store.idOf({ email: ana }))!))?.html,
      ).not.toContain(payerId);
      expect(
        (await store.run('remove', '--person', `email=${ana}`, '--alone', '--receipt', '--yes')).stdout,
      ).toContain(payerId);
      expect(await store.send(charge)).toEqual(['suppressed']);
      for (const options of [[], ['--identify']])
        expect((await store.import([charge], ...options)).output).toContain('removed-person');
      await store.erase(work);
      expect(await store.tracesOf(description)).toEqual([]);
    },
  );

  it("keeps out a charge that comes only after the removal, but not another shop's", async () => {
    const { ana, order, charge } = paidAtWork();
    await store.send(order);
    await store.erase(ana);
    const other: Hook = ['stripe', charge[1], { ...charge[2], id: 'ch_OtherShop', amount: 4100 }];
    expect(await store.send(charge, other)).toEqual(['suppressed', 'stored']);
  });

  it("stays with its buyer when the payer is erased, and still takes the shop's changes", async () => {
    const { ana, work, order, charge } = paidAtWork();
    await store.send(charge, order);
    expect((await store.erase(work)).leftOut).toEqual([await store.idOf({ email: ana })]);
    const cancelled: Hook = [
      'shopify',
      order[1],
      { ...order[2], cancelled_at: CHANGED, updated_at: CHANGED },
    ];
    expect(await store.send(cancelled)).toEqual(['stored']);
  });
});

describe('an order whose address was corrected', () => {
  function corrected() {
    const { id, address } = newNames();
    const [typo, cora] = [address('croa'), address('cora')];
    return { typo, cora, hooks: [wooOrder(id, typo), wooOrder(id, cora, CHANGED)] };
  }

  it.for(permutationsOf([0, 1]).map((order) => ({ order })))(
    'goes with its latest buyer: $order',
    async ({ order }) => {
      const { typo, cora, hooks } = corrected();
      await store.send(...order.map((at) => hooks[at]!));
      expect((await store.person({ email: cora }))?.state?.orders.placed).toBe(1);
      expect((await store.erase(cora)).leftOut).toEqual([await store.idOf({ email: typo })]);
      expect(await store.send(...hooks)).toEqual(['suppressed', 'suppressed']);
      expect((await store.person({ email: typo }))?.state?.orders.placed).toBe(0);
    },
  );

  it('stays with an unlinked account that has the same address', async () => {
    const { id, address } = newNames();
    const [, , order] = wooOrder(id, address('uma'));
    await store.shop.import(JSON.stringify([{ ...order, customer_id: id }]), '--customer-id', 'customer_id');
    await store.send(wooOrder(id, address('uma'), CHANGED));
    expect(await store.shop.sums(String(id))).toMatchObject({ orders: 1 });
  });

  it.for([[], ['--identify']].map((options) => ({ options })))(
    'is gone after imports too: $options',
    async ({ options }) => {
      const { typo, cora, hooks } = corrected();
      for (const hook of hooks) await store.import([hook], ...options);
      await store.erase(cora);
      await store.import(hooks.slice(0, 1), ...options);
      expect(await store.tracesOf(`"email":"${typo}"`)).toEqual([]);
    },
  );
});

describe('a removal after an import without options', () => {
  it.for([[], ['--source', 'other']].map((options) => ({ options })))(
    'suppresses the number and the order only in their shop: $options',
    async ({ options }) => {
      const { id, address } = newNames();
      await store.import([shopifyOrder(id, address('noa'), { id, email: address('noa') })], ...options);
      await store.erase(address('noa'));
      const hooks = [shopifyOrder(id, null, { id, email: null }), shopifyCustomer(id, address('new'))];
      const result = options.length === 0 ? 'suppressed' : 'stored';
      expect(await store.send(...hooks)).toEqual([result, result]);
      const again = await store.import([shopifyOrder(id, address('friend'), null)], ...options);
      expect(again.output).toContain('removed-person');
    },
  );

  it('suppresses an account of WooCommerce under a new address', async () => {
    const { id, address } = newNames();
    const hook = (name: string): Hook => [
      'woocommerce',
      'customer.updated',
      { ...WOO_CUSTOMER, id, email: address(name) },
    ];
    await store.import([hook('old')]);
    await store.erase(address('old'));
    expect(await store.send(hook('new'))).toEqual(['suppressed']);
    expect((await store.import([hook('new')])).output).toContain('removed-person');
  });
});

describe('an order that WooCommerce has anonymised', () => {
  it('asks to delete its holder, and brings no erased buyer back', async () => {
    const { id, address } = newNames();
    await store.send(wooOrder(id, address('ida')), wooOrder(id + 1, address('jon')));
    await store.erase(address('jon'));
    const anonymised = [id, id + 1, id + 2].map((number) => wooOrder(number, ERASED, CHANGED, '[gelöscht]'));
    expect(await store.send(...anonymised, wooOrder(id + 2, address('late')))).toEqual([
      'deletion-request',
      'suppressed',
      'suppressed',
      'suppressed',
    ]);
    expect(await store.shop.admin.writeKeys.deletions()).toMatchObject([
      { personId: await store.idOf({ email: address('ida') }) },
    ]);
    expect([...(await store.tracesOf(ERASED)), ...(await store.tracesOf('gelöscht'))]).toEqual([]);
  });

  it("finds its holder although a file had the shop's local time", async () => {
    const { id, address } = newNames();
    const anHourLater = new Date(Date.parse(PLACED) + 3_600_000).toISOString().slice(0, 19).replace('T', ' ');
    const header =
      'order_number,order_date,status,order_total,order_currency,customer_id,billing_first_name,billing_last_name,billing_email';
    await store.shop.import(
      `${header}\n${id},${anHourLater},completed,40.00,EUR,0,Jo,Doe,${address('jo')}\n`,
      '--identify',
    );
    expect(await store.send(wooOrder(id, ERASED, CHANGED))).toEqual(['deletion-request']);
  });

  it.for([[], ['--identify']].map((options) => ({ options })))(
    'is left out of an import: $options',
    async ({ options }) => {
      const { id, address } = newNames();
      await store.import([wooOrder(id, address('ida'))], ...options);
      const hooks = [
        wooOrder(id, ERASED),
        wooOrder(id + 1, 'Deleted@Site.Invalid'),
        wooOrder(id + 2, address('gil')),
      ];
      const { output, reconciliation } = await store.import(hooks, ...options);
      expect(reconciliation.leftOut).toMatchObject([{ reason: expect.stringContaining('erased'), rows: 2 }]);
      expect(output).toContain('buyer-erased');
      expect(await store.tracesOf(ERASED)).toEqual([]);
    },
  );
});

describe('what dates from after a removal', () => {
  it.for(permutationsOf([0, 1]).map((order) => ({ order })))(
    'counts in either order, as a charge: $order',
    async ({ order }) => {
      const { id, address } = newNames();
      const jon = address('jon');
      await store.send(stripeCharge(`ch_Old${id}`, null, jon));
      await store.erase(jon);
      const created = Date.parse(soon()) / 1000;
      const hooks = [
        stripeCharge(`ch_New${id}`, `cus_Jon${id}`, jon, { created, amount: 700 }),
        stripeCustomer(`cus_Jon${id}`, jon, { created }),
      ];
      expect(await store.send(...order.map((at) => hooks[at]!))).toEqual(['stored', 'stored']);
      expect(await store.send(stripeCharge(`ch_Older${id}`, null, jon))).toEqual(['suppressed']);
      expect((await store.person({ email: jon }))?.state?.spend.EUR?.paidMinor).toBe(700);
    },
  );

  it.for(permutationsOf([0, 1]).map((order) => ({ order })))(
    'counts in either order, as an opt-out: $order',
    async ({ order }) => {
      const { mark, id, address } = newNames();
      const kay = address('kay');
      await store.send(shopifyCustomer(id, kay));
      await store.erase(kay);
      const consent = { email_marketing_consent: { state: 'subscribed', consent_updated_at: soon() } };
      const hooks = [
        shopifyOptOut(id + 1, kay, soon(5)),
        shopifyCustomer(id + 1, kay, '', { created_at: soon(), updated_at: soon(), ...consent }),
      ];
      await store.send(hooks[order[0]!]!);
      expect((await store.tracesOf(kay)).length > 0).toBe(order[0] === 1);
      await store.send(hooks[order[1]!]!);
      expect(await store.idOf({ email: kay })).toBeDefined();
      expect(await store.mailed(mark)).toEqual([]);
    },
  );

  it('stays out as a late payment of a removed order', async () => {
    const { id, address } = newNames();
    await store.send(wooOrder(id, address('eve')));
    await store.erase(address('eve'));
    const more = { created: Date.parse(soon()) / 1000, amount: 100, description: `Order #${id}` };
    const charge = stripeCharge(`ch_Late${id}`, null, address('eve'), more);
    expect(await store.send(charge)).toEqual(['suppressed']);
    expect((await store.import([charge])).output).toContain('removed-person');
  });

  describe.for([{ options: [] }, { options: ['--identify'] }])(
    'in an import with $options',
    ({ options }) => {
      const later = (description: string, amount: number) => ({
        created: Date.parse(soon()) / 1000,
        amount,
        description,
      });

      it('gets a late payment once they have come back', async () => {
        const { id, address } = newNames();
        const eve = address('eve');
        await store.import([wooOrder(id, eve)], ...options);
        await store.erase(eve);
        const late = stripeCharge(`ch_Late${id}`, null, eve, later(`Order #${id}`, 100));
        expect(await store.import([late], ...options)).toMatchObject({ events: 0 });
        expect(await store.tracesOf(eve)).toEqual([]);
        const file = [stripeCharge(`ch_New${id}`, null, eve, later('A course', 200)), late];
        await store.import(file, ...options);
        for (const more of [['--dry-run'], []])
          expect(await store.import(file, ...options, ...more)).toMatchObject({ exitCode: 0 });
        expect(await store.tracesOf(`ch_Late${id}`)).not.toEqual([]);
        expect(await store.import(file, ...options)).toMatchObject({ events: 0, exitCode: 0 });
      });

      it('stays out as a late payment from a Stripe account that somebody else uses too', async () => {
        const { id, address } = newNames();
        await store.import([wooOrder(id, address('eve'))], ...options);
        await store.erase(address('eve'));
        const more = {
          'Created date (UTC)': soon().slice(0, 19).replace('T', ' '),
          'Customer ID': `cus_Firm${id}`,
        };
        const file = table([
          stripePayment(address('eve'), `ch_Late${id}`, 5, { ...more, Description: `Order #${id}` }),
          stripePayment(address('bob'), `ch_Bob${id}`, 6, { ...more, Description: 'A course' }),
        ]);
        expect(await store.shop.import(file, ...options)).toMatchObject({ exitCode: 1 });
        expect(await store.tracesOf(address('eve'))).toEqual([]);
        expect(await store.tracesOf(`ch_Bob${id}`)).not.toEqual([]);
      });

      it('stays out as a late payment that names only their Stripe account', async () => {
        const { id, address, mark } = newNames();
        await store.send(wooOrder(id, address('eve')), stripeCustomer(`cus_Eve${id}`, address('eve')));
        await store.erase(address('eve'));
        const late = stripeCharge(
          `ch_Late${id}`,
          `cus_Eve${id}`,
          address('work'),
          later(`Order #${id}`, 100),
        );
        expect(await store.import([late], ...options)).toMatchObject({ events: 0 });
        expect(await store.tracesOf(mark)).toEqual([]);
      });
    },
  );

  it('stays out as the lost dispute of a removed charge', async () => {
    const { id, address } = newNames();
    await store.send(stripeCharge(`ch_Wes${id}`, null, address('wes')));
    await store.erase(address('wes'));
    const dispute = { ...STRIPE_DISPUTE, charge: `ch_Wes${id}`, created: Date.parse(soon()) / 1000 };
    expect(await store.send(['stripe', 'charge.dispute.closed', dispute])).toEqual(['suppressed']);
  });
});

it('imports the refund of a charge that a webhook has reported again after a plain removal', async () => {
  const { id, address } = newNames();
  const charge = (more = {}) => stripeCharge(`ch_Again${id}`, null, address('ida'), more);
  await store.import([charge()]);
  await store.shop.client.remove(address('ida'));
  await store.import([stripeCharge(`ch_Other${id}`, null, address('ida'), { amount: 500 })]);
  await store.send(charge());
  const { paid } = await store.shop.sums(address('ida'));
  for (const options of [[], ['--on-removed', 'restore']]) {
    await store.import([charge({ amount_refunded: 100 })], ...options);
    expect(await store.shop.sums(address('ida'))).toMatchObject({ paid, refunded: 1 });
  }
});

describe('on a node of its own', () => {
  it('an import does not bring a customer back with a refund', async () => {
    const { root, grant, command, stop } = await startGuardedNode();
    onTestFinished(stop);
    const token = await grant('import', { read: ['customer'], append: ['customer'] });
    const importCharge = (more = {}) =>
      command(
        token,
        ['import', '-'],
        JSON.stringify([stripeCharge('ch_Mia', null, 'mia@example.com', more)[2]]),
      );
    expect(await importCharge()).toMatchObject({ exitCode: 0 });
    await byAddress(root).remove('mia@example.com');
    expect(await importCharge({ amount_refunded: 100 })).toMatchObject({ exitCode: 1 });
    expect(await byAddress(root).get('mia@example.com')).toMatchObject({ status: 'removed' });
  });
});
