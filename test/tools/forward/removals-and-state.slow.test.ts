import { expect, it, onTestFinished } from 'vitest';
import { connect, connectAdmin, customerDigest } from '../../../src/client/index.js';
import type { StartNodeOptions } from '../../../src/embedded.js';
import { run } from '../../support/command-line.js';
import { askHttp } from '../../support/http-api.js';
import { startRealNode } from '../../support/real-node.js';
import { temporaryDirectory } from '../../support/temporary-directory.js';
import { SECRET, TestReceiver } from './test-receiver.js';

const TAG = { type: 'tagged', data: { tag: 'vip' } };
const VISIT = { type: 'page', data: {} };
const STATE_ID = 'ringfold-forward/crm';

/** One partition keeps the removals of a running forwarder in order. */
async function start(receiver: TestReceiver, options: StartNodeOptions = {}) {
  const node = await startRealNode({ partitions: 1, ...options });
  const client = connect({ address: node.address });
  onTestFinished(() => client.close().then(() => node.stop()));
  const command = (words: string[], more: Parameters<typeof run>[1] = {}) =>
    run(words, {
      environment: { RINGFOLD_WEBHOOK_SECRET: SECRET },
      connect: async () => connect({ address: node.address }),
      connectAdmin: async () => connectAdmin({ address: node.controlAddress }),
      ...more,
    });
  /** Resolves, once the forwarder runs, to the function that stops it. */
  const forward = async (...words: string[]) => {
    const interruption = new AbortController();
    let output = '';
    const ended = command(['forward', 'crm', '--url', receiver.url, ...words], {
      interrupted: interruption.signal,
      onOutput: (text) => {
        output += text;
      },
    });
    const stop = async () => {
      interruption.abort();
      await ended;
    };
    onTestFinished(stop);
    await expect.poll(() => output).toContain('Forwarding');
    return stop;
  };
  /** Returns the removals so far, after a further one has shown that no more are on their way. */
  const removals = async () => {
    await client.append('last', TAG);
    await client.remove('last');
    const isLast = ({ data }: (typeof receiver.accepted)[0]) =>
      data.customerDigest === customerDigest('last');
    await expect.poll(() => receiver.accepted.some(isLast)).toBe(true);
    return receiver.accepted
      .filter((message) => message.type === 'ringfold.removed' && !isLast(message))
      .map(({ data }) => `${data.customerDigest} ${data.aggregate}`)
      .sort();
  };
  /** Returns the `continues` marks that a new subscription gives a customer's two removed streams. */
  const marksOf = async (customerId: string, aggregates: [string, string]) => {
    const marks: (true | undefined)[] = [];
    for await (const item of client.subscribe({ from: 'beginning', aggregates, removals: true })) {
      if (item.kind !== 'removed' || item.removal.customerDigest !== customerDigest(customerId)) continue;
      if (marks.push(item.continues) === aggregates.length) break;
    }
    return marks;
  };
  return { node, client, command, forward, removals, marksOf };
}

const removalsOf = (...streams: [customerId: string, aggregate: string][]) =>
  streams.map(([customerId, aggregate]) => `${customerDigest(customerId)} ${aggregate}`).sort();

async function startWithPerson() {
  const receiver = await new TestReceiver().listen();
  const started = await start(receiver);
  const { client, forward } = started;
  await client.segments.define('vip', { did: 'tagged' });
  await expect.poll(() => client.segments.get('vip')).toMatchObject({ status: 'live' });
  const stop = await forward('--segment', 'vip');
  await client.identify({ customerId: 'without-events', phone: '+4930111111' });
  for (const id of ['ana', 'guest']) await client.append(id, { type: 'registered', data: { name: id } });
  for (const id of ['guest', 'without-events']) await client.link('ana', id);
  await client.append('ana', TAG);
  await expect.poll(() => receiver.accepted).toMatchObject([{ type: 'entered' }]);
  const expectNoRepeats = async (removals: string[]) => {
    const { event, customerDigests } = receiver.accepted[0]!.data;
    expect(customerDigests).toHaveLength(3);
    expect(removals).toContain(removalsOf([event.customerId, '$segments'])[0]);
    const others = removals.filter((one) => !one.endsWith(' $segments'));
    expect(others).toEqual(
      removalsOf(
        ['ana', 'customer'],
        ['ana', '$identity'],
        ['guest', 'customer'],
        ['guest', '$identity'],
        ['without-events', '$identity'],
      ),
    );
    expect([...new Set(removals.map((one) => one.split(' ')[0]))]).toEqual(customerDigests.toSorted());
  };
  const removePerson = async () => await client.persons.remove((await client.person('ana'))!);
  return { ...started, receiver, stop, removePerson, expectNoRepeats };
}

it('posts the removal of each customer of a person, and of the forwarded stream', async () => {
  const { removePerson, removals, expectNoRepeats } = await startWithPerson();
  await removePerson();
  await expectNoRepeats(await removals());
});

it('keeps its position through a backup and a restore, and posts the same removals', async () => {
  const { receiver, stop, removePerson, command, expectNoRepeats } = await startWithPerson();
  await stop();
  await removePerson();
  const directory = await temporaryDirectory();
  expect(await command(['backup', directory])).toMatchObject({ exitCode: 0 });
  const restored = await start(receiver);
  expect(await restored.command(['restore', directory])).toMatchObject({ exitCode: 0 });
  expect(await restored.client.values.get(STATE_ID, 'forward-removals')).toBeDefined();
  await restored.forward('--segment', 'vip');
  await expect.poll(() => receiver.accepted.length).toBeGreaterThan(7);
  await expectNoRepeats(await restored.removals());
  expect(await restored.marksOf('ana', ['customer', '$identity'])).toEqual([true, undefined]);
});

it('posts a removal for each forwarded stream, because each has its own revisions', async () => {
  const { client, forward, removals } = await start(await new TestReceiver().listen());
  await forward('--aggregate', 'customer', '--aggregate', 'activity');
  await client.identify({ customerId: 'ana', email: 'ana@example.com' });
  await client.append('ana', TAG);
  await client.append('ana', VISIT, { aggregate: 'activity' });
  await client.remove('ana');
  expect(await removals()).toEqual(
    removalsOf(['ana', 'customer'], ['ana', '$identity'], ['ana', 'activity']),
  );
});

it('posts both of two removals that it finds together', async () => {
  const { client, forward, removals, marksOf } = await start(await new TestReceiver().listen());
  await (await forward('--aggregate', 'activity'))();
  await client.append('ana', TAG);
  await client.append('ana', VISIT, { aggregate: 'activity' });
  for (const aggregate of ['activity', 'customer']) await client.remove('ana', { aggregate });
  await forward('--aggregate', 'activity');
  expect(await removals()).toEqual(removalsOf(['ana', 'activity'], ['ana', 'customer']));
  expect(await marksOf('ana', ['customer', 'activity'])).toEqual([undefined, undefined]);
});

it('is no customer or person, unlike other ids that have only values', async () => {
  const { node, client, command, forward } = await start(await new TestReceiver().listen());
  await forward();
  const withEvents = ['ana', 'ringfold-forward/with-events'];
  for (const id of withEvents) await client.append(id, TAG);
  await client.values.put('with-values', 'cart', 1);
  expect(await client.values.list(STATE_ID)).toHaveLength(1);

  const listed = await client.list().toArray();
  expect(listed.map(({ customerId }) => customerId).sort()).toEqual([...withEvents, 'with-values']);
  const everybody = { not: { did: 'order-placed' } };
  await client.segments.define('all', everybody);
  await expect.poll(() => client.segments.get('all')).toMatchObject({ status: 'live', count: 2 });
  expect(await client.segments.preview(everybody)).toMatchObject({ customers: 3, matching: 2 });
  expect((await askHttp(node.httpUrl!, 'GET /v1/persons')).json).toMatchObject({
    count: 2,
    persons: withEvents.map((id) => ({ id })),
  });
  for (const words of [['customers'], ['sql', 'from customers'], ['segments', 'members', 'all']]) {
    const { stdout } = await command([...words, '--json']);
    expect(stdout).toContain('ringfold-forward/with-events');
    expect(stdout).not.toContain(STATE_ID);
  }
  expect(await client.person(STATE_ID)).toBeUndefined();
});

it('posts the rest of a removal after a stop between its messages', async () => {
  const receiver = await new TestReceiver().listen();
  const { client, forward, removals } = await start(receiver);
  await client.identify({ customerId: 'ana', email: 'ana@example.com' });
  await client.append('ana', TAG);
  const stop = await forward();
  receiver.answer = () => (receiver.accepted.length === 0 ? 204 : 500);
  await client.remove('ana');
  await expect.poll(() => receiver.requests.length).toBeGreaterThan(1);
  await stop();
  receiver.answer = () => 204;
  await forward();
  expect(await removals()).toEqual(removalsOf(['ana', 'customer'], ['ana', '$identity']));
});
