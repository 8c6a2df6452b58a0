import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { ClassicLevel } from 'classic-level';
import { describe, expect, test } from 'vitest';
import { LevelDbStore } from '../../../src/adapters/leveldb/leveldb-store.js';
import { verifyFiles } from '../../../src/adapters/leveldb/verify-files.js';
import {
  copyOfDirectory,
  fileNames,
  filesHolding,
  rowsDigest,
  SMALL_LEVELDB,
} from '../../support/leveldb-files.js';
import { ALL_KEYS, bytes, drain, write } from '../../support/rows.js';
import { seededPrng } from '../../support/seeds.js';
import { temporaryDirectory } from '../../support/temporary-directory.js';

const MARK = 'secret.example';
const RANGE = { start: bytes('m'), end: bytes('n') };
const SECTOR_SIZE_BYTES = 512;

async function opened(directory: string): Promise<LevelDbStore> {
  const store = new LevelDbStore({ directory, ...SMALL_LEVELDB });
  await store.open();
  return store;
}

const rowsOf = (keys: readonly string[], value: string | undefined) =>
  Object.fromEntries(keys.map((key) => [key, value]));

describe('the keys of deleted rows', () => {
  test.each([1, 2, 3, 4])(
    'are in no file after a compaction, and all other rows stay (seed %i)',
    async (seed) => {
      const directory = await temporaryDirectory();
      const random = seededPrng(seed);
      const kept = new Set<string>();
      let store = await opened(directory);
      for (let round = 0; round < 12; round++) {
        // Long keys cross sectors and blocks of MANIFEST.
        const secrets = Array.from(
          { length: 40 },
          () => `m${random.float()}${MARK.repeat(random.between(1, 100))}`,
        );
        for (let at = 0; at < secrets.length; at += 10) {
          await write(store, rowsOf(secrets.slice(at, at + 10), random.bytes(2000).toString()));
          const other = `${random.pick([...'amz'])}${random.float()}`;
          kept.add(other);
          if (random.chance(0.3)) await store.compact(RANGE);
          await write(store, { [other]: 'stays' });
        }
        await write(store, rowsOf(secrets, undefined));
        if (random.chance(0.2)) {
          await store.close();
          expect(await verifyFiles(directory)).toEqual([]);
          store = await opened(directory);
        }
        await store.compact(RANGE);
        expect(await filesHolding(directory, [MARK])).toEqual([]);
      }
      await store.close();
      expect(await verifyFiles(directory)).toEqual([]);
      store = await opened(directory);
      const rows = await drain(store.scan(ALL_KEYS));
      expect(rows.map(({ key }) => Buffer.from(key).toString())).toEqual([...kept].sort());
      for (const key of kept) expect(store.getSync(bytes(key))).toBeDefined();
      await store.close();
    },
  );

  test('that an earlier version left in LOG and MANIFEST are gone after one open', async () => {
    const directory = await temporaryDirectory();
    const database = new ClassicLevel(directory);
    for (const step of ['put', 'put', 'del'] as const) {
      await (step === 'put' ? database.put(`m-${MARK}`, 'x') : database.del(`m-${MARK}`));
      await database.compactRange('m', 'n');
    }
    await database.close();
    expect(await filesHolding(directory, [MARK])).toEqual(['LOG', expect.stringMatching(/^MANIFEST-/)]);
    const store = await opened(directory);
    expect(await filesHolding(directory, [MARK])).toEqual([]);
    await store.close();
  });
});

test('a power loss while keys are overwritten leaves MANIFEST intact, whichever sectors were written', async () => {
  const directory = await temporaryDirectory();
  const store = await opened(directory);
  const secrets = Array.from({ length: 20 }, (_, at) => `m${at}${MARK.repeat(80)}`);
  // An open scan keeps the tables on disk, and so their keys in MANIFEST.
  const scans = [];
  for (const secret of secrets) {
    await write(store, { [secret]: 'x', [`z${secret.length}`]: 'stays' });
    await store.compact(RANGE);
    scans.push(store.scan(RANGE));
  }
  const [manifest] = (await fileNames(directory, /^MANIFEST-/)) as [string];
  const before = await readFile(join(directory, manifest));
  for (const scan of scans) await scan.close();
  await write(store, rowsOf(secrets, undefined));
  await store.compact(RANGE);
  await store.close();
  const after = await readFile(join(directory, manifest));
  expect([before.includes(MARK), after.includes(MARK)]).toEqual([true, false]);

  const expected = await rowsDigest(await copyOfDirectory(directory));
  const random = seededPrng(1);
  for (let round = 0; round < 5; round++) {
    const mixed = Buffer.from(after);
    for (let at = 0; at < before.length; at += SECTOR_SIZE_BYTES)
      if (random.chance(0.5)) before.copy(mixed, at, at, at + SECTOR_SIZE_BYTES);
    const copy = await copyOfDirectory(directory);
    await writeFile(join(copy, manifest), mixed);
    expect(await verifyFiles(copy)).toEqual([]);
    expect(await rowsDigest(copy)).toBe(expected);
  }
});
