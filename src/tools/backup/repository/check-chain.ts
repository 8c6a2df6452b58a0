import { RingfoldError } from '../../../core/errors.js';
import { join, list, openFile } from '../files/files.js';
import type { Backup } from '../format/manifest.js';
import { checkPart } from '../format/read-part.js';
import { damaged, readRecord } from '../format/records.js';

/** The least that a file uses of the check's byte budget, because even a small file costs a request. */
const FILE_COST_BYTES = 256 * 1024;
const FILES_AT_ONCE = 4;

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
  const checkParts = async () => {
    for (let next = parts.pop(); next !== undefined && leftBytes > 0; next = parts.pop()) {
      if (signal.aborted) throw new RingfoldError('CANCELLED', 'stopped while checking a backup');
      const { backup, part } = next;
      const allowedBytes = leftBytes;
      leftBytes -= Math.max(part.sizeBytes, FILE_COST_BYTES);
      if (part.sizeBytes <= allowedBytes) await checkPart(backup, part);
      else await checkStart(join(backup.directory, part.file), allowedBytes);
    }
  };
  try {
    await Promise.all(Array.from({ length: FILES_AT_ONCE }, checkParts));
  } finally {
    // After a failure, the other readers begin no further file.
    parts.length = 0;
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
