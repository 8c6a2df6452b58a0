import { promisify } from 'node:util';
import { inflate } from 'node:zlib';
import { decodeHistories } from '../../../client/calls/encoded-histories.js';
import type { CustomerHistory } from '../../../client/types.js';
import { RingfoldError } from '../../../core/errors.js';
import { type BackupRow, unpackRows } from '../../../partition/backup/backup-rows.js';
import { type FileReader, join, openFile } from '../files/files.js';
import { readBackup } from '../repository/repository.js';
import type { Backup, BackupPart } from './manifest.js';
import { type BackupRecord, CHUNK_HEADER_BYTES, damaged, readRecord } from './records.js';

/** Decompresses in large chunks. By default zlib returns 16 KiB at a time, each with a round trip to a thread. */
const decompress = (packed: Buffer) => promisify(inflate)(packed, { chunkSize: 256 * 1024 });

/** Chunks that are read and decompressed ahead of the caller. */
const CHUNKS_AHEAD = 2;

/** A range of customer hashes, including both ends. */
export interface HashWindow {
  first: number;
  last: number;
}

interface Chunk extends HashWindow {
  packed: Buffer;
}

/**
 * Yields the histories of a part in the order of their hashes, chunk by chunk. Without a window, all records are
 * checked.
 *
 * @throws STORAGE_DAMAGED, or INVALID_ARGUMENT if the file is not the part that the manifest names
 */
export function readPart(
  backup: Backup,
  part: BackupPart,
  window?: HashWindow,
): AsyncGenerator<readonly CustomerHistory[]> {
  return readChunks(backup, part, decodeHistories, window);
}

/** As `readPart`, for a backup of rows. A chunk at the edge of the window also has rows outside it. */
export function readRows(
  backup: Backup,
  part: BackupPart,
  window?: HashWindow,
): AsyncGenerator<readonly BackupRow[]> {
  return readChunks(backup, part, unpackRows, window);
}

/** The records of a part's views and consumers, decompressed. A part of format 1 has none. @throws as `readPart` */
export async function* readCheckpoints(backup: Backup, part: BackupPart): AsyncGenerator<Uint8Array> {
  if (part.keepersOffset === undefined) return;
  const source = await openPart(backup, part, part.keepersOffset);
  try {
    for (;;) {
      const record = await readRecord(source);
      if (record?.kind === 'end' && source.position === part.sizeBytes) return;
      if (record?.kind !== 'keepers') throw incomplete(source.name);
      yield await unpack(source.name, record.payload, (bytes) => bytes);
    }
  } finally {
    await source.close();
  }
}

async function* readChunks<Content>(
  backup: Backup,
  part: BackupPart,
  decode: (bytes: Buffer) => Content,
  window: HashWindow = { first: 0, last: Number.POSITIVE_INFINITY },
): AsyncGenerator<Content> {
  const source = await openPart(backup, part);
  try {
    checkBegin(source.name, await readRecord(source), backup.manifest.id, part);
    const ahead: Promise<Content>[] = [];
    for await (const { packed, first, last } of chunksOf(source, part)) {
      if (last < window.first) continue;
      if (first > window.last) break;
      const content = unpack(source.name, packed, decode);
      // The content is awaited later. Until then, a rejection must not count as unhandled.
      content.catch(() => undefined);
      ahead.push(content);
      if (ahead.length > CHUNKS_AHEAD) yield await ahead.shift()!;
    }
    for (const content of ahead) yield await content;
  } finally {
    await source.close();
  }
}

/** Checks all records without decoding them, which is far quicker than reading the histories. @throws as `readPart` */
export async function checkPart(backup: Backup, part: BackupPart): Promise<void> {
  const source = await openPart(backup, part);
  try {
    checkBegin(source.name, await readRecord(source), backup.manifest.id, part);
    for await (const _ of chunksOf(source, part));
  } finally {
    await source.close();
  }
}

async function openPart({ directory, manifest }: Backup, part: BackupPart, offset = 0): Promise<FileReader> {
  try {
    return await openFile(join(directory, part.file), offset);
  } catch (cause) {
    const now = (await readBackup(directory).catch(() => undefined))?.manifest;
    if (now?.id !== manifest.id || now.parts.some(({ file }) => file === part.file)) throw cause;
    throw new RingfoldError(
      'DATA_DIRECTORY_IN_USE',
      `\`ringfold backup scrub\` has rewritten ${directory} meanwhile. The backup is good: run the same command again`,
      { cause, details: { backup: directory } },
    );
  }
}

async function* chunksOf(source: FileReader, part: BackupPart): AsyncGenerator<Chunk> {
  for (;;) {
    const record = await readRecord(source);
    if (record?.kind === 'end') {
      if (source.position === part.sizeBytes && (await source.read(1)).length === 0) return;
      throw damaged(source.name);
    }
    if (record?.kind === 'keepers') continue;
    if (record?.kind !== 'chunk') throw incomplete(source.name);
    yield chunkOf(record);
  }
}

function chunkOf({ payload }: BackupRecord): Chunk {
  return {
    first: payload.readUInt32BE(0),
    last: payload.readUInt32BE(4),
    packed: payload.subarray(CHUNK_HEADER_BYTES),
  };
}

async function unpack<Content>(
  name: string,
  packed: Buffer,
  decode: (bytes: Buffer) => Content,
): Promise<Content> {
  try {
    return decode(await decompress(packed));
  } catch {
    throw damaged(name);
  }
}

function checkBegin(name: string, record: BackupRecord | undefined, id: string, part: BackupPart): void {
  if (record?.kind !== 'begin') throw incomplete(name);
  const { backup, start, end, index } = JSON.parse(record.payload.toString());
  if (backup === id && start === part.start && end === part.end && index === part.index) return;
  throw new RingfoldError(
    'INVALID_ARGUMENT',
    `${name} belongs to another backup than the manifest beside it`,
  );
}

function incomplete(name: string): RingfoldError {
  return damaged(name, 'is incomplete');
}
