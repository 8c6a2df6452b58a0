import { crc32c } from '@node-rs/crc32';
import { varint } from '../encodings.js';
import {
  BLOCK_TRAILER_SIZE_BYTES,
  type BlockHandle,
  blockEnd,
  COMPRESSION,
  isIntactBlock,
  readBlock,
} from '../verify/block-format.js';
import { FormatError, INTERNAL_SUFFIX_SIZE_BYTES } from '../verify/byte-reader.js';
import { maskedCrc } from '../verify/masked-crc.js';
import { dataBlockHandles, FOOTER_SIZE_BYTES, MAGIC } from '../verify/table-format.js';

/** The longest block to search for: the largest value of a row, plus a margin. */
const BLOCK_SIZE_BYTES_MAX = 4 * 1024 * 1024;
/** Kinds of change in an internal key: a deletion, a value (LevelDB, db/dbformat.h). */
const CHANGE_KIND_MAX = 1;

/**
 * Builds a new table from the intact blocks of a damaged one. Returns undefined if no block is intact. LevelDB does not
 * check blocks, so the rows of a damaged one would come in any order, and hide other rows.
 */
export function rescueTable(table: Buffer): Buffer | undefined {
  const parts: Buffer[] = [];
  const index: Buffer[] = [];
  let offset = 0;
  for (const handle of dataBlockHandles(table) ?? findBlocks(table)) {
    const key = lastKeyOf(table, handle);
    if (key === undefined) continue;
    const value = Buffer.concat([varint(offset), varint(handle.sizeBytes)]);
    // The key is stored without prefix compression, so that a search can begin at any entry.
    index.push(Buffer.concat([varint(0), varint(key.length), varint(value.length), key, value]));
    parts.push(table.subarray(handle.offset, blockEnd(handle)));
    offset += parts.at(-1)!.length;
  }
  if (parts.length === 0) return undefined;
  const metaIndex = blockOf([]);
  const sealedIndex = blockOf(index);
  const footer = Buffer.alloc(FOOTER_SIZE_BYTES);
  let at = 0;
  for (const block of [metaIndex, sealedIndex]) {
    at += Buffer.concat([varint(offset), varint(block.length - BLOCK_TRAILER_SIZE_BYTES)]).copy(footer, at);
    offset += block.length;
  }
  footer.set(MAGIC, FOOTER_SIZE_BYTES - MAGIC.length);
  return Buffer.concat([...parts, metaIndex, sealedIndex, footer]);
}

/** Returns the last key of a block, or undefined if the block is damaged or holds no rows. */
function lastKeyOf(table: Buffer, handle: BlockHandle): Buffer | undefined {
  if (!isIntactBlock(table, handle)) return undefined;
  try {
    const entries = readBlock(table, handle);
    const isRow = ({ key }: { key: Buffer }) =>
      key.length >= INTERNAL_SUFFIX_SIZE_BYTES && key.at(-INTERNAL_SUFFIX_SIZE_BYTES)! <= CHANGE_KIND_MAX;
    return entries.every(isRow) ? entries.at(-1)?.key : undefined;
  } catch (thrown) {
    if (thrown instanceof FormatError) return undefined;
    throw thrown;
  }
}

/**
 * Finds the data blocks of a table whose index is lost, up to the first damaged one. Blocks have no stored length, but
 * each ends in a byte with two possible values and a checksum. Filters and indexes follow the data blocks. The last of
 * those looks like a data block, but never comes first.
 */
function findBlocks(table: Buffer): BlockHandle[] {
  const blocks: BlockHandle[] = [];
  for (let offset = 0; ;) {
    const sizeBytes = sizeOfBlockAt(table, offset);
    if (sizeBytes === undefined || lastKeyOf(table, { offset, sizeBytes }) === undefined) return blocks;
    blocks.push({ offset, sizeBytes });
    offset += sizeBytes + BLOCK_TRAILER_SIZE_BYTES;
  }
}

function sizeOfBlockAt(table: Buffer, offset: number): number | undefined {
  const lastEnd = Math.min(table.length - BLOCK_TRAILER_SIZE_BYTES, offset + BLOCK_SIZE_BYTES_MAX);
  let crc = 0;
  let covered = offset;
  for (let end = offset; end <= lastEnd; end++) {
    const compression = table[end]!;
    if (compression !== COMPRESSION.none && compression !== COMPRESSION.snappy) continue;
    // The checksum goes on from the last place that might have been the end, so every byte is read once.
    crc = crc32c(table.subarray(covered, end + 1), crc);
    covered = end + 1;
    if (maskedCrc(crc) === table.readUInt32LE(end + 1)) return end - offset;
  }
  return undefined;
}

/** Encodes entries as an uncompressed block, with its trailer. */
function blockOf(entries: readonly Buffer[]): Buffer {
  const restarts: number[] = [];
  let sizeBytes = 0;
  for (const entry of entries) {
    restarts.push(sizeBytes);
    sizeBytes += entry.length;
  }
  // LevelDB wants one restart point even of a block without entries.
  if (restarts.length === 0) restarts.push(0);
  const end = [...restarts, restarts.length].map(uint32);
  const covered = Buffer.concat([...entries, ...end, Buffer.of(COMPRESSION.none)]);
  return Buffer.concat([covered, uint32(maskedCrc(crc32c(covered)))]);
}

function uint32(value: number): Buffer {
  const bytes = Buffer.alloc(4);
  bytes.writeUInt32LE(value);
  return bytes;
}
