import { isUtf8 } from 'node:buffer';
import iconv from 'iconv-lite';
import { asBuffer, utf8Text } from '../../lib/binary/bytes.js';

/** The text, or the reason why the bytes cannot be decoded. */
export type Decoded = { text: string; problem?: undefined } | { text?: undefined; problem: string };

const ADVICE = 'save the file as UTF-8, or name its --encoding';
/** `Ã` before a symbol: this is how accented letters look when UTF-8 is read as Windows-1252. */
const UTF8_LETTER = /\xc3[\x80-\xbf]/;
/** Bytes that Windows-1252 leaves undefined. */
const UNDEFINED = /[\x81\x8d\x8f\x90\x9d]/;
/** This many accented letters in a row are probably a word in another alphabet. */
const FOREIGN_WORD = /[\xc0-\xff]{5}/;
const GERMAN_LETTERS = /^[äöüßÄÖÜ]+$/;

/**
 * Decodes a file line by line as UTF-8, and switches to Windows-1252 at the first invalid byte if all earlier lines
 * were ASCII. Lines that mix the two encodings, or fit neither, are refused.
 */
export class LineDecoder {
  /** The number of the first line in Windows-1252, if there is one. */
  legacyLine: number | undefined;
  readonly #isStrict: boolean;
  #utf8Line: number | undefined;

  /** @param isStrict whether to refuse everything but UTF-8 */
  constructor(isStrict: boolean) {
    this.#isStrict = isStrict;
  }

  decode(bytes: Uint8Array, lineNumber: number): Decoded {
    if (isUtf8(bytes)) {
      const text = utf8Text(bytes);
      // Equal lengths mean pure ASCII, which fits both encodings. Other text has more bytes than UTF-16 units.
      if (text.length === bytes.length) return { text };
      if (this.legacyLine === undefined) {
        this.#utf8Line ??= lineNumber;
        return { text };
      }
    }
    if (this.#isStrict) return { problem: 'it is not UTF-8' };
    return this.#decodeLegacy(bytes, lineNumber);
  }

  #decodeLegacy(bytes: Uint8Array, lineNumber: number): Decoded {
    const latin = asBuffer(bytes).toString('latin1');
    const hasUtf8 = UTF8_LETTER.test(latin);
    if (hasUtf8 && !isUtf8(bytes)) {
      return { problem: `some of its letters are UTF-8 and others are not: ${ADVICE}` };
    }
    if (hasUtf8) return { problem: `it is UTF-8, unlike line ${this.legacyLine}: ${ADVICE}` };
    if (this.#utf8Line !== undefined) {
      return { problem: `it is not UTF-8, unlike line ${this.#utf8Line}: ${ADVICE}` };
    }
    const word = FOREIGN_WORD.exec(latin);
    if (UNDEFINED.test(latin) || (word !== null && !GERMAN_LETTERS.test(word[0]))) {
      return { problem: `it is neither UTF-8 nor Windows-1252: ${ADVICE}` };
    }
    this.legacyLine ??= lineNumber;
    return { text: iconv.decode(asBuffer(bytes), 'windows-1252') };
  }
}
