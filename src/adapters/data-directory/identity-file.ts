import { access, constants, readdir, readFile } from 'node:fs/promises';
import { RingfoldError } from '../../core/errors.js';
import { FEATURE_LEVEL } from '../../core/feature-levels.js';
import { isSystemEntry, makeDirectoryDurably, writeDurably } from '../../lib/system/directories.js';
import { printable } from '../../lib/text/printable.js';
import type { DataDirectoryLayout } from './layout.js';

/** A power loss during the first start can leave this file and nothing else. */
const LEFT_BY_A_CRASH = 'ringfold.json.new';
/** The format of a new directory. A node raises it to its feature level before it writes, with `raiseFormat`. */
const DIRECTORY_FORMAT = 1;

/**
 * Checks that the directory is a data directory of a known format, and initialises an empty one.
 * @throws DATA_DIRECTORY_UNSUPPORTED
 */
export async function ensureIdentity(layout: DataDirectoryLayout): Promise<void> {
  await makeDirectoryDurably(layout.root);
  await access(layout.root, constants.R_OK | constants.W_OK | constants.X_OK);
  const text = await readOrUndefined(layout.identityFile);
  if (text !== undefined) return checkIdentity(text, layout);
  const other = (await readdir(layout.root)).find((name) => name !== LEFT_BY_A_CRASH && !isSystemEntry(name));
  if (other !== undefined) {
    const message =
      `${layout.root} is not a Ringfold data directory, and not empty: it contains ${printable(other)}. ` +
      'Choose an empty or new directory with --data-dir';
    throw new RingfoldError('DATA_DIRECTORY_UNSUPPORTED', message, { details: { directory: layout.root } });
  }
  await writeDurably(layout.identityFile, `${JSON.stringify({ format: DIRECTORY_FORMAT })}\n`);
}

/** Like `ensureIdentity`, for a directory that must already exist. */
export async function requireIdentity(layout: DataDirectoryLayout): Promise<void> {
  const text = await readOrUndefined(layout.identityFile);
  if (text === undefined) {
    const message = `${layout.root} is not a Ringfold data directory: it has no ringfold.json. Check --data-dir`;
    throw new RingfoldError('DATA_DIRECTORY_UNSUPPORTED', message, { details: { directory: layout.root } });
  }
  checkIdentity(text, layout);
}

function checkIdentity(text: string, { identityFile, root }: DataDirectoryLayout): void {
  const format = formatOf(text);
  if (format !== undefined && format >= DIRECTORY_FORMAT && format <= FEATURE_LEVEL) return;
  const found = format === undefined ? 'cannot be read' : `says format ${format}`;
  const message =
    `${identityFile} ${found}; this version of Ringfold knows formats up to ${FEATURE_LEVEL}. ` +
    (format === undefined
      ? `If it was damaged, restore the line {"format":${DIRECTORY_FORMAT}}`
      : 'Use the version that wrote it, or a later one');
  throw new RingfoldError('DATA_DIRECTORY_UNSUPPORTED', message, { details: { directory: root } });
}

function formatOf(text: string): number | undefined {
  try {
    const { format } = JSON.parse(text) as { format?: unknown };
    return typeof format === 'number' ? format : undefined;
  } catch {
    return undefined;
  }
}

export async function readOrUndefined(file: string): Promise<string | undefined> {
  try {
    return await readFile(file, 'utf8');
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return undefined;
    throw error;
  }
}

/**
 * Makes older software refuse the directory, through the format check that every version makes at its start. Otherwise
 * it would start, and stop at the first row that it does not know.
 */
export async function raiseFormat({ identityFile }: DataDirectoryLayout, format: number): Promise<void> {
  const text = await readOrUndefined(identityFile);
  if (text === undefined || (formatOf(text) ?? format) >= format) return;
  await writeDurably(identityFile, `${JSON.stringify({ format })}\n`);
}
