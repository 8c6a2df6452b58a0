import { logOf } from '../encodings.js';
import {
  blockEndAt,
  FRAGMENT,
  isIntactFragment,
  LOG_HEADER_SIZE_BYTES,
  payloadAt,
  payloadSizeBytesAt,
} from '../verify/log-fragment.js';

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
