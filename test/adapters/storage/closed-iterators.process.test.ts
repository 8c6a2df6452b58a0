import { expect, it, onTestFinished } from 'vitest';
import { LevelDbStore } from '../../../src/adapters/leveldb/leveldb-store.js';
import { temporaryDirectory } from '../../support/temporary-directory.js';

const MIB = 1024 * 1024;
const PAGE_ROWS = 32;
const VALUE_BYTES = 2048;
/** Together they have 500 MiB. */
const PAGES = 8000;

it('the pages of closed scans do not pile up in memory', async () => {
  const store = new LevelDbStore({ directory: await temporaryDirectory() });
  await store.open();
  onTestFinished(() => store.close());
  const batch = store.batch();
  for (let row = 0; row < PAGE_ROWS; row++) batch.put(Uint8Array.of(1, row), Buffer.alloc(VALUE_BYTES));
  await batch.write();

  const beforeBytes = process.memoryUsage.rss();
  let peakBytes = beforeBytes;
  for (let page = 0; page < PAGES; page++) {
    const scan = store.scan({ start: Uint8Array.of(1), end: Uint8Array.of(2) });
    expect((await scan.next(PAGE_ROWS)).length).toBe(PAGE_ROWS);
    await scan.close();
    peakBytes = Math.max(peakBytes, process.memoryUsage.rss());
  }
  expect((peakBytes - beforeBytes) / MIB).toBeLessThan(200);
});
