import { expect, it } from 'vitest';
import { RingfoldError } from '../../../src/core/errors.js';
import { ANY } from '../../../src/features/base/reserved-streams.js';
import { identity } from '../../../src/features/identity/aggregates.js';
import { NodePeople } from '../../../src/features/people/node-people.js';
import { anyCall } from '../../support/open-node.js';
import { anOrder } from '../../support/store-requests.js';
import { openFeatureNode } from '../feature-node.js';

const ANA = { who: 'ana', aggregateType: 'customer' };
const email = 'ben@example.com';

/** Ana is linked to Ben, and Ben to Cy. The reader has answered for Ana once. */
async function openChain() {
  const shop = await openFeatureNode();
  for (const id of ['ana', 'ben', 'cy', 'dee']) await shop.append(id, anOrder(id));
  await shop.link('ana', 'ben', 'a letter');
  await shop.link('ben', 'cy');
  await shop.identify({ customerId: 'ben', email });
  const ask = () => shop.reader.person(ANA, anyCall);
  return { ...shop, ask, before: await ask() };
}

type Chain = Awaited<ReturnType<typeof openChain>>;

async function addHalf({ people }: Chain, ownId: string, customerId: string) {
  const data = { customerId, isAnonymous: false, atMs: 1, actor: '', by: '', evidence: '' };
  const change = { events: [{ type: 'linked', data }], expected: ANY } as const;
  await people.services.streams.append(ownId, identity, change, anyCall);
}

it('an unchanged person takes one round of heads', async () => {
  const { node, owner, ask, before } = await openChain();
  const rounds: string[][] = [[]];
  owner.readCustomer = async (wanted, context) => {
    rounds.at(-1)!.push(wanted.customerId);
    const reading = await node.readCustomer(wanted, context);
    expect(reading.contents).toEqual([]);
    if (rounds.at(-1)!.length > 0) rounds.push([]);
    return reading;
  };
  expect(await ask()).toEqual(before);
  expect(rounds.map((ids) => ids.sort())).toEqual([['ana', 'ben', email, 'cy'], []]);
});

it.each<[string, (chain: Chain) => Promise<unknown>]>([
  ['an event', ({ append }) => append('cy', anOrder('2'))],
  ['a link', ({ link }) => link('cy', 'dee')],
  ['an unlink', ({ unlink }) => unlink('ben', 'cy')],
  ['an identifier', ({ identify }) => identify({ customerId: 'cy', email: 'cy@example.com' })],
  ['a presumed link', ({ append }) => append(email, anOrder('2'))],
  ['a redaction', ({ people }) => people.services.streams.redact('ana', identity, 1, 'evidence', anyCall)],
  ['the removal of a customer', async ({ node }) => node.store.remove({ customerId: 'cy' }, anyCall)],
  ['the removal of the person', ({ removePerson }) => removePerson('ana')],
  [
    'the second half of a link',
    async (chain) => {
      await addHalf(chain, 'cy', 'dee');
      await chain.ask();
      await addHalf(chain, 'dee', 'cy');
    },
  ],
])('after %s, a node answers as one without a cache', async (_, change) => {
  const chain = await openChain();
  await change(chain);
  const uncached = new NodePeople(chain.environment);
  const expected = await uncached.person(ANA, anyCall);
  expect(expected).not.toEqual(chain.before);
  expect([await chain.ask(), await chain.ask()]).toEqual([expected, expected]);
});

it('a customer that cannot be checked fails the call, unless it is a former member', async () => {
  const { ask, node, owner, unlink } = await openChain();
  owner.readCustomer = (wanted, context) =>
    wanted.customerId === 'cy'
      ? Promise.reject(new RingfoldError('UNAVAILABLE', 'the partition has no owner'))
      : node.readCustomer(wanted, context);
  await expect(ask()).rejects.toMatchObject({ code: 'UNAVAILABLE' });
  await unlink('ben', 'cy');
  expect((await ask()).customers).toHaveLength(2);
});

it("a former member's silent owner does not delay the call", async () => {
  const { ask, node, owner, unlink } = await openChain();
  owner.readCustomer = (wanted, context) =>
    wanted.customerId === 'cy' ? new Promise(() => {}) : node.readCustomer(wanted, context);
  await unlink('ben', 'cy');
  expect((await ask()).customers).toHaveLength(2);
});
