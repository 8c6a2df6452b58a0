import type { SqlQueries } from '../../ports/sql-database.js';

export interface DatabaseHealth {
  /** Settings that can lose acknowledged writes, each with its remedy. */
  readonly warnings: readonly string[];
  /** The size of Ringfold's tables and their indexes. */
  readonly sizeBytes: number;
}

/** The database's clock is one more vote on the time. This is its id among the voters. */
export const DATABASE_VOTER_ID = 'database';

/** Reads the database's unsafe settings, its clock and the tables' size. It needs no extra rights. @throws DatabaseError */
export async function readHealth(
  queries: SqlQueries,
  schemaName: string,
): Promise<DatabaseHealth & { wallMs: number }> {
  const [row] = await queries.query<[string, string, string, string, boolean, number, number]>(
    `select current_setting('fsync'), current_setting('full_page_writes'), current_setting('synchronous_commit'),
       current_setting('synchronous_standby_names'),
       exists (select from pg_stat_replication join pg_stat_activity using (pid) where datid is null)
         or exists (select from pg_replication_slots where slot_type = 'physical'),
       (select coalesce(sum(pg_total_relation_size(pg_class.oid)), 0)::bigint
        from pg_class join pg_namespace on pg_namespace.oid = relnamespace where nspname = $1 and relkind = 'r'),
       (extract(epoch from clock_timestamp()) * 1000)::bigint`,
    [schemaName],
  );
  const [fsync, fullPageWrites, synchronousCommit, synchronousStandbys, hasStandby, sizeBytes, wallMs] = row!;
  const warnings: string[] = [];
  for (const [name, value] of Object.entries({
    fsync,
    full_page_writes: fullPageWrites,
  }))
    if (value === 'off') warnings.push(`${name} is off, so a crash can lose acknowledged writes. Turn it on`);
  if (hasStandby && (synchronousStandbys === '' || synchronousCommit === 'local')) {
    warnings.push(
      'commits wait for no standby, so a failover can lose acknowledged writes. ' +
        'Set synchronous_standby_names, and synchronous_commit to on',
    );
  }
  return { warnings, sizeBytes, wallMs };
}
