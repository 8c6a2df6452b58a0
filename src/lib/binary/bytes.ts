import type { Scratch } from './scratch-buffer.js';

/** Decodes UTF-8. Invalid bytes become replacement characters. */
export function utf8Text(bytes: Uint8Array): string {
  return asBuffer(bytes).toString();
}

/**
 * Parses JSON in UTF-8. The result is not checked against `Value`.
 * @throws SyntaxError
 */
export function parseJsonBytes<Value = unknown>(bytes: Uint8Array): Value {
  return JSON.parse(utf8Text(bytes));
}

export function utf8Bytes(text: string): Uint8Array {
  return Buffer.from(text, 'utf8');
}

/** Texts up to this length are handled by a loop, which is cheaper than a call into Node. */
const SHORT_TEXT_MAX = 64;

function isShortAscii(text: string): boolean {
  if (text.length > SHORT_TEXT_MAX) return false;
  for (let at = 0; at < text.length; at++) if (text.charCodeAt(at) > 0x7f) return false;
  return true;
}

export function utf8SizeBytes(text: string): number {
  return isShortAscii(text) ? text.length : Buffer.byteLength(text);
}

/** Writes a text whose `utf8SizeBytes` is `sizeBytes`. Returns the offset after it. */
export function writeUtf8(target: Buffer, start: number, text: string, sizeBytes: number): number {
  if (sizeBytes === text.length && sizeBytes <= SHORT_TEXT_MAX) writeLatin1(target, start, text);
  else target.write(text, start);
  return start + sizeBytes;
}

/** The inverse of `latin1Text`, for short texts. */
export function writeLatin1(target: Uint8Array, start: number, text: string): void {
  for (let at = 0; at < text.length; at++) target[start + at] = text.charCodeAt(at);
}

/** Like `Buffer.concat`, but also takes texts, as UTF-8. The result is valid until the scratch is used again. */
export function joinBytes(parts: readonly (string | Uint8Array)[], scratch: Scratch): Buffer {
  let sizeBytes = 0;
  let isAscii = true;
  for (const part of parts) {
    const partBytes = typeof part === 'string' ? utf8SizeBytes(part) : part.length;
    sizeBytes += partBytes;
    isAscii &&= partBytes === part.length;
  }
  const joined = scratch.take(sizeBytes);
  let at = 0;
  for (const part of parts) {
    if (typeof part === 'string')
      at = writeUtf8(joined, at, part, isAscii ? part.length : utf8SizeBytes(part));
    else if (part.length > 0) {
      joined.set(part, at);
      at += part.length;
    }
  }
  return joined;
}

/** The same memory as a Buffer. */
export function asBuffer(bytes: Uint8Array): Buffer {
  return Buffer.isBuffer(bytes) ? bytes : Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
}

/** One character for each byte, so that bytes can be the key of a map. */
export function latin1Text(bytes: Uint8Array): string {
  return asBuffer(bytes).toString('latin1');
}

export function hexText(bytes: Uint8Array): string {
  return asBuffer(bytes).toString('hex');
}

/** Compares in the order of a store's rows: negative, 0 or positive. */
export function compareBytes(one: Uint8Array, other: Uint8Array): number {
  return Buffer.compare(one, other);
}

/** For short arrays. `Buffer.compare` would first move them out of the JavaScript heap, which costs far more. */
export function areShortBytesEqual(one: Uint8Array, other: Uint8Array): boolean {
  if (one.length !== other.length) return false;
  for (let at = one.length - 1; at >= 0; at--) if (one[at] !== other[at]) return false;
  return true;
}

export const NO_BYTES: Uint8Array = new Uint8Array(0);
