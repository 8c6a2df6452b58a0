import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readFileSync, watch } from 'node:fs';
import { symlink } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, onTestFinished, test } from 'vitest';
import { LevelDbStore } from '../../../src/adapters/leveldb/leveldb-store.js';
import { verifyFiles } from '../../../src/adapters/leveldb/verify-files.js';
import { connect } from '../../../src/client/index.js';
import { currentManifest, fileNames, padManifest, SMALL_LEVELDB } from '../../support/leveldb-files.js';
import { reportNotTested } from '../../support/not-tested.js';
import { startRingfold, succeed } from '../../support/ringfold-process.js';
import { ALL_KEYS, bytes, scanTexts, write } from '../../support/rows.js';
import { canMount, fillDisk, smallDisk } from '../../support/small-disk.js';
import { temporaryDirectory } from '../../support/temporary-directory.js';

const MIB = 1024 * 1024;
const JITI = fileURLToPath(new URL('../../../node_modules/jiti/lib/jiti-cli.mjs', import.meta.url));
const WRITER = fileURLToPath(new URL('./reopening-writer-process.ts', import.meta.url));

test('a store with a MANIFEST of over 2 GiB is recovered, starts within 512 MiB, and is small afterwards', async (context) => {
  if (process.platform !== 'linux') {
    reportNotTested('the memory of a start', 'it is read from /proc');
    return context.skip();
  }
  const directory = await temporaryDirectory();
  const first = await startRingfold(directory);
  await succeed(['append', 'ada', 'tagged', '{"tag":"vip"}', '--address', first.address]);
  await first.kill('SIGTERM');
  await padManifest(join(directory, 'store'), 2100 * MIB);
  await succeed(['recover', '--data-dir', directory]);

  const node = await startRingfold(directory);
  const peakKib = Number(/VmHWM:\s*(\d+)/.exec(readFileSync(`/proc/${node.pid}/status`, 'utf8'))![1]);
  expect(peakKib).toBeLessThan(400 * 1024);
  expect((await currentManifest(join(directory, 'store'))).sizeBytes).toBeLessThan(100_000);
  const client = connect(node.address);
  onTestFinished(() => client.close());
  expect(await client.get('ada')).toMatchObject({ state: { tags: ['vip'] } });
}, 300_000);

/** Kills a writer at this change of its directory, counted from the start of a reopen. Returns its last number. */
async function killInReopen(directory: string, first: number, changeCount: number): Promise<number> {
  const writer = spawn(process.execPath, [JITI, WRITER, directory, `${first}`], {
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  let said = '';
  let changes = 0;
  writer.stdout.on('data', (chunk) => {
    said += chunk;
  });
  const watcher = watch(directory, (kind, name) => {
    const isCounted = kind === 'rename' && said !== '' && (changes > 0 || name === 'stand-in');
    if (isCounted && ++changes === changeCount) writer.kill('SIGKILL');
  });
  await once(writer, 'close');
  watcher.close();
  expect(writer.signalCode).toBe('SIGKILL');
  return Number(said.trimEnd().split('\n').at(-1));
}

test('a kill at any step of a reopen loses no acknowledged row, and leaves no stand-in', async () => {
  const directory = await temporaryDirectory();
  let last = -1;
  for (let changeCount = 1; changeCount <= 24; changeCount++) {
    last = await killInReopen(directory, last + 1, changeCount);
    expect(await verifyFiles(directory)).toEqual([]);
  }
  const store = new LevelDbStore({ directory });
  await store.open();
  onTestFinished(() => store.close());
  for (let number = 0; number <= last; number++) expect(store.getSync(bytes(`row-${number}`))).toBeDefined();
  expect(existsSync(join(directory, 'stand-in'))).toBe(false);
}, 300_000);

test('if the disk fills during a reopen, reads go on, writes say full, and the next open has every row', async (context) => {
  if (!canMount()) return context.skip();
  const disk = await smallDisk(8);
  const directory = join(disk, 'store');
  const store = new LevelDbStore({ directory, ...SMALL_LEVELDB, manifestGrowthBytesMax: 0 });
  await store.open();
  onTestFinished(() => store.close());
  await write(store, { a: 'stays' });
  // LevelDB renames its LOG as the first step of an open, and the stand-in is ready by then.
  let makeRoom: (() => void) | undefined;
  const watcher = watch(directory, (_, name) => {
    if (name === 'LOG.old') makeRoom ??= fillDisk(disk);
  });
  onTestFinished(() => watcher.close());
  let failure: unknown;
  while (failure === undefined) await store.compact(ALL_KEYS).catch((thrown) => (failure = thrown));

  expect(failure).toMatchObject({ reason: 'full' });
  await expect(write(store, { b: 'refused' })).rejects.toMatchObject({ reason: 'full' });
  expect(store.getSync(bytes('a'))).toBeDefined();
  expect(await scanTexts(store, ALL_KEYS)).toEqual([['a', 'stays']]);
  await store.close();
  makeRoom!();
  expect(await verifyFiles(directory)).toEqual([]);
  await store.open();
  expect(await scanTexts(store, ALL_KEYS)).toEqual([['a', 'stays']]);
});

test('a compaction fails if LevelDB cannot begin a new write-ahead file, which LevelDB does not report', async () => {
  const directory = await temporaryDirectory();
  const store = new LevelDbStore({ directory });
  await store.open();
  onTestFinished(() => store.close());
  await write(store, { a: 'in memory' });
  // A link to nowhere takes the name of the next file.
  const [current] = await fileNames(directory, /\.log$/);
  const next = `${String(Number.parseInt(current!, 10) + 1).padStart(6, '0')}.log`;
  await symlink(join(directory, 'missing', 'file'), join(directory, next));
  await expect(store.compact([])).rejects.toMatchObject({ reason: 'full' });
});

test('a store on a nearly full disk is not reopened, and says so', async (context) => {
  if (!canMount()) return context.skip();
  const directory = join(await smallDisk(8), 'store');
  const store = new LevelDbStore({ directory, manifestGrowthBytesMax: 0 });
  await store.open();
  onTestFinished(() => store.close());
  const { name } = await currentManifest(directory);
  for (let round = 0; round < 5; round++) {
    await write(store, { a: `${round}` });
    await store.compact(ALL_KEYS);
  }
  expect((await currentManifest(directory)).name).toBe(name);
  expect(store.overgrownManifestBytes).toBeGreaterThan(0);
});
