import { createHash } from 'node:crypto';
import { expect, it, onTestFinished } from 'vitest';
import { customerDigest } from '../../../src/client/index.js';
import { collect } from '../../support/collect.js';
import { run } from '../../support/command-line.js';
import { startGuardedNode } from '../../support/guarded-node.js';
import { SECRET, TestReceiver } from './test-receiver.js';

const TAG = { type: 'tagged', data: { tag: 'vip' } };
const VALUES = ['forward-pause', 'forward-removals'];

it.each([
  ['the documented rights', {}],
  ['masked reads', { masked: true, values: VALUES }],
])('posts the removal of each stream, also of the identity, with %s', async (_, rights) => {
  // One partition keeps the removals in order.
  const { root, grant, clientWith, stop } = await startGuardedNode({ partitions: 1 });
  onTestFinished(stop);
  await root.identify({ customerId: 'ana', email: 'ana@example.com' });
  for (const customerId of ['ana', 'last']) await root.append(customerId, TAG);
  /** Receivers store these ids and act on these fields, so neither may change. */
  const removalOf = async (customerId: string, aggregate: string) => {
    const { revision, recordedAt } = (await collect(root.read(customerId, { aggregate }))).at(-1)!;
    const digest = customerDigest(customerId);
    const key = `crm/${digest}/${aggregate}/${revision}/${recordedAt.getTime()}`;
    return {
      id: `msg_${createHash('sha256').update(key).digest('hex').slice(0, 32)}`,
      type: 'ringfold.removed',
      timestamp: expect.any(String),
      data: {
        customerDigest: digest,
        aggregate,
        lastRevision: Number(revision),
        lastRecordedAt: recordedAt.toISOString(),
      },
    };
  };
  const expected = [await removalOf('ana', '$identity'), await removalOf('ana', 'customer')];
  const last = await removalOf('last', 'customer');

  const receiver = await new TestReceiver().listen();
  const token = await grant('crm', {
    consumers: ['crm'],
    read: ['customer'],
    writeValues: VALUES,
    ...rights,
  });
  const interruption = new AbortController();
  let output = '';
  const ended = run(['forward', 'crm', '--url', receiver.url], {
    environment: { RINGFOLD_WEBHOOK_SECRET: SECRET },
    connect: () => clientWith(token),
    interrupted: interruption.signal,
    onOutput: (text) => {
      output += text;
    },
  });
  onTestFinished(async () => {
    interruption.abort();
    await ended;
  });
  await expect.poll(() => output).not.toBe('');
  expect(output).toContain('Forwarding');

  for (const customerId of ['ana', 'last']) await root.remove(customerId);
  await expect.poll(() => receiver.accepted.at(-1)).toEqual(last);
  expect(receiver.accepted).toEqual(expect.arrayContaining(expected));
  expect(receiver.accepted).toHaveLength(3);

  const marks: (true | undefined)[] = [];
  const aggregates = ['customer', '$identity'];
  for await (const item of clientWith(token).subscribe({ from: 'beginning', aggregates, removals: true }))
    if (item.kind === 'removed' && marks.push(item.continues) === 3) break;
  expect(marks, 'a subscription joins the streams of one removal').toEqual([true, undefined, undefined]);
});
