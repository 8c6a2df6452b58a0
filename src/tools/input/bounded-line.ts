import { utf8Text } from '../../lib/binary/bytes.js';

export interface Line {
  /** The line number, starting at 1. */
  number: number;
  /** The text without its line end. Invalid bytes are replaced. */
  text: string;
  /** Why the text cannot be used. */
  problem?: string;
  /** If true, `text` is only the beginning of the line. */
  isTooLong?: boolean;
  /** False for a last line without a line end: it may be incomplete. */
  terminated: boolean;
}

const BEGINNING_BYTES = 200;

/** Collects the bytes of one line after another. A line is refused as soon as it is too long; its rest is dropped. */
export class BoundedLine {
  readonly #bytesMax: number;
  #parts: Uint8Array[] = [];
  #sizeBytes = 0;

  constructor(bytesMax: number) {
    this.#bytesMax = bytesMax;
  }

  get isEmpty(): boolean {
    return this.#sizeBytes === 0;
  }

  /** @param lines receives the refused line if this part makes it too long */
  add(part: Uint8Array, number: number, lines: Line[]): void {
    if (part.length === 0 || this.#sizeBytes > this.#bytesMax) return;
    this.#parts.push(part);
    this.#sizeBytes += part.length;
    if (this.#sizeBytes <= this.#bytesMax) return;
    const text = utf8Text(Buffer.concat(this.#parts, Math.min(BEGINNING_BYTES, this.#sizeBytes)));
    const problem = `it is longer than ${this.#bytesMax.toLocaleString('en-US')} bytes; put each record on a line of its own`;
    lines.push({ number, text, problem, isTooLong: true, terminated: true });
  }

  /** @param lines receives the line, unless it was already refused */
  end(number: number, terminated: boolean, lines: Line[]): void {
    if (this.#sizeBytes <= this.#bytesMax) {
      const bytes = this.#parts.length === 1 ? this.#parts[0]! : Buffer.concat(this.#parts);
      lines.push({ number, text: utf8Text(bytes), terminated });
    }
    this.#parts = [];
    this.#sizeBytes = 0;
  }
}
