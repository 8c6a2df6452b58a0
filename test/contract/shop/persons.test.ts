import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { z } from 'zod';
import { defineAggregate } from '../../../src/core/model/index.js';
import { builtInModel } from '../../../src/core/shop/built-in-model.js';
import { utf8Text } from '../../../src/lib/binary/bytes.js';
import type { RingfoldNode } from '../../../src/service/node.js';
import { anyCall } from '../../support/open-node.js';
import { onDay, orderOnDay, peopleOf } from '../../support/people.js';
import { anAppend, anEvent, aRead, aRemove, stateOf } from '../../support/store-requests.js';
import { openShopNode } from '../engine.js';

const journal = <const Type extends string>(type: Type, merge?: true) =>
  defineAggregate({
    type,
    stateVersion: 1,
    initial: [] as string[],
    merge,
    events: { '*': { schema: z.unknown(), fold: (types, event) => [...types, event.type] } },
  });
const model = builtInModel.withAggregates([journal('journal', true), journal('cart')]);

let node: RingfoldNode;
beforeEach(async () => {
  node = await openShopNode({ model });
  await append(
    'b',
    onDay(1, 'registered', { name: 'Ana', email: 'old@example.com' }),
    orderOnDay(2, 'B-1', 1000),
  );
  await append('a', onDay(3, 'registered', { email: 'new@example.com' }), orderOnDay(4, 'A-1', 200));
});
afterEach(() => node.close());

const { identify, link, unlink, person, append } = peopleOf(() => node.store);
const euros = (amountMinor: number) => ({ amountMinor, currency: 'EUR' });
const paid = (day: number, amountMinor: number, orderId?: string) =>
  onDay(day, 'payment-received', { amount: euros(amountMinor), orderId });
const linkedState = async () => {
  await link('a', 'b');
  return (await person('a')).state;
};
const note = (aggregateType: string, customerId: string, ...events: [number, string][]) =>
  node.store.append(
    anAppend(
      customerId,
      events.map(([day, type]) => onDay(day, type, {})),
      { aggregateType },
    ),
    anyCall,
  );

describe('a link', () => {
  it("gives one state under the oldest customer's id, and records its grounds", async () => {
    expect(await link('a', 'b', 'ticket 7')).toMatchObject({
      isChanged: true,
      personId: 'b',
      sharedOrders: [],
    });
    expect(await person('a')).toMatchObject({
      personId: 'b',
      state: { profile: { name: 'Ana', email: 'new@example.com' }, spend: { EUR: { placedMinor: 1200 } } },
      links: [{ customerId: 'b', otherId: 'a', actor: 'test', by: '', evidence: 'ticket 7' }],
    });
    expect((await stateOf(node.store, 'a')).state.orders.placed).toBe(1);
    expect((await link('b', 'a')).isChanged).toBe(false);
  });

  it('is undone exactly, also after more events', async () => {
    await link('a', 'b');
    await append('a', orderOnDay(5, 'A-2', 30));
    expect((await person('b')).state.orders.placed).toBe(3);
    expect(await unlink('b', 'a')).toMatchObject({ isChanged: true, remainingPath: [] });
    for (const id of ['a', 'b'])
      expect((await person(id)).state).toEqual((await stateOf(node.store, id)).state);
  });

  it('names the links that still join two unlinked customers', async () => {
    await append('c', orderOnDay(5, 'C-1', 1));
    for (const [one, other] of ['ab', 'bc', 'ca']) await link(one!, other!);
    expect((await unlink('a', 'b')).remainingPath).toEqual(['a', 'c', 'b']);
  });

  it('is refused for one customer, for nobody, for a removed one, and for two devices', async () => {
    await node.store.remove(aRemove('b'), anyCall);
    const devices = await Promise.all(
      ['x', 'y'].map(async (anonymous) => (await identify({ anonymous })).customerId),
    );
    await expect(link('a', 'a')).rejects.toThrow('named twice');
    await expect(link('a', 'nobody')).rejects.toThrow('there is no customer "nobody"');
    await expect(unlink('a', 'nobody')).rejects.toThrow('there is no customer "nobody"');
    await expect(link('a', 'b')).rejects.toMatchObject({ code: 'CUSTOMER_REMOVED' });
    await expect(link(devices[0]!, devices[1]!)).rejects.toThrow('both customers are anonymous');
  });

  it('is made once when both directions are asked for at once', async () => {
    await Promise.all([link('a', 'b'), link('b', 'a')]);
    expect((await person('a')).links).toHaveLength(1);
    await unlink('a', 'b');
    expect((await person('b')).ids).toEqual(['b']);
  });
});

describe("a person's state", () => {
  it('follows appends and removals after it was cached', async () => {
    await identify({ customerId: 'c' });
    await link('a', 'c');
    expect((await linkedState()).orders.placed).toBe(2);
    await append('c', orderOnDay(5, 'C-1', 1));
    expect((await person('a')).state.orders.placed).toBe(3);
    await node.store.remove(aRemove('a', { aggregateType: 'customer' }), anyCall);
    expect((await person('a')).state.orders.placed).toBe(2);
  });

  it('counts copies of an order, its payment and its refund once', async () => {
    const refund = onDay(6, 'payment-refunded', { amount: euros(50), orderId: '#1001' });
    await append('a', orderOnDay(5, '#1001', 700), paid(5, 700, '#1001'), refund);
    await append('b', orderOnDay(5, '1001', 700), paid(5, 300, '1001'), paid(6, 400, '1001'), refund);
    expect((await link('a', 'b')).sharedOrders).toEqual(['#1001']);
    expect((await person('a')).state).toMatchObject({
      orders: { placed: 3 },
      spend: { EUR: { placedMinor: 1900, paidMinor: 700, refundedMinor: 50 } },
    });
  });

  it("counts two shops' orders with one number, and equal payments at different times", async () => {
    await append('a', orderOnDay(10, '1001', 700), paid(10, 5), paid(11, 5));
    await append('b', orderOnDay(90, '1001', 30), paid(10, 5), paid(12, 5));
    expect((await linkedState()).spend.EUR).toMatchObject({ placedMinor: 1930, paidMinor: 15 });
  });

  it("keeps a withdrawal against another customer's undated import", async () => {
    await append('b', onDay(5, 'consent-withdrawn', { purpose: 'mail' }));
    await node.store.append(
      anAppend('a', [anEvent('consent-given', { purpose: 'mail' })], { isImported: true }),
      anyCall,
    );
    expect((await linkedState()).consents.mail).toHaveProperty('withdrawnAtMs');
    await append('a', anEvent('consent-given', { purpose: 'mail' }));
    expect((await person('a')).state.consents.mail).not.toHaveProperty('withdrawnAtMs');
  });

  it('keeps a later withdrawal although an event from the future holds the other stream back', async () => {
    await append(
      'a',
      onDay(47_000, 'tagged', { tag: 'future' }),
      anEvent('consent-given', { purpose: 'mail' }),
    );
    await append('b', {
      ...anEvent('consent-withdrawn', { purpose: 'mail' }),
      occurredAtMs: Date.now() + 1000,
    });
    expect((await linkedState()).consents.mail).toHaveProperty('withdrawnAtMs');
  });

  it('is closed only if all known customers are, and ignores merged-into among them', async () => {
    await append('a', onDay(5, 'merged-into', { customerId: 'b' }), onDay(5, 'closed', {}));
    expect(await linkedState()).toMatchObject({ closed: null, mergedInto: null });
    await append('b', onDay(6, 'closed', {}));
    expect((await person('a')).state.closed).toEqual({ atMs: 6 * 86_400_000 });
  });

  it("merges by time, keeps each stream's order, and breaks ties by customer id", async () => {
    await note('journal', 'b', [1, 'b1'], [3, 'b3'], [2, 'b2']);
    await note('journal', 'a', [3, 'a3'], [4, 'a4']);
    await link('a', 'b');
    expect((await person('b', 'journal')).state).toEqual(['b1', 'a3', 'b3', 'b2', 'a4']);
  });

  it('is one for each customer if the aggregate is not merged', async () => {
    await note('cart', 'a', [1, 'shoes']);
    await link('a', 'b');
    const { state, customers } = await person('b', 'cart');
    expect([state, customers.map((customer) => utf8Text(customer.state))]).toEqual([
      undefined,
      ['', '["shoes"]'],
    ]);
    const explained = node.store.explainPerson({ customerId: 'a', aggregateType: 'cart', path: [] }, anyCall);
    await expect(explained).rejects.toThrow('a state for each customer');
  });

  it('is explained by the events of all customers', async () => {
    await link('a', 'b');
    const request = { customerId: 'a', aggregateType: 'customer', path: ['spend', 'EUR', 'placedMinor'] };
    const { value, events } = await node.store.explainPerson(request, anyCall);
    expect([utf8Text(value), events.map(({ customerId, revision }) => customerId + revision)]).toEqual([
      '1200',
      ['b1', 'a1'],
    ]);
  });
});

it("reads a person's events in order of occurrence", async () => {
  await link('a', 'b');
  const read: string[] = [];
  for await (const { events } of node.store.readPerson(
    aRead('a', { direction: 'backwards', limit: 3 }),
    anyCall,
  ))
    read.push(...events.map(({ customerId, revision }) => customerId + revision));
  expect(read).toEqual(['a1', 'a0', 'b1']);
});
