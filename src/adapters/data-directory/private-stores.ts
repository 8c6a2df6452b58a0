import { chmod, stat } from 'node:fs/promises';
import { PRIVATE_DIRECTORY_MODE } from '../../lib/system/directories.js';
import type { Logger } from '../../ports/logger.js';
import type { DataDirectoryLayout } from './layout.js';
import { recoveryCopiesIn } from './recovery-copies.js';

const GROUP_AND_OTHERS = 0o077;

/**
 * Closes the store and its damaged predecessors to other users, since a copy or an earlier release may have left them
 * open. A failure is only logged: some volumes have no modes, and a store may belong to another user of the node's group.
 */
export async function makeStoresPrivate(
  { root, store }: DataDirectoryLayout,
  logger?: Logger,
): Promise<void> {
  // Windows reports the same bits for all users, whatever its access lists say.
  if (process.platform === 'win32') return;
  for (const path of [store, ...(await recoveryCopiesIn(root))]) {
    const found = await stat(path).catch(() => undefined);
    if (!found?.isDirectory() || (found.mode & GROUP_AND_OTHERS) === 0) continue;
    await chmod(path, PRIVATE_DIRECTORY_MODE).catch(({ code }: NodeJS.ErrnoException) =>
      logger?.warn(
        { directory: path },
        `other users may be able to read ${path}, and its mode cannot be changed (${code}). Give it to the node's user`,
      ),
    );
  }
}
