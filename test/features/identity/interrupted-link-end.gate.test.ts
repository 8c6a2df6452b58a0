import { expect, it } from 'vitest';
import { RingfoldError } from '../../../src/core/errors.js';
import { builtInModel } from '../../../src/core/shop/built-in-model.js';
import type { NodePeople } from '../../../src/features/people/node-people.js';
import { anyCall } from '../../support/open-node.js';
import { anIdentify } from '../../support/people.js';
import { anAppend, anEvent } from '../../support/store-requests.js';
import { openFeatureNode } from '../feature-node.js';

interface Payer {
  readonly customerId: string;
  readonly stripe: string;
  readonly email: string;
  /** The id of a user who has the payer's address, if the case has one. */
  readonly userId: string;
}

const withAddress = (people: NodePeople, { stripe, email }: Payer) =>
  people.identify(anIdentify({ stripe, email }), anyCall);
const asUser = (people: NodePeople, { userId, stripe, email }: Payer) =>
  people.identify(anIdentify({ stripe, email }, { customerId: userId }), anyCall);
const byLink = (people: NodePeople, { userId, customerId }: Payer) =>
  people.link({ customerId, otherId: userId, evidence: '' }, anyCall);

it.for([
  ['a new address', false, withAddress],
  ["a user's address", true, withAddress],
  ['a new user', false, asUser],
  ['a known user', true, asUser],
  ['a link to a user', true, byLink],
] as const)(
  'a crash while %s ends a provisional link leaves no contact in the profile',
  async ([, hasUser, end]) => {
    const { node, calls, people, identify, person } = await openFeatureNode(builtInModel);
    const { ownAddresses } = node.features.people.services;
    let writesLeft = 0;
    for (const name of ['append', 'write', 'redact'] as const) {
      const call = calls[name] as (...all: unknown[]) => unknown;
      const crash = () => Promise.reject(new RingfoldError('UNAVAILABLE', 'crashed'));
      Object.assign(calls, { [name]: (...all: unknown[]) => (writesLeft-- > 0 ? call(...all) : crash()) });
    }

    for (let writes = 0, isDone = false; !isDone; writes++) {
      const [contact, email] = [`books${writes}@example.com`, `bea${writes}@example.com`];
      const [stripe, userId] = [`cus_Bea${writes}`, `user-${writes}`];
      const { customerId } = await identify({ stripe }, { contact });
      expect(await ownAddresses.complete(customerId, contact, anyCall, { firstWrite: {} })).toBe(true);
      if (hasUser) await identify({ email }, { customerId: userId });
      const payer = { customerId, stripe, email, userId };
      const isApart = async () => !(await person({ email: contact })).ids.includes(customerId);
      const address = async () => (await ownAddresses.inProfile(customerId, anyCall))!.address;

      writesLeft = writes;
      await end(people, payer).catch((thrown) => expect(thrown.message).toBe('crashed'));
      isDone = writesLeft >= 0;
      if (await isApart()) expect(await address(), `after ${writes} writes`).toBe(email);
      await end(node.features.people, payer);
      expect([await isApart(), await address()]).toEqual([true, email]);
    }
  },
);

it("a link by phone that is refused puts no stranger's address into the profile", async () => {
  const { node, identify } = await openFeatureNode(builtInModel);
  const { ownAddresses } = node.features.people.services;
  const [stripe, phone, contact] = ['cus_Ann', '+4915112345678', 'ann@example.com'];
  const { customerId } = await identify({ stripe }, { contact });
  await ownAddresses.complete(customerId, contact, anyCall, { firstWrite: {} });
  await identify({ stripe, phone });
  await node.store.append(anAppend('bob', [anEvent('registered', { email: 'bob@example.com' })]), anyCall);
  expect(await identify({ phone }, { customerId: 'bob' })).toMatchObject({ linked: [] });
  expect(await ownAddresses.inProfile(customerId, anyCall)).toMatchObject({ address: contact });
});
