import { randomUUID } from 'node:crypto';
import { type FileHandle, open, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { constants, deflateSync, inflateSync } from 'node:zlib';
import { fileError } from '../../input/text-file.js';

/** A sequence that can be read any number of times, also by several readers at once. */
export interface Kept<Item> extends AsyncIterable<Item> {
  readonly isEmpty: boolean;
  /** Frees its memory. It must not be read afterwards. */
  drop(): void;
}

/** Memory for compressed lists of removals. The rest goes to a temporary file. */
const MEMORY_BYTES_MAX = 32 * 1024 * 1024;
const PAGE_LENGTH = 64 * 1024;

type Page = Buffer | { offset: number; sizeBytes: number };

/** Keeps the intermediate results of a command. Its temporary file has no name, so a killed process leaves nothing. */
export class SpillStore {
  #freeBytes: number;
  #file: Promise<FileHandle> | undefined;
  #fileBytes = 0;

  constructor(memoryBytesMax = MEMORY_BYTES_MAX) {
    this.#freeBytes = memoryBytesMax;
  }

  /** The items must survive `JSON.stringify`. */
  async keep<Item>(items: AsyncIterable<Item> | Iterable<Item>): Promise<Kept<Item>> {
    const pages = await this.keepBytes(jsonPages(items));
    return {
      ...pages,
      async *[Symbol.asyncIterator]() {
        for await (const page of pages) yield* JSON.parse(page.toString()) as Item[];
      },
    };
  }

  async keepBytes(source: AsyncIterable<Uint8Array>): Promise<Kept<Buffer>> {
    const pages: Page[] = [];
    for await (const bytes of source) pages.push(await this.#store(bytes));
    const load = (page: Page) => this.#load(page);
    return {
      isEmpty: pages.length === 0,
      drop: () => {
        for (const page of pages.splice(0)) if (Buffer.isBuffer(page)) this.#freeBytes += page.length;
      },
      async *[Symbol.asyncIterator]() {
        for (const page of pages) yield inflateSync(await load(page));
      },
    };
  }

  async close(): Promise<void> {
    await this.#file?.then((file) => file.close()).catch(() => undefined);
  }

  async #store(bytes: Uint8Array): Promise<Page> {
    // Copying releases zlib's larger buffer.
    const page = Buffer.from(deflateSync(bytes, { level: constants.Z_BEST_SPEED }));
    if (page.length <= this.#freeBytes) {
      this.#freeBytes -= page.length;
      return page;
    }
    const offset = this.#fileBytes;
    this.#fileBytes += page.length;
    try {
      this.#file ??= openUnnamedFile();
      const file = await this.#file;
      for (let at = 0; at < page.length;)
        at += (await file.write(page, at, page.length - at, offset + at)).bytesWritten;
    } catch (thrown) {
      throw fileError(tmpdir(), thrown);
    }
    return { offset, sizeBytes: page.length };
  }

  async #load(page: Page): Promise<Buffer> {
    if (Buffer.isBuffer(page)) return page;
    const file = await this.#file!;
    return (await file.read(Buffer.alloc(page.sizeBytes), 0, page.sizeBytes, page.offset)).buffer;
  }
}

export async function withSpillStore<Result>(work: (spill: SpillStore) => Promise<Result>): Promise<Result> {
  const spill = new SpillStore();
  try {
    return await work(spill);
  } finally {
    await spill.close();
  }
}

async function openUnnamedFile(): Promise<FileHandle> {
  const path = join(tmpdir(), `ringfold-${randomUUID()}`);
  const file = await open(path, 'wx+', 0o600);
  await rm(path);
  return file;
}

async function* jsonPages(items: AsyncIterable<unknown> | Iterable<unknown>): AsyncGenerator<Buffer> {
  let text = '';
  for await (const item of items) {
    text += `${text === '' ? '[' : ','}${JSON.stringify(item)}`;
    if (text.length < PAGE_LENGTH) continue;
    yield Buffer.from(`${text}]`);
    text = '';
  }
  if (text !== '') yield Buffer.from(`${text}]`);
}
