/** Reads a store's indexes from its rows, because a query would start a build itself. */
import { storedValue } from '../../src/adapters/checked-storage/row-checksum.js';
import { decodeCheckpoints } from '../../src/codec/derived-rows.js';
import type { CheckpointRecord } from '../../src/core/stream/checkpoints.js';
import { keyInSlot } from '../../src/engines/postgres/stored-rows.js';
import { latin1Text } from '../../src/lib/binary/bytes.js';
import { kindAndSlotOf, parseDerivedKey, parseKeyRowKey, ROW_KINDS } from '../../src/partition/rows/keys.js';
import type { Row } from '../../src/ports/key-value-store.js';
import { type DiskImage, durableRows } from '../support/disk-image.js';
import { imageOf } from '../support/left-on-disks.js';
import { sql } from '../support/postgres-server.js';

type StoredRow = Row & { readonly partition: number };

export interface StoredIndex extends CheckpointRecord {
  readonly partition: number;
  readonly name: string;
  /** The customers that have keys in it. */
  readonly customerCount: number;
}

/** Reading an embedded store stops its node for a moment. */
export async function storedIndexes(
  node: Parameters<typeof imageOf>[0],
  postgresUrl?: string,
): Promise<StoredIndex[]> {
  if (postgresUrl === undefined) return indexesIn(rowsIn(await imageOf(node)));
  const query = 'select partition, key, value from ringfold.rows order by partition';
  const rows = await sql<StoredRow>(postgresUrl, query);
  return indexesIn(rows.map((row) => ({ ...row, key: keyInSlot(row.key, row.partition) })));
}

export function rowsIn(image: DiskImage): StoredRow[] {
  return durableRows(image).map(([text, value]) => {
    const key = Buffer.from(text, 'latin1');
    return { partition: kindAndSlotOf(key).slot, key, value: storedValue(value) };
  });
}

/** Returns each partition's indexes. */
export function indexesIn(rows: readonly StoredRow[]): StoredIndex[] {
  const rowsOf = (kind: number) => rows.filter(({ key }) => kindAndSlotOf(key).kind === kind);
  const customers = [
    ...rowsOf(ROW_KINDS.customerKeys).map((row) => ({ ...row, who: latin1Text(row.key) })),
    ...rowsOf(ROW_KINDS.eventKey).map((row) => ({ ...row, who: parseKeyRowKey(row.key).address.customerId })),
  ];
  return rowsOf(ROW_KINDS.keepers).flatMap(({ partition, value }) =>
    decodeCheckpoints(value)
      .keepers.filter(({ id }) => id.startsWith('index/'))
      .map((record) => ({
        ...record,
        partition,
        name: record.id.split('/')[1]!,
        customerCount: new Set(
          customers
            .filter(
              (row) => row.partition === partition && parseDerivedKey(row.key).checkpoint === record.number,
            )
            .map(({ who }) => who),
        ).size,
      })),
  );
}
