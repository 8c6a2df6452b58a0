import { once } from 'node:events';
import { RingfoldError } from '../../core/errors.js';
import { withManualPaths } from '../../lib/system/manual-paths.js';
import { printableLines } from '../../lib/text/printable.js';
import { wrapWords } from '../../lib/text/wrap-words.js';
import { columnsOf, type OutputStream } from './terminal.js';

// biome-ignore lint/suspicious/noControlCharactersInRegex: these are the sequences that commands write themselves
const STYLE = /(\u001b\[(?:\d+m|H|2J))/;

/**
 * Writes whole lines, and waits for a slow reader so that memory stays bounded. The stream's owner handles its errors;
 * here they only end the wait.
 */
export class LineWriter {
  readonly #stream: OutputStream;
  readonly #stopped: AbortSignal;
  readonly #isStyled: boolean;
  /** Bytes of all lines written so far. */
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
   * Control characters are escaped, because `JSON.stringify` lets some through.
   * @throws CANCELLED if the command is stopped during the wait; the line is still written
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

  /** Writes text wrapped to the terminal's width. @throws CANCELLED like `line` */
  async prose(text: string): Promise<void> {
    await this.line(wrapWords(withManualPaths(text), columnsOf(this.#stream)).join('\n'));
  }

  /** Resolves when all output has left this process. @throws CANCELLED if it cannot be written */
  async flush(): Promise<void> {
    await new Promise<void>((resolve, reject) => {
      this.#stream.write('', (cause) => {
        if (!cause) resolve();
        // Reject a little later, so that the stream's `error` event, which gives the reason, is handled first.
        else setImmediate(reject, new RingfoldError('CANCELLED', 'the output cannot be written', { cause }));
      });
    });
  }
}
