import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { systemClock } from '../../../src/adapters/system-clock.js';
import type { ReadCustomer } from '../../../src/core/customer-reading.js';
import { customerModel } from '../../../src/core/model/index.js';
import { UNDATED_AT_MS } from '../../../src/core/undated-time.js';
import { IDENTITY_LIMITS } from '../../../src/features/identity/limits.js';
import { NodePeople } from '../../../src/features/people/node-people.js';
import { withReservedAggregates } from '../../../src/features/reserved-aggregates.js';
import { utf8Text } from '../../../src/lib/binary/bytes.js';
import type { RingfoldNode } from '../../../src/service/node.js';
import { anyCall } from '../../support/open-node.js';
import { anIdentify, onDay, orderOnDay, peopleOf, type Who } from '../../support/people.js';
import { seededRandom } from '../../support/seeds.js';
import { anAppend, anEvent, aRemove, aSubscription, aWrite, eventsOf } from '../../support/store-requests.js';
import { openShopNode } from '../engine.js';

let node: RingfoldNode;
beforeEach(async () => {
  node = await openShopNode();
});
afterEach(() => node.close());

const { identify, link, unlink, person, append, change, review, removePerson } = peopleOf(() => node.store);
const email = 'ana@example.com';

describe('identify', () => {
  it('creates a customer with an opaque id, and finds it by any spelling', async () => {
    const { status, customerId } = await identify({ email, phone: '+49 30 555 0142' });
    expect([status, customerId]).toEqual(['created', expect.stringMatching(/^cus_[0-9a-f]{32}$/)]);
    expect(await identify({ email: ' ANA@example.com' })).toMatchObject({ status: 'found', customerId });
    expect((await person({ phone: '0049 (0)30 555-0142' })).customers).toMatchObject([
      { customerId, kind: 'guest', identifiers: [{ value: email }, { value: '+49305550142' }] },
    ]);
  });

  it('joins a visitor, a guest and an account', async () => {
    const visitor = await identify({ anonymous: 'device' });
    const guest = await identify({ email });
    const { customerId, linked } = await identify({ customerId: 'u1', email, anonymous: 'device' });
    expect([customerId, linked]).toEqual(['u1', [guest.customerId, visitor.customerId]]);
    const { ids, links } = await person({ anonymous: 'device' });
    expect(ids).toEqual([visitor.customerId, guest.customerId, 'u1']);
    expect(links.map(({ by, actor }) => `${by} ${actor}`).sort()).toEqual(['anonymous test', 'email test']);
  });

  it("takes a visitor's customer id for its device", async () => {
    const visitor = await identify({ anonymous: 'device' });
    const { customerId, linked } = await identify({ customerId: visitor.customerId, email });
    expect(linked).toEqual([visitor.customerId]);
    expect((await person({ email })).personId).toBe(customerId);
  });

  it('gives an identifier to one of the callers that claim it at once', async () => {
    const results = await Promise.all(Array.from({ length: 20 }, () => identify({ email })));
    expect(new Set(results.map(({ customerId }) => customerId)).size).toBe(1);
    expect(results.filter(({ status }) => status === 'created')).toHaveLength(1);
  });

  it('stores nothing in a dry run', async () => {
    const dry = { isDryRun: true };
    expect(await identify({ email }, dry)).toMatchObject({
      status: 'created',
      customerId: '',
      hasIdentities: false,
    });
    await identify({ customerId: 'u1' });
    expect(await identify({ customerId: 'u1', email }, dry)).toMatchObject({
      status: 'found',
      hasIdentities: true,
    });
    expect((await person({ email })).personId).toBe('');
  });

  it.each([
    {},
    { userId: 'u1' },
    { customerid: 'u1' },
    { emial: email },
    { anonymous_id: 'device' },
    { customer: 'u1' },
    { customerId: 'null' },
    { customerId: '$ringfold/digest-keys' },
  ])('refuses %j', async (ids) => {
    await expect(identify(ids as Record<string, string>)).rejects.toMatchObject({ code: 'INVALID_ARGUMENT' });
  });
});

describe('the guards', () => {
  it('ignore junk, and list it once', async () => {
    for (const customerId of ['u1', 'u1', 'u2'])
      await identify({ customerId, anonymous: 'Undefined', phone: '0000000' });
    expect((await person('u1')).ids).toEqual(['u1']);
    expect((await review()).filter(({ customerId }) => customerId === 'u1')).toMatchObject([
      { kind: 'phone', reason: 'junk' },
      { kind: 'anonymous', value: 'Undefined', reason: 'junk' },
    ]);
  });

  it('fall back to the device for a junk customer id', async () => {
    const { customerId } = await identify({ anonymous: 'device' });
    expect(await identify({ customerId: 'undefined', anonymous: 'device' })).toMatchObject({
      customerId,
      refusals: [{ kind: 'customer', reason: 'junk' }],
    });
  });

  it('keep two people on one device apart, also when they log in at once', async () => {
    const results = await Promise.all(
      ['u1', 'u2', 'u3'].map((customerId) => identify({ customerId, anonymous: 'tablet' })),
    );
    const [first, ...others] = results.sort((one, other) => other.linked.length - one.linked.length);
    expect(others.map(({ refusals }) => refusals[0]?.reason)).toEqual(['shared-device', 'shared-device']);
    expect((await person({ anonymous: 'tablet' })).ids).toEqual([first!.linked[0], first!.customerId]);
    expect((await review()).map(({ holderId }) => holderId)).toEqual([first!.customerId, first!.customerId]);
  });

  it("keep two accounts with a family's address apart, until somebody links them", async () => {
    await identify({ customerId: 'u1', email });
    const refusal = { kind: 'email', value: email, reason: 'shared-identifier' };
    expect(await identify({ customerId: 'u2', email })).toMatchObject({ linked: [], refusals: [refusal] });
    expect(await review()).toEqual([{ ...refusal, customerId: 'u2', holderId: 'u1' }]);
    await link('u1', 'u2');
    expect(await review()).toEqual([]);
  });

  it('keep accounts apart that reach one guest at once, by different identifiers', async () => {
    const phone = '+49305550142';
    await link((await identify({ email })).customerId, (await identify({ phone })).customerId);
    await Promise.all([identify({ customerId: 'u1', email }), identify({ customerId: 'u2', phone })]);
    const { ids, conflicts } = await person({ email });
    expect([ids.filter((id) => id.startsWith('u')).length, conflicts]).toEqual([1, []]);
  });

  it('keep two accounts of another system apart, but not accounts of two systems', async () => {
    const { customerId } = await identify({ shop: '1', email });
    expect((await identify({ shop: '2', email })).linked).toEqual([]);
    expect((await identify({ crm: '2', email })).linked).toEqual([customerId]);
  });

  it('let an account join a guest whose id is its address', async () => {
    await identify({ customerId: email, email }, { isGuest: true });
    expect((await identify({ customerId: 'u1', email })).linked).toEqual([email]);
  });

  it('do not let a page view turn an imported guest into an account', async () => {
    await append(email, orderOnDay(1, 'A', 100));
    await identify({ customerId: email }, { isPassive: true });
    expect((await person(email)).customers).toMatchObject([{ kind: 'guest' }]);
  });

  it('do not link again what was unlinked', async () => {
    const guest = (await identify({ email })).customerId;
    await identify({ customerId: 'u1', email });
    await unlink('u1', guest);
    expect(await identify({ customerId: 'u1', email })).toMatchObject({
      linked: [],
      refusals: [{ reason: 'unlinked' }],
    });
    expect((await link('u1', guest)).isChanged).toBe(true);
  });

  it('do not bring an unlinked device back through another customer', async () => {
    const { customerId: guest, linked } = await identify({ email, anonymous: 'device' });
    await unlink(guest, linked[0]!);
    await identify({ customerId: 'u1', anonymous: 'device' });
    expect((await identify({ customerId: 'u1', email })).refusals).toMatchObject([{ reason: 'unlinked' }]);
  });

  it('free and ignore a blocked identifier', async () => {
    await identify({ customerId: 'u1', email });
    expect(await change('block', { email })).toEqual({ releasedFrom: 'u1' });
    expect((await identify({ customerId: 'u2', email })).refusals).toMatchObject([{ reason: 'blocked' }]);
    expect((await review()).map(({ customerId }) => customerId).sort()).toEqual(['', 'u2']);
    await change('unblock', { email });
    await identify({ customerId: 'u2', email });
    expect([(await person({ email })).ids, await review()]).toEqual([['u2'], []]);
  });

  it("bound a person's known customers", async () => {
    const ids = Array.from({ length: IDENTITY_LIMITS.knownCustomersMax + 1 }, (_, at) => `u${at}`);
    await Promise.all(ids.map((customerId) => identify({ customerId })));
    for (const id of ids.slice(1, -1)) await link('u0', id);
    await expect(link('u1', ids.at(-1)!)).rejects.toMatchObject({
      details: { reason: 'too-many-customers' },
    });
    expect((await identify({ customerId: 'u1', anonymous: 'device' })).linked).toHaveLength(1);
  });

  it("bound a customer's identifiers", async () => {
    for (let at = 0; at < IDENTITY_LIMITS.identifiersMax; at++)
      await identify({ customerId: 'u1', email: `${at}${email}` });
    expect((await identify({ customerId: 'u1', email })).refusals).toMatchObject([
      { reason: 'too-many-identifiers' },
    ]);
  });
});

it('erases a released identifier from its customer', async () => {
  await identify({ customerId: 'u1', email });
  await change('release', { email });
  const events = await eventsOf(node.store, 'u1', { aggregateType: '$identity' });
  expect(events.map(({ data }) => utf8Text(data)).join()).not.toContain(email);
  expect((await identify({ customerId: 'u1', email })).refusals).toEqual([]);
  expect((await person({ email })).customers).toMatchObject([{ identifiers: [{ value: email }] }]);
});

describe('a plain removal', () => {
  it('frees identifiers and links, and suppresses nothing', async () => {
    await append('u1', orderOnDay(1, 'A', 100));
    const [device] = (await identify({ customerId: 'u1', email, anonymous: 'device' })).linked;
    expect((await node.store.remove(aRemove('u1'), anyCall)).removedStreams).toBe(1);
    expect([(await person('u1')).ids, (await person(device!)).ids]).toEqual([[], [device]]);
    const old = { occurredAtMs: UNDATED_AT_MS };
    expect(await identify({ customerId: 'u2', email, anonymous: 'device' }, old)).toMatchObject({
      linked: [device],
      refusals: [],
    });
    expect((await person({ email })).personId).toBe('u2');
  });
});

describe('the removal of a person', () => {
  const later = () => ({ occurredAtMs: Date.now() + 60_000 });
  const statusOf = async (...call: Parameters<typeof identify>) => (await identify(...call)).status;
  beforeEach(async () => {
    await append('u1', onDay(1, 'registered', { email: 'earlier@example.com' }));
    await append((await identify({ email })).customerId, orderOnDay(2, 'A', 100));
    await identify({ customerId: 'u1', email, anonymous: 'device' });
  });

  it('removes all its customers and identifiers', async () => {
    const { ids } = await person('u1');
    const { customerIds, otherIds } = await removePerson('u1');
    // The others are the claims of two identifiers, and the record of the removal.
    expect([customerIds.toSorted(), otherIds.length]).toEqual([ids, 3]);
    for (const who of [...ids, { email }, { anonymous: 'device' }] as Who[])
      expect((await person(who)).ids).toEqual([]);
  });

  it('stops if the person has changed', async () => {
    const request = {
      customerId: 'u1',
      expectedCustomerIds: (await person('u1')).ids,
      expectedIdentifiers: 2,
    };
    await identify({ customerId: 'u1', phone: '+49305550142' });
    await expect(node.store.removePerson(request, anyCall)).rejects.toMatchObject({
      code: 'REVISION_CONFLICT',
    });
    expect(await statusOf({ customerId: 'u1' }, { isPassive: true })).toBe('found');
  });

  it('keeps older and undated data out under every id, also after the person has returned', async () => {
    await removePerson('u1');
    const all: Record<string, string>[] = [
      { customerId: 'u1' },
      { email },
      { email: 'earlier@example.com' },
      { anonymous: 'device' },
      { shop: '7', email },
    ];
    const old = () => Promise.all(all.map((ids) => statusOf(ids, { occurredAtMs: UNDATED_AT_MS })));
    expect(await old()).toEqual(all.map(() => 'suppressed'));
    await identify({ customerId: 'u1', email, anonymous: 'device' }, later());
    expect(await old()).toEqual(all.map(() => 'suppressed'));
  });

  it('lets only an order or a registration begin anew', async () => {
    await removePerson('u1');
    const visit = () => statusOf({ customerId: 'u1', anonymous: 'device' }, { ...later(), isPassive: true });
    expect(await visit()).toBe('suppressed');
    expect(await identify({ customerId: 'u1' }, later())).toMatchObject({
      status: 'created',
      removedAtMs: expect.any(Number),
    });
    expect(await visit()).toBe('found');
    expect(await person('u1')).toMatchObject({ state: undefined, customers: [{}, { kind: 'anonymous' }] });
  });

  it('is not undone by a call that it overtakes', async () => {
    let removal: Promise<unknown> | undefined;
    const readCustomer: ReadCustomer = async (wanted, context) => {
      // The call has read the rules, and found no suppression.
      if (wanted.customerId === 'u1') removal ??= removePerson('u1');
      await removal;
      return await node.readCustomer(wanted, context);
    };
    const environment = {
      calls: node.ownCalls,
      readCustomer,
      model: withReservedAggregates(customerModel),
      clock: systemClock,
      random: seededRandom,
    };
    const old = anIdentify({ customerId: 'u1', email, anonymous: 'device' }, { occurredAtMs: 5000 });
    expect((await new NodePeople(environment).identify(old, anyCall)).status).toBe('suppressed');
    for (const who of ['u1', { email }, { anonymous: 'device' }] as Who[])
      expect((await person(who)).ids).toEqual([]);
  });

  it("keeps its device out of a stranger's page views", async () => {
    await removePerson('u1');
    expect(
      (await identify({ customerId: 'u2', anonymous: 'device' }, { ...later(), isPassive: true })).linked,
    ).toEqual([]);
  });

  it('does not touch a relative with the same address', async () => {
    await identify({ customerId: 'u2', email });
    await removePerson('u1');
    expect(await statusOf({ customerId: 'u2', email }, { occurredAtMs: 5000, isPassive: true })).toBe(
      'found',
    );
    expect((await person({ email })).ids).toEqual([]);
  });
});

describe('reserved streams', () => {
  beforeEach(async () => {
    await identify({ customerId: 'u1', email, anonymous: 'device' });
    await append('u1', orderOnDay(1, 'A', 100));
  });

  it('are in no list and no feed', async () => {
    const request = { index: undefined, keys: {}, limit: 1, pageToken: '', isDescending: false };
    const listed: string[] = [];
    do {
      const page = await node.store.find(request, anyCall);
      listed.push(...page.customers.map(({ customerId }) => customerId));
      request.pageToken = page.nextPageToken;
    } while (request.pageToken !== '');
    expect(listed).toEqual(['u1']);
    const fed: string[] = [];
    for await (const { events, caughtUp } of node.store.subscribe(aSubscription(), anyCall)) {
      fed.push(...events.map(({ event }) => event.type));
      if (caughtUp) break;
    }
    expect(fed).toEqual(['order-placed']);
  });

  it('refuse the writes of callers', async () => {
    const forged = anAppend('u1', [anEvent('link-dropped', { customerId: 'u2' })], {
      aggregateType: '$identity',
    });
    for (const write of [
      () => node.store.append(forged, anyCall),
      () => node.store.write(aWrite('u1', [], { streams: [forged] }), anyCall),
      () => node.store.remove(aRemove('u1', { aggregateType: '$identity' }), anyCall),
      () => node.store.remove(aRemove('$ringfold/digest-keys'), anyCall),
    ])
      await expect((async () => write())()).rejects.toMatchObject({ code: 'INVALID_ARGUMENT' });
  });
});
