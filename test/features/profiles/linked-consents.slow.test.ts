import { expect, it } from 'vitest';
import type { CustomerState } from '../../../src/core/model/index.js';
import { collect } from '../../support/collect.js';
import { membersOf } from '../reports/law/readers.js';
import { CLEO, month, NEWS, openShop } from './opt-out-shop.js';

async function openPair() {
  const opened = await openShop(0);
  const { client } = opened;
  const consentOf = (state: CustomerState | undefined) => state?.consents[NEWS];
  return {
    ...opened,
    ofPerson: async (id: string) => consentOf((await client.person<CustomerState>(id))?.state),
    states: () => Promise.all(['o1', 'o2'].map(async (id) => Object(await client.get(id)).state)),
  };
}

it('a link and an unlink leave a withdrawal at its date', async () => {
  const { client, agree, optOut, ofPerson, states, subscribed } = await openPair();
  await client.report({
    source: 'app',
    customerId: 'o1',
    asOf: month(6),
    profile: { consents: { [NEWS]: true } },
  });
  await optOut({ customerId: 'o2' }, month(3));
  const before = await states();
  await client.link('o1', 'o2');
  expect(await ofPerson('o1')).toHaveProperty('withdrawnAtMs');
  expect(await subscribed()).toEqual([]);
  await client.unlink('o1', 'o2');
  expect(await states()).toEqual(before);
  for (const { occurredAt } of await collect(client.read('o2'))) expect(occurredAt).toEqual(month(3));

  await client.append('o3', { type: 'tagged', data: { tag: 'new' } });
  await client.link('o2', 'o3');
  expect(await ofPerson('o2')).toEqual({ withdrawnAtMs: month(3).getTime() });
  await agree('o2', month(4));
  expect(await ofPerson('o2')).toEqual({ givenAtMs: month(4).getTime() });
});

it("a repeated consent overrides a linked customer's withdrawal that has just arrived", async () => {
  const { client, agree, optOut, ofPerson } = await openPair();
  await agree('o1', month(1));
  await optOut({ customerId: 'o2' }, new Date());
  await client.link('o1', 'o2');
  const at = new Date(Date.now() + 1);
  await agree('o1', at);
  expect(await ofPerson('o2')).toEqual({ givenAtMs: at.getTime() });
});

it('a link and an unlink leave a consent at its date', async () => {
  const { shop, client, agree, optOut, run, states } = await openPair();
  await agree('o1', month(1));
  await agree('o1', month(5));
  await optOut({ customerId: 'o2' }, month(3));
  const before = await states();
  await client.link('o1', 'o2');
  expect(await membersOf(shop, 'news')).toMatchObject([{ email: CLEO }]);
  const { stdout } = await run(
    'sql',
    'select customer_id from customers where len(own_consents) > 0',
    '--csv',
  );
  expect(stdout).toBe('customer_id\no1\n');
  await client.unlink('o1', 'o2');
  expect(await states()).toEqual(before);
});

it("a redaction cannot take away the time at which a withdrawal ends a linked customer's consent", async () => {
  const { client, optOut, ofPerson } = await openPair();
  await client.report({
    source: 'app',
    customerId: 'o1',
    asOf: month(6),
    profile: { consents: { [NEWS]: true } },
  });
  await optOut({ customerId: 'o2' }, month(3));
  await client.link('o1', 'o2');
  const { revision } = (await collect(client.read('o2'))).find(({ metadata }) => 'mergedAtMs' in metadata)!;
  for (const path of ['metadata.mergedAtMs', 'metadata'])
    await expect(client.redact('o2', revision, path, { with: {} })).rejects.toThrow('nothing personal');
  expect(await ofPerson('o1')).toHaveProperty('withdrawnAtMs');
});
