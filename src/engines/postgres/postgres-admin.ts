import type { Placement } from '../../core/cluster/placement.js';
import type {
  DatabaseStatus,
  MemberView,
  PartitionView,
  ReplicaStatus,
  UpgradeRequest,
  UpgradeView,
} from '../../core/cluster-admin.js';
import { RingfoldError } from '../../core/errors.js';
import { FEATURE_LEVEL } from '../../core/feature-levels.js';
import type { EngineAdmin } from '../../ports/engine.js';
import type { SqlDatabase } from '../../ports/sql-database.js';
import type { ClusterClock } from '../health/cluster-clock.js';
import { DATABASE_VOTER_ID, type DatabaseHealth, readHealth } from './database-health.js';
import type { Members } from './members.js';
import type { OwnedPartition } from './owned-partitions.js';
import type { PostgresCatalog } from './postgres-catalog.js';
import type { PostgresOwnership } from './postgres-ownership.js';
import { VacuumBlockers } from './vacuum-blockers.js';

export interface PostgresAdminOptions {
  database: SqlDatabase;
  schemaName: string;
  clock: Pick<ClusterClock, 'read'>;
  members: Members;
  catalog: PostgresCatalog;
  ownership: PostgresOwnership;
  owned(): readonly OwnedPartition[];
  placement(): Placement;
  failure(): RingfoldError | undefined;
  unsteadyNodeIds(): string[];
}

/** A partition has one copy, on its owner. */
const REPLICA_ID = 1;

/** The operator's calls. Moves and splits are refused, with advice on what to do instead. */
export class PostgresAdmin implements EngineAdmin {
  readonly movesInProgress = 0;
  readonly hasUnservedRows = false;
  private readonly options: PostgresAdminOptions;
  private readonly snapshotHolders = new VacuumBlockers();
  private isReadingHealth = false;
  private health: DatabaseHealth = { warnings: [], sizeBytes: 0 };

  constructor(options: PostgresAdminOptions) {
    this.options = options;
  }

  get unsteadyNodeIds(): string[] {
    return this.options.unsteadyNodeIds();
  }

  get database(): DatabaseStatus {
    const { database, schemaName, failure } = this.options;
    const location = `${database.location}, schema ${schemaName}`;
    return {
      location,
      problem: failure()?.message ?? '',
      warnings: [...this.health.warnings, ...this.snapshotHolders.warnings],
    };
  }

  /**
   * Reads the database's settings, size, clock and old snapshots. A failure keeps the previous values, and is ignored, because
   * the node's polls report an unreachable database.
   */
  async readHealth(): Promise<void> {
    const { database, schemaName, clock } = this.options;
    if (this.isReadingHealth) return;
    this.isReadingHealth = true;
    await this.snapshotHolders.read(database.reads).catch(() => undefined);
    this.health = await clock
      .read(DATABASE_VOTER_ID, () => readHealth(database.reads, schemaName))
      .catch(() => this.health);
    this.isReadingHealth = false;
  }

  members(): MemberView[] {
    const { members, ownership } = this.options;
    const owners = ownership.map.inOrder.map((partition) => ownership.ownerOf(partition));
    return members.all.map(({ nodeId, addresses, zone, status, featureLevelMax }) => {
      const leaders = owners.filter((owner) => owner === nodeId).length;
      const health = members.healthOf(nodeId);
      const view = { nodeId, addresses, zone, status, health, leaders, replicas: leaders, featureLevelMax };
      return members.runsWithoutLease(nodeId) ? { ...view, status: 'draining', health: 'alive' } : view;
    });
  }

  partitions(): PartitionView[] {
    const { ownership, placement } = this.options;
    return ownership.map.ranges.map(({ start, end }, partition) => {
      const owner = ownership.ownerOf(partition);
      return {
        partition,
        start,
        end,
        leaderNodeId: owner,
        term: ownership.termOf(partition),
        configurationIndex: 0,
        replicas: owner === undefined ? [] : [{ nodeId: owner, replicaId: REPLICA_ID, role: 'voter' }],
        placement: placement()[partition] ?? [],
      };
    });
  }

  localCopies(): ReplicaStatus[] {
    // Estimate each partition's size as an equal share, because hashes spread the customers evenly.
    const sizeBytes = Math.round(this.health.sizeBytes / this.options.ownership.map.ranges.length);
    return this.options.owned().flatMap(({ tenure, partition }): ReplicaStatus | [] => {
      if (partition === undefined) return [];
      const { number, term, appliedIndex } = tenure;
      const { quarantine, operations, restoration } = partition;
      return {
        partition: number,
        replicaId: REPLICA_ID,
        role: quarantine === undefined ? 'leader' : 'quarantined',
        term,
        commitIndex: appliedIndex,
        appliedIndex,
        lagEntries: 0,
        sizeBytes,
        operations,
        problem: quarantine?.message ?? '',
        ...(restoration.isClosed && { isBeingRestored: true }),
      };
    });
  }

  async upgrade({ checkOnly }: UpgradeRequest): Promise<UpgradeView> {
    const { catalog } = this.options;
    const inTheWay = this.members().filter(
      ({ status, featureLevelMax }) => status !== 'removed' && featureLevelMax < FEATURE_LEVEL,
    );
    if (!checkOnly && inTheWay.length === 0 && catalog.featureLevel < FEATURE_LEVEL)
      await catalog.propose({ kind: 'raise_feature_level', featureLevel: FEATURE_LEVEL });
    return { featureLevel: catalog.featureLevel, featureLevelMax: FEATURE_LEVEL, inTheWay };
  }

  async splitPartition(): Promise<never> {
    throw refused(
      'partitions are not split, because their size slows nothing down. For more of them, restore a backup ' +
        'into a new --postgres-schema with --partitions',
    );
  }

  async movePartition(): Promise<never> {
    throw refused(SPREAD);
  }

  async transferLeader(): Promise<never> {
    throw refused(SPREAD);
  }

  async setReplicationFactor(): Promise<never> {
    throw refused('the nodes hold no replicas. For more copies of the data, add a standby to the database');
  }

  async drain(): Promise<never> {
    throw refused('a node holds no data to drain. Stop it: it hands its partitions over first');
  }

  async undrain(): Promise<never> {
    throw refused('no node is ever drained. To add one, start it with the same --postgres');
  }
}

const SPREAD = 'the nodes spread the partitions by themselves. To take load off a node, start another one';

function refused(why: string): RingfoldError {
  return new RingfoldError('INVALID_ARGUMENT', `on PostgreSQL, ${why}`);
}
