import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { connect } from '../../../src/client/index.js';
import type { AppendItem, NewEvent } from '../../../src/client/types.js';
import { AppendIds } from '../../../src/tools/import/append-ids.js';
import { collect } from '../../support/collect.js';
import { run } from '../../support/command-line.js';
import type { FakeClient } from '../../support/fake-client.js';
import { startRealNode } from '../../support/real-node.js';
import { temporaryDirectory } from '../../support/temporary-directory.js';
import { ImportedFiles } from '../imported-files.js';

const HEADER = 'First Name,Last Name,Email,Accepts Email Marketing,Phone,Total Orders,Note,Tags';
const PURPOSE = { purpose: 'email-marketing' };

/** A Shopify list of one customer. */
function list(email: string, { name = 'Okafor', yes = 'yes', phone = '', note = '', tags = '' } = {}) {
  return [HEADER, `Nia,${name},${email},${yes},${phone},1,${note},"${tags}"`];
}

function api(email: string, state: string, at: string | null) {
  const email_marketing_consent = { state, consent_updated_at: at };
  const customer = {
    id: email.length * 1000 + email.charCodeAt(0),
    email,
    orders_count: 0,
    email_marketing_consent,
  };
  return [JSON.stringify({ customers: [{ ...customer, created_at: '2023-01-01T00:00:00Z' }] })];
}

let address: string;
let files: ImportedFiles;
beforeAll(async () => {
  const node = await startRealNode();
  address = node.address;
  files = new ImportedFiles(node);
});
afterAll(() => files.close());

const append = (email: string, event: NewEvent) => files.byAddress.append(email, event);

async function hasConsent(email: string): Promise<boolean> {
  const consent = (await files.state(email)).consents['email-marketing'];
  return consent !== undefined && consent.withdrawnAtMs === undefined;
}

/** Imports a file twice, and checks that the second time adds nothing. */
async function importing(lines: readonly string[], ...words: string[]) {
  const dry = await files.import(lines, '--dry-run', ...words);
  const summary = await files.import(lines, ...words);
  expect(summary, summary.printed).toMatchObject({ exitCode: 0, events: dry.events });
  const again = await files.import(lines, ...words);
  expect([again.exitCode, again.events, again.correctedEvents]).toEqual([0, 0, undefined]);
  return summary;
}

describe('a newer export of a list', () => {
  it('withdraws consents, drops tags and changes the profile', async () => {
    await importing(list('a@lists.test', { phone: '+44 20 5550 0101', tags: 'gold, beta', note: 'calls' }));
    const { printed } = await importing(
      list('a@lists.test', { name: 'Bello', yes: 'no', tags: 'beta, new', note: 'writes' }),
    );
    const { profile, tags, notes } = await files.state('a@lists.test');
    expect(profile).toEqual({ name: 'Nia Bello', email: 'a@lists.test' });
    expect([tags, notes.count, notes.last?.text]).toEqual([['beta', 'new'], 2, 'writes']);
    expect(await hasConsent('a@lists.test')).toBe(false);
    expect(printed).toContain('1 consent withdrawn');
  });

  it('gives a first consent and sets a tag again, but never brings a consent back', async () => {
    await importing(list('b@lists.test', { yes: 'no', tags: 'gold' }));
    await importing(list('b@lists.test'));
    expect(await hasConsent('b@lists.test')).toBe(true);
    await importing(list('b@lists.test', { yes: 'no' }));
    expect((await importing(list('b@lists.test', { tags: 'gold' }))).printed).toContain('has withdrawn it');
    expect(await hasConsent('b@lists.test')).toBe(false);
    expect((await files.state('b@lists.test')).tags).toEqual(['gold']);
  });

  it('leaves what programs have done since', async () => {
    await importing(list('c@lists.test', { yes: 'no', tags: 'gold, beta, shared' }));
    await append('c@lists.test', { type: 'consent-given', data: PURPOSE });
    await append('c@lists.test', { type: 'name-changed', data: { name: 'N. Okafor' } });
    await append('c@lists.test', { type: 'untagged', data: { tag: 'beta' } });
    for (const tag of ['own', 'shared']) await append('c@lists.test', { type: 'tagged', data: { tag } });
    const newer = list('c@lists.test', { name: 'Bello', yes: 'no', tags: 'beta' });
    await importing(newer);
    expect(await files.state('c@lists.test')).toMatchObject({
      profile: { name: 'N. Okafor' },
      tags: ['shared', 'own'],
    });
    expect(await hasConsent('c@lists.test')).toBe(true);
    await importing(newer, '--on-change', 'correct');
    expect((await files.state('c@lists.test')).profile.name).toBe('Nia Bello');
  });

  it('only withdraws consents with --on-change skip', async () => {
    await importing(list('d@lists.test', { tags: 'gold' }));
    const summary = await importing(
      list('d@lists.test', { name: 'Bello', yes: 'no' }),
      '--on-change',
      'skip',
    );
    expect(summary).toMatchObject({ events: 1, changedEvents: 2 });
    expect(await hasConsent('d@lists.test')).toBe(false);
  });

  it('is compared again when another writer was faster', async () => {
    await importing(list('e@lists.test', { tags: 'gold' }));
    const client = connect({ address });
    const appendMany = client.appendMany.bind(client);
    client.appendMany = async (items: readonly AppendItem[]) => {
      client.appendMany = appendMany;
      await append('e@lists.test', { type: 'tagged', data: { tag: 'gold' } });
      return await appendMany(items);
    };
    const stdin = list('e@lists.test', { yes: 'no' }).join('\n');
    expect((await run(['import', '-'], { stdin, client: client as unknown as FakeClient })).exitCode).toBe(0);
    expect((await files.state('e@lists.test')).tags).toEqual(['gold']);
    expect(await hasConsent('e@lists.test')).toBe(false);
  });

  it.for(['fail', 'skip', 'correct'])(
    'is compared again when another list has just registered the customer, with --on-change %s',
    async (onChange) => {
      const email = `${onChange}@lists.test`;
      const other = ['Record ID,Create Date,Email,First Name', `,,${email},`];
      const client = connect({ address });
      const appendMany = client.appendMany.bind(client);
      client.appendMany = async (items: readonly AppendItem[]) => {
        client.appendMany = appendMany;
        await importing(other, '--mapping', 'hubspot-contacts');
        return await appendMany(items);
      };
      const words = ['import', '-', '--on-change', onChange];
      const { exitCode } = await run(words, { stdin: list(email).join('\n'), connect: () => client });
      expect(exitCode).toBe(0);
      expect((await files.state(email)).profile).toMatchObject({ name: 'Nia Okafor', email });
      const registrations = (await collect(files.byAddress.read(email))).filter(
        ({ type }) => type === 'registered',
      );
      expect(registrations.map(({ metadata }) => metadata?.source)).toEqual(['hubspot', 'shopify']);
    },
  );

  it('does not bring back a removed customer, even with a new tag', async () => {
    await importing(list('f@lists.test'));
    await files.byAddress.remove('f@lists.test');
    const newer = list('f@lists.test', { tags: 'gold' });
    expect(await files.import(newer)).toMatchObject({ exitCode: 1, events: 0, removedEvents: 3 });
    await importing(newer, '--on-removed', 'restore');
    expect((await files.state('f@lists.test')).tags).toEqual(['gold']);
  });

  it('continues from the events of the first release, and mends an overridden withdrawal', async () => {
    const ids = new AppendIds('');
    const old = (email: string, key: string, type: string, data: object) =>
      files.byAddress.append(
        email,
        { type, data, metadata: { source: 'shopify' } },
        { appendId: ids.ofKey('customer', key) },
      );
    await append('h@lists.test', { type: 'consent-withdrawn', data: PURPOSE });
    for (const email of ['g@lists.test', 'h@lists.test']) {
      await old(email, 'customer', 'registered', { name: 'Nia Okafor', email });
      await old(email, 'consent-email', 'consent-given', PURPOSE);
      await old(email, 'tag-gold', 'tagged', { tag: 'gold' });
    }
    expect(await importing(list('g@lists.test', { tags: 'gold' }))).toMatchObject({
      events: 0,
      repeatedEvents: 3,
    });
    expect(await importing(list('g@lists.test', { yes: 'no' }))).toMatchObject({ events: 2 });
    await importing(list('h@lists.test', { tags: 'gold' }));
    expect(await hasConsent('h@lists.test')).toBe(false);
  });

  it('does not withdraw a consent from elsewhere with an empty cell', async () => {
    const email = 'empty-consent@example.com';
    await append(email, { type: 'consent-given', data: PURPOSE });
    await importing(list(email, { yes: '' }));
    expect(await hasConsent(email)).toBe(true);
  });

  it.each([
    ['lacks', ''],
    ['repeats', '+4930555002'],
  ])('changes nothing if it %s a phone number that a program has set', async (how, phone) => {
    const email = `${how}-phone@example.com`;
    await importing(list(email, { phone: '+4930555001' }));
    await append(email, { type: 'phone-changed', data: { phone: '+4930555002' } });
    const before = await files.state(email);
    expect(
      (await importing(list(email, { phone }), '--on-change', 'correct')).correctedEvents,
    ).toBeUndefined();
    expect(await files.state(email)).toEqual(before);
  });

  it('replaces a name that an earlier version has corrected from the same list', async () => {
    const email = 'corrected-name@example.com';
    const registered = (name: string) => ({ type: 'registered', data: { name, email } });
    await files.byAddress.append(
      email,
      { ...registered('Nia Okafor'), metadata: { source: 'shopify' } },
      { appendId: new AppendIds('').ofKey('customer', 'customer') },
    );
    await append(email, {
      type: 'name-changed',
      data: { name: 'Nia Bello' },
      metadata: { correctedTo: [registered('Nia Bello')] },
    });
    await importing(list(email, { name: 'Eze' }));
    expect((await files.state(email)).profile.name).toBe('Nia Eze');
  });
});

describe('a row without a date', () => {
  const withdrawal = { type: 'consent-withdrawn', data: PURPOSE, occurredAt: '2022-06-01T00:00:00Z' };
  const total = { amountMinor: 5, currency: 'EUR' };
  const order = {
    type: 'order-placed',
    data: { orderId: 'x', itemCount: 1, total },
    occurredAt: '2021-01-01T00:00:00Z',
  };

  it.each(['before', 'after'])('is older than dated events that are stored %s it', async (when) => {
    const email = `${when}@lists.test`;
    if (when === 'before') await files.byAddress.append(email, [withdrawal, order]);
    await importing(list(email));
    if (when === 'after') await files.byAddress.append(email, [withdrawal, order]);
    const { registeredAtMs, orders } = await files.state(email);
    expect(registeredAtMs).toBeLessThan(orders.firstAtMs!);
    expect(await hasConsent(email)).toBe(false);
  });

  it('gives no consent if another list says no', async () => {
    const email = 'two.lists@l.test';
    await importing(list(email, { yes: 'no' }), '--source', 'north');
    expect((await importing(list(email), '--source', 'south')).printed).toContain('refusal-stands');
    expect(await hasConsent(email)).toBe(false);
  });

  it('warns if it gives a consent that the same list had refused, and the list can withdraw it again', async () => {
    const email = 'older.yes@l.test';
    await importing(list(email, { yes: 'no' }));
    expect((await importing(list(email))).printed).toContain('given-after-no');
    await importing(list(email, { yes: 'no' }));
    expect(await hasConsent(email)).toBe(false);
  });

  it('is not shown as of 1970', async () => {
    const email = 'no.date@l.test';
    await importing(list(email));
    const id = await files.idOf(email);
    const at = (command: string) =>
      run([command, id], { client: connect({ address }) as unknown as FakeClient });
    const { stdout } = await at('events');
    expect(stdout).toMatch(/date unknown +registered/);
    expect(stdout).not.toContain('1970');
    expect((await at('get')).stderr).toContain('the date is unknown');
  });

  it('overrides no withdrawal as an event either, unless that is in the same file', async () => {
    const line = (customerId: string, type: string) => JSON.stringify({ customerId, type, data: PURPOSE });
    await append('i', withdrawal);
    await importing([line('i', 'consent-given'), line('j', 'consent-withdrawn'), line('j', 'consent-given')]);
    expect([await hasConsent('i'), await hasConsent('j')]).toEqual([false, true]);
  });
});

describe('lists of other sources', () => {
  const stripe = (...rows: string[]) => ['id,Email,Name,Phone,Created (UTC),Total Spend', ...rows];

  it('delete nothing with an empty cell', async () => {
    await importing(list('k@lists.test', { phone: '+44 20 5550 0102', tags: 'gold' }));
    await importing(stripe('cus_k,k@lists.test,Nia Okafor,,2024-02-02 08:00,1.00'));
    expect(await files.state('k@lists.test')).toMatchObject({
      profile: { phone: '+44 20 5550 0102' },
      tags: ['gold'],
      registeredAtMs: Date.UTC(2024, 1, 2, 8),
    });
  });

  it('may have one address twice', async () => {
    await importing(
      stripe(
        'cus_l2,l@lists.test,Lu Tran,,2024-05-02 08:00,1.00',
        'cus_l1,l@lists.test,lu,,2024-02-02 08:00,1.00',
      ),
    );
    expect((await files.state('l@lists.test')).profile.name).toBe('Lu Tran');
  });

  it("follow the dates of Shopify's API", async () => {
    await importing(api('m@lists.test', 'unsubscribed', '2024-03-01T00:00:00Z'));
    await importing(api('m@lists.test', 'subscribed', '2024-02-01T00:00:00Z'));
    expect(await hasConsent('m@lists.test')).toBe(false);
    await importing(api('m@lists.test', 'subscribed', '2024-04-01T00:00:00Z'));
    expect((await files.state('m@lists.test')).consents).toEqual({
      'email-marketing': { givenAtMs: Date.UTC(2024, 3) },
    });
    await importing(api('m@lists.test', 'not_subscribed', null));
    expect(await hasConsent('m@lists.test')).toBe(false);
  });

  it('come from the APIs of Stripe and WooCommerce', async () => {
    const address = { line1: '1 Quay', city: 'Cork', country: 'IE', line2: null };
    const customer = {
      id: 'cus_n',
      object: 'customer',
      created: 1700000000,
      delinquent: false,
      email: 'n@lists.test',
      address,
    };
    await importing([JSON.stringify({ object: 'list', data: [{ ...customer, phone: '+353 21 555 0100' }] })]);
    await importing([JSON.stringify({ object: 'list', data: [{ ...customer, phone: null }] })]);
    const { profile, registeredAtMs } = await files.state('n@lists.test');
    expect(profile).toEqual({
      email: 'n@lists.test',
      address: { street: '1 Quay', city: 'Cork', country: 'IE' },
    });
    expect(registeredAtMs).toBe(1700000000000);
    const dates = { date_created: '2024-01-01T02:00:00', date_created_gmt: '2024-01-01T00:00:00' };
    const billing = { address_1: '2 Dock', city: 'Riga', country: 'LV', phone: '' };
    await importing(
      [JSON.stringify([{ id: 4, ...dates, email: 'o@lists.test', first_name: 'Oda', billing }])],
      '--time-zone',
      'Europe/Riga',
    );
    expect(await files.state('o@lists.test')).toMatchObject({
      profile: { name: 'Oda', address: { city: 'Riga' } },
      registeredAtMs: Date.UTC(2024, 0),
    });
  });

  it("replace HubSpot's stage and take its opt-outs", async () => {
    const contacts = (cells: string) => [
      'Record ID,First Name,Email,Create Date,Lifecycle Stage,Unsubscribed from all email',
      `51,Pia,p@lists.test,2024-01-01 10:00,${cells}`,
    ];
    await importing(list('p@lists.test', { tags: 'gold' }));
    await importing(contacts('Lead,'));
    await importing(contacts('Customer,true'));
    expect((await files.state('p@lists.test')).tags).toEqual(['gold', 'Customer']);
    expect(await hasConsent('p@lists.test')).toBe(false);
  });

  it("may have a user's own mapping", async () => {
    const path = join(await temporaryDirectory(), 'members.json');
    const events = [
      {
        type: 'consent-given',
        key: 'news',
        when: [{ column: 'News', is: ['x'] }],
        data: { purpose: { value: 'email-marketing' } },
      },
    ];
    writeFileSync(path, JSON.stringify({ customerId: 'Member', events }));
    await importing(['Member,News', 'q,x', 'r,'], '--mapping', path);
    await importing(['Member,News', 'q,', 'r,x'], '--mapping', path);
    expect([await hasConsent('q'), await hasConsent('r')]).toEqual([false, true]);
  });

  it("warn of an answer that the user's own mapping does not list", async () => {
    const path = join(await temporaryDirectory(), 'readers.json');
    const data = { purpose: { value: 'email-marketing' } };
    const events = [
      { type: 'consent-given', key: 'news', when: [{ column: 'News', is: ['Subscribed'] }], data },
      { type: 'consent-withdrawn', key: 'left', when: [{ column: 'News', is: ['left'] }], data },
    ];
    writeFileSync(path, JSON.stringify({ customerId: 'Reader', events }));
    const answers = ['subscribed', 'left', 'no', 'pending', '', 'yes', 'active'];
    const lines = ['Reader,News', ...answers.map((answer, index) => `reader-${index},${answer}`)];
    const { stdout } = await run(['import', '-', '--mapping', path, '--dry-run', '--json'], {
      stdin: lines.join('\n'),
      connect: () => connect({ address }),
    });
    expect(stdout).toMatch(
      /2 records had an answer in column \S+News\S+ that the mapping does not list.+yes/,
    );
  });

  it.each([
    ['a column of opt-outs', { is: ['no'] }, ['no', 'yes', 'false', '0'], /2 records had an answer .+false/],
    ['isNot', { isNot: ['left'] }, ['yes', 'left', 'no', 'cleaned', ''], /3 records gave a consent .+no/],
    ['isNot of opt-outs', { isNot: ['yes'] }, ['no', 'yes', 'true', ''], /1 record gave a consent .+true/],
  ])('warn of the answers that may count as their opposite, with %s', async (_, words, answers, warning) => {
    const path = join(await temporaryDirectory(), 'readers.json');
    const data = { purpose: { value: 'email-marketing' } };
    const events = [{ type: 'consent-given', key: 'news', when: [{ column: 'News', ...words }], data }];
    writeFileSync(path, JSON.stringify({ customerId: 'Reader', events }));
    const lines = ['Reader,News', ...answers.map((answer, index) => `reader-${index},${answer}`)];
    const { stdout } = await run(['import', '-', '--mapping', path, '--dry-run', '--json'], {
      stdin: lines.join('\n'),
      connect: () => connect({ address }),
    });
    expect(stdout).toMatch(warning);
  });
});
