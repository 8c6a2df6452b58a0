import { resolve } from 'node:path';
import { type ErrorCode, RingfoldError } from '../../core/errors.js';
import { systemFailureOf } from '../../lib/system/system-failure.js';

/** Explanations for the system errors that an unusable path causes. */
const PATH_PROBLEMS: Readonly<Record<string, string>> = {
  ENOTDIR: 'a part of the path is a file',
  EEXIST: 'there is a file of that name',
  ENOENT: 'its parent cannot be made',
  ENAMETOOLONG: 'the name is too long',
};

const FROM_THE_SYSTEM: readonly ErrorCode[] = ['STORAGE_FULL', 'STORAGE_FAILED', 'INTERNAL'];

/** Turns a system error at the opening of a data directory into advice. Other errors are returned unchanged. */
export function directoryError(root: string, thrown: unknown): unknown {
  // These errors already name their cause: another process, another format, or damage.
  if (thrown instanceof RingfoldError && !FROM_THE_SYSTEM.includes(thrown.code)) return thrown;
  const options = { details: { directory: root }, cause: thrown };
  const failure = systemFailureOf(thrown);
  if (failure !== undefined) {
    const { kind, reason, remedy, path = root } = failure;
    const where = kind === 'forbidden' && resolve(path) !== resolve(root) ? ` (${path})` : '';
    const message = `the data directory ${root} cannot be used: ${reason}${where}; ${remedy}`;
    return new RingfoldError(kind === 'full' ? 'STORAGE_FULL' : 'INVALID_CONFIGURATION', message, options);
  }
  if (!(thrown instanceof Error) || !('syscall' in thrown)) return thrown;
  const problem = PATH_PROBLEMS[(thrown as NodeJS.ErrnoException).code ?? ''];
  if (problem !== undefined) {
    const message = `the data directory ${root} cannot be used: ${problem}; choose another one`;
    return new RingfoldError('INVALID_CONFIGURATION', message, options);
  }
  const message = `the data directory ${root} cannot be used: ${thrown.message}; check its disk and the system's log`;
  return new RingfoldError('STORAGE_FAILED', message, options);
}

export function missingStore(root: string, store: string): RingfoldError {
  const message =
    `the store in ${store} is missing. Put it back, and run this command again. ` +
    `If it is gone, delete ${root}, and then replace the node or restore a backup`;
  return new RingfoldError('DATA_DIRECTORY_UNSUPPORTED', message, { details: { directory: root } });
}
