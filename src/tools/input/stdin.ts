import { RingfoldError } from '../../core/errors.js';
import type { InputStream } from '../terminal/terminal.js';

/**
 * Reads the whole input as text.
 * @throws REQUEST_TOO_LARGE, INVALID_ARGUMENT if it is not UTF-8
 */
export async function readAll(
  stream: InputStream,
  sizeBytesMax: number,
  name = 'the input',
): Promise<string> {
  const chunks: Uint8Array[] = [];
  let sizeBytes = 0;
  for await (const chunk of stream as AsyncIterable<Uint8Array | string>) {
    const bytes = typeof chunk === 'string' ? Buffer.from(chunk) : chunk;
    sizeBytes += bytes.length;
    if (sizeBytes > sizeBytesMax) {
      throw new RingfoldError('REQUEST_TOO_LARGE', `${name} is longer than ${sizeBytesMax} bytes`);
    }
    chunks.push(bytes);
  }
  try {
    return new TextDecoder('utf-8', { fatal: true }).decode(Buffer.concat(chunks));
  } catch (error) {
    throw new RingfoldError('INVALID_ARGUMENT', `${name} is not UTF-8`, { cause: error });
  }
}
