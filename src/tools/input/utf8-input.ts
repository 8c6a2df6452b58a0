// The decoder of Node.js refuses valid text in EUC-KR, Shift_JIS and Big5, and accepts some invalid bytes there.
import { getBOMEncoding, TextDecoder } from '@exodus/bytes/encoding.js';
import { RingfoldError } from '../../core/errors.js';
import { peek } from './decompressed.js';

const BYTE_ORDER_MARK_BYTES_MAX = 3;
const NEWLINE = 0x0a;
const BEYOND_ASCII = /\P{ASCII}/u;

/**
 * Converts a text to UTF-8. A byte order mark names its encoding, or else `encoding` does. The default is UTF-8.
 * @param encoding a label of https://encoding.spec.whatwg.org, like `windows-1251`
 * @throws INVALID_ARGUMENT at the first byte that is not valid in the encoding, or if the text is UTF-8 instead
 */
export async function* utf8Input(
  input: AsyncIterable<Uint8Array>,
  name: string,
  encoding = 'utf-8',
): AsyncGenerator<Uint8Array> {
  const { beginning, all } = await peek(input, BYTE_ORDER_MARK_BYTES_MAX);
  const marked = getBOMEncoding(beginning);
  const decoder = new TextDecoder(marked ?? encoding, { fatal: true });
  let lineNumber = 1;
  let wasAscii = marked === null;
  const decode = (bytes: Uint8Array, stream: boolean) => {
    try {
      return decoder.decode(bytes, { stream });
    } catch (cause) {
      // Another encoding would change the letters of the lines before, and an import would store those again.
      const advice = wasAscii
        ? 'Save the file as UTF-8, or name its encoding, such as --encoding windows-1252 for western Europe, ' +
          'windows-1250 for central Europe, or utf-16le. Check the letters with --dry-run'
        : `The text before it is valid ${decoder.encoding}, so correct this line`;
      // Lines that end in CR alone are not counted.
      const place = lineNumber === 1 ? name : `${name} line ${lineNumber}`;
      throw new RingfoldError('INVALID_ARGUMENT', `${place} is not ${decoder.encoding}. ${advice}`, {
        cause,
      });
    }
  };
  const isUtf8 = marked === null && decoder.encoding !== 'utf-8' ? utf8Probe() : undefined;
  for await (const chunk of all) {
    if (isUtf8?.(chunk)) {
      const message =
        `${name} is valid UTF-8, and ${decoder.encoding} would garble its letters. Leave out --encoding. ` +
        `If it really is ${decoder.encoding}, convert it to UTF-8 first, for example with iconv`;
      throw new RingfoldError('INVALID_ARGUMENT', message);
    }
    let text = '';
    // The decoder does not say where it fails, so it gets one line at a time.
    for (let start = 0; start < chunk.length;) {
      const line = chunk.subarray(start, chunk.indexOf(NEWLINE, start) + 1 || chunk.length);
      const decoded = decode(line, true);
      text += decoded;
      start += line.length;
      wasAscii &&= !BEYOND_ASCII.test(decoded);
      if (line.at(-1) === NEWLINE) lineNumber++;
    }
    yield Buffer.from(text);
  }
  yield Buffer.from(decode(new Uint8Array(), false));
}

/**
 * Returns a function that takes a text's chunks in order. It returns true for the first one with letters beyond ASCII if
 * all is valid UTF-8 so far. Other encodings hardly ever are, whereas one like Windows-1252 accepts any byte.
 */
function utf8Probe(): (chunk: Uint8Array) => boolean {
  const decoder = new TextDecoder('utf-8', { fatal: true });
  let isValid = true;
  return (chunk) => {
    try {
      return isValid && BEYOND_ASCII.test(decoder.decode(chunk, { stream: true }));
    } catch {
      isValid = false;
      return false;
    }
  };
}

/** @throws INVALID_ARGUMENT */
export function checkEncoding(encoding: string): void {
  try {
    new TextDecoder(encoding);
  } catch (cause) {
    const message = `there is no encoding ${encoding}; there are utf-8, utf-16le, windows-1252, windows-1250, shift_jis and others`;
    throw new RingfoldError('INVALID_ARGUMENT', message, { cause });
  }
}
