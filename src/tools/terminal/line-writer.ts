import { once } from 'node:events';
import { RingfoldError } from '../../core/errors.js';
import { printableLines } from '../../lib/printable.js';
import { wrapWords } from '../../lib/wrap-words.js';
import { columnsOf, type OutputStream } from './terminal.js';

// biome-ignore lint/suspicious/noControlCharactersInRegex: these are the sequences that commands write themselves
const STYLE = /(\u001b\[(?:\d+m|H|2J))/;

/**
 * Writes whole lines and waits while the reader at the other end is slow, so that memory stays bounded. Errors of
 * the stream itself are for whoever opened it; here they end the waiting.
 */
export class LineWriter {
  readonly #stream: OutputStream;
  readonly #stopped: AbortSignal;
  readonly #isStyled: boolean;
  /** Bytes of all lines. */
  writtenBytes = 0;
  /** Bytes of the lines that have left this process. */
  sentBytes = 0;

  /** @param isStyled lines may have colours, and may clear the screen */
  constructor(stream: OutputStream, stopped: AbortSignal, isStyled = false) {
    this.#isStyled = isStyled;
    this.#stream = stream;
    this.#stopped = stopped;
  }

  /**
   * Control characters are written as escapes. `JSON.stringify` leaves some of them as they are.
   * @throws CANCELLED when the command is to stop while it waits; the line is written all the same
   */
  line(text: string): Promise<void> {
    if (!this.#isStyled) return this.exactLine(printableLines(text));
    const parts = text.split(STYLE).map((part, at) => (at % 2 === 0 ? printableLines(part) : part));
    return this.exactLine(parts.join(''));
  }

  /** As `line`, for stored bytes that must not change and do not go to a terminal. */
  async exactLine(text: string): Promise<void> {
    const bytes = Buffer.from(`${text}\n`);
    this.writtenBytes += bytes.length;
    const hasRoom = this.#stream.write(bytes, (error) => {
      if (!error) this.sentBytes += bytes.length;
    });
    if (hasRoom) return;
    try {
      await once(this.#stream, 'drain', { signal: this.#stopped });
    } catch (thrown) {
      if (!this.#stopped.aborted) throw thrown;
      throw new RingfoldError('CANCELLED', 'stopped while writing', { cause: thrown });
    }
  }

  /** Sentences for people, in lines as short as those of the terminal. @throws CANCELLED like `line` */
  async prose(text: string): Promise<void> {
    await this.line(wrapWords(text, columnsOf(this.#stream)).join('\n'));
  }

  /** Resolves when all that was written has left this process. @throws CANCELLED when it could not */
  async flush(): Promise<void> {
    await new Promise<void>((resolve, reject) => {
      this.#stream.write('', (cause) => {
        if (!cause) resolve();
        // Let the stream's `error` event come first: it says why.
        else setImmediate(reject, new RingfoldError('CANCELLED', 'the output cannot be written', { cause }));
      });
    });
  }
}
