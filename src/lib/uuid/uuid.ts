import { asBuffer } from '../binary/bytes.js';

const UUID_TEXT = /^[0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{12}$/i;
const HEX_DIGITS = Buffer.from('0123456789abcdef');
/** `uuidText` writes its digits here, which is several times faster than joining parts. */
const TEXT = Buffer.alloc(36, '-');
/** Where the digits of each byte begin. */
const PLACES = [0, 2, 4, 6, 9, 11, 14, 16, 19, 21, 24, 26, 28, 30, 32, 34];

/** 16 bytes in the form of RFC 9562, section 4. */
export function uuidText(bytes: Uint8Array): string {
  for (let at = 0; at < 16; at++) {
    const place = PLACES[at]!;
    TEXT[place] = HEX_DIGITS[bytes[at]! >> 4]!;
    TEXT[place + 1] = HEX_DIGITS[bytes[at]! & 0x0f]!;
  }
  return TEXT.toString('latin1');
}

/** Turns a random UUID into one of version 7, which begins with its time, in place (RFC 9562, section 5.7). */
export function timedUuid(uuid: Uint8Array, timeMs: number): Uint8Array {
  asBuffer(uuid).writeUIntBE(timeMs, 0, 6);
  uuid[6] = (uuid[6]! & 0x0f) | 0x70;
  return uuid;
}

/** Parses a UUID of any version and variant into 16 bytes. Undefined for an invalid text. */
export function uuidBytes(text: string): Uint8Array | undefined {
  return UUID_TEXT.test(text) ? Buffer.from(text.replaceAll('-', ''), 'hex') : undefined;
}
