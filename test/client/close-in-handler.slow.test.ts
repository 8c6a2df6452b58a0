import { setImmediate as nextTurn } from 'node:timers/promises';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { type Client, type Consumer, connect } from '../../src/client/index.js';
import type { RunningNode } from '../../src/embedded.js';
import { startRealNode } from '../support/real-node.js';

let node: RunningNode;
let reader: Client;
beforeAll(async () => {
  node = await startRealNode({ partitions: 2 });
  reader = connect(node.address);
  await reader.append('ana', { type: 'tagged', data: { tag: 'vip' } });
});
afterAll(async () => {
  await reader.close();
  await node.stop();
});

/** Starts a consumer whose handler runs `act`, and then returns a value with the consumer's name. */
function consume(client: Client, name: string, act: () => unknown): Consumer {
  return client.consume(name, { from: 'beginning' }, async ({ customerId }) => {
    await nextTurn();
    await act();
    return { values: [{ customerId, name, value: true }] };
  });
}

const expectStored = (name: string) => expect.poll(() => reader.values.get('ana', name)).toBeDefined();

/** Returns a function that resolves once it has been called twice. */
function meeting(): () => Promise<void> {
  const waiting: (() => void)[] = [];
  return () =>
    new Promise((resolve) => {
      if (waiting.push(resolve) === 2) for (const wake of waiting) wake();
    });
}

it('stores the result of a handler that awaits the close of its consumer', async () => {
  const consumer: Consumer = consume(reader, 'own', () => consumer.close());
  await consumer.closed;
  await expectStored('own');
});

it('stores the results of handlers that await the close of their client, and then closes it', async () => {
  const client = connect(node.address);
  const meet = meeting();
  const first = consume(client, 'first', () => meet().then(() => client.close()));
  const second = consume(client, 'second', async () => {
    await meet();
    await first.closed;
  });
  await Promise.all([first.closed, second.closed]);
  await expectStored('first');
  await expectStored('second');
  await expect(client.get('ana')).rejects.toMatchObject({ code: 'CLOSED' });
});

it("lets two handlers close each other's consumers", async () => {
  const meet = meeting();
  const left: Consumer = consume(reader, 'left', () => meet().then(() => right.close()));
  const right: Consumer = consume(reader, 'right', () => meet().then(() => left.close()));
  await Promise.all([left.closed, right.closed]);
  await expectStored('left');
  await expectStored('right');
});

it('waits in full in a shutdown that a handler only starts', async () => {
  const steps: string[] = [];
  let shutdown: Promise<unknown> | undefined;
  const consumer: Consumer = consume(reader, 'started', () => {
    shutdown = consumer.close().then(() => steps.push('close returns'));
  });
  await consumer.closed.then(() => steps.push('closed'));
  await shutdown;
  expect(steps).toEqual(['closed', 'close returns']);
});
