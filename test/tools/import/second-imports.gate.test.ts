import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { startRealNode } from '../../support/real-node.js';
import { ImportedFiles } from '../imported-files.js';

let files: ImportedFiles;
beforeAll(async () => {
  files = new ImportedFiles(await startRealNode({ partitions: 1 }));
});
afterAll(() => files.close());

let customerCount = 0;
const newEmail = () => `ida${++customerCount}@again.test`;
const ALL = '--traits=*';
const JANUARY = '--as-of=2025-01-01';
const MARCH = '--as-of=2025-03-01';
const GIVEN = {
  type: 'consent-given',
  data: { purpose: 'email-marketing' },
  occurredAt: new Date('2025-02-01'),
};
const WITHDRAWN = { 'email-marketing': expect.objectContaining({ withdrawnAtMs: expect.any(Number) }) };

function list(email: string, answer: string, cells: Record<string, string> = {}) {
  const row = { Email: email, 'Accepts Email Marketing': answer, ...cells };
  return [Object.keys(row).join(), Object.values(row).join()];
}

async function redact(email: string, field: string, replacement?: string) {
  for await (const { revision, data } of files.byAddress.read(email))
    if (field.split('.')[0]! in Object(data))
      await files.byAddress.redact(email, revision, field, { with: replacement });
}

describe('erased data stays out', () => {
  it.each([
    [[], [], undefined],
    [[], ['--on-change=correct'], 'gone'],
    [[JANUARY], [JANUARY], undefined],
    [[JANUARY], [], 'gone'],
  ])('after a redaction between imports with %j and %j', async (first, second, replacement) => {
    const email = newEmail();
    const file = list(email, 'yes', {
      'First Name': 'Ida',
      Phone: '+4930111',
      Note: 'ill',
      Tags: 'debtor',
      diet: 'halal',
    });
    await files.import(file, ALL, ...first);
    for (const field of ['name', 'text', 'tag', 'traits.diet']) await redact(email, field, replacement);
    await redact(email, 'phone', '+0000000');
    for (const mode of [['--dry-run'], []])
      expect(await files.import(file, ALL, ...second, ...mode)).toMatchObject({
        exitCode: 0,
        events: 0,
        printed: expect.stringContaining('redaction-stands'),
      });
    expect(JSON.stringify(await files.state(email))).not.toMatch(/Ida|4930111|debtor|halal/);
  });

  it('while the other values of the row still change', async () => {
    const email = newEmail();
    await files.import(list(email, 'yes', { Phone: '111', diet: 'halal', plan: 'free' }), ALL);
    await redact(email, 'traits.diet');
    await files.import(list(email, 'no', { Phone: '222', diet: 'halal', plan: 'pro' }), ALL);
    expect(await files.state(email)).toMatchObject({
      profile: { phone: '222', traits: { diet: '[redacted]', plan: 'pro' } },
      consents: WITHDRAWN,
    });
  });

  it('if the redacted name is that of a customer with only a phone number', async () => {
    const file = list('', 'no', { 'First Name': 'Uma', Phone: '+4930777555' });
    await files.import(file);
    await redact('+4930777555', 'name');
    expect(await files.import(file)).toMatchObject({ exitCode: 0, events: 0 });
  });

  it('if a removed customer has returned, and the list comes without its date', async () => {
    const email = newEmail();
    const file = list(email, 'yes', { plan: 'pro' });
    await files.import(file, ALL, JANUARY);
    await files.byAddress.remove(email);
    await files.byAddress.append(email, { type: 'tagged', data: { tag: 'back' } });
    expect(await files.import(file, ALL)).toMatchObject({ exitCode: 1, events: 0, skippedEvents: 2 });
  });

  it("if a removed person had only a relative's phone number", async () => {
    const file = [
      'Email,First Name,Phone,Accepts SMS Marketing',
      ',Al,+4930777001,yes',
      ',Bo,+4930777001,yes',
    ];
    await files.import(file);
    for (const id of await files.customerIds())
      if ((await files.state(id)).profile.name === 'Bo')
        await files.client.persons.remove((await files.byAddress.person(id))!, { alone: true });
    expect(await files.import(file)).toMatchObject({ events: 0, removedEvents: 2 });
  });
});

describe('an opt-out counts', () => {
  it.each([
    ['0000-00-00', []],
    ['soon', [MARCH]],
    ['1970-01-01T00:00:00Z', []],
    ['0001-01-01T00:00:00Z', [MARCH]],
  ])('with the date %s %j, beside a yes without a usable date', async (at, words) => {
    const email = newEmail();
    await files.byAddress.append(email, GIVEN);
    const file = [
      JSON.stringify({
        email,
        email_marketing_consent: { state: 'unsubscribed', consent_updated_at: at },
        sms_marketing_consent: { state: 'subscribed', consent_updated_at: 'once' },
      }),
    ];
    expect((await files.import(file, ...words)).printed).toMatch(
      /left-out:withdrawnAt.*left-out:consent-given/s,
    );
    expect((await files.state(email)).consents).toEqual(WITHDRAWN);
    expect(await files.import(file, ...words)).toMatchObject({ exitCode: 0, events: 0 });
  });

  it('in an undated export, after dated ones that said no and yes', async () => {
    const email = newEmail();
    await files.import(list(email, 'no'), JANUARY);
    await files.byAddress.append(email, GIVEN);
    await files.import(list(email, 'yes'), MARCH);
    await files.import(list(email, 'no'));
    expect((await files.state(email)).consents).toEqual(WITHDRAWN);
  });

  it('from its last repeat, although an undated export has an earlier time for it', async () => {
    const email = newEmail();
    await files.import(list(email, 'no'), JANUARY);
    await files.import(list(email, 'no'), '--as-of=2025-05-01');
    await files.import(list(email, 'unsubscribed', { accepts_marketing_updated_at: '2025-02-01' }));
    await files.import(list(email, 'yes'), MARCH);
    expect((await files.state(email)).consents).toEqual(WITHDRAWN);
  });

  it.each(['WAAR', 'Y'])('if HubSpot has it as %s', async (word) => {
    const email = newEmail();
    await files.import([
      'Record ID,Email,First Name,Create Date,Unsubscribed from all email',
      `,${email},,,${word}`,
    ]);
    expect((await files.state(email)).consents).toEqual(WITHDRAWN);
  });
});

it('joins nobody by a text that stands for a missing customer number', async () => {
  const emails = [newEmail(), newEmail()];
  const file = ['Customer ID,Email,Accepts Email Marketing', ...emails.map((email) => `N/A,${email},yes`)];
  await files.import(file);
  for (const email of emails) expect((await files.state(email)).profile.email).toBe(email);
  expect(await files.import(file)).toMatchObject({ exitCode: 0, events: 0 });
});
