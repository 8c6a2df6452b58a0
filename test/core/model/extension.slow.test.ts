/** The extension of examples/shop on a real node. */
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { connect } from '../../../src/client/index.js';
import { customer, z } from '../../../src/core/model/index.js';
import { ROOT } from '../../docs/markdown.js';
import { collect } from '../../support/collect.js';
import { run } from '../../support/command-line.js';
import { temporaryDirectory } from '../../support/temporary-directory.js';
import { startSqlNode } from '../../tools/sql.js';

const model = [join(ROOT, 'examples/shop/my-customer.ts')];
const ANA = 'ana@example.com';
const card = { type: 'shop.card-issued', data: { cardNumber: '7001' } };
const points = (verb: string, points: number) => ({ type: `loyalty-points-${verb}`, data: { points } });

it('works with imports, indexes, persons, SQL, redactions and removals', async () => {
  const { node, client, rows } = await startSqlNode({ model });
  const command = (...words: string[]) => run([...words, '--address', node.address], { connect });
  const importOrders = async () => {
    expect(await command('import', join(ROOT, 'examples/shop/orders.csv'))).toMatchObject({ exitCode: 0 });
    return await collect(client.read(ANA));
  };
  await client.append(ANA, [card, points('earned', 100), points('spent', 60)]);
  await expect(client.append(ANA, points('spent', 60))).rejects.toThrow('only 40 points are left');
  expect(await importOrders()).toEqual(await importOrders());
  expect(await client.find('order', '#1003').toArray()).toMatchObject([{ customerId: ANA }]);
  expect((await command('get', ANA)).stdout).toContain('state version 1\n');

  await client.append('ana-2', points('earned', 5));
  await client.link(ANA, 'ana-2');
  const state = { cardNumber: '7001', lifetimePoints: 105, points: 45, orders: { placed: 2 } };
  expect(await client.person(ANA)).toMatchObject({ state });
  const query =
    "select name, state->>'cardNumber' from customers join states using (customer_id) where points = 40";
  expect(await rows(query)).toEqual([['Ana Silva', '7001']]);

  await client.redact(ANA, 0, 'cardNumber');
  expect(JSON.stringify((await client.person(ANA))!.state)).not.toContain('"7001"');
  await client.remove(ANA);
  await client.append(ANA, points('earned', 1));
  expect(await client.get(ANA)).toMatchObject({ state: { cardNumber: null, lifetimePoints: 1 } });
});

it('folds stored events again when it is added and when it is taken away', async () => {
  const dataDir = await temporaryDirectory();
  const earnTen = async (files: string[], acceptChange: string[] = []) => {
    const { node, client } = await startSqlNode({ dataDir, ephemeral: false, model: files, acceptChange });
    await client.append(ANA, Array(10).fill(points('earned', 1)));
    const lookup = await client.get(ANA);
    await node.stop();
    return lookup.status === 'found' && lookup.state;
  };
  await earnTen([]);
  expect(await earnTen(model)).toMatchObject({ points: 20, lifetimePoints: 20 });
  expect(await earnTen([], ['customer'])).toEqual({ ...customer.initial, points: 30 });
});

it('takes an append without a version for the default one, and a typed append for the newest', async () => {
  const tipping = customer.extend({
    stateVersion: 1,
    initial: { cents: [] as number[] },
    events: {
      tipped: {
        version: 2,
        defaultVersion: 1,
        upcast: { 1: (euros: { amount: number }) => ({ amount: 100 * euros.amount }) },
        schema: z.strictObject({ amount: z.int() }),
        fold: ({ cents }, { data }) => ({ cents: [...cents, data.amount] }),
      },
    },
  });
  const { client } = await startSqlNode({ aggregates: [tipping] });
  const typed = client.for(tipping);
  const tip = (amount: number) => ({ type: 'tipped', data: { amount } }) as const;
  await client.append(ANA, [tip(1), { ...tip(2), version: 2 }]);
  await typed.append(ANA, [tip(3), { ...tip(4), version: 1 }]);
  await typed.update(ANA, () => tip(5));
  await typed.update(ANA, () => undefined);
  expect(await typed.get(ANA)).toMatchObject({ state: { cents: [100, 2, 3, 400, 5] } });
});
