import type { ErasureAnswer, ErasureQuestion } from '../../codec/wire/erasure.js';
import type { ErasureMark } from '../../core/erasure.js';
import { RingfoldError } from '../../core/errors.js';
import type { KeyRange } from '../../core/key-range.js';
import type { LocalPartitions } from '../../partition/local-partitions.js';
import type { Partition } from '../../partition/partition.js';
import type { PartitionScope } from '../../partition/partition-scope.js';
import type { Engine } from '../../ports/engine.js';
import type { LocalMoments } from '../backup/local-moments.js';

/** Paths that an obstacle names. It counts the others. */
const NAMED_PATHS_MAX = 4;

/** One node's answers to the question whether its files still hold removed data of some customers. */
export class LocalErasure {
  private readonly engine: Pick<Engine, 'admin' | 'ownership' | 'nodeId'>;
  private readonly partitions: LocalPartitions;
  private readonly moments: LocalMoments;

  constructor(
    engine: Pick<Engine, 'admin' | 'ownership' | 'nodeId'>,
    partitions: LocalPartitions,
    moments: LocalMoments,
  ) {
    this.engine = engine;
    this.partitions = partitions;
    this.moments = moments;
  }

  /** Returns how far the customers' partitions are committed. It covers only partitions that this node leads. */
  async marks({ customerHashes }: ErasureQuestion): Promise<ErasureAnswer> {
    const owned = this.partitions.owned().filter(({ range }) => hasAny(range, customerHashes));
    const marks = await Promise.allSettled(
      owned.map(async (partition) => {
        const scope = partition.scope();
        return { ...scope.range, index: await scope.readIndex() };
      }),
    );
    return { copies: marks.flatMap((mark) => (mark.status === 'fulfilled' ? mark.value : [])), obstacle: '' };
  }

  /** Checks this node's copies, and hurries any erasure that is still pending. */
  async check({ customerHashes, marks, isOfAll }: ErasureQuestion): Promise<ErasureAnswer> {
    const recoveryCopies = (await this.engine.admin.recoveryCopies?.()) ?? [];
    const { map } = this.partitions;
    if (map.isEmpty) return { copies: [], obstacle: 'it is still joining the cluster' };
    const hashes = new Set(customerHashes);
    const keptWrites = await this.#keptWrites((hash) => isOfAll || hashes.has(hash));
    const copies: ErasureMark[] = [];
    const obstacles: string[] = [];
    // Any partition that shares an ancestor with the customer's may have had the customer before a split.
    const families = new Set(customerHashes.map((hash) => map.foundedNumberOf(hash)));
    const related = () =>
      this.partitions.all().filter(({ range }) => families.has(map.foundedNumberOf(range.start)));
    const checked = new Map<Partition, PartitionScope>();
    for (const partition of related()) {
      const scope = partition.scope();
      checked.set(partition, scope);
      if (!hasAny(scope.range, customerHashes)) continue;
      const obstacle = await obstacleIn(partition, scope, hashes, marks, isOfAll);
      if (obstacle === undefined) copies.push({ ...scope.range, index: scope.appliedIndex });
      else obstacles.push(`partition ${partition.number} ${obstacle}`);
    }
    // Nothing waits from here on, so no rows can move between the copies that were checked and others.
    for (const partition of related()) {
      const { number, erasure } = partition;
      if (checked.get(partition)?.signal.aborted !== false)
        obstacles.push(`partition ${number} was being replaced, or is damaged`);
      else if (partition.hasSplitLeftovers) {
        erasure.hurry();
        obstacles.push(`partition ${number} is clearing what a split has left`);
      }
    }
    if (this.engine.admin.hasUnservedRows) {
      this.engine.admin.hurryClearing?.();
      obstacles.push('it is copying replicas, or clearing old ones');
    }
    // This obstacle comes first, because waiting does not end it.
    if (recoveryCopies.length > 0) return { copies, obstacle: recoveryObstacle(recoveryCopies) };
    return {
      copies,
      obstacle: keptWrites ?? (obstacles.length === 0 ? '' : obstacles[0] + this.backupNote()),
    };
  }

  /** A consumer stores a write with the customer who has caused it, so any partition may have one. */
  async #keptWrites(isTarget: (customerHash: number) => boolean): Promise<string | undefined> {
    const { partitions, engine } = this;
    if (partitions.all().every(({ consumers }) => consumers.settings.length === 0)) return undefined;
    const owned = new Map(partitions.owned().map((partition) => [partition.number, partition]));
    for (const number of partitions.map.inOrder) {
      const partition = owned.get(number);
      if (partition === undefined && (engine.ownership.ownerOf(number) ?? engine.nodeId) === engine.nodeId)
        return `partition ${number} has no leader that could look for parked writes`;
      const kept = await partition?.consumers.keptWrites(isTarget);
      if (kept !== undefined) return kept;
    }
    return undefined;
  }

  /** The scans of a backup keep the replaced files of all partitions on the disk. On PostgreSQL, they delay nothing. */
  private backupNote(): string {
    const beganAtMs = this.moments.oldestBeganAtMs;
    if (beganAtMs === undefined || this.engine.admin.database !== undefined) return '';
    return `; erasure waits for the backup that began at ${new Date(beganAtMs).toISOString()}`;
  }
}

function recoveryObstacle(paths: readonly string[]): string {
  const more = paths.length > NAMED_PATHS_MAX ? ` and ${paths.length - NAMED_PATHS_MAX} more` : '';
  return `erasure does not reach what a recovery has left; delete ${paths.slice(0, NAMED_PATHS_MAX).join(', ')}${more}`;
}

async function obstacleIn(
  { erasure }: Partition,
  scope: PartitionScope,
  hashes: ReadonlySet<number>,
  marks: readonly ErasureMark[],
  isOfAll: boolean,
): Promise<string | undefined> {
  const own = [...hashes].filter((hash) => scope.keys.has(hash));
  try {
    scope.check();
    if (marks.some((mark) => mark.index > scope.appliedIndex && hasAny(mark, own)))
      return 'has not caught up with its leader';
    if (!(await erasure.eraser.isPendingFor(scope, (hash) => isOfAll || hashes.has(hash)))) return undefined;
    erasure.hurry();
    return 'is still clearing its files';
  } catch (thrown) {
    return `cannot be checked: ${RingfoldError.from(thrown).message}`;
  }
}

export function hasAny({ start, end }: KeyRange, hashes: readonly number[]): boolean {
  return hashes.some((hash) => hash >= start && hash < end);
}
