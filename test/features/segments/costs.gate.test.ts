/** What a build, an evaluation and an export cost for each person, in promises and in reads. */
import { promiseHooks } from 'node:v8';
import { expect, it } from 'vitest';
import { builtInModel } from '../../../src/core/shop/built-in-model.js';
import type { Condition } from '../../../src/core/shop/segments.js';
import { Cluster } from '../../scenarios/support/cluster.js';
import { anyCall } from '../../support/open-node.js';
import { peopleOf } from '../../support/people.js';
import { segmentsOf } from '../../support/segments.js';
import { anEvent, anOrder } from '../../support/store-requests.js';

const PERSON_COUNT = 150;
const MEMBER_COUNT = PERSON_COUNT / 5;
/** Virtual time in which each kind of work ends. */
const WORK_MS = 10_000;
const IDS = Array.from({ length: PERSON_COUNT }, (_, at) => `buyer-${at}`);
const LAPSED: Condition = {
  all: [
    { state: 'spend.USD.placedMinor', gte: 5000 },
    { consent: 'email-marketing' },
    { not: { did: 'tagged', within: '90d' } },
  ],
};
const OTHERS: Record<string, Condition> = {
  vip: { state: 'tags', contains: 'vip' },
  frequent: { did: 'order-placed', gte: 30 },
  named: { did: 'order-placed', where: { orderId: 'rare' } },
  valuable: { netSales: 'USD', gte: 1_000_000 },
};

/** A node on a virtual clock, so that its timers make the same promises in every run. */
async function openShop(isLinked: boolean) {
  const cluster = new Cluster({ model: builtInModel });
  const [{ node }] = await cluster.start('a');
  const { append, link } = peopleOf(() => node.store);
  const add = async (id: string, at: number) => {
    await append(
      id,
      anEvent('consent-given', { purpose: 'email-marketing' }),
      anOrder(id, at % 5 ? 10 : 5000),
    );
    if (!isLinked) return;
    await append(`guest-of-${id}`, anOrder(`guest-${at}`, 10));
    await link(id, `guest-of-${id}`);
  };
  await cluster.run(Promise.all(IDS.map(add)));

  let readCount = 0;
  for (const [calls, name] of [
    [node.ownCalls, 'get'],
    [node.ownCalls, 'read'],
    [node, 'readCustomer'],
  ] as const) {
    const call = Reflect.get(calls, name) as (...all: unknown[]) => unknown;
    const counting = (request: { customerId: string }, context: unknown) => {
      if (request.customerId.includes('buyer')) readCount++;
      return call(request, context);
    };
    Object.assign(calls, { [name]: counting });
  }

  async function totalOf(work: () => Promise<unknown>) {
    let promiseCount = 0;
    readCount = 0;
    const stopCounting = promiseHooks.onInit(() => promiseCount++);
    await Promise.all([work(), cluster.pass(WORK_MS)]).finally(() => stopCounting());
    return promiseCount;
  }

  /** Returns the costs for each unit of the work, with all that it causes, and without those of an idle node. */
  async function costOf(unitCount: number, work: () => Promise<unknown>) {
    const promiseCount = await totalOf(work);
    const reads = readCount / unitCount;
    return { promises: (promiseCount - (await totalOf(async () => {}))) / unitCount, reads };
  }
  return { cluster, node, append, costOf, ...segmentsOf(() => node.store) };
}

type Work = 'count' | 'build' | 'export' | 'append';

/** For each person, or each member of an export. An append's include the append, and its search for a copy. */
const BOUNDS: {
  who: string;
  isLinked: boolean;
  promises: Record<Work, number>;
  reads: Record<Work, number>;
}[] = [
  {
    who: 'a lone customer',
    isLinked: false,
    promises: { count: 6, build: 12, export: 65, append: 75 },
    reads: { count: 0.1, build: 0, export: 2, append: 2.1 },
  },
  {
    who: 'two linked customers',
    isLinked: true,
    promises: { count: 60, build: 190, export: 80, append: 140 },
    reads: { count: 5, build: 7, export: 4, append: 7.1 },
  },
];

it.each(BOUNDS)('the work for $who takes few promises and reads', async (bounds) => {
  const { cluster, node, append, costOf, define, get, members } = await openShop(bounds.isLinked);
  const expectWithin = async (name: Work, unitCount: number, work: () => Promise<unknown>) => {
    const { promises, reads } = await costOf(unitCount, work);
    expect(promises, `promises of the ${name}`).toBeLessThanOrEqual(bounds.promises[name]);
    expect(reads, `reads of the ${name}`).toBeLessThanOrEqual(bounds.reads[name]);
  };
  const list = { sort: 'net-sales', descending: true, recount: false, partial: true, limit: 1 } as const;
  await expectWithin('count', PERSON_COUNT, async () => node.store.listPersons(list, anyCall));
  expect((await cluster.run(node.store.listPersons(list, anyCall))).count).toBe(PERSON_COUNT);

  await expectWithin('build', PERSON_COUNT, () => define('lapsed', LAPSED));
  expect(await cluster.run(get('lapsed'))).toMatchObject({ status: 'live', count: MEMBER_COUNT });

  await expectWithin('export', MEMBER_COUNT, async () =>
    expect(await members('lapsed')).toHaveLength(MEMBER_COUNT),
  );

  await cluster.run(Promise.all(Object.entries(OTHERS).map(([name, condition]) => define(name, condition))));
  await cluster.pass(WORK_MS);
  const order = (id: string) => append(id, anOrder(id === IDS[0] ? 'rare' : `second-${id}`, 1));
  await expectWithin('append', PERSON_COUNT, () => Promise.all(IDS.map(order)));
  expect(await cluster.run(get('named'))).toMatchObject({ count: 1 });
});
