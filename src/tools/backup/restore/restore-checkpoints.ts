import { decodeCheckpointsChunk, encodeCheckpointsChunk } from '../../../codec/checkpoints-chunk.js';
import { customerHash } from '../../../core/hash.js';
import { findKeyRange, type KeyRange } from '../../../core/key-range.js';
import {
  type BackedUpCheckpoint,
  CHECKPOINTS_CHUNK_BYTES,
  type CustomerKeys,
  type DerivedRowsChunk,
  derivedRowBytes,
  hasSharedTotals,
  type KeyedTotal,
} from '../../../core/stream/checkpoints-chunk.js';
import { batchesOf } from '../../../lib/async/batches.js';
import {
  CheckpointsPlan,
  type ListedPart,
  type ViewFate,
} from '../../../partition/backup/checkpoints-restore-plan.js';
import {
  checkpointsWithout,
  customerOfTotal,
  type IsRemoved,
} from '../../../partition/backup/scrub-checkpoints.js';
import { type Backup, type BackupPart, lastBackupUntil } from '../format/manifest.js';
import { readCheckpoints } from '../format/read-part.js';
import type { CheckedModel } from './check-model.js';

export interface CheckpointsRestoreOptions extends Partial<CheckedModel> {
  /** The oldest first. */
  chain: readonly Backup[];
  untilMs?: number | undefined;
  /** The views of the target's model, as its node has encoded them. Without them, every view stays as it is. */
  views?: Uint8Array | undefined;
  isRemoved?: IsRemoved | undefined;
}

export interface CheckpointsTarget {
  /** The target's partitions, in the order of their hashes. */
  ranges: readonly KeyRange[];
  /** Set if the restore has added events that views and consumers must get. Their origin index is above this one. */
  addedAfterIndex?: number | undefined;
  /** Sends one restore request to the partition that has the hash. The request is safe to repeat. */
  send: (hash: number, content: Uint8Array) => Promise<void>;
}

interface Section extends ListedPart {
  readonly read: () => AsyncIterable<Uint8Array>;
}

/** The most partitions that are read from the backup, or written to, at the same time. */
const CALLS_MAX = 8;
/** Buffered rows are sent when they reach this size, summed over all partitions. */
const WAITING_BYTES_MAX = 8 * 1024 * 1024;

/** Brings back the views and consumers of a backup. */
export class CheckpointsRestore {
  private readonly plan: CheckpointsPlan;
  private readonly sections: readonly Section[];
  private readonly earlier: readonly Section[] | undefined;

  private constructor(
    sections: Section[],
    earlier: Section[] | undefined,
    { views, restored, changedViewIds }: CheckpointsRestoreOptions,
  ) {
    this.plan = new CheckpointsPlan({
      parts: sections,
      earlierParts: earlier,
      views: views === undefined ? [] : listedIn(views),
      definitions: restored?.definitions,
      changedViewIds,
    });
    this.sections = sections;
    this.earlier = earlier;
  }

  /** Reads what the backup lists, and writes nothing. @throws STORAGE_DAMAGED */
  static async prepare(options: CheckpointsRestoreOptions): Promise<CheckpointsRestore> {
    const { chain, untilMs, isRemoved } = options;
    const newest = chain.at(-1)!;
    const before = lastBackupUntil(chain, untilMs);
    const sections = await sectionsOf(newest, isRemoved);
    if (before === newest) return new CheckpointsRestore(sections, undefined, options);
    return new CheckpointsRestore(
      sections,
      before === undefined ? [] : await sectionsOf(before, isRemoved),
      options,
    );
  }

  /** Notes on the views and consumers that are not restored as they were. Print them before anything is written. */
  get lines(): string[] {
    const { plan } = this;
    const lines = [...plan.viewFates].flatMap(([id, fate]) => this.lineOf(id, fate) ?? []);
    for (const name of plan.partialConsumers)
      lines.push(
        `The consumer '${name}' was being started or forgotten during the backup, and is restored. If you had ` +
          `forgotten it, run \`ringfold consumers forget ${name}\` again.`,
      );
    return lines;
  }

  /** The consumers whose positions and states are later than `untilMs`. */
  get consumersAhead(): string[] {
    return this.earlier === undefined ? [] : this.plan.consumers;
  }

  /** The projections with shared totals, with their positions among the customers of a hash. */
  projectionsAt(hash: number): BackedUpCheckpoint[] {
    return this.plan.projectionsAt(hash);
  }

  /**
   * Sends the views and consumers to the target, which must already have all rows of customers. It is safe to repeat
   * after an interruption.
   */
  async run(target: CheckpointsTarget): Promise<void> {
    await inGroups(target.ranges, async (range) => {
      const keepers = this.plan.checkpointsOf(range).map((one) => stoppedAt(one, target.addedAfterIndex));
      await target.send(range.start, encodeCheckpointsChunk({ kind: 'list', keepers }));
    });
    const sender = new DerivedRowSender(target);
    for (const section of [...(this.earlier ?? []), ...this.sections]) {
      const wanted = section.keepers.filter((checkpoint) => this.plan.takesRows(checkpoint, section));
      if (wanted.length === 0) continue;
      const asOfIndex = this.earlier?.includes(section) ? section.originIndex : undefined;
      for await (const record of section.read()) {
        const chunk = decodeCheckpointsChunk(record);
        if (chunk.kind === 'list') continue;
        const checkpoint = wanted.find(({ id }) => id === chunk.keeperId);
        if (checkpoint !== undefined) await sender.add(checkpoint, { ...chunk, asOfIndex }, section);
      }
      await sender.flush();
    }
  }

  private lineOf(id: string, fate: ViewFate): string | undefined {
    const [kind, name, version] = id.split('/');
    const view = `${kind} '${name}'`;
    const rebuilt =
      'is rebuilt from the restored events, without those that retention or a removal has taken';
    switch (fate) {
      case 'restored':
        return undefined;
      case 'redefined':
        return `The ${view} has other functions in this cluster, but the same version, so it is restored as it was. To rebuild it, raise its version.`;
      case 'rebuilt':
        return `This cluster has another definition of the ${view} than version ${version} in the backup. It ${rebuilt}.`;
      case 'missing':
        return `This cluster's model has no ${view}, so it cannot be read. Its data is restored: to use it, restart the nodes with the right --model.`;
      case 'notTurnedBack':
        return `The ${view} cannot be turned back, and no backup before --until has it. It ${rebuilt}.`;
      case 'partlyDropped':
        return `In the backup, only some partitions have the totals of the ${view}. It ${rebuilt}.`;
      case 'fromEarlier': {
        const time = new Date(this.earlier![0]!.takenAtMs).toISOString();
        return `The ${view} cannot be turned back. It comes from the backup of ${time}, and counts the restored events since then.`;
      }
    }
  }
}

async function sectionsOf(backup: Backup, isRemoved: IsRemoved | undefined): Promise<Section[]> {
  const sections: Section[] = [];
  await inGroups([...backup.manifest.parts.entries()], async ([at, part]) => {
    sections[at] = await sectionOf(backup, part, isRemoved);
  });
  return sections;
}

async function sectionOf(
  backup: Backup,
  part: BackupPart,
  isRemoved: IsRemoved | undefined,
): Promise<Section> {
  const { start, end, takenAt, index, indexBase = 0 } = part;
  const read = () =>
    isRemoved === undefined
      ? readCheckpoints(backup, part)
      : checkpointsWithout(readCheckpoints(backup, part), isRemoved);
  let keepers: readonly BackedUpCheckpoint[] = [];
  for await (const record of read()) {
    keepers = listedIn(record);
    break;
  }
  return { start, end, takenAtMs: Date.parse(takenAt), originIndex: index + indexBase, keepers, read };
}

/** A reader that was up to date would otherwise skip all restored rows. */
function stoppedAt(checkpoint: BackedUpCheckpoint, index: number | undefined): BackedUpCheckpoint {
  const { cursor } = checkpoint;
  if (index === undefined || cursor.inherited === undefined) return checkpoint;
  const inherited = cursor.inherited.map((one) => ({ ...one, fromIndex: Math.min(one.fromIndex, index) }));
  return { ...checkpoint, cursor: { ...cursor, inherited } };
}

function listedIn(record: Uint8Array): readonly BackedUpCheckpoint[] {
  const chunk = decodeCheckpointsChunk(record);
  return chunk.kind === 'list' ? chunk.keepers : [];
}

interface WaitingRows {
  customers: CustomerKeys[];
  totals: KeyedTotal[];
  sizeBytes: number;
}

/** Gathers the rows of one view or consumer at a time into steps for the partitions that they belong to. */
class DerivedRowSender {
  private readonly target: CheckpointsTarget;
  /** The rows that are not sent yet, by their partition's position in `target.ranges`. */
  private waiting = new Map<number, WaitingRows>();
  private waitingBytes = 0;
  private current: Pick<DerivedRowsChunk, 'keeperId' | 'asOfIndex'> | undefined;
  /** Shared totals that were sent, by partition and projection. */
  private readonly totalsSent = new Map<string, number>();

  constructor(target: CheckpointsTarget) {
    this.target = target;
  }

  async add(checkpoint: BackedUpCheckpoint, chunk: DerivedRowsChunk, source: KeyRange): Promise<void> {
    if (this.current?.keeperId !== checkpoint.id) await this.flush();
    if (hasSharedTotals(checkpoint)) return await this.sendShared(chunk, source);
    this.current = { keeperId: checkpoint.id, asOfIndex: chunk.asOfIndex };
    for (const row of chunk.customers) this.placeOf(row.customerId, row).customers.push(row);
    for (const row of chunk.totals) this.placeOf(customerOfTotal(row), row).totals.push(row);
    const hasFull = [...this.waiting.values()].some(({ sizeBytes }) => sizeBytes >= CHECKPOINTS_CHUNK_BYTES);
    if (hasFull || this.waitingBytes >= WAITING_BYTES_MAX) await this.flush();
  }

  async flush(): Promise<void> {
    const { waiting, current, target } = this;
    this.waiting = new Map();
    this.waitingBytes = 0;
    await inGroups([...waiting], ([at, { customers, totals }]) =>
      target.send(
        target.ranges[at]!.start,
        encodeCheckpointsChunk({ kind: 'rows', ...current!, customers, totals }),
      ),
    );
  }

  /** Sends a part's shared totals to one partition. Any would do, because readers merge the totals of all of them. */
  private async sendShared(chunk: DerivedRowsChunk, source: KeyRange): Promise<void> {
    const name = `${findKeyRange(this.target.ranges, source.start)}/${chunk.keeperId}`;
    const totalsBefore = this.totalsSent.get(name) ?? 0;
    await this.target.send(source.start, encodeCheckpointsChunk({ ...chunk, totalsBefore }));
    this.totalsSent.set(name, totalsBefore + chunk.totals.length);
  }

  private placeOf(customerId: string, row: CustomerKeys | KeyedTotal): WaitingRows {
    const at = findKeyRange(this.target.ranges, customerHash('', customerId));
    const rows = this.waiting.get(at) ?? { customers: [], totals: [], sizeBytes: 0 };
    const sizeBytes = derivedRowBytes(row);
    this.waiting.set(at, rows);
    rows.sizeBytes += sizeBytes;
    this.waitingBytes += sizeBytes;
    return rows;
  }
}

async function inGroups<Item>(items: readonly Item[], work: (item: Item) => Promise<void>): Promise<void> {
  for (const batch of batchesOf(items, CALLS_MAX)) {
    const ends = await Promise.allSettled(batch.map(work));
    for (const end of ends) if (end.status === 'rejected') throw end.reason;
  }
}
