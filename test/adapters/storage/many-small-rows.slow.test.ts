import { expect, it } from 'vitest';
import { ROWS_MAX } from '../../../src/adapters/logged-storage/write-ahead-log.js';
import { SEGMENT_SIZE_BYTES } from '../../../src/adapters/logged-storage.js';
import { LoggedDisk } from '../../support/logged-disk.js';

it('flushes many small rows before their segment is full', async () => {
  const disk = new LoggedDisk(1, SEGMENT_SIZE_BYTES);
  const storage = await disk.open();
  const key = Buffer.from('k');
  const write = (rowCount: number) => {
    const batch = storage.batch();
    for (let row = 0; row < rowCount; row++) batch.put(key, key);
    return storage.commit(batch);
  };
  await write(ROWS_MAX - 10);
  await write(5);
  expect(disk.store.getSync(key)).toBeUndefined();
  await write(10);
  await expect.poll(() => disk.store.getSync(key), { timeout: 30_000 }).toBeDefined();
  await storage.close();
});
