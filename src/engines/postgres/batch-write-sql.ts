import { indexOfCommit } from '../../codec/rows.js';
import { REPLICATED_COMMIT } from '../../ports/sql-database.js';
import { SqlRows } from './sql-arrays.js';
import {
  commitColumns,
  customerColumns,
  kindOf,
  type RowTable,
  removalIndex,
  storedKey,
  tableOf,
} from './stored-rows.js';

/** The changes that one write to the database makes in one partition. */
export interface PartitionBatch {
  readonly partition: number;
  /** The batch applies only if the partition's row has this mark and this count of batches. */
  readonly mark: number;
  readonly batchCount: number;
  readonly head: number;
  readonly appendIdsUntilMs: number;
  /** The changed rows, by `latin1Text` of the key. Null stands for a deletion. */
  readonly rows: ReadonlyMap<string, Uint8Array | null>;
}

const KEY_COLUMNS = { partition: 'integer', key: 'bytea' } as const;
const ROW_COLUMNS = { ...KEY_COLUMNS, value: 'bytea' } as const;

/**
 * Builds the one statement that writes a turn. It returns the partitions whose fences held; the rows of the others are
 * left out. A single statement holds no lock while it waits for this node, which may be paused at any moment.
 */
export function batchWriteSql(
  schema: string,
  batches: readonly PartitionBatch[],
): { text: string; values: unknown[] } {
  const fences = new SqlRows({
    partition: 'integer',
    mark: 'bigint',
    batch: 'bigint',
    head: 'bigint',
    append_ids_until_ms: 'bigint',
  } as const);
  const changes = new TableChanges();
  for (const { partition, mark, batchCount, head, appendIdsUntilMs, rows } of batches) {
    fences.columns.partition.addNumber(partition);
    fences.columns.mark.addNumber(mark);
    fences.columns.batch.addNumber(batchCount);
    fences.columns.head.addNumber(head);
    fences.columns.append_ids_until_ms.addNumber(appendIdsUntilMs);
    for (const [keyText, value] of rows) {
      if (value === null) changes.delete(partition, keyText);
      else changes.put(partition, keyText, value);
    }
  }
  const values: unknown[] = [];
  const fence = `fenced as (
    update ${schema}.partitions stored
    set batch = stored.batch + 1, head = given.head, append_ids_until_ms = given.append_ids_until_ms
    from ${fences.toSql(values)}
    where stored.partition = given.partition and stored.mark = given.mark and stored.batch = given.batch
    returning stored.partition)`;
  const steps = [fence, ...changes.toSql(schema, values)];
  return {
    text: `with ${steps.join(', ')} select partition, (select ${REPLICATED_COMMIT}) from fenced`,
    values,
  };
}

const IS_FENCED = 'given.partition = any (array(table fenced))';

class TableChanges {
  private readonly puts = {
    commits: new SqlRows({ ...ROW_COLUMNS, log_index: 'bigint', recorded_at_ms: 'bigint', layout: 'bytea' }),
    customers: new SqlRows({ ...ROW_COLUMNS, customer_id: 'text', streams: 'json' }),
    rows: new SqlRows({ ...ROW_COLUMNS, log_index: 'bigint' }),
  };
  private readonly deletions = new Map<RowTable, SqlRows<keyof typeof KEY_COLUMNS>>();

  put(partition: number, keyText: string, value: Uint8Array): void {
    const { commits, customers, rows } = this.puts;
    const kind = kindOf(keyText);
    const table = tableOf(kind);
    const { columns } = this.puts[table];
    columns.partition.addNumber(partition);
    columns.key.addLatin1(storedKey(keyText));
    columns.value.addBytes(value);
    if (table === 'commits') {
      const { recordedAtMs, layout } = commitColumns(value);
      commits.columns.log_index.addNumber(indexOfCommit(value));
      commits.columns.recorded_at_ms.addNumber(recordedAtMs);
      commits.columns.layout.addBytes(layout);
    } else if (table === 'customers') {
      const { customerId, streams } = customerColumns(keyText, value);
      customers.columns.customer_id.addText(customerId);
      customers.columns.streams.addText(streams);
    } else rows.columns.log_index.addNumber(removalIndex(kind, value));
  }

  delete(partition: number, keyText: string): void {
    const table = tableOf(kindOf(keyText));
    const keys = this.deletions.get(table) ?? new SqlRows(KEY_COLUMNS);
    this.deletions.set(table, keys);
    keys.columns.partition.addNumber(partition);
    keys.columns.key.addLatin1(storedKey(keyText));
  }

  /** Returns the SQL steps for the changed tables only, because each step costs time even without rows. */
  toSql(schema: string, values: unknown[]): string[] {
    const steps: string[] = [];
    for (const [table, rows] of Object.entries<SqlRows<string>>(this.puts)) {
      if (rows.columns.key!.count === 0) continue;
      const names = rows.names.join(', ');
      const changed = rows.names.filter((name) => !(name in KEY_COLUMNS));
      steps.push(`put_${table} as (
        insert into ${schema}.${table} (${names}) select ${names} from ${rows.toSql(values)} where ${IS_FENCED}
        on conflict (partition, key) do update set ${changed.map((name) => `${name} = excluded.${name}`).join(', ')})`);
    }
    for (const [table, keys] of this.deletions) {
      steps.push(`deleted_${table} as (
        delete from ${schema}.${table} stored using ${keys.toSql(values)}
        where stored.partition = given.partition and stored.key = given.key and ${IS_FENCED})`);
    }
    return steps;
  }
}
