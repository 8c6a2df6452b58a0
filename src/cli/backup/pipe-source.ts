import { type FileHandle, open } from 'node:fs/promises';
import { fileError } from '../input/text-file.js';
import type { ByteSource } from './records.js';

/** A file, in which one can also go on further behind. */
export class FileSource implements ByteSource {
  readonly name: string;
  readonly #handle: FileHandle;
  position = 0;

  private constructor(name: string, handle: FileHandle) {
    this.name = name;
    this.#handle = handle;
  }

  static async open(path: string): Promise<FileSource> {
    try {
      return new FileSource(path, await open(path, 'r'));
    } catch (thrown) {
      throw fileError(path, thrown);
    }
  }

  async read(sizeBytes: number): Promise<Buffer> {
    const buffer = Buffer.allocUnsafe(sizeBytes);
    let length = 0;
    while (length < sizeBytes) {
      const { bytesRead } = await this.#handle
        .read(buffer, length, sizeBytes - length, this.position)
        .catch((thrown: unknown) => {
          throw fileError(this.name, thrown);
        });
      if (bytesRead === 0) break;
      length += bytesRead;
      this.position += bytesRead;
    }
    return buffer.subarray(0, length);
  }

  async close(): Promise<void> {
    await this.#handle.close();
  }
}

/** What comes through a pipe. */
export class PipeSource implements ByteSource {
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
