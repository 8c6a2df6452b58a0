import {
  blockEndAt,
  FRAGMENT,
  isIntactFragment,
  LOG_BLOCK_SIZE_BYTES,
  LOG_HEADER_SIZE_BYTES,
  payloadSizeBytesAt,
} from './log-fragment.js';
import { hasCrc } from './masked-crc.js';

/** The least that a disk writes or loses as a whole. */
const SECTOR_SIZE_BYTES = 512;
/** A shorter run of zeros at the edge of a record may be real data, and does not prove an unwritten sector. */
const ZEROS_MIN = 8;

/** The diagnosis of a broken fragment: damaged data, a torn end of the log, or part of a longer torn record. */
type Diagnosis = 'damaged' | 'torn' | { continuesAt: number };

/**
 * Distinguishes a write that a power loss interrupted from damage to acknowledged data. LevelDB silently drops both.
 * `position` is the start of the first fragment that is not intact.
 *
 * Each batch is durable before the next begins, so only the last record can be torn: no record begins after it, and the
 * file ends with it. Its missing parts were never written, so the file ends early or whole sectors read as zeros.
 * Everything else is damage.
 *
 * Damage that zeroes a sector of the last record, or shortens the file, looks the same and cannot be detected.
 */
export function looksTorn(log: Buffer, position: number): boolean {
  if (recordBeginsAfter(log, position)) return false;
  let at = position;
  while (at < log.length) {
    const diagnosis = diagnoseFragment(log, at);
    if (typeof diagnosis === 'string') return diagnosis === 'torn';
    at = diagnosis.continuesAt;
  }
  return true;
}

function diagnoseFragment(log: Buffer, at: number): Diagnosis {
  if (at + LOG_HEADER_SIZE_BYTES > log.length) return 'torn';
  const type = log[at + 6]!;
  const end = at + LOG_HEADER_SIZE_BYTES + payloadSizeBytesAt(log, at);
  if (type === 0) return diagnoseLostHeader(log, at);
  if (type === FRAGMENT.first || type === FRAGMENT.middle) {
    // The writer lets a record go on in the next block only when this one is full.
    if (end % LOG_BLOCK_SIZE_BYTES !== 0 || end - at > LOG_BLOCK_SIZE_BYTES) return 'damaged';
    if (end > log.length) return diagnoseTruncated(log, at);
    return isIntactFragment(log, at) || losesSector(log, at, end) ? { continuesAt: end } : 'damaged';
  }
  if (type !== FRAGMENT.full && type !== FRAGMENT.last) return 'damaged';
  if (end > log.length) return diagnoseTruncated(log, at);
  if (end < log.length) return 'damaged';
  return isIntactFragment(log, at) || losesSector(log, at, end) ? 'torn' : 'damaged';
}

/** Diagnoses a fragment of type 0. If its sector was never written, its length is unknown, so the block is skipped. */
function diagnoseLostHeader(log: Buffer, at: number): Diagnosis {
  const typeOffset = at + LOG_HEADER_SIZE_BYTES - 1;
  const sectorStart = typeOffset - (typeOffset % SECTOR_SIZE_BYTES);
  const from = Math.max(at, sectorStart);
  if (!isZero(log, from, Math.min(sectorStart + SECTOR_SIZE_BYTES, log.length))) return 'damaged';
  return { continuesAt: blockEndAt(log, at) };
}

/** Diagnoses a fragment that runs past the end of the file. If its checksum fits anyway, its length is damaged. */
function diagnoseTruncated(log: Buffer, at: number): Diagnosis {
  return hasCrc(log.subarray(at + 6), log.readUInt32LE(at)) ? 'damaged' : 'torn';
}

/** Whether an intact record begins after `position`. It tries every byte, because lengths can no longer be trusted. */
function recordBeginsAfter(log: Buffer, position: number): boolean {
  for (let at = position + 1; at + LOG_HEADER_SIZE_BYTES <= log.length; at++) {
    const type = log[at + 6];
    if ((type === FRAGMENT.full || type === FRAGMENT.first) && isIntactFragment(log, at)) return true;
  }
  return false;
}

/** Whether the fragment's bytes in any one sector are all zeros, as if that sector was never written. */
function losesSector(log: Buffer, start: number, end: number): boolean {
  let from = start;
  while (from < end) {
    const nextSector = (Math.floor(from / SECTOR_SIZE_BYTES) + 1) * SECTOR_SIZE_BYTES;
    const to = Math.min(nextSector, end);
    if (to - from >= ZEROS_MIN && isZero(log, from, to)) return true;
    from = nextSector;
  }
  return false;
}

function isZero(log: Buffer, start: number, end: number): boolean {
  for (let at = start; at < end; at++) {
    if (log[at] !== 0) return false;
  }
  return true;
}
