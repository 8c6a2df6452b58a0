import { expect, test } from 'vitest';
import type { Delivery, DeliveryDone } from '../../src/core/consumers.js';
import { utf8Bytes } from '../../src/lib/binary/bytes.js';
import { anyCall } from '../support/open-node.js';
import { Cluster } from './support/cluster.js';
import { placeOrder } from './support/steps.js';

const CONSUMER = { name: 'mail', aggregateTypes: ['customer'], eventTypes: [] };
const PROCESS = { nodeId: '', sessionId: 'process' };
/** The node reads the stream's row to keep this state. */
const DONE: DeliveryDone = { kind: 'done', state: utf8Bytes('1'), writes: [], later: [], cancelled: [] };

test("a read that the disk refuses does not count as a failure of a consumer's handler", async () => {
  const cluster = new Cluster();
  const [a] = await cluster.start('a');
  const { consumers } = a.node;
  const takeAfter = async (receivedId: number) => {
    const request = {
      ...PROCESS,
      consumer: CONSUMER,
      start: { kind: 'beginning' } as const,
      capacity: 1,
      waitMs: 100,
      receivedId,
      isLeaving: false,
      doneIds: [],
    };
    const taken: Delivery[] = [];
    await cluster.eventually(
      'the process gets an event',
      async () => taken.push(...(await consumers.takeEvents(request, anyCall))) > 0,
    );
    return taken[0]!;
  };
  const finish = async ({ id }: Delivery) => {
    const request = { ...PROCESS, consumer: CONSUMER.name, deliveries: [{ id, outcome: DONE }] };
    const [refusal] = await cluster.run(consumers.finishEvents(request, anyCall));
    return refusal?.code;
  };
  await placeOrder(cluster, a, 'ada', 'first');
  const first = await takeAfter(0);

  const read = a.disk.failReads(({ kind, isScan }) => kind === 'total' && !isScan);
  const refusal = await finish(first);
  read.end();
  expect(read.hasCaught, "the node has read the stream's row").toBe(true);
  // A client reports any other refusal as a failed attempt of its handler.
  expect(refusal).toBe('CANCELLED');

  const again = await takeAfter(first.id);
  expect(again).toMatchObject({ key: first.key, attempt: 1, losses: 0 });
  expect(await finish(again)).toBeUndefined();
});
