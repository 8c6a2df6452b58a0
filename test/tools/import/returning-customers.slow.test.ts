import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { connect } from '../../../src/client/index.js';
import { run } from '../../support/command-line.js';
import { startRealNode } from '../../support/real-node.js';
import { ImportedShop, shopifyOrder, table } from '../../support/shop-exports.js';

const EMAIL = 'kim@example.org';
const orders = (...names: string[]) =>
  table(
    names.map((name, at) =>
      shopifyOrder(EMAIL, at + 1, 10, { 'Billing Name': name, 'Created at': `2024-09-0${at + 1}` }),
    ),
  );

describe('the orders of a returning customer', () => {
  let shop: ImportedShop;
  beforeEach(async () => {
    shop = new ImportedShop(await startRealNode({ partitions: 1 }));
  });
  afterEach(() => shop.close());

  it('send each name once, and count the repeats', async () => {
    const client = connect({ address: shop.node.address });
    const appendMany = vi.spyOn(client, 'appendMany');
    const stdin = orders('Kim Lee', 'Kim Lee', 'Kim Roth', 'Kim Lee');
    const { stdout } = await run(['import', '-', '--json'], { stdin, connect: () => client });
    expect(JSON.parse(stdout)).toMatchObject({ events: 11, repeatsInFile: 5, failed: 0 });
    const sent = appendMany.mock.calls.flatMap(([items]) => items).flatMap(({ events }) => events);
    expect(sent.filter(({ type }) => type === 'name-changed').map(({ data }) => data)).toEqual([
      { name: 'Kim Lee' },
      { name: 'Kim Roth' },
    ]);
  });

  it('count no repeat of a name that was removed', async () => {
    const file = orders('Kim Lee', 'Kim Lee');
    await shop.import(file);
    await shop.byAddress.remove(EMAIL);
    const again = await shop.import(file);
    expect(again).toMatchObject({ events: 0, removedEvents: 8 });
    expect(again.repeatsInFile).toBeUndefined();
  });
});
