import { RingfoldError } from '../../core/errors.js';
import { join, list, openFile } from './files.js';
import type { Backup } from './manifest.js';
import { checkPart } from './read-part.js';
import { damaged, readRecord } from './records.js';

/** Checks that every part is there and has its size, with one listing. @throws STORAGE_DAMAGED */
export async function checkFiles({ directory, manifest }: Backup): Promise<void> {
  const files = (await list(directory)).filter((entry) => entry.kind === 'file');
  const sizes = new Map(files.map(({ name, sizeBytes }) => [name, sizeBytes]));
  for (const { file, sizeBytes } of manifest.parts) {
    const found = sizes.get(file);
    if (found === sizeBytes) continue;
    const what =
      found === undefined ? 'is missing' : `has ${found} bytes, and the manifest says ${sizeBytes}`;
    throw damaged(join(directory, file), what);
  }
}

/**
 * Checks the files of a chain, and the checksums of their records up to `sizeBytesMax`. The files are read in random
 * order, so that repeated checks cover different ones.
 * @throws STORAGE_DAMAGED, INVALID_ARGUMENT
 */
export async function checkChain(
  chain: readonly Backup[],
  signal: AbortSignal,
  sizeBytesMax = Number.POSITIVE_INFINITY,
): Promise<void> {
  for (const backup of chain) await checkFiles(backup);
  const parts = chain
    .flatMap((backup) => backup.manifest.parts.map((part) => ({ backup, part, order: Math.random() })))
    .sort((a, b) => a.order - b.order);
  let leftBytes = sizeBytesMax;
  for (const { backup, part } of parts) {
    if (signal.aborted) throw new RingfoldError('CANCELLED', 'stopped while checking a backup');
    if (part.sizeBytes > leftBytes) return await checkStart(join(backup.directory, part.file), leftBytes);
    await checkPart(backup, part);
    leftBytes -= part.sizeBytes;
  }
}

async function checkStart(file: string, sizeBytes: number): Promise<void> {
  const source = await openFile(file);
  try {
    while (source.position < sizeBytes && (await readRecord(source)) !== undefined);
  } finally {
    await source.close();
  }
}

/** Returns the first sentence of an error that shows a fault of a backup. Any other error, such as an outage, is thrown. */
export function faultOf(thrown: unknown): string {
  const error = RingfoldError.from(thrown);
  if (error.code !== 'STORAGE_DAMAGED' && error.code !== 'INVALID_ARGUMENT') throw error;
  return error.message.replace(/\. (Use another copy|Put it at) .*$/s, '');
}
