import { describe, expect, it } from 'vitest';
import { createModel, customer } from '../../../src/core/model/index.js';
import { activity } from '../../../src/core/shop/activity.js';
import { anyCall } from '../../support/open-node.js';
import { anAppend, anEvent, anOrder, eventsOf } from '../../support/store-requests.js';
import { openFeatureNode } from '../feature-node.js';

const email = 'ana@example.com';
const LOGIN = { customerId: 'u-5', email };
const BOTH = [email, 'u-5'];

type Shop = Awaited<ReturnType<typeof openFeatureNode>>;

describe('a customer whose id is an email address', () => {
  async function imported() {
    const shop = await openFeatureNode();
    await shop.append(email, anOrder('1001'));
    return shop;
  }

  it('is found by it in a cluster without identifiers', async () => {
    const { person, identify } = await imported();
    expect((await person({ email: ' Ana@Example.com' })).ids).toEqual([email]);
    for (const isDryRun of [true, false])
      expect(await identify({ email }, { isDryRun })).toMatchObject({ status: 'found', customerId: email });
    expect((await identify(LOGIN)).linked).toEqual([email]);
  });

  it.each<[string, (shop: Shop) => Promise<unknown>]>([
    [
      'its profile names another',
      ({ append }) => append(email, anEvent('email-changed', { email: 'b@c.de' })),
    ],
    ['it was released', ({ change }) => change('release', { email })],
    ['it is blocked', ({ change }) => change('block', { email })],
    ['its id is blocked', ({ change }) => change('block', { customer: email })],
  ])('does not hold it if %s', async (_, prepare) => {
    const shop = await imported();
    await prepare(shop);
    expect((await shop.person({ email })).ids).toEqual([]);
    await shop.identify(LOGIN);
    expect((await shop.person('u-5')).ids).toEqual(['u-5']);
  });

  it('does not hold it with nothing but activity', async () => {
    const { node, person } = await openFeatureNode(createModel([customer, activity]));
    await node.store.append(
      { ...anAppend(email, [anEvent('page', {})]), aggregateType: 'activity' },
      anyCall,
    );
    expect((await person({ email })).ids).toEqual([]);
  });
});

describe.each(['before', 'after'])('an import %s the first login', (when) => {
  async function met() {
    const shop = await openFeatureNode();
    if (when === 'after') await shop.identify(LOGIN);
    await shop.append(email, anOrder('1001'));
    if (when === 'before') await shop.identify(LOGIN);
    await shop.append('u-5', anOrder('1002'));
    return shop;
  }

  it('gives one person by each name, whose id the next login keeps', async () => {
    const { person, identify } = await met();
    const { personId } = await person('u-5');
    const expected = { personId, ids: BOTH, links: [{ by: 'email' }], state: { orders: { placed: 2 } } };
    for (const who of [{ email }, ...BOTH]) expect(await person(who)).toMatchObject(expected);
    expect((await identify(LOGIN)).linked).toEqual(when === 'after' ? [email] : []);
    expect(await person(email)).toMatchObject(expected);
  });

  it.each(BOTH)('is removed as a whole through %s', async (id) => {
    const { node, person, removePerson } = await met();
    expect((await removePerson(id)).customerIds.toSorted()).toEqual(BOTH);
    for (const one of BOTH) expect(await eventsOf(node.store, one)).toEqual([]);
    expect((await person({ email })).ids).toEqual([]);
  });

  it('stays apart after an unlink, and a removal does not pass the address on', async () => {
    const { person, identify, unlink, removePerson } = await met();
    expect(await unlink('u-5', email)).toMatchObject({ isChanged: true, remainingPath: [] });
    await identify(LOGIN);
    const { ids } = await person({ email });
    expect(ids).toHaveLength(1);
    await removePerson(ids[0]!);
    expect((await person({ email })).ids).toEqual([]);
  });

  it('refuses a second account', async () => {
    const { person, identify } = await met();
    expect((await identify({ customerId: 'u-6', email })).refusals).toMatchObject([
      { reason: 'shared-identifier' },
    ]);
    expect((await person({ email })).ids).toEqual(BOTH);
  });

  it('leaves the address to nobody after a release', async () => {
    const { person, change } = await met();
    await change('release', { email });
    expect((await person({ email })).ids).toEqual([]);
  });
});

it('presumes no link if two accounts have claimed addresses of one person', async () => {
  const { person, identify, append, link } = await openFeatureNode();
  const guests = [email, 'ben@example.com'] as const;
  for (const [at, address] of guests.entries()) {
    await identify({ customerId: `u-${at}`, email: address });
    await append(address, anOrder(address));
  }
  await link(...guests);
  expect((await person(email)).ids).toEqual(guests);
  for (const id of ['u-0', 'u-1']) expect((await person(id)).ids).toEqual([id]);
});

describe('a phone number', () => {
  const phone = '+49305550142';
  const CALLS: Record<string, string>[] = [
    { customerId: 'u-5', phone },
    LOGIN,
    { email: 'max@example.com', phone },
    { email: 'ola@example.com', phone },
  ];

  it.each(['0123', '0231', '2013', '3210'])(
    'joins no members of a family, in the order %s',
    async (order) => {
      const { person, identify } = await openFeatureNode();
      for (const at of order) await identify({ ...CALLS[Number(at)], anonymous: 'tablet' });
      const persons = await Promise.all(CALLS.slice(1).map((ids) => person({ email: ids.email! })));
      expect(new Set(persons.map(({ personId }) => personId)).size).toBe(3);
    },
  );

  it('links a guest who has nothing else to the first person with it', async () => {
    const { identify } = await openFeatureNode();
    const { customerId } = await identify({ phone });
    expect((await identify(CALLS[2]!)).linked).toEqual([customerId]);
    expect((await identify(CALLS[3]!)).refusals).toMatchObject([
      { kind: 'phone', reason: 'shared-identifier' },
    ]);
  });
});
