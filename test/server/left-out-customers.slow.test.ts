import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { connect, connectAdmin, customer, defineIndex } from '../../src/client/index.js';
import { runAt, startRealNode } from '../support/real-node.js';
import { temporaryDirectory } from '../support/temporary-directory.js';

/** Replaces a built-in index with one that fails for every customer. */
const failing = (name: string) =>
  defineIndex({
    name,
    version: 1,
    of: customer,
    keys: () => {
      throw new Error('no key');
    },
  });

it('reports and removals go on while the indexes that replace the built-in ones fail', async () => {
  const node = await startRealNode({
    partitions: 2,
    aggregates: ['email', 'phone', 'order', 'payment'].map(failing),
  });
  const client = connect(node.address);
  onTestFinished(async () => {
    await client.close();
    await node.stop();
  });
  await client.append('ana', { type: 'registered', data: { email: 'ana@example.com' } });
  const refused = await runAt(node, ['find', 'email', 'bo@example.com']);
  expect(refused).toMatchObject({ exitCode: 1, stderr: expect.stringContaining('when-a-view-fails') });

  const total = { amountMinor: 100, currency: 'EUR' };
  await client.append('ana', { type: 'order-placed', data: { orderId: '1', itemCount: 1, total } });
  await client.report({
    source: 'shop',
    email: 'bo@example.com',
    asOf: '2026-01-05T10:02:00Z',
    order: { id: '2', placedAt: '2026-01-05T10:00:00Z', currency: 'EUR', totalMinor: 100 },
  });
  const remove = (...words: string[]) => runAt(node, ['remove', '--person', ...words, '--yes']);
  expect(await remove('email=bo@example.com')).toMatchObject({
    exitCode: 4,
    stderr: expect.stringMatching(/search.*failed.*--alone/s),
  });
  for (const person of ['email=bo@example.com', 'ana'])
    expect(await remove(person, '--alone')).toMatchObject({ exitCode: 0 });
  expect(await client.find('email', {}).toArray()).toEqual([]);
});

it('an import of orders goes on without a failing index `order`, and says so', async () => {
  const node = await startRealNode({ partitions: 1, aggregates: [failing('order')] });
  onTestFinished(() => node.stop());
  await using client = connect(node.address);
  await client.append('ana', { type: 'registered', data: {} });
  const file = join(await temporaryDirectory(), 'orders.csv');
  const lines = [
    'Name,Email,Financial Status,Currency,Total,Created at,Lineitem quantity,Lineitem name,Lineitem price',
    '#1001,bo@example.com,paid,EUR,10.00,2026-01-05 10:00:00 +0000,1,Cup,10.00',
  ];
  await writeFile(file, `${lines.join('\n')}\n`);
  const { exitCode, stdout, stderr } = await runAt(node, ['import', file, '--mapping', 'shopify-orders']);
  expect([exitCode, stdout + stderr]).toEqual([0, expect.stringContaining('index `order` fails')]);
});

it('names the customer only to an account that may read it', async () => {
  const node = await startRealNode({ partitions: 1, aggregates: [failing('place')] });
  const [writer, admin] = [connect(node.address), connectAdmin({ address: node.controlAddress })];
  onTestFinished(async () => {
    await Promise.all([writer.close(), admin.close()]);
    await node.stop();
  });
  await writer.append('Qzana', { type: 'registered', data: {} });
  const { token } = await admin.access.grant('operator', { operate: true, read: ['customer'] });
  await using operator = connectAdmin({ address: node.controlAddress, token });
  const searcher = await operator.access.grant('searcher', { indexes: ['place'] });
  const failureOf = async (token: string | undefined) => {
    await using client = connect({ address: node.address, token });
    return await client
      .find('place', {})
      .toArray()
      .then(() => expect.unreachable(), JSON.stringify);
  };
  expect(await failureOf(token)).toMatch(/FOLD_FAILED.*Qzana/);
  const hidden = await failureOf(searcher.token);
  expect([hidden.includes('FOLD_FAILED'), hidden.includes('Qzana')]).toEqual([true, false]);
});
