/** The tables, and the view that people read. docs/internals/decisions/0042 gives the reasons. */
import { RingfoldError } from '../../core/errors.js';
import { ROW_KINDS } from '../../partition/rows/row-kinds.js';
import { DatabaseError, type SqlDatabase, SYNCHRONOUS_COMMIT } from '../../ports/sql-database.js';
import { EVENT_LAYOUT_BYTES } from './stored-rows.js';

/** A schema's name, quoted for SQL. The option allows no quotes in it. */
export function quoted(name: string): string {
  return `"${name}"`;
}

export interface SchemaLayout {
  /** The schema's name, quoted for SQL. */
  readonly schema: string;
  /** Citus distributes the tables by partition, and runs fewer kinds of queries on them. */
  readonly isDistributed: boolean;
}

/**
 * Each migration is one transaction. It records its version before it changes anything else, so of several nodes that
 * run it at once, all but one fail. Released migrations never change.
 */
const MIGRATIONS: readonly ((layout: SchemaLayout) => string)[] = [
  ({ schema, isDistributed }) => `create table ${schema}.migrations (version integer primary key);
insert into ${schema}.migrations values (1);

-- One row: the accounts, the feature level, and the key with which nodes recognise each other.
create table ${schema}.cluster (
  is_only boolean primary key default true check (is_only),
  mark bigint not null,
  record bytea not null,
  peer_key bytea not null
);

-- A node's row is its lease. Other nodes delete it when its beat stands still.
create table ${schema}.nodes (
  node_id text primary key,
  profile json not null,
  is_leaving boolean not null default false,
  beat bigint not null default 0,
  renewed_at timestamptz not null default clock_timestamp()
) with (fillfactor = 20);

-- Each write changes its partition's row, and applies only if mark and batch are as its owner expects.
create table ${schema}.partitions (
  partition integer primary key,
  owner text,
  term bigint not null default 0,
  mark bigint not null default 0,
  batch bigint not null default 0,
  head bigint not null default 0,
  append_ids_until_ms bigint not null default 0
) with (fillfactor = 20);

-- streams has the first revision of each stream that is not removed.
create table ${schema}.customers (
  partition integer not null,
  key bytea not null,
  value bytea not null,
  customer_id text not null,
  streams json not null,
  primary key (partition, key)
) with (fillfactor = 70);
create index customers_by_id on ${schema}.customers (customer_id);

-- One row for each append. layout says where in value each event is.
create table ${schema}.commits (
  partition integer not null,
  log_index bigint not null,
  recorded_at_ms bigint not null,
  key bytea not null,
  layout bytea not null,
  value bytea not null,
  primary key (partition, key)
);
create index commits_by_index on ${schema}.commits (partition, log_index);

-- All other rows: append ids, values, stored states, removals, indexes, projections and consumers.
create table ${schema}.rows (
  partition integer not null,
  key bytea not null,
  value bytea not null,
  log_index bigint,
  primary key (partition, key)
);
create index removals_by_index on ${schema}.rows (partition, log_index) where log_index is not null;

-- The signed big-endian integer at an offset.
create function ${schema}.int_at(bytes bytea, start integer) returns integer
language sql immutable parallel safe as $$
  select (get_byte(bytes, start) << 24) | (get_byte(bytes, start + 1) << 16)
    | (get_byte(bytes, start + 2) << 8) | get_byte(bytes, start + 3)
$$;

-- The text whose offset and size are in layout.
create function ${schema}.text_at(value bytea, layout bytea, start integer) returns text
language sql stable parallel safe as $$
  select convert_from(
    substring(value from ${schema}.int_at(layout, start) + 1 for ${schema}.int_at(layout, start + 4)), 'UTF8')
$$;

-- PostgreSQL's operators fail on a document with U+0000, so that becomes U+FFFD.
create function ${schema}.readable_json(document text) returns json
language sql immutable parallel safe as $$
  select replace(replace(replace(coalesce(nullif(document, ''), '{}'),
    E'\\\\\\\\', chr(1)), E'\\\\u0000', E'\\\\ufffd'), chr(1), E'\\\\\\\\')::json
$$;

-- Whole days and the rest are added apart, because a float would lose microseconds.
create function ${schema}.time_of(ms bigint) returns timestamptz
language sql stable parallel safe as $$
  select case when ms < -210866803200000 then '-infinity'
    else to_timestamp(ms / 86400000 * 86400) + ms % 86400000 * interval '1 millisecond' end
$$;

create view ${schema}.events as
select
  customer.customer_id,
  stream.key as aggregate,
  (${schema}.int_at(commit.key, length(commit.key) - 8)::bigint << 32)
    + (${schema}.int_at(commit.key, length(commit.key) - 4)::bigint & 4294967295)
    + start / ${EVENT_LAYOUT_BYTES} as revision,
  ${schema}.text_at(commit.value, commit.layout, start) as type,
  ${schema}.int_at(commit.layout, start + 24) as version,
  ${schema}.readable_json(${schema}.text_at(commit.value, commit.layout, start + 8)) as data,
  ${schema}.readable_json(${schema}.text_at(commit.value, commit.layout, start + 16)) as metadata,
  ${schema}.time_of(commit.recorded_at_ms - (${schema}.int_at(commit.layout, start + 28)::bigint << 31)
    - ${schema}.int_at(commit.layout, start + 32)) as occurred_at,
  ${schema}.time_of(commit.recorded_at_ms) as recorded_at
from ${schema}.customers customer
cross join lateral json_each_text(customer.streams) stream
${commitsOfStreamSql(schema, isDistributed)}
cross join lateral generate_series(0, length(commit.layout) - 1, ${EVENT_LAYOUT_BYTES}) start
where left(stream.key, 1) <> '$';`,
];

/**
 * Returns the join from a stream to its commits. `offset 0` makes the planner look up each stream in the index. Citus
 * can run only a plain join.
 */
function commitsOfStreamSql(schema: string, isDistributed: boolean): string {
  const prefix = `set_byte(customer.key, 0, ${ROW_KINDS.commit})
    || substring(int4send(octet_length(stream.key)) from 4) || convert_to(stream.key, 'UTF8')`;
  const isOfStream = `commit.partition = customer.partition
  and commit.key >= ${prefix} || int8send(stream.value::bigint)
  and commit.key < ${prefix} || decode('ff', 'hex')`;
  if (isDistributed) return `join ${schema}.commits commit on ${isOfStream}`;
  return `cross join lateral (select * from ${schema}.commits commit where ${isOfStream} offset 0) commit`;
}

export const SCHEMA_VERSION = MIGRATIONS.length;

/** The tables whose keys begin with the partition. */
const PARTITIONED_TABLES = ['partitions', 'customers', 'commits', 'rows'];

/** The SQL for an administrator who creates the schema in place of the nodes. */
export function schemaScript(name: string, isForCitus: boolean): string {
  const schema = quoted(name);
  const distributed = PARTITIONED_TABLES.map(
    (table, at) =>
      `select create_distributed_table('${schema}.${table}', 'partition'` +
      `${at === 0 ? '' : `, colocate_with => '${schema}.${PARTITIONED_TABLES[0]}'`});`,
  );
  const grants = `-- Then give the user of the nodes these rights:
--   grant usage on schema ${schema} to USER;
--   grant select, insert, update, delete on all tables in schema ${schema} to USER;`;
  return [
    'begin;',
    `create schema if not exists ${schema};`,
    ...MIGRATIONS.map((migration) => migration({ schema, isDistributed: isForCitus })),
    ...(isForCitus ? [distributed.join('\n')] : []),
    'commit;',
    grants,
  ].join('\n\n');
}

/**
 * Creates or migrates the schema. Several nodes may do so at once.
 * @throws INVALID_CONFIGURATION, DatabaseError
 */
export async function prepareSchema(database: SqlDatabase, name: string): Promise<SchemaLayout> {
  const schema = quoted(name);
  const layout = { schema, isDistributed: await isDistributed(database, name) };
  let found = await inspect(database, name);
  while (found.version < SCHEMA_VERSION) {
    const creation = found.hasSchema ? '' : `create schema ${schema};`;
    const migration = `select ${SYNCHRONOUS_COMMIT};${creation}${MIGRATIONS[found.version]!(layout)}`;
    const failure = await database.writes.query(migration).then(
      () => undefined,
      (thrown: unknown) => thrown,
    );
    const before = found.version;
    found = await inspect(database, name);
    // A failure matters only if the version is unchanged. Another node may have run the migration first.
    if (found.version === before) throw explained(failure, database, name);
  }
  if (found.version === SCHEMA_VERSION) return layout;
  throw unusableDatabase(
    `schema ${name} in ${database.location} has version ${found.version}, and this Ringfold knows ` +
      `${SCHEMA_VERSION}. Start the newer Ringfold that migrated it`,
  );
}

async function isDistributed({ writes }: SqlDatabase, name: string): Promise<boolean> {
  const citus = await writes.query(`select 1 from pg_extension where extname = 'citus'`);
  if (citus.length === 0) return false;
  const rows = await writes.query(
    `select 1 from pg_dist_partition where logicalrelid = to_regclass($1) and partmethod = 'h'`,
    [`${quoted(name)}.partitions`],
  );
  return rows.length > 0;
}

async function inspect(
  database: SqlDatabase,
  name: string,
): Promise<{ hasSchema: boolean; version: number }> {
  const [row] = await database.writes.query<[string, boolean, boolean]>(
    `select current_setting('server_encoding'),
       exists (select from pg_namespace where nspname = $1),
       (select count(*) = 2 from pg_tables where schemaname = $1 and tablename in ('migrations', 'cluster'))`,
    [name],
  );
  const [encoding, hasSchema, hasTables] = row!;
  if (encoding !== 'UTF8')
    throw unusableDatabase(
      `the database ${database.location} has the encoding ${encoding}. Create one with UTF8`,
    );
  if (!hasTables) return { hasSchema, version: 0 };
  const [latest] = await database.writes.query<[number]>(
    `select max(version) from ${quoted(name)}.migrations`,
  );
  return { hasSchema, version: latest![0] };
}

const NO_RIGHT = '42501';
const NAME_TAKEN = '42P07';

function explained(failure: unknown, { location }: SqlDatabase, name: string): unknown {
  const sqlState = failure instanceof DatabaseError ? failure.failure.sqlState : '';
  if (sqlState === NO_RIGHT) {
    return unusableDatabase(
      `the user may not create the tables of schema ${name} in ${location}. Grant it CREATE on the ` +
        'database, or have an administrator run the SQL that `ringfold postgres schema` prints',
    );
  }
  if (sqlState !== NAME_TAKEN) return failure;
  return unusableDatabase(
    `${(failure as Error).message}. Give Ringfold a schema of its own with --postgres-schema`,
  );
}

function unusableDatabase(message: string): RingfoldError {
  return new RingfoldError('INVALID_CONFIGURATION', message, { details: { option: 'postgres' } });
}
