import { access, readdir, readFile } from 'node:fs/promises';
import { basename, dirname, join, relative, resolve } from 'node:path';
import { crc32 } from 'node:zlib';
import { z } from 'zod';
import { RingfoldError } from '../../core/errors.js';
import { HASH_SPACE_SIZE } from '../../core/hash.js';
import { counted } from '../../lib/printable.js';
import { fileError } from '../input/text-file.js';
import { damaged } from './records.js';

/** Format 1 holds customers' histories, and format 2 the rows of the store. */
export const HISTORY_FORMAT = 1;
export const ROW_FORMAT = 2;
export const MANIFEST_FILE = 'manifest.json';

const count = z.int().min(0);
const time = z.iso.datetime();

/** The snapshot of one partition. */
const PART = z.object({
  /** Its number when the backup was made; only the range tells which customers these are. */
  partition: count,
  /** Half-open range of customer hashes. */
  ...{ start: count, end: count },
  /** The moment, as a position of the partition's log, and by the clock. */
  ...{ index: count, mark: count, takenAt: time },
  file: z.string().regex(/^[\w.-]+$/),
  ...{ sizeBytes: count, events: count, values: count, removals: count },
  /** Only what was new since this index of the earlier backup. */
  sinceIndex: count.optional(),
  /** Format 2: every live row at the moment, also in an incremental part. */
  digests: z.record(z.string(), z.object({ rows: count, checksum: count })).optional(),
  /** Format 2: where the records of views and consumers begin in the file. */
  keepersOffset: count.optional(),
});

const MANIFEST = z.object({
  format: z.literal([HISTORY_FORMAT, ROW_FORMAT]),
  id: z.string(),
  clusterId: z.string(),
  ...{ startedAt: time, finishedAt: time },
  /** The backup that this one continues. */
  since: z.object({ id: z.string(), directory: z.string() }).optional(),
  /** In the order of their ranges, which cover all hashes. */
  parts: z.array(PART).min(1),
});

export type BackupPart = z.infer<typeof PART>;
export type Manifest = z.infer<typeof MANIFEST>;

/** A backup that is complete. */
export interface Backup {
  readonly directory: string;
  readonly manifest: Manifest;
}

export function manifestText(manifest: Manifest): string {
  const text = JSON.stringify(manifest, undefined, 2);
  return `${text.slice(0, -2)},\n  "checksum": "${checksumOf(manifest)}"\n}\n`;
}

/** @param name for messages @throws INVALID_ARGUMENT when it is of a later version, STORAGE_DAMAGED */
export function parseManifest(text: string, name: string): Manifest {
  let value: { format?: unknown; checksum?: unknown };
  try {
    value = JSON.parse(text);
  } catch {
    throw damaged(name);
  }
  const { checksum, ...manifest } = value;
  if (typeof manifest.format === 'number' && manifest.format > ROW_FORMAT) {
    throw new RingfoldError(
      'INVALID_ARGUMENT',
      `${name} is of format ${manifest.format}, and this version of Ringfold knows formats up to ${ROW_FORMAT}: ` +
        'use the version that made the backup',
    );
  }
  const parsed = MANIFEST.safeParse(manifest);
  if (!parsed.success || checksum !== checksumOf(manifest) || !coversAll(parsed.data.parts))
    throw damaged(name);
  return parsed.data;
}

function checksumOf(manifest: object): string {
  return crc32(JSON.stringify(manifest)).toString(16).padStart(8, '0');
}

function coversAll(parts: readonly BackupPart[]): boolean {
  const ends = parts.map(({ end }) => end);
  return parts.every(({ start }, at) => start === (ends[at - 1] ?? 0)) && ends.at(-1) === HASH_SPACE_SIZE;
}

/** @throws INVALID_ARGUMENT when there is no complete backup */
export async function openBackup(directory: string): Promise<Backup> {
  const backup = await readBackup(directory);
  if (backup !== undefined) return backup;
  throw new RingfoldError('INVALID_ARGUMENT', `${directory}: ${await reasonForNone(directory)}`);
}

/** Undefined when there is no manifest. */
async function readBackup(directory: string): Promise<Backup | undefined> {
  const path = join(directory, MANIFEST_FILE);
  try {
    return { directory, manifest: parseManifest(await readFile(path, 'utf8'), path) };
  } catch (thrown) {
    if ((thrown as NodeJS.ErrnoException).code === 'ENOENT') return undefined;
    throw fileError(path, thrown);
  }
}

async function reasonForNone(directory: string): Promise<string> {
  const names = await readdir(directory).catch((thrown) => {
    throw fileError(directory, thrown);
  });
  if (names.some(isPartFile))
    return 'the backup there was not finished. Unless it is still running, back up again';
  const backups = await backupsIn(directory);
  const newest = backups.at(-1);
  if (newest === undefined) return `it has no ${MANIFEST_FILE}, so it is no backup`;
  return `it contains ${counted(backups.length, 'backup')}. Name the directory of one; the newest is ${newest.directory}`;
}

/** The complete backups in the subdirectories, in the order of their times. */
export async function backupsIn(directory: string): Promise<Backup[]> {
  const names = await readdir(directory).catch(() => []);
  const found = await Promise.all(
    names.map((name) => readBackup(join(directory, name)).catch(() => undefined)),
  );
  return found
    .filter((backup) => backup !== undefined)
    .sort((a, b) => Date.parse(a.manifest.startedAt) - Date.parse(b.manifest.startedAt));
}

/** The name of a part's file, and of one that is being written. */
export function isPartFile(name: string): boolean {
  return /^range-[0-9a-f]{8}\.backup(\.\d+\.draft)?$/.test(name);
}

export function partFile(start: number): string {
  return `range-${start.toString(16).padStart(8, '0')}.backup`;
}

/** How a later backup finds the one that it continues. */
export function sinceOf(base: Backup, directory: string): NonNullable<Manifest['since']> {
  return { id: base.manifest.id, directory: relative(resolve(directory), resolve(base.directory)) };
}

/**
 * A backup and all that it continues, the oldest first. An earlier one is looked for where it was, and beside this one.
 * @throws INVALID_ARGUMENT
 */
export async function openChain(directory: string): Promise<Backup[]> {
  const chain = [await openBackup(directory)];
  for (;;) {
    const [first] = chain as [Backup];
    const { since } = first.manifest;
    if (since === undefined) return chain;
    chain.unshift(await findEarlier(first, since));
  }
}

async function findEarlier(
  { directory }: Backup,
  { id, directory: path }: NonNullable<Manifest['since']>,
): Promise<Backup> {
  const recorded = join(directory, path);
  const beside = dirname(resolve(directory));
  const names = await readdir(beside).catch(() => []);
  for (const place of [recorded, join(beside, basename(path)), ...names.map((name) => join(beside, name))]) {
    const backup = await readBackup(place).catch(() => undefined);
    if (backup?.manifest.id === id) return backup;
  }
  const another = await access(recorded).then(
    // Tells what is wrong there, if something is.
    () => openBackup(recorded),
    () => undefined,
  );
  const remedy =
    another === undefined
      ? `Put it at ${join(directory, '..', basename(path))}`
      : `${recorded} is another one: put the missing one beside ${directory}, under any name`;
  throw new RingfoldError(
    'INVALID_ARGUMENT',
    `${directory} continues the backup ${basename(path)}, which is missing. ${remedy}`,
  );
}
