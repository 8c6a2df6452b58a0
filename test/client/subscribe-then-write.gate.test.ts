/** A subscription from now gets what its client writes after the call. A proxy lets the writes overtake it. */
import { status } from '@grpc/grpc-js';
import { expect, it, onTestFinished } from 'vitest';
import { type CallOptions, type Client, connect, type Subscription } from '../../src/client/index.js';
import { collect } from '../support/collect.js';
import { grpcTap } from '../support/grpc-tap.js';
import { startRealNode } from '../support/real-node.js';
import { orderReport } from '../support/reports.js';

const tagged = (tag: string) => ({ type: 'tagged', data: { tag } });
const HAS_WAITED = /^the write has waited until its deadline for this client's subscription/;

async function start(deadlineMs = Number.POSITIVE_INFINITY) {
  const node = await startRealNode({ partitions: 2 });
  onTestFinished(() => node.stop());
  const tap = await grpcTap(node.address);
  const client = connect({ address: tap.address, discover: false, deadlineMs });
  onTestFinished(() => client.close());
  return { node, tap, client };
}

/** Returns the tags up to `last`. */
async function tagsOf(subscription: Subscription): Promise<string[]> {
  const tags: string[] = [];
  for await (const item of subscription) {
    if (item.kind === 'event') tags.push((item.event.data as { tag: string }).tag);
    if (tags.at(-1) === 'last') break;
  }
  return tags;
}

it('gets the appends after the call in their order, although it is not iterated yet', async () => {
  const { tap, client } = await start();
  await client.append('ana', tagged('before'));
  const held = tap.hold('Subscribe');
  const subscription = client.subscribe();
  const appends = ['a', 'b'].map((tag) => client.append('ana', tagged(tag)));
  expect(await client.get('ana')).toMatchObject({ revision: 0n });
  (await held).pass();
  await Promise.all(appends);
  await client.append('ana', tagged('last'));
  expect(await tagsOf(subscription)).toEqual(['a', 'b', 'last']);
});

it('misses nothing if its first attempt breaks, or another subscription begins first', async () => {
  const { tap, client } = await start();
  const first = tap.hold('Subscribe');
  const subscription = client.subscribe();
  const broken = await first;
  const other = client.subscribe();
  const append = client.append('ana', tagged('last'));
  await other[Symbol.asyncIterator]().next();
  const second = tap.hold('Subscribe');
  broken.fail(status.UNAVAILABLE);
  const retry = await second;
  expect(await client.get('ana')).toMatchObject({ status: 'not_found' });
  retry.pass();
  await append;
  expect([await tagsOf(subscription), await tagsOf(other)]).toEqual([['last'], ['last']]);
});

const WRITES: Record<string, (client: Client, options: CallOptions) => Promise<unknown>> = {
  append: (client, options) => client.append('ana', tagged('a'), options),
  appendMany: async (client, options) => {
    const [outcome] = await client.appendMany([{ customerId: 'ana', events: tagged('a') }], options);
    if (!outcome!.ok) throw outcome!.error;
  },
  session: (client, options) => client.session().append('ana', tagged('a'), options),
  write: (client, options) => client.write('ana', { appends: [{ events: tagged('a') }] }, options),
  value: (client, options) => client.values.put('ana', 'cart', 1, options),
  identify: (client, options) => client.identify({ email: 'ana@example.com' }, options),
  link: (client, options) => client.link('ana', 'bob', options),
  unlink: (client, options) => client.unlink('ana', 'bob', options),
  block: (client, options) => client.identifiers.block({ email: 'ana@example.com' }, options),
  report: (client, options) => client.report(orderReport(), options),
  redact: (client, options) => client.redact('ana', 0, 'tag', options),
  restore: (client, options) => client.restore([], options),
};

it('makes every kind of write wait, but only until its own deadline', async () => {
  const { tap, client } = await start();
  void tap.hold('Subscribe');
  client.subscribe();
  for (const [name, write] of Object.entries(WRITES)) {
    const failure = await write(client, { deadlineMs: 100 }).catch((error: unknown) => error);
    expect(failure, name).toMatchObject({
      code: 'DEADLINE_EXCEEDED',
      message: expect.stringMatching(HAS_WAITED),
    });
  }
  expect(tap.take()).toEqual(['Subscribe']);
  expect(await collect(client.list())).toEqual([]);
});

it('does not call the outcome of a removal unknown, if the removal has only waited', async () => {
  const { tap, client } = await start();
  await client.append('ana', tagged('a'));
  void tap.hold('Subscribe');
  client.subscribe();
  const failure = await client.remove('ana', { deadlineMs: 1_000 }).catch((error: Error) => error.message);
  expect(failure).toMatch(HAS_WAITED);
  expect(failure).not.toContain('unknown');
});

it("makes the effects of a consumer's handler wait", async () => {
  const { tap, client } = await start();
  await client.append('bob', tagged('a'));
  const held = tap.hold('Subscribe');
  const subscription = client.subscribe();
  let isHandled = false;
  const consumer = client.consume('copy', { from: 'beginning' }, ({ customerId }) => {
    isHandled = true;
    return customerId === 'bob' ? { append: [{ customerId: 'ana', events: tagged('last') }] } : undefined;
  });
  await expect.poll(() => isHandled).toBe(true);
  expect(await client.get('ana')).toMatchObject({ status: 'not_found' });
  (await held).pass();
  expect(await tagsOf(subscription)).toEqual(['last']);
  await consumer.close();
});

it('ends a waiting write when its signal is aborted, or the client is closed', async () => {
  const { tap, client } = await start();
  void tap.hold('Subscribe');
  client.subscribe();
  const stop = new AbortController();
  const cancelled = client.append('ana', tagged('a'), { signal: stop.signal });
  const closed = client.append('ana', tagged('b'));
  stop.abort();
  await expect(cancelled).rejects.toMatchObject({ code: 'CANCELLED' });
  await client.close();
  await expect(closed).rejects.toMatchObject({ code: 'CLOSED' });
});

it('lets writes pass once it is closed', async () => {
  const { tap, client } = await start();
  const held = tap.hold('Subscribe');
  const subscription = client.subscribe();
  const append = client.append('ana', tagged('a'));
  await held;
  subscription.close();
  await append;
  expect(await collect(subscription)).toEqual([]);
});

it('lets writes pass once it is refused, and throws the refusal when it is iterated', async () => {
  const { client } = await start();
  const subscription = client.subscribe({ partitions: [99] });
  await client.append('ana', tagged('a'));
  await expect(collect(subscription)).rejects.toMatchObject({ code: 'INVALID_ARGUMENT' });
});

it('lets writes pass once it has given up on a silent node, and does not begin later', async () => {
  const { tap, client } = await start(100);
  void tap.hold('Subscribe');
  const subscription = client.subscribe();
  await client.append('ana', tagged('a'), { deadlineMs: 60_000 });
  await expect(collect(subscription)).rejects.toMatchObject({ code: 'UNAVAILABLE' });
});

it('tells a waiting write that the node is down', async () => {
  const node = await startRealNode({ partitions: 1 });
  await node.stop();
  const client = connect({ address: node.address });
  onTestFinished(() => client.close());
  client.subscribe();
  await expect(client.append('ana', tagged('a'), { deadlineMs: 1_000 })).rejects.toMatchObject({
    code: 'UNAVAILABLE',
    message: expect.stringContaining('cannot be reached'),
  });
});

it('makes no write wait that was called before it', async () => {
  const { tap, client } = await start();
  await client.append('ana', tagged('a'));
  void tap.hold('Subscribe');
  // A removal checks its connection first, so it is sent after the subscription.
  const removal = client.remove('ana');
  client.subscribe();
  expect(await removal).toMatchObject({ removedStreams: 1 });
});

it('makes no write wait if it begins at the beginning', async () => {
  const { tap, client } = await start();
  const held = tap.hold('Subscribe');
  const subscription = client.subscribe({ from: 'beginning' });
  await client.append('ana', tagged('last'));
  (await held).pass();
  expect(await tagsOf(subscription)).toEqual(['last']);
});
