import { access, rename, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { syncDirectory } from '../../lib/system/directories.js';
import type { DataDirectoryLayout } from './layout.js';
import { DAMAGED_STORE_PREFIX } from './recovery-copies.js';

/**
 * Replaces the store with the recovered copy. The first rename is the commit point: after a crash, the next
 * `finishStoreReplacement` does the rest.
 *
 * @returns the path of the damaged store
 */
export async function replaceStore(layout: DataDirectoryLayout, nowMs: number): Promise<string> {
  await syncDirectory(layout.recovering);
  await rename(layout.recovering, layout.recovered);
  await syncDirectory(layout.root);
  return await finishStoreReplacement(layout, nowMs);
}

/**
 * Completes a replacement of the store that a crash interrupted, if there is one. Call it after locking the data
 * directory, before reading anything. Each step can be repeated.
 *
 * @returns the path of the damaged store, if this call has moved it
 */
export async function finishStoreReplacement(layout: DataDirectoryLayout, nowMs: number): Promise<string> {
  const damagedStore = join(layout.root, DAMAGED_STORE_PREFIX + timestampText(nowMs));
  if (!(await exists(layout.recovered))) return damagedStore;
  if (await exists(layout.store)) await rename(layout.store, damagedStore);
  await rm(layout.suspectFile, { force: true });
  await rename(layout.recovered, layout.store);
  await syncDirectory(layout.root);
  return damagedStore;
}

/** Formats a time for use in a file name: `20260131T235959999Z`. */
export function timestampText(timeMs: number): string {
  return new Date(timeMs).toISOString().replace(/[-:.]/g, '');
}

export async function exists(path: string): Promise<boolean> {
  return await access(path).then(
    () => true,
    () => false,
  );
}
