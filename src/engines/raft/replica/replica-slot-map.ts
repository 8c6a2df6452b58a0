import { decodeReplicaPlace, encodeReplicaPlace, type ReplicaPlace } from '../../../codec/replica-rows.js';
import { groupOfReplicaKey, REPLICA_KEYS, replicaKey } from '../../../partition/rows/keys.js';
import type { BackgroundWrites } from '../../../ports/background-writes.js';
import type { RowBatch, Storage } from '../../../ports/storage.js';
import { refusalToStart } from './fatal-damage.js';

const NOWHERE: ReplicaPlace = { slot: 0, replicaId: 0, removedReplicaId: 0 };
const PAGE_ROWS = 256;

/** The slot of each group's replica on this node. Slot 0 means that there is none. */
export class ReplicaSlotMap {
  private readonly storage: Storage;
  private readonly writes: BackgroundWrites;
  private readonly places = new Map<number, ReplicaPlace>();

  constructor(storage: Storage, writes: BackgroundWrites) {
    this.storage = storage;
    this.writes = writes;
  }

  of(group: number): ReplicaPlace {
    return this.places.get(group) ?? NOWHERE;
  }

  /** Caches a place that was written in the batch that created the replica. */
  remember(group: number, place: ReplicaPlace): void {
    this.places.set(group, place);
  }

  /** Reads the place from disk. @throws STORAGE_DAMAGED, STORAGE_FAILED */
  stored(group: number): ReplicaPlace {
    const row = this.storage.getSync(replicaKey(group));
    return row === undefined ? NOWHERE : decodeReplicaPlace(row);
  }

  /** Whether the disk proves that this node never had a replica of the group. An unreadable row proves nothing. */
  wasNeverHere(group: number): boolean {
    try {
      return this.storage.getSync(replicaKey(group)) === undefined;
    } catch {
      return false;
    }
  }

  /** Groups that have a replica here, opened or not. */
  groups(): number[] {
    return [...this.places].filter(([, { slot }]) => slot !== 0).map(([group]) => group);
  }

  /**
   * Reads all places from disk. A place that is put meanwhile takes precedence. @throws STORAGE_DAMAGED, STORAGE_FAILED
   */
  async load(): Promise<void> {
    const before = new Map(this.places);
    for (const [group, place] of await this.read()) {
      if (this.places.get(group) === before.get(group)) this.places.set(group, place);
    }
  }

  /**
   * Writes the place in one batch with the rows of `makeSo`. The cache changes only once that is durable: after a
   * failed batch, a message for the missing replica must create it again.
   */
  async put(group: number, place: ReplicaPlace, makeSo: (batch: RowBatch) => void): Promise<void> {
    await this.writes.write((batch) => {
      makeSo(batch);
      batch.put(replicaKey(group), encodeReplicaPlace(place));
    });
    this.places.set(group, place);
  }

  private async read(): Promise<[number, ReplicaPlace][]> {
    const scan = this.storage.scan(REPLICA_KEYS);
    const places: [number, ReplicaPlace][] = [];
    try {
      for (;;) {
        const rows = await scan.next(PAGE_ROWS);
        if (rows.length === 0) return places;
        for (const { key, value } of rows) places.push([groupOfReplicaKey(key), decodeReplicaPlace(value)]);
      }
    } catch (error) {
      throw refusalToStart('the row that says where a replica is, is damaged', error);
    } finally {
      await scan.close();
    }
  }
}
