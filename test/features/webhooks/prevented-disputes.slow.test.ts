import { afterAll, beforeAll, expect, it } from 'vitest';
import { ConnectedShop, type Hook, stripeCharge, wooOrder } from './connected-shop.js';
import { CHANGED, STRIPE_DISPUTE } from './payloads.js';

let connected: ConnectedShop;
beforeAll(async () => {
  connected = await ConnectedShop.start();
});
afterAll(() => connected.shop.close());

const dated = () => ['--identify', '--as-of', new Date().toISOString(), '--on-change', 'correct'];
const charge = (name: string, more = {}) => stripeCharge(`ch_${name}`, null, `${name}@example.com`, more);
const refundedOf = async (name: string) =>
  (await connected.person({ email: `${name}@example.com` }))!.state!.spend.EUR!.refundedMinor;
const prevented = (name: string, caseType: string, amounts?: readonly number[]) => ({
  ...STRIPE_DISPUTE,
  id: `du_${name}`,
  charge: `ch_${name}`,
  status: 'prevented',
  payment_method_details: { card: { case_type: caseType } },
  balance_transactions: amounts?.map((amount) => ({ amount, currency: 'usd' })),
});

it.for([
  ['withdrawn', 'funds_withdrawn', 'resolution', [-4300], 4000],
  ['resolved', 'created', 'resolution', undefined, 4000],
  ['reinstated', 'closed', 'resolution', [-4300, 4200], 0],
  ['blocked', 'closed', 'block', [], 0],
  ['unclear', 'closed', 'resolution', [], 0],
] as const)(
  'a webhook and a file agree on a prevented dispute: %s',
  async ([name, topic, caseType, amounts, refunded]) => {
    const dispute = prevented(name, caseType, amounts);
    await connected.send(charge(name), ['stripe', `charge.dispute.${topic}`, dispute]);
    const { output } = await connected.import([charge(`${name}2`, { dispute })], ...dated());
    expect([await refundedOf(name), await refundedOf(`${name}2`)]).toEqual([refunded, refunded]);
    const warnings = JSON.stringify(await connected.shop.admin.writeKeys.warnings('stripe'));
    for (const text of [output, warnings])
      expect(text.includes('prevented dispute')).toBe(name === 'unclear');
  },
);

it('a resolved dispute outlasts a file that has only its status, and counts once beside its refund', async () => {
  await connected.send(charge('ida'), [
    'stripe',
    'charge.dispute.closed',
    prevented('ida', 'resolution', [-4000]),
  ]);
  const file = `id,Created date (UTC),Amount,Amount Refunded,Currency,Status,Customer Email,Dispute Status
ch_ida,2025-03-01 10:00:00,40.00,0.00,eur,Paid,ida@example.com,prevented`;
  expect((await connected.shop.import(file, ...dated())).output).toContain('prevented dispute');
  expect(await refundedOf('ida')).toBe(4000);
  await connected.import([charge('ida', { amount_refunded: 4000 })], ...dated());
  expect(await refundedOf('ida')).toBe(4000);
});

it("a refund that WooCommerce has deleted ends with an import, or with the order's next change", async () => {
  const [imported, changed] = [wooOrder(1, 'jo@example.com'), wooOrder(2, 'kim@example.com')];
  const withRefund = ([vendor, topic, order]: Hook): Hook => [
    vendor,
    topic,
    { ...order, refunds: [{ id: 9, total: '-10.00' }] },
  ];
  await connected.send(withRefund(imported), withRefund(changed));
  expect([await refundedOf('jo'), await refundedOf('kim')]).toEqual([1000, 1000]);
  await connected.import([imported], ...dated());
  await connected.send(wooOrder(2, 'kim@example.com', CHANGED));
  expect([await refundedOf('jo'), await refundedOf('kim')]).toEqual([0, 0]);
});
