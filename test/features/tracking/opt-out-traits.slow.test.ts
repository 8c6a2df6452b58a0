import { afterAll, beforeAll, expect, it } from 'vitest';
import { TrackedShop } from '../../support/tracked-shop.js';

let shop: TrackedShop;
beforeAll(async () => {
  shop = await TrackedShop.start();
});
afterAll(() => shop.close());

async function warningsOf(traits: object) {
  const userId = crypto.randomUUID();
  expect((await shop.post('identify', { userId, traits })).status).toBe(200);
  const warnings = await shop.admin.writeKeys.warnings('shop');
  return warnings.filter(({ reason, excerpt }) => reason === 'opt-out-ignored' && excerpt.includes(userId));
}

it.each([
  [{ unsubscribed: true }, 'unsubscribed'],
  [{ plan: 'pro', unsubscribed_from_emails: true }, 'unsubscribed_from_emails'],
  [{ hasOptedOutOfEmail: 'TRUE' }, 'hasOptedOutOfEmail'],
  [{ unsubscribedAt: '2026-05-01T08:00:00Z' }, 'unsubscribedAt'],
  [{ 'Do Not Email': 1 }, 'Do Not Email'],
  [{ accepts_marketing: false }, 'accepts_marketing'],
  [{ smsOptIn: 'no' }, 'smsOptIn'],
  [{ email_subscribe: 'unsubscribed' }, 'email_subscribe'],
  [{ consents: { email: false } }, 'consents.email'],
])('a key warns that the traits %j withdraw no consent', async (traits, name) => {
  expect(await warningsOf(traits)).toMatchObject([{ detail: expect.stringContaining(name) }]);
});

it.each([
  { unsubscribed: false, optOut: null, marketing_opt_out: 'no' },
  { newsletter: true, unsubscribe_url: 'https://example.com/u/1' },
  { isAdmin: false, logins: 0, email_verified: false },
])('a key does not warn of the traits %j', async (traits) => {
  expect(await warningsOf(traits)).toEqual([]);
});
