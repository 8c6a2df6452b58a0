import type { ByteSource } from '../format/records.js';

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
