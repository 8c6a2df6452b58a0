/** The repair of stores that were written while LevelDB held a snapshot. fixtures/README.md describes the frozen one. */
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { appendFile, mkdir, readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { brotliDecompressSync } from 'node:zlib';
import { ClassicLevel } from 'classic-level';
import { describe, expect, test } from 'vitest';
import { ensureIdentity } from '../../src/adapters/data-directory/identity-file.js';
import { layoutOf } from '../../src/adapters/data-directory/layout.js';
import { openDataDirectory } from '../../src/adapters/data-directory/open-data-directory.js';
import { LevelDbStore } from '../../src/adapters/leveldb/leveldb-store.js';
import { repairStore } from '../../src/adapters/leveldb/repair/repair-store.js';
import { rescueStore } from '../../src/adapters/leveldb/rescue/rescue-store.js';
import { verifyFiles } from '../../src/adapters/leveldb/verify-files.js';
import { shrinkManifest } from '../../src/adapters/leveldb/write-manifest.js';
import { fileNames, padManifest, SMALL_LEVELDB } from '../support/leveldb-files.js';
import { RecordingLogger } from '../support/recording-logger.js';
import { ALL_KEYS, bytes, drain } from '../support/rows.js';
import { seededPrng } from '../support/seeds.js';
import { canMount, fillDisk, smallDisk } from '../support/small-disk.js';
import { temporaryDirectory } from '../support/temporary-directory.js';
import { times } from '../support/thorough.js';

/** The first line of each value, or null for a deleted row. */
type Rows = Record<string, string | null>;
type Level = ClassicLevel<string, Uint8Array>;

const fixture = (name: string) => readFileSync(new URL(`fixtures/split-keys/${name}`, import.meta.url));
const ROWS: Rows = JSON.parse(fixture('rows.json').toString());
const CACHE_BYTES = 1024 * 1024;

async function frozenStore(at?: string): Promise<string> {
  const directory = at ?? (await temporaryDirectory());
  await mkdir(directory, { recursive: true });
  execFileSync('tar', ['-x', '-C', directory], { input: brotliDecompressSync(fixture('store.tar.br')) });
  return directory;
}

function firstLineOf(value: Uint8Array | undefined): string | null {
  return value === undefined ? null : Buffer.from(value).toString('latin1').split('\n', 1)[0]!;
}

/** Opens a store as an earlier release does. */
async function withLevel<Result>(directory: string, use: (level: Level) => Promise<Result>): Promise<Result> {
  const options = { writeBufferSize: 256 * 1024, maxFileSize: SMALL_LEVELDB.tableSizeBytesMax };
  const level: Level = new ClassicLevel(directory, { valueEncoding: 'view', ...options });
  await level.open();
  return await use(level).finally(() => level.close());
}

/** Makes LevelDB rewrite its first tables, and move all down, one at a time. Returns the keys that were wrong at any moment. */
function wrongKeysOf(directory: string, rows: Rows): Promise<string[]> {
  return withLevel(directory, async (level) => {
    const wrong = new Set<string>();
    const keys = Object.keys(rows).sort();
    const check = () => {
      for (const key of keys) if (firstLineOf(level.getSync(key)) !== rows[key]) wrong.add(key);
    };
    check();
    for (const key of keys.slice(0, keys.length / 2)) {
      await level.del(`${key}-absent`);
      await level.compactRange(`${key}-absent`, `${key}-absent`);
      check();
    }
    for (const key of keys) {
      await level.compactRange(keys[0]!, key);
      check();
    }
    return [...wrong].sort();
  });
}

/** Opens and closes a store, and expects the rows from lookups and from a scan. Returns what the repair has said. */
async function start(directory: string, rows: Rows): Promise<{ hasRead: boolean; outdatedCount: number }> {
  const said = { hasRead: false, outdatedCount: 0 };
  const store = new LevelDbStore({
    directory,
    ...SMALL_LEVELDB,
    repairListener: {
      onProgress: () => Object.assign(said, { hasRead: true }),
      onOutdatedRows: (outdatedCount) => Object.assign(said, { outdatedCount }),
    },
  });
  expect(await verifyFiles(directory)).toEqual([]);
  await store.open();
  try {
    const lookedUp = Object.keys(rows).map((key) => [key, firstLineOf(store.getSync(bytes(key)))]);
    expect(Object.fromEntries(lookedUp)).toEqual(rows);
    const scanned = await drain(store.scan(ALL_KEYS));
    expect(scanned.map(({ key, value }) => [Buffer.from(key).toString(), firstLineOf(value)])).toEqual(
      lookedUp.filter(([, text]) => text !== null).sort(),
    );
  } finally {
    await store.close();
  }
  return said;
}

async function expectRepaired(directory: string): Promise<void> {
  await start(directory, ROWS);
  expect(await wrongKeysOf(directory, ROWS)).toEqual([]);
}

async function contentsOf(directory: string): Promise<Record<string, string>> {
  const read = async (name: string) => [name, await readFile(join(directory, name), 'base64')];
  return Object.fromEntries(await Promise.all((await readdir(directory)).map(read)));
}

async function logPathOf(directory: string): Promise<string> {
  return join(directory, (await fileNames(directory, /\.log$/))[0]!);
}

describe('the frozen store', () => {
  test('gives old and deleted rows without the repair', async () => {
    expect(await wrongKeysOf(await frozenStore(), ROWS)).toEqual(['row-07', 'row-11', 'row-23']);
  });

  test('has every row right after a start, whichever table LevelDB moves next', async () => {
    const directory = await frozenStore();
    expect(await start(directory, ROWS)).toEqual({ hasRead: true, outdatedCount: 1 });
    expect(await wrongKeysOf(directory, ROWS)).toEqual([]);
  });

  test('is read only once, also if its MANIFEST is replaced or it is copied for a recovery', async () => {
    const directory = await frozenStore();
    await start(directory, ROWS);
    expect(await start(directory, ROWS)).toMatchObject({ hasRead: false });
    await padManifest(directory, 17 * 1024 * 1024);
    await shrinkManifest(directory);
    const copy = join(await temporaryDirectory(), 'copy');
    await rescueStore(directory, copy);
    for (const store of [directory, copy]) expect(await start(store, ROWS)).toMatchObject({ hasRead: false });
  });

  test('is repaired in the copy that a recovery makes, and stays as it is', async () => {
    const directory = await frozenStore();
    const before = await contentsOf(directory);
    const copy = join(await temporaryDirectory(), 'copy');
    await rescueStore(directory, copy);
    await expectRepaired(copy);
    expect(await contentsOf(directory)).toEqual(before);
  });

  test('makes the node say that it had outdated rows, and what to do', async () => {
    const layout = layoutOf(await temporaryDirectory());
    await ensureIdentity(layout);
    await frozenStore(layout.store);
    const logger = new RecordingLogger();
    // These rows are not Ringfold's, which the node notices after the repair.
    await expect(openDataDirectory(layout.root, CACHE_BYTES, logger)).rejects.toThrow('no batch sequence');
    expect(logger.lines).toContainEqual(
      expect.stringMatching(/^warn: .*outdated rows.*`ringfold recover --data-dir /),
    );
  });
});

describe('a repair', () => {
  test('that was killed while it wrote its file begins anew', async () => {
    const directory = await frozenStore();
    await writeFile((await logPathOf(directory)).replace(/log$/, 'dbtmp'), 'the first half');
    await expectRepaired(directory);
  });

  test('that was killed before LevelDB opened holds, for this release and for an earlier one', async () => {
    const [mine, earlier] = [await frozenStore(), await frozenStore()];
    for (const directory of [mine, earlier]) await repairStore(directory);
    await expectRepaired(mine);
    expect(await verifyFiles(earlier)).toEqual([]);
    expect(await wrongKeysOf(earlier, ROWS)).toEqual([]);
  });

  test('follows a write that a crash has torn, also if the next file was begun', async () => {
    const directory = await frozenStore();
    const path = await logPathOf(directory);
    await appendFile(path, (await readFile(path)).subarray(0, 100));
    await writeFile(join(directory, '000099.log'), '');
    await repairStore(directory);
    await expectRepaired(directory);
  });

  test('changes no file on a full disk, and succeeds once there is room', async (context) => {
    if (!canMount()) return context.skip();
    const disk = await smallDisk(32);
    const layout = layoutOf(join(disk, 'data'));
    await ensureIdentity(layout);
    await frozenStore(layout.store);
    const before = await contentsOf(layout.store);
    const makeRoom = fillDisk(disk);
    const store = new LevelDbStore({ directory: layout.store });
    await expect(store.open()).rejects.toMatchObject({ reason: 'full' });
    await expect(openDataDirectory(layout.root, CACHE_BYTES)).rejects.toMatchObject({ code: 'STORAGE_FULL' });
    expect(await contentsOf(layout.store)).toEqual(before);
    makeRoom();
    await expectRepaired(layout.store);
  });

  // No value is deleted during the scan, because nothing restores a deletion that LevelDB has dropped.
  const seeds = Array.from({ length: times(3, 100) }, (_, at) => at + 1);
  test.each(seeds)('runs again after an earlier release has written the store (seed %i)', async (seed) => {
    const random = seededPrng(seed);
    const noise = random.bytes(40_000);
    const directory = await temporaryDirectory();
    await start(directory, {});
    const keys = Object.keys(ROWS);
    const rows: Rows = Object.fromEntries(keys.map((key) => [key, null]));
    await withLevel(directory, async (level) => {
      const put = (key: string, text: string) => {
        rows[key] = text;
        return level.put(key, Buffer.concat([bytes(`${text}\n`), noise.subarray(random.below(30_000))]));
      };
      // The first table goes to level 2. Only a compaction that includes its key takes others down there.
      await put(keys[0]!, 'first');
      await level.compactRange('', '');
      for (const key of [keys[0]!, keys.at(-1)!]) await put(key, 'second');
      await level.compactRange('', '');
      const scan = level.iterator();
      for (let count = 0; count < 300; count++) await put(random.pick(keys), `write ${count}`);
      await level.compactRange(keys[1]!, 'z');
      await scan.close();
      await level.compactRange(keys[0]!, keys[random.below(keys.length / 2)]!);
    });
    expect(await start(directory, rows)).toMatchObject({ hasRead: true });
    expect(await wrongKeysOf(directory, rows)).toEqual([]);
  });
});
