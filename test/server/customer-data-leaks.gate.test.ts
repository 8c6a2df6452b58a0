import { expect, it, onTestFinished } from 'vitest';
import { connect } from '../../src/client/index.js';
import { customer, defineIndex, defineProjection } from '../../src/core/model/index.js';
import { startGuardedNode } from '../support/guarded-node.js';
import { messagesIn, openHttp } from '../support/http-api.js';
import { startRealNode } from '../support/real-node.js';
import { RecordingLogger } from '../support/recording-logger.js';
import { waitUntil } from '../support/wait-until.js';

it('the ids of a feed name no customer of an aggregate that the account may not read, and still resume', async () => {
  const guarded = await startGuardedNode({ tailBytesPerPartition: 16 * 1024 });
  onTestFinished(() => guarded.stop());
  const visitors = Array.from({ length: 10 }, (_, at) => `visitor-${at}`);
  const hidden = Array.from({ length: 1500 }, (_, at) => `patient-${at}`);
  const appends = [
    ...hidden.map((customerId) => ({ customerId, events: [{ type: 'tagged', data: { tag: 'a' } }] })),
    ...visitors.map((customerId) => ({
      customerId,
      aggregate: 'activity',
      events: [{ type: 'seen', data: {} }],
    })),
  ];
  expect((await guarded.root.appendMany(appends, { deadlineMs: 60_000 })).filter(({ ok }) => !ok)).toEqual(
    [],
  );
  const authorization = `Bearer ${await guarded.grant('web', { read: ['activity'] })}`;
  const follow = async (lastId: string) => {
    const headers = { authorization, 'last-event-id': lastId };
    const response = await openHttp(guarded.node.httpUrl!, 'GET /v1/feed?from=beginning&untilCaughtUp', {
      headers,
    });
    const messages = [];
    for await (const message of messagesIn(response)) if (message.name === 'message') messages.push(message);
    return messages;
  };
  const textOf = (some: readonly { id: string }[]) =>
    some.map(({ id }) => Buffer.from(id, 'base64url').toString('latin1')).join();
  // Only a scan of the store names customers at all. The tail keeps the events until the indexes have passed them.
  await expect.poll(async () => textOf(await follow('')), { interval: 200 }).toContain('visitor');
  const messages = await follow('');
  const customersOf = (some: typeof messages) => some.map(({ json }) => json.customerId).sort();
  expect(customersOf(messages)).toEqual(visitors);
  expect(textOf(messages)).toContain('visitor');
  expect(textOf(messages)).not.toContain('patient');
  for (const [at, { id }] of messages.entries())
    expect(customersOf(await follow(id))).toEqual(customersOf(messages.slice(at + 1)));
});

it('the log quotes nothing of what the functions of an index or projection throw', async () => {
  const fail = (seen: unknown): never => {
    throw new RangeError(`cannot use ${JSON.stringify(seen)}`);
  };
  const index = defineIndex({ name: 'by-name', version: 1, of: customer, keys: fail });
  const projection = defineProjection({
    name: 'names',
    version: 1,
    from: { aggregate: customer, events: ['registered'] },
    key: ({ data }) => fail(data),
    initial: 0,
    add: (total) => total + 1,
    merge: (a, b) => a + b,
  });
  const logger = new RecordingLogger();
  await using node = await startRealNode({ partitions: 1, aggregates: [index, projection], logger });
  await using client = connect(node.address);
  await client.append('kowalski@example.com', { type: 'registered', data: { name: 'Kowalski' } });
  const log = () => JSON.stringify(logger);
  await waitUntil(() => log().includes("index 'by-name'") && log().includes("projection 'names'"));
  expect(log()).not.toMatch(/kowalski/i);
  expect(log()).toContain('RangeError');
});
