import { describe, expect, it, vi } from 'vitest';
import { createModel, defineAggregate, z } from '../../../src/core/model/index.js';
import { ANY } from '../../../src/features/base/reserved-streams.js';
import { identity } from '../../../src/features/identity/aggregates.js';
import { IDENTITY_LIMITS } from '../../../src/features/identity/limits.js';
import type { NodePeople } from '../../../src/features/people/node-people.js';
import { collect } from '../../support/collect.js';
import { anyCall } from '../../support/open-node.js';
import { anIdentify } from '../../support/people.js';
import { anEvent, anOrder, aRead, eventsOf } from '../../support/store-requests.js';
import { openFeatureNode } from '../feature-node.js';

const EMAIL = { kind: 'email', value: 'ana@example.com' };
const PAIR = { customerId: 'ana', otherId: 'ben', evidence: '' };
const ONLY_ANA = { customerId: 'ana', expectedCustomerIds: ['ana'], expectedIdentifiers: 0 };

const halfTo = (customerId: string) => ({
  customerId,
  isAnonymous: false,
  atMs: 1,
  actor: '',
  by: 'email',
  evidence: '',
});

async function withAnaAndBen() {
  const opened = await openFeatureNode();
  for (const id of ['ana', 'ben']) await opened.append(id, anOrder(id));
  return opened;
}

describe('a request is refused', () => {
  const cards = Array.from({ length: IDENTITY_LIMITS.identifiersPerCallMax + 1 }, (_, at) => ({
    kind: `card${at}`,
    value: 'a',
  }));
  it.each<[string, (people: NodePeople) => Promise<unknown>, string]>([
    [
      'too many identifiers',
      (people) => people.identify({ identifiers: cards }, anyCall),
      'at most 16 identifiers, not 17',
    ],
    [
      'two identifiers of one kind',
      (people) => people.identify({ identifiers: [EMAIL, { ...EMAIL, value: 'ben@example.com' }] }, anyCall),
      'two of email',
    ],
    [
      'an overlong identifier alone',
      (people) =>
        people.identify(anIdentify({ card: 'a'.repeat(IDENTITY_LIMITS.identifierLengthMax + 1) }), anyCall),
      'placeholder or malformed',
    ],
    [
      'an empty identifier to block',
      (people) => people.changeIdentifier({ action: 'block', identifier: { ...EMAIL, value: ' ' } }, anyCall),
      'the email identifier is empty',
    ],
    [
      'a customer id as an identifier',
      (people) =>
        people.person({ who: { kind: 'customer', value: 'ana' }, aggregateType: 'customer' }, anyCall),
      'not as an identifier',
    ],
    [
      'overlong evidence',
      (people) =>
        people.link({ ...PAIR, evidence: 'a'.repeat(IDENTITY_LIMITS.evidenceLengthMax + 1) }, anyCall),
      'the evidence has 501 characters',
    ],
    [
      'a first revision',
      (people) => collect(people.readPerson(aRead('ana', { fromRevision: 0 }), anyCall)),
      'no revisions',
    ],
    [
      'a last revision',
      (people) => collect(people.readPerson(aRead('ana', { toRevision: 0 }), anyCall)),
      'no revisions',
    ],
    [
      'a revision to explain',
      (people) =>
        people.explainPerson(
          { customerId: 'ana', aggregateType: 'customer', path: [], atRevision: 0 },
          anyCall,
        ),
      'no revisions',
    ],
  ])('with %s', async (_, call, message) => {
    const { people } = await withAnaAndBen();
    await expect(call(people)).rejects.toMatchObject({
      code: 'INVALID_ARGUMENT',
      message: expect.stringContaining(message),
    });
  });
});

it('a claim for a removed customer fails, and leaves the identifier free', async () => {
  const { node, people, identify } = await openFeatureNode();
  const { claims, hiddenIds } = people.services;
  await identify({ customerId: 'ana' });
  await hiddenIds.load(anyCall);
  const rule = await claims.restrictionOf(EMAIL, anyCall);
  await node.store.remove({ customerId: 'ana' }, anyCall);
  await expect(claims.take(EMAIL, rule, { customerId: 'ana' }, anyCall)).rejects.toMatchObject({
    code: 'CUSTOMER_REMOVED',
  });
  expect(await identify({ email: EMAIL.value })).toMatchObject({ status: 'created' });
});

it('a link fails if a customer is removed between its two halves', async () => {
  const { node, calls, people } = await withAnaAndBen();
  calls.append = async (request, context) => {
    const result = await node.ownCalls.append(request, context);
    if (request.customerId === 'ben' && request.events[0]!.type === 'linked')
      await node.store.remove({ customerId: 'ben' }, anyCall);
    return result;
  };
  await expect(people.link(PAIR, anyCall)).rejects.toMatchObject({ code: 'CUSTOMER_REMOVED' });
});

it('a walk over too many linked customers is refused', async () => {
  const { identities } = (await openFeatureNode()).people.services;
  const links = Array.from({ length: IDENTITY_LIMITS.walkedCustomersMax }, (_, at) => halfTo(`c${at}`));
  await expect(
    identities.walk({ ...(await identities.read('ana', anyCall)), links }, anyCall),
  ).rejects.toThrow('linked to more than 4000 customers');
});

it.each(['FOLD_FAILED', 'MODEL_OUTDATED'] as const)(
  'a customer exists although its lookup fails with %s',
  async (code) => {
    const { people, withholdContents, fail } = await withAnaAndBen();
    withholdContents();
    fail('get', code, ({ aggregateType }) => aggregateType === 'customer');
    expect(await people.identify(anIdentify({ customerId: 'ana' }), anyCall)).toMatchObject({
      status: 'found',
    });
  },
);

describe('the removal of a person', () => {
  it.each([
    ['find', 'UNAVAILABLE'],
    ['find', 'MODEL_OUTDATED'],
    ['redact', 'UNAVAILABLE'],
  ] as const)('fails if it cannot %s the mentions of its id: %s', async (name, code) => {
    const { people, fail, link, unlink } = await withAnaAndBen();
    await link('ana', 'ben');
    await unlink('ana', 'ben');
    fail(name, code);
    await expect(people.removePerson(ONLY_ANA, anyCall)).rejects.toThrow(`${name} has failed`);
  });

  it('is refused while only a shared identifier joins two accounts', async () => {
    const { node, people, removePerson } = await withAnaAndBen();
    // Concurrent links can leave these halves.
    for (const [id, otherId] of [
      ['ana', 'ben'],
      ['ben', 'ana'],
    ] as const) {
      const events = [{ type: 'linked', data: halfTo(otherId) }] as const;
      await people.services.streams.append(id, identity, { events, expected: ANY }, anyCall);
    }
    await expect(removePerson('ana')).rejects.toThrow('was not removed, because only shared identifiers');
    expect(await eventsOf(node.store, 'ben')).toHaveLength(1);
  });

  it('suppresses the address of its profile, and not that of a friend whom it has invited', async () => {
    const event = { schema: z.strictObject({ email: z.string() }), fold: () => ({}) };
    const customer = defineAggregate({
      type: 'customer',
      stateVersion: 1,
      initial: {},
      events: { registered: event, invited: event },
    });
    const { people, append, removePerson } = await openFeatureNode(createModel([customer]));
    const friend = { ...EMAIL, value: 'ben@example.com' };
    await append(
      'ana',
      anEvent('registered', { email: EMAIL.value }),
      anEvent('invited', { email: friend.value }),
    );
    await removePerson('ana');
    expect(await people.wasRemoved(EMAIL, anyCall)).toBe(true);
    expect(await people.wasRemoved(friend, anyCall)).toBe(false);
  });

  it('does not cover an identifier that is spelt like its id', async () => {
    const { people, removePerson } = await withAnaAndBen();
    await removePerson('ana');
    expect(await people.wasRemoved({ kind: 'customer', value: 'ana' }, anyCall)).toBe(true);
    expect(await people.wasRemoved({ kind: 'card', value: 'ana' }, anyCall)).toBe(false);
  });
});

describe('the review', () => {
  it('lists an identifier once that was blocked twice', async () => {
    const { change, review } = await openFeatureNode();
    for (const action of ['block', 'unblock', 'block'] as const) await change(action, { email: EMAIL.value });
    expect(await review()).toMatchObject([{ ...EMAIL, reason: 'blocked' }]);
  });

  it('does not scan a cluster without identifiers', async () => {
    const { people, calls } = await withAnaAndBen();
    const subscribe = vi.spyOn(calls, 'subscribe');
    expect(await collect(people.listRefusals({}, anyCall))).toEqual([]);
    expect(subscribe).not.toHaveBeenCalled();
  });
});

describe('a repeated call', () => {
  const DEVICE = anIdentify({ customerId: 'ana', anonymous: 'device' });
  it.each<[string, (people: NodePeople) => Promise<unknown>]>([
    ['identify', (people) => people.identify(DEVICE, anyCall)],
    ['link', (people) => people.link(PAIR, anyCall)],
  ])('of %s writes nothing', async (_, call) => {
    const { people, calls } = await withAnaAndBen();
    await call(people);
    const append = vi.spyOn(calls, 'append');
    await call(people);
    expect(append).not.toHaveBeenCalled();
  });

  it('of identify reads each stream once', async () => {
    const { people, calls, owner } = await withAnaAndBen();
    await people.identify(DEVICE, anyCall);
    const [get, readCustomer] = [vi.spyOn(calls, 'get'), vi.spyOn(owner, 'readCustomer')];
    await people.identify(DEVICE, anyCall);
    // The keys are refreshed by time.
    const types = [
      ...get.mock.calls.map(([request]) => request),
      ...readCustomer.mock.calls.flatMap(([{ streams }]) => streams),
    ]
      .map(({ aggregateType }) => aggregateType)
      .filter((type) => type !== '$digest-keys');
    // Both names are asked for their claim and their rule.
    expect(types.sort()).toEqual(['$claim', '$claim', '$identity', '$identity', '$rule', '$rule']);
  });

  it('of person reads no events', async () => {
    const { people, calls, withholdContents, link } = await withAnaAndBen();
    withholdContents();
    await link('ana', 'ben');
    const person = () => people.person({ who: 'ana', aggregateType: 'customer' }, anyCall);
    const first = await person();
    const read = vi.spyOn(calls, 'read');
    expect(await person()).toEqual(first);
    expect(read).not.toHaveBeenCalled();
  });
});

it('a customer id is blocked as it is spelt', async () => {
  const { change, identify } = await withAnaAndBen();
  await change('block', { customer: 'ana ' });
  expect(await identify({ customerId: 'ana' })).toMatchObject({ status: 'found' });
});
