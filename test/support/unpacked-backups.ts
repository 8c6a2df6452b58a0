import { inflateSync } from 'node:zlib';
import { join, list, openFile } from '../../src/tools/backup/files/files.js';
import { isPartFile } from '../../src/tools/backup/format/manifest.js';
import { CHUNK_HEADER_BYTES, HEADER_BYTES, RECORD_KINDS } from '../../src/tools/backup/format/records.js';

/** The text of every file below a location, with the records of parts and their drafts decompressed. */
export async function unpackedFiles(location: string): Promise<Map<string, string>> {
  const files = new Map<string, string>();
  for (const entry of await list(location)) {
    const path = join(location, entry.name);
    if (entry.kind === 'directory') {
      for (const [name, text] of await unpackedFiles(path)) files.set(name, text);
      continue;
    }
    const source = await openFile(path);
    const bytes = await source.read(entry.sizeBytes).finally(() => source.close());
    files.set(path, (isPartFile(entry.name) ? unpacked(bytes) : bytes).toString('latin1'));
  }
  return files;
}

/** Returns the files below a location that have a text. */
export async function filesWith(location: string, text: string): Promise<string[]> {
  return [...(await unpackedFiles(location))].filter(([, all]) => all.includes(text)).map(([name]) => name);
}

function unpacked(part: Buffer): Buffer {
  const payloads: Buffer[] = [];
  for (let at = 0; at < part.length; at += HEADER_BYTES + part.readUInt32BE(at)) {
    const kind = part[at + HEADER_BYTES - 1];
    const payload = part.subarray(at + HEADER_BYTES, at + HEADER_BYTES + part.readUInt32BE(at));
    if (kind === RECORD_KINDS.chunk) payloads.push(inflateSync(payload.subarray(CHUNK_HEADER_BYTES)));
    else payloads.push(kind === RECORD_KINDS.keepers ? inflateSync(payload) : payload);
  }
  return Buffer.concat(payloads);
}
