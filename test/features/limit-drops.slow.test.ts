import { expect, it, onTestFinished } from 'vitest';
import type { ProposedEvent } from '../../src/core/customer-store.js';
import { customerModel } from '../../src/core/shop/customer.js';
import { CUSTOMER_STATE_LIMITS } from '../../src/core/shop/customer-state.js';
import { LIFTINGS_MAX } from '../../src/core/shop/suppression.js';
import { restriction } from '../../src/features/identity/aggregates.js';
import { IDENTITY_LIMITS } from '../../src/features/identity/limits.js';
import { keepTombstone } from '../../src/features/identity/order-tombstones.js';
import { RemovalUndo } from '../../src/features/people/undo-removal.js';
import { onceBuilt } from '../support/once-built.js';
import { anyCall, openTestNode } from '../support/open-node.js';
import { anIdentify, onDay, orderOnDay, peopleOf } from '../support/people.js';
import { anAppend, anEvent } from '../support/store-requests.js';

const { tagsMax, purposesMax } = CUSTOMER_STATE_LIMITS;
const email = 'ada@example.com';
const times = <Item>(length: number, make: (at: number) => Item) =>
  Array.from({ length }, (_, at) => make(at));
const tags = times(tagsMax, (at) => anEvent('tagged', { tag: `t${at}` }));

async function open() {
  const logged: unknown[] = [];
  const warn = (fields: object) => void ('limit' in fields && logged.push(fields.limit));
  const logger = { debug() {}, info() {}, warn, error() {} };
  const node = await openTestNode({ model: customerModel, logger, settings: { partitions: 1 } });
  onTestFinished(() => node.close());
  /** Writes a long history at once, also to a reserved stream. */
  async function fill(customerId: string, aggregateType: string, events: ProposedEvent[]) {
    while (events.length > 0)
      await node.ownCalls.append({ ...anAppend(customerId, events.splice(0, 1000)), aggregateType }, anyCall);
  }
  const fillAddress = (events: ProposedEvent[]) =>
    fill(
      node.features.people.services.hiddenIds.of({ kind: 'email', value: email })[0]!,
      restriction.type,
      events,
    );
  return { node, logged, fill, fillAddress, ...peopleOf(() => node.store) };
}

it('counts each appended tag without room, and logs the first', async () => {
  const { node, logged, append } = await open();
  await append('ada', ...tags);
  for (const tag of 'abc') await append('ada', anEvent('tagged', { tag }));
  const series: unknown[] = [];
  node.features.people.services.drops.scrape(
    (_, count, ...labels) => count > 0 && series.push(count, ...labels),
  );
  expect([logged, series]).toEqual([['tags'], [3, { limit: 'tags' }]]);
});

it('reports a person that `identify` has overfilled', async () => {
  const { logged, append, identify } = await open();
  await append('ada', ...tags);
  await append((await identify({ email })).customerId, anEvent('tagged', { tag: 'more' }));
  await identify({ customerId: 'ada', email });
  expect(logged).toEqual(['tags']);
});

it('reports a forgotten unlink', async () => {
  const { logged, identify, fill, link, unlink } = await open();
  for (const customerId of ['ada', 'bob']) await identify({ customerId });
  await link('ada', 'bob');
  const unlinked = (at: number) => anEvent('unlinked', { customerId: `c${at}`, evidence: '' });
  await fill('ada', '$identity', times(IDENTITY_LIMITS.keptApartMax, unlinked));
  await unlink('ada', 'bob');
  expect(logged).toEqual(['unlinks']);
});

it("reports a removed person's forgotten withdrawal and lifting", async () => {
  const { node, logged, identify, append, removePerson, fillAddress } = await open();
  await identify({ customerId: 'ada', email });
  await removePerson('ada');
  const withdraw = (count: number) =>
    node.features.people.keepWithdrawals(
      anIdentify({ email }),
      times(count, (at) => ({ purpose: `p${at}`, atMs: 1 })),
      anyCall,
    );
  await withdraw(purposesMax);
  expect(logged).toEqual([]);
  await withdraw(purposesMax + 1);
  await fillAddress(times(LIFTINGS_MAX, (at) => anEvent('lifted', { removedAtMs: at + 1, atMs: 100 })));
  await append('ada', anEvent('name-changed', { name: 'Ada' }));
  await new RemovalUndo(node.features.people, 'ada', 0, anyCall).run();
  expect(logged).toEqual(expect.arrayContaining(['withdrawals', 'liftings']));
});

it('reports a forgotten holder of an address', async () => {
  const { logged, identify, append, fillAddress } = await open();
  for (const [day, address] of [email, 'new@example.com'].entries()) {
    await identify({ customerId: 'ada', email: address });
    await append('ada', onDay(10 * day + 10, 'email-changed', { email: address }));
  }
  await fillAddress(times(IDENTITY_LIMITS.handoversMax, (at) => anEvent('passed-on', { untilMs: at + 1 })));
  await identify({ email });
  expect(logged).toEqual(['handovers']);
});

it('reports a forgotten tombstone', async () => {
  const { node, logged } = await open();
  for (const site of 'abcdefghi') {
    expect(logged).toEqual([]);
    const tombstone = { by: 'deletion', asOfMs: 1, site } as const;
    await keepTombstone(node.features.people.services, { names: ['order 1'], tombstone }, anyCall);
  }
  expect(logged).toEqual(['tombstones']);
});

it('reports a forgotten time of a statement', async () => {
  const { node, logged, fill } = await open();
  await fill('ada', '$profile', [
    anEvent('stated', Object.fromEntries(times(512, (at) => [`f${at}`, [1, 2]]))),
  ]);
  for (const asOf of ['2025-01-01T00:00:00Z', '2025-02-01T00:00:00Z'])
    await node.store.report(
      { report: { source: 'app', customerId: 'ada', asOf, profile: { name: 'Ada' } } },
      anyCall,
    );
  expect(logged).toEqual(['stated-fields']);
});

it('reports sales that the search before a removal has not read', async () => {
  const { node, logged, fill, identify } = await open();
  await identify({ customerId: 'ada' });
  const named = (at: number) => anEvent('sale-named', { sale: JSON.stringify(['order', `n${at}`]) });
  await fill('ada', '$identity', times(IDENTITY_LIMITS.searchedSalesMax + 1, named));
  await fill(
    'ada',
    'customer',
    times(IDENTITY_LIMITS.removedSaleEventsMax + 3000, (at) => orderOnDay(1, `o${at}`, 1)),
  );
  await onceBuilt(async () =>
    node.store.getPerson({ who: 'ada', aggregateType: 'customer', withRelated: true }, anyCall),
  );
  expect(logged).toEqual(['removed-sales', 'related-sales']);
});
