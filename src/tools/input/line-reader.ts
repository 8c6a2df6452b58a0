import { BoundedLine, type Line } from './bounded-line.js';

export type { Line };

const NEWLINE = 0x0a;
const CARRIAGE_RETURN = 0x0d;
const BYTE_ORDER_MARK = '\ufeff';

/** Splits a stream of UTF-8 into lines, with bounded memory. Line ends are LF, CRLF or CR. */
export class LineReader implements AsyncIterable<Line[]> {
  readonly #input: AsyncIterable<Uint8Array>;
  readonly #line: BoundedLine;
  #number = 1;
  /** The last chunk ended in a CR, so an LF at the start of the next chunk belongs to the same line end. */
  #isAfterReturn = false;

  constructor(input: AsyncIterable<Uint8Array>, lineBytesMax: number) {
    this.#input = input;
    this.#line = new BoundedLine(lineBytesMax);
  }

  /** Yields the lines that each chunk completes. */
  async *[Symbol.asyncIterator](): AsyncGenerator<Line[]> {
    for await (const chunk of this.#input) if (chunk.length > 0) yield this.#linesOf(chunk);
    if (this.#line.isEmpty) return;
    const last: Line[] = [];
    this.#endLine(false, last);
    yield last;
  }

  #linesOf(chunk: Uint8Array): Line[] {
    const lines: Line[] = [];
    let start = this.#isAfterReturn && chunk[0] === NEWLINE ? 1 : 0;
    this.#isAfterReturn = false;
    let newline = chunk.indexOf(NEWLINE, start);
    let carriageReturn = chunk.indexOf(CARRIAGE_RETURN, start);
    while (newline !== -1 || carriageReturn !== -1) {
      const isReturn = carriageReturn !== -1 && (newline === -1 || carriageReturn < newline);
      const end = isReturn ? carriageReturn : newline;
      this.#line.add(chunk.subarray(start, end), this.#number, lines);
      this.#endLine(true, lines);
      start = end + 1;
      if (isReturn) {
        if (start === chunk.length) this.#isAfterReturn = true;
        else if (chunk[start] === NEWLINE) start++;
        carriageReturn = chunk.indexOf(CARRIAGE_RETURN, start);
      }
      if (newline !== -1 && newline < start) newline = chunk.indexOf(NEWLINE, start);
    }
    this.#line.add(chunk.subarray(start), this.#number, lines);
    return lines;
  }

  #endLine(terminated: boolean, lines: Line[]): void {
    this.#line.end(this.#number, terminated, lines);
    const first = this.#number++ === 1 ? lines[0] : undefined;
    if (first?.text.startsWith(BYTE_ORDER_MARK)) first.text = first.text.slice(1);
  }
}
