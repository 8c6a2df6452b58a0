import { statfsSync } from 'node:fs';
import { describe, expect, it, onTestFinished } from 'vitest';
import {
  type DiskAccounting,
  diskReadCounter,
} from '../../../src/adapters/data-directory/disk-read-counter.js';
import { LevelDbStore } from '../../../src/adapters/leveldb/leveldb-store.js';
import {
  FAST_READS_PER_SLOW_READ,
  PRELOAD_PERIOD_MS,
  SLOW_READS_MIN,
  SlowReads,
  type SlowReadsOptions,
  WAITING_ROWS_MAX,
} from '../../../src/adapters/logged-storage/slow-reads.js';
import { filesHolding } from '../../support/leveldb-files.js';
import { ALL_KEYS, bytes, write } from '../../support/rows.js';
import { temporaryDirectory } from '../../support/temporary-directory.js';

const THREADS_MAX = 3;

function slowReads(options: Partial<SlowReadsOptions> = {}) {
  const time = { nowMs: 0 };
  const clock = { monotonicMs: () => time.nowMs };
  const reads = new SlowReads(
    { clock, preload: async () => undefined, threadsMax: THREADS_MAX, ...options },
    () => false,
  );
  const read = (count: number, durationMs: number) => {
    const getSync = () => {
      time.nowMs += durationMs;
      return undefined;
    };
    for (let at = 0; at < count; at++) reads.read({ getSync }, bytes('key'));
  };
  return { reads, read, time };
}

describe('reads count as slow', () => {
  it('after several misses, and not after pauses between many fast reads', () => {
    const { reads, read } = slowReads();
    for (let pauses = 0; pauses < 100; pauses++) {
      read(1, 50);
      expect(reads.areSlow).toBe(false);
      read(FAST_READS_PER_SLOW_READ, 0.01);
    }
    read(SLOW_READS_MIN - 1, 1);
    expect(reads.areSlow).toBe(false);
    read(1, 1);
    expect(reads.areSlow).toBe(true);
  });

  it('for a period, and again at the first miss after it', () => {
    const { reads, read, time } = slowReads();
    read(SLOW_READS_MIN, 1);
    read(1000, 0.01);
    expect(reads.areSlow).toBe(true);
    time.nowMs += PRELOAD_PERIOD_MS;
    expect(reads.areSlow).toBe(false);
    read(1, 1);
    expect(reads.areSlow).toBe(true);
  });

  it('only while the process reads the disk, if that is counted', () => {
    let diskReadCount = 100;
    const { reads, read } = slowReads({ diskReadCount: () => diskReadCount });
    read(1000, 1);
    expect(reads.areSlow).toBe(false);
    // One burst of reads, such as a compaction's, does not make all later pauses count.
    diskReadCount += 1000;
    read(1000, 1);
    expect(reads.areSlow).toBe(false);

    for (let misses = 0; misses < SLOW_READS_MIN; misses++) {
      diskReadCount++;
      read(1, 1);
    }
    expect(reads.areSlow).toBe(true);
    read(PRELOAD_PERIOD_MS, 1);
    expect(reads.areSlow).toBe(false);
  });
});

describe('reads of the disk', () => {
  const [EXT4, NFS, FUSE] = [0xef53, 0x6969, 0x65735546];
  const usage = { majorPageFault: 0, fsRead: 0, fsWrite: 8 };
  const linux: DiskAccounting = { platform: 'linux', fileSystemType: () => EXT4, usage: () => usage };

  it.each(['majorPageFault', 'fsRead'] as const)('are counted by %s on a local disk of Linux', (counter) => {
    const count = diskReadCounter('store', linux)!;
    const before = count();
    usage[counter]++;
    expect(count()).toBeGreaterThan(before);
  });

  it.each<[string, Partial<DiskAccounting>]>([
    ['on macOS', { platform: 'darwin' }],
    ['on Windows', { platform: 'win32' }],
    ['on NFS', { fileSystemType: () => NFS }],
    ['on FUSE', { fileSystemType: () => FUSE }],
    ['if the file system does not describe itself', { fileSystemType: () => statfsSync('').type }],
    ['if the kernel has counted no write', { usage: () => ({ ...usage, fsWrite: 0 }) }],
  ])('are not counted %s', (_, difference) => {
    expect(diskReadCounter('store', { ...linux, ...difference })).toBeUndefined();
  });
});

describe('preloads', () => {
  it('take a bounded number of threads, and leave rows past their bound to the main thread', async () => {
    const loaded = new Set<string>();
    let [runningCount, runningCountMax] = [0, 0];
    const { reads } = slowReads({
      preload: async (keys) => {
        runningCountMax = Math.max(runningCountMax, ++runningCount);
        await Promise.resolve();
        for (const key of keys) loaded.add(String(key));
        runningCount--;
      },
    });
    const hold = reads.hold();
    const keys = Array.from({ length: THREADS_MAX + WAITING_ROWS_MAX }, (_, at) => bytes(`key-${at}`));
    expect(keys.filter((key) => hold.add(key))).toEqual([]);
    expect(hold.add(bytes('one more'))).toBe(true);
    await hold.loaded();
    expect([loaded.size, runningCountMax]).toEqual([keys.length, THREADS_MAX]);
    expect(keys.every((key) => hold.add(key))).toBe(true);
  });

  it("that fail leave the error to the caller's own read", async () => {
    const hold = slowReads({ preload: () => Promise.reject(new Error('EIO')) }).reads.hold();
    hold.add(bytes('key'));
    await hold.loaded();
    expect(hold.add(bytes('key'))).toBe(true);
  });

  it('keep no erased row in a file of LevelDB', async () => {
    const directory = await temporaryDirectory();
    const store = new LevelDbStore({ directory });
    await store.open();
    onTestFinished(() => store.close());
    await write(store, { key: 'secret.example' });
    await store.compact(ALL_KEYS);
    // So many reads outlast a compaction, as one read of a slow disk can.
    const preloading = store.preload(new Array(200_000).fill(bytes('key')));
    await write(store, { key: undefined });
    await store.compact(ALL_KEYS);
    await preloading;
    expect(await filesHolding(directory, ['secret.example'])).toEqual([]);
  });
});
