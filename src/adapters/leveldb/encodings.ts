/** Writes the formats of LevelDB that `verify/` reads. */

import { crc32c } from '@node-rs/crc32';
import { FRAGMENT, LOG_BLOCK_SIZE_BYTES, LOG_HEADER_SIZE_BYTES } from './verify/log-fragment.js';
import { maskedCrc } from './verify/masked-crc.js';

/** A number as LevelDB encodes it (util/coding.cc): the inverse of ByteReader's. */
export function varint(value: number): Buffer {
  const bytes: number[] = [];
  let rest = value;
  for (; rest >= 0x80; rest = Math.floor(rest / 128)) bytes.push((rest % 128) | 0x80);
  return Buffer.from([...bytes, rest]);
}

/** Puts records together to a log, as db/log_writer.cc does: verify/log-fragment.ts describes the format. */
export function logOf(records: readonly Buffer[]): Buffer {
  const parts: Buffer[] = [];
  let room = LOG_BLOCK_SIZE_BYTES;
  for (const record of records) {
    let rest = record;
    let isFirst = true;
    do {
      if (room < LOG_HEADER_SIZE_BYTES) {
        parts.push(Buffer.alloc(room));
        room = LOG_BLOCK_SIZE_BYTES;
      }
      const payload = rest.subarray(0, room - LOG_HEADER_SIZE_BYTES);
      rest = rest.subarray(payload.length);
      const [whole, part] = isFirst ? (['full', 'first'] as const) : (['last', 'middle'] as const);
      parts.push(fragment(FRAGMENT[rest.length === 0 ? whole : part], payload));
      room -= LOG_HEADER_SIZE_BYTES + payload.length;
      isFirst = false;
    } while (rest.length > 0);
  }
  return Buffer.concat(parts);
}

function fragment(type: number, payload: Buffer): Buffer {
  const bytes = Buffer.alloc(LOG_HEADER_SIZE_BYTES + payload.length);
  bytes.writeUInt16LE(payload.length, 4);
  bytes[6] = type;
  bytes.set(payload, LOG_HEADER_SIZE_BYTES);
  bytes.writeUInt32LE(maskedCrc(crc32c(bytes.subarray(6))), 0);
  return bytes;
}
