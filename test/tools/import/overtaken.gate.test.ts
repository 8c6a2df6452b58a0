/** Imports whose customer is removed between the check for suppression and the write. */
import { afterEach, beforeEach, expect, it } from 'vitest';
import { type Client, connect } from '../../../src/client/index.js';
import { run } from '../../support/command-line.js';
import { runAt, startRealNode } from '../../support/real-node.js';
import { ImportedShop, shopifyOrder, table } from '../../support/shop-exports.js';
import { storeUnmarked } from './earlier-version.js';

const [ANA, BEN] = ['ana@example.com', 'ben@example.com'];
const ORDERS = table([shopifyOrder(ANA, 2, 20), shopifyOrder(BEN, 3, 30)]);
let shop: ImportedShop;

beforeEach(async () => {
  shop = new ImportedShop(await startRealNode({ partitions: 2 }));
  await storeUnmarked(shop.client, table([shopifyOrder(ANA, 1, 10)]).trimEnd());
});
afterEach(() => shop.close());

const removePerson = async () => shop.client.persons.remove((await shop.byAddress.person(ANA))!);
const note = (customerId: string) =>
  JSON.stringify({ customerId, type: 'note-added', data: { text: 'hello' } });

/** Runs `remove` just before the import's first write, and returns the import's summary. */
async function importOvertaken(remove: () => Promise<unknown>, stdin: string, ...words: string[]) {
  const client: Client = connect({ address: shop.node.address });
  const [appendMany, restore] = [client.appendMany.bind(client), client.restore.bind(client)];
  let removal: Promise<unknown> | undefined;
  client.appendMany = async (items, options) => {
    removal ??= remove();
    await removal;
    return await appendMany(items, options);
  };
  client.restore = async (histories, options) => {
    removal ??= remove();
    await removal;
    return await restore(histories, options);
  };
  const { stdout } = await run(['import', '-', '--json', ...words], { stdin, connect: () => client });
  return JSON.parse(stdout);
}

it.each([
  ['orders', ORDERS, [], 3],
  ['orders with --on-removed restore', ORDERS, ['--on-removed', 'restore'], 3],
  ['plain lines', `${note(ANA)}\n${note(BEN)}`, [], 1],
])('drops the %s of a removed person', async (_, file, words, events) => {
  expect(await importOvertaken(removePerson, file, ...words)).toMatchObject({
    events,
    removedEvents: events,
    failed: 0,
  });
  expect(await shop.byAddress.person(ANA)).toBeUndefined();
});

it("drops the events and values in another cluster's export", async () => {
  const other = new ImportedShop(await startRealNode({ partitions: 1 }));
  await storeUnmarked(other.client, ORDERS.trimEnd());
  await other.client.values.put(ANA, 'points', 1);
  const { stdout } = await runAt(other.node, ['export']);
  await other.close();
  expect(await importOvertaken(removePerson, stdout)).toMatchObject({
    events: 3,
    removedEvents: 3,
    failed: 0,
  });
  expect(await shop.byAddress.person(ANA)).toBeUndefined();
  expect(await shop.client.values.get(ANA, 'points')).toBeUndefined();
});

it('stores the lines of a customer that plain `remove` has deleted', async () => {
  await importOvertaken(() => shop.byAddress.remove(ANA), note(ANA));
  expect(await shop.events(ANA)).toMatchObject([{ type: 'note-added' }]);
});

it('gives a customer its email address again if a removal has freed it since its lookup', async () => {
  const removeCustomer = async () =>
    shop.byAddress.remove((await shop.client.identify({ email: BEN })).customerId);
  const file = table([shopifyOrder(BEN, 3, 30)]);
  expect(await importOvertaken(removeCustomer, file)).toMatchObject({ events: 3, failed: 0 });
  expect(await shop.byAddress.person({ email: BEN })).toMatchObject({
    state: { orders: { placed: 1 } },
    customers: [{ kind: 'guest' }],
  });
});
