import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import type { Identifiers } from '../../../src/client/people-types.js';
import { runAt, startRealNode } from '../../support/real-node.js';
import { ImportedShop, shopifyOrder, table } from '../../support/shop-exports.js';

let shop: ImportedShop;
beforeEach(async () => {
  shop = new ImportedShop(await startRealNode({ partitions: 1 }));
  await shop.client.identify({ customerId: 'ana', email: 'ana@example.com' });
});
afterEach(() => shop.close());

it('does not create a removed customer again to claim the identifiers of an export', async () => {
  const { stdout } = await runAt(shop.node, ['export', '--customer', 'ana']);
  expect(stdout).toContain('identifier-added');
  await shop.client.remove('ana');
  await shop.import(stdout);
  expect(await shop.client.person('ana')).toBeUndefined();
});

it('does not let a removed person begin anew in a line after the one that stops the import', async () => {
  await shop.client.persons.remove((await shop.client.person('ana'))!);
  const tagged = (data: object) => ({ customerId: 'ben', type: 'tagged', data });
  // So many lines make the import wait for the answer to the first one.
  const lines = [
    tagged({}),
    ...Array(1900).fill(tagged({ tag: 'vip' })),
    { customerId: 'ana', type: 'registered', data: {}, occurredAt: new Date(Date.now() + 1000) },
  ];
  const summary = await shop.import(lines.map((line) => `${JSON.stringify(line)}\n`).join(''));
  expect([summary.exitCode, summary.removedEvents]).toEqual([2, undefined]);
  expect(await shop.client.person('ana')).toBeUndefined();
});

it("counts a removed customer's exported events as removed, until they are restored", async () => {
  await shop.client.append('ben', { type: 'tagged', data: { tag: 'vip' } });
  const { stdout } = await runAt(shop.node, ['export', '--customer', 'ben']);
  await shop.client.remove('ben');
  expect(await shop.import(stdout)).toMatchObject({ exitCode: 1, events: 0, removedEvents: 1 });
  await shop.import(stdout, '--on-removed', 'restore');
  expect(await shop.events('ben')).toMatchObject([{ type: 'tagged' }]);
});

it('does not give a new id to a removed person whose id was a customer number', async () => {
  const list =
    'Customer ID,First Name,Last Name,Email,Phone,Total Orders,Multipass Identifier\n71,Ria,Sato,,,1\n';
  await shop.import(list, '--customer-id', 'Customer ID');
  await shop.client.persons.remove((await shop.client.person('71'))!);
  expect(await shop.import(list)).toMatchObject({ events: 0, removedEvents: 1 });
});

describe('a customer with an opaque id that plain `remove` has deleted', () => {
  const email = 'ria@example.com';
  const list = (cells: string) => `Customer ID,Email,Phone,Accepts Email Marketing\n${cells},yes\n`;
  const orders = (...numbers: number[]) => table(numbers.map((number) => shopifyOrder(email, number, 10)));

  it.each<[Identifiers, string[]]>([
    [{ email }, [list(`71,${email},`), orders(1)]],
    [{ email }, [orders(1), list(`71,${email},`)]],
    [{ shopify: '71' }, [list('71,,')]],
    [{ phone: '+81355500123' }, [list(',,+81355500123')]],
  ])('stays out of the same files, unless it is restored: %j, %#', async (who, files) => {
    for (const file of files) await shop.import(file);
    await shop.client.remove((await shop.client.person(who))!.id);
    for (const file of files)
      for (const mode of [['--dry-run'], []])
        expect(await shop.import(file, ...mode)).toMatchObject({ exitCode: 1, events: 0 });
    expect(await shop.client.person(who)).toBeUndefined();
    await shop.import(files[0]!, '--on-removed', 'restore');
    expect(await shop.client.person(who)).toBeDefined();
  });

  it('comes back with a new order alone, and has its address again', async () => {
    await shop.import(orders(1));
    await shop.byAddress.remove(email);
    await shop.import(orders(1, 2));
    expect(await shop.client.person({ email })).toMatchObject({ state: { orders: { placed: 1 } } });
    expect(await shop.import(orders(1, 2))).toMatchObject({ events: 0 });
  });
});

it('does not give the id of a stored customer to the next owner of a released address', async () => {
  const list = (number: number) =>
    `Customer ID,Email,Accepts Email Marketing\n${number},desk@example.com,no\n`;
  await shop.import(list(71));
  await shop.client.identifiers.release({ email: 'desk@example.com' });
  await shop.import(list(72));
  const [one, other] = await Promise.all(['71', '72'].map((shopify) => shop.client.person({ shopify })));
  expect(one!.id).not.toBe(other!.id);
});
