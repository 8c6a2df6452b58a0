import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { customer } from '../../../src/core/model/index.js';
import { customerIdOf } from '../../support/customer-ids.js';
import { CLEO, codesOf, month, NEWS, openShop } from './opt-out-shop.js';

const OPT_OUT = `Email,At\n${CLEO},2024-06-01T09:00:00Z\n`;
const AS_OF = ['--as-of', '2024-06-01T00:00:00Z'];
const shopify = (email: string, state: string, id = 7001) =>
  JSON.stringify([{ id, email, verified_email: true, email_marketing_consent: { state } }]);
const yes = (at: Date) => ({ type: 'consent-given', data: { purpose: NEWS }, occurredAt: at });
const registered = (email = CLEO) => ({ type: 'registered', data: { email }, occurredAt: month(1) });

type Shop = Awaited<ReturnType<typeof openShop>>;

describe.for([{ options: [] }, { options: ['--identify'] }])('an import with $options', ({ options }) => {
  const files: Record<string, (shop: Shop, ...words: string[]) => ReturnType<Shop['importWith']>> = {
    'of dated opt-outs': ({ importWith }, ...words) => importWith('optOuts', OPT_OUT, ...words),
    'of undated opt-outs': ({ importWith }, ...words) =>
      importWith('undatedOptOuts', `Email,List\nCleo <${CLEO.toUpperCase()}>,news\n`, ...words),
    'of a list that says no': ({ importWith }, ...words) =>
      importWith('subscribers', `Email,News\n${CLEO},no\n`, ...words),
    'of a dated list that says no': ({ importWith }, ...words) =>
      importWith('subscribers', `Email,News\n${CLEO},no\n`, ...AS_OF, ...words),
    "of a vendor's list": ({ shop }, ...words) => shop.import(shopify(CLEO, 'unsubscribed'), ...words),
    "of a vendor's dated list": ({ shop }, ...words) =>
      shop.import(shopify(CLEO, 'unsubscribed'), ...AS_OF, ...words),
    'of events': ({ shop }, ...words) =>
      shop.import(
        JSON.stringify({ customerId: CLEO, type: 'consent-withdrawn', data: { purpose: NEWS } }),
        ...words,
      ),
  };

  it.for(Object.keys(files))('%s reaches all with the address, and those who come later', async (name) => {
    const opened = await openShop();
    const dryRun = await files[name]!(opened, ...options, '--dry-run');
    expect(dryRun.output).toMatch(/withdrawals? for other customers/);
    expect(await opened.subscribed()).toEqual(['u-1', 'u-2']);
    expect(await files[name]!(opened, ...options)).toMatchObject({ exitCode: 0 });
    await opened.agree('u-3', month(4));
    expect(await opened.subscribed()).toEqual([]);
  });

  it.for(Object.keys(files))('%s does not end a consent that was given since, if repeated', async (name) => {
    const opened = await openShop();
    await files[name]!(opened, ...options);
    await opened.client.report({
      source: 'app',
      customerId: 'u-2',
      profile: { consents: { [NEWS]: { given: true, at: new Date() } } },
    });
    const before = await opened.subscribed();
    expect(before).toContain('u-2');
    expect(await files[name]!(opened, ...options)).toMatchObject({ exitCode: 0 });
    expect(await opened.subscribed()).toEqual(before);
  });

  it.for(['optOuts', 'optOutsById'] as const)(
    'applies a second opt-out with the key of the first: %s',
    async (mapping) => {
      const { importWith, agree, subscribed } = await openShop(1);
      const file = (day: string) => `Id,Email,At\nu-1,${CLEO},${day}T09:00:00Z\n`;
      await importWith(mapping, file('2024-06-01'), ...options);
      await agree('u-1', month(9));
      await importWith(mapping, file('2024-06-01'), ...options);
      expect(await subscribed()).toEqual(['u-1']);
      expect((await importWith(mapping, file('2024-10-01'), ...options)).output).toContain('withdraw');
      expect(await subscribed()).toEqual([]);
    },
  );

  it('warns of an undated opt-out that it has stored before a later consent', async () => {
    const { importWith, client } = await openShop(0);
    await importWith('undatedOptOuts', `Email,List\n${CLEO},news\n`, ...options);
    await client.report({
      source: 'app',
      email: CLEO,
      profile: { consents: { [NEWS]: { given: true, at: new Date() } } },
    });
    const { output } = await importWith('undatedOptOuts', `Email,List\n${CLEO},news\n`, ...options);
    expect(output).toContain('1 consent not withdrawn');
  });

  it('reaches accounts of which none holds the address', async () => {
    const { importWith, subscribed } = await openShop(0);
    await importWith('users', `Id,Email,News\nu-1,${CLEO},yes\nu-2,${CLEO},yes\n`);
    expect(await importWith('optOuts', OPT_OUT, ...options)).toMatchObject({ exitCode: 0 });
    expect(await subscribed()).toEqual([]);
    expect(await importWith('optOuts', OPT_OUT, ...options)).toMatchObject({ exitCode: 0, events: 0 });
  });

  it('gives a row to the user who has its number, although another user holds its address', async () => {
    const { shop, client, subscribed } = await openShop();
    await client.identify({ customerId: 'u-1', shopify: '7001' });
    await client.identify({ customerId: 'u-2', shopify: '7002' });
    await shop.import(
      `Customer ID,First Name,Last Name,Email,Accepts Email Marketing\n7002,Bo,Lima,${CLEO},no\n`,
      ...options,
    );
    expect(await subscribed()).toEqual(['u-1']);
  });

  it("reaches the others although the address's holder was removed", async () => {
    const { importWith, run, subscribed } = await openShop();
    expect(await run('remove', '--person', 'u-1', '--alone', '--yes')).toMatchObject({ exitCode: 0 });
    await importWith('optOuts', OPT_OUT, ...options);
    expect(await subscribed()).toEqual([]);
  });

  it.for([{ dated: [] }, { dated: AS_OF }])(
    'of users with $dated does not count their yes after an opt-out',
    async ({ dated }) => {
      const { importWith, optOut, subscribed } = await openShop(1);
      await optOut({ email: CLEO }, month(5));
      const users = `Id,Email,News\nu-3,${CLEO},yes\nu-4,dan@example.com,yes\n`;
      const { output } = await importWith('users', users, ...options, ...dated);
      expect(await subscribed()).toEqual(['u-4']);
      expect(output).toMatch(/withdraw/);
    },
  );

  it('of opt-outs by id changes one person, and warns', async () => {
    const { importWith, subscribed } = await openShop();
    const { output } = await importWith('optOutsById', 'Id,At\nu-1,2024-06-01T09:00:00Z\n', ...options);
    expect(output).toMatch(/1 opt-out did not reach another customer.*u-2/);
    expect(await subscribed()).toEqual(['u-2']);
  });
});

describe('an import', () => {
  it('warns of a shared address within one list of users', async () => {
    const { importWith, subscribed } = await openShop(0);
    const users = `Id,Email,News\nu-1,${CLEO},no\nu-2,${CLEO},yes\n`;
    expect((await importWith('users', users, ...AS_OF)).output).toContain('did not reach another customer');
    expect(await subscribed()).toEqual(['u-2']);
  });

  it('lets a list change its plain no to a yes', async () => {
    const { client, importWith, subscribed } = await openShop(0);
    await importWith('subscribers', `Email,News\n${CLEO},no\n`);
    await importWith('subscribers', `Email,News\n${CLEO},yes\n`);
    await importWith('subscribers', 'Email,News\ndan@example.com,no\n', ...AS_OF);
    await importWith('subscribers', 'Email,News\ndan@example.com,yes\n', '--as-of', '2024-07-01T00:00:00Z');
    const ids = await Promise.all([CLEO, 'dan@example.com'].map((email) => customerIdOf(client, email)));
    expect(await subscribed()).toEqual(ids.sort());
  });

  it("passes a list's no on although the first customer with the address has no consent", async () => {
    const { client, agree, importWith, subscribed } = await openShop(0);
    await client.append(CLEO, registered());
    await client.report({ source: 'app', customerId: 'u-1', profile: { email: CLEO } });
    await agree('u-2', month(3));
    await importWith('subscribers', `Email,News\n${CLEO},no\n`);
    expect(await subscribed()).toEqual([]);
  });

  it('of events does not count a yes without a time after an opt-out', async () => {
    const { shop, optOut, subscribed } = await openShop(1);
    await optOut({ email: CLEO });
    const lines = [registered(), { type: 'consent-given', data: { purpose: NEWS } }];
    const { output } = await shop.import(
      lines.map((one) => JSON.stringify({ customerId: 'u-3', ...one })).join('\n'),
    );
    expect(output).toContain('stay withdrawn');
    expect(await subscribed()).toEqual([]);
  });

  it('of opt-outs from text messages goes by the phone number, if that is the id', async () => {
    const { shop, client } = await openShop(0);
    const phone = '+4930123456';
    const consents = { 'sms-marketing': { given: true, at: month(3) } };
    const agree = (customerId: string, email: string) =>
      client.report({ source: 'app', customerId, profile: { email, phone, consents } });
    const optOut = (customerId: string) =>
      shop.import(
        JSON.stringify({ customerId, type: 'consent-withdrawn', data: { purpose: 'sms-marketing' } }),
      );
    await agree(CLEO, CLEO);
    await agree('u-2', 'dan@example.com');
    expect((await optOut(CLEO)).output).toMatch(/1 opt-out did not reach another customer.*u-2/);
    const byEmail = { source: 'app', email: CLEO, profile: { consents: { 'sms-marketing': false } } };
    expect(codesOf(await client.report(byEmail))).toEqual(['address-stays-listed']);
    expect((await optOut('+49 30 123456')).output).toContain('for other customers');
    expect(codesOf(await client.report(byEmail))).toEqual([]);
    expect(codesOf(await agree('u-3', 'eve@example.com'))).toContain('withdrawal-stands');
  });

  it('of an opt-out by id warns if too many have the address to check them all', async () => {
    const { client, importWith } = await openShop(0);
    await client.appendMany(
      Array.from({ length: 30 }, (_, at) => ({ customerId: `u-${at}`, events: registered() })),
    );
    const { output } = await importWith('optOutsById', 'Id,At\nu-1,2024-06-01T09:00:00Z\n');
    expect(output).toContain('address-not-searched');
  });

  it('of an export with opt-outs warns if there were customers', async () => {
    const elsewhere = await openShop(0);
    await elsewhere.optOut({ email: CLEO });
    const { stdout } = await elsewhere.run('export');
    expect((await (await openShop(0)).shop.import(stdout)).output).not.toContain('opt-outs-restored');
    expect((await (await openShop(1)).shop.import(stdout)).output).toContain('opt-outs-restored');
  });

  it('of an export does not bring back a yes from before an opt-out', async () => {
    const elsewhere = await openShop(0);
    await elsewhere.agree('u-9', month(3));
    const { stdout } = await elsewhere.run('export', '--customer', 'u-9');
    const { shop, optOut, subscribed } = await openShop();
    await optOut({ email: CLEO });
    expect((await shop.import(stdout)).output).toContain('1 consent of the export withdrawn');
    expect(await subscribed()).toEqual([]);
  });
});

describe('an opt-out by address', () => {
  it('reaches 500 accounts', async () => {
    const { client, optOut, subscribed } = await openShop(0);
    const events = [registered(), yes(month(3))];
    await client.appendMany(Array.from({ length: 500 }, (_, at) => ({ customerId: `u-${at}`, events })));
    expect((await optOut({ customerId: 'u-0' })).warnings[0]!.message).toContain('and 494 more');
    expect(codesOf(await optOut({ email: CLEO }))).toEqual(['shared-address']);
    expect(await subscribed()).toEqual([]);
  });

  const arrivals: Record<string, (shop: Shop) => Promise<unknown>> = {
    'one append': ({ client }) => client.append('u-3', [registered(), yes(month(2))]),
    'an append after the address': async ({ client }) => {
      await client.append('u-3', registered());
      return await client.append('u-3', yes(month(2)));
    },
    'an append before the address': async ({ client }) => {
      await client.append('u-3', yes(month(2)));
      return await client.append('u-3', { type: 'email-changed', data: { email: CLEO } });
    },
    'a report by id alone': async ({ client }) => {
      await client.report({ source: 'app', customerId: 'u-3', profile: { email: CLEO } });
      const consents = { [NEWS]: { given: true, at: month(2) } };
      return await client.report({ source: 'app', customerId: 'u-3', profile: { consents } });
    },
    'a report before a change of address': async ({ client, agree }) => {
      await agree('u-3', month(2), 'dan@example.com');
      return await client.report({ source: 'app', customerId: 'u-3', profile: { email: CLEO } });
    },
  };

  it.for(Object.keys(arrivals))('defeats an older yes from %s', async (name) => {
    const opened = await openShop(1);
    await opened.optOut({ email: CLEO });
    expect(codesOf(Object(await arrivals[name]!(opened)))).toContain('withdrawal-stands');
    expect(await opened.subscribed()).toEqual([]);
  });

  it('defeats the older yes of a user whose tracked message brings the address', async () => {
    const { shop, agree, optOut, subscribed } = await openShop(1);
    await agree('u-3', month(2), 'dan@example.com');
    await optOut({ email: CLEO });
    await shop.post('identify', { userId: 'u-3', traits: { email: CLEO } });
    expect(await subscribed()).toEqual([]);
  });

  it('defeats the older yes of a customer without an address who is linked to one with it', async () => {
    const { client, optOut, subscribed } = await openShop(1);
    await optOut({ email: CLEO });
    await client.remove('u-1');
    await client.report({ source: 'shop', email: CLEO, profile: { email: CLEO } });
    await client.append('u-3', yes(month(2)));
    await client.identify({ customerId: 'u-3', email: CLEO });
    expect(await subscribed()).toEqual([]);
  });

  it.for(['before', 'after'])('outlasts the removal of a guest who is linked %s it', async (moment) => {
    const { client, agree, optOut, subscribed } = await openShop(0);
    const { customerId } = await client.report({ source: 'shop', email: CLEO, profile: { name: 'Cleo' } });
    if (moment === 'before') await agree('u-1', month(3));
    await optOut({ email: CLEO });
    if (moment === 'after') await agree('u-1', month(3));
    await client.remove(customerId);
    expect(await subscribed()).toEqual([]);
  });

  it('outlasts the release of the address', async () => {
    const { run, agree, optOut, subscribed } = await openShop(1);
    await optOut({ email: CLEO });
    expect(await run('identifiers', 'release', `email=${CLEO}`)).toMatchObject({ exitCode: 0 });
    await agree('u-3', month(2));
    expect(await subscribed()).toEqual([]);
  });

  it.for(['before', 'after'])('that arrives %s a handover does not bind the next owner', async (moment) => {
    const { client, agree, optOut, subscribed } = await openShop(1);
    const move = (customerId: string, email: string, asOf: Date) =>
      client.report({ source: 'app', customerId, asOf, profile: { email } });
    await agree('ben', month(2), 'ben@example.com');
    if (moment === 'before') await optOut({ email: CLEO });
    await move('u-1', 'cleo@example.org', month(7));
    await move('ben', CLEO, month(8));
    if (moment === 'after') await optOut({ email: CLEO });
    expect(await subscribed()).toEqual(['ben']);
    await client.report({ source: 'mailer', email: CLEO, profile: { consents: { [NEWS]: false } } });
    expect(await subscribed()).toEqual([]);
  });

  it('that arrives after a handover reaches an account which shared the address at its time', async () => {
    const { client, agree, optOut, subscribed } = await openShop();
    await client.report({
      source: 'app',
      customerId: 'u-1',
      asOf: month(7),
      profile: { email: 'c@example.org' },
    });
    expect(codesOf(await agree('ben', month(8)))).toContain('address-passed-on');
    await optOut({ email: CLEO });
    expect(await subscribed()).toEqual(['ben']);
  });

  it.for([['u-2'], ['--person', 'u-2', '--alone']])(
    'reaches a customer who is restored after `remove %s`',
    async (words) => {
      const { run, directory, optOut, subscribed } = await openShop();
      const backup = join(directory, 'backup');
      expect(await run('backup', backup)).toMatchObject({ exitCode: 0 });
      expect(await run('remove', ...words, '--yes')).toMatchObject({ exitCode: 0 });
      await optOut({ email: CLEO });
      const { exitCode, stderr } = await run('restore', backup, '--customer', 'u-2');
      expect(exitCode, stderr).toBe(0);
      expect(await subscribed()).toEqual([]);
    },
  );

  it('leaves no trace of the address once its person is erased', async () => {
    const { run, importWith } = await openShop(1);
    await importWith('optOuts', OPT_OUT);
    await run('remove', '--person', `email=${CLEO}`, '--yes');
    await importWith('optOuts', OPT_OUT.replace('06-01', '07-01'));
    const { stdout } = await run('export');
    expect(stdout).toContain('opted-out');
    expect(stdout).not.toContain('cleo');
  });
});

it('an appended withdrawal warns that others have the address', async () => {
  const { client } = await openShop();
  const result = await client.append('u-1', { type: 'consent-withdrawn', data: { purpose: NEWS } });
  expect(codesOf(result)).toEqual(['address-stays-listed']);
});

it('a withdrawal does not bring back the address of a customer who is removed meanwhile', async () => {
  const { client, run } = await openShop(0);
  for (let number = 0; number < 30; number++) {
    const id = `u-${number}`;
    await client.append(id, registered(`gone-${number}@example.com`));
    const withdrawal = client.append(id, { type: 'consent-withdrawn', data: { purpose: NEWS } });
    // The reads vary the step of the withdrawal's check that the removal meets.
    for (let count = 0; count < number % 6; count++) await client.get(id);
    await Promise.all([withdrawal, client.remove(id)]);
  }
  expect((await run('export')).stdout.match(/gone-\d+/g)).toBeNull();
});

describe("a rule that refuses withdrawals does not keep out an address's opt-out", () => {
  const locked = customer.extend({
    stateVersion: 1,
    initial: {},
    events: { 'consent-withdrawn': { allow: (state) => !state.tags.includes('locked') || 'it is locked' } },
  });
  const lock = { type: 'tagged', data: { tag: 'locked' } };
  const openLocked = () => openShop(1, { aggregates: [locked] });

  it('after an append', async () => {
    const { client, optOut, subscribed } = await openLocked();
    await optOut({ email: CLEO });
    const result = await client.append('u-3', [registered(), lock, yes(month(2))]);
    expect(codesOf(result)).toEqual(['withdrawal-stands']);
    expect(await subscribed()).toEqual([]);
    const withdrawal = client.append('u-3', { type: 'consent-withdrawn', data: { purpose: NEWS } });
    await expect(withdrawal).rejects.toMatchObject({ code: 'RULE_REFUSED' });
  });

  it('after a link', async () => {
    const { client, optOut, subscribed } = await openLocked();
    await optOut({ email: CLEO });
    await client.append('u-3', registered());
    await client.append('u-4', [lock, yes(month(2))]);
    await client.link('u-3', 'u-4');
    expect(await subscribed()).toEqual([]);
  });

  it('after the restore of a customer', async () => {
    const { client, run, directory, optOut, subscribed } = await openLocked();
    await client.append('u-3', [registered(), lock, yes(month(2))]);
    const backup = join(directory, 'backup');
    expect(await run('backup', backup)).toMatchObject({ exitCode: 0 });
    await client.remove('u-3');
    await optOut({ email: CLEO });
    expect(await run('restore', backup, '--customer', 'u-3')).toMatchObject({ exitCode: 0 });
    expect(await subscribed()).toEqual([]);
  });
});
