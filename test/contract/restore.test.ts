import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import type { CustomerHistory, RecordedEvent } from '../../src/core/customer-store.js';
import { customerHash } from '../../src/core/hash.js';
import { customerModel, defineAggregate, z } from '../../src/core/model/index.js';
import { hexText, NO_BYTES } from '../../src/lib/binary/bytes.js';
import type { RingfoldNode } from '../../src/service/node.js';
import { aRemoval, aStoredEvent, aHistory as historyOf } from '../support/histories.js';
import { anyCall } from '../support/open-node.js';
import {
  anAppend,
  anOrder,
  appendIdOf,
  aSubscription,
  eventsOf,
  orderIdsOf,
  stateOf,
} from '../support/store-requests.js';
import { openNode } from './engine.js';

let node: RingfoldNode;
beforeEach(async () => {
  node = await openNode();
});
afterEach(() => node.close());

const CUSTOMER = 'ada';

const anEvent = (revision: number, appendId: number, more: Partial<RecordedEvent> = {}) =>
  aStoredEvent(CUSTOMER, revision, appendId, more);

const aHistory = (events: RecordedEvent[], more: Partial<CustomerHistory> = {}) =>
  historyOf(CUSTOMER, { events, ...more });

const restore = (history: CustomerHistory) => node.store.restore(history, anyCall);

describe('a restored history', () => {
  it('may begin later than at revision 0: what came before was removed where it comes from', async () => {
    expect(await restore(aHistory([anEvent(5, 1), anEvent(6, 1), anEvent(7, 2)]))).toMatchObject({
      events: 3,
      repeatedEvents: 0,
      movedEvents: 0,
    });
    const events = await eventsOf(node.store, CUSTOMER);
    expect(
      events.map(({ revision, recordedAtMs, occurredAtMs }) => [revision, recordedAtMs, occurredAtMs]),
    ).toEqual([
      [5, 5001, 4000],
      [6, 5001, 4000],
      [7, 5002, 4000],
    ]);
    expect((await stateOf(node.store, CUSTOMER)).state.orders.placed).toBe(3);
  });

  it('comes after events that have its revisions, and says so', async () => {
    await node.store.append(anAppend(CUSTOMER, [anOrder('own')]), anyCall);
    expect(await restore(aHistory([anEvent(0, 1), anEvent(1, 2)]))).toMatchObject({
      events: 2,
      movedEvents: 2,
    });
    expect(orderIdsOf(await eventsOf(node.store, CUSTOMER))).toEqual(['own', '0', '1']);
    expect(await restore(aHistory([anEvent(0, 1), anEvent(1, 2)]))).toMatchObject({
      events: 0,
      repeatedEvents: 2,
    });
  });

  it('brings nobody back who was removed here, and says so', async () => {
    const history = aHistory([anEvent(0, 1)]);
    await restore(history);
    await node.store.remove({ customerId: CUSTOMER }, anyCall);
    expect(await restore(history)).toMatchObject({ events: 0, repeatedEvents: 0, removedEvents: 1 });
    expect((await stateOf(node.store, CUSTOMER)).result).toMatchObject({ status: 'removed', revision: 0 });
  });

  it('of which an append was changed is refused', async () => {
    await restore(aHistory([anEvent(0, 1)]));
    await expect(restore(aHistory([anEvent(0, 1), anEvent(1, 1)]))).rejects.toMatchObject({
      code: 'APPEND_ID_REUSED',
      details: { firstRevision: 0 },
    });
  });

  it('tells subscribers of each removal that it brings, though the ids are not known', async () => {
    const told: string[] = [];
    const request = aSubscription({ start: { kind: 'now' }, removals: true });
    const steps = node.store.subscribe(request, anyCall)[Symbol.asyncIterator]();
    await steps.next();
    const hashes = [1, 2];
    for (const customerHash of hashes) {
      const named = { customerId: '', customerHash, customerDigest: Buffer.alloc(16, customerHash) };
      const removal = { ...named, aggregateType: 'customer', lastRevision: 9, lastRecordedAtMs: 1 };
      expect(await restore(aHistory([], { ...named, removals: [removal] }))).toMatchObject({ removals: 1 });
    }
    while (told.length < hashes.length) {
      const { value } = await steps.next();
      for (const { removal } of value.removals ?? []) told.push(hexText(removal.customerDigest));
    }
    await steps.return?.();
    expect(told).toEqual(['01'.repeat(16), '02'.repeat(16)]);
  });

  it('removes nobody who lives here, known by a digest only or not', async () => {
    await node.store.append(anAppend(CUSTOMER, [anOrder('own')]), anyCall);
    const histories: CustomerHistory[] = [];
    const removal = { aggregateType: 'customer', lastRevision: 9, lastRecordedAtMs: 1 };
    const named = { customerId: '', customerHash: customerHash('', CUSTOMER) };
    for await (const { customers } of node.store.export({ customerId: CUSTOMER, after: NO_BYTES }, anyCall))
      histories.push(...customers);
    const { customerDigest } = histories[0]!;
    const removed = aHistory([], {
      ...named,
      customerDigest,
      removals: [{ ...named, customerDigest, ...removal }],
    });
    expect(await restore(removed)).toMatchObject({ removals: 0 });
    expect(orderIdsOf(await eventsOf(node.store, CUSTOMER))).toEqual(['own']);
  });

  it('may have more appends than the mailbox has room for', async () => {
    await node.close();
    node = await openNode({ settings: { mailboxRequestsMax: 10 } });
    const events = Array.from({ length: 35 }, (_, at) => anEvent(at, at + 1));
    expect(await restore(aHistory(events))).toMatchObject({ events: 35, movedEvents: 0, repeatedEvents: 0 });
  });

  it('in parts is stored in its order, whichever part comes first', async () => {
    const later = aHistory([anEvent(1, 2)], { afterAppendId: appendIdOf(1) });
    await expect(restore(later)).rejects.toMatchObject({ code: 'UNAVAILABLE' });
    await restore(aHistory([anEvent(0, 1)]));
    expect(await restore(later)).toMatchObject({ events: 1, movedEvents: 0 });
    expect(orderIdsOf(await eventsOf(node.store, CUSTOMER))).toEqual(['0', '1']);
  });

  it('keeps what older versions took, and nobody can append any more', async () => {
    const metadata = Buffer.from('{"till":36028797018963969,"note":"cut \\ud83c"}');
    const append = node.store.append(anAppend(CUSTOMER, [{ ...anOrder('1'), metadata }]), anyCall);
    await expect(append).rejects.toMatchObject({ code: 'INVALID_EVENT' });
    await restore(aHistory([anEvent(0, 1, { metadata })]));
    expect((await eventsOf(node.store, CUSTOMER)).map((event) => event.metadata)).toEqual([metadata]);
  });

  it('of a removed stream has the numbering go on after it, whoever lives here', async () => {
    const bob = 'bob';
    await openTwoAggregates();
    await node.store.append(anAppend(bob, [anOrder('own')]), anyCall);
    await restore(historyOf(bob, { removals: [aRemoval(bob, 3, 'cart'), aRemoval(bob, 9, 'cart')] }));
    const item = { type: 'item-added', data: Buffer.from('{}'), metadata: NO_BYTES };
    expect(await node.store.append(anAppend(bob, [item], { aggregateType: 'cart' }), anyCall)).toMatchObject({
      firstRevision: 10,
    });
  });

  it.each([
    ['data that is no JSON', { data: Buffer.from('{') }, 'INVALID_EVENT'],
    ['metadata that is no object', { metadata: Buffer.from('[]') }, 'INVALID_EVENT'],
    ['a time that is none', { recordedAtMs: Number.NaN }, 'INVALID_ARGUMENT'],
    ['a time after which none can be told from another', { recordedAtMs: 8.64e15 }, 'INVALID_ARGUMENT'],
    ['a revision after which there are no more', { revision: 2 ** 53 - 1 }, 'INVALID_ARGUMENT'],
    ['a revision that is no number of 64 bits', { revision: 2 ** 64 }, 'INVALID_ARGUMENT'],
    ['half a revision', { revision: 0.5 }, 'INVALID_ARGUMENT'],
    ['an append id that is cut off', { appendId: Buffer.alloc(3) }, 'INVALID_ARGUMENT'],
    ['an aggregate type that fits no key', { aggregateType: 'a'.repeat(300) }, 'INVALID_ARGUMENT'],
  ])('with %s is refused, and nothing of it is stored', async (_, more, code) => {
    await expect(restore(aHistory([anEvent(0, 1), anEvent(1, 2, more)]))).rejects.toMatchObject({ code });
    expect(await eventsOf(node.store, CUSTOMER)).toEqual([]);
  });

  it.each<[string, Partial<CustomerHistory>]>([
    ['the hash of another customer', { customerHash: 5 }],
    ['a removal up to no revision', { removals: [aRemoval(CUSTOMER, Number.NaN)] }],
    ['a removal after which there are no revisions', { removals: [aRemoval(CUSTOMER, 2 ** 53 - 1)] }],
    [
      'a removed append that ends before it begins',
      {
        removedAppends: [
          { appendId: appendIdOf(1), firstRevision: 1, lastRevision: 0, requestDigest: NO_BYTES },
        ],
      },
    ],
  ])('with %s is refused', async (_, more) => {
    await expect(restore(aHistory([], more))).rejects.toMatchObject({ code: 'INVALID_ARGUMENT' });
  });
});

async function openTwoAggregates(): Promise<void> {
  const cart = defineAggregate({
    type: 'cart',
    stateVersion: 1,
    initial: {},
    events: { 'item-added': { schema: z.object({}), fold: (state) => state } },
  });
  await node.close();
  node = await openNode({ model: customerModel.withAggregates([cart]) });
}
