import { createReadStream } from 'node:fs';
import { RingfoldError } from '../../core/errors.js';
import { systemFailureOf } from '../../lib/system/system-failure.js';
import { readAll } from './stdin.js';

/**
 * Reads a whole file as text.
 * @throws REQUEST_TOO_LARGE, INVALID_ARGUMENT if it cannot be read
 */
export async function readTextFile(path: string, sizeBytesMax: number): Promise<string> {
  try {
    return await readAll(createReadStream(path), sizeBytesMax, path);
  } catch (thrown) {
    throw fileError(path, thrown);
  }
}

/** Turns a file system error into one that a user can act on. Other errors are returned unchanged. */
export function fileError(path: string, thrown: unknown): unknown {
  const code = (thrown as NodeJS.ErrnoException | undefined)?.code;
  if (thrown instanceof RingfoldError || typeof code !== 'string') return thrown;
  const failure = systemFailureOf(thrown);
  const reason = REASONS[code] ?? failure?.reason ?? (thrown as Error).message;
  return new RingfoldError(
    failure?.kind === 'full' ? 'STORAGE_FULL' : 'INVALID_ARGUMENT',
    `${path}: ${reason}`,
    { cause: thrown },
  );
}

const REASONS: Readonly<Record<string, string>> = {
  ENOENT: 'there is no such file',
  EACCES: 'no permission',
  // Comes from `mkdir`, which accepts an existing directory but not a file.
  EEXIST: 'it is a file, not a directory',
  EISDIR: 'it is a directory',
  ENOTDIR: 'a part of the path is not a directory',
};
