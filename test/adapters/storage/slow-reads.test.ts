import { describe, expect, it, onTestFinished } from 'vitest';
import { LevelDbStore } from '../../../src/adapters/leveldb/leveldb-store.js';
import {
  FAST_READS_PER_SLOW_READ,
  PRELOAD_PERIOD_MS,
  SLOW_READS_MIN,
  SlowReads,
  WAITING_ROWS_MAX,
} from '../../../src/adapters/logged-storage/slow-reads.js';
import { filesHolding } from '../../support/leveldb-files.js';
import { ALL_KEYS, bytes, write } from '../../support/rows.js';
import { temporaryDirectory } from '../../support/temporary-directory.js';

const THREADS_MAX = 3;

function slowReads(preload: (keys: Uint8Array[]) => Promise<void> = async () => undefined) {
  const time = { nowMs: 0 };
  const clock = { monotonicMs: () => time.nowMs };
  const reads = new SlowReads({ clock, preload, threadsMax: THREADS_MAX }, () => false);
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
});

describe('preloads', () => {
  it('take a bounded number of threads, and leave rows past their bound to the main thread', async () => {
    const loaded = new Set<string>();
    let [runningCount, runningCountMax] = [0, 0];
    const { reads } = slowReads(async (keys) => {
      runningCountMax = Math.max(runningCountMax, ++runningCount);
      await Promise.resolve();
      for (const key of keys) loaded.add(String(key));
      runningCount--;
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
    const hold = slowReads(() => Promise.reject(new Error('EIO'))).reads.hold();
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
