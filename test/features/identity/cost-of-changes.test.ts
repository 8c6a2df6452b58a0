import { expect, it } from 'vitest';
import type { ProposedEvent } from '../../../src/core/customer-store.js';
import { createModel, customer } from '../../../src/core/model/index.js';
import { activity } from '../../../src/core/shop/activity.js';
import type { Condition } from '../../../src/core/shop/segments.js';
import { withFacts } from '../../../src/features/base/reading/missing-fact.js';
import { storedPerson } from '../../../src/features/person-reads/person-reading.js';
import { evaluate } from '../../../src/features/segments/evaluate.js';
import { parsePredicate } from '../../../src/features/segments/predicate.js';
import { ReadingFacts } from '../../../src/features/segments/reading-facts.js';
import { parseJsonBytes } from '../../../src/lib/binary/bytes.js';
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
  const { node, calls, reader, owner, link, append, clock } = await openFeatureNode(model);
  for (const id of ['ben', 'ana']) await append(id, tagged);
  await link('ana', 'ben');
  const { services, histories } = reader;
  const { person } = await storedPerson(services, 'ana', anyCall);
  const sources = {
    services,
    histories,
    definitions: { latest: { leaves: [], additiveTypes: new Set<string>() } },
  };
  let readEvents = 0;
  owner.readCustomer = async (wanted, context) => {
    const reading = await node.readCustomer(wanted, context);
    for (const { events = [] } of reading.contents) readEvents += events.length;
    return reading;
  };
  calls.read = async function* (request, context) {
    for await (const batch of node.ownCalls.read(request, context)) {
      readEvents += batch.events.length;
      yield batch;
    }
  };
  return {
    clock,
    add: (id: string, ...events: ProposedEvent[]) =>
      node.store.append(anAppend(id, events, { aggregateType }), anyCall),
    async state() {
      readEvents = 0;
      const { state } = await services.readings.run(anyCall, (reading) =>
        histories.state(person, model.aggregate(aggregateType), reading),
      );
      return { ...Object(parseJsonBytes(state)), readEvents };
    },
    async verdict(condition: Condition) {
      readEvents = 0;
      const predicate = parsePredicate(JSON.stringify(condition), model);
      const verdict = await services.readings.run(anyCall, (reading) => {
        const facts = new ReadingFacts(sources, person, reading);
        return withFacts(() => evaluate(predicate, facts));
      });
      return { ...verdict, readEvents };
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
  expect(await state()).toMatchObject({ events: 303, readEvents: 1 });
  expect(await state()).toMatchObject({ events: 303, readEvents: 0 });
  await add('ben', onDay(1, 'page', {}));
  expect((await state()).readEvents).toBeGreaterThan(303);
});

it("another customer's event decides whether an event without a time gives the last data", async () => {
  const { add, state, clock } = await openPerson('activity');
  await add('ana', { ...page('/future'), occurredAtMs: clock.nowMs() + 2e5 }, page('/now'));
  await add('ben', { ...anEvent('other', {}), occurredAtMs: clock.nowMs() + 1e5 });
  expect((await state()).types.page.lastData).toEqual({ path: '/future' });
});

it('an order continues the state unless another customer has sales', async () => {
  const { add, state } = await openPerson('customer');
  await add('ana', ...many(tagged), anOrder('1'));
  await state();
  await add('ana', anOrder('2'));
  expect(await state()).toMatchObject({ orders: { placed: 2 }, readEvents: 1 });
  await add('ben', anOrder('2'));
  expect(await state()).toMatchObject({ orders: { placed: 2 } });
});

it('a condition reads only the latest events again', async () => {
  const { add, verdict } = await openPerson('activity');
  const condition = {
    did: 'page',
    aggregate: 'activity',
    within: '30d',
    where: { path: '/pricing' },
    gte: 2,
  };
  await add('ana', page('/pricing'), ...many(page()));
  expect(await verdict(condition)).toMatchObject({ holds: false, readEvents: 301 });
  await add('ana', page('/pricing'));
  expect(await verdict(condition)).toMatchObject({ holds: true, readEvents: 65 });
});
