import { beforeEach, describe, expect, it } from 'vitest';
import { FileClearing } from '../../../src/partition/erasure/file-clearing.js';
import type { ByteRange } from '../../../src/ports/storage.js';

const RANGES: ByteRange[] = [1, 2].map((byte) => ({ start: Buffer.of(byte), end: Buffer.of(byte + 1) }));
const going = () => false;

let storage: { scansBegun: number; scansEnded: number; compact: (range: ByteRange) => Promise<void> };
let compacted: number[];
/** Scans that begin while the store is compacted. */
let begunMeanwhile: number;
let clearing: FileClearing;

beforeEach(() => {
  compacted = [];
  begunMeanwhile = 0;
  storage = {
    scansBegun: 7,
    scansEnded: 7,
    compact: async (ranges) => {
      for (const { start } of [ranges].flat()) {
        compacted.push(start[0]!);
        storage.scansBegun += begunMeanwhile;
      }
    },
  };
  clearing = new FileClearing(RANGES);
});

describe('rows that were deleted', () => {
  it('leave the files at once when nobody reads: the files that were replaced go last', async () => {
    expect(await clearing.goOn(storage, going)).toBe(true);
    expect(compacted).toEqual([1, 2, 0xff]);
  });

  it('stay while a scan is open that began before the compaction ended, and no longer', async () => {
    storage.scansEnded = 6;
    begunMeanwhile = 1;
    expect(await clearing.goOn(storage, going)).toBe(false);
    expect(compacted).toEqual([1, 2]);
    // Two scans have begun during the compaction, and may have files open that nobody else needs.
    storage.scansBegun = 12;
    storage.scansEnded = 8;
    expect(await clearing.goOn(storage, going)).toBe(false);
    storage.scansEnded = 9;
    expect(await clearing.goOn(storage, going)).toBe(true);
    expect(compacted).toEqual([1, 2, 0xff]);
  });

  it('leave with the next call if the first one was stopped', async () => {
    expect(await clearing.goOn(storage, () => true)).toBe(false);
    expect(compacted).toEqual([1, 2]);
    expect(await clearing.goOn(storage, going)).toBe(true);
    expect(compacted).toEqual([1, 2, 0xff]);
  });
});
