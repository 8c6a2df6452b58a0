import { expect, it } from 'vitest';
import { parseJsonBytes } from '../../../src/lib/binary/bytes.js';
import { wooOrder } from '../webhooks/connected-shop.js';
import { day, hook, SimulatedShop } from './simulated-shop.js';

it('moves a billing name with its order, after whichever write the node is killed', async () => {
  await using shop = await SimulatedShop.start({ nodes: 3, settings: { partitions: 4 } });
  const buyer = async (value: string) => {
    const who = { kind: 'email', value };
    const { state } = await shop.node.store.getPerson({ who, aggregateType: 'customer' }, shop.context);
    const { profile, orders } = state.length === 0 ? Object() : Object(parseJsonBytes(state));
    return { name: profile?.name, orders: orders?.placed ?? 0 };
  };
  const [holder, nobody] = [
    { name: 'Bob Diaz', orders: 1 },
    { name: undefined, orders: 0 },
  ];
  let finishedByJob = 0;
  for (let writes = 0, answer: string | undefined; answer === undefined; writes++) {
    const [ann, bob] = [`ann${writes}@example.com`, `bob${writes}@example.com`];
    const dates = { date_created_gmt: day(1).slice(0, 19), date_paid_gmt: day(1).slice(0, 19) };
    const orderOf = (email: string, at: string) => hook(wooOrder(500 + writes, email, at, 'Bob'), dates);
    await shop.connect([orderOf(ann, day(1))]);
    await shop.send(orderOf(ann, day(1)));
    answer = await shop.send(orderOf(bob, day(2)), undefined, writes);
    const before = await buyer(ann);
    await shop.rest();
    const after = [await buyer(ann), await buyer(bob)];
    expect(after, `${writes} writes`).toEqual(after[1]!.orders > 0 ? [nobody, holder] : [holder, nobody]);
    if (before.name !== after[0]!.name) finishedByJob++;
  }
  expect(finishedByJob).toBeGreaterThan(0);
});
