import { Readable } from 'node:stream';
import { createGunzip } from 'node:zlib';
import { RingfoldError } from '../../core/errors.js';

interface Magic {
  readonly bytes: readonly number[];
  /** What the file is and what to do with it. */
  readonly advice: string;
}

const ZIP = [0x50, 0x4b, 0x03, 0x04];
const GZIP = [0x1f, 0x8b];
const SIGNATURE_BYTES_MAX = 8;

/** Unsupported file types, recognised by their first bytes. */
const OTHERS: readonly Magic[] = [
  {
    bytes: [0xd0, 0xcf, 0x11, 0xe0],
    advice: 'it is an old workbook (.xls), or one with a password: save it as .xlsx without one, or as CSV',
  },
  { bytes: [0x28, 0xb5, 0x2f, 0xfd], advice: 'it is compressed with Zstandard: unpack it with `zstd -d`' },
  { bytes: [0x42, 0x5a, 0x68], advice: 'it is compressed with bzip2: unpack it with `bunzip2`' },
  { bytes: [0xfd, 0x37, 0x7a, 0x58, 0x5a], advice: 'it is compressed with xz: unpack it with `unxz`' },
  { bytes: [0x25, 0x50, 0x44, 0x46, 0x2d], advice: 'it is a PDF document: export the data as CSV or JSON' },
];

/**
 * Yields the bytes of a file, and unpacks gzip regardless of the file's name.
 * @throws INVALID_ARGUMENT for other known binary formats, and for damaged gzip
 */
export async function* decompressed(
  input: AsyncIterable<Uint8Array>,
  name: string,
): AsyncGenerator<Uint8Array> {
  const { beginning, all } = await peek(input, SIGNATURE_BYTES_MAX);
  const other = OTHERS.find(({ bytes }) => startsWith(beginning, bytes));
  if (other !== undefined) throw new RingfoldError('INVALID_ARGUMENT', `${name}: ${other.advice}`);
  if (startsWith(beginning, GZIP)) yield* gunzipped(all, name);
  else yield* all;
}

export function isZip(beginning: Uint8Array): boolean {
  return startsWith(beginning, ZIP);
}

/** Reads the first bytes of an input without consuming them: `all` still yields the whole input. */
export async function peek(
  input: AsyncIterable<Uint8Array>,
  sizeBytes: number,
): Promise<{ beginning: Uint8Array; all: AsyncIterable<Uint8Array> }> {
  const iterator = input[Symbol.asyncIterator]();
  const seen: Uint8Array[] = [];
  let seenBytes = 0;
  while (seenBytes < sizeBytes) {
    const { done, value } = await iterator.next();
    if (done === true) break;
    seen.push(value);
    seenBytes += value.length;
  }
  const beginning = seen.length === 1 ? seen[0]! : Buffer.concat(seen);
  return { beginning, all: rest(beginning, iterator) };
}

async function* rest(beginning: Uint8Array, iterator: AsyncIterator<Uint8Array>): AsyncGenerator<Uint8Array> {
  try {
    if (beginning.length > 0) yield beginning;
    for (let next = await iterator.next(); next.done !== true; next = await iterator.next()) yield next.value;
  } finally {
    await iterator.return?.();
  }
}

async function* gunzipped(input: AsyncIterable<Uint8Array>, name: string): AsyncGenerator<Uint8Array> {
  const source = Readable.from(input, { objectMode: false });
  const gunzip = createGunzip({ chunkSize: 256 * 1024 });
  source.on('error', (error) => gunzip.destroy(error));
  try {
    yield* source.pipe(gunzip) as AsyncIterable<Uint8Array>;
  } catch (thrown) {
    const code = (thrown as NodeJS.ErrnoException).code;
    if (code === 'Z_BUF_ERROR') throw damaged(name, 'it ends early: copy or download it again', thrown);
    if (code?.startsWith('Z_')) throw damaged(name, (thrown as Error).message, thrown);
    throw thrown;
  } finally {
    source.destroy();
  }
}

function damaged(name: string, reason: string, cause: unknown): RingfoldError {
  return new RingfoldError('INVALID_ARGUMENT', `${name}: the gzip file is damaged: ${reason}`, { cause });
}

function startsWith(beginning: Uint8Array, bytes: readonly number[]): boolean {
  return beginning.length >= bytes.length && bytes.every((byte, at) => beginning[at] === byte);
}
