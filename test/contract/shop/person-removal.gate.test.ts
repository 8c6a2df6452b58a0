/** Removals of persons that meet writes and crashes, at each of their steps. */
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { systemClock } from '../../../src/adapters/system-clock.js';
import type { Calls } from '../../../src/api/calls.js';
import { RingfoldError } from '../../../src/core/errors.js';
import { customerHash } from '../../../src/core/hash.js';
import { LIMITS } from '../../../src/core/limits.js';
import { customerModel } from '../../../src/core/model/index.js';
import { removalPositionOf } from '../../../src/core/stream/removal-guard.js';
import { ANY } from '../../../src/features/base/reserved-streams.js';
import { identity } from '../../../src/features/identity/aggregates.js';
import { NodePeople } from '../../../src/features/people/node-people.js';
import { withReservedAggregates } from '../../../src/features/reserved-aggregates.js';
import { NO_BYTES, utf8Text } from '../../../src/lib/binary/bytes.js';
import type { ShopNode } from '../../../src/service/shop/shop.js';
import { collect } from '../../support/collect.js';
import { anyCall } from '../../support/open-node.js';
import { orderOnDay, peopleOf, type Who } from '../../support/people.js';
import { seededRandom } from '../../support/seeds.js';
import { anAppend, aWrite } from '../../support/store-requests.js';
import { trackerOn } from '../../support/tracker.js';
import { openShopNode } from '../engine.js';

let node: ShopNode;
const { person, identify, link, unlink, append, change, removePerson } = peopleOf(() => node.store);

beforeEach(async () => {
  node = await openShopNode();
});
afterEach(() => node.close());

const DIED = new RingfoldError('UNAVAILABLE', 'the node has died');

/** Returns the node's calls and people. `before` runs ahead of each write, and gets its number from 0. */
function intercepted(before: (number: number) => Promise<void>, replaced: Partial<Calls> = {}) {
  let count = 0;
  const writes: Promise<unknown>[] = [];
  const wrap =
    <Args extends unknown[], Result>(call: (...args: Args) => Promise<Result>) =>
    (...args: Args) => {
      const write = before(count++).then(() => call(...args));
      writes.push(write);
      return write;
    };
  const own = node.ownCalls;
  const calls: typeof own = {
    ...own,
    append: wrap(own.append),
    write: wrap(own.write),
    remove: wrap(own.remove),
    redact: wrap(own.redact),
    ...replaced,
  };
  const environment = {
    calls,
    readCustomer: node.readCustomer,
    model: withReservedAggregates(customerModel),
    clock: systemClock,
    random: seededRandom,
  };
  return {
    calls,
    people: new NodePeople(environment),
    settled: () => Promise.allSettled(writes),
  };
}

/** Returns the stored events that have the text in their data or their customer's id. */
async function eventsWith(...texts: string[]): Promise<string[]> {
  const exports = node.map.inOrder.map((partition) =>
    collect(node.store.export({ partition, after: NO_BYTES }, anyCall)),
  );
  return (await Promise.all(exports))
    .flat()
    .flatMap(({ customers }) => customers.flatMap(({ events }) => events))
    .map(
      ({ aggregateType, customerId, type, data }) =>
        `${aggregateType} ${customerId} ${type} ${utf8Text(data)}`,
    )
    .filter((line) => texts.some((text) => line.includes(text)));
}

describe('a guarded write', () => {
  const order = (notRemovedAfter: number) => anAppend('ana', [orderOnDay(1, 'A', 100)], { notRemovedAfter });
  const writers: Record<string, (position: number) => Promise<unknown>> = {
    append: (position) => node.store.append(order(position), anyCall),
    write: (notRemovedAfter) =>
      node.store.write(aWrite('ana', [{ name: 'points', value: 1 }], { notRemovedAfter }), anyCall),
  };

  it.each(Object.keys(writers))('by %s fails after each removal that it does not know', async (name) => {
    let position = 0;
    for (let removals = 0; removals < 2; removals++) {
      await writers[name]!(position);
      // Both are proposed before either is applied, so only the entry's own guard can refuse the write.
      const removal = node.store.remove({ customerId: 'ana' }, anyCall);
      const error = await writers[name]!(position).catch((thrown) => thrown);
      await removal;
      expect(error).toMatchObject({ code: 'CUSTOMER_REMOVED' });
      expect(removalPositionOf(error)).toBeGreaterThan(position);
      position = removalPositionOf(error)!;
    }
    expect(await eventsWith('ana')).toEqual([]);
  });
});

describe('a removal that overtakes a tracked batch, whose node then dies', () => {
  const KEY = { name: 'shop', digest: '', key: '', isBrowser: false, rate: 100_000, createdAtMs: 0 };
  const timestamp = '2024-01-01T00:00:00Z';
  const cases = {
    'an identified user': (id: string, email: string) => identify({ customerId: id, email, anonymous: id }),
    'a customer that was never identified': (id: string) => append(id, orderOnDay(1, 'old', 100)),
    'a guest who is registering': (_: string, email: string) => identify({ email }),
  };

  it.each(Object.entries(cases))('leaves no event of %s', async (_, prepare) => {
    let at = 0;
    for (; ; at++) {
      const userId = `ana.${at}.`;
      const email = `${userId}@example.com`;
      await prepare(userId, email);
      const { personId } = await person({ email });
      const batch = [
        { type: 'identify', traits: { email } },
        { type: 'track', event: 'Order Completed', properties: { order_id: '1', total: 5 } },
        { type: 'page' },
      ].map((message) => ({ ...message, userId, timestamp, messageId: message.type }));
      // A guest's order under a new id has nothing that names the guest.
      if (personId.startsWith('cus_')) batch.length = 1;
      let removal: Promise<unknown> | undefined;
      const { calls, people } = intercepted(async (number) => {
        if (number > at) throw DIED;
        if (number === at) removal = removePerson(personId || userId);
        await removal;
      });
      await trackerOn(node, { store: calls, people })
        .track(KEY, undefined, { batch })
        .catch((thrown) => expect(thrown).toBe(DIED));
      if (removal === undefined) break;
      await removal;
      await trackerOn(node).track(KEY, undefined, { batch });
      expect(
        (await eventsWith(userId)).filter((line) => !line.startsWith('$')),
        `write ${at}`,
      ).toEqual([]);
      expect(await eventsWith(email), `write ${at}`).toEqual([]);
      expect((await person(personId || userId)).ids, `write ${at}`).toEqual([]);
    }
    expect(at).toBeGreaterThan(2);
  });

  it("does not give the person's address to a new customer", async () => {
    const email = 'ana@example.com';
    await append(email, orderOnDay(1, 'old', 100));
    await identify({ customerId: 'ben' });
    const { people } = intercepted(async (number) => {
      if (number === 0) await removePerson(email);
      if (number > 1) throw DIED;
    });
    const request = { identifiers: [{ kind: 'email', value: email }], occurredAtMs: 5000 };
    expect((await people.identify(request, anyCall)).status).toBe('suppressed');
    expect(await eventsWith(email)).toEqual([]);
  });
});

/** Makes a person with three customers. Another customer was linked to it, and was refused its address and its device. */
async function entangledPerson(id: string, otherId: string) {
  const ids = { email: `${id}@example.com`, anonymous: `${id}device` };
  await append((await identify({ email: ids.email })).customerId, orderOnDay(1, id, 100));
  await identify({ customerId: id, ...ids });
  expect((await identify({ customerId: otherId, ...ids })).refusals).toHaveLength(2);
  await link(id, otherId, id);
  await unlink(id, otherId, id);
  const { personId, ids: customerIds } = await person(id);
  const names: Who[] = [...customerIds, { email: ids.email }, { anonymous: ids.anonymous }];
  return {
    names,
    request: { customerId: personId, expectedCustomerIds: customerIds, expectedIdentifiers: 2, alone: true },
  };
}

describe('an interrupted removal', () => {
  it('of a person who has come back is not found by the names of its first removal', async () => {
    const { customerId: deviceId } = await identify({ anonymous: 'old-phone' });
    await identify({ customerId: 'ana', anonymous: 'old-phone' });
    await removePerson('ana');
    await identify({ customerId: 'ana' }, { occurredAtMs: systemClock.nowMs() + 1000 });
    const { people } = intercepted(async () => {}, { remove: () => Promise.reject(DIED) });
    const request = { customerId: 'ana', expectedCustomerIds: ['ana'], expectedIdentifiers: 0 };
    await expect(people.removePerson(request, anyCall)).rejects.toBe(DIED);
    const found = await Promise.all(['ana', deviceId, { anonymous: 'old-phone' }].map((who) => person(who)));
    expect(found.map(({ ids }) => ids)).toEqual([['ana'], [], []]);
  });

  const statusOf = async (customerId: string) =>
    (await node.features.people.services.streams.lookUp(customerId, identity.type, anyCall)).status;

  it('is found by every name of the person, and a repeat finishes it', async () => {
    let at = 0;
    for (; ; at++) {
      const [id, otherId] = [`ana.${at}.`, `ben.${at}.`];
      const { names, request } = await entangledPerson(id, otherId);
      const { people, settled } = intercepted(async (number) => {
        if (number >= at) throw DIED;
      });
      const result = await people.removePerson(request, anyCall).catch((thrown) => thrown);
      await settled();
      if (!(result instanceof Error)) break;
      expect(result).toBe(DIED);
      for (const name of names) expect((await person(name)).personId, `write ${at}`).toBe(request.customerId);
      const { customerIds, otherIds } = await (at % 2 === 0
        ? removePerson(request.customerId)
        : node.store.removePerson(request, anyCall));
      expect([...customerIds, ...otherIds]).toEqual(
        expect.arrayContaining([...request.expectedCustomerIds, otherId]),
      );
      for (const name of names) expect((await person(name)).ids).toEqual([]);
      expect(await eventsWith(...request.expectedCustomerIds), `write ${at}`).toEqual([]);
    }
    expect(at).toBeGreaterThan(15);
  });

  it('is finished although the person has got another id meanwhile', async () => {
    // The oldest customer names the person. Within one millisecond, the first in the alphabet does.
    const oldest = 'a-veteran';
    await identify({ customerId: oldest });
    const { request } = await entangledPerson('ana.', 'ben');
    const { people, settled } = intercepted(async () => {
      const statuses = await Promise.all(request.expectedCustomerIds.map(statusOf));
      if (statuses.includes('removed')) throw DIED;
    });
    await expect(people.removePerson(request, anyCall)).rejects.toBe(DIED);
    await settled();
    await link(oldest, request.customerId);
    expect((await person(request.customerId)).personId).toBe(oldest);

    await removePerson(oldest);
    expect(await eventsWith('ana.')).toEqual([]);
    expect((await person({ email: 'ana.@example.com' })).ids).toEqual([]);
  });
});

describe("other customers' identities", () => {
  it('lose the ids and identifiers of a removed person', async () => {
    await entangledPerson('ana.', 'ben');
    await identify({ customerId: 'cai', phone: '+49305550142' });
    await identify({ customerId: 'ben', phone: '+49305550142' });
    expect((await removePerson('ana.')).otherIds).toContain('ben');
    expect(await eventsWith('ana.')).toEqual([]);
    expect(await eventsWith('+49305550142')).toHaveLength(2);
  });

  it('lose a former link, however many links they have had since', async () => {
    for (const customerId of ['ana.', 'ben']) await identify({ customerId });
    await link('ana.', 'ben');
    await unlink('ana.', 'ben');
    for (let number = 0; number < LIMITS.eventKeysPerCustomerMax; number += 50) {
      const events = Array.from({ length: 50 }, (_, at) => `anon_${number + at}`).map((customerId) => ({
        type: 'linked' as const,
        data: { customerId, isAnonymous: true, atMs: 1, actor: '', by: 'anonymous', evidence: '' },
      }));
      await node.features.people.services.streams.append('ben', identity, { events, expected: ANY }, anyCall);
    }
    await removePerson('ana.');
    expect(await eventsWith('ana.')).toEqual([]);
  });

  it('lose a refusal that is listed just after the removal', async () => {
    const email = 'ana@example.com';
    await identify({ customerId: 'ana', email });
    await identify({ customerId: 'ben' });
    const { people } = intercepted(async (number) => {
      if (number === 0) await removePerson('ana');
    });
    await people.identify(
      { customerId: 'ben', identifiers: [{ kind: 'email', value: email }], occurredAtMs: 5000 },
      anyCall,
    );
    expect(await eventsWith(email)).toEqual([]);
  });

  it('lose a refusal that an earlier release has left, when the identifier is released', async () => {
    const email = 'ana@example.com';
    for (const customerId of ['ana', 'ben']) await identify({ customerId, email });
    await node.features.people.services.claims.suppress(
      { kind: 'email', value: email },
      { atMs: 1 },
      anyCall,
    );
    await node.store.remove({ customerId: 'ana' }, anyCall);
    expect(await eventsWith(email)).toHaveLength(1);
    await change('release', { email });
    expect(await eventsWith(email)).toEqual([]);
  });
});

describe('a removal that needs an index which is being built', () => {
  const details = { isBeingBuilt: true };
  const BEING_BUILT = new RingfoldError('UNAVAILABLE', 'it is still being built', {
    details,
    retryAfterMs: 10,
  });
  const ANA = { customerId: 'ana', expectedCustomerIds: ['ana'], expectedIdentifiers: 1, alone: true };
  const peopleWith = (find: Calls['find']) => intercepted(async () => undefined, { find }).people;

  beforeEach(() => identify({ customerId: 'ana', email: 'ana@example.com' }).then(() => undefined));

  it('waits for it', async () => {
    const askedIndexes = new Set<string | undefined>();
    const people = peopleWith(async (request, context) => {
      if (askedIndexes.has(request.index)) return await node.ownCalls.find(request, context);
      askedIndexes.add(request.index);
      throw BEING_BUILT;
    });
    expect(await people.removePerson(ANA, anyCall)).toMatchObject({ customerIds: ['ana'] });
    expect(await eventsWith('ana@example.com')).toEqual([]);
  });

  it('gives up at its deadline, and says why', async () => {
    const context = { ...anyCall, deadlineMs: systemClock.monotonicMs() + 1000 };
    const later = new RingfoldError('UNAVAILABLE', BEING_BUILT.message, { details, retryAfterMs: 2000 });
    await expect(peopleWith(() => Promise.reject(later)).removePerson(ANA, context)).rejects.toThrow(
      later.message,
    );
  });
});

it('a restore lifts a suppression only if the customer has events again', async () => {
  await identify({ customerId: 'ana', email: 'ana@example.com' });
  await removePerson('ana');
  const name = { customerId: 'ana', customerHash: customerHash('', 'ana'), customerDigest: new Uint8Array() };
  const history = { ...name, events: [], removals: [], removedAppends: [], undoesRemovalsSinceMs: 0 };
  const request = {
    customerId: 'ana',
    identifiers: [{ kind: 'email', value: 'ana@example.com' }],
    occurredAtMs: 5000,
  };
  await node.store.restore(history, anyCall);
  expect((await node.store.identify(request, anyCall)).status).toBe('suppressed');
  await append('ana', orderOnDay(1, 'old', 100));
  await node.store.restore(history, anyCall);
  expect(await node.store.identify(request, anyCall)).toMatchObject({ status: 'found', removedAtMs: 0 });
});
