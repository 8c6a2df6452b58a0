import { expect, it, onTestFinished } from 'vitest';
import { run } from '../../support/command-line.js';
import { startGuardedNode } from '../../support/guarded-node.js';
import { SECRET, TestReceiver } from './test-receiver.js';

it('posts an expired visitor once to a receiver of activity, and to no other', async () => {
  // One partition keeps the removals in order.
  const { root, grant, clientWith, stop } = await startGuardedNode({ partitions: 1, expireVisitorsMs: 2000 });
  onTestFinished(stop);
  await root.segments.define('readers', { did: 'page', aggregate: 'activity' });
  const token = await grant('forwarder', {
    consumers: ['*'],
    read: ['*'],
    writeValues: ['forward-pause', 'forward-removals'],
  });

  /** Returns a function that lists the aggregates of the posted removals. */
  async function forward(name: string, ...options: string[]) {
    const receiver = await new TestReceiver().listen();
    const interruption = new AbortController();
    let output = '';
    const ended = run(['forward', name, '--url', receiver.url, ...options], {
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
    await expect.poll(() => output).toContain('Forwarding');
    return () =>
      receiver.accepted.flatMap(({ type, data }) =>
        type === 'ringfold.removed' ? Object(data).aggregate : [],
      );
  }
  const receivers = [
    await forward('crm'),
    await forward('mail', '--segment', 'readers'),
    await forward('analytics', '--aggregate', 'activity'),
  ];

  const { customerId } = await root.identify({ anonymous: 'tablet' });
  await root.append(customerId, { type: 'page', data: {} }, { aggregate: 'activity' });
  await expect.poll(() => root.person({ anonymous: 'tablet' })).toBeUndefined();
  await root.append('last', { type: 'tagged', data: { tag: 'vip' } });
  await root.remove('last');
  for (const removals of receivers) await expect.poll(removals).toContain('customer');
  expect(receivers.map((removals) => removals())).toEqual([
    ['customer'],
    ['customer'],
    ['activity', 'customer'],
  ]);
});
