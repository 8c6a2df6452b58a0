import { afterAll, beforeAll, expect, it } from 'vitest';
import { LIMITS } from '../../src/core/limits.js';
import { customer, enrich, filter } from '../../src/core/model/index.js';
import { type GuardedNode, startGuardedNode } from '../support/guarded-node.js';

const tagged = (tag: string) => ({ type: 'tagged', data: { tag } }) as const;
const enrichments = new Map<string, number>();
const intake = [
  filter({ name: 'no-tests', of: customer, events: ['untagged'], keep: () => false }),
  enrich({
    name: 'lookup',
    of: customer,
    events: ['tagged'],
    timeoutMs: 30_000,
    // Few calls for each turn of the event loop. A client sends its requests again if the node seems to hang.
    concurrency: 8,
    async add({ data: { tag } }) {
      enrichments.set(tag, (enrichments.get(tag) ?? 0) + 1);
      if (tag === 'flaky' && enrichments.get(tag) === 1) throw new Error('the service is down');
      await new Promise(setImmediate);
      return {};
    },
  }),
];

let shop: GuardedNode;
beforeAll(async () => {
  shop = await startGuardedNode({ intake });
});
afterAll(() => shop.stop());

it('runs a stage once for each event, also if more events come than may wait', async () => {
  const events = Array(100).fill(tagged('many'));
  const items = Array.from({ length: LIMITS.intakeEventsMax / 80 }, (_, at) => ({
    customerId: `c${at % 16}`,
    events,
  }));
  const checks = await shop.root.checkAppends(items, { deadlineMs: 120_000 });
  expect(new Set(checks.map(({ status }) => status))).toEqual(new Set(['new']));
  expect(enrichments.get('many')).toBe(items.length * events.length);
});

it('asks again only from the append whose stage was unavailable', async () => {
  const items = ['before', 'flaky', 'after'].map((tag) => ({ customerId: 'fay', events: tagged(tag) }));
  expect(await shop.root.checkAppends(items)).toMatchObject(items.map(() => ({ status: 'new' })));
  expect([enrichments.get('before'), enrichments.get('flaky')]).toEqual([1, 2]);
});

it('refuses a reserved stream by itself, and throws if the request fails', async () => {
  const items = ['$identity', 'customer'].map((aggregate) => ({
    customerId: 'rex',
    aggregate,
    events: tagged('a'),
  }));
  expect(await shop.root.checkAppends(items)).toMatchObject([{ status: 'refused' }, { status: 'new' }]);
  const controller = new AbortController();
  const checking = shop.root.checkAppends(items, { signal: controller.signal });
  controller.abort();
  await expect(checking).rejects.toMatchObject({ code: 'CANCELLED' });
});

it('shows a removed stream only to an account that may read it', async () => {
  const items = [{ customerId: 'gus', events: tagged('a') }];
  await shop.root.appendMany(items);
  await shop.root.remove('gus');
  const writer = shop.clientWith(await shop.grant('writer', { append: ['customer'] }));
  expect(await shop.root.checkAppends(items)).toMatchObject([{ head: { status: 'removed' } }]);
  expect(await writer.checkAppends(items)).toMatchObject([{ head: { status: 'not_found' } }]);
});

it('knows the id of an append that a filter has dropped', async () => {
  const items = [{ customerId: 'flo', appendId: 'one', events: { type: 'untagged', data: { tag: 'a' } } }];
  await shop.root.appendMany(items);
  const expected = [{ status: 'stored', outcome: { ok: true, filteredEvents: 1 } }];
  expect(await shop.root.checkAppends(items)).toMatchObject(expected);
});
