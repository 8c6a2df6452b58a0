import { decodeSeenDisks, encodeSeenDisks } from '../../../codec/disk-rows.js';
import { type DiskPosition, isLater } from '../../../core/raft/disk-history.js';
import { SEEN_DISKS_KEY } from '../../../partition/rows/keys.js';
import type { BackgroundWrites } from '../../../ports/background-writes.js';
import type { Clock } from '../../../ports/clock.js';
import type { Storage } from '../../../ports/storage.js';
import type { KnownCluster } from '../cluster/known-cluster.js';
import type { CommitTotals } from '../commit/group-commit.js';
import { intactRow, KeptRow } from './kept-row.js';

export interface DiskWitnessOptions {
  clock: Clock;
  cluster: Pick<KnownCluster, 'record' | 'otherNodeIds'>;
  storage: Storage;
  writes: BackgroundWrites;
  commits: Pick<CommitTotals, 'count'>;
}

/** Interval at which a node stores the disk positions of other nodes. A crash forgets those that it has seen since. */
const STORE_INTERVAL_MS = 1000;

/** Remembers the latest position that each other node has announced of its disk. */
export class DiskWitness {
  readonly #options: DiskWitnessOptions;
  readonly #row: KeptRow;
  #positions = new Map<string, DiskPosition>();
  #unstored: 'nothing' | 'batches' | 'start' = 'nothing';
  #storedAtMs = Number.NEGATIVE_INFINITY;
  /** The number of this node's commits after the last one that had the row. */
  #storedAtCommit = 0;

  constructor(options: DiskWitnessOptions) {
    this.#options = options;
    this.#row = new KeptRow(options.writes, SEEN_DISKS_KEY, () => this.#encode());
  }

  /** @throws STORAGE_FAILED */
  open(): void {
    const row = intactRow(this.#options.storage, SEEN_DISKS_KEY);
    if (row !== undefined) this.#positions = decodeSeenDisks(row);
  }

  positionOf(nodeId: string): DiskPosition | undefined {
    return this.#positions.get(nodeId);
  }

  record(nodeId: string, position: DiskPosition): void {
    const known = this.#positions.get(nodeId);
    if (!isLater(position, known)) return;
    this.#positions.set(nodeId, position);
    if (position.start !== known?.start || position.epoch !== known.epoch) this.#unstored = 'start';
    else if (this.#unstored === 'nothing') this.#unstored = 'batches';
  }

  tick(): void {
    const { clock, commits } = this.#options;
    this.#row.retry();
    // Each write is news to the other witnesses. If that alone made them write, an idle cluster would never rest.
    const isDue =
      commits.count > this.#storedAtCommit && clock.monotonicMs() - this.#storedAtMs >= STORE_INTERVAL_MS;
    if (this.#row.isStored && (isDue || this.#unstored === 'start')) this.store();
  }

  /** Puts what is not stored yet into the next batch. */
  store(): void {
    const { clock, commits } = this.#options;
    if (this.#unstored === 'nothing') return;
    this.#unstored = 'nothing';
    this.#storedAtMs = clock.monotonicMs();
    void this.#row.store().then(() => {
      this.#storedAtCommit = commits.count;
    });
  }

  /** Leaves out removed nodes, so that the row does not grow with the age of the cluster. */
  #encode(): Uint8Array {
    const { cluster } = this.#options;
    const memberIds = cluster.otherNodeIds();
    const isKept = (nodeId: string) => cluster.record === undefined || memberIds.includes(nodeId);
    return encodeSeenDisks([...this.#positions].filter(([nodeId]) => isKept(nodeId)));
  }
}
