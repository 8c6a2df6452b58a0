import { crc32c } from '@node-rs/crc32';
import {
  blockEndAt,
  FRAGMENT,
  isIntactFragment,
  LOG_BLOCK_SIZE_BYTES,
  LOG_HEADER_SIZE_BYTES,
  payloadAt,
  payloadSizeBytesAt,
} from '../verify/log-fragment.js';
import { maskedCrc } from '../verify/masked-crc.js';

/**
 * Returns a write-ahead file with only the intact records of a damaged one. LevelDB would drop everything after a
 * damaged record in its block of 32 KiB, and its repair would accept damaged records.
 */
export function rescueLog(log: Buffer): Buffer {
  const records: Buffer[] = [];
  let chunks: Buffer[] = [];
  let position = 0;
  while (position < log.length) {
    if (!isIntactFragment(log, position)) {
      // Lengths can no longer be trusted, so the next fragment may begin at any byte. The damage may have hit the
      // middle or the end of the record that had begun.
      position++;
      chunks = [];
      continue;
    }
    const type = log[position + 6]!;
    const begins = type === FRAGMENT.full || type === FRAGMENT.first;
    if (begins) chunks = [];
    if (begins || chunks.length > 0) chunks.push(payloadAt(log, position));
    if ((type === FRAGMENT.full || type === FRAGMENT.last) && chunks.length > 0) {
      records.push(Buffer.concat(chunks));
      chunks = [];
    }
    position += LOG_HEADER_SIZE_BYTES + payloadSizeBytesAt(log, position);
    const blockEnd = blockEndAt(log, position);
    if (blockEnd - position < LOG_HEADER_SIZE_BYTES) position = blockEnd;
  }
  return logOf(records);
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
