import { existsSync } from 'node:fs';
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { loggedProgress } from '../../../src/adapters/data-directory/check-progress.js';
import { LevelDbStore } from '../../../src/adapters/leveldb/leveldb-store.js';
import { verifyFiles } from '../../../src/adapters/leveldb/verify-files.js';
import { shrinkManifest } from '../../../src/adapters/leveldb/write-manifest.js';
import type { RowScan } from '../../../src/ports/key-value-store.js';
import {
  copyOfDirectory,
  currentManifest,
  filesHolding,
  filledLevelDb,
  padManifest,
  rowsDigest,
  SMALL_LEVELDB,
} from '../../support/leveldb-files.js';
import { RecordingLogger } from '../../support/recording-logger.js';
import { bytes, drain, scanTexts, texts, write } from '../../support/rows.js';
import { seededPrng } from '../../support/seeds.js';
import { temporaryDirectory } from '../../support/temporary-directory.js';

const MIB = 1024 * 1024;
const GROWTH_BYTES = 1000;
const SECRET = 'the-secret-5b1f0a94c2e87d36';
const ROWS = { start: bytes('a'), end: bytes('z') };

async function opened(manifestGrowthBytesMax = GROWTH_BYTES) {
  const directory = await temporaryDirectory();
  const store = new LevelDbStore({ directory, ...SMALL_LEVELDB, manifestGrowthBytesMax });
  await store.open();
  onTestFinished(() => store.close());
  return { store, directory, manifest: () => currentManifest(directory) };
}

describe('the MANIFEST of an open store', () => {
  test('grows by less than 1 KB for the erasure of a row', async () => {
    const { store, manifest } = await opened(MIB);
    for (let round = 0; round < 10; round++) {
      await write(store, { [`m-${round}`]: 'stays', 'm-gone': 'x' });
      await write(store, { 'm-gone': undefined });
      await store.compact(ROWS);
    }
    expect((await manifest()).sizeBytes).toBeLessThan(10 * 1000);
  });

  test('stays within its bound, while every read and write succeeds and is right', async () => {
    const { store, directory, manifest } = await opened();
    const random = seededPrng(1);
    const names = new Set<string>();
    let acknowledged = 0;
    await write(store, { count: '0', same: '0' });
    const isDone = () => names.size > 5;
    const repeat = async (step: () => Promise<void>) => {
      while (!isDone()) await step();
    };
    await Promise.all([
      repeat(async () => {
        // The batch is filled before a reopen, and written after it.
        const batch = store.batch();
        for (const key of ['count', 'same']) batch.put(bytes(key), bytes(`${acknowledged + 1}`));
        batch.put(bytes(`row-${acknowledged}`), random.bytes(100));
        await batch.write();
        acknowledged++;
      }),
      repeat(async () => {
        expect(Number(Buffer.from(store.getSync(bytes('count'))!))).toBeGreaterThanOrEqual(acknowledged);
        await new Promise(setImmediate);
      }),
      ...[1, 2].map(() =>
        repeat(async () => {
          const before = acknowledged;
          const rows = new Map(await scanTexts(store, ROWS));
          expect(Number(rows.get('count'))).toBeGreaterThanOrEqual(before);
          expect([rows.get('same'), rows.size]).toEqual([rows.get('count'), Number(rows.get('count')) + 2]);
        }),
      ),
      repeat(async () => {
        await store.compact(ROWS);
        names.add((await manifest()).name);
      }),
    ]);
    await store.compact(ROWS);
    expect((await manifest()).sizeBytes).toBeLessThan(3 * GROWTH_BYTES);
    await store.close();
    expect(await verifyFiles(directory)).toEqual([]);
    expect(existsSync(join(directory, 'stand-in'))).toBe(false);
    await store.open();
    expect(await scanTexts(store, ROWS)).toHaveLength(acknowledged + 2);
  });

  test('is replaced in a store that is only written to', async () => {
    const { store, manifest } = await opened();
    const random = seededPrng(2);
    const { name } = await manifest();
    for (let count = 0; count < 2000 && (await manifest()).name === name; count++)
      await write(store, { [`row-${count % 50}`]: Buffer.from(random.bytes(8000)).toString('hex') });
    expect((await manifest()).name).not.toBe(name);
  });

  test('waits for a long scan, says so, and is replaced after it', async () => {
    const { store, manifest } = await opened();
    await write(store, { a: 'before' });
    const scan = store.scan(ROWS);
    const { name } = await manifest();
    for (let round = 0; round < 50 && store.overgrownManifestBytes === undefined; round++) {
      await write(store, { a: `after ${round}` });
      await store.compact(ROWS);
    }
    expect((await manifest()).name).toBe(name);
    expect(store.overgrownManifestBytes).toBeGreaterThan(2 * GROWTH_BYTES);
    expect(texts(await drain(scan))).toEqual([['a', 'before']]);
    await store.compact(ROWS);
    expect((await manifest()).name).not.toBe(name);
    expect(store.overgrownManifestBytes).toBeUndefined();
  });

  test('is replaced under a scan that began meanwhile, whose files go when it ends', async () => {
    const { store, directory, manifest } = await opened();
    const standIn = join(directory, 'stand-in');
    await write(store, { secret: SECRET });
    const { name } = await manifest();
    let scan: RowScan = store.scan(ROWS);
    // One scan is open at all times, so the reopen can only happen once the stand-in has it.
    const scanning = (async () => {
      while ((await manifest()).name === name) {
        const before = scan;
        scan = store.scan(ROWS);
        await before.close();
      }
    })();
    while ((await manifest()).name === name) await store.compact(ROWS);
    await scanning;
    await write(store, { secret: undefined });
    await store.compact(ROWS);
    expect(texts(await drain(scan))).toEqual([['secret', SECRET]]);
    await store.compact(ROWS);
    expect(existsSync(standIn)).toBe(false);
    expect(await filesHolding(directory, [SECRET])).toEqual([]);
  });

  test('has no stand-in left from a crash', async () => {
    const { store, directory } = await opened();
    await store.close();
    await mkdir(join(directory, 'stand-in'));
    await writeFile(join(directory, 'stand-in', '000005.ldb'), SECRET);
    await store.open();
    expect(existsSync(join(directory, 'stand-in'))).toBe(false);
  });
});

describe('a large MANIFEST of a closed store', () => {
  test('is replaced before LevelDB reads it, and the rows stay', async () => {
    const directory = await filledLevelDb(1, 100);
    const expected = await rowsDigest(await copyOfDirectory(directory));
    await padManifest(directory, 20 * MIB);
    await shrinkManifest(directory);
    expect((await currentManifest(directory)).sizeBytes).toBeLessThan(10_000);
    expect(await verifyFiles(directory)).toEqual([]);
    expect(await rowsDigest(directory)).toBe(expected);
  });

  test('stays if it is damaged, and the check names the place', async () => {
    const directory = await filledLevelDb(1, 20);
    await padManifest(directory, 20 * MIB);
    const { name } = await currentManifest(directory);
    const content = await readFile(join(directory, name));
    content[10 * MIB + 20]! ^= 1;
    await writeFile(join(directory, name), content);
    await shrinkManifest(directory);
    expect(await verifyFiles(directory)).toMatchObject([{ file: name, offset: 10 * MIB }]);
  });

  test('is checked with a line of progress every two seconds, and so are the tables', async () => {
    const directory = await filledLevelDb(1, 100);
    const logger = new RecordingLogger();
    let nowMs = 0;
    await verifyFiles(directory, loggedProgress(logger, { monotonicMs: () => nowMs }));
    expect(logger.lines).toEqual([]);
    await verifyFiles(directory, loggedProgress(logger, { monotonicMs: () => (nowMs += 2000) }));
    expect(logger.lines).toEqual(
      expect.arrayContaining([
        "info: checking the store's MANIFEST: 100 %",
        "info: checking the store's tables: 100 %",
      ]),
    );
  });
});
