import type { SqlQueries } from '../../ports/sql-database.js';

/** A snapshot is reported once it is this many transactions old. Its age in time is hidden from ordinary users. */
const AGE_TRANSACTIONS_MIN = 500;
const NAMED_HOLDERS_MAX = 3;

/**
 * Finds old snapshots that keep PostgreSQL's vacuum from removing dead rows. Every batch and renewal leaves such rows.
 */
export class VacuumBlockers {
  /** The warnings omit the age, so that all nodes report the same text. */
  warnings: readonly string[] = [];
  #seen = new Set<string>();

  /**
   * Updates `warnings`. It reports only snapshots that the previous call has seen too, because on a busy server even
   * short transactions age quickly.
   * @throws DatabaseError
   */
  async read(queries: SqlQueries): Promise<void> {
    // A transaction that has written blocks the vacuum in all databases, and makes all later snapshots look as old as
    // itself. `rank` makes the query name that transaction instead of those snapshots.
    const rows = await queries.query<[string, string, number]>(
      `select distinct on (3) name, id::text, age(id) from (
         select format('%s process %s (user %s, application %L)',
           case when datid is null then 'standby behind' else 'transaction of' end, pid, usename, application_name), id, rank
         from pg_stat_activity, unnest(array[backend_xid, backend_xmin]) with ordinality ids (id, rank)
         where usename is not null and pid not in (select pid from pg_stat_progress_vacuum)
           and (rank = 1 or datid is null or datname = current_database())
         union select 'replication slot ' || slot_name, xmin, 2 from pg_replication_slots
         union select format('prepared transaction %L', gid), transaction, 1 from pg_prepared_xacts) held (name)
       where age(id) > 0 order by 3 desc, rank, 1 limit ${NAMED_HOLDERS_MAX}`,
    );
    const lasting = rows.filter(
      ([name, xid, age]) => age >= AGE_TRANSACTIONS_MIN && this.#seen.has(`${xid} ${name}`),
    );
    this.#seen = new Set(rows.map(([name, xid]) => `${xid} ${name}`));
    this.warnings = [...new Set(lasting.map(([name]) => name))].map(
      (name) =>
        `the ${name} holds an old snapshot. Tables grow and writes cost more until it ends: end it if it is not needed`,
    );
  }
}
