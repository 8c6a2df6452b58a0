/** Decodes UTF-8. Invalid bytes become replacement characters. */
export function utf8Text(bytes: Uint8Array): string {
  return asBuffer(bytes).toString('utf8');
}

export function utf8Bytes(text: string): Uint8Array {
  return Buffer.from(text, 'utf8');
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

export const NO_BYTES: Uint8Array = new Uint8Array(0);
