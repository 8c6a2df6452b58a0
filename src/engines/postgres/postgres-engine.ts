/**
 * The PostgreSQL engine (docs/internals/decisions/0042-postgresql-keeps-rows.md). The database stores and replicates
 * the rows. A partition has one owner, which caches them and decides its entries (`partition-tenure.ts`). Nodes find each other
 * and share the partitions by polling tables (`coordinator.ts`). A node that has lost its peers gives up its share
 * (`contact-judge.ts`).
 *
 * - Every write is fenced: it applies only if the partition's row still has the owner's mark and count of batches.
 * - An owner answers linearizable reads from its cache only while its lease holds.
 * - If the outcome of a write is unknown, the owner drops the partition and its cached rows. The next takeover reads
 *   what the database has.
 */

import { applyClusterCommand } from '../../core/cluster/apply-command.js';
import type { ClusterRecord } from '../../core/cluster/cluster-record.js';
import type { MemberProfile } from '../../core/cluster/commands.js';
import { refusalOf } from '../../core/cluster/model-refusal.js';
import { type ModelDeclaration, NO_MODEL } from '../../core/cluster/recorded-model.js';
import type { MakeRing } from '../../core/cluster/ring.js';
import { RingfoldError } from '../../core/errors.js';
import { FEATURE_LEVEL, PREVIOUS_LEVEL } from '../../core/feature-levels.js';
import { PartitionMap } from '../../core/partition-map.js';
import { markOf } from '../../core/stream/term-marks.js';
import { assert } from '../../lib/assert.js';
import { uuidText } from '../../lib/uuid/uuid.js';
import type { LocalPartitions } from '../../partition/local-partitions.js';
import { type Clock, sleep, within } from '../../ports/clock.js';
import type { Engine, ServiceAddresses } from '../../ports/engine.js';
import type { Logger } from '../../ports/logger.js';
import type { Metrics } from '../../ports/metrics.js';
import { NodeHealth } from '../../ports/node-health.js';
import type { PeerTransport } from '../../ports/peer-transport.js';
import type { Random } from '../../ports/random.js';
import { DatabaseError, type SqlDatabase } from '../../ports/sql-database.js';
import { Ticker } from '../../ports/ticker.js';
import { commitMeter, reportPartitions } from '../engine-metrics.js';
import { ClusterClock } from '../health/cluster-clock.js';
import { BatchWriter } from './batch-writer.js';
import { ClusterTables, type StoredRecord } from './cluster-tables.js';
import { ContactJudge } from './contact-judge.js';
import { Coordinator, checkRecord } from './coordinator.js';
import { DATABASE_VOTER_ID } from './database-health.js';
import { Members } from './members.js';
import { type OwnedPartition, OwnedPartitions } from './owned-partitions.js';
import { PeerContacts } from './peer-contacts.js';
import { PostgresAdmin } from './postgres-admin.js';
import { PostgresCatalog } from './postgres-catalog.js';
import { PostgresOwnership } from './postgres-ownership.js';
import { PostgresStorage } from './postgres-storage.js';
import { prepareSchema, quoted, type SchemaLayout } from './schema.js';
import { raiseStore } from './store-raise.js';

export interface PostgresParts {
  /** The engine owns this database, and closes it. */
  database: SqlDatabase;
  clock: Clock;
  random: Random;
  logger: Logger;
  /** Creates the transport between nodes. `key` is the cluster's key, which all nodes read from the database. */
  peers(
    self: { nodeId: string; clusterId: () => string; featureLevel: () => number },
    key: Uint8Array,
  ): PeerTransport;
  /** Turns an address that is listened on into the one that others use. */
  advertised(bound: string): string;
  makeRing: MakeRing;
  /** Called after a fatal error. The node is giving up its partitions, and must be stopped. */
  onFatal(error: RingfoldError): void;
}

/** The engine's settings, which src/config/options.ts explains. */
export interface PostgresSettings {
  postgresSchema: string;
  partitions: number;
  zone: string;
  storeCacheBytes: number;
  batchBytesMax: number;
  mailboxRequestsMax: number;
  confirmEveryRead?: boolean;
}

interface Founded {
  layout: SchemaLayout;
  tables: ClusterTables;
  stored: StoredRecord;
  peerKey: Uint8Array;
}

const HEALTH_INTERVAL_MS = 10_000;
const HAND_OVER_POLL_MS = 10;
/** A node that stops waits this long for each of its last queries. Without them, its lease just runs out. */
const LAST_QUERY_MS_MAX = 2000;

/** The engine that keeps all rows in PostgreSQL. Each partition has one owner, which holds a lease and fences its writes. */
export class PostgresEngine implements Engine<LocalPartitions> {
  readonly nodeId: string;
  readonly health: NodeHealth;
  readonly clock: ClusterClock;
  readonly catalog: PostgresCatalog;
  readonly ownership: PostgresOwnership;
  readonly peers: Members;
  readonly storage: PostgresStorage;
  readonly writes: BatchWriter;
  readonly admin: PostgresAdmin;
  private readonly parts: PostgresParts;
  private readonly settings: PostgresSettings;
  private readonly tables: ClusterTables;
  private readonly transport: PeerTransport;
  private readonly healthTicker: Ticker;
  private owned: OwnedPartitions | undefined;
  /** Undefined until the start. */
  private coordinator: Coordinator | undefined;
  private judge: ContactJudge | undefined;
  private leaving: Promise<void> | undefined;
  private closing: Promise<void> | undefined;

  /** Creates the schema and the cluster if they do not exist. @throws INVALID_CONFIGURATION, UNAVAILABLE, STORAGE_FULL */
  static async create(parts: PostgresParts, settings: PostgresSettings): Promise<PostgresEngine> {
    const { database, random } = parts;
    try {
      const layout = await prepareSchema(database, settings.postgresSchema);
      const tables = new ClusterTables(database, layout);
      const proposed = { mark: markOf(random.uuid()), record: newRecord(random, settings) };
      const proposedKey = Buffer.concat([random.uuid(), random.uuid()]);
      let found = await tables.found(proposed, proposedKey);
      while (found.record.featureLevel < PREVIOUS_LEVEL) {
        await raiseStore(tables, found, parts);
        found = await tables.found(proposed, proposedKey);
      }
      const { peerKey, ...stored } = found;
      checkRecord(stored, stored.record.clusterId);
      return new PostgresEngine(parts, settings, { layout, tables, stored, peerKey });
    } catch (thrown) {
      await database.close();
      throw errorAtStart(thrown);
    }
  }

  private constructor(
    parts: PostgresParts,
    settings: PostgresSettings,
    { layout, tables, stored, peerKey }: Founded,
  ) {
    const { database, clock, random } = parts;
    const { clusterId, partitions, foundedPartitionCount } = stored.record;
    const nodeId = uuidText(random.uuid());
    const self = { nodeId, clusterId: () => clusterId, featureLevel: () => this.catalog.featureLevel };
    const transport = parts.peers(self, peerKey);
    const members = new Members(nodeId, transport, clock, () => this.coordinator?.pollSoon());
    const storage = new PostgresStorage(database, layout, clock, settings.storeCacheBytes);
    const failure = () => this.judge?.databaseFailure;
    this.nodeId = nodeId;
    this.health = new NodeHealth(parts.logger);
    this.clock = new ClusterClock({
      clock,
      logger: parts.logger,
      voterIds: () => (members.all.length === 0 ? undefined : [...members.aliveNodeIds(), DATABASE_VOTER_ID]),
      readingLifetimeMs: 3 * HEALTH_INTERVAL_MS,
    });
    this.parts = parts;
    this.settings = settings;
    this.tables = tables;
    this.transport = transport;
    this.peers = members;
    this.storage = storage;
    this.writes = new BatchWriter({
      database,
      layout,
      storage,
      clock,
      batchBytesMax: settings.batchBytesMax,
      onLost: (tenure, reason) => this.started.lose(tenure, reason),
      onFatal: (error) => this.fail(error),
    });
    this.catalog = new PostgresCatalog(stored, {
      tables,
      random,
      refresh: () => this.started.refresh(),
      nudge: () => members.nudge(),
    });
    this.ownership = new PostgresOwnership({
      nodeId,
      members,
      failure,
      health: this.health,
      map: new PartitionMap(partitions, foundedPartitionCount),
      owned: (partition) => this.owned?.byNumber.get(partition),
    });
    this.admin = new PostgresAdmin({
      database,
      schemaName: settings.postgresSchema,
      clock: this.clock,
      members,
      catalog: this.catalog,
      ownership: this.ownership,
      failure: () => failure() ?? this.writes.failure,
      unsteadyNodeIds: () => (this.judge?.isUnsteady ? [nodeId] : []),
      owned: () => this.allOwned,
      placement: () => this.coordinator?.placement ?? [],
    });
    this.healthTicker = new Ticker(clock, HEALTH_INTERVAL_MS, () => {
      // A node that gets no more writes must not report the last one's failure for ever.
      this.writes.failure = undefined;
      void this.admin.readHealth();
    });
  }

  /** Where other nodes send calls. Available after `start`. */
  get peerAddress(): string {
    return this.transport.address;
  }

  get unreadyReasons(): string[] {
    const { coordinator, ownership, nodeId } = this;
    // The node lists its sicknesses itself.
    if (this.health.messageOf('database_unavailable') !== undefined) return [];
    if (coordinator?.failure !== undefined) return [coordinator.failure.message];
    const awaited = coordinator?.placement.filter(
      ([placed], at) => placed === nodeId && !ownership.ownerOf(at),
    );
    return awaited?.length ? [`partitions that this node is still taking over: ${awaited.length}`] : [];
  }

  get isPartlyReady(): boolean {
    return (
      this.judge?.databaseFailure === undefined &&
      this.admin.localCopies().some(({ role }) => role === 'leader')
    );
  }

  meter(metrics: Metrics): void {
    this.writes.meter = commitMeter(metrics);
    metrics.onScrape((report) =>
      reportPartitions(report, {
        leaderlessPartitions: this.ownership.map.inOrder.filter((one) => !this.ownership.ownerOf(one)).length,
        isStoreStopped: this.admin.database.problem !== '',
        mailboxes: this.allOwned.map(({ tenure }) => tenure.waitingCount),
        replicas: this.admin.localCopies(),
      }),
    );
  }

  // ---- life cycle

  /** Prepares to own partitions, but opens none yet: the node takes its partitions from `start` on. */
  async open(partitions: LocalPartitions): Promise<void> {
    const { storage, writes, settings } = this;
    const { database, clock } = this.parts;
    this.owned = new OwnedPartitions({
      database,
      schema: quoted(settings.postgresSchema),
      storage,
      writes,
      partitions,
      host: {
        clock,
        waitingMax: settings.mailboxRequestsMax,
        rows: storage.remote,
        awaitLease: () => this.started.awaitLease(),
        wake: (tenure) => writes.wake(tenure),
        onLost: (tenure, reason) => this.started.lose(tenure, reason),
      },
    });
  }

  /** Joins the cluster, and takes this node's partitions. @throws INVALID_MODEL, and the errors of `create` */
  async start({ client, control }: ServiceAddresses, model: ModelDeclaration): Promise<void> {
    const refusal = refusalOf(this.catalog.recordedModel ?? NO_MODEL, model);
    if (refusal !== undefined) throw refusal;
    const { nodeId, tables, catalog, ownership, owned, peers: members, transport, parts, settings } = this;
    assert(owned !== undefined, 'the engine is opened before it is started');
    const { database } = parts;
    const contacts = new PeerContacts(nodeId, members, transport, this.clock);
    await transport.start({
      ...members.receiver,
      onFrame: (from, frame) => contacts.recordFrame(from, frame),
    });
    const addresses = { client, control, peer: parts.advertised(transport.address) };
    this.coordinator = new Coordinator({
      ...parts,
      tables,
      members,
      catalog,
      ownership,
      owned,
      profile: { nodeId, addresses, zone: settings.zone, featureLevelMax: FEATURE_LEVEL },
      confirmEveryRead: settings.confirmEveryRead === true,
      onFatal: (error) => this.fail(error),
    });
    const { coordinator, health } = this;
    this.judge = new ContactJudge({
      nodeId,
      location: database.location,
      clock: this.clock,
      admin: this.admin,
      members,
      contacts,
      coordinator,
      loader: this.storage.loader,
      health,
    });
    // Other nodes expect reports as soon as this one has a lease.
    this.judge.start();
    await Promise.all([coordinator.start(), this.admin.readHealth()]).catch((thrown: unknown) => {
      throw errorAtStart(thrown);
    });
    for (const warning of this.admin.database.warnings) parts.logger.warn({}, `PostgreSQL: ${warning}`);
    this.healthTicker.start();
    this.clock.tick(0);
  }

  async handOver(withinMs: number): Promise<void> {
    const { coordinator, ownership, nodeId, peers } = this;
    const { clock } = this.parts;
    if (coordinator === undefined) return;
    const endsAtMs = clock.monotonicMs() + withinMs;
    const poll = () =>
      within(
        clock,
        endsAtMs - clock.monotonicMs(),
        coordinator.refresh().catch(() => undefined),
      );
    // A replacement may have started since the last poll. This node's clients can learn its address only from this node.
    if (peers.otherNodeIds().length === 0) await poll();
    if (peers.otherNodeIds().length === 0) return;
    const isHandedOver = () =>
      ownership.map.inOrder.every((one) => (ownership.ownerOf(one) ?? nodeId) !== nodeId);
    coordinator.isStopping = true;
    while (!isHandedOver() && clock.monotonicMs() < endsAtMs) {
      await poll();
      await sleep(clock, HAND_OVER_POLL_MS);
    }
  }

  close(): Promise<void> {
    this.closing ??= this.leave(new RingfoldError('UNAVAILABLE', 'the node has stopped')).then(async () => {
      await this.transport.close();
      await within(this.parts.clock, LAST_QUERY_MS_MAX, this.parts.database.close());
    });
    return this.closing;
  }

  private get started(): Coordinator {
    if (this.coordinator !== undefined) return this.coordinator;
    throw new RingfoldError('UNAVAILABLE', 'the node is starting; try again');
  }

  private get allOwned(): OwnedPartition[] {
    return [...(this.owned?.byNumber.values() ?? [])].sort(
      (one, other) => one.tenure.number - other.tenure.number,
    );
  }

  /** Gives up the lease after a fatal error, so that other nodes get the partitions even if this process lives on. */
  private fail(error: RingfoldError): void {
    if (this.leaving !== undefined) return;
    void this.leave(new RingfoldError('UNAVAILABLE', `the node has failed: ${error.message}`));
    this.parts.onFatal(error);
  }

  private leave(reason: RingfoldError): Promise<void> {
    this.leaving ??= this.giveUpLease(reason);
    return this.leaving;
  }

  private async giveUpLease(reason: RingfoldError): Promise<void> {
    const { clock } = this.parts;
    this.healthTicker.stop();
    this.judge?.stop();
    const stopped = Promise.all([this.coordinator?.stop(), this.writes.close(reason)]);
    await within(clock, LAST_QUERY_MS_MAX, stopped);
    for (const { tenure } of this.allOwned) this.owned!.drop(tenure, reason);
    this.clock.close();
    if (this.coordinator === undefined) return;
    const left = this.tables.leave(this.nodeId).then(() => this.peers.nudge());
    await within(clock, LAST_QUERY_MS_MAX, left).catch(() => undefined);
  }
}

/** Returns the record of a new cluster. Each partition has one copy, because the database replicates the data. */
function newRecord(random: Random, { partitions: partitionCount }: PostgresSettings): ClusterRecord {
  // The command `found` requires a member. This placeholder is never stored.
  const addresses = { client: 'none:1', control: 'none:1', peer: 'none:1' };
  const member: MemberProfile = { nodeId: 'founder', addresses, zone: '', featureLevelMax: FEATURE_LEVEL };
  const founding = { clusterId: uuidText(random.uuid()), partitionCount, replicationFactor: 1, member };
  const { record, outcome } = applyClusterCommand(
    undefined,
    { kind: 'found', featureLevel: FEATURE_LEVEL, ...founding },
    1,
  );
  if (outcome.kind === 'refused') throw outcome.error;
  return { ...record!, members: [] };
}

/**
 * Reports a wrong database setting as INVALID_CONFIGURATION. Only a starting node does so: a running one keeps
 * retrying.
 */
function errorAtStart(thrown: unknown): unknown {
  if (!(thrown instanceof DatabaseError) || !thrown.failure.isMisconfigured) return thrown;
  return new RingfoldError('INVALID_CONFIGURATION', thrown.message, { details: { option: 'postgres' } });
}
