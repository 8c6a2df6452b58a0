import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { customer } from '../../../src/core/shop/customer.js';
import { collect } from '../../support/collect.js';
import {
  ConnectedShop,
  type Hook,
  permutationsOf,
  shopifyCustomer,
  shopifyOrder,
  wooOrder,
} from '../webhooks/connected-shop.js';

let shop: ConnectedShop;
beforeAll(async () => {
  shop = await ConnectedShop.start();
});
afterAll(() => shop.shop.close());

const day = (number: number) => `2026-09-${10 + number}T10:00:00Z`;
const nameOf = async (email: string) => (await shop.person({ email }))?.state?.profile.name;
let lastNumber = 100;

/** Zeno's order has Ann's address at first. His name is the greater one, so it wins among orders of one time. */
function mistake() {
  lastNumber += 10;
  const id = lastNumber;
  const [ann, zeno, name] = [`ann${id}@example.com`, `zeno${id}@example.com`, `Zeno${id}x`];
  return {
    id,
    ann,
    zeno,
    name,
    own: wooOrder(id, ann, day(0), 'Ann'),
    mistyped: wooOrder(id + 1, ann, day(1), name),
    corrected: wooOrder(id + 1, zeno, day(2), name),
  };
}

const ENTRANCES = {
  webhook: (hook: Hook) => shop.send(hook),
  file: (hook: Hook) => {
    const asOf = `${Object(hook[2]).date_modified_gmt ?? day(0).slice(0, -1)}Z`;
    return shop.import([hook], '--identify', '--as-of', asOf, '--on-change', 'correct');
  },
};

describe('an order that the shop gives to another buyer', () => {
  it.each([
    ['webhook', 'webhook'],
    ['file', 'webhook'],
    ['webhook', 'file'],
    ['file', 'file'],
  ] as const)('takes its name along, from a %s corrected by a %s', async (first, second) => {
    for (const steps of [
      ['own', 'mistyped', 'corrected', 'mistyped'],
      ['corrected', 'mistyped', 'own'],
    ] as const) {
      const { ann, zeno, name, ...hooks } = mistake();
      for (const step of steps) await ENTRANCES[step === 'corrected' ? second : first](hooks[step]);
      expect([await nameOf(ann), await nameOf(zeno)]).toEqual(['Ann Diaz', `${name} Diaz`]);
      expect(await shop.shop.client.find('name', name).toArray()).toHaveLength(1);
      const { leftOut } = await shop.erase(zeno);
      if (steps[0] === 'own') expect(leftOut).toBeUndefined();
      expect(await shop.tracesOf(name)).toEqual([]);
    }
  });

  it.each(['webhook', 'file'] as const)('leaves no name behind, and can come back, by %s', async (by) => {
    const { id, ann, zeno, name, mistyped, corrected } = mistake();
    await shop.import([mistyped], '--identify');
    await ENTRANCES[by](corrected);
    expect(await nameOf(ann)).toBeUndefined();
    await ENTRANCES[by](wooOrder(id + 1, ann, day(3), name));
    expect([await nameOf(ann), await nameOf(zeno)]).toEqual([`${name} Diaz`, undefined]);
    expect((await shop.erase(ann)).leftOut).toEqual([await shop.idOf({ email: zeno })]);
  });

  it.each(['webhook', 'file'] as const)('loses its name if that buyer was removed, by %s', async (by) => {
    const { id, zeno, name, mistyped, corrected } = mistake();
    await shop.send(wooOrder(id + 2, zeno, day(0), name), mistyped);
    await shop.erase(zeno);
    await ENTRANCES[by](corrected);
    await ENTRANCES[by](mistyped);
    expect(await shop.tracesOf(name)).toEqual([]);
  });

  it('leaves a name that another order has too', async () => {
    const { id, ann, name, mistyped, corrected } = mistake();
    await shop.send(mistyped, wooOrder(id, ann, day(0), name), corrected);
    expect(await nameOf(ann)).toBe(`${name} Diaz`);
  });

  it("uncovers a linked customer's billing name", async () => {
    const { id, ann, name, mistyped, corrected } = mistake();
    await shop.send(wooOrder(id, `work.${ann}`, day(0), 'Ann'), mistyped);
    const [home, work] = [await shop.idOf({ email: ann }), await shop.idOf({ email: `work.${ann}` })];
    expect((await shop.run('link', home!, work!)).exitCode).toBe(0);
    expect(await nameOf(ann)).toBe(`${name} Diaz`);
    await shop.send(corrected);
    expect(await nameOf(ann)).toBe('Ann Diaz');
  });
});

describe('a billing name', () => {
  const billing = { billing_address: { name: 'Tina Moor' } };
  const sam = { first_name: 'Sam', last_name: 'Weil' };

  it.each(['webhook', 'file'] as const)("never replaces an account's name, by %s", async (by) => {
    for (const steps of permutationsOf(['account', 'order'])) {
      const { id, ann: email } = mistake();
      for (const step of steps)
        if (step === 'account') await shop.send(shopifyCustomer(id, email, 'subscribed', sam));
        else await ENTRANCES[by](shopifyOrder(id, email, { id, email }, billing));
      expect(await nameOf(email)).toBe('Sam Weil');
    }
  });

  it.each(['webhook', 'file'] as const)("yields to the account's name in the order, by %s", async (by) => {
    const { id, ann: email } = mistake();
    await ENTRANCES[by](shopifyOrder(id, email, { id, email, ...sam }, billing));
    expect(await nameOf(email)).toBe('Sam Weil');
  });

  it("yields to a linked user's older name", async () => {
    const { id, ann, mistyped } = mistake();
    await shop.send(mistyped);
    const user = { source: 'app', customerId: `u-${id}`, asOf: new Date('2020-01-01') };
    await shop.shop.client.report({ ...user, profile: { name: 'Ann Lee', email: ann } });
    expect(await nameOf(ann)).toBe('Ann Lee');
  });

  it("follows the shop's last edit of the order, and a repeat adds nothing", async () => {
    for (const order of permutationsOf([0, 1])) {
      const { id, ann, mistyped } = mistake();
      const hooks = [mistyped, wooOrder(id + 1, ann, day(2), 'Ann')];
      await shop.send(...order.map((at) => hooks[at]!));
      expect(await shop.send(...hooks)).toEqual(['unchanged', 'unchanged']);
      expect(await nameOf(ann)).toBe('Ann Diaz');
    }
  });

  it('adds nothing to a name that an earlier release has taken from an order', async () => {
    const { ann, own } = mistake();
    const { client } = shop.shop;
    const earlier = { type: 'name-changed', data: { name: 'Ann Diaz' }, metadata: { source: 'woocommerce' } };
    await client.append(ann, earlier);
    await shop.send(own);
    await shop.import([own]);
    const types = (await collect(client.read(ann))).map(({ type }) => type);
    expect(types).toContain('order-placed');
    expect(types.filter((type) => type === 'name-changed')).toHaveLength(1);
  });
});

it('stores a sale although a rule refuses its billing name, and moves an allowed name', async () => {
  const ruled = customer.extend({
    stateVersion: 1,
    initial: {},
    events: { 'name-changed': { allow: (_, { data }) => data.name !== 'Ann Diaz' || 'refused' } },
  });
  const strict = await ConnectedShop.start({ aggregates: [ruled] });
  onTestFinished(() => strict.shop.close());
  const { ann, zeno, name, own, mistyped, corrected } = mistake();
  expect(await strict.send(own, mistyped, corrected)).toEqual(['rejected', 'stored', 'stored']);
  const { profile, orders } = (await strict.person({ email: ann }))!.state!;
  expect([profile, orders.placed]).toEqual([{ email: ann }, 1]);
  expect((await strict.person({ email: zeno }))!.state!.profile.name).toBe(`${name} Diaz`);
});
