// Jobs retry for ever. After a minute without progress, the log and `status` say so.
import { expect, test } from 'vitest';
import { CONTROL_CALLS } from '../../src/api/control-calls.js';
import { askMembers } from '../../src/cli/status/cluster-status.js';
import { findingsOf } from '../../src/cli/status/findings.js';
import type { AppendRequest } from '../../src/core/customer-store.js';
import { RingfoldError } from '../../src/core/errors.js';
import { builtInModel } from '../../src/core/shop/built-in-model.js';
import { anyCall } from '../support/open-node.js';
import { segmentsOf } from '../support/segments.js';
import { aWrite } from '../support/store-requests.js';
import { Cluster } from './support/cluster.js';
import { placeOrder } from './support/steps.js';
import type { StoryNode } from './support/story-node.js';

const BUSY = new RingfoldError('UNAVAILABLE', 'the owner is busy');

async function stallsOn(cluster: Cluster, { node: { admin } }: StoryNode): Promise<string[]> {
  const { responseSerialize, responseDeserialize } = CONTROL_CALLS.describeNode;
  const view = await cluster.run(admin.describeCluster());
  const describe = async () => responseDeserialize(responseSerialize(await admin.describeNode(anyCall)));
  const members = await cluster.run(askMembers(view.members, describe));
  return findingsOf({ ...view, members })
    .filter(({ kind }) => kind === 'job_stalled')
    .map(({ severity, message }) => `${severity}: ${message}`);
}

const warningsOn = ({ log }: StoryNode) => log.filter((line) => line.startsWith('warn: '));

test('an evaluation that keeps failing shows in the log, in status and in the list of segments', async () => {
  const cluster = new Cluster({ model: builtInModel });
  const [a] = await cluster.start('a');
  const { define, get } = segmentsOf(() => a.node.store);
  await cluster.run(define('buyers', { did: 'order-placed' }));
  const { append } = a.node.ownCalls;
  Object.assign(a.node.ownCalls, {
    append: (request: AppendRequest) =>
      request.aggregateType === '$segments' ? Promise.reject(BUSY) : append(request, anyCall),
  });
  await placeOrder(cluster, a, 'ada', 'first');

  await cluster.pass(55_000);
  expect([await stallsOn(cluster, a), warningsOn(a)]).toEqual([[], []]);
  expect(await cluster.run(get('buyers'))).toMatchObject({ problem: '' });

  await cluster.pass(10_000);
  const message = 'the members of segments are not brought up to date: the owner is busy';
  expect(warningsOn(a)).toEqual([`warn: ${message} (no progress for 60 s)`]);
  expect(await stallsOn(cluster, a)).toEqual([
    expect.stringMatching(
      `^problem: the job 'segments' on node a has made no progress for 6. seconds in partition 0: ${message}$`,
    ),
  ]);
  expect((await cluster.run(get('buyers'))).problem).toMatch(/are 6\d s behind.*ringfold status/);

  Object.assign(a.node.ownCalls, { append });
  await cluster.pass(1000);
  expect(await stallsOn(cluster, a)).toEqual([]);
  expect(await cluster.run(get('buyers'))).toMatchObject({ count: 1, problem: '' });
});

test('a job whose runs keep failing shows in status until it has recovered', async () => {
  const cluster = new Cluster();
  const [a] = await cluster.start('a');
  const reads = a.disk.failReads(({ kind }) => kind === 'expiry');
  await cluster.run(a.node.store.write(aWrite('ada', [{ name: 'cart', value: 1, ttlMs: 1 }]), anyCall));

  await cluster.pass(55_000);
  expect(await stallsOn(cluster, a)).toEqual([]);
  await cluster.pass(10_000);
  expect(await stallsOn(cluster, a)).toEqual([expect.stringMatching(/'expiry'.*could not be expired/)]);

  reads.end();
  await cluster.pass(21_000);
  expect(await stallsOn(cluster, a)).toEqual([]);
});

test("a consumer's write that keeps failing shows in the log and in status", async () => {
  const cluster = new Cluster();
  const [a] = await cluster.start('a');
  const { consumers, store } = a.node;
  await placeOrder(cluster, a, 'ada', 'first');
  const process = { nodeId: '', sessionId: 'process' };
  const request = {
    ...process,
    consumer: { name: 'mail', aggregateTypes: ['customer'], eventTypes: [] },
    start: { kind: 'beginning' } as const,
    capacity: 1,
    waitMs: 1000,
    receivedId: 0,
    isLeaving: false,
    doneIds: [],
  };
  const [delivery] = await cluster.run(consumers.takeEvents(request, anyCall));
  const { write } = store;
  Object.assign(store, { write: () => Promise.reject(BUSY) });
  const writes = [aWrite('bob', [{ name: 'greeted', value: 1 }])];
  const outcome = { kind: 'done', state: undefined, writes, later: [], cancelled: [] } as const;
  const deliveries = [{ id: delivery!.id, outcome }];
  await cluster.run(consumers.finishEvents({ ...process, consumer: 'mail', deliveries }, anyCall));

  await cluster.pass(75_000);
  expect(warningsOn(a)).toEqual([expect.stringContaining('the owner is busy (no progress for')]);
  expect(await stallsOn(cluster, a)).toEqual([expect.stringContaining("the job 'consumer mail'")]);

  Object.assign(store, { write });
  await cluster.pass(10_000);
  expect(await stallsOn(cluster, a)).toEqual([]);
});
