import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { RingfoldError } from '../../../src/core/errors.js';
import { defineAggregate, z } from '../../../src/core/model/index.js';
import type { CustomerState } from '../../../src/core/shop/customer-state.js';
import { run } from '../../support/command-line.js';
import { startRealNode } from '../../support/real-node.js';
import { temporaryDirectory } from '../../support/temporary-directory.js';
import { ImportedFiles } from '../imported-files.js';
import { storeUnder, storeUnmarked } from './earlier-version.js';

const OPAQUE = /^cus_[0-9a-f]{32}$/;
const [OLD, NEW, PHONE] = ['ria@example.com', 'r.sato@example.org', '+81355500123'];

const customers = (...rows: string[]) => [
  'Customer ID,First Name,Last Name,Email,Phone,Total Orders,Multipass Identifier',
  ...rows,
];
const orders = (...rows: string[]) => [
  'Name,Email,Billing Name,Phone,Created at,Financial Status,Currency,Total,Lineitem quantity',
  ...rows,
];
const order = (number: number, email: string, { name = 'Ria Sato', phone = '', year = 2024 } = {}) =>
  `#${number},${email},${name},${phone},${year}-01-0${number % 9 || 9} 09:30:12 +0000,paid,EUR,10.00,1`;
const stripeCustomers = (...ids: string[]) => [
  'id,Description,Email,Name,Created (UTC),Card ID,Total Spend,Payment Count',
  ...ids.map((id) => `${id},,${OLD},Ria Sato,2024-01-01 09:00,,10.00,1`),
];
const charges = (email: string, number: number, year = 2024) => [
  'id,Created date (UTC),Amount,Amount Refunded,Currency,Captured,Description,Status,Customer ID,Customer Email',
  `ch_3Q000000000${number},${year}-01-0${number} 09:30:15,10.00,0.00,eur,true,Order #${number},Paid,,${email}`,
];

let files: ImportedFiles;
beforeEach(async () => {
  files = new ImportedFiles(await startRealNode({ partitions: 2 }));
});
afterEach(() => files.close());

async function storedEvents(): Promise<number> {
  let count = 0;
  for await (const { events } of files.client.histories()) count += events.length;
  return count;
}

/** Imports each file after a dry run that must agree and store nothing, and then again, which must store nothing. */
async function importAll(all: readonly string[][], ...words: string[]): Promise<string> {
  let printed = '';
  for (const lines of all) {
    const before = await storedEvents();
    const { events } = await files.import(lines, '--dry-run', ...words);
    expect(await storedEvents()).toBe(before);
    const summary = await files.import(lines, ...words);
    expect(summary, summary.printed).toMatchObject({ exitCode: 0, events });
    const after = await storedEvents();
    expect(await files.import(lines, ...words)).toMatchObject({ exitCode: 0, events: 0 });
    expect(await storedEvents()).toBe(after);
    printed += summary.printed;
  }
  return printed;
}

const identifyAll = (...all: string[][]) => importAll(all);

/** Stores the files' events as an earlier release did: under addresses and numbers, and without identifiers. */
async function storeAll(...all: string[][]): Promise<void> {
  for (const lines of all) await storeUnmarked(files.client, lines.join('\n'));
}

async function person(who: Parameters<typeof files.client.person>[0]) {
  const found = await files.client.person<CustomerState>(who);
  if (found === undefined) throw new Error(`there is no person ${JSON.stringify(who)}`);
  const { id, state } = found;
  const ids = found.customers.map(({ customerId }) => customerId).sort();
  return { id, ids, placed: state?.orders.placed, state: state! };
}

async function expectOneCustomer(who: Parameters<typeof person>[0], placed: number): Promise<void> {
  const found = await person(who);
  expect(found).toMatchObject({ id: expect.stringMatching(OPAQUE), placed });
  expect(await files.customerIds()).toEqual([found.id]);
  expect(await files.state(found.id)).toEqual(found.state);
}

describe('with a ready mapping, one person is one customer with an opaque id', () => {
  const list = customers(`71,Ria,Sato,,${PHONE},1`);
  const byPhone = orders(order(1, '', { phone: '+81 3 5550 0123' }));

  it.each([
    ['list', [list, byPhone]],
    ['order', [byPhone, list]],
  ])('if she has only a phone number, and the %s comes first', async (_, all) => {
    await identifyAll(...all);
    await expectOneCustomer({ phone: PHONE }, 1);
    await expectOneCustomer({ shopify: '71' }, 1);
  });

  it('if a later export has her old order under a new email address', async () => {
    await identifyAll(orders(order(1, OLD)), orders(order(2, NEW), order(1, NEW)), orders(order(1, OLD)));
    await expectOneCustomer({ email: OLD }, 2);
    await expectOneCustomer({ email: NEW }, 2);
  });

  it('if a later list has her number with a new email address', async () => {
    await identifyAll(customers(`71,Ria,Sato,${OLD},,0`), customers(`71,Ria,Sato,${NEW},,0`));
    await identifyAll(orders(order(1, OLD)));
    await expectOneCustomer({ email: NEW }, 1);
  });

  it('if one file has her order under both addresses', async () => {
    await identifyAll(orders(order(1, OLD), order(2, OLD), order(1, NEW)));
    await expectOneCustomer({ email: NEW }, 2);
  });

  it('if Shopify and Stripe report her and her payment', async () => {
    const list = customers(`71,Ria,Sato,${OLD},${PHONE},1`);
    await identifyAll(orders(order(1, OLD)), list, stripeCustomers('cus_A1', 'cus_A2'), charges(OLD, 1));
    await expectOneCustomer({ shopify: '71' }, 1);
    const { state } = await person({ phone: PHONE });
    expect(state).toMatchObject({ profile: { phone: PHONE }, spend: { EUR: { paidMinor: 1000 } } });
  });

  it('if events as JSON name her by her address', async () => {
    const line = (type: string, data: object) => JSON.stringify({ customerId: OLD, type, data });
    await identifyAll(orders(order(1, OLD)));
    await importAll([[line('tagged', { tag: 'vip' })]], '--identify');
    await expectOneCustomer({ email: OLD }, 1);
    expect((await person({ email: OLD })).state.tags).toEqual(['vip']);
  });

  it('if an import was interrupted after it had identified her', async () => {
    await files.client.identify({ shopify: '71', email: OLD });
    await identifyAll(orders(order(1, OLD)), customers(`71,Ria,Sato,${OLD},,1`));
    await expectOneCustomer({ email: OLD }, 1);
  });

  it('if an import of her order by phone was interrupted at that point', async () => {
    await files.client.identify({ phone: PHONE });
    await identifyAll(byPhone, list);
    await expectOneCustomer({ shopify: '71' }, 1);
  });

  it('if her records are thousands of rows apart', async () => {
    const others = Array.from({ length: 2100 }, (_, at) =>
      order(100 + at, `p${at % 50}@example.com`, { name: '' }).replace('paid', 'pending'),
    );
    const first = order(1, '', { phone: PHONE });
    const lines = orders(first, ...others, order(2, '', { phone: '03 5550 0123' }));
    expect(await files.import(lines)).toMatchObject({ exitCode: 0 });
    expect((await person({ phone: PHONE })).placed).toBe(2);
    expect(await files.customerIds()).toHaveLength(51);
  });
});

describe('an import into the customers of an earlier release', () => {
  it('adopts them, so an old file adds nothing', async () => {
    const all = [customers(`71,Ria,Sato,${OLD},,1`, `72,Ken,Ono,,${PHONE},0`), orders(order(1, OLD))];
    await storeAll(...all);
    for (const lines of all) expect(await files.import(lines)).toMatchObject({ exitCode: 0, events: 0 });
    expect(await files.customerIds()).toEqual(['72', OLD]);
    expect((await person({ shopify: '71' })).ids).toEqual([OLD]);
    // Both are guests, whom an account can still join.
    expect((await files.client.identify({ customerId: 'u-1', email: OLD })).linked).toEqual([OLD]);
    expect((await files.client.identify({ customerId: 'u-2', phone: PHONE })).linked).toEqual(['72']);
  });

  it("adopts a program's account by its email address", async () => {
    await files.client.append('u-1', { type: 'registered', data: { name: 'Ria Sato', email: OLD } });
    await identifyAll(orders(order(1, OLD)));
    expect(await person({ email: OLD })).toMatchObject({ ids: ['u-1'], placed: 1 });
  });

  it('keeps the old address of a customer who is adopted under a new one', async () => {
    await storeAll(orders(order(1, OLD)));
    await identifyAll(orders(order(1, NEW)));
    for (const email of [OLD, NEW]) expect(await person({ email })).toMatchObject({ ids: [OLD], placed: 1 });
  });

  it.each([
    ['an order', orders(order(1, OLD)), orders(order(2, NEW), order(1, NEW))],
    ['a customer number', customers(`71,Ria,Sato,${OLD},,1`), customers(`71,Ria,Sato,${NEW},,1`)],
  ])('links two that %s proves to be one person', async (proof, before, after) => {
    await storeAll(before, orders(order(2, NEW)));
    expect(await identifyAll(after)).toContain('1 link made');
    expect(await person(OLD)).toMatchObject({ ids: [NEW, OLD], placed: proof === 'an order' ? 2 : 1 });
    expect((await files.state(NEW)).orders.placed).toBe(1);
  });

  it('does not link them again after an unlink, and says so', async () => {
    await storeAll(orders(order(1, OLD), order(2, NEW)));
    await identifyAll(orders(order(1, NEW)));
    await files.client.unlink(OLD, NEW);
    expect((await files.import(orders(order(1, NEW)))).printed).toContain('identifier-unlinked');
    expect((await person(OLD)).ids).toEqual([OLD]);
  });

  it('stops at an order of two customers with different names, until they are linked', async () => {
    await storeAll(orders(order(1, OLD), order(2, NEW, { name: 'Ken Ono' })));
    const moved = orders(order(1, NEW, { name: 'Ken Ono' }));
    const { exitCode, printed } = await files.import(moved);
    expect([exitCode, printed]).toEqual([4, expect.stringContaining('ringfold link')]);
    await files.client.link(OLD, NEW);
    await identifyAll(moved);
    expect((await person(NEW)).placed).toBe(2);
  });
});

describe('an import keeps apart', () => {
  it('two accounts of a shop with one email address, and reports it', async () => {
    const printed = await identifyAll(customers(`71,Ria,Sato,${OLD},,0`, `72,Ken,Sato,${OLD},,0`));
    expect(printed).toContain('identifier-shared-identifier');
    expect((await person({ email: OLD })).ids).toEqual((await person({ shopify: '71' })).ids);
    expect((await person({ shopify: '72' })).ids).toHaveLength(1);
    expect(await files.customerIds()).toHaveLength(2);
  });

  it('a couple with one phone number', async () => {
    await identifyAll(
      orders(order(1, OLD, { phone: PHONE }), order(2, NEW, { phone: PHONE, name: 'Ken Sato' })),
    );
    for (const email of [OLD, NEW]) expect((await person({ email })).placed).toBe(1);
  });

  it('people with a placeholder for an address, and refuses an event as JSON that has nothing else', async () => {
    const junk = 'noemail@example.com';
    const list = customers(`71,Ria,Sato,${junk},,0`, `72,Ken,Ono,${junk},,0`);
    expect(await identifyAll(list)).toContain('identifier-junk');
    const tags = [junk, OLD].map((customerId) =>
      JSON.stringify({ customerId, type: 'tagged', data: { tag: 'vip' } }),
    );
    const { exitCode, printed } = await files.import(tags, '--identify');
    expect([exitCode, printed]).toEqual([2, expect.stringContaining('is a placeholder')]);
    expect(await files.customerIds()).toEqual([expect.stringMatching(OPAQUE), expect.stringMatching(OPAQUE)]);
    expect(await files.client.person({ email: OLD })).toBeUndefined();
  });
});

describe('a removed person', () => {
  const history = [customers(`71,Ria,Sato,${OLD},,1`), orders(order(1, OLD))];
  // The removal happens now, so a later order must lie in the future.
  const later = order(2, OLD, { year: 2099 });

  beforeEach(async () => {
    for (const lines of history) await files.import(lines);
    await files.client.persons.remove((await files.client.person((await files.customerIds())[0]!))!);
  });

  it('stays out, also from another source and with --on-removed restore', async () => {
    const before = await storedEvents();
    for (const lines of [...history, stripeCustomers('cus_A1'), charges(OLD, 1)]) {
      const { exitCode, events, removedEvents, printed } = await files.import(lines);
      expect([exitCode, events, removedEvents > 0], printed).toEqual([1, 0, true]);
      expect(printed).toContain('1 record of removed persons dropped');
    }
    const exitCodeWith = async (choice: string) =>
      (await files.import(history[1]!, '--on-removed', choice)).exitCode;
    expect([await exitCodeWith('restore'), await exitCodeWith('skip')]).toEqual([1, 0]);
    expect(await storedEvents()).toBe(before);
  });

  it('begins anew with a later payment, which may overtake its order', async () => {
    expect(await files.import(charges(OLD, 3, 2099))).toMatchObject({ exitCode: 0 });
    expect(await files.import(history[1]!)).toMatchObject({ exitCode: 1, events: 0 });
    expect((await person({ email: OLD })).placed).toBe(0);
  });

  it('begins anew with a later order, whose payment is then imported', async () => {
    const lines = orders(later, order(1, OLD), order(3, NEW, { name: 'Ken Ono' }));
    const foreseen = await files.import(lines, '--dry-run', '--on-removed', 'skip');
    const { events, removedEvents } = foreseen;
    expect(await files.import(lines, '--on-removed', 'skip')).toMatchObject({
      events,
      removedEvents,
    });
    expect((await person({ email: OLD })).placed).toBe(1);
    expect(await files.import(charges(OLD, 2, 2099))).toMatchObject({ exitCode: 0 });
    expect(await files.import(history[0]!)).toMatchObject({ exitCode: 1, events: 0 });
  });
});

it('does not bring back a customer with an address as its id that plain `remove` has deleted', async () => {
  await storeAll(orders(order(1, OLD)));
  await files.client.remove(OLD);
  expect(await files.import(orders(order(1, OLD)))).toMatchObject({ exitCode: 1, events: 0 });
  expect(await files.client.person({ email: OLD })).toBeUndefined();
  await files.import(orders(order(1, OLD)), '--on-removed', 'restore');
  await expectOneCustomer({ email: OLD }, 1);
});

it.for([{ words: [] }, { words: ['--identify'] }])(
  'an address does not become an id from --customer-id, with the options $words',
  async ({ words }) => {
    await importAll([orders(order(1, OLD))], '--customer-id', 'Email', ...words);
    await expectOneCustomer({ email: OLD }, 1);
  },
);

describe('with a mapping of your own', () => {
  const total = { amountMinor: 1000, currency: 'EUR' };
  const purpose = { purpose: { value: 'letter' } };
  const REGISTERED = {
    type: 'registered',
    key: 'registered',
    time: 'at',
    data: { name: 'name', email: 'email' },
  };
  const CONSENT = { type: 'consent-given', key: 'consent', time: 'at', data: purpose };
  const SALE = {
    type: 'order-placed',
    key: 'order-{name}',
    time: 'at',
    data: { orderId: 'name', itemCount: { value: 1 }, total: { value: total } },
  };
  const users = (...rows: string[]) => ['id,name,email,at', ...rows.map((row) => `${row},2024-01-01`)];

  async function mapping(...events: object[]): Promise<string[]> {
    const path = join(await temporaryDirectory(), 'users.json');
    await writeFile(path, JSON.stringify({ customerId: 'id', events }));
    return ['--mapping', path];
  }

  it('a user gets the order that names her address', async () => {
    await importAll([users(`u-1,Ria Sato,${OLD}`)], ...(await mapping(REGISTERED)));
    await files.client.report({
      source: 'shop',
      asOf: new Date(),
      email: OLD,
      order: { id: 'A-1', currency: 'EUR', totalMinor: 1000 },
    });
    expect(await person({ email: OLD })).toMatchObject({ ids: ['u-1'], placed: 1 });
  });

  it("a user's opt-out reaches the guest with her address", async () => {
    await importAll([users(`${OLD},Ria Sato,${OLD}`)], ...(await mapping(REGISTERED, CONSENT)));
    const optOut = { type: 'consent-withdrawn', key: 'opt-out', data: purpose };
    await files.import(users(`u-1,Ria Sato,${OLD}`), ...(await mapping(REGISTERED, optOut)));
    const { ids, state } = await person({ email: OLD });
    expect(ids).toEqual([expect.stringMatching(OPAQUE), 'u-1']);
    expect(state.consents).toMatchObject({ letter: { withdrawnAtMs: expect.any(Number) } });
  });

  it('a user of a replaced `customer` keeps her id, and is found by her address', async () => {
    const registered = {
      schema: z.object({ name: z.string(), email: z.string() }),
      fold: (count: number) => count + 1,
    };
    const replaced = defineAggregate({
      type: 'customer',
      stateVersion: 1,
      initial: 0,
      events: { registered },
    });
    await files.close();
    files = new ImportedFiles(await startRealNode({ partitions: 1, aggregates: [replaced] }));
    await importAll([users(`u-1,Ria Sato,${OLD}`)], ...(await mapping(REGISTERED)));
    expect(await files.state('u-1')).toBe(1);
    expect(await files.client.person({ email: OLD })).toMatchObject({ id: 'u-1' });
  });

  it.each([false, true])('users with one address keep their ids (it is an older id: %s)', async (isId) => {
    if (isId) await files.client.append(OLD, { type: 'registered', data: { name: 'Ria Sato', email: OLD } });
    const list = users(`u-1,Ria Sato,${OLD}`, `u-2,Ken Sato,${OLD}`);
    expect(await importAll([list], ...(await mapping(REGISTERED)))).toContain('identifier-shared-identifier');
    expect((await files.state('u-1')).profile.name).toBe('Ria Sato');
    expect(await person('u-2')).toMatchObject({ ids: ['u-2'], state: { profile: { name: 'Ken Sato' } } });
  });

  it.each([
    ['sales', [SALE]],
    ['consents', [{ ...CONSENT, key: 'consent-{name}' }]],
  ])('the %s of an earlier release are not stored again', async (_, events) => {
    const words = await mapping(...events);
    const ids = ['u-1', OLD, 'none@example.com'];
    const rows = ids.map((id, at) => `${id},A-${at},`);
    for (const [at, id] of ids.entries())
      await storeUnder(files.client, id, users(rows[at]!).join('\n'), ...words);
    expect(await files.import(users(...rows), ...words)).toMatchObject({ exitCode: 0, events: 0 });
    expect(await files.customerIds()).toEqual(ids.toSorted());
  });

  it("an earlier release's undated row gives no consent to the address's next owner", async () => {
    const list = users(`${OLD},Ria Sato,${OLD}`);
    const words = await mapping({ ...REGISTERED, time: undefined }, { ...CONSENT, time: undefined });
    await storeUnder(files.client, OLD, list.join('\n'), ...words);
    await files.client.report({ source: 'crm', customerId: OLD, profile: { email: NEW } });
    await files.client.report({ source: 'crm', customerId: 'u-2', profile: { email: OLD } });
    expect(await files.import(list, ...words)).toMatchObject({ exitCode: 0, events: 0 });
    const { ids, state } = await person({ email: OLD });
    expect([ids, state.consents]).toEqual([['u-2'], {}]);
  });

  it('a user stays with the customer to whom an earlier release has given her row', async () => {
    const [list, words] = [users(`u-1,Ria Sato,${OLD}`), await mapping(REGISTERED, CONSENT)];
    await storeUnder(files.client, OLD, list.join('\n'), ...words);
    expect(await files.import(list, ...words)).toMatchObject({ exitCode: 0, events: 0 });
    expect(await files.customerIds()).toEqual([OLD]);
  });
});

it('a dry run without a node keeps apart whom the import keeps apart', async () => {
  const junk = 'noemail@example.com';
  const list = customers(
    `71,Ria,Sato,${OLD},,0`,
    `72,Ken,Ono,${OLD},,0`,
    `,Al,Roy,${junk},,0`,
    `,Bo,Lee,${junk},,0`,
  );
  const connectError = new RingfoldError('UNAVAILABLE', 'nobody listens');
  const { stdout } = await run(['import', '-', '--dry-run'], { stdin: `${list.join('\n')}\n`, connectError });
  expect(stdout).toContain('events of 4 customers');
  await importAll([list]);
  expect(await files.customerIds()).toHaveLength(4);
});
