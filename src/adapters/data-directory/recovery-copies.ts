/** What a recovery leaves beside the store for the operator. It holds customers' data, and no erasure reaches it. */
import { readdir } from 'node:fs/promises';
import { join } from 'node:path';

export const DAMAGED_STORE_PREFIX = 'store-damaged-';
export const SALVAGE_FILE_PREFIX = 'salvaged-';

/** Returns the paths of the damaged stores and the salvage files. An archive that keeps the name's prefix counts too. */
export async function recoveryCopiesIn(root: string): Promise<string[]> {
  return (await readdir(root))
    .filter((name) => name.startsWith(DAMAGED_STORE_PREFIX) || name.startsWith(SALVAGE_FILE_PREFIX))
    .sort()
    .map((name) => join(root, name));
}
