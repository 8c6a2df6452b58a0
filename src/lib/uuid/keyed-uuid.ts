import { shortSha256 } from '../binary/sha256.js';
import { uuidBytes } from './uuid.js';

/**
 * Returns the UUID that a caller's key stands for: the key itself if it is one, or else its hash in a UUID of version 8
 * (RFC 9562). As in an HTTP header, blanks and quotes around the key are ignored. Retries are recognised by this
 * mapping, so it must never change. The Python client has it too.
 * @returns undefined for an empty key, or one that is too long
 */
export function keyedUuid(key: Buffer, sizeBytesMax: number): Uint8Array | undefined {
  const text = withoutBlanks(key)
    .toString('latin1')
    .replace(/^"(.*)"$/s, '$1');
  if (text === '' || text.length > sizeBytesMax) return undefined;
  const given = uuidBytes(text);
  if (given !== undefined) return given;
  const uuid = shortSha256(Buffer.from(text, 'latin1'));
  uuid[6] = (uuid[6]! & 0x0f) | 0x80;
  uuid[8] = (uuid[8]! & 0x3f) | 0x80;
  return uuid;
}

function withoutBlanks(key: Buffer): Buffer {
  const isKept = (byte: number) => byte !== 0x20 && byte !== 0x09;
  return key.subarray(Math.max(key.findIndex(isKept), 0), key.findLastIndex(isKept) + 1);
}
