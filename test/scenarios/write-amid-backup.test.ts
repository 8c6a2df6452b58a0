import { expect, test } from 'vitest';
import { decodeBackupStep } from '../../src/codec/backup-step.js';
import { decodeCheckpointsChunk } from '../../src/codec/checkpoints-chunk.js';
import { decodeConsumedStream } from '../../src/codec/consumed-stream.js';
import { type Delivery, NO_EFFECTS } from '../../src/core/consumers.js';
import { customerHash } from '../../src/core/hash.js';
import { collect } from '../support/collect.js';
import { anyCall } from '../support/open-node.js';
import { aWrite } from '../support/store-requests.js';
import { Cluster } from './support/cluster.js';
import { placeOrders } from './support/customers.js';
import type { Sent } from './support/network.js';

const CONSUMER = { name: 'tills', aggregateTypes: ['customer'], eventTypes: [] };
const PROCESS = { nodeId: '', sessionId: 'process' };
const SHOPPER = 'ada';
const TILLS = Array.from({ length: 100 }, (_, at) => `till-${at}`);
/** Far longer than a batch takes, and shorter than a backup waits for a node. */
const A_WHILE_MS = 500;

const isWrite = ({ request }: Sent) => request?.kind === 'customer_call' && request.method === 'Write';
const opensMoment = ({ request }: Sent) =>
  request?.kind === 'customer_call' &&
  request.method === 'BackupStep' &&
  decodeBackupStep(request.request).step === 'open';

test("a backup keeps a consumer's write that ends after its target's moment and before its source's", async () => {
  const cluster = new Cluster({ settings: { partitions: 6 } });
  const nodes = await cluster.start('a', 'b', 'c');
  const { clusterId, partitions } = await nodes[0].node.admin.describeCluster();
  const partitionOf = (id: string) => partitions.find(({ end }) => customerHash('', id) < end)!;
  const source = cluster.node(partitionOf(SHOPPER).leaderNodeId);
  const till = TILLS.find((id) => partitionOf(id).leaderNodeId !== source.id)!;
  const target = cluster.node(partitionOf(till).leaderNodeId);
  const { backups } = target.node.admin;

  // A handler's write is on its way to the till.
  await cluster.run(placeOrders(source, SHOPPER, 'tea'));
  const take = {
    ...PROCESS,
    consumer: CONSUMER,
    start: { kind: 'beginning' } as const,
    capacity: 1,
    waitMs: 100,
    receivedId: 0,
    isLeaving: false,
    doneIds: [],
  };
  const taken: Delivery[] = [];
  await cluster.eventually(
    'the process gets the event',
    async () => taken.push(...(await source.node.consumers.takeEvents(take, anyCall))) > 0,
  );
  const write = cluster.network.hold(isWrite);
  const outcome = { ...NO_EFFECTS, writes: [aWrite(till, [{ name: 'last-sale', value: 'tea' }])] };
  const finish = { ...PROCESS, consumer: CONSUMER.name, deliveries: [{ id: taken[0]!.id, outcome }] };
  const finished = source.node.consumers.finishEvents(finish, anyCall);
  await cluster.until('the write is sent', () => write.hasCaught);

  // The till's partition gets its moment, then the write arrives, then the shopper's partition gets its moment.
  const opening = cluster.network.hold((sent) => sent.to === source.id && opensMoment(sent));
  const begun = backups.begin({ clusterId, fromHash: 0 }, anyCall);
  await cluster.until('the backup fixes its moments', () => opening.hasCaught);
  await cluster.pass(A_WHILE_MS);
  write.end();
  await cluster.pass(A_WHILE_MS);
  expect(target.disk.rows({ kind: 'value' }), 'the write has arrived').toHaveLength(1);
  opening.end();
  const { momentId, parts } = await cluster.run(begun);
  await cluster.run(finished);

  const itemsOf = (customerId: string) => {
    const { partition, nodeId } = parts.find((one) => one.partition === partitionOf(customerId).partition)!;
    return cluster.run(collect(backups.read({ clusterId, momentId, partition, nodeId }, anyCall)));
  };
  const summary = (await itemsOf(till)).find((item) => item.kind === 'summary');
  expect(summary?.digests, "the till's part lacks the write").toEqual({});
  const unfinished = (await itemsOf(SHOPPER))
    .flatMap((item) => (item.kind === 'keepers' ? decodeCheckpointsChunk(item.record) : []))
    .flatMap((chunk) => (chunk.kind === 'rows' ? chunk.totals : []))
    .flatMap(({ value }) => decodeConsumedStream(value).writes);
  expect(unfinished.map(({ customerId }) => customerId)).toEqual([till]);
});
