import { decodeClusterRecord, encodeClusterRecord } from '../../codec/cluster-record.js';
import type { ClusterRecord } from '../../core/cluster/cluster-record.js';
import type { MemberProfile } from '../../core/cluster/commands.js';
import { RingfoldError } from '../../core/errors.js';
import { ROW_KINDS } from '../../partition/rows/row-kinds.js';
import {
  REPLICATED_COMMIT,
  type SqlDatabase,
  type SqlQueries,
  SYNCHRONOUS_COMMIT,
} from '../../ports/sql-database.js';
import type { Fence } from './read-queries.js';
import type { SchemaLayout } from './schema.js';

/** The cluster's row. The record has no members: they are the rows of `nodes`. */
export interface StoredRecord {
  /** Identifies this version of the record. It is random, because a counter could repeat after a failover. */
  readonly mark: number;
  readonly record: ClusterRecord;
}

export interface NodeProfile extends MemberProfile {
  /** The node reaches too few peers to take over from one that is cut off. */
  readonly lacksPeers: boolean;
}

export interface NodeRow {
  readonly profile: NodeProfile;
  readonly isLeaving: boolean;
  /**
   * Identifies the lease's last renewal. It is random, because a counter would repeat when the node registers again.
   */
  readonly beat: number;
  /** The time since the last renewal by the database's clock, when the row was last read in full. It is only a hint. */
  readonly ageMs: number;
}

export interface PartitionRow extends Fence {
  readonly partition: number;
  /** The node that last took the partition. Undefined if none has, or if that node has released it. */
  readonly owner: string | undefined;
  /** The number of takeovers. */
  readonly term: number;
}

export interface TakenPartition extends Omit<PartitionRow, 'owner'> {
  /** The partition's latest log index, which the takeover itself has used. */
  readonly head: number;
  readonly appendIdsUntilMs: number;
}

export interface Takeover {
  readonly partition: number;
  /** The takeover fails if the partition's mark is no longer this one. */
  readonly seenMark: number;
  readonly mark: number;
  /** The value of the row that records the mark. */
  readonly markRow: Uint8Array;
}

/** What a poll has read. */
export interface ClusterRows {
  readonly partitions: ReadonlyMap<number, PartitionRow>;
  readonly nodes: readonly NodeRow[];
  /** The cluster's record, or undefined if the node already has its current version. */
  readonly changed: StoredRecord | undefined;
}

/** This many random characters at the end of a node's id distinguish it from the others. */
const SHORT_ID_LENGTH = 8;

/** The statements on the tables `cluster`, `nodes` and `partitions`. All throw UNAVAILABLE or STORAGE_FULL. */
export class ClusterTables {
  private readonly database: SqlDatabase;
  private readonly isDistributed: boolean;
  private readonly queries: SqlQueries;
  private readonly schema: string;
  /**
   * The SQL clause that skips locked rows. It is empty on Citus, which cannot lock rows of several partitions in a
   * subquery, so a statement waits for them there.
   */
  private readonly skipLocked: string;

  constructor(database: SqlDatabase, { schema, isDistributed }: SchemaLayout) {
    this.database = database;
    this.isDistributed = isDistributed;
    this.queries = database.leases;
    this.schema = schema;
    this.skipLocked = isDistributed ? '' : 'for update skip locked';
  }

  /** Stores the record unless there is one already. Returns the cluster's record and key. */
  async found(
    proposed: StoredRecord,
    proposedKey: Uint8Array,
  ): Promise<StoredRecord & { peerKey: Uint8Array }> {
    const { queries, schema } = this;
    await queries.query(
      `with founded as (
         insert into ${schema}.cluster (mark, record, peer_key) values ($1, $2, $3) on conflict do nothing
         returning ${SYNCHRONOUS_COMMIT})
       insert into ${schema}.partitions (partition) select generate_series(0, $4 - 1) from founded`,
      [proposed.mark, encodeClusterRecord(proposed.record), proposedKey, proposed.record.partitions.length],
    );
    const [row] = await queries.query<[number, Uint8Array, Uint8Array]>(
      `select mark, record, peer_key from ${schema}.cluster`,
    );
    return { mark: row![0], record: decodeClusterRecord(row![1]), peerKey: row![2] };
  }

  /** Replaces the cluster's record. Returns false, and changes nothing, if its mark is no longer `seenMark`. */
  async replaceRecord(seenMark: number, { mark, record }: StoredRecord): Promise<boolean> {
    // Use a connection for reads. On the connection for leases, this update could delay a renewal.
    const rows = await this.database.reads.query(
      `update ${this.schema}.cluster set mark = $2, record = $3 where mark = $1 returning ${REPLICATED_COMMIT}`,
      [seenMark, mark, encodeClusterRecord(record)],
    );
    return rows.length > 0;
  }

  async nodes(): Promise<Pick<NodeRow, 'profile' | 'beat'>[]> {
    const rows = await this.queries.query<[NodeProfile, number]>(
      `select profile, beat from ${this.schema}.nodes`,
    );
    return rows.map(([profile, beat]) => ({ profile, beat }));
  }

  async register(profile: NodeProfile): Promise<void> {
    await this.queries.query(
      `insert into ${this.schema}.nodes (node_id, profile) values ($1, $2) on conflict do nothing
       returning ${SYNCHRONOUS_COMMIT}`,
      [profile.nodeId, JSON.stringify(profile)],
    );
  }

  /**
   * Renews a node's lease, and reads all nodes. Returns undefined if the node has no row any more.
   * @param knownMark the record is returned only if it has another one
   */
  async renew(
    { profile, beat, isLeaving }: Omit<NodeRow, 'ageMs'>,
    knownMark: number,
  ): Promise<{ nodes: NodeRow[]; changed: StoredRecord | undefined } | undefined> {
    const { schema } = this;
    const [row] = await this.queries.query<[NodeRow[], number | null, Uint8Array | null]>(
      `with renewed as (
         update ${schema}.nodes set beat = $4, renewed_at = clock_timestamp(), is_leaving = $2, profile = $5
         where node_id = $1 returning 1)
       select (
           select json_agg(json_build_object('profile', profile, 'isLeaving', is_leaving, 'beat', beat,
             'ageMs', extract(epoch from clock_timestamp() - renewed_at) * 1000))
           from ${schema}.nodes),
         mark, record, ${REPLICATED_COMMIT}
       from renewed left join ${schema}.cluster on mark <> $3`,
      [profile.nodeId, isLeaving, knownMark, beat, JSON.stringify(profile)],
    );
    if (row === undefined) return undefined;
    const [nodes, mark, record] = row;
    return { nodes, changed: mark === null ? undefined : { mark, record: decodeClusterRecord(record!) } };
  }

  /**
   * Renews a lease in few bytes, for an idle node. Returns `known` with the new beats, or undefined if anything else
   * may have changed. Marks are random, so their sum, weighted by the counts of batches, stands for all rows. It does
   * not notice a change of `lacksPeers`.
   */
  async renewIfUnchanged(
    nodeId: string,
    beat: number,
    known: ClusterRows,
    knownMark: number,
  ): Promise<ClusterRows | undefined> {
    const { schema } = this;
    const partitions = [...known.partitions.values()];
    // Citus restricts updates of a local table that read a distributed one.
    if (this.isDistributed || partitions.some(({ owner }) => owner === undefined)) return undefined;
    const checksum = partitions.reduce(
      (sum, { mark, batchCount }) => sum + BigInt(mark) * BigInt(batchCount + 1),
      BigInt(knownMark),
    );
    const [row] = await this.queries.query<[string[]]>(
      `update ${schema}.nodes set beat=$2,renewed_at=now() where node_id=$1 and ` +
        `$3=(select sum(mark*(batch+1.)) from ${schema}.partitions where owner>'')+(select mark from ${schema}.cluster) ` +
        `returning array(select right(node_id,${SHORT_ID_LENGTH})||beat from ${schema}.nodes where not is_leaving),` +
        SYNCHRONOUS_COMMIT,
      [nodeId, beat, String(checksum)],
    );
    if (row?.[0].length !== known.nodes.length) return undefined;
    const beats = new Map(
      row[0].map((text) => [text.slice(0, SHORT_ID_LENGTH), Number(text.slice(SHORT_ID_LENGTH))]),
    );
    if (beats.size !== known.nodes.length) return undefined;
    const nodes: NodeRow[] = [];
    for (const node of known.nodes) {
      const latest = beats.get(node.profile.nodeId.slice(-SHORT_ID_LENGTH));
      if (latest === undefined || node.isLeaving) return undefined;
      nodes.push(latest === node.beat ? node : { ...node, beat: latest, ageMs: 0 });
    }
    return { partitions: known.partitions, nodes, changed: undefined };
  }

  /** Ends a node's lease, unless it was renewed after `beat`. Returns whether it has. It does not wait for a stalled renewal. */
  async expire(nodeId: string, beat: number): Promise<boolean> {
    const rows = await this.queries.query(
      `delete from ${this.schema}.nodes where node_id = $1 and beat = $2
       and exists (select from ${this.schema}.nodes where node_id = $1 for update skip locked)
       returning ${SYNCHRONOUS_COMMIT}`,
      [nodeId, beat],
    );
    return rows.length > 0;
  }

  /** Ends the node's own lease, which frees all of its partitions. */
  async leave(nodeId: string): Promise<void> {
    await this.queries.query(
      `delete from ${this.schema}.nodes where node_id = $1 returning ${SYNCHRONOUS_COMMIT}`,
      [nodeId],
    );
  }

  async partitions(): Promise<Map<number, PartitionRow>> {
    const rows = await this.queries.query<[number, string | null, number, number, number]>(
      `select partition, owner, term, mark, batch from ${this.schema}.partitions
       where (select current_setting('transaction_read_only')) = 'off'`,
    );
    // A read-only server returns no rows, on purpose: a former primary's stale rows would look like lost commits.
    if (rows.length === 0) {
      this.database.reconnect();
      throw new RingfoldError(
        'UNAVAILABLE',
        `PostgreSQL at ${this.database.location}: the server has become read-only`,
      );
    }
    return new Map(
      rows.map(([partition, owner, term, mark, batchCount]) => [
        partition,
        { partition, owner: owner ?? undefined, term, mark, batchCount },
      ]),
    );
  }

  /**
   * Gives each partition a new mark, which fences out all earlier owners, and uses one index for it. A partition whose
   * row is locked by a write is left out, so that this never delays the renewal of the lease.
   */
  async take(nodeId: string, takeovers: readonly Takeover[]): Promise<TakenPartition[]> {
    const { schema } = this;
    const column = <Name extends keyof Takeover>(name: Name) => takeovers.map((takeover) => takeover[name]);
    const rows = await this.queries.query<[number, number, number, number, number, number]>(
      `with taken as (
         update ${schema}.partitions stored set owner = $1, term = term + 1, mark = given.mark, head = head + 1
         from unnest($2::integer[], $3::bigint[], $4::bigint[], $5::bytea[]) given (partition, seen, mark, mark_row)
         where stored.partition = given.partition and stored.mark = given.seen
           and stored.partition in (
             select partition from ${schema}.partitions where partition = any ($2) ${this.skipLocked})
         returning stored.*, mark_row),
       marked as (
         insert into ${schema}.rows (partition, key, value)
         select partition, substring(int4send(${ROW_KINDS.mark}) from 4) || int8send(head), mark_row from taken)
       select partition, term, mark, batch, head, append_ids_until_ms, ${REPLICATED_COMMIT} from taken`,
      [nodeId, column('partition'), column('seenMark'), column('mark'), column('markRow')],
    );
    return rows.map(([partition, term, mark, batchCount, head, appendIdsUntilMs]) => ({
      partition,
      term,
      mark,
      batchCount,
      head,
      appendIdsUntilMs,
    }));
  }

  /**
   * Frees partitions that the node has stopped serving, and returns them. It skips locked rows. It compares marks,
   * because the statement may arrive after the node has taken the partitions again.
   */
  async release(partitions: readonly PartitionRow[]): Promise<number[]> {
    const { schema } = this;
    const rows = await this.queries.query<[number]>(
      `with released as (
         update ${schema}.partitions set owner = null
         where partition in (
           select partition from ${schema}.partitions
           where (partition, mark) in (select * from unnest($1::integer[], $2::bigint[]))
           ${this.skipLocked})
         returning partition)
       select partition, ${SYNCHRONOUS_COMMIT} from released`,
      [partitions.map(({ partition }) => partition), partitions.map(({ mark }) => mark)],
    );
    return rows.map(([partition]) => partition);
  }
}
