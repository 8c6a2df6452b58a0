/**
 * Backups in S3 or a compatible store. A directory is a prefix that ends in a slash, and exists while it has objects.
 *
 * Every request must be safe to repeat, because `s3-connection.ts` retries it. Objects are read in ranges and written
 * in parts, so memory does not grow with their size. Errors never include the SDK's own, which hold signed requests.
 *
 * It uses the AWS SDK. With a smaller client, finding credentials in profiles, SSO and cloud roles would be our code.
 */

import {
  DeleteObjectCommand,
  GetBucketVersioningCommand,
  GetObjectCommand,
  ListMultipartUploadsCommand,
  ListObjectsV2Command,
  type ListObjectsV2CommandOutput,
  type MultipartUpload,
} from '@aws-sdk/client-s3';
import { RingfoldError } from '../../../../core/errors.js';
import type { DirectoryEntry, FileReader, FileStore, FileWriter } from '../file-store.js';
import { join } from '../locations.js';
import { addressOf } from './s3-address.js';
import type { S3Connection } from './s3-connection.js';
import { statusOf, storeError } from './s3-failure.js';
import { S3Reader } from './s3-reader.js';
import { abortUpload, S3Writer } from './s3-writer.js';

/** A `FileStore` on S3. */
export class S3Store implements FileStore {
  readonly #connection: S3Connection;

  constructor(connection: S3Connection) {
    this.#connection = connection;
  }

  async list(directory: string): Promise<DirectoryEntry[]> {
    const prefix = prefixOf(directory);
    // Collect the entries by key, because some stores repeat a directory on the next page.
    const entries = new Map<string, DirectoryEntry>();
    for await (const { CommonPrefixes = [], Contents = [] } of this.#pages(directory, prefix)) {
      for (const { Prefix } of CommonPrefixes)
        entries.set(Prefix!, { kind: 'directory', name: Prefix!.slice(prefix.length, -1) });
      for (const { Key, Size, LastModified } of Contents) {
        const name = Key!.slice(prefix.length);
        entries.set(Key!, { kind: 'file', name, sizeBytes: Size!, modifiedAtMs: LastModified!.getTime() });
      }
    }
    // Drop names that no file can have. An empty one comes from the object with which web consoles mark a directory.
    return [...entries.values()].filter(({ name }) => !['', '.', '..'].includes(name));
  }

  async kindOf(location: string): Promise<DirectoryEntry['kind'] | undefined> {
    const { Key } = addressOf(location);
    for await (const { CommonPrefixes = [], Contents = [] } of this.#pages(location, prefixOf(location)))
      if (Key === '' || CommonPrefixes.length + Contents.length > 0) return 'directory';
    try {
      // Check only the first listed object, because a key sorts before all longer keys that begin with it.
      for await (const { CommonPrefixes = [], Contents = [] } of this.#pages(location, Key))
        if (CommonPrefixes.length + Contents.length > 0) return Contents[0]?.Key === Key ? 'file' : undefined;
    } catch (thrown) {
      // Treat a refusal as "no such file". Rights for `shop/*` allow listing the prefix `shop/`, but neither listing
      // the prefix `shop` nor using an object of that name.
      if (RingfoldError.from(thrown).code !== 'PERMISSION_DENIED') throw thrown;
    }
    return undefined;
  }

  async readText(file: string): Promise<string | undefined> {
    const address = addressOf(file);
    return await this.#connection.send(file, async (client, options) => {
      try {
        const { Body } = await client.send(new GetObjectCommand(address), options);
        return await Body!.transformToString();
      } catch (thrown) {
        if ((thrown as Error).name === 'NoSuchKey') return undefined;
        throw thrown;
      }
    });
  }

  open(file: string, offset: number): Promise<FileReader> {
    return S3Reader.open(this.#connection, file, offset);
  }

  async create(file: string): Promise<FileWriter> {
    return new S3Writer(this.#connection, file);
  }

  async deleteFile(file: string): Promise<void> {
    const address = addressOf(file);
    await this.#connection.send(file, async (client, options) => {
      try {
        await client.send(new DeleteObjectCommand(address), options);
      } catch (thrown) {
        if ((thrown as Error).name !== 'NoSuchKey') throw thrown;
      }
    });
  }

  async makeDirectory(): Promise<boolean> {
    return false;
  }

  async deleteDrafts(directory: string): Promise<void> {
    const prefix = prefixOf(directory);
    let uploads = await this.#uploads(directory, prefix);
    // MinIO finds uploads by their whole key or without a prefix, but not by a part of the key.
    if (uploads.length === 0 && this.#connection.isCustom)
      uploads = await this.#uploads(directory, undefined);
    for (const { Key, UploadId } of uploads) {
      const name = Key!.slice(prefix.length);
      if (!name.includes('/')) await abortUpload(this.#connection, join(directory, name), UploadId!);
    }
  }

  async deleteEmptyDirectory(): Promise<void> {}

  async keepsOldVersions(location: string): Promise<boolean | undefined> {
    const { Bucket } = addressOf(location);
    return await this.#connection.send(location, async (client, options) => {
      try {
        // A bucket whose versioning is suspended still has the versions from before.
        return Boolean((await client.send(new GetBucketVersioningCommand({ Bucket }), options)).Status);
      } catch (thrown) {
        if (isNotOffered(thrown)) return undefined;
        throw thrown;
      }
    });
  }

  /** Returns the unfinished uploads below a directory. */
  async #uploads(directory: string, Prefix: string | undefined): Promise<MultipartUpload[]> {
    const [{ Bucket }, prefix] = [addressOf(directory), prefixOf(directory)];
    const uploads: MultipartUpload[] = [];
    for (let markers = {}; ;) {
      const page = await this.#connection.send(directory, async (client, options) => {
        try {
          return await client.send(new ListMultipartUploadsCommand({ Bucket, Prefix, ...markers }), options);
        } catch (thrown) {
          // Skip the listing if it is refused. It needs a separate right, and unfinished uploads only cost space.
          if (isNotOffered(thrown)) return undefined;
          throw thrown;
        }
      });
      uploads.push(...(page?.Uploads ?? []).filter(({ Key }) => Key!.startsWith(prefix)));
      if (!page?.IsTruncated || !page.NextUploadIdMarker) return uploads;
      markers = { KeyMarker: page.NextKeyMarker, UploadIdMarker: page.NextUploadIdMarker };
    }
  }

  async *#pages(location: string, Prefix: string): AsyncGenerator<ListObjectsV2CommandOutput> {
    const input = { Bucket: addressOf(location).Bucket, Prefix, Delimiter: '/' };
    for (let token: string | undefined; ;) {
      const page = await this.#connection.send(location, (client, options) =>
        client.send(new ListObjectsV2Command({ ...input, ContinuationToken: token }), options),
      );
      const next = page.NextContinuationToken;
      // Check that the answer is a real listing, because the SDK reads any web page as an empty one.
      if (page.IsTruncated === undefined || (page.IsTruncated && (!next || next === token)))
        throw storeError(
          'STORAGE_FAILED',
          location,
          'the answer is no complete listing. Check that AWS_ENDPOINT_URL names an S3 API',
        );
      yield page;
      if (!page.IsTruncated) return;
      token = next;
    }
  }
}

function prefixOf(directory: string): string {
  const { Key } = addressOf(directory);
  return Key === '' ? '' : `${Key}/`;
}

/** Whether a request failed because the credentials lack the right, or the store does not implement it. */
function isNotOffered(thrown: unknown): boolean {
  return [403, 405, 501].includes(statusOf(thrown) ?? 0);
}
