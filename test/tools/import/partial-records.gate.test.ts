import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { RunningNode } from '../../../src/embedded.js';
import { runAt, startRealNode } from '../../support/real-node.js';
import { temporaryDirectory } from '../../support/temporary-directory.js';
import { ImportedFiles } from '../imported-files.js';

let node: RunningNode;
let files: ImportedFiles;
beforeAll(async () => {
  node = await startRealNode({ partitions: 2 });
  files = new ImportedFiles(node);
});
afterAll(() => files.close());

it.each([
  ['plain', []],
  ['dated', ['--as-of=2025-03-01']],
  ['identified', ['--identify']],
])('counts an intent and its charge once, although their addresses differ: %s', async (name, words) => {
  const [intent, charge] = [`pi_${name}`, `ch_${name}`];
  const file = [
    { object: 'payment_intent', id: intent, latest_charge: charge, created: 1_700_000_000 },
    { object: 'charge', id: charge, payment_intent: intent, created: 1_700_000_009 },
  ].map((one) => {
    const object = {
      ...one,
      amount: 500,
      currency: 'eur',
      status: 'succeeded',
      receipt_email: `${one.id}@pay.test`,
    };
    return JSON.stringify({ object: 'event', type: `${one.object}.succeeded`, data: { object } });
  });
  const first = await files.import(file, ...words);
  let paymentCount = 0;
  for (const id of await files.customerIds())
    for await (const { type, metadata } of files.byAddress.read(id))
      if (type === 'payment-received' && String(metadata.paymentReference).includes(charge)) paymentCount++;
  expect(paymentCount).toBe(1);
  expect(first).toMatchObject({ exitCode: 0, printed: expect.stringContaining('charge-of-two-payers') });
  expect(await files.import(file, ...words)).toMatchObject({ exitCode: 0, events: 0 });
});

it("keeps a removed person's customer number out", async () => {
  const list = (number: number, email = '') => [
    'Customer ID,Email,Accepts Email Marketing',
    `${number},${email},yes`,
  ];
  await files.import(list(7001, 'gone@part.test'));
  await files.client.persons.remove((await files.byAddress.person({ email: 'gone@part.test' }))!);
  expect(await files.import(list(7001))).toMatchObject({ events: 0 });
  expect(await files.byAddress.person({ shopify: '7001' })).toBeUndefined();
});

it.each([
  ['name', 'First Name', undefined],
  ['phone', 'Phone', '+0000000'],
])('warns that an old export may restore a redacted former %s', async (field, column, replacement) => {
  const email = `${field}@part.test`;
  const printedFor = async (value: string) =>
    (await files.import([`Email,Accepts Email Marketing,${column}`, `${email},no,${value}`])).printed;
  for (const value of ['111', '222', '333']) expect(await printedFor(value)).not.toContain('redact');
  await files.byAddress.redact(email, 0n, field, { with: replacement });
  expect(await printedFor('333')).not.toContain('redact');
  expect(await printedFor('111')).toContain('may-undo-redaction');
});

describe.each(['dated', 'undated'])('a row of a list, %s', (kind) => {
  const header =
    'Email,Accepts Email Marketing,First Name,Last Name,Address1,City,Country Code,Zip,Phone,Tags,plan';
  const email = `${kind}@part.test`;
  const cells = [email, 'yes', 'Ida', 'Lee', 'Weg 1', 'Ulm', 'DE', '89073', '111', 'vip', 'pro'];
  const importRow = (row: string[], day: number) =>
    files.import(
      [header, row.join()],
      '--traits=plan',
      ...(kind === 'dated' ? [`--as-of=2025-01-${10 + day}`] : []),
    );

  it('deletes values with empty cells, but not with missing ones', async () => {
    expect((await importRow(cells, 0)).printed).not.toContain('short-row');
    for (const count of [1, 3, 7, 10])
      expect(await importRow(cells.slice(0, count), count)).toMatchObject({
        exitCode: 0,
        events: 0,
        printed: expect.stringContaining('short-row'),
      });
    await importRow([...cells].fill('', 4), 11);
    expect(JSON.stringify((await files.state(email)).profile)).not.toMatch(/Ulm|"111"|"pro"/);
  });
});

it("takes no order of a custom mapping for an earlier release's misreading", async () => {
  const data = { orderId: 'No', itemCount: { column: 'Items', as: 'integer' }, total: { amount: 'Total' } };
  const events = [{ type: 'order-placed', key: 'order-{No}', data }];
  const mapping = join(await temporaryDirectory(), 'orders.json');
  await writeFile(mapping, JSON.stringify({ customerId: 'Id', currency: 'EUR', events }));
  const importing = (items: number) =>
    files.import(['Id,No,Items,Total', `buyer,301,${items},10.00`], '--mapping', mapping);
  expect(await importing(1)).toMatchObject({ exitCode: 0, events: 1 });
  expect(await importing(1)).toMatchObject({ events: 0, printed: expect.not.stringContaining('misread') });
  expect(await importing(2)).toMatchObject({ exitCode: 4 });
});

describe('a file with short rows', () => {
  it("changes no consent by a mapping's condition that an empty cell meets", async () => {
    const answer = (type: string, is: object) => ({
      type,
      key: type,
      when: [{ column: 'Blocked', ...is }],
      data: { purpose: { value: 'email-marketing' } },
    });
    const events = [answer('consent-given', { given: false }), answer('consent-withdrawn', { given: true })];
    const mapping = join(await temporaryDirectory(), 'blocked.json');
    await writeFile(mapping, JSON.stringify({ customerId: 'Id', events }));
    await files.import(['Id,Blocked', 'whole,', 'short'], '--mapping', mapping);
    expect((await files.state('whole')).consents).toHaveProperty('email-marketing');
    expect(await files.byAddress.get('short')).toMatchObject({ status: 'not_found' });
  });

  it('refuses the last one if it has no line end', async () => {
    const importing = (lastRow: string) =>
      runAt(node, ['import', '-'], { stdin: `Customer ID,Email,Accepts Email Marketing\n${lastRow}` });
    expect(await importing('7003,kim@part.test,yes')).toMatchObject({ exitCode: 0 });
    expect(await importing('7003,kim@part.t')).toMatchObject({
      exitCode: 2,
      stderr: expect.stringMatching(/line 2.*cut\s+off/s),
    });
    expect((await files.state('kim@part.test')).profile.email).toBe('kim@part.test');
  });
});
