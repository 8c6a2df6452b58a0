import { expect, it, onTestFinished, vi } from 'vitest';
import type { ProposedEvent } from '../../../src/core/customer-store.js';
import { createModel, customer } from '../../../src/core/model/index.js';
import type { Condition } from '../../../src/core/segments.js';
import { activity } from '../../../src/core/shop/activity.js';
import { CACHED_MS_MAX, checkedCache } from '../../../src/features/checked-cache.js';
import { evaluate } from '../../../src/features/segments/evaluate.js';
import { membersOf, PersonFacts } from '../../../src/features/segments/person-facts.js';
import { parseRule } from '../../../src/features/segments/rule.js';
import { parseJsonBytes } from '../../../src/lib/bytes.js';
import { anyCall } from '../../support/open-node.js';
import { onDay } from '../../support/people.js';
import { anAppend, anEvent, anOrder } from '../../support/store-requests.js';
import { openFeatureNode } from '../feature-node.js';

const model = createModel([customer, activity]);
const page = (path = '/') => anEvent('page', { path });
const tagged = anEvent('tagged', { tag: 'a' });
const many = (event: ProposedEvent) => Array<ProposedEvent>(300).fill(event);

/** Ana and Ben are one person. Each answer comes with the number of events that were read for it. */
async function openPerson(aggregateType: string) {
  const { node, calls, people, link, append, clock, fail } = await openFeatureNode(model);
  for (const id of ['ben', 'ana']) await append(id, tagged);
  await link('ana', 'ben');
  const members = await membersOf(people, 'ana', anyCall);
  let readEvents = 0;
  calls.read = async function* (request, context) {
    for await (const batch of node.ownCalls.read(request, context)) {
      readEvents += batch.events.length;
      yield batch;
    }
  };
  return {
    clock,
    fail,
    add: (id: string, ...events: ProposedEvent[]) =>
      node.store.append(anAppend(id, events, { aggregateType }), anyCall),
    async state() {
      readEvents = 0;
      const { state } = await people.histories.state(members, model.aggregate(aggregateType), anyCall);
      return { ...Object(parseJsonBytes(state)), readEvents };
    },
    async verdict(condition: Condition) {
      readEvents = 0;
      const facts = new PersonFacts(people, members, anyCall);
      return { ...(await evaluate(parseRule(JSON.stringify(condition), model), facts)), readEvents };
    },
  };
}

it('activity is combined without any event, and continued once the customers take turns', async () => {
  const { add, state } = await openPerson('activity');
  await add('ben', page());
  await add('ana', ...many(page()));
  expect(await state()).toMatchObject({ events: 301, readEvents: 0 });
  await add('ben', page());
  expect(await state()).toMatchObject({ events: 302, readEvents: 302 });
  await add('ana', page());
  // The stream's first event is read too, because it shows a removal.
  expect(await state()).toMatchObject({ events: 303, readEvents: 2 });
  expect(await state()).toMatchObject({ events: 303, readEvents: 0 });
  await add('ben', onDay(1, 'page', {}));
  expect((await state()).readEvents).toBeGreaterThan(303);
});

it("another customer's event decides whether an event without a time gives the last data", async () => {
  const { add, state, clock } = await openPerson('activity');
  await add('ana', { ...page('/future'), occurredAtMs: clock.nowMs() + 2e6 }, page('/now'));
  await add('ben', { ...anEvent('other', {}), occurredAtMs: clock.nowMs() + 1e6 });
  expect((await state()).types.page.lastData).toEqual({ path: '/future' });
});

it('an order continues the state unless another customer has sales', async () => {
  const { add, state } = await openPerson('customer');
  await add('ana', ...many(tagged), anOrder('1'));
  await state();
  await add('ana', anOrder('2'));
  expect(await state()).toMatchObject({ orders: { placed: 2 }, readEvents: 2 });
  await add('ben', anOrder('2'));
  expect(await state()).toMatchObject({ orders: { placed: 2 } });
});

it('a condition reads only the latest events again, and all of them if the fold fails', async () => {
  const { add, verdict, fail } = await openPerson('activity');
  const condition = {
    did: 'page',
    aggregate: 'activity',
    within: '30d',
    where: { path: '/pricing' },
    gte: 2,
  };
  await add('ana', page('/pricing'), ...many(page()));
  expect(await verdict(condition)).toMatchObject({ holds: false, readEvents: 302 });
  await add('ana', page('/pricing'));
  expect(await verdict(condition)).toMatchObject({ holds: true, readEvents: 66 });
  fail('get', 'FOLD_FAILED');
  expect(await verdict(condition)).toMatchObject({ holds: true, readEvents: 303 });
});

it('a cache drops an entry that nobody reads, and the oldest beyond its size', () => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  const now = vi.spyOn(performance, 'now').mockReturnValue(1);
  onTestFinished(() => {
    now.mockRestore();
    vi.useRealTimers();
  });
  const cache = checkedCache(25_000, () => 10_000);
  for (const key of 'abc') cache.set(key, {});
  expect(cache.size).toBe(2);
  now.mockReturnValue(CACHED_MS_MAX + 2);
  vi.advanceTimersByTime(CACHED_MS_MAX + 1);
  expect(cache.size).toBe(0);
});
