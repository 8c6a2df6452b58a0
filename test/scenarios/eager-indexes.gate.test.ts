/** The indexes that writes search end with the keys of the stored events, whatever happens to the store. */
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { describe, expect, it, vi } from 'vitest';
import type { Client } from '../../src/client/index.js';
import { customer, defineAggregate, defineIndex } from '../../src/core/model/index.js';
import { mailboxFull } from '../../src/engines/log-errors.js';
import type { RingfoldNode } from '../../src/service/node.js';
import { collect } from '../support/collect.js';
import { onNodeOpened } from '../support/opened-nodes.js';
import { TestCluster } from '../support/restoring.js';
import { countRowsRead } from '../support/rows-read.js';
import { temporaryDirectory } from '../support/temporary-directory.js';
import { waitUntil } from '../support/wait-until.js';

const INDEXES = ['email', 'phone', 'order', 'payment'] as const;

/** Every seventh customer shares an address with others, so that some keys have several rows. */
const emailOf = (at: number) => `${at % 7 === 0 ? `shared${at % 3}` : `buyer${at}`}@example.com`;
const numbers = (from: number, to: number) => Array.from({ length: to - from }, (_, at) => from + at);

function historyOf(at: number) {
  const total = { amountMinor: 100, currency: 'EUR' };
  return [
    { type: 'registered', data: { name: `Buyer ${at}`, email: emailOf(at), phone: `+4930${100_000 + at}` } },
    { type: 'order-placed', data: { orderId: `A-${at}`, itemCount: 1, total } },
    { type: 'payment-received', data: { amount: total }, metadata: { paymentReference: `ch_${at}` } },
  ];
}

async function load(client: Client, some: readonly number[]): Promise<void> {
  const outcomes = await client.appendMany(
    some.map((at) => ({ customerId: `c${at}`, events: historyOf(at) })),
  );
  expect(outcomes.filter(({ ok }) => !ok)).toEqual([]);
}

async function keysIn(client: Client, index: string): Promise<string[]> {
  const found = await collect(client.find(index, {}));
  return found.map(({ key, customerId }) => `${key} ${customerId}`).sort();
}

async function expectKeysOf(client: Client, some: readonly number[]): Promise<void> {
  const keyOf = {
    email: emailOf,
    phone: (at: number) => `+4930${100_000 + at}`,
    order: (at: number) => `A-${at}`,
    payment: (at: number) => `ch_${at}`,
  };
  for (const index of INDEXES)
    expect(await keysIn(client, index), index).toEqual(some.map((at) => `${keyOf[index](at)} c${at}`).sort());
}

async function startWithNode(...options: Parameters<typeof TestCluster.start>) {
  let node!: RingfoldNode;
  onNodeOpened((opened) => {
    node ??= opened;
  });
  const cluster = await TestCluster.start(...options);
  const storedIds = () =>
    node.partitions[0]!.scope()
      .checkpoints()
      .keepers.map(({ id }) => id);
  return { cluster, client: cluster.client, node, storedIds };
}

describe('after a restore', () => {
  async function backupOf(some: readonly number[]) {
    const source = await TestCluster.start({ partitions: 2 });
    await load(source.client, some);
    return { source, backup: await source.backUp() };
  }

  it('into other partitions, with --until and with removals, they have only the keys of what is left', async () => {
    const source = await TestCluster.start({ partitions: 2 });
    await load(source.client, numbers(0, 40));
    const until = new Date();
    await waitUntil(() => Date.now() > until.getTime(), 'a later time');
    await load(source.client, numbers(40, 60));
    await source.client.append('c1', { type: 'email-changed', data: { email: 'later@example.com' } });
    const backup = await source.backUp();
    for (const id of ['c0', 'c2']) await source.client.remove(id);
    const removals = join(await temporaryDirectory(), 'removals.jsonl');
    await writeFile(removals, (await source.run(['removals'])).stdout);

    const target = await TestCluster.start({ partitions: 3 });
    await target.restore(backup, '--until', until.toISOString(), '--removals', removals);
    await expectKeysOf(target.client, [1, ...numbers(3, 40)]);
  });

  it('one pass builds them all, and it reads few rows by key', async () => {
    const count = 3000;
    const { backup } = await backupOf(numbers(0, count));
    const read = countRowsRead();
    const target = await TestCluster.start({ partitions: 1 });
    await target.restore(backup);
    // Applying reads each customer's row, and its eight index rows only until the filters are there.
    expect(read.got).toBeLessThan(3 * count);
    // A pass reads a commit and a customer's row for each customer, and some of them twice.
    expect(read.scanned).toBeLessThan(6 * count);
    await expectKeysOf(target.client, numbers(0, count));
  });

  it.each([
    [
      'email',
      defineIndex({ name: 'email', version: 1, of: customer, keys: ({ profile }) => [profile.name] }),
    ],
    [
      'customer',
      defineAggregate({
        type: 'customer',
        stateVersion: 1,
        initial: 0,
        events: { '*': { fold: (count: number) => count + 1 } },
      }),
    ],
  ] as const)(
    'a model that replaces `%s` keeps no built-in index of addresses',
    async (replaced, definition) => {
      const { backup } = await backupOf([1, 2]);
      const { cluster, client, storedIds } = await startWithNode({ partitions: 1, aggregates: [definition] });
      await cluster.restore(backup);
      await waitUntil(
        () => !storedIds().some((id) => id.startsWith('index/email/10')),
        'the index is dropped',
      );
      if (replaced === 'email') expect(await keysIn(client, 'email')).toEqual(['Buyer 1 c1', 'Buyer 2 c2']);
      else await expect(keysIn(client, 'email')).rejects.toThrow("no index 'email'");
    },
  );

  it("a model's own `email` is built although its version is a date", async () => {
    const { backup } = await backupOf([1]);
    const own = defineIndex({ name: 'email', version: 2_026_010_112, of: customer, keys: () => ['all'] });
    const { cluster, storedIds } = await startWithNode({ partitions: 1, aggregates: [own] });
    await cluster.restore(backup);
    expect(storedIds()).toContain('index/email/2026010112');
  });
});

it('a load that comes all at once does not outrun them', async () => {
  const { client, node } = await startWithNode({ partitions: 1 });
  await keysIn(client, 'email');
  const count = 4000;
  // Such a load may fill the log's queue just when the indexes save a step. Let that happen while its last writes wait.
  const { log } = node.partitions[0]!.copy;
  const propose = log.propose.bind(log);
  let hasRefused = false;
  vi.spyOn(log, 'propose').mockImplementation((entry, options) => {
    if (hasRefused || entry.kind !== 'set' || log.appliedIndex < count) return propose(entry, options);
    hasRefused = true;
    return Promise.reject(mailboxFull(1000));
  });
  await Promise.all(numbers(0, 8).map((part) => load(client, numbers(part * 500, (part + 1) * 500))));
  const scope = node.partitions[0]!.scope();
  const { number } = scope.checkpoints().keepers.find(({ id }) => id.startsWith('index/order/'))!;
  const range = {
    start: scope.keys.ofCheckpoint('posting', number),
    end: scope.keys.ofCheckpoint('posting', number + 1),
  };
  expect((await scope.page(range, { limit: count })).length).toBeGreaterThanOrEqual(count - 512);
  await expectKeysOf(client, numbers(0, count));
  expect(hasRefused).toBe(true);
});

it('every replica has the same keys after a split and changes of leader amid a load', async () => {
  const cluster = await TestCluster.start({ partitions: 1, deriveIntervalMs: 10 }, 3);
  const { client } = cluster;
  const leadBy = async (at: number) => {
    for (const { partition } of await cluster.partitions()) {
      // A new replica becomes a voter only after it has caught up.
      const words = ['transfer-leader', String(partition), cluster.nodes[at]!.nodeId];
      await waitUntil(async () => (await cluster.run(words)).exitCode === 0, 'the change of leader');
    }
  };
  await load(client, numbers(0, 300));
  await Promise.all([load(client, numbers(300, 600)), cluster.split(0)]);
  await Promise.all([load(client, numbers(600, 900)), leadBy(1)]);
  await Promise.all(numbers(0, 30).map((at) => client.remove(`c${at}`)));
  for (const at of [0, 1, 2]) {
    await leadBy(at);
    await expectKeysOf(client, numbers(30, 900));
  }
});

it('an idle partition writes nothing during a rollout that adds an index', async () => {
  const added = defineIndex({ name: 'city', version: 1, of: customer, keys: () => ['Bonn'] });
  const { client, node } = await startWithNode({
    partitions: 1,
    aggregates: [added],
    previousModel: ['built-in'],
  });
  await load(client, [1]);
  await expectKeysOf(client, [1]);
  // Checkpoints are saved after a second without events.
  await sleep(2000);
  const scope = node.partitions[0]!.scope();
  const { appliedIndex } = scope;
  await sleep(500);
  // A slow machine may save each model's checkpoints only now.
  expect(scope.appliedIndex - appliedIndex).toBeLessThanOrEqual(2);
});
