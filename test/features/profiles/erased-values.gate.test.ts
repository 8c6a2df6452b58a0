import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { AppendIds } from '../../../src/tools/import/append-ids.js';
import { collect } from '../../support/collect.js';
import { withAddressIds } from '../../support/customer-ids.js';
import { stripeEvent } from '../../support/vendor-deliveries.js';
import {
  ConnectedShop,
  type Hook,
  permutationsOf,
  shopifyCustomer,
  shopifyOrder,
  soon,
  stripeCustomer,
  wooOrder,
} from '../webhooks/connected-shop.js';

let shop: ConnectedShop;
beforeAll(async () => {
  shop = await ConnectedShop.start();
});
afterAll(() => shop.shop.close());

const month = (number: number) => `2026-0${number}-01T10:00:00Z`;
let lastId = 7000;

function account() {
  const id = ++lastId;
  const email = `kim${id}@example.com`;
  const update = (at: string, more = {}) =>
    shopifyCustomer(id, email, 'subscribed', { updated_at: at, ...more });
  return { id, email, update, state: async () => (await shop.person({ shopify: String(id) }))!.state! };
}

const ENTRANCES = {
  webhook: (hook: Hook) => shop.send(hook),
  list: (hook: Hook) =>
    shop.import([hook], '--identify', '--as-of', Object(hook[2]).updated_at, '--on-change', 'correct'),
};

/** Redacts the first event that has the text. */
async function redact(email: string, text: string, ...words: string[]) {
  const id = (await shop.idOf({ email }))!;
  const event = (await collect(shop.shop.client.read(id))).find(({ data }) =>
    JSON.stringify(data).includes(text),
  );
  const { exitCode, stderr } = await shop.run('redact', id, String(event!.revision), ...words);
  expect(exitCode, stderr).toBe(0);
}

async function warningsOf(report: object) {
  const { warnings } = await shop.shop.client.report(Object({ source: 'app', ...report }));
  return warnings.map(({ code }) => code);
}

describe('a redacted value', () => {
  const at = (street: string) => ({ default_address: { address1: street, city: 'Ulm', country_code: 'DE' } });

  it.each(['webhook', 'list'] as const)('does not come back with an earlier %s', async (by) => {
    const { id, email, update, state } = account();
    const street = `Elm Row ${id}`;
    await shop.import([update(month(1), at(street))], '--identify');
    await redact(email, street, 'address.street');
    await ENTRANCES[by](update(month(2), { ...at(street), first_name: 'Kim' }));
    expect(await shop.tracesOf(street)).toEqual([]);
    expect((await state()).profile.name).toBe('Kim');
  });

  it('stays out of a customer who is linked later, until a later statement, which warns once', async () => {
    const { id, email, update, state } = account();
    const phone = `+49301234${id}`;
    await shop.send(update(month(1), { phone }));
    await redact(email, phone, 'phone', '--with', '"000"');
    const report = (asOf: string, value = phone) =>
      warningsOf({ customerId: `u-${id}`, email, asOf, profile: { phone: value } });
    expect(await report(month(2))).toEqual(['before-redaction']);
    expect((await state()).profile.phone).toBe('000');
    expect(await report(soon())).toEqual(['after-redaction']);
    expect(await report(soon(4), `${phone}1`)).toEqual([]);
  });

  it('makes an undated list warn once, if a webhook had brought it', async () => {
    const { id, email, update } = account();
    const record = update(month(1), at(`Elm Row ${id}`));
    await shop.send(record);
    await redact(email, 'Elm Row', 'address.street');
    expect((await shop.import([record], '--identify')).output).toContain('may-undo-redaction');
    expect((await shop.import([record], '--identify')).output).not.toContain('may-undo-redaction');
  });

  it.each(['webhook', 'file'])("does not come back as a linked guest's billing name, by %s", async (by) => {
    const { id, email } = account();
    await warningsOf({ email, profile: { traits: { plan: 'free' } } });
    await warningsOf({ customerId: `u-${id}`, profile: { email, name: `Ulf${id} Diaz` } });
    const events = await collect(shop.shop.client.read(`u-${id}`));
    await shop.run(
      'redact',
      `u-${id}`,
      String(events.find(({ data }) => Object(data).name)!.revision),
      'name',
    );
    const order = wooOrder(id, email, undefined, `Ulf${id}`);
    await (by === 'file' ? shop.import([order], '--identify') : shop.send(order));
    expect(await shop.tracesOf(`Ulf${id}`)).toEqual([]);
  });

  it.each([
    ['name', '[redacted]', 'Kim'],
    ['phone', '000', '+4930555111'],
    ['email', 'redacted@example.invalid', 'back@example.com'],
  ])("warns if an earlier release has redacted a linked customer's %s", async (field, stored, value) => {
    const { id } = account();
    const event = { type: `${field}-changed`, data: { [field]: stored }, occurredAt: month(1) };
    await shop.shop.client.append(`old-${id}`, event);
    await shop.shop.client.identify({ customerId: `u-${id}` });
    await shop.shop.client.link(`old-${id}`, `u-${id}`);
    const report = { customerId: `u-${id}`, asOf: month(2), profile: { [field]: value } };
    expect(await warningsOf(report)).toContain('after-redaction');
  });

  it('stays out if another value had replaced it', async () => {
    const { email } = account();
    const report = (number: number, illness: string) =>
      warningsOf({ email, asOf: month(number), profile: { traits: { illness } } });
    await report(1, 'measles');
    await report(2, 'none');
    await redact(email, 'measles', 'traits.illness');
    expect(await report(3, 'measles')).toEqual(['before-redaction']);
    expect(await shop.tracesOf('measles')).toEqual([]);
  });

  it('leaves all orders if it is a billing name, and no order brings it back', async () => {
    const { email, update } = account();
    const order = (number: number) => wooOrder(number, email, undefined, 'Quirin');
    await shop.send(order(1), order(2));
    await redact(email, 'Quirin', 'name', '--with', '"A buyer"');
    await shop.send(order(1), order(3), update(month(1), { first_name: 'Quirin' }));
    await shop.import([order(4)], '--identify');
    expect(await shop.tracesOf('Quirin')).toEqual([]);
  });

  it.each(['webhook', 'list'] as const)("stays out of a %s if it is an undated list's tag", async (by) => {
    const { id, email, update, state } = account();
    const tag = `debtor${id}`;
    await shop.import([update(month(1), { tags: tag })], '--identify');
    await redact(email, tag, 'tag', '--with', '"hidden"');
    await ENTRANCES[by](update(month(2), { tags: `${tag}, gold` }));
    await shop.send(update(soon(), { tags: `${tag}, gold` }));
    expect((await state()).tags).toContain('gold');
    expect(await shop.tracesOf(tag)).toEqual([]);
  });

  it('stays out if an earlier release has redacted the imported tag', async () => {
    const { email, update, state } = account();
    const appendId = new AppendIds('').ofKey('customer', 'tag-debtor');
    await shop.shop.client.append(email, { type: 'tagged', data: { tag: '[redacted]' } }, { appendId });
    await shop.send(update(month(2), { tags: 'debtor, gold' }));
    expect((await state()).tags.toSorted()).toEqual(['[redacted]', 'gold']);
  });
});

describe('a deleted email address', () => {
  const deleted = { email: null, email_marketing_consent: null };

  it.each([
    ['webhook', 'webhook'],
    ['list', 'webhook'],
    ['webhook', 'list'],
    ['list', 'list'],
  ] as const)('leaves the mailing list, if a %s has it and a %s lacks it', async (first, second) => {
    for (const steps of permutationsOf(['has', 'lacks'])) {
      const { id, email, update, state } = account();
      for (const step of [...steps, 'has'])
        await (step === 'has'
          ? ENTRANCES[first](update(month(1)))
          : ENTRANCES[second](update(month(3), deleted)));
      await shop.send(shopifyOrder(id, email, { id, email }, { created_at: month(2) }));
      expect(await shop.mailed(email), String(steps)).toEqual([]);
      expect((await state()).profile.email).toBeUndefined();
      await shop.send(update(month(4)));
      expect(await shop.mailed(email)).toEqual([email]);
      await ENTRANCES[second](update(month(5), deleted));
      expect(await shop.mailed(email)).toEqual([]);
    }
  });

  it("leaves the list although it is the customer's id, and a linked user has another", async () => {
    const { id, email, update } = account();
    await withAddressIds(shop.shop.client, email);
    await shop.import([update(month(1))], '--customer-id', 'email');
    await shop.import([update(month(2), deleted)], '--as-of', month(2), '--on-change', 'correct');
    expect(await shop.mailed(email)).toEqual([]);
    await warningsOf({ customerId: `u-${id}`, profile: { email: `work${id}@example.com` } });
    expect((await shop.run('link', email, `u-${id}`)).exitCode).toBe(0);
    expect(await shop.mailed(email)).toEqual([]);
  });

  it('is deleted by Stripe only if the webhook says that it has changed', async () => {
    const { id, email } = account();
    const emailOf = async () => (await shop.person({ email }))!.state!.profile.email;
    const [vendor, topic, object] = stripeCustomer(`cus_${id}`, email);
    const update = (previous_attributes: object): Hook => [
      vendor,
      'customer.updated',
      {
        ...stripeEvent('customer.updated', {}, Date.now()),
        data: { object: { ...object, email: null }, previous_attributes },
      },
    ];
    await shop.send([vendor, topic, object], update({ name: 'Kim' }));
    expect(await emailOf()).toBe(email);
    await shop.send(update({ email }));
    expect(await emailOf()).toBeUndefined();
  });

  it("is not another source's address, if the account never had one", async () => {
    const { id, email, update, state } = account();
    await shop.send(update(month(1), deleted));
    await warningsOf({ customerId: String(id), asOf: month(2), profile: { email } });
    await shop.send(update(month(3), deleted));
    expect((await state()).profile.email).toBe(email);
  });

  it("stays with a warning after a report's null, which may mean unknown", async () => {
    const { email, update } = account();
    await shop.send(update(month(1)));
    expect(await warningsOf({ email, profile: { email: null } })).toEqual(['email-kept']);
    expect(await warningsOf({ customerId: 'no-address', profile: { email: null } })).toEqual([]);
    expect(await shop.mailed(email)).toEqual([email]);
    const deletion = { type: 'email-changed', data: { email: 'none@deleted.invalid' } };
    await shop.shop.client.append((await shop.idOf({ email }))!, deletion);
    expect([await shop.mailed(email), await shop.mailed('.invalid')]).toEqual([[], []]);
  });
});
