/** Evaluations of one person that overlap with each other, or with a link. */
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import type { WantedCustomer } from '../../../src/core/customer-reading.js';
import type { AppendRequest, CallContext } from '../../../src/core/customer-store.js';
import { createModel, customer } from '../../../src/core/model/index.js';
import { activity } from '../../../src/core/shop/activity.js';
import type { Condition } from '../../../src/core/shop/segments.js';
import { CHEAP_EVENTS_MAX } from '../../../src/features/base/reading/pinned-streams.js';
import { utf8Bytes } from '../../../src/lib/binary/bytes.js';
import type { ShopNode } from '../../../src/service/shop/shop.js';
import { anyCall } from '../../support/open-node.js';
import { peopleOf } from '../../support/people.js';
import { DAY_MS, listsOf, movableClock, segmentsOf } from '../../support/segments.js';
import { anAppend, anEvent, anOrder } from '../../support/store-requests.js';
import { waitUntil } from '../../support/wait-until.js';
import { newDatabase, openShopNode } from '../engine.js';

const clock = movableClock();
let node: ShopNode;
beforeEach(async () => {
  node = await openShopNode({ database: newDatabase(), clock, model: createModel([customer, activity]) });
  await node.start({ client: 'node:1', control: 'node:2' });
});
afterEach(() => node.close());

const store = () => node.store;
const { append, link, unlink } = peopleOf(store);
const { changes, of, why, members } = segmentsOf(store);
const { settled, built } = listsOf(store, () => clock);
const importTo = (id: string, event: ReturnType<typeof anOrder>) =>
  node.store.append(anAppend(id, [event], { isImported: true }), anyCall);
const BIG: Condition = { state: 'spend.USD.placedMinor', gte: 1000 };
const GOOD: Condition = { all: [BIG, { not: { state: 'tags', contains: 'bad' } }] };

/** Holds the next call that matches, before it is made. */
function holdCall<Request>(calls: object, name: string, matches: (request: Request) => boolean) {
  const call = Reflect.get(calls, name) as (...all: unknown[]) => unknown;
  let release: (() => void) | undefined;
  let answer: Promise<unknown> | undefined;
  Object.assign(calls, {
    [name](...all: [Request, CallContext]) {
      if (answer !== undefined || !matches(all[0])) return call(...all);
      answer = new Promise<void>((resolve) => {
        release = resolve;
      }).then(() => call(...all));
      return answer;
    },
  });
  return {
    caught: () => waitUntil(() => answer !== undefined, `the ${name}`),
    /** Resolves when the call has ended, however. */
    async release() {
      release!();
      await Promise.allSettled([answer]);
    },
  };
}

const holdAppend = (matches: (request: AppendRequest) => boolean) =>
  holdCall(node.ownCalls, 'append', matches);

const holdReading = (id: string) =>
  holdCall<WantedCustomer>(node, 'readCustomer', ({ customerId }) => customerId === id);

const holdEntered = (id: string) =>
  holdAppend(({ customerId, events }) => customerId === id && events.at(-1)!.type === 'entered');

const holdLinkHalf = (id: string) =>
  holdAppend(({ customerId, events }) => customerId === id && events[0]!.type === 'linked');

/** Lets the partitions pass the appends that prepare a held change. */
async function othersEnter(): Promise<void> {
  for (const id of ['ben', 'cem']) {
    await append(id, anOrder(id, 1000));
    await waitUntil(async () => (await changes(id)).length > 0, `${id} enters`);
  }
}

it('an append on facts that have changed since is corrected', async () => {
  for (const id of ['ana', 'guest']) await append(id, anOrder(id, 1));
  await link('ana', 'guest');
  await built('good', GOOD);
  const entering = holdEntered('ana');
  await append('ana', anOrder('2', 1000));
  await entering.caught();
  await append('guest', anEvent('tagged', { tag: 'bad' }));
  await othersEnter();
  await entering.release();
  await waitUntil(async () => (await changes('ana')).length > 1, 'the person leaves');
  expect(await changes('ana')).toEqual(['entered good', 'left good']);
});

it('an event counts that arrives while an evaluation starts over for another customer', async () => {
  const tagged = (tag: string) => anEvent('tagged', { tag });
  const tags = Array.from({ length: CHEAP_EVENTS_MAX }, (_, at) => tagged(`${at % 2}`));
  await node.store.append(anAppend('ana', [anOrder('1', 1), ...tags]), anyCall);
  await append('guest', tagged('guest'));
  await link('ana', 'guest');
  await built('big', BIG);
  await built('repeat', { did: 'order-placed', within: '36500d', gte: 2 });
  const state = holdCall<WantedCustomer>(
    node,
    'readCustomer',
    ({ customerId, streams }) =>
      customerId === 'ana' && streams.some((one) => one.aggregateType === 'customer' && one.withState),
  );
  await append('ana', anEvent('untagged', { tag: 'first' }));
  await state.caught();
  await append('guest', anOrder('2', 1));
  await append('ana', anEvent('untagged', { tag: 'second' }));
  await othersEnter();
  await state.release();
  await settled('repeat');
  expect(await changes('ana')).toEqual(['entered repeat']);
});

describe('linked customers', () => {
  // A node runs the evaluations of a person in turn while it remembers who belongs to the person.
  beforeEach(() => void Object.assign(node.features.people.services.readings.cache, { set() {} }));

  it('enter once if a link of another customer overtakes the entering', async () => {
    for (const id of ['ben', 'ana', 'guest']) await append(id, anOrder(id, 1));
    await link('ana', 'guest');
    await built('big', BIG);
    const [before, after] = [holdEntered('ana'), holdEntered('ben')];
    await append('ana', anOrder('2', 1000));
    await before.caught();
    await link('ben', 'guest');
    await after.caught();
    await before.release();
    await after.release();
    await settled('big');
    expect([await changes('ben'), await changes('ana')]).toEqual([['entered big'], []]);
  });

  it('enter once if their link is completed while one of them is evaluated', async () => {
    for (const id of ['ana', 'ben']) await append(id, anOrder(id, 1));
    await built('big', BIG);
    const secondHalf = holdLinkHalf('ana');
    const linking = link('ana', 'ben');
    await secondHalf.caught();
    await settled('big');
    const reading = holdReading('ana');
    await append('ben', anOrder('2', 1000));
    await reading.caught();
    const entering = holdEntered('ana');
    await Promise.all([secondHalf.release(), linking, entering.caught()]);
    await reading.release();
    const both = async () => [...(await changes('ana')), ...(await changes('ben'))];
    await waitUntil(async () => (await both()).length > 0, 'somebody enters');
    await entering.release();
    await settled('big');
    expect(await both()).toEqual(['entered big']);
  });

  it('enter again for real, although a slow evaluation has read that they shared the segment', async () => {
    for (const id of ['ana', 'guest']) await append(id, anEvent('tagged', { tag: id }));
    await link('ana', 'guest');
    await built('tagged', { state: 'tags', contains: 'ana' });
    await settled('tagged');
    const reading = holdReading('ana');
    await append('guest', anOrder('1', 1));
    await reading.caught();
    await append('ana', anEvent('untagged', { tag: 'ana' }));
    await waitUntil(async () => (await changes('ana')).includes('left tagged'), 'the person leaves');
    const entering = holdEntered('ana');
    await append('ana', anEvent('tagged', { tag: 'ana' }));
    await entering.caught();
    await reading.release();
    await waitUntil(async () => (await changes('ana')).length > 2, 'the slow evaluation ends');
    await entering.release();
    await settled('tagged');
    expect((await changes('ana')).slice(1)).toEqual(['left tagged', 'entered tagged']);
  });

  it('keep the mark of an import while their entering of another segment is slow', async () => {
    for (const id of ['ana', 'guest']) await append(id, anOrder(id, 1));
    await link('ana', 'guest');
    await built('big', BIG);
    await built('vip', { state: 'tags', contains: 'vip' });
    const reading = holdReading('ana');
    const entering = holdEntered('ana');
    await importTo('ana', anOrder('2', 1000));
    await reading.caught();
    await append('ana', anEvent('tagged', { tag: 'vip' }));
    await Promise.all([reading.release(), entering.caught()]);
    await othersEnter();
    await entering.release();
    await settled('big');
    expect(await changes('ana')).toEqual(['backfill-entered big: import', 'entered vip']);
  });

  it('keep the mark of a redaction while their leaving is slow', async () => {
    await append('ana', anEvent('tagged', { tag: 'vip' }));
    await append('guest', anOrder('1', 1));
    await link('ana', 'guest');
    await built('big', BIG);
    await built('vip', { state: 'tags', contains: 'vip' });
    await settled('vip');
    const leaving = holdAppend(({ events }) => events.at(-1)!.type === 'backfill-left');
    const tag = { customerId: 'ana', aggregateType: 'customer', revision: 0, path: ['tag'] };
    await node.store.redact({ ...tag, replacement: utf8Bytes('"other"') }, anyCall);
    await leaving.caught();
    await othersEnter();
    await leaving.release();
    await settled('vip');
    expect((await changes('ana')).slice(1)).toEqual(['backfill-left vip: removal']);
  });

  it('keep the mark of an import if a later event of the other customer is evaluated first', async () => {
    for (const id of ['ana', 'guest']) await append(id, anOrder(id, 1));
    await link('ana', 'guest');
    await built('big', BIG);
    const reading = holdReading('ana');
    await importTo('ana', anOrder('2', 1000));
    await reading.caught();
    await append('guest', anOrder('3', 1));
    await waitUntil(async () => (await changes('ana')).length > 0, 'the person enters');
    await reading.release();
    await settled('big');
    expect(await changes('ana')).toEqual(['backfill-entered big: import']);
  });

  it('enter for real by a link of imported customers, although a later event is evaluated first', async () => {
    await built('big', BIG);
    for (const id of ['ana', 'guest']) await importTo(id, anOrder(id, 500));
    const secondHalf = holdLinkHalf('ana');
    const linking = link('ana', 'guest');
    await secondHalf.caught();
    await settled('big');
    const entering = holdEntered('ana');
    await Promise.all([secondHalf.release(), linking, entering.caught()]);
    await append('guest', anOrder('3', 1));
    await waitUntil(async () => (await changes('ana')).length > 0, 'the person enters');
    await entering.release();
    await settled('big');
    expect(await changes('ana')).toEqual(['entered big']);
  });

  it('lapse for real, long after an import that a real order had outdated at once', async () => {
    await built('lapsed', { all: [BIG, { not: { did: 'order-placed', within: '90d' } }] });
    for (const id of ['ana', 'guest']) await append(id, anEvent('tagged', { tag: id }));
    await link('ana', 'guest');
    await settled('lapsed');
    const reading = holdReading('ana');
    await importTo('ana', { ...anOrder('old', 1000), occurredAtMs: clock.nowMs() - 200 * DAY_MS });
    await reading.caught();
    await append('ana', anOrder('new', 1));
    await reading.release();
    await settled('lapsed');
    clock.jump(91 * DAY_MS);
    await settled('lapsed');
    expect(await changes('ana')).toEqual(['entered lapsed']);
  });

  it('enter for real by half an unlink, although that would not happen without an earlier import', async () => {
    for (const id of ['ana', 'guest']) await append(id, anOrder(id, 1));
    await append('zed', anEvent('tagged', { tag: 'bad' }));
    for (const id of ['guest', 'zed']) await link('ana', id);
    await built('good', GOOD);
    await importTo('ana', anOrder('old', 1000));
    await settled('good');
    const secondHalf = holdAppend(
      ({ customerId, events }) => customerId === 'ana' && events[0]!.type === 'unlinked',
    );
    const unlinking = unlink('zed', 'ana');
    await secondHalf.caught();
    await settled('good');
    await Promise.all([secondHalf.release(), unlinking]);
    expect(await changes('ana')).toEqual(['entered good']);
  });

  it('do not enter again after an unlink has outdated their leaving', async () => {
    for (const id of ['ana', 'guest', 'zed']) await append(id, anOrder(id, 1000));
    for (const id of ['guest', 'zed']) await link('ana', id);
    await built('good', GOOD);
    await built('big', BIG);
    await settled('big');
    const preparing = holdAppend(({ events }) => events[0]!.type === 'unshared');
    await append('zed', anEvent('tagged', { tag: 'bad' }));
    await preparing.caught();
    await unlink('ana', 'zed');
    await othersEnter();
    await preparing.release();
    await settled('good');
    await unlink('ana', 'guest');
    await settled('good');
    expect(await changes('guest')).toEqual(['backfill-entered big: link', 'backfill-entered good: link']);
  });
});

describe('a condition that reads two streams', () => {
  const VISITED: Condition = { state: 'types.page-viewed.events', aggregate: 'activity', gte: 1 };
  const CONSENT: Condition = { consent: 'mail' };

  async function consentWithPhone(condition: Condition): Promise<void> {
    await append('ana', anEvent('consent-given', { purpose: 'mail' }));
    await append('phone', anEvent('tagged', { tag: 'phone' }));
    await link('ana', 'phone');
    await built('mail', condition);
    await settled('mail');
  }

  async function withdrawAndVisit(): Promise<void> {
    await append('ana', anEvent('consent-withdrawn', { purpose: 'mail' }));
    const visit = anAppend('phone', [anEvent('page-viewed', { path: '/' })], { aggregateType: 'activity' });
    await node.store.append(visit, anyCall);
  }

  /** The evaluation reads the consent before its withdrawal, and the activity after the visit that follows it. */
  async function changesAfterOvertaking(condition: Condition): Promise<string[]> {
    await consentWithPhone(condition);
    const reading = holdReading('phone');
    await append('ana', anOrder('1', 1));
    await reading.caught();
    await withdrawAndVisit();
    await reading.release();
    await settled('mail');
    return await changes('ana');
  }

  it('lets nobody enter for whom its parts never held together', async () => {
    expect(await changesAfterOvertaking({ all: [CONSENT, VISITED] })).toEqual([]);
  });

  it('lets nobody leave for whom one of its parts always held', async () => {
    expect(await changesAfterOvertaking({ any: [{ not: CONSENT }, { not: VISITED }] })).toEqual([
      'backfill-entered mail: definition',
    ]);
  });

  it('lets nobody enter by one torn reading of two customers that are written without pause', async () => {
    await consentWithPhone({ all: [CONSENT, VISITED] });
    const { readCustomer } = node;
    let earlier: Promise<unknown> = Promise.resolve();
    let readCount = 0;
    const busyRead: typeof readCustomer = (wanted, context) => {
      if (!['ana', 'phone'].includes(wanted.customerId) || readCount >= 40)
        return readCustomer(wanted, context);
      const isSecond = ++readCount === 2;
      const answer = earlier.then(async () => {
        if (isSecond) await withdrawAndVisit();
        await append('ana', anEvent('untagged', { tag: 'busy' }));
        await node.store.append(
          anAppend('phone', [anEvent('scrolled', {})], { aggregateType: 'activity' }),
          anyCall,
        );
        return await readCustomer(wanted, context);
      });
      earlier = answer;
      return answer;
    };
    Object.assign(node, { readCustomer: busyRead });
    await append('ana', anOrder('1', 1));
    await waitUntil(() => readCount >= 40, 'the writes end');
    await settled('mail');
    expect(await changes('ana')).toEqual([]);
  });

  const isMemberBy: Record<string, () => Promise<boolean>> = {
    segmentsOf: async () => (await of('ana')).includes('mail'),
    why: async () => (await why('mail', 'ana')).reason!.holds,
    'the check of one member': async () => {
      const request = { name: 'mail', customerId: 'ana', limit: 1, pageToken: '' };
      return (await node.store.listSegmentMembers(request, anyCall)).members.length > 0;
    },
  };

  /** The withdrawal and the visit come after the call has read the consent, and before it reads the activity. */
  async function overtaken<Answer>(condition: Condition, ask: () => Promise<Answer>) {
    await consentWithPhone(condition);
    const reading = holdReading('phone');
    const answer = ask();
    await reading.caught();
    await withdrawAndVisit();
    await reading.release();
    return await answer;
  }

  it('counts a withdrawal behind a link that is made during the call', async () => {
    await append('ana', anEvent('consent-given', { purpose: 'mail' }));
    await append('ben', anEvent('consent-withdrawn', { purpose: 'mail' }));
    await built('mail', { all: [CONSENT, BIG] });
    await settled('mail');
    const reading = holdReading('ana');
    const answer = of('ana');
    await reading.caught();
    await link('ana', 'ben');
    await append('ana', anOrder('1', 1000));
    await reading.release();
    expect(await answer).toEqual([]);
  });

  describe('with writes during the call', () => {
    it.each(Object.entries(isMemberBy))('is false in %s if its parts never held together', async (_, ask) => {
      expect(await overtaken({ all: [CONSENT, VISITED] }, ask)).toBe(false);
    });

    it('lists a member for whom one of its parts always held', async () => {
      const condition = { any: [{ not: CONSENT }, { not: VISITED }] };
      expect(await overtaken(condition, () => members('mail'))).toEqual(['ana+phone']);
    });
  });
});
