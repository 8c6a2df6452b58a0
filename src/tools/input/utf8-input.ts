import iconv from 'iconv-lite';
import { RingfoldError } from '../../core/errors.js';
import { asBuffer } from '../../lib/binary/bytes.js';
import { peek } from './decompressed.js';

const SAMPLE_BYTES = 512;
/** The decoder puts this in place of invalid bytes. */
const REPLACEMENT = '\ufffd';

/**
 * Converts UTF-16, or the named encoding, to UTF-8. Other input passes through unchanged.
 * @param encoding a name like `windows-1251`, or undefined to detect UTF-16
 * @throws INVALID_ARGUMENT if the encoding is unknown, or the text is not valid in it
 */
export async function* utf8Input(
  input: AsyncIterable<Uint8Array>,
  name: string,
  encoding: string | undefined,
): AsyncGenerator<Uint8Array> {
  const { beginning, all } = await peek(input, SAMPLE_BYTES);
  const used = encoding ?? utf16Of(beginning);
  if (used === undefined || isUtf8Name(used)) {
    yield* all;
    return;
  }
  const decoder = iconv.getDecoder(used);
  const recode = (text: string) => {
    if (!text.includes(REPLACEMENT)) return Buffer.from(text);
    const message = `${name}: some of it is not ${used}: it is damaged, or --encoding should name another one`;
    throw new RingfoldError('INVALID_ARGUMENT', message);
  };
  for await (const chunk of all) yield recode(decoder.write(asBuffer(chunk)));
  yield recode(decoder.end() ?? '');
}

/** @throws INVALID_ARGUMENT */
export function checkEncoding(encoding: string): void {
  if (iconv.encodingExists(encoding)) return;
  const message = `there is no encoding ${encoding}; there are utf-8, utf-16le, windows-1252, windows-1251, cp850, shift_jis and others`;
  throw new RingfoldError('INVALID_ARGUMENT', message);
}

function isUtf8Name(encoding: string): boolean {
  return /^utf-?8$/i.test(encoding);
}

/** Detects UTF-16 by its byte-order mark, or by zeros in every other byte. */
function utf16Of(beginning: Uint8Array): string | undefined {
  if (beginning[0] === 0xff && beginning[1] === 0xfe) return 'utf-16le';
  if (beginning[0] === 0xfe && beginning[1] === 0xff) return 'utf-16be';
  const zeros = [0, 0];
  for (const [at, byte] of beginning.subarray(0, SAMPLE_BYTES).entries()) if (byte === 0) zeros[at % 2]!++;
  const [even, odd] = zeros as [number, number];
  const needed = Math.min(beginning.length, SAMPLE_BYTES) / 4;
  if (odd > needed && even === 0) return 'utf-16le';
  return even > needed && odd === 0 ? 'utf-16be' : undefined;
}
