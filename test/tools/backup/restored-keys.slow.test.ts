import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { connectAdmin, RingfoldError } from '../../../src/client/index.js';
import { defineAggregate, defineIndex, z } from '../../../src/core/model/index.js';
import { collect } from '../../support/collect.js';
import { runAt } from '../../support/real-node.js';
import { TestCluster } from '../../support/restoring.js';
import { temporaryDirectory } from '../../support/temporary-directory.js';

const user = defineAggregate({
  type: 'user',
  stateVersion: 1,
  initial: { login: '' },
  events: {
    named: { schema: z.string(), fold: (_, { data }) => ({ login: data }) },
    paid: { schema: z.string(), fold: (state) => state },
    wrote: { schema: z.string(), fold: (state) => state },
  },
});
const unique = { version: 1, of: user, unique: true };
const aggregates = [
  user,
  defineIndex({ ...unique, name: 'login', events: ['named'], keys: ({ login }) => [login] }),
  defineIndex({ ...unique, name: 'receipt', events: ['paid'], eventKeys: ({ data }) => [data] }),
];

type UserEvent = readonly [type: string, data: string];

/** More than one request of a restore can hold. */
const LONG_TEXTS: UserEvent[] = Array(16).fill(['wrote', 'x'.repeat(220_000)]);

/** Ana has these events in the backup, and is then removed. */
async function withRemovedAna(...events: UserEvent[]) {
  const cluster = await TestCluster.start({ aggregates, partitions: 4 });
  const { client } = cluster;
  const append = async (customerId: string, ...some: UserEvent[]) => {
    for (const [type, data] of some) await client.append(customerId, { type, data }, { aggregate: 'user' });
  };
  await client.append('ana', { type: 'tagged', data: { tag: 'vip' } });
  await append('ana', ...events);
  const backup = await cluster.backUp();
  await client.remove('ana');
  return {
    client,
    append,
    async restore() {
      const { exitCode, stderr } = await cluster.run(['restore', backup, '--customer', 'ana']);
      const histories = await collect(client.histories({ customerId: 'ana' }));
      const stored = histories.flatMap((history) => history.events).length;
      return { isDone: exitCode === 0, stored, error: stderr.replace(/\s+/g, ' ') };
    },
  };
}

const refused = (key: string, index: string) => ({
  isDone: false,
  stored: 0,
  error: expect.stringContaining(
    `customer 'bob' already has the key "${key}" in the unique index '${index}'; nothing was stored. Give that customer another key`,
  ),
});

const name = ({ client }: TestCluster, customerId: string, data: string) =>
  client.append(customerId, { type: 'named', data }, { aggregate: 'user' });

/** Takes a backup whose second part breaks off after `meanwhile`. */
async function brokenBackup(source: TestCluster, meanwhile?: () => Promise<void>) {
  const admin = connectAdmin(source.nodes[0]!.controlAddress);
  const read = admin.backups.read.bind(admin.backups);
  let reads = 0;
  admin.backups.read = async function* (request, options) {
    if (++reads !== 2) return yield* read(request, options);
    await meanwhile?.();
    throw new RingfoldError('UNAVAILABLE', 'the connection was lost');
  };
  const backup = join(await temporaryDirectory(), 'backup');
  const { exitCode, stderr } = await runAt(source.nodes[0]!, ['backup', backup], { adminAt: () => admin });
  expect(exitCode, stderr).toBe(0);
  return { backup, stderr };
}

/** Restores a backup whose second part broke off, while the key `shared` went from Bob to Ana. */
async function restoredAfterHandover(sourceModel: typeof aggregates) {
  const source = await TestCluster.start({ aggregates: sourceModel, partitions: 2 });
  // Bob is in the first partition, and Ana in the second, which is read again from a new snapshot.
  await name(source, 'bob', 'shared');
  const { backup } = await brokenBackup(source, async () => {
    await name(source, 'bob', 'other');
    await name(source, 'ana', 'shared');
  });

  const copy = await TestCluster.start({ aggregates, partitions: 2 });
  await copy.restore(backup);
  const holders = await copy.client.find('login', 'shared').toArray();
  return { copy, holderIds: holders.map(({ customerId }) => customerId).sort() };
}

it('a backup with a unique index begins anew when a part breaks off, so that a moved key has one holder', async () => {
  const { holderIds } = await restoredAfterHandover(aggregates);
  expect(holderIds).toEqual(['ana']);
});

it('a backup also begins anew while the first unique index is being rolled out', async () => {
  const source = await TestCluster.start({ aggregates, previousModel: ['built-in'], partitions: 2 });
  await source.client.append('bob', { type: 'tagged', data: { tag: 'vip' } });
  expect((await brokenBackup(source)).stderr).toContain('the backup begins anew');
});

it('status reports a key that has changed hands between two parts of a backup', async () => {
  // Without a unique index, the backup keeps its first part.
  const { copy, holderIds } = await restoredAfterHandover([user]);
  expect(holderIds).toEqual(['ana', 'bob']);
  await expect(name(copy, 'eve', 'shared')).rejects.toMatchObject({ code: 'KEY_TAKEN' });
  const status = await copy.run(['status']);
  expect(status.stdout.replace(/\s+/g, ' ')).toMatch(/customers share 1 key, such as "shared".*a backup/);
});

describe('restore --customer', () => {
  it('names a taken key of the final state and stores nothing, until the key is free', async () => {
    const { append, restore } = await withRemovedAna(['named', 'first'], ['named', 'last'], ...LONG_TEXTS);
    await append('bob', ['named', 'last']);
    expect(await restore()).toMatchObject(refused('last', 'login'));

    await append('bob', ['named', 'first']);
    expect(await restore()).toMatchObject({ isDone: true, stored: 3 + LONG_TEXTS.length });
    await expect(append('bob', ['named', 'last'])).rejects.toMatchObject({ code: 'KEY_TAKEN' });
  });

  it('ignores a key that the customer had given up, however long the stream is', async () => {
    const { append, restore } = await withRemovedAna(['named', 'first'], ...LONG_TEXTS, ['named', 'last']);
    await append('bob', ['named', 'first']);
    expect(await restore()).toMatchObject({ isDone: true });
  });

  it('names a taken key of an early event', async () => {
    const { append, restore } = await withRemovedAna(['paid', 'r-1'], ...LONG_TEXTS, ['paid', 'r-2']);
    await append('bob', ['paid', 'r-1']);
    expect(await restore()).toMatchObject(refused('r-1', 'receipt'));
  });

  it("takes no key from a stream without the index's events", async () => {
    const { append, restore } = await withRemovedAna(['wrote', 'hello']);
    await append('bob', ['named', '']);
    expect(await restore()).toMatchObject({ isDone: true, stored: 2 });
  });

  it('adds the missing events of a customer whose key is a duplicate already', async () => {
    const source = await TestCluster.start({ aggregates, partitions: 1 });
    const target = await TestCluster.start({ aggregates, partitions: 1 });
    const named = { type: 'named', data: 'same' };
    await target.client.append('bob', named, { aggregate: 'user' });
    await source.client.append('ana', named, { aggregate: 'user' });
    await target.client.restore(await collect(source.client.histories({ customerId: 'ana' })));
    await source.client.append('ana', { type: 'wrote', data: 'hello' }, { aggregate: 'user' });
    await target.restore(await source.backUp(), '--customer', 'ana');
    expect(await collect(target.client.read('ana', { aggregate: 'user' }))).toHaveLength(2);
  });
});
