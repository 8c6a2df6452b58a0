import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { RingfoldError } from '../../../src/core/errors.js';
import { run } from '../../support/command-line.js';
import { runAt, startRealNode } from '../../support/real-node.js';
import { temporaryDirectory } from '../../support/temporary-directory.js';
import { ImportedFiles } from '../imported-files.js';
import { workbook } from './workbook.js';

let node: Awaited<ReturnType<typeof startRealNode>>;
let files: ImportedFiles;
beforeAll(async () => {
  node = await startRealNode({ partitions: 1 });
  files = new ImportedFiles(node);
});
afterAll(() => files.close());

let customerCount = 0;
const newEmail = () => `nia${++customerCount}@lists.test`;
const day = (number: number) => new Date(Date.UTC(2025, 0, number)).toISOString();
const asOf = (number: number) => `--as-of=${day(number)}`;
const ALL = '--traits=*';
const PHONE = '+44 20 5550 0101';

/** A Shopify list of one customer. */
function list(email: string, { name = 'Nia', yes = '', ...others }: Record<string, string> = {}) {
  const cells = { Email: email, 'First Name': name, 'Accepts Email Marketing': yes, ...others };
  return [Object.keys(cells).join(), Object.values(cells).join()];
}

function answer(email: string, state: string, at: string) {
  return [
    JSON.stringify({ email, orders_count: 0, email_marketing_consent: { state, consent_updated_at: at } }),
  ];
}

/** Checks that a dry run foresees the import, and that a second import adds nothing. */
async function importing(lines: readonly string[], ...words: string[]) {
  const { events, repeatedEvents, reconciliation } = await files.import(lines, '--dry-run', ...words);
  const summary = await files.import(lines, ...words);
  expect(summary, summary.printed).toMatchObject({ exitCode: 0, events, repeatedEvents, reconciliation });
  const again = await files.import(lines, ...words);
  expect([again.exitCode, again.events, again.correctedEvents]).toEqual([0, 0, undefined]);
  const counts = reconciliation.remarks.map(({ code, count }: { code: string; count: number }) => [
    code,
    count,
  ]);
  return { ...summary, again, remarks: Object.fromEntries(counts) };
}

const profileOf = async (email: string) => (await files.state(email)).profile;
const traitsOf = async (email: string) => (await profileOf(email)).traits;

async function hasConsent(email: string): Promise<boolean> {
  const consent = (await files.state(email)).consents['email-marketing'];
  return consent !== undefined && consent.withdrawnAtMs === undefined;
}

async function fileOf(name: string, content: string | Uint8Array): Promise<string> {
  const path = join(await temporaryDirectory(), name);
  await writeFile(path, content);
  return path;
}

describe.each([
  ['an undated', []],
  ['a dated', [asOf(5)]],
])('%s list', (_, dated) => {
  it('stores the named columns under the given names, also after an import without them', async () => {
    const email = newEmail();
    const file = list(email, { 'Job Title': 'cook', Seats: '12', code: '007', other: 'x' });
    await importing(file, ...dated);
    expect(await importing(file, '--traits=job_title, seats,code', ...dated)).toMatchObject({
      events: 1,
      again: { repeatedEvents: 2 },
    });
    expect(await traitsOf(email)).toEqual({ job_title: 'cook', seats: 12, code: '007' });
  });

  it('names what * leaves out', async () => {
    const email = newEmail();
    const file = list(email, {
      Plan: 'pro',
      Newsletter: 'no',
      user_pass: 'x',
      'a.b': '1',
      ['__proto__']: '1',
      long: 'x'.repeat(1001),
    });
    const { remarks, printed } = await importing(file, ALL, ...dated);
    expect(await traitsOf(email)).toEqual({ Plan: 'pro' });
    expect(remarks).toMatchObject({ 'trait-not-taken': 2, 'unusable-trait': 3 });
    expect(printed).toMatch(/secrets: ..Newsletter/);
    expect((await importing(file, '--traits=*,newsletter', ...dated)).remarks['trait-is-no-consent']).toBe(1);
    expect(await traitsOf(email)).toEqual({ Plan: 'pro', newsletter: 'no' });
  });

  it('counts the traits that do not fit', async () => {
    const email = newEmail();
    const many = Object.fromEntries(Array.from({ length: 300 }, (_, at) => [`t${at}`, '1']));
    expect((await importing(list(email, many), ALL, ...dated)).remarks['surplus-trait']).toBe(200);
    expect(Object.keys((await traitsOf(email))!)).toHaveLength(100);
  });

  it('keeps the types of JSON', async () => {
    const email = newEmail();
    const record = {
      email,
      orders_count: 2,
      code: '12',
      roles: ['a', 1],
      extra: { plan: 'pro' },
      pets: [{ kind: 'cat' }],
      gone: null,
    };
    expect((await importing([JSON.stringify(record)], ALL, ...dated)).remarks['unusable-trait']).toBe(1);
    expect(await traitsOf(email)).toEqual({
      orders_count: 2,
      code: '12',
      roles: ['a', 1],
      extra_plan: 'pro',
    });
  });

  it('brings back erased data only with --on-removed restore', async () => {
    const email = newEmail();
    const file = list(email, { yes: 'yes', plan: 'pro' });
    await importing(file, ALL, ...dated);
    await files.byAddress.remove(email);
    expect(await files.import(list(email, { plan: 'max' }), ALL, ...dated)).toMatchObject({
      exitCode: 1,
      events: 0,
      removedEvents: 2,
    });
    await files.byAddress.append(email, { type: 'tagged', data: { tag: 'back' } });
    expect(await files.import(file, ALL, ...dated)).toMatchObject({ exitCode: 1, events: 0 });
    await importing(file, ALL, '--on-removed=restore', ...dated);
    expect([await profileOf(email), await hasConsent(email)]).toEqual([
      { name: 'Nia', email, traits: { plan: 'pro' } },
      true,
    ]);
  });

  it('can have only consents and traits', async () => {
    const email = newEmail();
    const given = {
      type: 'consent-given',
      key: 'yes',
      when: [{ column: 'ok', is: ['y'] }],
      data: { purpose: { value: 'email-marketing' }, source: 'form' },
    };
    const mapping = await fileOf('own.json', JSON.stringify({ customerId: 'who', events: [given] }));
    const words = [`--mapping=${mapping}`, ALL, ...dated];
    const file = ['who,ok,form,plan', `${email},y,fair,pro`];
    await importing(file, ...words);
    expect(await traitsOf(email)).toEqual({ plan: 'pro' });
    const events = [];
    for await (const event of files.byAddress.read(email)) events.push(event);
    expect(events.find(({ type }) => type === 'consent-given')).toMatchObject({
      imported: true,
      data: { source: 'fair' },
    });
    await files.byAddress.remove(email);
    expect(await files.import(file, ...words)).toMatchObject({ exitCode: 1, events: 0 });
  });

  it('may have a customer twice', async () => {
    const email = newEmail();
    await importing(
      [...list(email, { yes: 'no', plan: 'a' }), list(email, { yes: 'yes', plan: 'b' })[1]!],
      ALL,
      ...dated,
    );
    expect([await traitsOf(email), await hasConsent(email)]).toEqual([{ plan: 'b' }, false]);
  });
});

describe('--traits', () => {
  it.each([
    [list('no@lists.test'), 'plna', /no column ..plna/],
    [answer('no@lists.test', 'subscribed', day(1)), 'plna', /no column ..plna/],
    [list('no@lists.test', { 'a.b': '1' }), 'a.b', /a\.b.. cannot be the name/],
    [['{"customerId":"no@lists.test","type":"closed","data":{}}'], '*', /needs a customer list/],
  ])('refuses %j with %s', async (file, names, message) => {
    expect(await files.import(file, '--traits', names)).toMatchObject({
      exitCode: 2,
      printed: expect.stringMatching(message),
    });
    expect((await files.byAddress.get('no@lists.test')).status).toBe('not_found');
  });

  it('reads a workbook', async () => {
    const email = newEmail();
    const rows = list(email, { seats: '<c><v>7</v></c>', text: '=1+1', sum: '<c><f>1+1</f></c>' }).map(
      (line) => line.split(','),
    );
    await runAt(node, ['import', await fileOf('list.xlsx', workbook({ List: rows })), ALL]);
    expect(await traitsOf(email)).toEqual({ seats: 7, text: '=1+1' });
  });

  it('changes and deletes only what its undated list has set', async () => {
    const email = newEmail();
    await importing(list(email, { a: '1', b: '1', c: '1', d: '1' }), ALL);
    await files.byAddress.append(email, { type: 'traits-changed', data: { traits: { c: 9, d: 9 } } });
    const newer = list(email, { a: 'two', b: '', c: '2', d: '' });
    expect(await importing(newer, ALL, '--on-change=skip')).toMatchObject({ events: 0, changedEvents: 1 });
    expect((await importing(newer, ALL)).remarks).toEqual({ 'stored-value-stands': 1 });
    expect(await traitsOf(email)).toEqual({ a: 'two', c: 9, d: 9 });
    await importing(newer, ALL, '--on-change=correct');
    expect(await traitsOf(email)).toEqual({ a: 'two', c: 2, d: 9 });
  });
});

describe('--as-of', () => {
  it.each(['123', '132', '213', '231', '312', '321'])('gives one profile in the order %s', async (order) => {
    const email = newEmail();
    const outer = list(email, { yes: 'yes', Phone: '', plan: 'pro', old: '' });
    const middle = list(email, {
      name: 'Zoe',
      yes: 'no',
      Phone: PHONE,
      plan: 'trial',
      old: 'x',
      created_at: day(2),
    });
    for (const number of order)
      await files.import(number === '2' ? middle : outer, ALL, asOf(Number(number)), `--source=${number}`);
    expect([await profileOf(email), await hasConsent(email)]).toEqual([
      { name: 'Nia', email, traits: { plan: 'pro' } },
      false, // The third source has never said no, so its yes is no new decision.
    ]);
  });

  it('counts what it takes back, and what an older export cannot change', async () => {
    const email = newEmail();
    const older = list(email, { yes: 'yes', Phone: PHONE, Tags: 'gold' });
    await importing(older, asOf(1));
    expect((await importing(list(email), asOf(2))).remarks).toEqual({ 'blank-consent': 1 });
    expect((await importing(list(email, { yes: 'no', Phone: '', Tags: '' }), asOf(3))).remarks).toEqual({
      'consent-withdrawn': 1,
      'value-deleted': 1,
    });
    expect(await importing(older, asOf(1), '--on-change=correct')).toMatchObject({
      events: 0,
      skippedEvents: 3,
      remarks: { 'later-answer-stands': 1, 'later-value-stands': 1, 'older-export': 1 },
    });
  });

  it("yields to a consent's own date, which must pass the last repeat of a withdrawal", async () => {
    const email = newEmail();
    for (const number of [1, 5]) await importing(list(email, { yes: 'no' }), asOf(number));
    for (const dated of [[asOf(9)], []]) await importing(answer(email, 'subscribed', day(3)), ...dated);
    expect(await hasConsent(email)).toBe(false);
    await importing(answer(email, 'subscribed', day(7)));
    await importing(answer(email, 'not_subscribed', day(6)), asOf(9));
    expect(await hasConsent(email)).toBe(true);
  });

  it('keeps stored values with --on-change skip, but withdraws consents', async () => {
    const email = newEmail();
    await importing(list(email, { yes: 'yes', plan: 'pro' }), ALL, asOf(1));
    const newer = list(email, { name: 'Zoe', yes: 'no', plan: '', seats: '2' });
    expect(await importing(newer, ALL, asOf(2), '--on-change=skip')).toMatchObject({
      events: 2,
      changedEvents: 2,
    });
    expect([await profileOf(email), await hasConsent(email)]).toEqual([
      { name: 'Nia', email, traits: { plan: 'pro', seats: 2 } },
      false,
    ]);
  });

  it.each([
    [[asOf(1)], []],
    [[], [asOf(1)]],
  ])('adds nothing to a file imported with %j', async (first, second) => {
    const file = list(newEmail(), { yes: 'yes', plan: 'pro', Tags: 'gold', Note: 'calls' });
    await importing(file, ALL, ...first);
    expect(await importing(file, ALL, ...second)).toMatchObject({ events: 0, repeatedEvents: 5 });
  });

  it('outranks another list without a date, but not the next export of its own', async () => {
    const email = newEmail();
    const other = list(email, { name: 'Zoe', plan: 'trial' });
    await importing(list(email, { plan: 'pro' }), ALL, asOf(1));
    await importing(other, ALL, '--source=other');
    expect(await profileOf(email)).toMatchObject({ name: 'Nia', traits: { plan: 'pro' } });
    await importing(other, ALL);
    expect(await profileOf(email)).toMatchObject({ name: 'Zoe', traits: { plan: 'trial' } });
  });

  it('lets an undated no end a consent that a dated yes has only repeated', async () => {
    const email = newEmail();
    await files.import(list(email), asOf(1));
    await files.byAddress.append(email, {
      type: 'consent-given',
      data: { purpose: 'email-marketing' },
      occurredAt: day(2),
    });
    await files.import(list(email, { yes: 'yes' }), asOf(3));
    await importing(list(email, { yes: 'no' }));
    expect(await hasConsent(email)).toBe(false);
  });

  it('stores only the withdrawals of a bad row', async () => {
    const email = 'noa@@lists.test';
    const consent = (type: string, purpose: string) => ({
      type,
      key: purpose,
      data: { purpose: { value: purpose } },
    });
    const events = [
      { type: 'registered', key: 'registered', data: { email: 'Email' } },
      consent('consent-given', 'email-marketing'),
      consent('consent-withdrawn', 'sms-marketing'),
    ];
    const mapping = join(await temporaryDirectory(), 'list.json');
    await writeFile(mapping, JSON.stringify({ customerId: 'Email', events }));
    expect(await files.import(['Email,Name', `${email},Noa`], asOf(1), '--mapping', mapping)).toMatchObject({
      exitCode: 2,
      failed: 1,
      events: 1,
    });
    expect(Object.keys((await files.state(email)).consents)).toEqual(['sms-marketing']);
  });

  it('stores a row without its malformed address, and warns', async () => {
    const { remarks } = await importing(list('nia@@lists.test'), asOf(1), '--customer-id=Email');
    expect(remarks).toMatchObject({ 'identifier-junk': 1 });
    expect((await files.state('nia@@lists.test')).profile).toEqual({ name: 'Nia' });
  });

  it('has a dry run without a node', async () => {
    const connectError = new RingfoldError('UNAVAILABLE', 'nobody listens');
    const stdin = list(newEmail(), { yes: 'yes', plan: 'pro' }).join('\n');
    const { stdout } = await run(['import', '-', '--dry-run', '--json', ALL, asOf(1)], {
      stdin,
      connectError,
    });
    expect(JSON.parse(stdout)).toMatchObject({ events: 5, failed: 0 });
  });

  it('names a consumer only if it gets an event', async () => {
    await using _ = files.client.consume('plans', { eventTypes: ['traits-changed'] }, () => undefined);
    await expect.poll(() => files.client.consumers.list()).toHaveLength(1);
    const { consumers, again } = await importing(list(newEmail(), { plan: 'pro' }), ALL, asOf(1));
    expect([consumers, again.consumers ?? []]).toEqual([['plans'], []]);
  });

  it('deletes an address that is null, but not one that is missing', async () => {
    const email = newEmail();
    const cities = [];
    for (const [at, default_address] of [
      { address1: 'Gata 1', city: 'Oslo', country_code: 'NO' },
      undefined,
      null,
    ].entries()) {
      await files.import([JSON.stringify({ email, orders_count: 0, default_address })], asOf(at + 1));
      cities.push((await profileOf(email)).address?.city);
    }
    expect(cities).toEqual(['Oslo', 'Oslo', undefined]);
  });

  it('keeps a removed person out', async () => {
    const email = newEmail();
    await importing(list(email), asOf(1), '--identify');
    await files.client.persons.remove((await files.byAddress.person({ email }))!);
    expect(
      await files.import(list(email), `--as-of=${new Date().toISOString()}`, '--identify'),
    ).toMatchObject({ exitCode: 1, events: 0 });
  });
});

describe('amounts and dates as traits', () => {
  const table = (emails: readonly string[], ...cells: string[]) => [
    'Email;Total Orders;Worth;Due',
    ...cells.map((row, at) => `${emails[at]};0;${row}`),
  ];
  const traits = '--traits=worth,due';

  it("follow the formats that the column's other cells prove, and a mix is named", async () => {
    const emails = [newEmail(), newEmail(), newEmail(), newEmail()];
    const file = table(emails, '1.250;02/03/2028', '3.100,50 €;25/03/2028', 'n/a;2028-04-01', '$9;');
    const { remarks, printed } = await importing(file, traits, asOf(1));
    expect(await Promise.all(emails.map(traitsOf))).toEqual([
      { worth: 1250, due: '2028-03-02' },
      { worth: 3100.5, due: '2028-03-25' },
      { worth: 'n/a', due: '2028-04-01' },
      { worth: 9 },
    ]);
    expect(remarks).toEqual({ 'mixed-trait:worth': 1, 'trait-currencies:worth': 1 });
    expect(printed).toMatch(/worth\W+ mixes numbers \W+1.250\W+ and text \W+n\/a/);
  });

  it.each([[[]], [[asOf(1)]]])(
    'stay text if they are ambiguous, until an option mends them: %j',
    async (dated) => {
      const email = newEmail();
      const file = table([email], '1,250;05/03/2028');
      const { remarks } = await importing(file, traits, ...dated);
      expect(remarks).toMatchObject({ 'trait-kept-as-text:worth': 1, 'trait-kept-as-text:due': 1 });
      expect(await traitsOf(email)).toEqual({ worth: '1,250', due: '05/03/2028' });
      const mended = await importing(file, traits, '--decimal=point', '--dates=day-first', ...dated);
      expect([await traitsOf(email), mended.remarks]).toEqual([{ worth: 1250, due: '2028-03-05' }, {}]);
    },
  );

  it('take no three decimals for a price from another column', async () => {
    const email = newEmail();
    await importing(table([email], '$1,250;1,5'), traits);
    expect(await traitsOf(email)).toEqual({ worth: 1250, due: 1.5 });
  });

  it('follow --dates month-first with points too', async () => {
    const email = newEmail();
    await importing(table([email], '1;03.04.2028'), traits, '--dates=month-first');
    expect(await traitsOf(email)).toEqual({ worth: 1, due: '2028-03-04' });
  });

  it('are read in the strings of JSON too, where a plain number is meant as text', async () => {
    const email = newEmail();
    const record = { email, orders_count: 0, worth: '$1,250.00', due: '05/03/2028', seats: '12' };
    await importing([JSON.stringify(record)], `${traits},seats`, '--dates=month-first');
    expect(await traitsOf(email)).toEqual({ worth: 1250, due: '2028-05-03', seats: '12' });
  });
});
