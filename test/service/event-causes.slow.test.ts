/** A renewal from end to end: its timer has a date, and every interface shows the cause of its event. */
import { promisify } from 'node:util';
import { credentials, Client as GrpcClient, Metadata } from '@grpc/grpc-js';
import { expect, expectTypeOf, it, onTestFinished } from 'vitest';
import { CUSTOMER_STORE_SERVICE } from '../../src/api/customer-store-service.js';
import {
  type Client,
  connect,
  defineAggregate,
  type EventCause,
  type NewTimer,
} from '../../src/client/index.js';
import type { Delivery, TakeRequest } from '../../src/core/consumers.js';
import { z } from '../../src/core/model/index.js';
import { utf8Text } from '../../src/lib/binary/bytes.js';
import { collect } from '../support/collect.js';
import { startGuardedNode } from '../support/guarded-node.js';
import { askHttp } from '../support/http-api.js';
import { runAt, startRealNode } from '../support/real-node.js';
import { TestCluster } from '../support/restoring.js';
import { sqlAt } from '../tools/sql.js';

const TAGGED = { type: 'tagged', data: { tag: 'pro' }, metadata: { correlationId: 'c-1' } };
const POINTS = { type: 'loyalty-points-earned', data: { points: 1 } };
const OPTIONS = { from: 'beginning', eventTypes: ['tagged'] } as const;

const renewing = (client: Client, at: NewTimer['at'] & {}) =>
  client.consume(
    'renewals',
    { ...OPTIONS, onTimer: ({ customerId }) => ({ append: [{ customerId, events: POINTS }] }) },
    () => ({ later: [{ name: 'renew', at }] }),
  );

async function renewalIn(client: Client) {
  await expect.poll(() => collect(client.read('ana'))).toHaveLength(2);
  const [first, renewal] = await collect(client.read('ana'));
  const causedBy = { appendId: first!.appendId, aggregate: 'customer', revision: 0, timer: 'renew' };
  expect(renewal!.metadata).toEqual({ consumerChain: ['renewals'], causedBy, correlationId: 'c-1' });
  expectTypeOf(renewal!.metadata.causedBy).toEqualTypeOf<EventCause | undefined>();
  return renewal!;
}

it('the client, HTTP, the command and SQL show the cause', async () => {
  const node = await startRealNode({ partitions: 2 });
  onTestFinished(() => node.stop());
  await using client = connect(node.address);
  await client.append('ana', TAGGED);
  await using _consumer = renewing(client, '2020-01-31');
  const { metadata } = await renewalIn(client);
  const { json } = await askHttp(node.controlHttpUrl!, 'GET /v1/customers/ana/events');
  expect(json.events[1].metadata).toEqual(metadata);
  const { stdout } = await runAt(node, ['events', 'ana', '--json']);
  expect(JSON.parse(stdout.split('\n')[1]!).metadata).toEqual(metadata);
  const query = `select e.type, cause.type as cause from events e join events cause
    on cause.append_id = (e.metadata->>'$.causedBy.appendId')
    and cause.aggregate = (e.metadata->>'$.causedBy.aggregate')
    and cause.revision = (e.metadata->>'$.causedBy.revision')::bigint
    and (cause.customer_id = e.customer_id) = ((e.metadata->>'$.causedBy.otherCustomer') is null)`;
  expect(await sqlAt(node.address).rows(query)).toEqual([[POINTS.type, TAGGED.type]]);
});

it('a timer keeps its cause through a backup and a restore', async () => {
  const source = await TestCluster.start({ partitions: 2 });
  await source.client.append('ana', TAGGED);
  const options = { ...OPTIONS, onTimer: () => Promise.reject(new Error('not yet')), onError() {} };
  const before = source.client.consume('renewals', options, () => ({ later: [{ name: 'renew', at: 0 }] }));
  await expect.poll(() => source.client.consumers.list()).toMatchObject([{ waiting: 1 }]);
  await before.close();
  const directory = await source.backUp();
  const target = await TestCluster.start({ partitions: 3 });
  await target.restore(directory);
  await using _consumer = renewing(target.client, '2100-01-01');
  await renewalIn(target.client);
});

it('a masked account sees neither a cause nor a copied correlation id', async () => {
  const events = { noted: { schema: z.object({}), mask: [], fold: () => 0 } };
  const open = defineAggregate({ type: 'open', stateVersion: 1, initial: 0, mask: [], events });
  const guarded = await startGuardedNode({ aggregates: [open] });
  onTestFinished(() => guarded.stop());
  const { root } = guarded;
  const masked = guarded.clientWith(await guarded.grant('support', { read: ['*'], masked: true }));
  await root.append('ana', TAGGED);
  await using _consumer = root.consume('notes', OPTIONS, ({ customerId }) => ({
    append: [
      { customerId, events: POINTS },
      { customerId, aggregate: 'open', events: { type: 'noted', data: {} } },
    ],
  }));
  const last = async (client: Client, aggregate: string) =>
    (await collect(client.read('ana', { aggregate }))).at(-1)?.metadata;
  await expect.poll(() => last(root, 'open')).toMatchObject({ correlationId: 'c-1' });
  expect(await last(masked, 'open')).toEqual({});
  expect(await last(masked, 'customer')).toEqual({});
});

it('a masked consumer does not get a copied correlation id with its refused write', async () => {
  const guarded = await startGuardedNode();
  onTestFinished(() => guarded.stop());
  const token = await guarded.grant('mail', { read: ['*'], append: ['*'], consumers: ['*'], masked: true });
  await guarded.root.append('ana', TAGGED);
  // The Node.js client does not show the metadata of a refused write, but the protocol has it.
  const grpc = new GrpcClient(guarded.node.address, credentials.createInsecure());
  onTestFinished(() => grpc.close());
  const headers = Metadata.fromHttp2Headers({ authorization: `Bearer ${token}` });
  const { path, requestSerialize, responseDeserialize } = CUSTOMER_STORE_SERVICE.takeEvents;
  const request: TakeRequest = {
    nodeId: '',
    consumer: { name: 'mail', aggregateTypes: ['customer'], eventTypes: ['tagged'], refusalMode: 'handle' },
    start: { kind: 'beginning' },
    sessionId: 'raw',
    capacity: 1,
    waitMs: 100,
    receivedId: 0,
    isLeaving: false,
    doneIds: [],
  };
  const take = promisify<readonly Delivery[] | undefined>((callback) =>
    grpc.makeUnaryRequest(path, requestSerialize, responseDeserialize, request, headers, callback),
  );
  const { promise: isRefused, resolve } = Promise.withResolvers<void>();
  const onRefused = () => {
    resolve();
    throw new Error('leave it to the next process');
  };
  const consumer = guarded.root.consume('mail', { ...OPTIONS, onRefused, onError() {} }, () => ({
    append: [{ customerId: 'ana', events: { ...POINTS, data: {} } }],
  }));
  await isRefused;
  await consumer.close();
  const fields = async () => {
    const subject = (await take())?.[0]?.subject;
    if (subject?.kind !== 'refusal') return undefined;
    return Object.keys(JSON.parse(utf8Text(subject.refusal.write.streams[0]!.events[0]!.metadata)));
  };
  await expect.poll(fields).toBeDefined();
  expect(await fields()).toEqual(['consumerChain', 'causedBy']);
});
