/** Writes between the reads of one call. */
import { describe, expect, it, vi } from 'vitest';
import type { WantedCustomer } from '../../../src/core/customer-reading.js';
import { builtInModel } from '../../../src/core/shop/built-in-model.js';
import type { CustomerState } from '../../../src/core/shop/customer-state.js';
import { parseJsonBytes, utf8Bytes } from '../../../src/lib/binary/bytes.js';
import { anyCall } from '../../support/open-node.js';
import { listsOf, segmentsOf } from '../../support/segments.js';
import { anAppend, anEvent, anOrder } from '../../support/store-requests.js';
import { openFeatureNode } from '../feature-node.js';

const OVERVIEW = {
  person: { who: 'ana', aggregateType: 'customer' },
  aggregateTypes: [],
  withSegments: true,
  orderLimit: 1000,
};

/** Ana, Ben and Cy are one person with an order each. No segment is defined, so only the test's calls read them. */
async function openPerson() {
  const shop = await openFeatureNode(builtInModel);
  const { node, append, link } = shop;
  let orderCount = 0;
  const order = (id: string) => append(id, anOrder(`${id}-${++orderCount}`));
  for (const id of ['ana', 'ben', 'cy']) await order(id);
  for (const id of ['ben', 'cy']) await link('ana', id);
  /** Runs the task before each read of a customer, except for the task's own reads. */
  function beforeReads(task: (customerId: string) => unknown): void {
    const call = node.readCustomer;
    let earlier: Promise<unknown> = Promise.resolve();
    const read = (wanted: WantedCustomer, context: typeof anyCall) => {
      if (context.principal !== 'reader') return call(wanted, context);
      const answer = earlier.then(() => task(wanted.customerId)).then(() => call(wanted, context));
      earlier = answer.catch(() => undefined);
      return answer;
    };
    Object.assign(node, { readCustomer: read });
  }
  const reader = { ...anyCall, principal: 'reader' };
  async function overview() {
    const { person, orders } = await node.store.getPersonOverview(OVERVIEW, reader);
    const state = person.state.length > 0 ? parseJsonBytes<CustomerState>(person.state) : undefined;
    const ids = person.customers.map(({ customerId }) => customerId);
    return { ids, state, orderIds: orders?.orders.map(({ id }) => id) ?? [] };
  }
  return { ...shop, order, beforeReads, overview, reader };
}

/** The orders are numbered as they are stored, so those of one moment have no gap. */
function hasNoGap(orderIds: readonly string[]): boolean {
  return Math.max(...orderIds.map((id) => Number(id.split('-')[1]))) === orderIds.length;
}

describe('a reading', () => {
  it.each(['ana', 'ben', 'cy'])(
    'a person whose customer %s is written without pause is of one moment',
    async (id) => {
      const { order, beforeReads, overview } = await openPerson();
      let isFirst = true;
      beforeReads(async (readId) => {
        // Whoever has read Ana before this order, and the busy customer after the next one, has a gap.
        if (readId === 'ben' && isFirst) {
          isFirst = false;
          await order('ana');
        }
        await order(id);
      });
      for (const _ of ['cold', 'cached']) {
        const { state, orderIds } = await overview();
        expect([hasNoGap(orderIds), state!.orders.placed]).toEqual([true, orderIds.length]);
      }
    },
  );

  it('two customers that are written without pause give one set of heads, with every acknowledged write', async () => {
    const { order, beforeReads, overview } = await openPerson();
    let readCount = 0;
    beforeReads(async () => {
      readCount++;
      for (const id of ['ana', 'ben']) await order(id);
    });
    const { state, orderIds } = await overview();
    expect(state!.orders.placed).toBe(orderIds.length);
    expect(orderIds).toEqual(expect.arrayContaining(['ana-1', 'ben-2', 'cy-3']));
    expect(readCount).toBeLessThan(150);
  });

  it('a customer that is removed between two reads is left out whole', async () => {
    const { node, beforeReads, overview } = await openPerson();
    const seen = new Set<string>();
    let removal: Promise<unknown> | undefined;
    beforeReads(async (id) => {
      if (seen.has('ben')) removal ??= node.store.remove({ customerId: 'ben' }, anyCall);
      await removal;
      seen.add(id);
    });
    const { ids, state, orderIds } = await overview();
    expect([ids, state!.orders.placed, orderIds.sort()]).toEqual([['ana', 'cy'], 2, ['ana-1', 'cy-3']]);
  });

  it('a redaction between the state and the pages of a long history starts the read again', async () => {
    const { node, reader } = await openPerson();
    const orders = Array.from({ length: 100 }, (_, at) => anOrder(`dee-${at}`, 10));
    await node.store.append(anAppend('dee', orders), anyCall);
    const { read } = node.ownCalls;
    const total = {
      customerId: 'dee',
      aggregateType: 'customer',
      revision: 0,
      path: ['total', 'amountMinor'],
    };
    let redaction: Promise<unknown> | undefined;
    const redactingRead: typeof read = async function* (request, context) {
      if (request.limit > 1 && context.principal === 'reader')
        redaction ??= node.store.redact({ ...total, replacement: utf8Bytes('0') }, anyCall);
      if (context.principal === 'reader') await redaction;
      yield* read(request, context);
    };
    Object.assign(node.ownCalls, { read: redactingRead });
    const request = { ...OVERVIEW, person: { ...OVERVIEW.person, who: 'dee' } };
    const { person, orders: page } = await node.store.getPersonOverview(request, reader);
    const { placedMinor } = parseJsonBytes<CustomerState>(person.state).spend.USD!;
    expect([placedMinor, page!.netSales[0]!.amountMinor]).toEqual([990, 990]);
  });
});

it('a read that redactions keep overtaking is refused by name', async () => {
  const { node, append, reader } = await openPerson();
  await append('dee', ...Array(100).fill(anEvent('tagged', { tag: 'a' })));
  const { read } = node.ownCalls;
  let revision = 0;
  const redactingRead: typeof read = async function* (request, context) {
    const tag = { customerId: 'dee', aggregateType: 'customer', revision, path: ['tag'] };
    if (context.principal === 'reader') {
      revision++;
      await node.store.redact({ ...tag, replacement: utf8Bytes('"b"') }, anyCall);
    }
    yield* read(request, context);
  };
  Object.assign(node.ownCalls, { read: redactingRead });
  await expect(node.store.listOrders({ who: 'dee', limit: 1, pageToken: '' }, reader)).rejects.toMatchObject({
    code: 'UNAVAILABLE',
    message: 'other calls keep changing the person; try again',
  });
});

it('conditions on orders read no events again until the person has new ones', async () => {
  const { node, clock, append, order } = await openPerson();
  await append('ben', ...Array.from({ length: 500 }, (_, at) => anOrder(`old-${at}`, 10)));
  await node.start({ client: 'node:1', control: 'node:2' });
  const { of } = segmentsOf(() => node.store);
  const { built } = listsOf(
    () => node.store,
    () => clock,
  );
  await built('big', { netSales: 'USD', gte: 5000 });
  await built('regulars', { did: 'order-placed', gte: 504 });
  expect(await of('ana')).toEqual(['big']);
  const read = vi.spyOn(node.ownCalls, 'read');
  await node.store.append(anAppend('cy', [anEvent('page', {})], { aggregateType: 'activity' }), anyCall);
  expect([await of('ana'), await of('ben'), read.mock.calls]).toEqual([['big'], ['big'], []]);
  await order('cy');
  expect(await of('ana')).toEqual(['big', 'regulars']);
});
