import type { ServerResponse } from 'node:http';
import { expect, it, onTestFinished, vi } from 'vitest';
import { connect, customerDigest } from '../../../src/client/index.js';
import { run } from '../../support/command-line.js';
import type { FakeClient } from '../../support/fake-client.js';
import { startGuardedNode } from '../../support/guarded-node.js';
import { runAt, startRealNode } from '../../support/real-node.js';
import { SECRET, TestReceiver } from './test-receiver.js';

const environment = { RINGFOLD_WEBHOOK_SECRET: SECRET };
const PURPOSE = { purpose: 'email-marketing' };

async function start() {
  const node = await startRealNode({ partitions: 2 });
  const client = connect({ address: node.address });
  onTestFinished(() => client.close().then(() => node.stop()));
  const receiver = await new TestReceiver().listen();
  const forward = (...more: string[]) => {
    const interruption = new AbortController();
    let output = '';
    const ended = runAt(node, ['forward', 'to.crm', '--url', receiver.url, '--from-beginning', ...more], {
      environment,
      interrupted: interruption.signal,
      onOutput: (text) => {
        output += text;
      },
    });
    const stop = () => {
      interruption.abort();
      return ended;
    };
    onTestFinished(async () => void (await stop()));
    return { ended, stop, says: (text: string) => expect.poll(() => output).toContain(text) };
  };
  return {
    client,
    receiver,
    forward,
    tag: (id: string, tag: string) => client.append(id, { type: 'tagged', data: { tag } }),
    register: (id: string, more = {}) =>
      client.append(id, { type: 'registered', data: { name: id, email: `${id}@example.com`, ...more } }),
    tags: () => receiver.accepted.map(({ type, data }) => data.event?.data.tag ?? type),
    status: async () => (await client.consumers.list())[0],
  };
}

it('sends an event with the current contact data, and the digests of all linked customers', async () => {
  const { client, receiver, forward, tag, register, tags } = await start();
  await tag('guest', 'vip');
  await register('ana');
  await client.link('ana', 'guest');
  forward('--type', 'tagged');
  await expect.poll(tags).toEqual(['vip']);
  expect(receiver.accepted[0]).toMatchObject({
    id: expect.stringMatching(/^msg_\w+$/),
    type: 'tagged',
    data: {
      event: { customerId: 'guest', revision: 0 },
      person: { name: 'ana', email: 'ana@example.com' },
      customerDigests: ['guest', 'ana'].map(customerDigest),
    },
  });
});

it.each([
  [[], ['consent-withdrawn', 'new']],
  [['--imported'], ['old', 'consent-withdrawn', 'new']],
])('with %j, sends %j', async (words, expected) => {
  const { client, forward, tag, tags } = await start();
  await client.appendMany([
    { customerId: 'ana', events: { type: 'tagged', data: { tag: 'old' } }, imported: true },
  ]);
  await client.appendMany([
    { customerId: 'ana', events: { type: 'consent-withdrawn', data: PURPOSE }, imported: true },
  ]);
  await tag('ana', 'new');
  forward(...words);
  await expect.poll(tags).toEqual(expected);
});

it('sends who has entered and is still a member, with the address that the consent covers', async () => {
  const { client, receiver, forward, register, status } = await start();
  const agree = (id: string) => client.append(id, { type: 'consent-given', data: PURPOSE });
  const count = async () => (await client.segments.get('news')).count;
  await agree('backfilled');
  for (const name of ['news', 'other']) await client.segments.define(name, { consent: PURPOSE.purpose });
  await expect.poll(() => client.segments.list()).toMatchObject([{ status: 'live' }, { status: 'live' }]);
  await register('al', { phone: '+4930111111' });
  await register('bo', { email: 'al@example.com', phone: '+4930222222' });
  await client.link('al', 'bo');
  for (const id of ['al', 'quitter']) await agree(id);
  await expect.poll(count).toBe(3);
  await client.append('quitter', { type: 'consent-withdrawn', data: PURPOSE });
  expect(await client.person('al')).toMatchObject({ state: { profile: { phone: '+4930222222' } } });
  forward('--segment', 'news');
  await expect.poll(() => receiver.accepted).not.toEqual([]);
  await expect.poll(status).toMatchObject({ appendsBehind: 0, waiting: 0 });
  expect(receiver.requests).toMatchObject([
    { type: 'entered', data: { person: { name: 'bo', email: 'al@example.com' } } },
  ]);
  expect(receiver.requests[0]!.data.person).not.toHaveProperty('phone');
  expect(await forward('--segment', 'newz').ended).toMatchObject({
    exitCode: 2,
    stderr: expect.stringContaining("no segment 'newz'"),
  });
});

it('obeys Retry-After in the next process too, and counts no attempt', async () => {
  const { receiver, forward, tag, status } = await start();
  receiver.answer = (_, response) => void response.writeHead(429, { 'retry-after': '3600' }).end();
  for (const id of 'abcdef') await tag(id, id);
  for (const concurrency of ['1', '16']) {
    const { says, stop } = forward('--concurrency', concurrency, '--retries', '0');
    await says('asked for a pause');
    expect(await stop()).toMatchObject({ exitCode: 130 });
  }
  expect(receiver.requests).toHaveLength(1);
  expect(await status()).toMatchObject({ waiting: 0, parked: 0 });
});

it('parks a refused message, and sends it with the same id on request', async () => {
  const { client, receiver, forward, tag, tags, status } = await start();
  receiver.answer = ({ data }) => (data.event.data.tag === 'bad' ? 422 : 204);
  for (const name of ['bad', 'good']) await tag('ana', name);
  forward('--retries', '1');
  await expect.poll(tags).toEqual(['good']);
  expect(await status()).toMatchObject({ parked: 1, events: [{ attempts: 2 }] });
  receiver.answer = () => 204;
  await client.consumers.retry('to.crm');
  await expect.poll(tags).toEqual(['good', 'bad']);
  expect(receiver.accepted[1]!.id).toBe(receiver.requests[0]!.id);
});

it.each([410, 302])('stops at %i, and keeps the message', async (status) => {
  const { receiver, forward, tag, tags } = await start();
  receiver.answer = () => status;
  await tag('ana', 'vip');
  expect(await forward().ended).toMatchObject({
    exitCode: 2,
    stderr: expect.stringContaining(`answered ${status}`),
  });
  expect(receiver.requests).toHaveLength(1);
  receiver.answer = () => 204;
  forward();
  await expect.poll(tags).toEqual(['vip']);
});

it('sends nothing that was removed or redacted while it waited', async () => {
  const { client, receiver, forward, tag, tags } = await start();
  const held: ServerResponse[] = [];
  receiver.answer = (_, response) => void held.push(response);
  for (const id of ['ana', 'bo']) await tag(id, 'private');
  const { stop } = forward();
  await expect.poll(() => held.length).toBe(2);
  await client.remove('ana');
  await client.redact('bo', 0, 'tag');
  await tag('ana', 'again');
  expect(receiver.requests).toHaveLength(2);
  receiver.answer = () => 204;
  for (const response of held) response.writeHead(429).end();
  await expect.poll(() => tags().sort()).toEqual(['[redacted]', 'again', 'ringfold.removed']);
  expect((await stop()).stderr).not.toContain('retried');
});

it('keeps a removal through downtime and refusals, until it is accepted', async () => {
  const { client, receiver, forward, tag, tags } = await start();
  for (const id of ['ana', 'ana', 'earlier']) await tag(id, 'vip');
  await client.remove('earlier');
  const first = forward();
  await expect.poll(tags).toHaveLength(2);
  await first.stop();
  await client.remove('ana');
  receiver.answer = () => 400;
  const second = forward();
  await second.says('removals wait');
  await second.stop();
  receiver.answer = () => 204;
  const third = forward();
  await expect.poll(tags).toHaveLength(3);
  await third.stop();
  await tag('ana', 'unsent');
  await client.remove('ana');
  forward();
  const removal = {
    customerDigest: customerDigest('ana'),
    aggregate: 'customer',
    lastRecordedAt: expect.any(String),
  };
  await expect
    .poll(() => receiver.accepted.slice(2).map(({ data }) => data))
    .toEqual([1, 2].map((lastRevision) => ({ ...removal, lastRevision })));
});

it('stops if a removal is answered with a redirect, and keeps it', async () => {
  const { client, receiver, forward, tag, tags } = await start();
  receiver.answer = ({ type }) => (type === 'ringfold.removed' ? 302 : 204);
  await tag('ana', 'vip');
  const { ended } = forward();
  await expect.poll(tags).toEqual(['vip']);
  await client.remove('ana');
  expect(await ended).toMatchObject({ exitCode: 2, stderr: expect.stringContaining('redirect') });
  expect(receiver.requests).toHaveLength(2);
  receiver.answer = () => 204;
  forward();
  await expect.poll(tags).toContain('ringfold.removed');
});

it('sends all removals if the cluster refuses its checkpoint', async () => {
  const { client, forward, tag, tags } = await start();
  const other = await start();
  await other.forward().says('Forwarding');
  const foreign = await other.client.values.get('ringfold-forward/to.crm', 'forward-removals');
  await client.values.put('ringfold-forward/to.crm', 'forward-removals', foreign!.value);
  await tag('ana', 'vip');
  await client.remove('ana');
  await forward().says('sending all past removals');
  await expect.poll(tags).toEqual(['ringfold.removed']);
});

it('writes no position into a cluster that has none, as before a restore', async () => {
  const { client, forward, tag } = await start();
  const { says } = forward();
  await says('Forwarding');
  await tag('ana', 'vip');
  for (const id of ['ringfold-forward/to.crm', 'ana']) await client.remove(id);
  await says('the position was not saved');
  expect(await client.values.list('ringfold-forward/to.crm')).toEqual([]);
});

it('needs only the documented rights, and announces each customer of a removed person', async () => {
  const { root, grant, clientWith, stop } = await startGuardedNode();
  onTestFinished(stop);
  const receiver = await new TestReceiver().listen();
  const token = await grant('crm', {
    consumers: ['crm'],
    read: ['customer', '$segments'],
    writeValues: ['forward-pause', 'forward-removals'],
  });
  await root.segments.define('news', { consent: PURPOSE.purpose });
  await expect.poll(() => root.segments.get('news')).toMatchObject({ status: 'live' });
  await root.identify({ customerId: 'ana', email: 'ana@example.com' });
  await root.identify({ customerId: 'without-events', phone: '+4930111111' });
  await root.link('ana', 'without-events');
  await root.append('ana', { type: 'consent-given', data: PURPOSE });
  const interruption = new AbortController();
  const ended = run(['forward', 'crm', '--url', receiver.url, '--segment', 'news', '--from-beginning'], {
    environment,
    interrupted: interruption.signal,
    client: clientWith(token) as unknown as FakeClient,
  });
  await expect.poll(() => receiver.accepted).toHaveLength(1);
  await root.persons.remove((await root.person('ana'))!);
  await expect
    .poll(() => new Set(receiver.accepted.slice(1).map(({ data }) => data.customerDigest)))
    .toEqual(new Set(['ana', 'without-events'].map(customerDigest)));
  interruption.abort();
  expect(await ended).toMatchObject({ exitCode: 130 });
});

const sendSample = (url: string, secret = SECRET, ...more: string[]) =>
  run(['forward', 'crm', '--url', url, '--segment', 'lapsed', '--test', ...more], {
    environment: { RINGFOLD_WEBHOOK_SECRET: secret },
  });

it('signs a sample with both secrets of a rotation', async () => {
  const receiver = await new TestReceiver().listen();
  const other = `whsec_${Buffer.alloc(24, 1).toString('base64')}`;
  for (const secrets of [`${other} ${SECRET}`, `${SECRET},${other}`])
    expect(await sendSample(receiver.url, secrets)).toMatchObject({ exitCode: 0 });
  expect(receiver.accepted).toMatchObject(Array(2).fill({ type: 'entered', test: true }));
});

it('follows no redirect, and prints no path', async () => {
  const receiver = await new TestReceiver().listen();
  receiver.answer = (_, response) => void response.writeHead(307, { location: receiver.url }).end();
  const { exitCode, stderr } = await sendSample(receiver.url);
  expect([exitCode, receiver.requests.length]).toEqual([5, 1]);
  expect(stderr).toContain('redirect');
  expect(stderr).not.toMatch(/secret-path|node/);
});

it.each([1, 100_000])('accepts an answer that has not ended after %i bytes', async (sizeBytes) => {
  const receiver = await new TestReceiver().listen();
  receiver.answer = (_, response) => void response.write(Buffer.alloc(sizeBytes));
  expect(await sendSample(receiver.url)).toMatchObject({ exitCode: 0 });
});

it('gives up on a receiver that hangs', async () => {
  const receiver = await new TestReceiver().listen();
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  onTestFinished(() => void vi.useRealTimers());
  receiver.answer = () => void vi.advanceTimersByTime(15_000);
  expect((await sendSample(receiver.url)).stderr).toMatch(/timed\s+out/);
});

it.each([
  ['', [], 'RINGFOLD_WEBHOOK_SECRET is not set'],
  ['whsec_c2hvcnQ=', [], '24 to 64 bytes'],
  [SECRET, ['--url', 'no-scheme'], '--url must be'],
  [SECRET, ['--type', 'checked'], '--type must be'],
])('refuses the secret %j with %j', async (secret, words, problem) => {
  const { url } = await new TestReceiver().listen();
  expect(await sendSample(url, secret, ...words)).toMatchObject({
    exitCode: 2,
    stderr: expect.stringContaining(problem),
  });
});
