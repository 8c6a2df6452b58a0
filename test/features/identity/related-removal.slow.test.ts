/** The removal of a person whose data other customers may have, on three nodes: docs/reference/people.md. */
import { afterAll, afterEach, beforeAll, expect, it } from 'vitest';
import type { MemoryNode } from '../../support/memory-cluster.js';
import { onDay, peopleOf } from '../../support/people.js';
import { order, SimulatedShop } from '../reports/simulated-shop.js';

let shop: SimulatedShop;
beforeAll(async () => {
  shop = await SimulatedShop.start({ nodes: 3, settings: { partitions: 12 } });
  await shop.send(order('first', { kind: 'email', value: 'first@example.com' }, 1));
});
afterEach(() => shop.rest());
afterAll(() => shop[Symbol.asyncDispose]());

const { person, append, link } = peopleOf(() => shop.node.store);
const register = (customerId: string, profile: object) => append(customerId, onDay(1, 'registered', profile));

async function guestWith(email: string): Promise<string> {
  await shop.send(order(email, { kind: 'email', value: email }, 1));
  return (await person({ email })).personId;
}

/** Lists the person now, and returns its removal. */
async function removalOf(customerId: string) {
  const { ids: expectedCustomerIds, customers } = await person(customerId);
  const expectedIdentifiers = customers.flatMap(({ identifiers }) => identifiers).length;
  return (alone = false, { node }: Pick<MemoryNode, 'node'> = shop) =>
    node.store.removePerson({ customerId, expectedCustomerIds, expectedIdentifiers, alone }, shop.context);
}

it('is refused by every node, until the customer with the same address is linked', async () => {
  const email = 'gus@example.com';
  await register('u-gus', { name: 'Gus', email });
  const guestId = await guestWith(email);
  const remove = await removalOf(guestId);
  for (const member of shop.cluster.running)
    await expect(remove(false, member)).rejects.toMatchObject({
      code: 'REVISION_CONFLICT',
      message: expect.stringMatching(/"u-gus".*Link.*--alone/),
      details: { reason: 'related-customers', leftOut: '["u-gus"]' },
    });
  expect((await person({ email })).ids).toEqual([guestId]);

  await link('u-gus', guestId);
  expect(await (await removalOf(guestId))()).not.toHaveProperty('leftOut');
  expect((await person('u-gus')).ids).toEqual([]);
});

it.for([
  ['email', 'family@example.com'],
  ['phone', '+4915112345678'],
] as const)('removes two people with the same %s one by one', async ([kind, value]) => {
  const [one, other] = [`ida-${kind}`, `max-${kind}`];
  for (const id of [one, other]) await register(id, { name: id, [kind]: value });
  const remove = await removalOf(one);
  await expect(remove()).rejects.toThrow(`"${other}"`);
  expect(await remove(true)).toMatchObject({ customerIds: [one], leftOut: [other] });
  expect((await person(other)).state.profile).toMatchObject({ [kind]: value });
  expect(await (await removalOf(other))()).toMatchObject({ customerIds: [other] });
});

it('is refused while a guest has an address that was appended and then changed', async () => {
  await register('ida', { email: 'ida@example.com' });
  const guestId = await guestWith('ida@example.com');
  await append('ida', onDay(2, 'email-changed', { email: 'ida.new@example.com' }));
  await expect((await removalOf('ida'))()).rejects.toMatchObject({
    details: { reason: 'related-customers', leftOut: JSON.stringify([guestId]) },
  });
});

it('does not take the placeholders of two redactions for shared data', async () => {
  for (const id of ['kim', 'lou']) await register(id, { email: 'redacted@example.invalid', phone: '000' });
  expect(await (await removalOf('kim'))()).toMatchObject({ customerIds: ['kim'] });
});

it("removes nothing while the related customer's partition is down", async () => {
  const down = shop.ordinaryPartition;
  const idIn = (prefix: string, isDown: boolean) =>
    Array.from({ length: 500 }, (_, at) => `${prefix}-${at}`).find(
      (id) => (shop.cluster.partitionOf(id) === down) === isDown,
    )!;
  const removals = [];
  // Several persons, because one with a hidden customer in that partition fails before the search.
  for (const name of ['ann', 'bea', 'cem', 'dan']) {
    const [id, relatedId] = [idIn(name, false), idIn(name, true)];
    for (const one of [id, relatedId]) await register(one, { email: `${name}@example.com` });
    removals.push({ id, remove: await removalOf(id) });
  }
  await shop.takeDown(down);
  for (const alone of [false, true]) {
    const errors = await Promise.all(removals.map(({ remove }) => remove(alone).catch((thrown) => thrown)));
    for (const error of errors) expect(error).toMatchObject({ retryable: true });
    expect(errors.map(({ message }) => message)).toContainEqual(
      expect.stringMatching(/was not removed, because the search .*partition/),
    );
  }
  await shop.rest();
  for (const { id } of removals) expect((await person(id)).ids).toEqual([id]);
});
