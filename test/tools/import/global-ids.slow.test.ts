import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { CustomerState } from '../../../src/core/shop/customer-state.js';
import { run } from '../../support/command-line.js';
import { startRealNode } from '../../support/real-node.js';
import { ImportedFiles } from '../imported-files.js';

const AT = '2025-05-06T07:00:00Z';
const gid = (number: number) => `gid://shopify/Customer/${number}`;
const graphql = (number: number, fields: object = {}) => {
  const customer = {
    id: gid(number),
    firstName: 'Ida',
    verifiedEmail: true,
    createdAt: '2025-01-01T00:00:00Z',
  };
  return [
    JSON.stringify({
      data: { customers: { nodes: [{ ...customer, defaultEmailAddress: null, ...fields }] } },
    }),
  ];
};
const csv = (number: number | string, email: string) => [
  'Customer ID,First Name,Email,Accepts Email Marketing',
  `${number},Ida,${email},yes`,
];

let files: ImportedFiles;
beforeAll(async () => {
  files = new ImportedFiles(await startRealNode({ partitions: 1 }));
});
afterAll(() => files.close());

/** Stores a list's customer with the global id in its metadata, as earlier versions did. */
async function storeGlobal(customerId: string, number: number, fields?: object): Promise<void> {
  const { log } = (await run(['import', '-'], { stdin: graphql(number, fields)[0] })).client;
  for (const { appendId, type, data, occurredAt, metadata } of log)
    await files.client.append(
      customerId,
      { type, data, occurredAt, metadata: { ...metadata, customerNumber: gid(number) } },
      { appendId },
    );
}

describe("a customer of Shopify's GraphQL API", () => {
  const marketingState = 'UNSUBSCRIBED';
  it.each([
    [1, [], { email: '1@shop.test', emailMarketingConsent: { marketingState, consentUpdatedAt: AT } }],
    [
      2,
      ['--identify'],
      { defaultEmailAddress: { emailAddress: '2@shop.test', marketingState, marketingUpdatedAt: AT } },
    ],
  ])(
    'is customer %i of the CSV export, and withdraws at the stated time %j',
    async (number, words, fields) => {
      const email = `${number}@shop.test`;
      await files.import(csv(number, email), ...words);
      const ids = await files.customerIds();
      expect(await files.import(graphql(number, fields), ...words)).toMatchObject({ exitCode: 0, events: 1 });
      expect(await files.customerIds()).toEqual(ids);
      const person = await files.client.person<CustomerState>({ email });
      expect(person?.state?.consents['email-marketing']?.withdrawnAtMs).toBe(Date.parse(AT));
    },
  );

  it('has the plain number as its identifier, also in a table', async () => {
    await files.import(csv(gid(3), ''));
    expect(await files.client.person({ shopify: '3' })).toBeDefined();
  });
});

describe('a stored global id', () => {
  it('in the metadata matches the plain number', async () => {
    await storeGlobal('4@shop.test', 4, { email: '4@shop.test' });
    expect(await files.import(graphql(4, { email: '4@shop.test' }))).toMatchObject({
      exitCode: 0,
      events: 0,
    });
    await files.import(csv(4, 'new@shop.test'));
    expect((await files.state('4@shop.test')).profile.email).toBe('new@shop.test');
  });

  it('stays the customer id, and stays removed', async () => {
    await storeGlobal(gid(5), 5);
    expect(await files.import(graphql(5))).toMatchObject({ exitCode: 0, events: 0 });
    await files.client.remove(gid(5));
    expect(await files.import(graphql(5))).toMatchObject({ removedEvents: 1, events: 0 });
  });

  it('stays the identifier, and stays removed', async () => {
    const { customerId } = await files.client.identify({ shopify: gid(6) });
    await storeGlobal(customerId, 6);
    expect(await files.import(graphql(6), '--identify')).toMatchObject({ exitCode: 0, events: 0 });
    await files.client.persons.remove((await files.client.person(customerId))!);
    for (const words of [[], ['--identify']])
      expect(await files.import(graphql(6), '--on-removed', 'skip', ...words)).toMatchObject({
        exitCode: 0,
        events: 0,
      });
  });
});
