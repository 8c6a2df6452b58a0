import { existsSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { openDataDirectory } from '../../../src/adapters/data-directory/open-data-directory.js';
import { bytes } from '../../support/rows.js';
import { temporaryDirectory } from '../../support/temporary-directory.js';

const LOST = { code: 'STORAGE_FAILED', message: expect.stringContaining('was deleted, moved or replaced') };

async function openAndDelete() {
  const root = join(await temporaryDirectory(), 'data');
  const opened = await openDataDirectory(root, 1024 * 1024);
  onTestFinished(() => opened.storage.close().finally(opened.release));
  await rm(root, { recursive: true });
  return { root, opened };
}

describe('a data directory that was deleted while it was open', () => {
  it('takes no commit, also before its write-ahead log has begun', async () => {
    const { storage } = (await openAndDelete()).opened;
    const batch = storage.batch();
    batch.put(bytes('row'), bytes('value'));
    await expect(storage.commit(batch)).rejects.toMatchObject(LOST);
    expect(storage.state).toBe('stopped');
  });

  it('is not created anew by the reopen that follows a full disk', async () => {
    const { root, opened } = await openAndDelete();
    await expect(opened.hasRoom()).rejects.toMatchObject(LOST);
    await opened.storage.close();
    await expect(opened.reopen()).rejects.toMatchObject(LOST);
    expect(existsSync(root)).toBe(false);
  });
});
