import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { customer, defineAggregate, z } from '../../../src/core/model/index.js';
import { collect } from '../../support/collect.js';
import { TestCluster } from '../../support/restoring.js';
import { temporaryDirectory } from '../../support/temporary-directory.js';
import { waitUntil } from '../../support/wait-until.js';

const amount = z.object({ cents: z.int() });
const wallet = defineAggregate({
  type: 'wallet',
  stateVersion: 1,
  initial: { isOpen: false, cents: 0 },
  retain: { maxCount: 2 },
  events: {
    switched: {
      schema: z.object({ isOpen: z.boolean() }),
      fold: (state, { data }) => ({ ...state, ...data }),
    },
    sent: {
      schema: z.object({ to: z.record(z.string(), z.int()) }),
      fold: (state, { data }) => ({
        ...state,
        cents: Object.values(data.to).reduce((left, cents) => left - cents, state.cents),
      }),
    },
    received: {
      schema: amount,
      allow: ({ isOpen }) => isOpen || 'not open',
      fold: (state, { data }) => ({ ...state, cents: state.cents + data.cents }),
    },
    refunded: { schema: amount, fold: (state, { data }) => ({ ...state, cents: state.cents + data.cents }) },
  },
});

/** Each amount has its own digit, so that a balance shows which transfer went wrong. */
const AMOUNTS = { open: 1, closed: 10, unknown: 100, closedAndRemoved: 1000, openAndRemoved: 10_000 };

const start = (partitions: number) => TestCluster.start({ partitions, aggregates: [customer, wallet] });
const setOpen = ({ client }: TestCluster, id: string, isOpen: boolean) =>
  client.for(wallet).append(id, { type: 'switched', data: { isOpen } });

async function centsOf({ client }: TestCluster, id: string) {
  const found = await client.for(wallet).get(id);
  return found.status === 'found' ? found.state.cents : undefined;
}

function transfer({ client }: TestCluster, refunds: 'owed' | 'paid') {
  return client.for(wallet).consume(
    'transfers',
    {
      from: 'beginning',
      eventTypes: ['sent'],
      retryMs: 200,
      retryMsMax: 200,
      onError() {},
      onRefused({ customerId, event, write }) {
        if (refunds === 'owed') throw new Error('not now');
        const data = { cents: event!.data.to[write.customerId]! };
        return { append: [{ customerId, events: { type: 'refunded', data } }] };
      },
    },
    ({ data }) => ({
      append: Object.entries(data.to).map(([customerId, cents]) => ({
        customerId,
        events: { type: 'received', data: { cents } },
      })),
    }),
  );
}

async function run(cluster: TestCluster, ...words: string[]) {
  const result = await cluster.run(words);
  expect(result.exitCode, result.stderr).toBe(0);
  return result;
}

/** Ana has sent the amounts with one event. Three of its five writes were refused. */
async function afterTransfers(refunds: 'owed' | 'paid', partitions = 2) {
  const source = await start(partitions);
  for (const id of ['open', 'closed', 'closedAndRemoved', 'openAndRemoved'])
    await setOpen(source, id, id.startsWith('open'));
  const consumer = transfer(source, refunds);
  await source.client.for(wallet).append('ana', { type: 'sent', data: { to: AMOUNTS } });
  const isReached = async () =>
    refunds === 'owed'
      ? (await source.client.consumers.list())[0]?.waiting === 3
      : (await centsOf(source, 'ana')) === -10_001;
  await waitUntil(isReached, 'the refusals');
  await consumer.close();
  return source;
}

async function removeTargets({ client }: TestCluster) {
  for (const id of ['closedAndRemoved', 'openAndRemoved']) await client.remove(id);
}

/** Opens all wallets first, so that no rule would stop a second attempt. */
async function expectEachOnce(cluster: TestCluster) {
  const targets = Object.keys(AMOUNTS);
  for (const id of [...targets, 'last']) await setOpen(cluster, id, true);
  transfer(cluster, 'paid');
  await cluster.client.for(wallet).append('ana', { type: 'sent', data: { to: { last: 100_000 } } });
  await waitUntil(async () => (await centsOf(cluster, 'last')) !== 0, 'a later transfer');
  const balances = () => Promise.all(['ana', ...targets].map((id) => centsOf(cluster, id)));
  await expect.poll(balances).toEqual([-110_001, 1, 0, 0, 0, 0]);
}

describe.each(['owed', 'paid'] as const)('a transfer ends once if refunds are %s during', (refunds) => {
  it('a split', async () => {
    const cluster = await afterTransfers(refunds);
    await removeTargets(cluster);
    for (const partition of [0, 1]) await cluster.split(partition);
    await expectEachOnce(cluster);
  });

  it('an export', async () => {
    const [source, target] = await Promise.all([afterTransfers(refunds), start(3)]);
    await removeTargets(source);
    const file = join(await temporaryDirectory(), 'export.jsonl');
    await writeFile(file, (await run(source, 'export')).stdout);
    await run(target, 'import', file);
    await expectEachOnce(target);
  });

  it('a backup after the removal of targets', async () => {
    const [source, target] = await Promise.all([afterTransfers(refunds), start(3)]);
    await removeTargets(source);
    await target.restore(await source.backUp());
    await expectEachOnce(target);
  });

  it('a backup before the removal of targets', async () => {
    const [source, target] = await Promise.all([afterTransfers(refunds), start(3)]);
    const backup = await source.backUp();
    await removeTargets(source);
    const file = join(await temporaryDirectory(), 'removals.jsonl');
    await writeFile(file, (await run(source, 'removals')).stdout);
    await target.restore(backup, '--removals', file);
    await expectEachOnce(target);
  });

  it('a backup that is restored up to a time', async () => {
    const [source, target] = await Promise.all([afterTransfers(refunds), start(3)]);
    await removeTargets(source);
    const until = new Date();
    await waitUntil(() => Date.now() > until.getTime(), 'the next millisecond');
    transfer(source, refunds);
    await source.client.for(wallet).append('ana', { type: 'sent', data: { to: { open: 1 } } });
    await waitUntil(async () => (await centsOf(source, 'open')) === 2, 'the later transfer');
    await target.restore(await source.backUp(), '--until', until.toISOString(), '--accept-consumer-gaps');
    await expectEachOnce(target);
  });

  it('the removal and restore of a target', async () => {
    const cluster = await afterTransfers(refunds);
    await removeTargets(cluster);
    const backup = await cluster.backUp();
    await cluster.client.remove('closed');
    await cluster.restore(backup, '--customer', 'closed');
    await expectEachOnce(cluster);
  });
});

it.each(['owed', 'paid'] as const)(
  'a restored sender pays nobody twice, with refunds %s',
  async (refunds) => {
    const cluster = await afterTransfers(refunds);
    await removeTargets(cluster);
    const backup = await cluster.backUp();
    await cluster.client.remove('ana');
    await cluster.restore(backup, '--customer', 'ana');
    await expectEachOnce(cluster);
  },
);

it('retention keeps the event of an owed refund, and the voided append id', async () => {
  const cluster = await afterTransfers('owed', 1);
  await removeTargets(cluster);
  const consumer = transfer(cluster, 'owed');
  const wallets = cluster.client.for(wallet);
  // One round of retention checks both streams, in this order.
  for (const id of ['ana', 'closed']) for (let at = 0; at < 20; at++) await setOpen(cluster, id, true);
  await waitUntil(async () => (await collect(wallets.read('closed'))).length < 20, 'a truncation');
  await consumer.close();
  await expectEachOnce(cluster);
});
