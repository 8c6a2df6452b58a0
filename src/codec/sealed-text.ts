import { crc32 } from 'node:zlib';
import { asBuffer } from '../lib/binary/bytes.js';
import { continueCrc32 } from '../lib/binary/continue-crc32.js';

const CHECKSUM_BYTES = 4;
/** Short texts, such as session tokens, are put together here. */
const scratch = Buffer.allocUnsafeSlow(256);

/**
 * Opaque text for callers to keep: the bytes and a checksum, in base64url. The checksum gives no secrecy. It detects
 * texts that were truncated or mixed up in the caller's storage.
 */
export interface Seal {
  close(bytes: Uint8Array): string;
  /** Undefined when the text was not closed by a seal of this name. */
  open(text: string): Buffer | undefined;
}

/** The name seeds the checksum, so one kind of text is never taken for another. Name the content and its version. */
export function seal(name: string): Seal {
  const seed = crc32(name);
  const checksumOf = (bytes: Uint8Array) => continueCrc32(seed, asBuffer(bytes));
  return {
    close(bytes) {
      const sizeBytes = bytes.length + CHECKSUM_BYTES;
      const sealed = sizeBytes <= scratch.length ? scratch : Buffer.allocUnsafe(sizeBytes);
      sealed.set(bytes);
      sealed.writeUInt32LE(checksumOf(bytes), bytes.length);
      return sealed.toString('base64url', 0, sizeBytes);
    },
    open(text) {
      const sealed = Buffer.from(text, 'base64url');
      // Encode again and compare, because `Buffer.from` silently skips characters that are not base64url.
      if (sealed.toString('base64url') !== text) return undefined;
      const lengthBytes = sealed.length - CHECKSUM_BYTES;
      if (lengthBytes < 0) return undefined;
      const bytes = sealed.subarray(0, lengthBytes);
      return sealed.readUInt32LE(lengthBytes) === checksumOf(bytes) ? bytes : undefined;
    },
  };
}
