import { expect, it, vi } from 'vitest';
import { LIMITS } from '../../../src/core/limits.js';
import { createModel, customer, defineAggregate, z } from '../../../src/core/model/index.js';
import type { NodePeople } from '../../../src/features/people/node-people.js';
import { type HistoryRequest, MergedHistory } from '../../../src/features/person-reads/merged-history.js';
import { utf8Text } from '../../../src/lib/binary/bytes.js';
import type { RingfoldNode } from '../../../src/service/node.js';
import { retain } from '../../support/job-rounds.js';
import { anyCall } from '../../support/open-node.js';
import { onDay } from '../../support/people.js';
import { anAppend, anEvent } from '../../support/store-requests.js';
import { openFeatureNode } from '../feature-node.js';

const LARGE_BYTES = 128 * 1024;
const VISITS = { who: 'ana', aggregateType: 'visits' };
const COUNT = { customerId: 'ana', aggregateType: 'visits', path: ['count'] };

const modelWith = (options: { merge?: true; retain?: { maxCount: number } }) =>
  createModel([
    customer,
    defineAggregate({
      type: 'visits',
      stateVersion: 1,
      initial: { count: 0 },
      events: {
        seen: { schema: z.strictObject({ page: z.string() }), fold: ({ count }) => ({ count: count + 1 }) },
      },
      ...options,
    }),
  ]);

const shortHistory = ({ services }: NodePeople, request: HistoryRequest) =>
  services.readings.run(anyCall, (reading) => MergedHistory.ifShort(services.clock, request, reading));

async function visit({ store }: RingfoldNode, customerId: string, count: number, sizeBytes = 1) {
  const events = [anEvent('seen', { page: 'a'.repeat(sizeBytes) })];
  for (let at = 0; at < count; at++)
    await store.append(anAppend(customerId, events, { aggregateType: 'visits' }), anyCall);
}

it('a person has no merged state if an earlier model has truncated one of its streams', async () => {
  const { node, people, link } = await openFeatureNode(
    modelWith({ retain: { maxCount: 2 } }),
    modelWith({ merge: true }),
  );
  await visit(node, 'ana', 30);
  await visit(node, 'ben', 1);
  for (const partition of node.partitions) await retain(partition);
  await link('ana', 'ben');
  const { state, customers } = await people.person(VISITS, anyCall);
  expect(utf8Text(state)).toBe('');
  expect(customers.map((one) => utf8Text(one.state))).toEqual(['{"count":30}', '{"count":1}']);
  await expect(people.explainPerson(COUNT, anyCall)).rejects.toThrow('none for the person');
});

it("a person's separate states are refused while their nodes have different state versions", async () => {
  const { node, calls, people, withholdContents, link } = await openFeatureNode(modelWith({}));
  withholdContents();
  for (const id of ['ana', 'ben']) await visit(node, id, 1);
  await link('ana', 'ben');
  calls.get = async (request, context) => ({
    ...(await node.ownCalls.get(request, context)),
    ...(request.customerId === 'ben' && { stateVersion: 2 }),
  });
  await expect(people.person(VISITS, anyCall)).rejects.toMatchObject({ code: 'MODEL_OUTDATED' });
});

it('an explanation whose events do not fit one answer is refused, and not shortened', async () => {
  const { node, people, link } = await openFeatureNode(modelWith({ merge: true }));
  for (const id of ['ana', 'ben'])
    await visit(node, id, LIMITS.explainedBytesMax / LARGE_BYTES / 2, LARGE_BYTES);
  await link('ana', 'ben');
  await expect(people.explainPerson(COUNT, anyCall).then(({ events }) => events.length)).rejects.toThrow(
    'do not fit one answer',
  );
});

it('a stream is not read to its end once a history exceeds its page', async () => {
  const { node, calls, people } = await openFeatureNode(modelWith({ merge: true }));
  await visit(node, 'ana', 48, LARGE_BYTES);
  let eventCount = 0;
  vi.spyOn(calls, 'read').mockImplementation(async function* (request, context) {
    for await (const batch of node.store.read(request, context)) {
      eventCount += batch.events.length;
      yield batch;
    }
  });
  const request = { customers: [{ customerId: 'ana' }], aggregateType: 'visits' };
  expect(await shortHistory(people, request)).toBeUndefined();
  expect(eventCount).toBeLessThan(48);
});

it('no further stream is read once a history exceeds its page', async () => {
  const { node, calls, people, withholdContents } = await openFeatureNode(modelWith({ merge: true }));
  withholdContents();
  const customers = Array.from({ length: 32 }, (_, at) => ({ customerId: `c${at}` }));
  for (const { customerId } of customers) await visit(node, customerId, 1, LARGE_BYTES);
  const read = vi.spyOn(calls, 'read');
  expect(await shortHistory(people, { customers, aggregateType: 'visits' })).toBeUndefined();
  expect(read.mock.calls.length).toBeLessThan(customers.length);
});

it.each([
  ['has', { 'cancellation-corrected': z.unknown() }, 1],
  ['lacks', {}, 0],
  ['refuses', { 'cancellation-corrected': z.never() }, 0],
])('a person has a state if the model %s the event that would adjust it', async (_, more, count) => {
  const schemas = { 'order-placed': z.unknown(), 'order-cancelled': z.unknown(), ...more };
  const fold = (types: string[], { type }: { type: string }) => [...types, type];
  const events = Object.fromEntries(
    Object.entries(schemas).map(([type, schema]) => [type, { schema, fold }]),
  );
  const own = defineAggregate({ type: 'customer', stateVersion: 1, initial: [] as string[], events });
  const { append, link, person, clock } = await openFeatureNode(createModel([own]));
  const order = (type: string, amountMinor: number) =>
    onDay(1, type, { orderId: '1', itemCount: 1, total: { amountMinor, currency: 'EUR' } });
  await append('ana', order('order-placed', 50), order('order-cancelled', 50));
  clock.jump(1000);
  await append('ben', order('order-placed', 80));
  await link('ana', 'ben');
  expect((await person<string[]>('ana')).state).toEqual([
    'order-cancelled',
    ...Array(count).fill('cancellation-corrected'),
    'order-placed',
  ]);
});
