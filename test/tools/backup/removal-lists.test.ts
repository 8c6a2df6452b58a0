import { readdir } from 'node:fs/promises';
import { afterEach, expect, it, onTestFinished, vi } from 'vitest';
import { customerDigest } from '../../../src/client/customer-digest.js';
import { customerHash } from '../../../src/core/hash.js';
import { readLedger, writeLedger } from '../../../src/tools/backup/removals/ledger-file.js';
import { type RemovedCustomer, union } from '../../../src/tools/backup/removals/removal.js';
import { indexRemovals } from '../../../src/tools/backup/removals/removal-index.js';
import { Scratch } from '../../../src/tools/backup/removals/scratch.js';
import { collect } from '../../support/collect.js';
import { temporaryDirectory } from '../../support/temporary-directory.js';

afterEach(() => void vi.unstubAllEnvs());

function removed(id: string, lastRevision: number, seenAtMs: number): RemovedCustomer {
  const streams = [{ aggregate: 'cart', lastRevision, lastRecordedAtMs: 1, removedAtMs: seenAtMs, seenAtMs }];
  return { hash: customerHash('', id), digest: customerDigest(id), streams, values: [] };
}

function aScratch(memoryBytesMax?: number): Scratch {
  const scratch = new Scratch(memoryBytesMax);
  onTestFinished(() => scratch.close());
  return scratch;
}

it('a ledger that outgrows memory is read, written and searched through a file without a name', async () => {
  const [repository, temporary] = [await temporaryDirectory(), await temporaryDirectory()];
  vi.stubEnv('TMPDIR', temporary);
  const scratch = aScratch(20_000);
  const all = Array.from({ length: 3000 }, (_, at) => removed(`c${2 * at}`, at, 5));
  const customers = await scratch.keep(all.sort((one, other) => one.hash - other.hash));
  const header = { clusterId: 'shop', origins: [], backedUpAtMs: 5, backupIds: ['one'], scrubbed: [] };
  await writeLedger(repository, { ...header, customers }, async () => undefined);
  const ledger = (await readLedger(repository, 'shop', scratch))!;
  expect({ ...ledger, customers: await collect(ledger.customers) }).toEqual({ ...header, customers: all });
  const isRemoved = await indexRemovals(ledger.customers, scratch);
  for (let number = 0; number < 400; number++)
    expect(await isRemoved(`c${number}`, 'cart')).toBe(number % 2 === 0);
  expect([await isRemoved('c0', 'orders'), await isRemoved('c0', undefined)]).toEqual([false, false]);
  expect(await readdir(temporary)).toEqual([]);

  vi.stubEnv('TMPDIR', `${temporary}/missing`);
  await expect(aScratch(20_000).keep(all)).rejects.toThrow('missing');
  await expect(aScratch().keep(all)).resolves.toBeDefined();
});

it('a removal keeps the time at which it was first seen, and values take the time of their streams', async () => {
  const scratch = aScratch();
  const first = removed('ana', 3, 100);
  const again = removed('ana', 8, 900);
  const audited = { ...again.streams[0]!, removedAtMs: 700 };
  const values = [{ lastVersion: 40, removedAtMs: 900, seenAtMs: 900 }];
  const found = { ...again, streams: [removed('ana', 3, 900).streams[0]!, audited], values };
  expect(await collect(union(await scratch.keep([first]), await scratch.keep([found])))).toEqual([
    { ...first, streams: [first.streams[0], audited], values: [{ ...values[0], removedAtMs: 700 }] },
  ]);
});
