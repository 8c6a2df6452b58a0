/**
 * This directory reads what a user gives to a command: arguments, files and the standard input. Small inputs are read
 * whole, up to a size limit. A large one is opened here and streamed through `decompressed`, `utf8Input` and
 * `LineReader`, none of which keeps more than a chunk or a bounded line. Text that cannot be decoded, and JSON numbers
 * that would lose digits, are refused with a message that names the file, line or argument.
 */
import { createReadStream } from 'node:fs';
import { stat } from 'node:fs/promises';
import { addAbortSignal, type Readable } from 'node:stream';
import { RingfoldError } from '../../core/errors.js';
import type { InputStream } from '../terminal/terminal.js';
import { fileError } from './text-file.js';

/** A stream of bytes that is read once, from start to end. */
export interface InputSource {
  /** The path, or `stdin`, for use in messages. */
  name: string;
  input: AsyncIterable<Uint8Array>;
  /** The bytes read so far, counted before decompression. */
  bytesRead(): number;
  /** Undefined if the size is unknown, as with a pipe. */
  sizeBytes?: number;
}

const CHUNK_BYTES = 256 * 1024;

/**
 * Opens a file, or the standard input for `-`. Reading ends when `stopped` is aborted.
 * @throws INVALID_ARGUMENT when it cannot be read
 */
export async function openInput(
  path: string,
  stdin: InputStream,
  stopped: AbortSignal,
): Promise<InputSource> {
  if (path === '-') {
    return { name: 'stdin', ...counted(addAbortSignal(stopped, stdin as Readable)) };
  }
  const sizeBytes = await sizeOf(path);
  const input = createReadStream(path, { highWaterMark: CHUNK_BYTES, signal: stopped });
  return { name: path, ...counted(input), sizeBytes };
}

function counted(input: Readable): Pick<InputSource, 'input' | 'bytesRead'> {
  // The stream is opened now but read later. Until then, an error would have no listener.
  input.on('error', () => undefined);
  let bytesRead = 0;
  async function* counting(): AsyncGenerator<Uint8Array> {
    for await (const chunk of input) {
      bytesRead += chunk.length;
      yield chunk;
    }
  }
  return { input: counting(), bytesRead: () => bytesRead };
}

async function sizeOf(path: string): Promise<number | undefined> {
  try {
    const status = await stat(path);
    if (status.isDirectory()) throw new RingfoldError('INVALID_ARGUMENT', `${path}: it is a directory`);
    return status.isFile() ? status.size : undefined;
  } catch (thrown) {
    throw fileError(path, thrown);
  }
}
