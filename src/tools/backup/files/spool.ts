import { mkdtemp, open, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { RingfoldError } from '../../../core/errors.js';
import { openInput } from '../../input/input-source.js';
import { fileError } from '../../input/text-file.js';
import type { Session } from '../../terminal/session.js';
import { MANIFEST_FILE, parseManifest, partFile } from '../format/manifest.js';
import { type ByteSource, damaged, encodeRecord, readRecord } from '../format/records.js';
import { isInS3, kindOf, openFile } from './files.js';

/** Whether a path names the output of `backup -` instead of a backup directory. */
export async function isStreamed(path: string): Promise<boolean> {
  return path === '-' || (await kindOf(path)) === 'file';
}

/**
 * Copies a streamed backup into a temporary directory. Only its end shows that it is complete, and nothing may be
 * restored before that.
 *
 * @param path a file, or `-` for stdin
 * @returns the directory, for the caller to remove
 * @throws STORAGE_DAMAGED if the backup is damaged or truncated; the directory is then removed
 */
export async function spoolBackup(path: string, { terminal, stopped }: Session): Promise<string> {
  if (!isInS3(path)) {
    const { name, input } = await openInput(path, terminal.stdin, stopped);
    return await spool(new PipeSource(name, input), stopped);
  }
  const source = await openFile(path);
  try {
    return await spool(source, stopped);
  } finally {
    await source.close();
  }
}

async function spool(source: ByteSource, stopped: AbortSignal): Promise<string> {
  const directory = await mkdtemp(join(tmpdir(), 'ringfold-restore-')).catch((thrown) => {
    throw fileError(tmpdir(), thrown);
  });
  try {
    await spoolInto(directory, source);
    return directory;
  } catch (thrown) {
    await rm(directory, { recursive: true, force: true });
    if (stopped.aborted)
      throw new RingfoldError('CANCELLED', 'stopped while reading the backup', { cause: thrown });
    throw fileError(directory, thrown);
  }
}

async function spoolInto(directory: string, source: ByteSource): Promise<void> {
  for (;;) {
    const first = await readRecord(source);
    if (first?.kind === 'forget') continue;
    if (first?.kind === 'manifest') {
      const text = first.payload.toString();
      parseManifest(text, source.name);
      return await writeFile(join(directory, MANIFEST_FILE), text);
    }
    if (first?.kind !== 'begin') throw damaged(source.name, 'is incomplete: it ends before its manifest');
    const { start } = JSON.parse(first.payload.toString());
    const file = await open(join(directory, partFile(start)), 'w', 0o600);
    try {
      for (let record = first; ;) {
        await file.write(encodeRecord(record.kind, record.payload));
        if (record.kind === 'end') break;
        const next = await readRecord(source);
        if (next === undefined) throw damaged(source.name, 'is incomplete: it ends before its manifest');
        // The next attempt overwrites the unfinished part.
        if (next.kind === 'forget') break;
        record = next;
      }
    } finally {
      await file.close();
    }
  }
}

class PipeSource implements ByteSource {
  readonly name: string;
  readonly #chunks: AsyncIterator<Uint8Array>;
  #rest: Buffer = Buffer.alloc(0);

  constructor(name: string, input: AsyncIterable<Uint8Array>) {
    this.name = name;
    this.#chunks = input[Symbol.asyncIterator]();
  }

  async read(sizeBytes: number): Promise<Buffer> {
    const parts = [this.#rest];
    let length = this.#rest.length;
    while (length < sizeBytes) {
      const { done, value } = await this.#chunks.next();
      if (done) break;
      const chunk = Buffer.from(value);
      parts.push(chunk);
      length += chunk.length;
    }
    const all = Buffer.concat(parts);
    this.#rest = all.subarray(sizeBytes);
    return all.subarray(0, sizeBytes);
  }
}
