import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { startRealNode } from '../../support/real-node.js';
import { ImportedFiles } from '../imported-files.js';

let files: ImportedFiles;
beforeAll(async () => {
  files = new ImportedFiles(await startRealNode({ partitions: 2 }));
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
    for await (const { type, metadata } of files.client.read(id))
      if (type === 'payment-received' && String(metadata.paymentReference).includes(charge)) paymentCount++;
  expect(paymentCount).toBe(1);
  expect(first).toMatchObject({ exitCode: 0, printed: expect.stringContaining('charge-of-two-payers') });
  expect(await files.import(file, ...words)).toMatchObject({ exitCode: 0, events: 0 });
});

it("keeps a removed person's customer number out, and warns of an unknown one", async () => {
  const list = (number: number, email = '') => [
    'Customer ID,Email,Accepts Email Marketing',
    `${number},${email},yes`,
  ];
  await files.import(list(7001, 'gone@part.test'));
  expect((await files.import(list(7001))).printed).not.toContain('number-not-checked');
  await files.client.persons.remove((await files.client.person('gone@part.test'))!);
  await files.import(list(7001));
  expect(await files.client.person('7001')).toBeUndefined();
  for (const mode of [['--dry-run'], []])
    expect((await files.import(list(7002), ...mode)).printed).toContain('number-not-checked');
  expect((await files.import(list(7002))).printed).not.toContain('number-not-checked');
});

it.each([
  ['name', 'First Name', undefined],
  ['phone', 'Phone', '+0000000'],
])('warns that an old export may restore a redacted former %s', async (field, column, replacement) => {
  const email = `${field}@part.test`;
  const printedFor = async (value: string) =>
    (await files.import([`Email,Accepts Email Marketing,${column}`, `${email},no,${value}`])).printed;
  for (const value of ['111', '222', '333']) expect(await printedFor(value)).not.toContain('redact');
  await files.client.redact(email, 0n, field, { with: replacement });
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
    for (const count of [3, 7, 10])
      expect(await importRow(cells.slice(0, count), count)).toMatchObject({
        exitCode: 0,
        events: 0,
        printed: expect.stringContaining('short-row'),
      });
    await importRow([...cells].fill('', 4), 11);
    expect(JSON.stringify((await files.state(email)).profile)).not.toMatch(/Ulm|"111"|"pro"/);
  });
});
