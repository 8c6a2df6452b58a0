/** Reports on a second node, whose calls a test can count and delay. */
import { createHash } from 'node:crypto';
import { expect, it } from 'vitest';
import type { StreamEvents } from '../../../src/core/customer-store.js';
import { RingfoldError } from '../../../src/core/errors.js';
import { REPEATS_MAX } from '../../../src/core/retry-budget.js';
import { builtInModel } from '../../../src/core/shop/built-in-model.js';
import { removalConflict } from '../../../src/core/stream/removal-guard.js';
import { NodePeople } from '../../../src/features/people/node-people.js';
import { listOrders } from '../../../src/features/reports/person-orders.js';
import { Reporter } from '../../../src/features/reports/reporter.js';
import { SaleWriter } from '../../../src/features/reports/sale-writer.js';
import { onceBuilt } from '../../support/once-built.js';
import { anyCall } from '../../support/open-node.js';
import { anIdentify, orderOnDay } from '../../support/people.js';
import { day, orderReport, paymentReport } from '../../support/reports.js';
import { eventsOf } from '../../support/store-requests.js';
import { openFeatureNode } from '../feature-node.js';

const digest = (bytes: Uint8Array) => createHash('sha256').update(bytes).digest().subarray(0, 16);

async function open() {
  const opened = await openFeatureNode(builtInModel);
  const { node, calls } = opened;
  const parts = { ...opened.environment, digest, people: new NodePeople(opened.environment) };
  const newReporter = () => {
    const reporter = new Reporter({ ...parts, admission: node.features.admission }, new SaleWriter(parts));
    return (report: unknown) => onceBuilt(() => reporter.report({ report }, anyCall));
  };
  return {
    ...opened,
    newReporter,
    report: newReporter(),
    page: (pageToken = '') => listOrders(parts, { who: 'ana', limit: 1000, pageToken }, anyCall),
    /** Runs the task once, just before the next append of sales to that customer. */
    beforeAppend(customerId: string, task: () => Promise<unknown>) {
      let isDue = true;
      const before = async (id: string, { aggregateType }: StreamEvents) => {
        if (!isDue || id !== customerId || aggregateType !== 'customer') return;
        isDue = false;
        await task();
      };
      calls.append = async (request, context) => {
        await before(request.customerId, request);
        return await node.ownCalls.append(request, context);
      };
      calls.write = async (request, context) => {
        await before(request.customerId, request.streams[0]!);
        return await node.ownCalls.write(request, context);
      };
    },
  };
}

it('stores the payments that 50 nodes report for one order', async () => {
  const { report, newReporter, page } = await open();
  await report(orderReport());
  await Promise.all(
    Array.from({ length: 50 }, (_, at) =>
      newReporter()(paymentReport({ id: `p${at % 40}`, amountMinor: 10 })),
    ),
  );
  expect((await page()).orders).toMatchObject([{ paidMinor: 400 }]);
});

it.each([
  ['an order', orderReport()],
  ['a profile', { source: 'crm', customerId: 'ana', profile: { name: 'Ana' } }],
])('gives %s one budget for conflicts and removals together', async (_, sent) => {
  const { node, calls, people, newReporter, withholdContents } = await open();
  withholdContents();
  await people.identify(anIdentify({ customerId: 'ana' }), anyCall);
  // This report waits for the indexes, so that the next one is sent only once.
  await newReporter()(orderReport({ id: 'first' }, { customerId: 'ben' }));
  let [writeCount, getCount] = [0, 0];
  calls.get = (request, context) => {
    getCount++;
    return node.ownCalls.get(request, context);
  };
  // Each removal starts the loop for conflicts again, before a limit of its own could end it.
  calls.append = calls.write = async () => {
    throw ++writeCount % 20 === 0
      ? removalConflict('ana', writeCount)
      : new RingfoldError('REVISION_CONFLICT', 'another call was faster');
  };
  await expect(newReporter()(sent)).rejects.toMatchObject({
    code: 'UNAVAILABLE',
    message: expect.stringContaining('other calls keep changing'),
  });
  expect(writeCount).toBe(1 + REPEATS_MAX);
  expect(getCount).toBeLessThan(10 * REPEATS_MAX);
});

it('decides a profile again if a later statement comes between its read and its write', async () => {
  const { node, calls, report, person } = await open();
  const named = (name: string, asOf: unknown) => ({
    source: 'crm',
    customerId: 'ana',
    asOf,
    profile: { name },
  });
  await report(named('First', day(1)));
  calls.write = async (request, context) => {
    calls.write = node.ownCalls.write;
    await node.store.report({ report: named('Latest', day(3)) }, anyCall);
    return await node.ownCalls.write(request, context);
  };
  expect(await report(named('Second', day(2)))).toMatchObject({
    events: [],
    warnings: [{ code: 'outdated' }],
  });
  expect((await person('ana')).state).toMatchObject({ profile: { name: 'Latest' } });
});

it('reads a long history once for all reports, and once for all pages', async () => {
  const { node, calls, append, report, page } = await open();
  for (const part of [1, 2, 3])
    await append('ana', ...Array.from({ length: 700 }, (_, at) => orderOnDay(part, `${part}-${at}`, 1)));
  await report(orderReport());
  const { nextPageToken } = await page();
  let readCount = 0;
  calls.read = async function* (request, context) {
    for await (const batch of node.ownCalls.read(request, context)) {
      readCount += batch.events.length;
      yield batch;
    }
  };
  await append('ana', orderOnDay(4, 'appended', 3400));
  expect((await report(orderReport({ id: 'appended' }))).events).toMatchObject([{ type: 'order-reported' }]);
  expect((await page(nextPageToken)).orders).toHaveLength(1000);
  expect(readCount).toBeLessThan(10);
  expect((await page()).orderCount).toBe(2102);
});

it('leaves nothing of a person who is removed meanwhile', async () => {
  const { node, report, beforeAppend, removePerson } = await open();
  beforeAppend('ana', () => removePerson('ana'));
  expect((await report(orderReport())).status).toBe('suppressed');
  expect(await eventsOf(node.store, 'ana')).toEqual([]);
});

it('does not bring back a buyer who is removed meanwhile', async () => {
  const { node, report, beforeAppend, removePerson } = await open();
  await report(orderReport());
  beforeAppend('ana', () => removePerson('ana'));
  expect(await report(paymentReport({}, { customerId: 'payer' }))).toMatchObject({ status: 'suppressed' });
  expect(await eventsOf(node.store, 'ana')).toEqual([]);
});

it("stores a new buyer's sale alone if the owner refuses it together with the address", async () => {
  const { node, calls, report } = await open();
  const refuse = () => Promise.reject(new RingfoldError('RULE_REFUSED', 'no addresses'));
  calls.write = refuse;
  calls.append = (request, context) =>
    request.events.some(({ type }) => type === 'email-changed')
      ? refuse()
      : node.ownCalls.append(request, context);
  const { customerId } = await report(orderReport({}, { customerId: undefined, email: 'ana@example.com' }));
  expect(await eventsOf(node.store, customerId)).toMatchObject([{ type: 'order-placed' }]);
});

it('finishes an interrupted move when the report is repeated', async () => {
  const { report, beforeAppend, page, person } = await open();
  await report(paymentReport({}, { customerId: 'payer' }));
  beforeAppend('payer', () => Promise.reject(new Error('the node has stopped')));
  await expect(report(orderReport())).rejects.toThrow('has stopped');
  expect(await report(orderReport())).toMatchObject({ status: 'stored', warnings: [{ code: 'moved' }] });
  expect((await page()).orders).toMatchObject([{ paidMinor: 3400 }]);
  expect(JSON.stringify((await person('payer')).state)).not.toMatch(/\b3400\b/);
});

it("stores an import's tags", async () => {
  const tags = { kind: 'all', names: ['gold'] };
  const row = {
    source: 'crm',
    customerId: 'ana',
    asOf: day(1),
    profile: {},
    import: { metadata: { list: { name: 'crm' } }, tags },
  };
  expect((await (await open()).report(row)).events).toEqual([{ type: 'tagged', data: { tag: 'gold' } }]);
});
