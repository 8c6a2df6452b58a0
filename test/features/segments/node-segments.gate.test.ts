import { describe, expect, it, vi } from 'vitest';
import { RingfoldError } from '../../../src/core/errors.js';
import { HASH_SPACE_SIZE } from '../../../src/core/hash.js';
import type { Backfill } from '../../../src/core/shop/segment-trigger.js';
import type { Condition } from '../../../src/core/shop/segments.js';
import { DEFINITIONS_ID } from '../../../src/features/segments/aggregates.js';
import { DefinitionStore } from '../../../src/features/segments/definitions.js';
import { NodeSegments } from '../../../src/features/segments/node-segments.js';
import { reconcile } from '../../../src/features/segments/reconcile-memberships.js';
import { batchesOf } from '../../../src/lib/async/batches.js';
import { anyCall } from '../../support/open-node.js';
import { DAY_MS, segmentsOf } from '../../support/segments.js';
import { anEvent, anOrder } from '../../support/store-requests.js';
import { openFeatureNode } from '../feature-node.js';

const BY_STATE: Condition = { state: 'orders.placed', gte: 1 };
const BY_EVENTS: Condition = { did: 'order-placed' };
const name = 'buyers';
const isCustomer = ({ aggregateType }: { aggregateType: string }) => aggregateType === 'customer';

/** Ana has an order. The test evaluates persons itself, in place of the job. States and events come through `calls`. */
async function withSegment(condition: Condition) {
  const opened = await openFeatureNode();
  opened.withholdContents();
  const { services, histories, profiles } = opened.people;
  const shared = {
    services,
    histories,
    reconciler: profiles.reconciler,
    homeOf: () => ({ admit: () => () => undefined, check() {} }),
    definitions: new DefinitionStore(services, opened.node.engine.catalog),
    catalog: opened.node.engine.catalog,
  };
  const part = { start: 0, end: HASH_SPACE_SIZE, nextHash: 0, builtRevision: 0, asOfMs: 0 };
  const segments = new NodeSegments({
    ...shared,
    progress: async () => ({ parts: [part], counts: [{ members: 0, failed: 0 }] }),
  });
  await segments.defineSegment({ name, condition: JSON.stringify(condition) }, anyCall);
  await opened.append('ana', anEvent('registered', { name: 'Ana' }), anOrder('1'));
  return {
    ...opened,
    shared,
    part,
    segments,
    evaluate: (customerId: string, backfill?: Backfill) =>
      reconcile(shared, customerId, { sinceMs: 0, backfill }, anyCall),
    members: async () =>
      (await segments.listSegmentMembers({ name, limit: 10, pageToken: '' }, anyCall)).members,
  };
}

describe('the list of members', () => {
  it('is refused while the segment is being built', async () => {
    const { part, members } = await withSegment(BY_STATE);
    Object.assign(part, { builtRevision: -1, nextHash: HASH_SPACE_SIZE / 4 });
    await expect(members()).rejects.toThrow('still being built (25 %)');
  });

  it('has a person once whose customers entered before they were linked', async () => {
    const { append, evaluate, link, members } = await withSegment(BY_STATE);
    await append('ben', anOrder('2'));
    for (const id of ['ana', 'ben']) await evaluate(id);
    await expect.poll(members).toHaveLength(2);
    await link('ana', 'ben');
    expect(await members()).toMatchObject([{ customerIds: ['ana', 'ben'] }]);
  });

  it.each([
    ['leaves it out if the condition needs the state', BY_STATE, []],
    ['has it without a name if the condition needs only events', BY_EVENTS, [{ personId: 'ana', name: '' }]],
  ])("when a person's fold fails, %s", async (_, condition, expected) => {
    const { append, evaluate, fail, members } = await withSegment(condition);
    await evaluate('ana');
    await expect.poll(members).toMatchObject([{ name: 'Ana' }]);
    // The new event ends the cached results.
    await append('ana', anOrder('2'));
    fail('get', 'FOLD_FAILED', isCustomer);
    expect(await members()).toMatchObject(expected);
  });
});

describe('a preview of 606 customers on a busy node', () => {
  const DEADLINE_MS = 1_000_000;

  it('is exact within half of its deadline, and an estimate after that', async () => {
    const { append, calls, clock, shared } = await withSegment(BY_STATE);
    await Promise.all(Array.from({ length: 605 }, (_, at) => append(`c-${at}`, anOrder('1'))));
    const startMs = clock.monotonicMs();
    const evaluated = new Set<string>();
    let eachMs = 0;
    const { get } = calls;
    calls.get = (request, context) => {
      if (isCustomer(request)) evaluated.add(request.customerId);
      return get(request, context);
    };
    const segments = new NodeSegments({
      ...shared,
      services: {
        ...shared.services,
        clock: { ...clock, monotonicMs: () => startMs + evaluated.size * eachMs },
      },
      progress: async () => ({ parts: [], counts: [] }),
    });
    const previewWith = (customerMs: number) => {
      eachMs = customerMs;
      evaluated.clear();
      const context = { ...anyCall, deadlineMs: startMs + DEADLINE_MS };
      return segments.previewSegment({ condition: JSON.stringify(BY_STATE) }, context);
    };
    expect(await previewWith(DEADLINE_MS / 1500)).toMatchObject({ isExact: true, estimate: 606 });
    expect(await previewWith(DEADLINE_MS / 700)).toMatchObject({
      isExact: false,
      sampled: 400,
      customers: 606,
    });
  });
});

describe('an outage fails', () => {
  it('an evaluation, which would otherwise guess the cause of a change', async () => {
    const { node, evaluate, fail } = await withSegment(BY_STATE);
    fail(
      'get',
      'UNAVAILABLE',
      ({ asOf }) => asOf !== undefined && (asOf.kind === 'time' || asOf.revision < 1),
    );
    await expect(evaluate('ana', { cause: 'import', untilMs: 1 })).rejects.toThrow('get has failed');
    expect(await segmentsOf(() => node.store).changes('ana')).toEqual([]);
  });

  it('a preview, which would otherwise count too few', async () => {
    const { segments, fail } = await withSegment(BY_STATE);
    fail('get', 'UNAVAILABLE', isCustomer);
    await expect(segments.previewSegment({ condition: JSON.stringify(BY_STATE) }, anyCall)).rejects.toThrow(
      'get has failed',
    );
  });

  it('an explanation, although too many events do not', async () => {
    const { segments, fail } = await withSegment(BY_STATE);
    const why = () => segments.explainSegment({ name, customerId: 'ana' }, anyCall);
    fail('explain', 'REQUEST_TOO_LARGE');
    expect(await why()).toMatchObject({ reason: { holds: true } });
    fail('explain', 'UNAVAILABLE');
    await expect(why()).rejects.toThrow('explain has failed');
  });
});

it('a person that a build could not evaluate gets its backfill later', async () => {
  const { node, calls, append, evaluate, fail } = await withSegment(BY_STATE);
  await append('ben', anEvent('tagged', { tag: 'a' }));
  const { get } = calls;
  fail('get', 'FOLD_FAILED', isCustomer);
  for (const id of ['ana', 'ben']) await evaluate(id);
  calls.get = get;
  await append('ben', anOrder('2'));
  for (const id of ['ana', 'ben']) await evaluate(id);
  const { changes } = segmentsOf(() => node.store);
  expect(await changes('ana')).toEqual(['backfill-entered buyers: definition']);
  expect(await changes('ben')).toEqual(['entered buyers']);
});

it("an owner that lacks a segment's aggregate does not stop the evaluations", async () => {
  const { node, calls, evaluate } = await withSegment(BY_EVENTS);
  calls.read = () => {
    throw new RingfoldError('UNKNOWN_AGGREGATE', 'the owner lacks it');
  };
  await evaluate('ana');
  expect(await segmentsOf(() => node.store).changes('ana')).toEqual([]);
});

it.each<[string, Condition, number]>([
  ['to find the cause of a change', BY_STATE, 1100],
  ['for a window', { did: 'order-placed', within: '36h' }, 300],
])('an evaluation reads only the end of a long stream %s', async (_, condition, eventsMax) => {
  const { node, calls, clock, append, evaluate } = await withSegment(condition);
  for (let day = 0; day < 15; day++) {
    clock.jump(DAY_MS);
    await append('ana', ...Array.from({ length: 100 }, () => anEvent('tagged', { tag: 'a' })));
  }
  calls.read = async function* (request, context) {
    for await (const batch of node.ownCalls.read(request, context))
      for (const events of batchesOf(batch.events, 50)) yield { ...batch, events };
  };
  expect((await evaluate('ana')).readEvents).toBeLessThan(eventsMax);
});

it('a customer without events is in no segment, even if the condition asks for nothing', async () => {
  const { segments } = await withSegment({ not: BY_STATE });
  expect((await segments.getPersonSegments({ customerId: 'nobody' }, anyCall)).names).toEqual([]);
});

it('a cluster without segments reads no person', async () => {
  const { segments, owner } = await withSegment(BY_STATE);
  await segments.deleteSegment({ name }, anyCall);
  await segments.listSegments({ name: '' }, anyCall);
  const readCustomer = vi.spyOn(owner, 'readCustomer');
  await Promise.all(['ana', 'ben'].map((customerId) => segments.getPersonSegments({ customerId }, anyCall)));
  expect(readCustomer.mock.calls.filter(([{ customerId }]) => customerId !== DEFINITIONS_ID)).toEqual([]);
});

it('a voided order counts neither for one customer nor for linked ones', async () => {
  const { segments, append, link } = await withSegment(BY_EVENTS);
  const count = async () =>
    (await segments.explainSegment({ name, customerId: 'ana' }, anyCall)).reason!.value;
  await append('ana', anOrder('2'));
  await append('ana', { ...anOrder('2'), type: 'order-voided' });
  expect(await count()).toBe(1);
  await append('ben', anOrder('3'));
  await link('ana', 'ben');
  expect(await count()).toBe(2);
});

it('the reason for net sales lists the orders', async () => {
  const { segments } = await withSegment({ netSales: 'USD', gt: 0 });
  const { reason } = await segments.explainSegment({ name, customerId: 'ana' }, anyCall);
  expect(reason).toMatchObject({ holds: true, events: [{ type: 'order-placed', revision: 1 }] });
});
