import { expect, it } from 'vitest';
import { CLEO, codesOf, month, openShop } from './opt-out-shop.js';

it('an imported opt-out reaches every customer with its address', async () => {
  const { importWith, subscribed } = await openShop();
  const result = await importWith('optOuts', `Email,At\n${CLEO},2024-06-01T09:00:00Z\n`);
  expect(result.exitCode, result.output).toBe(0);
  expect(result.output).toContain('1 withdrawal for other customers');
  expect(await subscribed()).toEqual([]);
});

it('an opt-out by id changes one person, and names the other customer with the address', async () => {
  const { optOut, subscribed } = await openShop();
  expect((await optOut({ customerId: 'u-1' })).warnings).toEqual([
    { code: 'address-stays-listed', message: expect.stringContaining('Other customers: "u-2".') },
  ]);
  expect(await subscribed()).toEqual(['u-2']);
  expect((await optOut({ customerId: 'u-2' })).warnings).toEqual([]);
});

it("a yes that is older than its address's opt-out does not count, and a later one does", async () => {
  const { optOut, agree, subscribed } = await openShop();
  await optOut({ email: CLEO });
  const late = await agree('u-3', month(1), 'Cleo@Example.com');
  expect(codesOf(late)).toContain('withdrawal-stands');
  expect(late.events.map(({ type }) => type)).toEqual(['registered', 'consent-withdrawn']);
  await agree('u-4', month(7));
  expect(await subscribed()).toEqual(['u-4']);
});
