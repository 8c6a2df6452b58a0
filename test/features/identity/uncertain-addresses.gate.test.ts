import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { collect } from '../../support/collect.js';
import { ConnectedShop, shopifyCustomer, shopifyOrder, wooOrder } from '../webhooks/connected-shop.js';
import { PLACED } from '../webhooks/payloads.js';

let shop: ConnectedShop;
let count = 3000;
beforeAll(async () => {
  shop = await ConnectedShop.start();
});
afterAll(() => shop.shop.close());

const month = (number: number) => `2024-0${number}-10T10:00:00Z`;

function names() {
  const id = ++count;
  return { id, ida: `ida-${id}`, home: `home-${id}@example.com`, other: `other-${id}@example.com` };
}

function state(customerId: string, email: string, asOf: string, source = 'app') {
  return shop.shop.client.report({ source, customerId, asOf, profile: { email } });
}

/** Returns the exit codes of an export, an access report and a removal. */
async function requestsBy(email: string): Promise<number[]> {
  const codes: number[] = [];
  for (const words of [['export'], ['export', '--format', 'html'], ['remove', '--yes']])
    codes.push((await shop.run(...words, '--person', `email=${email}`)).exitCode);
  return codes;
}

describe('a removal by an address, but not an export,', () => {
  it("stops at a gift's address that an earlier release has put into the buyer's profile", async () => {
    const { id, home, other } = names();
    await shop.send(shopifyCustomer(id, home), shopifyOrder(id, other, { id }));
    await state((await shop.idOf({ email: home }))!, other, PLACED, 'shopify');
    expect(await requestsBy(other)).toEqual([0, 0, 4]);
    await shop.import([shopifyCustomer(id, home)], '--identify');
    expect(await requestsBy(other)).toEqual([0, 0, 4]);
  });

  it("stops at a former address, and at the new one until the account's own record has it", async () => {
    const { id, home, other } = names();
    await shop.send(shopifyCustomer(id, other), shopifyOrder(id, home, { id, email: home }));
    expect(await requestsBy(other)).toEqual([0, 0, 4]);
    expect(await requestsBy(home)).toEqual([0, 0, 4]);
    await shop.send(shopifyCustomer(id, home, 'subscribed', { updated_at: '2025-02-01T10:00:00Z' }));
    expect(await requestsBy(home)).toEqual([0, 0, 0]);
  });

  it('names the other address if no profile says which is the present one', async () => {
    const { ida, home, other } = names();
    for (const email of [home, other]) await shop.shop.client.identify({ customerId: ida, email });
    const { stderr } = await shop.run('remove', '--person', `email=${other}`, '--yes');
    expect(stderr).toMatch(/may\s+be\s+a\s+former\s+one/);
  });
});

describe('a redacted address', () => {
  async function redact(id: string, email: string) {
    const event = (await collect(shop.shop.client.read(id))).find(({ data }) => Object(data).email === email);
    const words = [id, String(event!.revision), 'email', '--with', '"redacted@example.invalid"'];
    expect((await shop.run('redact', ...words)).exitCode).toBe(0);
  }

  it('is the present one if it becomes an identifier again', async () => {
    const { ida, home } = names();
    await state(ida, home, month(1));
    await redact(ida, home);
    await shop.shop.client.identify({ customerId: ida, email: home });
    expect((await shop.erase(home)).customerIds).toEqual([ida]);
  });

  it('passes on if it is a former one', async () => {
    const { id, ida, home, other } = names();
    await state(ida, other, month(1));
    await state(ida, home, month(2));
    await redact(ida, other);
    await shop.send(wooOrder(id, other));
    expect((await shop.person(ida))!.state!.orders.placed).toBe(0);
  });
});

describe('the device with which a guest takes a former address', () => {
  it.each([
    ['goes to him, if the change is in his batch', 'batch', 1],
    ['goes to him, if he has begun a checkout before', 'checkout', 1],
    ['stays with the former holder, if she has logged in on it', 'login', 2],
  ] as const)('%s', async (_, before, formerHoldersCustomers) => {
    const { id, ida, home, other } = names();
    const post = (...batch: object[]) => shop.shop.post('batch', { batch });
    const anonymousId = `device-${id}`;
    const guest = { type: 'track', anonymousId, context: { traits: { email: other } }, timestamp: month(3) };
    const change = { type: 'identify', userId: ida, traits: { email: home }, timestamp: month(2) };
    const properties = { order_id: `T-${id}`, total: 7, currency: 'EUR' };
    await state(ida, other, month(1));
    if (before !== 'batch') await post({ ...change, ...(before === 'login' && { anonymousId }) });
    if (before === 'checkout') await post({ ...guest, event: 'Checkout Started' });
    await post(...(before === 'batch' ? [change] : []), { ...guest, event: 'Order Completed', properties });
    expect((await shop.person(ida))!.customers).toHaveLength(formerHoldersCustomers);
    expect((await shop.erase(other)).customerIds).toHaveLength(3 - formerHoldersCustomers);
  });
});

describe('an address that its account has deleted', () => {
  it('passes on, so that a later guest is another person', async () => {
    const { id, other } = names();
    const account = (email: string | null, at: string) =>
      shopifyCustomer(id, email, 'subscribed', { created_at: month(1), updated_at: at });
    await shop.send(account(other, month(1)));
    const formerId = (await shop.idOf({ email: other }))!;
    await shop.send(account(null, month(2)), wooOrder(id, other));
    expect((await shop.person(formerId))!.state!.orders.placed).toBe(0);
    expect((await shop.erase(other)).customerIds).not.toContain(formerId);
  });
});

it('dates a new order without placedAt by its report, and leaves an edited one with its buyer', async () => {
  const { id, ida, home, other } = names();
  const order = (number: string, asOf: string, totalMinor: number) =>
    shop.shop.client.report({
      source: 'app',
      email: other,
      asOf,
      order: { id: number, currency: 'EUR', totalMinor },
    });
  await state(ida, other, month(1));
  await order(`a${id}`, month(2), 500);
  await state(ida, home, month(3));
  expect((await order(`a${id}`, month(4), 600)).customerId).toBe(ida);
  expect((await order(`b${id}`, month(5), 700)).customerId).not.toBe(ida);
});
