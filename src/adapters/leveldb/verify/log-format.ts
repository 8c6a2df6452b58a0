import {
  blockEndAt,
  FRAGMENT,
  isIntactFragment,
  LOG_BLOCK_SIZE_BYTES,
  LOG_HEADER_SIZE_BYTES,
  payloadAt,
  payloadSizeBytesAt,
} from './log-fragment.js';
import { looksTorn } from './torn-tail.js';

export interface LogProblem {
  offset: number;
  what: string;
}

/** How a log ends. A torn record is one whose write never finished, so it was never acknowledged. */
export type LogEnd =
  { kind: 'clean' } | { kind: 'torn'; offset: number } | { kind: 'damaged'; problem: LogProblem };

/** Receives each whole record: its offset, and its payload as chunks of the log's own memory. */
export type RecordVisitor = (offset: number, chunks: readonly Buffer[]) => void;

/**
 * Reads a log up to its end or the first thing that is wrong with it.
 * @param log begins with a block
 * @param from the start of the log, or the end of a record
 */
export function readLog(log: Buffer, visit: RecordVisitor, from = 0): LogEnd {
  let position = from;
  let recordOffset = 0;
  let chunks: Buffer[] = [];
  while (position < log.length) {
    const blockEnd = blockEndAt(log, position);
    if (isPadding(position, blockEnd)) {
      position = blockEnd;
      continue;
    }
    if (!isIntactFragment(log, position)) {
      return looksTorn(log, position)
        ? { kind: 'torn', offset: chunks.length > 0 ? recordOffset : position }
        : { kind: 'damaged', problem: { offset: position, what: 'a record is damaged' } };
    }
    const type = log[position + 6]!;
    const begins = type === FRAGMENT.full || type === FRAGMENT.first;
    if (begins !== (chunks.length === 0)) {
      return { kind: 'damaged', problem: { offset: position, what: 'a part of a record is missing' } };
    }
    if (begins) recordOffset = position;
    chunks.push(payloadAt(log, position));
    position += LOG_HEADER_SIZE_BYTES + payloadSizeBytesAt(log, position);
    if (type === FRAGMENT.full || type === FRAGMENT.last) {
      visit(recordOffset, chunks);
      chunks = [];
    }
  }
  return chunks.length > 0 ? { kind: 'torn', offset: recordOffset } : { kind: 'clean' };
}

function isPadding(position: number, blockEnd: number): boolean {
  return blockEnd % LOG_BLOCK_SIZE_BYTES === 0 && blockEnd - position < LOG_HEADER_SIZE_BYTES;
}
