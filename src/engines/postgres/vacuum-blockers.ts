import type { SqlQueries } from '../../ports/sql-database.js';

/** The age is in transactions, because a user without special rights cannot see when another's transaction began. */
const AGE_TRANSACTIONS_MIN = 500;
const NAMED_HOLDERS_MAX = 3;

/** Finds what keeps PostgreSQL from removing old versions of rows, of which each batch and each renewal leaves some. */
export class VacuumBlockers {
  /** The warnings omit the age, so that all nodes report the same text. */
  warnings: readonly string[] = [];
  #seen = new Set<string>();

  /** Reports only holders that the call before has seen too: on a busy server, short transactions age quickly. @throws DatabaseError */
  async read(queries: SqlQueries): Promise<void> {
    // A transaction that has written holds back all databases, and all later snapshots: those are not to blame.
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
