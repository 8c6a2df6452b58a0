import { join } from 'node:path';
import { expect, it } from 'vitest';
import { type Client, connect } from '../../src/client/index.js';
import { openBackup } from '../../src/tools/backup/repository/repository.js';
import { LocalCluster } from '../support/local-cluster.js';
import { Release, ReleasedHosts } from '../support/releases.js';
import { finished, runRingfold, spawnRingfold, startRingfold } from '../support/ringfold-process.js';
import { temporaryDirectory } from '../support/temporary-directory.js';

const PATIENTLY = { deadlineMs: 60_000 };
const CUSTOMERS_PER_STEP = 8;
const THANKED = { state: 'tags', contains: 'Thanked' };
const TOTAL = { amountMinor: 1200, currency: 'EUR' };

it('keeps indexes, values, consumers and backups of the second release working through an upgrade, and the way back', {
  timeout: 600_000,
}, async (test) => {
  const release = await Release.build('second');
  if (release === undefined) return test.skip();
  const hosts = new ReleasedHosts(release);
  const cluster = await LocalCluster.start(3, { hosts, partitionCount: 4 });
  const addresses = cluster.nodes.map(({ process }) => process.address);
  await using released = (await release.client()).connect({ addresses });
  await using current = connect({ addresses });
  const onTimer = ({ customerId }: { customerId: string }) => ({
    append: [{ customerId, events: { type: 'tagged', data: { tag: 'Thanked' } } }],
  });
  const options = { from: 'beginning', eventTypes: ['order-placed'], onTimer } as const;
  const consume = (client: Client) =>
    client.consume('thanks', options, () => ({ later: [{ name: 'thank', afterMs: 10 }] }));
  await using _releasedWorker = consume(released);
  await using _currentWorker = consume(current);

  const customers: string[] = [];
  const found = async (client: Client, index: string, key: string) =>
    (await client.find(index, key, PATIENTLY).toArray()).map(({ customerId }) => customerId).toSorted();
  /** Each client writes, and the other one finds it. */
  const use = async () => {
    for (let count = 0; count < CUSTOMERS_PER_STEP; count++) {
      const [writer, reader] = count % 2 === 0 ? [released, current] : [current, released];
      const id = `customer-${customers.length}`;
      customers.push(id);
      const phone = `+49 (0)30 555 ${1000 + customers.length}`;
      const events = [
        { type: 'registered', data: { name: `Ana ${id}`, email: `${id}@example.com`, phone } },
        { type: 'order-placed', data: { orderId: `A-${id}`, itemCount: 1, total: TOTAL } },
      ];
      await writer.append(id, events, PATIENTLY);
      await writer.values.put(id, 'cart', [id], PATIENTLY);
      expect(await found(reader, 'email', `${id}@example.com`)).toEqual([id]);
      expect(await found(reader, 'phone', phone)).toEqual([id]);
      expect(await found(reader, 'order', `A-${id}`)).toEqual([id]);
      expect(await reader.values.get(id, 'cart', PATIENTLY)).toMatchObject({ value: [id] });
    }
    await expect.poll(() => found(released, 'tag', 'Thanked')).toEqual(customers.toSorted());
  };
  const roll = async (build: 'released' | 'new', nodes = cluster.nodes) => {
    for (const node of nodes) {
      await hosts.replace(cluster, node, build);
      await use();
    }
  };
  const items = [{ sku: 'mug', name: 'Mug', quantity: 1 }];
  const orderWithItems = () =>
    current.append(
      'ida',
      { type: 'order-placed', data: { orderId: 'B-1', itemCount: 1, total: TOTAL, items } },
      PATIENTLY,
    );
  const backups = await temporaryDirectory();
  /** Returns the format of the backup, and whether it is a full one. */
  const backUp = async (build: 'released' | 'new', name: string, base?: string) => {
    const since = base === undefined ? [] : ['--since', join(backups, base)];
    const words = [
      'backup',
      join(backups, name),
      ...since,
      '--control',
      cluster.nodes[0]!.process.controlAddress,
    ];
    const result = await finished(spawnRingfold(words, build === 'new' ? [] : release.wrapper));
    expect(result).toMatchObject({ exitCode: 0 });
    const { manifest } = await openBackup(join(backups, name));
    return { format: manifest.format, isFull: manifest.since === undefined };
  };

  await use();
  expect(await backUp('new', 'first')).toEqual({ format: 1, isFull: true });
  await roll('new');
  await expect(orderWithItems()).rejects.toThrow('ringfold upgrade');
  // The released nodes lack this index, so it must catch up with the customers that they store.
  expect(await found(current, 'name', 'ana')).toEqual(customers.toSorted());
  await expect(current.segments.define('thanked', THANKED, PATIENTLY)).rejects.toThrow('ringfold upgrade');
  expect(await current.segmentsOf('customer-0', PATIENTLY)).toEqual([]);
  await roll('released');
  await roll('new');
  expect(await found(current, 'name', 'ana')).toEqual(customers.toSorted());
  const control = cluster.nodes[0]!.process.controlAddress;
  expect(await runRingfold('upgrade', '--control', control)).toMatchObject({ exitCode: 0 });
  await current.segments.define('thanked', THANKED, PATIENTLY);
  await use();
  await expect.poll(() => current.segments.get('thanked')).toMatchObject({ count: customers.length });
  expect(await backUp('released', 'second', 'first')).toEqual({ format: 1, isFull: false });
  expect(await backUp('new', 'third', 'second')).toEqual({ format: 2, isFull: true });

  for (const id of customers) expect(await current.get(id, PATIENTLY)).toMatchObject({ revision: 2n });
  await expect.poll(() => found(current, 'phone', '+49305551001')).toEqual(['customer-0']);
  await expect.poll(() => found(current, 'tag', 'thanked')).toEqual(customers.toSorted());
  expect(await orderWithItems()).toMatchObject({ firstRevision: 0n });
});

it('asks for an update when a new backup is restored into a node of the second release', {
  timeout: 300_000,
}, async (test) => {
  const release = await Release.build('second');
  if (release === undefined) return test.skip();
  const source = await startRingfold(await temporaryDirectory());
  const backup = join(await temporaryDirectory(), 'backup');
  expect(await runRingfold('backup', backup, '--control', source.controlAddress)).toMatchObject({
    exitCode: 0,
  });

  const target = await startRingfold(await temporaryDirectory(), { wrapper: release.wrapper });
  const result = await runRingfold('restore', backup, '--address', target.address);

  expect(result.exitCode).not.toBe(0);
  expect(result.stderr.replace(/\s+/g, ' ')).toContain(
    'This backup needs nodes of this version: update them',
  );
});
