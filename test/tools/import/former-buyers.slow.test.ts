import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { ConnectedShop, type Hook, wooOrder } from '../../features/webhooks/connected-shop.js';

const day = (number: number) => `2025-03-0${number}T10:00:00Z`;
const correcting = (number: number) => ['--as-of', day(number), '--on-change', 'correct'];

let vendors: ConnectedShop;
beforeAll(async () => {
  vendors = await ConnectedShop.start();
});
afterAll(() => vendors.shop.close());

async function importOrder([, , order]: Hook, ...options: string[]) {
  const summary = await vendors.shop.import(JSON.stringify([order]), '--on-removed', 'skip', ...options);
  expect(summary.exitCode, summary.output).toBe(0);
  return summary;
}

it.for([
  [1, 'a webhook', ['--identify']],
  [2, 'a webhook', []],
  [3, 'an import', ['--identify']],
  [4, 'an import', []],
] as const)(
  'order %i, stored by %s, leaves its former buyer for an erased one: %j',
  async ([number, entrance, options]) => {
    const [ann, bob] = [`ann${number}@example.com`, `bob${number}@example.com`];
    const first = wooOrder(number, ann, day(2));
    const moved = wooOrder(number, bob, day(4), 'Robert');
    await (entrance === 'a webhook' ? vendors.send(first) : importOrder(first, ...options, ...correcting(2)));
    await vendors.send(wooOrder(100 + number, bob));
    await vendors.erase(bob);
    const holderId = (await vendors.idOf({ email: ann })) ?? ann;
    const sums = () => vendors.shop.sums(holderId);
    const bought = await sums();
    expect(bought).toMatchObject({ orders: 1, placed: 40 });

    await vendors.shop.import(JSON.stringify([moved[2]]), ...options, '--as-of', day(4));
    await importOrder(wooOrder(number, bob), ...options, ...correcting(1));
    expect((await importOrder(moved, ...options, ...correcting(4), '--dry-run')).output).toContain(
      'moved-to-removed',
    );
    expect(await sums()).toEqual(bought);

    expect((await importOrder(moved, ...options, ...correcting(4))).output).toContain('moved-to-removed');
    expect((await importOrder(moved, ...options, ...correcting(4))).output).not.toContain('moved-to-removed');
    await vendors.send(wooOrder(number, ann, day(3)));
    expect(await sums()).toMatchObject({ orders: 0, placed: 0, paid: 0 });
    expect([...(await vendors.tracesOf(bob)), ...(await vendors.tracesOf('Robert'))]).toEqual([]);
    await vendors.send(wooOrder(number, ann, day(5)));
    expect(await sums()).toEqual(bought);
  },
);

it("counts a moved order once in the summary of an export's import", async () => {
  const own = await ConnectedShop.start();
  onTestFinished(() => own.shop.close());
  await own.send(wooOrder(1, 'ann@example.com'), wooOrder(1, 'bob@example.com', '2025-03-02T10:00:00Z'));
  const { reconciliation } = await own.shop.import((await own.run('export')).stdout);
  expect(reconciliation).toMatchObject({
    orders: 1,
    netSalesMinor: { EUR: 4000 },
    sums: { EUR: { placedMinor: 4000, paidMinor: 4000 } },
  });
});
