import { expect, it } from 'vitest';
import { customerHash } from '../../../src/core/hash.js';
import { createModel, customer, defineIndex } from '../../../src/core/model/index.js';
import { filesHolding } from '../../support/leveldb-files.js';
import { MemoryCluster } from '../../support/memory-cluster.js';
import { anyCall } from '../../support/open-node.js';
import { ALL_KEYS } from '../../support/rows.js';
import { anAppend, anEvent, anOrder, appendIdOf, aRemove, aWrite } from '../../support/store-requests.js';
import { temporaryDirectory } from '../../support/temporary-directory.js';
import { storeInDirectory } from '../../support/test-storage.js';

const SECRET = 'Zq8Xw3Kv7Bn2Lr5Tj';
const MAIL_DOMAIN = 'qv4zk9xw.example';
const VALUE_NAME = 'jx7pq2vn';
const byEmail = defineIndex({
  name: 'email',
  version: 1,
  of: customer,
  keys: ({ profile }) => [profile.email],
});
const model = createModel([customer], [byEmail]);

it('what was removed leaves the files of all replicas, their logs too, and so does a late retry of it', async () => {
  const directories = await Promise.all([temporaryDirectory(), temporaryDirectory(), temporaryDirectory()]);
  const left = [...directories];
  await using cluster = await MemoryCluster.start({
    nodes: 3,
    settings: { partitions: 1, eraseWithinMs: 400 },
    makeStore: () => storeInDirectory(left.pop()!),
    hasRealIo: true,
  });
  const { store } = cluster.nodes[0]!.node;
  const append = (number: number) => {
    const events = [anOrder(`${SECRET}-${number}`)];
    return store.append(anAppend('ada', events, { appendId: appendIdOf(number) }), anyCall);
  };
  const isSecretIn = async () => {
    const found = await Promise.all(directories.map((directory) => filesHolding(directory, [SECRET])));
    return found.flat().length > 0;
  };
  for (let number = 0; number < 20; number++) await append(number);
  expect(await isSecretIn()).toBe(true);
  await store.remove(aRemove('ada'), anyCall);
  await cluster.until(async () => !(await isSecretIn()), 'nothing of it is left');
  // The erasure that a retry causes may finish before the files are searched.
  const retryIsInFiles = async () => {
    expect(await append(7)).toMatchObject({ firstRevision: 7, repeated: true });
    return await isSecretIn();
  };
  await cluster.until(retryIsInFiles, 'a retry has brought it into a log again');
  await cluster.until(async () => !(await isSecretIn()), 'nothing of the retry is left');

  // Who reads the store at length, as when a snapshot is sent, sees it as it was, whatever is compacted.
  const partitions = cluster.nodes.map(({ node }) => node.partitions[0]!);
  await cluster.until(
    () => partitions.every(({ erasure }) => !erasure.eraser.hasErasures),
    'all is forgotten',
  );
  await append(100);
  await cluster.replicasAgree();
  // A scan holds on to files only for rows that have left the write-ahead log.
  for (const { storage } of cluster.nodes) await storage.compact(ALL_KEYS);
  const scans = cluster.nodes.map(({ storage }) => storage.scan(partitions[0]!.keys.all('customer')));
  await store.remove(aRemove('ada'), anyCall);
  await cluster.until(() => partitions.every(({ erasure }) => erasure.isUnfinished), 'the rows are deleted');
  expect(await isSecretIn()).toBe(true);
  for (const scan of scans) await scan.close();
  await cluster.until(async () => !(await isSecretIn()), 'nothing is left after the scans');
  await cluster.until(
    () => partitions.every(({ erasure }) => !erasure.eraser.hasErasures),
    'all is forgotten',
  );
});

it.each(['', ' after a split'])(
  'ids, index keys and value names of removed customers are in no file%s',
  async (split) => {
    const directories = await Promise.all([temporaryDirectory(), temporaryDirectory(), temporaryDirectory()]);
    const left = [...directories];
    await using cluster = await MemoryCluster.start({
      model,
      nodes: 3,
      settings: { partitions: 1, eraseWithinMs: 400 },
      makeStore: () => storeInDirectory(left.pop()!),
      hasRealIo: true,
    });
    const { node } = cluster.nodes[0]!;
    const holders = async (secrets: readonly string[]) =>
      (await Promise.all(directories.map((directory) => filesHolding(directory, secrets)))).flat();
    const emails = async () => {
      const request = { index: 'email', keys: {}, limit: 100, pageToken: '', isDescending: false };
      return (await cluster.patiently(() => node.queries.find(request, anyCall))).customers;
    };
    // All are in the half that is split off, so that nothing is removed in the other half.
    const numbers = Array.from({ length: 12 }, (_, at) => at).filter(
      (at) => customerHash('', `${SECRET}-id-${at}`) >= 2 ** 31,
    );
    for (const at of numbers) {
      const customerId = `${SECRET}-id-${at}`;
      const registered = anEvent('registered', { email: `${at}@${MAIL_DOMAIN}` });
      const value = { name: `${VALUE_NAME}-${at}`, value: 1, ttlMs: 3_600_000 };
      await cluster.patiently(() => node.store.append(anAppend(customerId, [registered]), anyCall));
      await cluster.patiently(() => node.store.write(aWrite(customerId, [value]), anyCall));
    }
    expect(await emails()).toHaveLength(numbers.length);
    await cluster.replicasAgree();
    // Now the keys bound tables, so LevelDB's LOG and MANIFEST name them.
    for (const { storage } of cluster.nodes) await storage.compact(ALL_KEYS);
    if (split !== '') {
      await cluster.patiently(() => node.admin.splitPartition({ partition: 0, atHash: undefined }));
      await cluster.until(() => node.record!.splits.length === 0, 'the split is done');
    }
    const secrets = [SECRET, MAIL_DOMAIN, VALUE_NAME];
    // After a split, rows move from file to file while they are searched.
    for (const secret of secrets)
      await cluster.until(async () => (await holders([secret])).length > 0, `a file has ${secret}`);

    const away = cluster.nodes[2]!;
    await cluster.crash(away);
    for (const at of numbers)
      await cluster.patiently(() => node.store.remove(aRemove(`${SECRET}-id-${at}`), anyCall));
    await cluster.restart(away);
    let holding: string[] = [];
    const isGone = async () => {
      holding = await holders(secrets);
      return holding.length === 0;
    };
    await cluster.until(isGone, () => `nothing is left in ${holding}`);
  },
);
