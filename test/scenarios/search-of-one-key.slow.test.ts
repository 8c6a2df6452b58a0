import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import type { JobObserver } from '../../src/partition/jobs.js';
import { anyCall } from '../support/open-node.js';
import { anAppend, anEvent } from '../support/store-requests.js';
import { Cluster } from './support/cluster.js';
import { findByEmail, MODEL_WITH_EMAIL_INDEX, register } from './support/customers.js';
import type { StoryNode } from './support/story-node.js';

const emailOf = (number: number) => `person-${number}@example.com`;

async function startOne(partitions: number) {
  const cluster = new Cluster({ model: MODEL_WITH_EMAIL_INDEX, settings: { partitions } });
  const [node] = await cluster.start('a');
  return { cluster, node };
}

/** A range is read by a scan, which knows no filters. */
async function scanForEmail({ node }: StoryNode, email: string): Promise<string[]> {
  const keys = { from: email, to: `${email} ` };
  const request = { index: 'email', keys, limit: 100, pageToken: '', isDescending: false };
  const { customers } = await node.queries.find(request, anyCall);
  return customers.map(({ customerId }) => customerId);
}

test('a search reads one row, however many partitions the node has', async () => {
  const { cluster, node } = await startOne(8);
  const numbers = Array.from({ length: 40 }, (_, at) => at);
  await cluster.run(Promise.all(numbers.map((at) => register(node, `c${at}`, emailOf(at)))));
  await cluster.run(findByEmail(node, 'nobody@example.com'));
  await cluster.pass(100);
  const reads = node.disk.watchReads(({ kind }) => kind === 'posting');
  for (const at of numbers) expect(await cluster.run(findByEmail(node, emailOf(at)))).toEqual([`c${at}`]);
  expect(reads.length).toBeLessThanOrEqual(numbers.length);
});

test('a filter that is filled over several searches hides no key meanwhile, and no later one', async () => {
  const { cluster, node } = await startOne(1);
  const numbers = Array.from({ length: 600 }, (_, at) => at);
  await cluster.run(Promise.all(numbers.map((at) => register(node, `c${at}`, emailOf(at)))));
  for (let round = 0; round < 4; round++) {
    await cluster.run(findByEmail(node, 'nobody@example.com'));
    await cluster.pass(100);
    // This key lies before those that the scan has passed.
    await cluster.run(register(node, `early-${round}`, `early-${round}@example.com`));
    // The last key of the index is in the scan's last page.
    expect(await cluster.run(findByEmail(node, emailOf(9)))).toEqual(['c9']);
  }
  for (let round = 0; round < 4; round++)
    expect(await cluster.run(findByEmail(node, `early-${round}@example.com`))).toEqual([`early-${round}`]);
  const reads = node.disk.watchReads(({ kind }) => kind === 'posting');
  await cluster.run(findByEmail(node, 'nobody@example.com'));
  expect(reads).toEqual([]);
});

test('a key that is on its way to the disk during the scan is in the filter', async () => {
  let release!: () => void;
  const gate = new Promise<void>((resolve) => {
    release = resolve;
  });
  const jobObserver: JobObserver = { observe: (job) => (job === 'postingFilters' ? gate : undefined) };
  const cluster = new Cluster({ model: MODEL_WITH_EMAIL_INDEX, parts: { jobObserver } });
  const [node] = await cluster.start('a');
  await cluster.run(findByEmail(node, 'nobody@example.com'));
  const posting = node.disk.holdWrites((batch) => batch.puts.some(({ kind }) => kind === 'posting'));
  await cluster.run(register(node, 'ada', emailOf(1)));
  await cluster.until('the key is being written', () => posting.hasCaught);
  const reads = node.disk.watchReads(({ kind, isScan }) => kind === 'posting' && isScan);
  release();
  await cluster.pass(100);
  expect(reads).not.toEqual([]);
  posting.end();
  expect(await cluster.run(findByEmail(node, emailOf(1)))).toEqual(['ada']);
});

const customerIds = fc.nat(11).map((number) => `c${number}`);
const emails = fc.nat(7).map(emailOf);
const steps = fc.oneof(
  {
    weight: 6,
    arbitrary: fc.record({ kind: fc.constant('register'), customerId: customerIds, email: emails }),
  },
  { weight: 2, arbitrary: fc.record({ kind: fc.constant('remove'), customerId: customerIds }) },
  { weight: 6, arbitrary: fc.record({ kind: fc.constant('search'), email: emails }) },
  { weight: 1, arbitrary: fc.record({ kind: fc.constant('split'), partition: fc.nat(1) }) },
  { weight: 1, arbitrary: fc.record({ kind: fc.constant('restart') }) },
);

test.each([[['a']], [['a', 'b', 'c']]])(
  'a search of one key finds the same customers as a scan, on the nodes %j',
  async (ids) => {
    const story = fc.array(steps, { minLength: 50, maxLength: 50 });
    const property = fc.property(story, async (story) => {
      const cluster = new Cluster({ model: MODEL_WITH_EMAIL_INDEX, settings: { partitions: 2 } });
      const nodes = await cluster.start(...ids);
      const known = new Map<string, string>();
      for (const [at, step] of story.entries()) {
        const node = nodes[at % nodes.length]!;
        const { store, admin } = node.node;
        if (step.kind === 'register') {
          const { customerId, email } = step;
          const type = known.has(customerId) ? 'email-changed' : 'registered';
          await cluster.run(store.append(anAppend(customerId, [anEvent(type, { email })]), anyCall));
          known.set(customerId, email);
        } else if (step.kind === 'remove') {
          await cluster.run(store.remove({ customerId: step.customerId }, anyCall));
          known.delete(step.customerId);
        } else if (step.kind === 'search') {
          const found = await cluster.run(findByEmail(node, step.email));
          const expected = [...known.keys()].filter((id) => known.get(id) === step.email);
          expect(found.toSorted()).toEqual(expected.toSorted());
          expect(found).toEqual(await cluster.run(scanForEmail(node, step.email)));
        } else if (step.kind === 'split') {
          const count = node.node.map.inOrder.length;
          await cluster.run(admin.splitPartition({ partition: step.partition }));
          await cluster.until('all nodes know of the split', () =>
            nodes.every((one) => one.node.map.inOrder.length > count),
          );
          await cluster.untilSettled({ isLedAsPlaced: false });
        } else {
          node.crash();
          await cluster.run(node.start());
          await cluster.untilSettled({ isLedAsPlaced: false });
        }
      }
    });
    await fc.assert(property, { numRuns: 3, endOnFailure: true });
  },
);
