import { crc32 } from 'node:zlib';
import type { BackupRow } from './backup-rows.js';
import { contentOfRow } from './reindex-row.js';

export interface KindDigest {
  rows: number;
  /** The sum of the rows' CRC-32s, modulo 2^32. */
  checksum: number;
}

/** The digest of each kind of row. A kind without rows is absent. */
export type Digests = Readonly<Record<string, Readonly<KindDigest>>>;

/** A digest of rows that depends neither on their order nor on log indexes. So it survives a restore into other partitions. */
export class RowDigest {
  private readonly kinds: Record<string, KindDigest> = {};

  get value(): Digests {
    return sumDigests([this.kinds]);
  }

  /** @param content the result of `contentOfRow`, if the caller has it already */
  add(row: BackupRow, content = contentOfRow(row)): void {
    this.kinds[row.kind] ??= { rows: 0, checksum: 0 };
    const digest = this.kinds[row.kind]!;
    digest.rows++;
    digest.checksum = (digest.checksum + crc32(content, crc32(row.key))) >>> 0;
  }
}

export function sumDigests(all: readonly Digests[]): Digests {
  return all.reduce((sum, digests) => combined(sum, digests, 1), {});
}

export function subtractDigests(whole: Digests, part: Digests): Digests {
  return combined(whole, part, -1);
}

/** The kinds of rows in which two digests differ. */
export function differingKinds(one: Digests, other: Digests): string[] {
  return Object.keys(subtractDigests(one, other));
}

function combined(one: Digests, other: Digests, sign: 1 | -1): Digests {
  const result: Record<string, KindDigest> = {};
  for (const kind of new Set([...Object.keys(one), ...Object.keys(other)])) {
    const rows = (one[kind]?.rows ?? 0) + sign * (other[kind]?.rows ?? 0);
    const checksum = ((one[kind]?.checksum ?? 0) + sign * (other[kind]?.checksum ?? 0)) >>> 0;
    if (rows !== 0 || checksum !== 0) result[kind] = { rows, checksum };
  }
  return result;
}
