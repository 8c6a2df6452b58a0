import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { askHttp } from '../../support/http-api.js';
import {
  ConnectedShop,
  permutationsOf,
  shopifyCustomer,
  shopifyOrder,
  stripeCharge,
  stripeCustomer,
  wooOrder,
} from '../webhooks/connected-shop.js';

const [FIRST, BEFORE, CHANGE, AFTER, SECOND_CHANGE, LAST] = [1, 2, 3, 4, 5, 6].map(
  (month) => `2024-0${month}-10T10:00:00Z`,
) as [string, string, string, string, string, string];

let connected: ConnectedShop;
let count = 1000;
beforeAll(async () => {
  connected = await ConnectedShop.start();
});
afterAll(() => connected.shop.close());

/** Returns fresh names: Ida has the office's address first, and her home address later. */
function names() {
  const id = ++count;
  return {
    ida: `ida-${id}`,
    next: `next-${id}`,
    office: `office-${id}@example.com`,
    home: `home-${id}@example.com`,
  };
}

async function state(customerId: string, email: string, asOf: string, more = {}): Promise<string[]> {
  const { warnings } = await connected.shop.client.report({
    source: 'app',
    customerId,
    asOf,
    history: false,
    profile: { email, ...more },
  });
  return warnings.map(({ code }) => code);
}

function order(email: string, placedAt: string) {
  const sale = { id: `A-${++count}`, placedAt, totalMinor: 700, currency: 'EUR' };
  return connected.shop.client.report({ source: 'app', email, asOf: placedAt, history: false, order: sale });
}

function shopOrder(email: string, at: string, hasAccount = false) {
  const customer = hasAccount ? { id: ++count, email, first_name: 'Noel' } : null;
  return shopifyOrder(++count, email, customer, {
    id: count,
    created_at: at,
    processed_at: at,
    billing_address: { name: at < CHANGE ? 'Ida' : 'Noel' },
    updated_at: at,
  });
}

function trackedOrder(email: string, timestamp: string) {
  const properties = { order_id: `T-${++count}`, total: 7, currency: 'EUR' };
  return {
    type: 'track',
    event: 'Order Completed',
    messageId: `m-${count}`,
    anonymousId: `device-${email}`,
    context: { traits: { email } },
    timestamp,
    properties,
  };
}

async function moved() {
  const all = names();
  await state(all.ida, all.office, FIRST, { name: 'Ida', consents: { 'email-marketing': true } });
  await state(all.ida, all.home, CHANGE);
  return all;
}

const reasonsOf = async (id: string) => (await connected.review(id)).map(({ reason }) => reason);
const orderCountOf = async (who: string | { email: string }) =>
  (await connected.shop.client.person(who, { include: { orders: 0 } }))!.orders!.count;
const remove = (email: string) => connected.run('remove', '--person', `email=${email}`, '--yes');

const SALES: Record<string, (email: string, at: string) => Promise<unknown>> = {
  report: order,
  'tracked order': (email, at) => connected.shop.post('batch', { batch: [trackedOrder(email, at)] }),
  webhook: (email, at) => connected.send(shopOrder(email, at)),
  "account's webhook": (email, at) => connected.send(shopOrder(email, at, true)),
  import: (email, at) => connected.import([shopOrder(email, at)], '--identify'),
  "account's import": (email, at) => connected.import([shopOrder(email, at, true)], '--identify'),
};

const HOLDERS: Record<string, typeof moved> = {
  user: moved,
  async 'customer whose id it is'() {
    const all = names();
    await connected.shop.client.append(all.office, [
      { type: 'registered', data: { name: 'Ida', email: all.office }, occurredAt: FIRST },
      { type: 'email-changed', data: { email: all.home }, occurredAt: CHANGE },
    ]);
    return { ...all, ida: all.office };
  },
  async 'user who is linked to the customer whose id it is'() {
    const all = names();
    await connected.shop.client.append(all.office, [
      { type: 'registered', data: { name: 'Ida', email: all.office }, occurredAt: FIRST },
    ]);
    await state(all.ida, all.office, FIRST);
    await state(all.ida, all.home, CHANGE);
    return all;
  },
};

describe('a former address that only a mail tool names', () => {
  const answer = (email: string, given: boolean, at: string) =>
    connected.shop.client.report({
      source: 'mailer',
      email,
      profile: { consents: { 'email-marketing': { given, at } } },
    });

  it("subscribes its new owner, and leaves the former holder's no", async () => {
    const { office, home } = await moved();
    await answer(home, false, AFTER);
    await answer(office, true, LAST);
    expect([await connected.mailed(home), await connected.mailed(office)]).toEqual([[], [office]]);
  });

  it("leaves the list with its former holder's linked guest, and takes no opt-out to her", async () => {
    const { ida, next, office, home } = names();
    await answer(office, true, FIRST);
    await state(ida, office, BEFORE);
    await state(ida, home, CHANGE);
    await state(next, office, AFTER);
    expect(await connected.mailed(office)).toEqual([]);
    await answer(home, true, SECOND_CHANGE);
    await answer(office, false, LAST);
    expect(await connected.mailed(home)).toEqual([home]);
    expect((await connected.person(ida))!.state!.profile.email).toBe(home);
  });

  it("does not subscribe its new owner by the former holder's yes", async () => {
    const { next, office } = await moved();
    await state(next, office, AFTER);
    await answer(office, true, BEFORE);
    expect(await connected.mailed(office)).toEqual([]);
  });
});

it('keeps the new owner off the list, although a shop has never heard of the change', async () => {
  const { ida, next, office, home } = names();
  const id = ++count;
  const repeat = (at: string) =>
    connected.send(shopifyCustomer(id, office, 'subscribed', { created_at: FIRST, updated_at: at }));
  await repeat(FIRST);
  await state(ida, office, BEFORE);
  await state(ida, home, CHANGE);
  await repeat(AFTER);
  await state(next, office, SECOND_CHANGE, { consents: { 'email-marketing': false } });
  await repeat(LAST);
  expect(await connected.mailed(office)).toEqual([]);
  expect((await connected.person(ida))!.state!.profile.email).toBe(home);
  expect(await state(ida, office, LAST)).toContain('email-passed-on');
});

it('does not give an address back to a shop that has only repeated it', async () => {
  const { ida, next, office, home } = names();
  const id = ++count;
  const repeat = (at: string) =>
    connected.send(shopifyCustomer(id, office, 'subscribed', { created_at: FIRST, updated_at: at }));
  await repeat(FIRST);
  await state(ida, office, BEFORE);
  await state(ida, home, CHANGE);
  await state(next, office, AFTER);
  await state(next, `other-${home}`, SECOND_CHANGE);
  await repeat(LAST);
  expect(await connected.idOf({ email: office })).toBe(next);
});

it("warns when a late record shows that a linked customer has got the new owner's order", async () => {
  const { ida, office, home } = names();
  await connected.send(
    shopifyCustomer(++count, office, 'subscribed', { created_at: FIRST, updated_at: FIRST }),
  );
  await state(ida, home, CHANGE);
  await order(office, AFTER);
  expect(await state(ida, office, BEFORE)).toContain('address-reused');
});

it("moves an order that was entered under its buyer's former address", async () => {
  const { ida, next, office, home } = await moved();
  await state(next, office, AFTER);
  await connected.send(wooOrder(++count, office), wooOrder(count, home, new Date().toISOString()));
  const ordersOf = async (id: string) => (await connected.person(id))!.state!.orders.placed;
  expect([await ordersOf(ida), await ordersOf(next)]).toEqual([1, 0]);
});

it('warns if a late record shows that the new owner has got an earlier order', async () => {
  const { ida, next, office, home } = names();
  await order(office, BEFORE);
  await state(ida, home, CHANGE);
  await state(next, office, AFTER);
  expect(await state(ida, office, FIRST)).toContain('address-reused');
});

describe.each(Object.keys(HOLDERS))('the former address of a %s', (holder) => {
  it.each(Object.keys(SALES))('passes on by a later %s, and leads an older one back', async (entrance) => {
    const { ida, office, home } = await HOLDERS[holder]!();
    await SALES[entrance]!(office, AFTER);
    expect((await connected.person(ida))!.state!.profile).toEqual({ name: 'Ida', email: home });
    expect(await reasonsOf(ida)).toEqual(['address-passed-on']);
    await SALES[entrance]!(office, BEFORE);
    expect([await orderCountOf(ida), await orderCountOf({ email: office })]).toEqual([1, 1]);
  });
});

describe('a former address', () => {
  it('brings a new user his orders and opt-outs, and his removal leaves the former holder', async () => {
    const { ida, next, office, home } = await moved();
    expect(await state(next, office, AFTER, { registeredAt: FIRST })).toEqual(['address-passed-on']);
    expect((await order(office, LAST)).customerId).toBe(next);
    await connected.shop.client.report({
      source: 'mailer',
      email: office,
      profile: { consents: { 'email-marketing': false } },
    });
    expect(await state(ida, office, FIRST)).toEqual(['outdated']);
    expect((await connected.erase(office)).customerIds).toEqual([next]);
    expect(await connected.mailed(home)).toEqual([home]);
    expect(await reasonsOf(ida)).toEqual([]);
  });

  it.each(['webhook', 'list', 'receipt'])('passes to an older account by its %s', async (entrance) => {
    const { ida, office } = await moved();
    const account = shopifyCustomer(++count, office, 'subscribed', {
      created_at: FIRST,
      updated_at: AFTER,
      email_marketing_consent: null,
    });
    if (entrance === 'list') await connected.import([account], '--identify', '--as-of', AFTER);
    else
      await connected.send(
        entrance === 'webhook' ? account : stripeCharge(`ch_${count}`, `cus_${count}`, office),
      );
    expect((await connected.person(ida))!.customers).toHaveLength(1);
    expect(await reasonsOf(ida)).toEqual(['address-passed-on']);
  });

  it("passes on twice, and keeps a removed holder's old orders from the others", async () => {
    const { ida, next, office } = await moved();
    await state(next, office, AFTER);
    await state(next, `other-${office}`, SECOND_CHANGE);
    expect([ida, next]).not.toContain((await order(office, LAST)).customerId);
    expect((await order(office, BEFORE)).customerId).toBe(ida);
    expect((await order(office, AFTER)).customerId).toBe(next);
    await connected.run('remove', '--person', ida, '--yes');
    expect((await order(office, BEFORE)).status).toBe('suppressed');
    expect(await connected.tracesOf(ida)).toEqual([]);
  });

  it('parts the orders of one batch by their times', async () => {
    const { ida, office } = await moved();
    await connected.shop.post('batch', {
      batch: [trackedOrder(office, BEFORE), trackedOrder(office, AFTER)],
    });
    expect([await orderCountOf(ida), await orderCountOf({ email: office })]).toEqual([1, 1]);
  });

  it('passes on within the batch that brings the change, or the batch warns', async () => {
    const [one, other] = [names(), names()];
    const identify = (userId: string, email: string, timestamp: string) => ({
      type: 'identify',
      userId,
      messageId: `m-${++count}`,
      traits: { email },
      timestamp,
    });
    await state(one.ida, one.office, FIRST);
    await connected.shop.post('batch', {
      batch: [identify(one.ida, one.home, CHANGE), trackedOrder(one.office, AFTER)],
    });
    expect([await orderCountOf(one.ida), await orderCountOf({ email: one.office })]).toEqual([0, 1]);
    await state(other.ida, other.office, FIRST);
    await connected.shop.post('batch', {
      batch: [trackedOrder(other.office, AFTER), identify(other.ida, other.home, CHANGE)],
    });
    expect(await connected.shop.admin.writeKeys.warnings('shop')).toContainEqual(
      expect.objectContaining({ reason: 'address-reused' }),
    );
  });

  it("is not reused just because an old order's update has the account's new address", async () => {
    const { office, home } = names();
    const id = ++count;
    const account = (email: string, at: string) =>
      shopifyCustomer(id, email, 'subscribed', { created_at: FIRST, updated_at: at });
    const times = { created_at: BEFORE, processed_at: BEFORE, updated_at: LAST };
    await connected.send(
      account(office, FIRST),
      account(office, CHANGE),
      account(home, AFTER),
      shopifyOrder(id, office, { id, email: home }, times),
    );
    expect(await connected.review({ email: home })).toEqual([]);
  });

  it('warns when its former holder orders with it as a guest, and a link settles that', async () => {
    const { ida, office } = await moved();
    const { customerId, warnings } = await order(office, AFTER);
    expect(warnings).toMatchObject([{ code: 'address-passed-on' }]);
    await connected.shop.client.link(ida, customerId);
    expect((await order(office, LAST)).warnings).toEqual([]);
    expect([await orderCountOf(ida), await reasonsOf(ida)]).toEqual([2, []]);
  });

  it('still finds its holder for an opt-out', async () => {
    const { office, home } = await moved();
    await connected.shop.client.report({
      source: 'mailer',
      email: office,
      profile: { consents: { 'email-marketing': false } },
    });
    expect(await connected.mailed(home)).toEqual([]);
  });

  it('goes to the user who was refused it before the change arrived', async () => {
    const { ida, next, office, home } = names();
    await state(ida, office, FIRST);
    await state(next, office, AFTER);
    await state(ida, home, CHANGE);
    expect((await order(office, LAST)).customerId).toBe(next);
  });

  it.each(['report', "account's webhook", 'billing address'])(
    'is kept apart from a %s in any order, or the late change warns',
    async (entrance) => {
      for (const steps of permutationsOf(['first', 'change', 'use'])) {
        const { ida, office, home } = names();
        let codes: string[] = [];
        for (const step of steps) {
          if (step === 'use')
            await (SALES[entrance]?.(office, AFTER) ?? connected.send(wooOrder(++count, office)));
          else codes = await (step === 'first' ? state(ida, office, FIRST) : state(ida, home, CHANGE));
        }
        const isLate = steps[2] === 'change';
        expect(
          [codes.includes('address-reused'), await orderCountOf(ida), await reasonsOf(ida)],
          steps.join(),
        ).toEqual(isLate ? [true, 1, ['address-reused']] : [false, 0, ['address-passed-on']]);
        if (isLate) expect((await remove(office)).exitCode, steps.join()).toBe(4);
      }
    },
  );
});

describe('a removal by an address', () => {
  it('stops at a former address, in the command, the client and HTTP', async () => {
    const { ida, office, home } = await moved();
    expect(await remove(office)).toMatchObject({
      exitCode: 4,
      stderr: expect.stringMatching(/now\s+another/),
    });
    const person = (await connected.person({ email: office }))!;
    await expect(connected.shop.client.persons.remove(person)).rejects.toMatchObject({
      code: 'REVISION_CONFLICT',
    });
    const ask = (line: string) => askHttp(connected.shop.node.controlHttpUrl!, line);
    const path = `/v1/persons/${office}?by=email`;
    const { version } = (await ask(`GET ${path}`)).json;
    expect((await ask(`DELETE ${path}&version=${version}`)).json.detail).toContain('now another');
    expect((await connected.erase(home)).customerIds).toEqual([ida]);
  });

  it("stops at a friend's address that the buyer holds", async () => {
    const { ida, office, home } = names();
    await state(ida, home, FIRST);
    await connected.shop.client.identify({ customerId: ida, email: office });
    expect((await remove(office)).exitCode).toBe(4);
  });
});

it('ends the link of a contact that is released, and redacts it', async () => {
  const { office, home } = names();
  await connected.send(stripeCharge('ch_books', 'cus_books', office));
  await connected.shop.client.identifiers.release({ email: office });
  await connected.send(stripeCustomer('cus_books', home));
  expect((await connected.person({ email: home }))!.customers).toHaveLength(1);
  expect(await connected.tracesOf(office)).toEqual([]);
});

it('warns of a direct link between two users with different addresses', async () => {
  const { ida, next, office, home } = names();
  await state(ida, home, FIRST);
  await state(next, office, FIRST);
  expect((await connected.shop.client.link(ida, next)).warnings).toEqual([
    expect.stringContaining('different email addresses'),
  ]);
  expect(await reasonsOf(ida)).toEqual([]);
});
