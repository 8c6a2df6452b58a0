import { asBuffer } from './bytes.js';

const UUID_TEXT = /^[0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{12}$/i;

/** 16 bytes in the form of RFC 9562, section 4. */
export function uuidText(bytes: Uint8Array): string {
  const hex = asBuffer(bytes).toString('hex');
  const parts = [hex.slice(0, 8), hex.slice(8, 12), hex.slice(12, 16), hex.slice(16, 20), hex.slice(20)];
  return parts.join('-');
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
