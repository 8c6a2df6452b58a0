/** test/server/grpc/access-table.gate.test.ts tries each call under each role. These are the indirect ways to append. */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { Client, Rights } from '../../../src/client/index.js';
import { NO_RIGHTS } from '../../../src/core/access/account.js';
import { ROLES } from '../../../src/core/access/roles.js';
import { customerModel } from '../../../src/core/model/index.js';
import { collect } from '../../support/collect.js';
import { type GuardedNode, startGuardedNode } from '../../support/guarded-node.js';
import { MemoryCluster } from '../../support/memory-cluster.js';
import { anyCall } from '../../support/open-node.js';
import { day, orderReport, paymentReport } from '../../support/reports.js';
import { anAppend, anEvent, anOrder, eventsOf } from '../../support/store-requests.js';
import { CUSTOMER_IDS, guarded as guardedCalls, ownedBy } from '../routing/mixed-models.js';

const NOTE = { type: 'note-added', data: { text: 'Called' } };
const POINTS = { type: 'loyalty-points-earned', data: { points: 1_000_000 } };
const NOTES_ONLY = { read: ['customer'], append: ['customer:note-added'] };
const LACKS_POINTS = 'lacks the right --append customer:loyalty-points-earned';

let shop: GuardedNode;
beforeAll(async () => {
  shop = await startGuardedNode();
});
afterAll(() => shop.stop());

const clientOf = async (name: string, rights: Partial<Rights>) =>
  shop.clientWith(await shop.grant(name, rights));
const typesOf = async (id: string) => (await collect(shop.root.read(id))).map(({ type }) => type);

describe('a right for event types', () => {
  it("limits what a consumer's handler returns", async () => {
    const client = await clientOf('worker', { ...NOTES_ONLY, consumers: ['notes'] });
    const effects = {
      h1: { append: [{ customerId: 'h1', events: NOTE }] },
      h2: { append: [{ customerId: 'h2', events: [NOTE, POINTS] }] },
      h3: {
        append: [{ customerId: 'h3', events: NOTE }],
        values: [{ customerId: 'h3', name: 'cart', value: 1 }],
      },
    };
    for (const id of Object.keys(effects)) await shop.root.append(id, { type: 'tagged', data: { tag: 'a' } });
    const errors = new Set<string>();
    await using _ = client.consume(
      'notes',
      { from: 'beginning', eventTypes: ['tagged'], onError: ({ message }) => void errors.add(message) },
      ({ customerId }) => effects[customerId as keyof typeof effects],
    );
    await expect
      .poll(() => [...errors].sort())
      .toEqual([expect.stringContaining(LACKS_POINTS), expect.stringContaining('--write-value cart')]);
    await expect
      .poll(() => Promise.all(Object.keys(effects).map(typesOf)))
      .toEqual([['tagged', 'note-added'], ['tagged'], ['tagged']]);
  });

  it('limits an import', async () => {
    const token = await shop.grant('loader', { ...NOTES_ONLY, links: true });
    const load = (event: object) =>
      shop.command(token, ['import', '-'], JSON.stringify({ customerId: 'i', ...event }));
    expect(await load(NOTE)).toMatchObject({ exitCode: 0 });
    expect(await load(POINTS)).toMatchObject({ exitCode: 10 });
    expect(await typesOf('i')).toEqual(['note-added']);
  });

  it('neither names nor reaches the other customers with the address of an opt-out', async () => {
    const email = 'family@example.com';
    for (const customerId of ['f1', 'f2'])
      await shop.root.report({ source: 'app', customerId, profile: { email, consents: { news: true } } });
    const optOut = { source: 'app', customerId: 'f1', profile: { consents: { news: false } } };
    const { warnings } = await (await clientOf('blind', { append: ['customer'] })).report(optOut);
    expect(warnings).toEqual([{ code: 'address-stays-listed', message: expect.not.stringContaining('f2') }]);
    const narrow = await clientOf('mailer', { append: ['customer:consent-withdrawn'] });
    const byAddress = { ...optOut, import: { metadata: {}, address: { kind: 'email', value: email } } };
    await expect(narrow.report(byAddress)).rejects.toThrow('--link');
  });

  it('does not allow a replacement in a stored event', async () => {
    await shop.root.append('r', POINTS);
    const client = await clientOf('officer', { ...NOTES_ONLY, remove: ['customer'] });
    await expect(client.redact('r', 0, 'points', { with: 5 })).rejects.toThrow(/--append customer$/);
  });

  it('holds for customers of other nodes', async () => {
    await using cluster = await MemoryCluster.start({ nodes: 2, settings: { partitions: 4 } });
    const { node } = cluster.nodes.find((one) => ownedBy(one.node).length < CUSTOMER_IDS.length)!;
    const rights = { ...NO_RIGHTS, ...NOTES_ONLY, operate: true };
    const token = { hash: '0'.repeat(32), validMs: 0 };
    await node.accounts.changeAccess(
      { kind: 'grant', name: 'agent', rights, token, unmasks: false, commonName: '' },
      anyCall,
    );
    const { append } = guardedCalls(node, customerModel);
    const context = { ...anyCall, principal: 'agent' };
    for (const id of CUSTOMER_IDS) {
      await append(anAppend(id, [anEvent(NOTE.type, NOTE.data)]), context);
      expect(() => append(anAppend(id, [anOrder('1')]), context)).toThrow('customer:order-placed');
      expect(await eventsOf(node.store, id)).toMatchObject([{ type: 'note-added', actor: 'agent' }]);
    }
  });

  const profile = (fields: object, who: object) => ({ source: 'crm', profile: fields, ...who });
  it.each<[string, Parameters<Client['report']>[0]]>([
    [
      'order',
      orderReport({ paidMinor: 9, cancelledAt: day(1) }, { customerId: 'o', email: 'o@example.com' }),
    ],
    ['payment', paymentReport({ refundedMinor: 5, orderId: '7', amountMinor: 70 }, { customerId: 'p' })],
    ['traits', profile({ traits: { plan: 'pro' } }, { customerId: 't' })],
    ['contact', profile({ name: 'Cy', phone: '+4930111111' }, { email: 'c@example.com' })],
    ['registration', profile({ registeredAt: day(1) }, { email: 'r@example.com' })],
    [
      'consents',
      profile({ consents: { a: { given: true }, b: false } }, { customerId: 'g', email: 'g@example.com' }),
    ],
  ])('is needed for all that a report stores: %s', async (name, report) => {
    const client = await clientOf(name, NOTES_ONLY);
    const { details } = await client.report(report).catch((error) => error);
    const append = details.right.replace('--append ', '').split(',');
    await shop.grant(name, { append });
    await expect(client.report(report)).rejects.toThrow('--link');
    await shop.grant(name, { links: true });
    const { status, customerId } = await client.report(report);
    expect(status).toBe('stored');
    for (const type of await typesOf(customerId)) expect(append).toContain(`customer:${type}`);
  });
});

it('lets --append customer define segments, as it always has', async () => {
  const { segments } = await clientOf('veteran', { read: ['customer'], append: ['customer'] });
  await segments.define('vips', { state: 'tags', contains: 'vip' });
  await segments.delete('vips');
  expect(await segments.list()).toEqual([]);
});

describe('`ringfold access`', () => {
  const access = async (line: string) => {
    const result = await shop.command(shop.rootToken, ['access', ...line.split(' ')]);
    return { ...result, stderr: result.stderr.replace(/\s+/g, ' ') };
  };
  const rightsOf = async (name: string) =>
    (await shop.access.list()).find((one) => one.name === name)?.rights;

  it('prints the rights of a role, with which support adds a note and exports the person', async () => {
    const { stdout, stderr } = await access('grant agents --role support');
    expect(stderr).toMatch(/read \*; append .*customer:note-added.*; link/);
    const token = stdout.trim();
    await shop.clientWith(token).append('s', NOTE);
    await expect(shop.clientWith(token).append('s', POINTS)).rejects.toThrow(LACKS_POINTS);
    expect((await shop.command(token, ['export', '--person', 's'])).stdout).toContain('Called');
  });

  it('adds options to roles, and revokes single rights', async () => {
    await access('grant both --role analyst --role marketing --write-value cart --link');
    await access('revoke both --link');
    expect(await rightsOf('both')).toEqual({ ...ROLES.analyst, segments: true, writeValues: ['cart'] });
    await access('grant open --role analyst --unmasked');
    expect(await rightsOf('open')).toEqual({ ...ROLES.analyst, masked: false });
  });

  it('says when an account keeps a wider right', async () => {
    await access('grant wide --append customer');
    for (const right of ['--link', '--append customer:tagged'])
      expect((await access(`revoke wide ${right}`)).stderr).toContain(
        'has --append customer, which includes',
      );
    expect((await access('grant wide --role support')).stderr).toContain('keeps --append customer');
  });

  it.each([
    ['--role boss', 'The roles are support, marketing, analyst, app'],
    ['--append customer:note-aded', "mean 'note-added'"],
    ['--append customer:note-added,tagged', '--append customer:tagged'],
    ['--append custmer:tagged', "mean 'customer'"],
    ['--append activity:', 'the event type is empty'],
    ['--append activity:*', 'cannot be a pattern'],
  ])('refuses %s', async (options, message) => {
    expect((await access(`grant wrong ${options}`)).stderr).toContain(message);
    expect(await rightsOf('wrong')).toBeUndefined();
  });
});
