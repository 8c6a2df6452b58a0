/** A source's latest word on a profile field or a tag counts, in any order of arrival. */
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { defineAggregate, z } from '../../../src/core/model/index.js';
import { withAddressIds } from '../../support/customer-ids.js';
import { TrackedShop } from '../../support/tracked-shop.js';
import { signed, stripeEvent } from '../../support/vendor-deliveries.js';
import {
  ConnectedShop,
  type Hook,
  permutationsOf,
  shopifyCustomer,
  shopifyOrder,
  soon,
} from './connected-shop.js';
import { STRIPE_CUSTOMER, WOO_CUSTOMER } from './payloads.js';

const CREATED = '2025-01-01T10:00:00Z';
const CREATED_MS = Date.parse(CREATED);
const PHONE = '+4930555777';

let store: ConnectedShop;
let lastNumber = 5000;

beforeAll(async () => {
  store = await ConnectedShop.start();
});
afterAll(() => store.shop.close());

type Step = Hook | (() => Promise<unknown>);

function day(number: number): string {
  return new Date(CREATED_MS + number * 86_400_000).toISOString();
}

function emailOf(number: number): string {
  return `n${number}@example.com`;
}

async function stateOf(number: number) {
  return (await store.person({ email: emailOf(number) }))?.state;
}

async function take(...steps: readonly Step[]): Promise<void> {
  for (const step of steps) {
    if (typeof step === 'function') await step();
    else expect(await store.send(step)).toEqual([expect.stringMatching(/^(stored|unchanged)$/)]);
  }
}

/** Gives each order of the steps a customer of its own, and returns their numbers. */
function inEveryOrder(stepsOf: (number: number) => Step[]): Promise<number[]> {
  const orders = permutationsOf([...stepsOf(0).keys()]);
  return Promise.all(
    orders.map(async (order) => {
      const number = ++lastNumber;
      const steps = stepsOf(number);
      await take(...order.map((at) => steps[at]!));
      return number;
    }),
  );
}

async function expectProfiles(numbers: readonly number[], right: object): Promise<void> {
  for (const number of numbers)
    expect((await stateOf(number))?.profile, `customer ${number}`).toEqual({
      email: emailOf(number),
      ...right,
    });
}

async function expectTags(numbers: readonly number[], right: readonly string[]): Promise<void> {
  for (const number of numbers)
    expect((await stateOf(number))?.tags.toSorted(), `customer ${number}`).toEqual(right);
}

function stripe(number: number, at: string, fields: object, previous?: object): Hook {
  const topic = previous ? 'customer.updated' : 'customer.created';
  const ids = { id: `cus_${number}`, email: emailOf(number), created: CREATED_MS / 1000 };
  const object = { ...STRIPE_CUSTOMER, ...ids, phone: null, address: null, ...fields };
  const data = { object, previous_attributes: previous };
  return ['stripe', topic, { ...stripeEvent(topic, object, Date.parse(at)), data }];
}

function payload(number: number, at: string, more = {}): Hook {
  return shopifyCustomer(number, emailOf(number), 'subscribed', { updated_at: at, ...more });
}

function tags(change: 'added' | 'removed', number: number, occurredAt: string, ...names: string[]): Hook {
  const customerId = `gid://shopify/Customer/${number}`;
  return ['shopify', `customer.tags_${change}`, { customerId, tags: names, occurredAt }];
}

function append(number: number, type: string, tag: string): Step {
  return () => store.shop.client.append(emailOf(number), [{ type, data: { tag } }]);
}

describe('statements of one second', () => {
  it("are ordered by Stripe's previous attributes", async () => {
    const numbers = await inEveryOrder((number) => {
      const first = { name: 'Website visitor', email: `old-${emailOf(number)}`, phone: PHONE };
      return [
        stripe(number, CREATED, first),
        stripe(number, CREATED, { name: 'Uli Berg' }, first),
        stripe(number, day(1), { name: 'Uli Berg', currency: 'eur' }, { currency: null }),
      ];
    });
    await expectProfiles(numbers, { name: 'Uli Berg' });
  });

  it('are ordered if two updates change one field, or empty and fill it', async () => {
    const address = (line1: string) => ({ line1, city: 'Bonn', country: 'DE' });
    const numbers = await inEveryOrder((number) => [
      stripe(number, CREATED, { name: 'Zoe', phone: '+4930555999', address: address('Zoo 1') }),
      stripe(
        number,
        day(1),
        { name: 'Max', address: address('Mill 1') },
        { name: 'Zoe', phone: '+4930555999', address: { line1: 'Zoo 1' } },
      ),
      stripe(
        number,
        day(1),
        { name: 'Ada', phone: PHONE, address: address('Alley 1') },
        { name: 'Max', phone: null, address: { line1: 'Mill 1' } },
      ),
    ]);
    const right = { street: 'Alley 1', city: 'Bonn', country: 'DE' };
    await expectProfiles(numbers, { name: 'Ada', phone: PHONE, address: right });
  });

  it("are ordered by Shopify's and WooCommerce's topics", async () => {
    const atShopify = await inEveryOrder((number) => [
      ['shopify', 'customers/create', payload(number, CREATED, { first_name: 'Zoe', phone: null })[2]],
      payload(number, CREATED, { first_name: 'Ada', phone: PHONE }),
    ]);
    await expectProfiles(atShopify, { name: 'Ada', phone: PHONE });
    const atWoo = await inEveryOrder((id) => {
      const customer = { ...WOO_CUSTOMER, id, email: emailOf(id) };
      return [
        ['woocommerce', 'customer.created', { ...customer, first_name: 'Zoe' }],
        ['woocommerce', 'customer.updated', { ...customer, first_name: 'Ada' }],
      ];
    });
    await expectProfiles(atWoo, { name: 'Ada Lee' });
  });
});

describe('a field that an update of Stripe only repeats', () => {
  const report = (number: number, source: string, at: string) => () =>
    store.shop.client.report({
      source,
      email: emailOf(number),
      asOf: new Date(at),
      profile: { name: 'Website visitor', phone: PHONE, registeredAt: new Date(CREATED) },
    });
  const repeat = (number: number) => stripe(number, day(3), { name: 'Uli Berg' }, { currency: null });

  it('makes up for a dropped update', async () => {
    const numbers = await inEveryOrder((number) => [
      stripe(number, day(1), { name: 'Website visitor' }, { name: null }),
      repeat(number),
    ]);
    await expectProfiles(numbers, { name: 'Uli Berg' });
  });

  // Such a report leaves what a webhook of an earlier release has left: events of Stripe, and no versions.
  it.for([CREATED, day(1)])(
    'mends what an earlier release has stored as of %s, as a dated import does',
    async (at) => {
      const [byWebhook, byImport] = [++lastNumber, ++lastNumber];
      for (const number of [byWebhook, byImport]) {
        await take(stripe(number, CREATED, { name: null }));
        await take(report(number, 'stripe', at));
      }
      await take(repeat(byWebhook));
      await store.import([['stripe', '', Object(repeat(byImport)[2]).data.object]], `--as-of=${day(3)}`);
      await expectProfiles([byWebhook, byImport], { name: 'Uli Berg' });
    },
  );

  it("leaves another source's value, and that of another customer of Stripe", async () => {
    const numbers = await inEveryOrder((number) => [
      stripe(number, CREATED, { name: 'Website visitor' }),
      report(number, 'crm', day(1)),
      repeat(number),
    ]);
    await expectProfiles(numbers, { name: 'Website visitor', phone: PHONE });
    const inTie = await inEveryOrder((number) => [
      stripe(number, CREATED, { name: 'Uli Berg' }),
      report(number, 'crm', CREATED),
      repeat(number),
    ]);
    await expectProfiles(inTie, { name: 'Website visitor', phone: PHONE });
    const withTwoAccounts = await inEveryOrder((number) => [
      stripe(number, day(1), { id: `cus_other${number}`, name: 'Ada' }, { name: null }),
      repeat(number),
    ]);
    await expectProfiles(withTwoAccounts, { name: 'Ada' });
  });
});

it.for([[[]], [['--identify']]])(
  "keeps a first webhook's address and name when an earlier order is imported with %j",
  async ([options = []]) => {
    const numbers = await inEveryOrder((number) => {
      const [email, billing_address] = [`former-${emailOf(number)}`, { name: 'Zoe Former' }];
      const times = { created_at: day(1), processed_at: day(1), updated_at: day(1) };
      const order = shopifyOrder(number, email, { id: number, email }, { ...times, billing_address });
      return [
        payload(number, day(2), { first_name: 'Ada' }),
        () => store.import([order], `--as-of=${day(1)}`, ...options),
      ];
    });
    await expectProfiles(numbers, { name: 'Ada' });
    for (const number of numbers) expect(await store.mailed(emailOf(number))).toEqual([emailOf(number)]);
  },
);

describe("Shopify's tags", () => {
  it('follow the two topics, also before their customer, who needs no field for them', async () => {
    const numbers = await inEveryOrder((number) => [
      payload(number, day(3)),
      tags('added', number, day(1), 'gold', 'wholesale'),
      tags('removed', number, day(2), 'wholesale'),
    ]);
    await expectTags(numbers, ['gold']);
    const [number = 0] = numbers;
    expect(await store.send(tags('added', number, day(1), 'gold', 'wholesale'))).toEqual(['unchanged']);
  });

  it("follow an older version's payloads, even if those only repeat what is stored", async () => {
    const numbers = await inEveryOrder((number) => [
      payload(number, day(1), { tags: 'gold, new' }),
      tags('removed', number, day(2), 'gold'),
      tags('added', number, day(2), 'late'),
      payload(number, day(3), { tags: 'gold' }),
    ]);
    await expectTags(numbers, ['gold']);
  });

  it('share their rule with dated imports', async () => {
    const hooksOf = (number: number) => [
      tags('added', number, day(1), 'dropped'),
      tags('removed', number, day(1), 'gold'),
      tags('removed', number, day(3), 'new'),
    ];
    // One import takes the customers of all orders, each at another place among the webhooks.
    const plans = permutationsOf([0, 1, 2, -1]).map((order) => ({ order, number: ++lastNumber }));
    const sendPart = (partOf: (order: number[], importAt: number) => number[]) =>
      Promise.all(
        plans.map(({ order, number }) =>
          take(...partOf(order, order.indexOf(-1)).map((at) => hooksOf(number)[at]!)),
        ),
      );
    await sendPart((order, importAt) => order.slice(0, importAt));
    const rows = plans.map(({ number }) => payload(number, day(2), { tags: 'gold, new' }));
    await store.import(rows, `--as-of=${day(2)}`);
    await sendPart((order, importAt) => order.slice(importAt + 1));
    await expectTags(
      plans.map(({ number }) => number),
      ['gold'],
    );
  });

  it('are foreseen by a dry run', async () => {
    const number = ++lastNumber;
    await take(payload(number, day(1), { tags: 'gold, old' }), tags('removed', number, day(3), 'late'));
    const rows = [payload(number, day(2), { tags: 'gold, late, new' })];
    const { counts } = await store.import(rows, `--as-of=${day(2)}`, '--identify', '--dry-run');
    expect(counts).toMatchObject({ tagged: 1, untagged: 1 });
    await expectTags([number], ['gold', 'old']);
    const { output } = await store.import(rows, `--as-of=${day(2)}`, '--identify');
    expect(output).toContain('1 change of a tag or note not applied');
    await expectTags([number], ['gold', 'new']);
  });

  it('are settled when a link joins two customers that have them', async () => {
    const number = ++lastNumber;
    await withAddressIds(store.shop.client, emailOf(number));
    await store.import(
      [payload(number, day(3), { tags: 'gold' })],
      `--as-of=${day(3)}`,
      '--customer-id=email',
    );
    await store.shop.client.identify({ customerId: `account-${number}`, shopify: String(number) });
    await take(tags('added', number, day(1), 'gold', 'old'), tags('removed', number, day(2), 'gold'));
    await store.shop.client.link(`account-${number}`, emailOf(number));
    await expectTags([number], ['gold']);
  });

  it('leave a tag that a program has set', async () => {
    const numbers = await inEveryOrder((number) => [
      append(number, 'tagged', 'vip'),
      payload(number, day(1), { tags: 'vip, new' }),
      tags('removed', number, day(2), 'vip', 'new'),
    ]);
    await expectTags(numbers, ['vip']);
  });

  it('do not repeat a tag that a program has removed, until the shop adds it again', async () => {
    const number = ++lastNumber;
    await take(append(number, 'tagged', 'vip'), append(number, 'untagged', 'vip'));
    await take(payload(number, soon(), { tags: 'vip' }), tags('added', number, day(1), 'vip'));
    await expectTags([number], []);
    await take(tags('added', number, soon(3), 'vip'));
    await expectTags([number], ['vip']);
  });

  it('stay removed, and can be removed, when their times are forgotten', async () => {
    const number = ++lastNumber;
    const others = (at: number) => Array.from({ length: 200 }, (_, index) => `other-${at}-${index}`);
    await take(tags('added', number, day(1), 'gone', 'going'), tags('removed', number, day(2), 'gone'));
    await take(...[3, 4, 5].map((at) => tags('removed', number, day(at), ...others(at))));
    await take(tags('removed', number, day(6), 'going'), payload(number, day(7), { tags: 'new' }));
    await expectTags([number], ['new']);
  });

  it('bring no removed person back, and no erased tag to one who has returned', async () => {
    const number = ++lastNumber;
    await take(payload(number, day(1), { tags: 'debtor' }));
    await store.erase(emailOf(number));
    const hooks = [tags('added', number, soon(), 'debtor'), payload(number, soon(), { tags: 'debtor' })];
    expect(await store.send(...hooks)).toEqual(['suppressed', 'suppressed']);
    await take(payload(number, soon(), { created_at: soon() }));
    await store.send(tags('added', number, day(1), 'debtor'));
    await expectTags([number], []);
    expect(await store.tracesOf('debtor')).toEqual([]);
  });

  it("also go through a key's own mapping, if that reads the topic", async () => {
    const number = ++lastNumber;
    const event = { type: 'note-added', key: '{occurredAt}', data: { text: 'topic' } };
    const when = [{ column: 'topic', is: ['customer.tags_added'] }];
    const mapping = JSON.stringify({ customerId: 'customerId', events: [{ ...event, when }] });
    await store.shop.connect('own', { vendor: 'shopify', mapping }, 'secret');
    await take(payload(number, day(1), { tags: 'old' }));
    for (const hook of [tags('added', number, day(2), 'gold'), tags('removed', number, day(2), 'old')])
      expect((await store.shop.deliver('own', signed(...hook, 'secret'))).body.result).toBe('stored');
    await expectTags([number], ['gold']);
    expect((await store.person(`gid://shopify/Customer/${number}`))?.state?.notes.count).toBe(1);
  });
});

it("an answer that a key's own mapping does not list keeps the consent, and gets no warning", async () => {
  const data = { purpose: { value: 'email-marketing' } };
  const events = [{ type: 'consent-given', key: 'id', when: [{ column: 'news', is: ['subscribed'] }], data }];
  const mapping = JSON.stringify({ customerId: 'reader', events });
  await store.shop.connect('readers', { vendor: 'shopify', mapping }, 'secret');
  for (const [id, news] of ['subscribed', 'active'].entries()) {
    const delivery = signed('shopify', 'readers/update', { id, reader: 'reader-1', news }, 'secret');
    await store.shop.deliver('readers', delivery);
  }
  expect((await store.person('reader-1'))?.state?.consents).toEqual({
    'email-marketing': { givenAtMs: expect.any(Number) },
  });
  expect(JSON.stringify(await store.shop.admin.writeKeys.warnings('readers'))).not.toContain('consent');
});

it("an answer that gives a consent only because isNot does not list it gets the key's warning", async () => {
  const data = { purpose: { value: 'email-marketing' } };
  const events = [{ type: 'consent-given', key: '{id}', when: [{ column: 'news', isNot: ['left'] }], data }];
  const mapping = JSON.stringify({ customerId: 'reader', events });
  await store.shop.connect('assumed', { vendor: 'shopify', mapping }, 'secret');
  const delivery = signed('shopify', 'readers/update', { id: 1, reader: 'reader-2', news: 'no' }, 'secret');
  expect((await store.shop.deliver('assumed', delivery)).body.result).toBe('stored');
  expect(JSON.stringify(await store.shop.admin.writeKeys.warnings('assumed'))).toContain('assumed-consent');
});

it('a model without events for tags gets the rest of a customer, and a warning', async () => {
  const events = { registered: { schema: z.looseObject({}), fold: () => ({}) } };
  const own = defineAggregate({ type: 'customer', stateVersion: 1, initial: {}, mask: [], events });
  const shop = await TrackedShop.start({ aggregates: [own] });
  onTestFinished(() => shop.close());
  await shop.connect('plain', { vendor: 'shopify' }, 'secret');
  const hook = payload(1, CREATED, { tags: 'gold', email_marketing_consent: null });
  expect((await shop.deliver('plain', signed(...hook, 'secret'))).body.result).toBe('stored');
  expect(JSON.stringify(await shop.admin.writeKeys.warnings('plain'))).toMatch(/your own model: \\"tags/);
});
