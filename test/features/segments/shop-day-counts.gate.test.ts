/** The steps of a shop's calls, with all that they cause in the segments' job. */
import { expect, it, onTestFinished } from 'vitest';
import { CONDITIONS } from '../../../bench/shop-day/ringfold-shop.js';
import { countersOf } from '../../support/counters.js';
import { TrackedShop } from '../../support/tracked-shop.js';

const VISITOR_COUNT = 60;
const LATER_VIEW_COUNT = 8;

it('a later page view rarely needs an evaluation, and a log-in needs one', async () => {
  const shop = await TrackedShop.start();
  onTestFinished(() => shop.close());
  const { segments } = shop.client;
  for (const [name, condition] of Object.entries(CONDITIONS)) await segments.define(name, condition);
  const { during } = countersOf(shop);
  /** Sends a message for each visitor, and returns the steps for each. */
  const sendAll = async (type: string, messageOf: (number: number) => object) => {
    const send = async (_: unknown, number: number) => {
      const message = { anonymousId: `phone-${number}`, timestamp: new Date(), ...messageOf(number) };
      expect((await shop.post(type, message)).status).toBe(200);
    };
    const all = await during(() => Promise.all(Array.from({ length: VISITOR_COUNT }, send)));
    return {
      evaluations: all.evaluations / VISITOR_COUNT,
      writes: all.writes / VISITOR_COUNT,
      gets: all.gets / VISITOR_COUNT,
    };
  };
  const view = () => sendAll('page', () => ({ properties: { path: '/products' } }));

  await view();
  const logIn = await sendAll('identify', (number) => ({
    userId: `user-${number}`,
    traits: { email: `user-${number}@example.com`, plan: number % 4 === 0 ? 'club' : 'basic' },
  }));
  let evaluations = 0;
  for (let count = 0; count < LATER_VIEW_COUNT; count++) evaluations += (await view()).evaluations;

  expect(logIn.evaluations).toBeLessThan(1.5);
  expect(logIn.writes).toBeLessThanOrEqual(6);
  expect(logIn.gets).toBeLessThanOrEqual(20);
  // Only the view that makes its visitor `engaged` is evaluated.
  expect(evaluations).toBe(1);
  const counts = Object.fromEntries((await segments.list()).map(({ name, count }) => [name, count]));
  expect(counts).toMatchObject({ club: VISITOR_COUNT / 4, engaged: VISITOR_COUNT });
});
