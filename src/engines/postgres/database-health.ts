import type { SqlQueries } from '../../ports/sql-database.js';

export interface DatabaseHealth {
  /** Settings that can lose acknowledged writes, each with its remedy. */
  readonly warnings: readonly string[];
  /** The size of Ringfold's tables and their indexes. */
  readonly sizeBytes: number;
}

/** Reads the database's unsafe settings and the tables' size. It needs no extra rights. @throws DatabaseError */
export async function readHealth(queries: SqlQueries, schemaName: string): Promise<DatabaseHealth> {
  const [row] = await queries.query<[string, string, string, string, boolean, number]>(
    `select current_setting('fsync'), current_setting('full_page_writes'), current_setting('synchronous_commit'),
       current_setting('synchronous_standby_names'),
       exists (select from pg_stat_replication join pg_stat_activity using (pid) where datid is null)
         or exists (select from pg_replication_slots where slot_type = 'physical'),
       (select coalesce(sum(pg_total_relation_size(pg_class.oid)), 0)::bigint
        from pg_class join pg_namespace on pg_namespace.oid = relnamespace where nspname = $1 and relkind = 'r')`,
    [schemaName],
  );
  const [fsync, fullPageWrites, synchronousCommit, synchronousStandbys, hasStandby, sizeBytes] = row!;
  const warnings: string[] = [];
  for (const [name, value] of Object.entries({
    fsync,
    full_page_writes: fullPageWrites,
    synchronous_commit: synchronousCommit,
  }))
    if (value === 'off') warnings.push(`${name} is off, so a crash can lose acknowledged writes. Turn it on`);
  if (hasStandby && (synchronousStandbys === '' || synchronousCommit === 'local')) {
    warnings.push(
      'commits wait for no standby, so a failover can lose acknowledged writes. ' +
        'Set synchronous_standby_names, and synchronous_commit to on',
    );
  }
  return { warnings, sizeBytes };
}
