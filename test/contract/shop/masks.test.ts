import { createHash } from 'node:crypto';
import { expect, it, onTestFinished } from 'vitest';
import { NO_RIGHTS, type Rights } from '../../../src/core/access/account.js';
import type { ProposedEvent } from '../../../src/core/customer-store.js';
import { type Aggregate, createModel, customer, z } from '../../../src/core/model/index.js';
import { parseJsonBytes } from '../../../src/lib/binary/bytes.js';
import { collect } from '../../support/collect.js';
import { anyCall } from '../../support/open-node.js';
import { peopleOf } from '../../support/people.js';
import { aGet, anEvent, aRead } from '../../support/store-requests.js';
import { openShopNode } from '../engine.js';

const schema = z.strictObject({ card: z.string(), tier: z.string() });
const member = customer.extend({
  stateVersion: 1,
  initial: { card: '', tier: '' },
  mask: ['card'],
  events: {
    'card-issued': { schema, mask: ['card'], fold: (_, { data }) => data },
    'card-printed': { schema, fold: () => ({}) },
  },
});

/** Stores the events for a linked customer, and returns what a masked account sees of them. */
async function maskedView(aggregate: Aggregate, events: ProposedEvent[]) {
  const model = createModel([aggregate]);
  const node = await openShopNode({ model });
  onTestFinished(() => node.close());
  const people = peopleOf(() => node.store);
  await people.append('ana', ...events);
  await people.append('ana-2', anEvent('tagged', { tag: 'vip' }));
  await people.link('ana', 'ana-2');
  const grant = (name: string, granted: Partial<Rights>) => {
    const rights = { ...NO_RIGHTS, ...granted };
    const token = { hash: createHash('sha256').update(name).digest('hex').slice(0, 32), validMs: 0 };
    const change = { kind: 'grant', name, rights, token, unmasks: false, commonName: '' } as const;
    return node.accounts.changeAccess(change, { ...anyCall, principal: 'root' });
  };
  await grant('root', { operate: true });
  await grant('analyst', { read: ['customer'], masked: true });
  const access = { gate: node.gate, model, readLog: undefined };
  const { calls } = node.dispatcher({ access, meters: undefined });
  const context = { ...anyCall, principal: 'analyst' };
  const lookup = await calls.get(aGet('ana'), context);
  const person = await calls.getPerson({ who: 'ana', aggregateType: 'customer' }, context);
  const batches = await collect(calls.read(aRead('ana'), context));
  return {
    states: [lookup, person].map((found) => 'state' in found && parseJsonBytes(found.state)),
    data: batches.flatMap((batch) => batch.events.map(({ data }) => parseJsonBytes(data))),
    explain: async (...path: string[]) => await calls.explain({ ...aGet('ana'), path }, context),
  };
}

it.each([
  ['built-in', customer],
  ['extended', member],
])('hides the profile and the notes of the %s customer', async (_, aggregate) => {
  const { states, data, explain } = await maskedView(aggregate, [
    anEvent('registered', { name: 'secret', email: 'secret@example.com' }),
    anEvent('traits-changed', { traits: { secret: 1 } }),
    anEvent('note-added', { text: 'secret' }),
    anEvent('loyalty-points-earned', { points: 5, reason: 'secret' }),
  ]);
  expect(states).toMatchObject([{ points: 5 }, { points: 5, tags: ['vip'] }]);
  expect(JSON.stringify(states)).not.toContain('secret');
  expect(data).toEqual([{}, {}, {}, { points: 5 }]);
  await expect(explain('profile', 'email')).rejects.toThrow('is masked');
});

it("hides an extension's masked fields, and all data of its events without a mask", async () => {
  const events = ['card-issued', 'card-printed'].map((type) =>
    anEvent(type, { card: 'secret', tier: 'gold' }),
  );
  const { states, data, explain } = await maskedView(member, events);
  expect(states).toMatchObject([{ tier: 'gold' }, { tier: 'gold', tags: ['vip'] }]);
  expect(JSON.stringify(states)).not.toContain('secret');
  expect(data).toEqual([{ tier: 'gold' }, {}]);
  await expect(explain('card')).rejects.toThrow('is masked');
});
