/**
 * The mark that spares a store its repair. It is a copy of CURRENT, so it names a MANIFEST. LevelDB begins a new one at
 * each open, and so the mark lapses when an earlier release opens the store.
 */

import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { writeDurably } from '../../../lib/system/directories.js';

const MARK_NAME = 'REPAIRED';

/** An unreadable mark counts as none, which only costs time. */
export async function isMarkedRepaired(directory: string): Promise<boolean> {
  const read = (name: string) => readFile(join(directory, name), 'latin1').catch(() => undefined);
  const mark = await read(MARK_NAME);
  return mark !== undefined && mark === (await read('CURRENT'));
}

/** Call it after each new MANIFEST of a repaired store. */
export async function markRepaired(directory: string): Promise<void> {
  await writeDurably(join(directory, MARK_NAME), await readFile(join(directory, 'CURRENT')));
}
