import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { toStoreError } from '../../../src/adapters/level/level-errors.js';
import { LevelDbStore } from '../../../src/adapters/leveldb/leveldb-store.js';
import { AssertionError } from '../../../src/lib/assert.js';
import { StoreError } from '../../../src/ports/key-value-store.js';
import { bytes, drain, scanTexts, write } from '../../support/rows.js';
import { seededPrng } from '../../support/seeds.js';
import { temporaryDirectory } from '../../support/temporary-directory.js';

test('a second open of the same directory says locked, in this process and from another', async () => {
  const directory = await temporaryDirectory();
  const first = new LevelDbStore({ directory });
  await first.open();
  const second = new LevelDbStore({ directory });
  await expect(second.open()).rejects.toMatchObject({ name: 'StoreError', reason: 'locked' });
  await expect(openElsewhere(directory)).resolves.toContain('LEVEL_LOCKED');
  await first.close();
  await second.open();
  await second.close();
});

/** What another process hears that opens the directory with LevelDB. */
async function openElsewhere(directory: string): Promise<string> {
  const script = `
    const { ClassicLevel } = require('classic-level');
    const database = new ClassicLevel(${JSON.stringify(directory)});
    database.open().then(() => console.log('opened'), (error) => console.log(error.cause.code));`;
  const child = spawn(process.execPath, ['-e', script], { stdio: ['ignore', 'pipe', 'inherit'] });
  const said: Buffer[] = [];
  child.stdout.on('data', (chunk: Buffer) => said.push(chunk));
  await once(child, 'close');
  return Buffer.concat(said).toString();
}

test('errors become one of the reasons, found at the bottom of the causes', () => {
  const reasonOf = (message: string, code?: string) =>
    toStoreError(
      Object.assign(new Error('Database failed to open'), {
        code: 'LEVEL_DATABASE_NOT_OPEN',
        cause: Object.assign(new Error(message), { code }),
      }),
    ).reason;
  expect(reasonOf('IO error: lock /data/LOCK: already held by process', 'LEVEL_LOCKED')).toBe('locked');
  expect(reasonOf('IO error: /data/000005.log: No space left on device', 'LEVEL_IO_ERROR')).toBe('full');
  expect(reasonOf('ENOSPC: no space left on device, mkdir', 'ENOSPC')).toBe('full');
  expect(reasonOf('IO error: /data/000005.log: Disk quota exceeded', 'LEVEL_IO_ERROR')).toBe('full');
  expect(reasonOf('IO error: /data/000005.log: Too many open files', 'LEVEL_IO_ERROR')).toBe('outOfFiles');
  expect(reasonOf('IO error: /data/000005.log: Permission denied', 'LEVEL_IO_ERROR')).toBe('failed');
  expect(reasonOf('Corruption: bad block type', 'LEVEL_CORRUPTION')).toBe('damaged');
  expect(reasonOf('Corruption: bad entry in block')).toBe('damaged');
  expect(reasonOf('IO error: /data/000005.log: Input/output error', 'LEVEL_IO_ERROR')).toBe('failed');
  expect(reasonOf('Database is not open', 'LEVEL_DATABASE_NOT_OPEN')).toBe('closed');
  expect(toStoreError('odd').reason).toBe('failed');
  const storeError = new StoreError('full', 'as it was');
  expect(toStoreError(storeError)).toBe(storeError);
  expect(() => toStoreError(new AssertionError('broken invariant'))).toThrow('broken invariant');
});

describe('compaction', () => {
  const RANGE = { start: bytes('m'), end: bytes('n') };

  async function filesHolding(directory: string, secret: string): Promise<string[]> {
    // Reading LOCK would drop the open store's lock.
    const files = (await readdir(directory)).filter((file) => file !== 'LOCK');
    const contents = await Promise.all(files.map((file) => readFile(join(directory, file))));
    return files.filter((_, index) => contents[index]!.includes(secret));
  }

  async function opened(): Promise<{ store: LevelDbStore; directory: string }> {
    const directory = await temporaryDirectory();
    // Small, so that a few hundred rows make several tables on several levels.
    const store = new LevelDbStore({
      directory,
      writeBufferSizeBytes: 64 * 1024,
      tableSizeBytesMax: 1024 * 1024,
    });
    await store.open();
    return { store, directory };
  }

  async function fill(store: LevelDbStore, seed: number, prefixes: string): Promise<void> {
    const random = seededPrng(seed);
    for (let batchNumber = 0; batchNumber < 40; batchNumber++) {
      const batch = store.batch();
      for (let row = 0; row < 20; row++) {
        batch.put(bytes(`${random.pick([...prefixes])}${random.float()}`), random.bytes(300));
      }
      await batch.write();
    }
  }

  const SECRET = 'the-secret-5b1f0a94c2e87d36';

  test('leaves nothing of rows that were deleted before they left memory', async () => {
    const { store, directory } = await opened();
    await write(store, { 'm-customer': SECRET, neighbour: 'stays' });
    expect(await filesHolding(directory, SECRET)).not.toEqual([]);
    await write(store, { 'm-customer': undefined });
    await store.compact(RANGE);
    expect(await filesHolding(directory, SECRET)).toEqual([]);
    expect(await filesHolding(directory, 'm-customer')).toEqual([]);
    expect(await scanTexts(store, { start: bytes('a'), end: bytes('z') })).toEqual([['neighbour', 'stays']]);
    await store.close();
  });

  test('leaves nothing of rows that were in tables already, nor of overwritten values', async () => {
    const { store, directory } = await opened();
    await write(store, { 'm-one': SECRET, 'm-two': SECRET });
    await store.compact(RANGE);
    expect(await filesHolding(directory, SECRET)).not.toEqual([]);
    await write(store, { 'm-one': undefined, 'm-two': 'other' });
    await store.compact(RANGE);
    expect(await filesHolding(directory, SECRET)).toEqual([]);
    await store.close();
  });

  test('keeps the files of a scan that can see the rows, and deletes them with the next call after it', async () => {
    const { store, directory } = await opened();
    const random = seededPrng(1);
    const secrets = Array.from({ length: 40 }, (_, at) => `m${at}-customer`);
    for (const secret of secrets)
      await write(store, {
        [secret]: SECRET,
        [`${secret}s`]: Buffer.from(random.bytes(50_000)).toString('hex'),
      });
    const scan = store.scan(RANGE);
    await write(store, Object.fromEntries(secrets.map((secret) => [secret, undefined])));
    await store.compact(RANGE);
    expect(await filesHolding(directory, SECRET)).not.toEqual([]);
    expect(await drain(scan)).toHaveLength(2 * secrets.length);
    await store.compact([]);
    expect(await filesHolding(directory, SECRET)).toEqual([]);
    expect(await scanTexts(store, RANGE)).toHaveLength(secrets.length);
    await store.close();
  });

  test.each([false, true])(
    'leaves no deleted key because of a scan that began after the deletion (a row stays: %s)',
    async (staysOne) => {
      const { store, directory } = await opened();
      await write(store, { [`m-${SECRET}`]: 'x', ...(staysOne && { mz: 'stays' }) });
      await store.compact(RANGE);
      await write(store, { [`m-${SECRET}`]: undefined });
      const scan = store.scan({ start: bytes('a'), end: bytes('b') });
      await store.compact(RANGE);
      await scan.close();
      await store.compact([]);
      expect(await filesHolding(directory, SECRET)).toEqual([]);
      await store.close();
    },
  );

  test.each([1, 2, 3, 4, 5, 6])('leaves nothing among many tables and levels (seed %i)', async (seed) => {
    const { store, directory } = await opened();
    const random = seededPrng(seed);
    if (random.chance(0.5)) await fill(store, seed, 'abmxyz');
    if (random.chance(0.5)) await store.compact({ start: bytes('a'), end: bytes('z') });
    if (random.chance(0.5)) await fill(store, seed + 100, 'mn');
    await write(store, {
      [`m${random.float()}-first`]: 'x',
      'm-customer': SECRET,
      [`m${random.float()}-last`]: 'y',
    });
    if (random.chance(0.5)) await fill(store, seed + 200, 'abxyz');
    await write(store, { 'm-customer': undefined });
    if (random.chance(0.5)) await fill(store, seed + 300, 'az');
    await store.compact({ start: bytes('m-customer'), end: bytes('m-customes') });
    expect(await filesHolding(directory, SECRET)).toEqual([]);
    await store.close();
  });
});
