import { type LogFiles, type Segment, SPARE_BYTES } from '../../ports/log-files.js';

/** LogFiles in memory, for tests and for nodes that keep nothing. Like the rows of a MemoryStore, they outlive `close`. */
export class MemoryLogFiles implements LogFiles {
  readonly #segments = [new Uint8Array(0), new Uint8Array(0)];

  async read(segment: Segment): Promise<Uint8Array> {
    return this.#segments[segment]!.slice();
  }

  async write(segment: Segment, position: number, bytes: Uint8Array): Promise<void> {
    const before = this.#segments[segment]!;
    const neededBytes = position + bytes.length + SPARE_BYTES;
    if (neededBytes > before.length) {
      this.#segments[segment] = new Uint8Array(Math.max(neededBytes, 2 * before.length));
      this.#segments[segment].set(before);
    }
    this.#segments[segment]!.set(bytes, position);
  }

  async zero(segment: Segment, sizeBytes: number): Promise<void> {
    this.#segments[segment]!.fill(0, 0, sizeBytes);
  }

  async close(): Promise<void> {}
}
