import { createHash, randomUUID } from 'node:crypto';
import {
  AbortMultipartUploadCommand,
  type CompletedPart,
  CompleteMultipartUploadCommand,
  CreateMultipartUploadCommand,
  HeadObjectCommand,
  PutObjectCommand,
  UploadPartCommand,
} from '@aws-sdk/client-s3';
import type { FileWriter } from '../file-store.js';
import { addressOf, type S3Address } from './s3-address.js';
import type { S3Connection } from './s3-connection.js';
import { storeError } from './s3-failure.js';

/**
 * The fixed size of an upload's parts. Cloudflare R2 requires all parts but the last to have the same size, and a
 * file's size is unknown until its end.
 */
export const S3_PART_BYTES = 32 * 1024 * 1024;
/** @limit backup Parts of one partition's file in S3, at 32 MiB each (312 GiB in total). The backup fails. */
const S3_PARTS_MAX = 10_000;

/** Parts that are uploaded while the next one fills. */
const UPLOADS_AT_ONCE_MAX = 2;

/** Uploads a small file with one request, and a large one in parts as it is written. */
export class S3Writer implements FileWriter {
  readonly #connection: S3Connection;
  readonly #location: string;
  readonly #address: S3Address;
  /** Stored with the object, to recognise it after an answer was lost. */
  readonly #writeId = randomUUID();
  #chunks: Uint8Array[] = [];
  #bufferedBytes = 0;
  #uploadId: string | undefined;
  readonly #parts: Promise<CompletedPart>[] = [];

  constructor(connection: S3Connection, location: string) {
    this.#connection = connection;
    this.#location = location;
    this.#address = addressOf(location);
  }

  async write(bytes: Uint8Array): Promise<void> {
    for (let rest = bytes; rest.length > 0;) {
      if (this.#parts.length === S3_PARTS_MAX)
        throw storeError(
          'STORAGE_FULL',
          this.#location,
          'a file in S3 can have 312 GiB. Split the partition, or back up to a directory',
        );
      const chunk = rest.subarray(0, S3_PART_BYTES - this.#bufferedBytes);
      rest = rest.subarray(chunk.length);
      this.#chunks.push(chunk);
      this.#bufferedBytes += chunk.length;
      if (this.#bufferedBytes === S3_PART_BYTES) await this.#startPart();
    }
  }

  async commit(): Promise<void> {
    if (this.#uploadId === undefined) {
      const input = { ...this.#address, ...this.#takeBody() };
      await this.#connection.send(this.#location, (client, options) =>
        client.send(new PutObjectCommand(input), options),
      );
      return;
    }
    if (this.#bufferedBytes > 0) await this.#startPart();
    await this.#complete(await Promise.all(this.#parts));
    this.#uploadId = undefined;
  }

  async discard(): Promise<void> {
    const uploadId = this.#uploadId;
    this.#uploadId = undefined;
    this.#chunks = [];
    if (uploadId === undefined) return;
    // Wait for the parts in flight first, because a part that arrives after the abort would stay stored.
    await Promise.allSettled(this.#parts);
    await abortUpload(this.#connection, this.#location, uploadId).catch(() => undefined);
  }

  #takeBody(): { Body: Buffer; ContentMD5: string } {
    const Body = Buffer.concat(this.#chunks);
    [this.#chunks, this.#bufferedBytes] = [[], 0];
    return { Body, ContentMD5: createHash('md5').update(Body).digest('base64') };
  }

  async #startPart(): Promise<void> {
    this.#uploadId ??= await this.#begin();
    await this.#parts.at(-UPLOADS_AT_ONCE_MAX);
    const PartNumber = this.#parts.length + 1;
    const input = { ...this.#address, UploadId: this.#uploadId, PartNumber, ...this.#takeBody() };
    const part = this.#connection
      .send(this.#location, (client, options) => client.send(new UploadPartCommand(input), options))
      .then(({ ETag }) => ({ PartNumber, ETag }));
    // The upload is awaited later. Until then, a rejection must not count as unhandled.
    part.catch(() => undefined);
    this.#parts.push(part);
  }

  async #begin(): Promise<string> {
    const input = { ...this.#address, Metadata: { 'write-id': this.#writeId } };
    const { UploadId } = await this.#connection.send(this.#location, (client, options) =>
      client.send(new CreateMultipartUploadCommand(input), options),
    );
    return UploadId!;
  }

  async #complete(Parts: CompletedPart[]): Promise<void> {
    const input = { ...this.#address, UploadId: this.#uploadId, MultipartUpload: { Parts } };
    await this.#connection.send(this.#location, async (client, options) => {
      try {
        await client.send(new CompleteMultipartUploadCommand(input), options);
      } catch (thrown) {
        if ((thrown as Error).name !== 'NoSuchUpload') throw thrown;
        // The upload is also unknown if an earlier attempt has completed it. The object then has this writer's id.
        const { Metadata } = await client.send(new HeadObjectCommand(this.#address), options);
        if (Metadata?.['write-id'] !== this.#writeId) throw thrown;
      }
    });
  }
}

/** Deletes the parts of an upload. An unknown upload is no error. */
export async function abortUpload(
  connection: S3Connection,
  location: string,
  UploadId: string,
): Promise<void> {
  await connection.send(location, async (client, options) => {
    try {
      await client.send(new AbortMultipartUploadCommand({ ...addressOf(location), UploadId }), options);
    } catch (thrown) {
      if ((thrown as Error).name !== 'NoSuchUpload') throw thrown;
    }
  });
}
