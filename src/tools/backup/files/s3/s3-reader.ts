import type { Readable } from 'node:stream';
import { GetObjectCommand } from '@aws-sdk/client-s3';
import type { FileReader } from '../file-store.js';
import { addressOf } from './s3-address.js';
import type { S3Connection, S3Request } from './s3-connection.js';
import { statusOf, storeError } from './s3-failure.js';

/** Blocks start small and grow, because a restore has many files open and reads only the start of some. */
const BLOCK_BYTES_MIN = 256 * 1024;
const BLOCK_BYTES_MAX = 4 * 1024 * 1024;
const RANGE_NOT_SATISFIABLE = 416;

/** The bytes of a range that have arrived, over all attempts. */
interface Block {
  readonly start: number;
  readonly end: number;
  readonly chunks: Buffer[];
  sizeBytes: number;
}

/** Reads an object in ranges, one ahead of the caller. No connection stays open while the caller is busy. */
export class S3Reader implements FileReader {
  readonly name: string;
  position: number;
  readonly #connection: S3Connection;
  readonly #firstOffset: number;
  /** The size and the ETag come with the first answer. */
  #sizeBytes = Number.POSITIVE_INFINITY;
  #etag: string | undefined;
  #unread: Buffer = Buffer.alloc(0);
  #next: Promise<Buffer> | undefined;

  private constructor(connection: S3Connection, location: string, offset: number) {
    this.#connection = connection;
    this.name = location;
    this.position = offset;
    this.#firstOffset = offset;
  }

  static async open(connection: S3Connection, location: string, offset: number): Promise<S3Reader> {
    const reader = new S3Reader(connection, location, offset);
    reader.#unread = await reader.#fetch(offset);
    return reader;
  }

  async read(sizeBytes: number): Promise<Buffer> {
    const chunks: Buffer[] = [];
    for (let leftBytes = sizeBytes; leftBytes > 0 && this.position < this.#sizeBytes;) {
      if (this.#unread.length === 0) await this.#advance();
      const chunk = this.#unread.subarray(0, leftBytes);
      this.#unread = this.#unread.subarray(chunk.length);
      this.position += chunk.length;
      leftBytes -= chunk.length;
      chunks.push(chunk);
    }
    return Buffer.concat(chunks);
  }

  async close(): Promise<void> {
    this.#unread = Buffer.alloc(0);
    this.#next = undefined;
  }

  async #advance(): Promise<void> {
    this.#unread = await (this.#next ?? this.#fetch(this.position));
    const end = this.position + this.#unread.length;
    this.#next = end < this.#sizeBytes ? this.#fetch(end) : undefined;
    // The prefetched block is awaited later. Until then, a rejection must not count as unhandled.
    this.#next?.catch(() => undefined);
  }

  async #fetch(start: number): Promise<Buffer> {
    const wantedBytes = Math.min(BLOCK_BYTES_MAX, Math.max(BLOCK_BYTES_MIN, start - this.#firstOffset));
    const block: Block = { start, end: start + wantedBytes, chunks: [], sizeBytes: 0 };
    while (start + block.sizeBytes < Math.min(block.end, this.#sizeBytes))
      await this.#connection.send(this.name, this.#restOf(block));
    return Buffer.concat(block.chunks);
  }

  /**
   * Returns the request for a block's missing bytes. An attempt that has brought bytes counts as a success, so the
   * download resumes however often it is dropped.
   */
  #restOf(block: Block): S3Request<void> {
    return async (client, options) => {
      const start = block.start + block.sizeBytes;
      const Range = `bytes=${start}-${block.end - 1}`;
      try {
        const answer = await client.send(new GetObjectCommand({ ...addressOf(this.name), Range }), options);
        const body = answer.Body as Readable;
        try {
          this.#accept(start, answer.ContentRange, answer.ContentLength, answer.ETag);
          for await (const chunk of body) {
            block.chunks.push(chunk);
            block.sizeBytes += chunk.length;
          }
        } finally {
          body.destroy();
        }
        if (block.start + block.sizeBytes === start && start < this.#sizeBytes) throw this.#noRanges();
      } catch (thrown) {
        if (block.start + block.sizeBytes > start) return;
        if ((thrown as Error).name === 'NoSuchKey')
          throw storeError('INVALID_ARGUMENT', this.name, 'there is no such file');
        if (statusOf(thrown) !== RANGE_NOT_SATISFIABLE) throw thrown;
        if (this.#etag !== undefined) throw this.#replaced();
        this.#sizeBytes = start;
      }
    };
  }

  #accept(
    start: number,
    range: string | undefined,
    length: number | undefined,
    etag: string | undefined,
  ): void {
    const [, first, total] = /^bytes (\d+)-\d+\/(\d+)$/.exec(range ?? '') ?? [];
    // A server may answer with the whole object if the range covers it.
    const isWhole = first === undefined && start === 0 && length !== undefined && length <= BLOCK_BYTES_MIN;
    if (!isWhole && Number(first) !== start) throw this.#noRanges();
    this.#etag ??= etag;
    if (etag !== this.#etag) throw this.#replaced();
    this.#sizeBytes = isWhole ? length : Number(total);
  }

  #noRanges(): Error {
    const text =
      'the answer is not the range that was asked for. Check AWS_ENDPOINT_URL, and any proxy before the store';
    return storeError('STORAGE_FAILED', this.name, text);
  }

  #replaced(): Error {
    return storeError(
      'STORAGE_FAILED',
      this.name,
      'it was replaced while it was read. Run the command again',
    );
  }
}
