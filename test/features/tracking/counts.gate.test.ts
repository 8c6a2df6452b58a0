/** The writes and gets of the calls that bring a new person, without any segments. */
import { afterAll, beforeAll, expect, it } from 'vitest';
import { countersOf } from '../../support/counters.js';
import { onceBuilt } from '../../support/once-built.js';
import { orderReport } from '../../support/reports.js';
import { TrackedShop } from '../../support/tracked-shop.js';
import { signed } from '../../support/vendor-deliveries.js';
import { shopifyOrder } from '../webhooks/connected-shop.js';

const SECRET = 'the secret of the shop';
const TRIES = 3;

let shop: TrackedShop;
let lastNumber = 0;

beforeAll(async () => {
  shop = await TrackedShop.start();
  await shop.connect('shopify', { vendor: 'shopify' }, SECRET);
});
afterAll(() => shop.close());

/** Takes the fewest steps of some tries, because a node also reads its keys each second. Counting has steps too. */
async function stepsOf(work: (number: number) => Promise<unknown>, prepare?: typeof work) {
  const { during } = countersOf(shop);
  const tries: Record<'idle' | 'busy', Awaited<ReturnType<typeof during>>>[] = [];
  for (let count = 0; count < TRIES; count++) {
    const number = ++lastNumber;
    await prepare?.(number);
    tries.push({ idle: await during(async () => undefined), busy: await during(() => work(number)) });
  }
  const fewest = (name: 'writes' | 'gets') =>
    Math.min(...tries.map(({ busy }) => busy[name])) - Math.min(...tries.map(({ idle }) => idle[name]));
  return { writes: fewest('writes'), gets: fewest('gets') };
}

async function track(type: string, message: object) {
  expect((await shop.post(type, { timestamp: new Date(), ...message })).status).toBe(200);
}

function view(number: number, device = 'phone') {
  return track('page', { anonymousId: `${device}-${number}` });
}

function logIn(number: number, device = 'phone') {
  const traits = { name: 'Ada', email: `ada-${number}@example.com` };
  return track('identify', { userId: `ada-${number}`, anonymousId: `${device}-${number}`, traits });
}

async function deliver(number: number, account: object = {}) {
  const order = shopifyOrder(number, `ada-${number}@example.com`, { id: number, ...account }, { id: number });
  const more = { billing_address: { name: 'Ada' }, phone: null };
  const { body } = await shop.deliver(
    'shopify',
    signed('shopify', order[1], { ...order[2], ...more }, SECRET),
  );
  expect(body.result).toBe('stored');
}

it("a visitor's first log-in", async () => {
  expect(await stepsOf(logIn, view)).toEqual({ writes: 4, gets: 11 });
});

it('a log-in on a second device', async () => {
  const prepare = (number: number) => logIn(number).then(() => view(number, 'tablet'));
  expect(await stepsOf((number) => logIn(number, 'tablet'), prepare)).toEqual({ writes: 3, gets: 12 });
});

it("a new buyer's report", async () => {
  const report = (number: number) => {
    const buyer = { customerId: undefined, email: `ada-${number}@example.com` };
    return onceBuilt(() => shop.client.report(orderReport({ id: `T${number}` }, buyer)));
  };
  expect(await stepsOf(report)).toEqual({ writes: 3, gets: 6 });
});

it("a new buyer's webhook with a contact", async () => {
  expect(await stepsOf(deliver)).toEqual({ writes: 5, gets: 21 });
  const person = await shop.client.person({ email: `ada-${lastNumber}@example.com` });
  expect(person?.state).toMatchObject({ profile: { name: 'Ada', email: `ada-${lastNumber}@example.com` } });
});

it("a new buyer's webhook with the account's own address", async () => {
  const steps = await stepsOf((number) => deliver(number, { email: `ada-${number}@example.com` }));
  expect(steps).toEqual({ writes: 5, gets: 17 });
});
