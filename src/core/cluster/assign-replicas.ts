import { assert } from '../../lib/assert.js';

/** Returns a partition's first `count` node numbers, most preferred first, or all if there are fewer. */
export type Preferences = (partition: number, count: number) => readonly number[];

export interface ReplicaAssignment {
  readonly partitionCount: number;
  readonly preferences: Preferences;
  /** The zone number of each node. Zones are numbered from 0 without gaps. */
  readonly zones: readonly number[];
  /** Replicas per partition. At most the number of nodes. */
  readonly replicaCount: number;
  /** The most replicas that a node gets. It is above the average, so some node always has room. */
  readonly loadMax: number;
}

/**
 * Returns the node numbers of each partition's replicas, most preferred first. Every partition gets one replica before
 * any gets its second, so with zones of different sizes all have two zones before any has three. Among the nodes with
 * room, a partition takes its most preferred one from the zones where it has the fewest replicas.
 *
 * This is consistent hashing with bounded loads (Mirrokni, Thorup, Zadimoghaddam: "Consistent Hashing with Bounded
 * Loads", 2018) plus zones. A node that joins or leaves moves its own share and a few displaced replicas.
 */
export function assignReplicas(assignment: ReplicaAssignment): number[][] {
  const replicas = new Replicas(assignment);
  for (let round = 0; round < assignment.replicaCount; round++) {
    for (let partition = 0; partition < assignment.partitionCount; partition++) replicas.addTo(partition);
  }
  return replicas.inOrderOfPreference();
}

/**
 * How many preferred nodes are fetched for each partition at first. The ring's full order is expensive and seldom
 * needed.
 */
export const PREFERENCES_FIRST = 12;

class Replicas {
  private readonly assignment: ReplicaAssignment;
  private readonly zoneCount: number;
  private readonly loads: number[];
  private readonly orders: (readonly number[])[] = [];
  /** For each partition, the positions in its order of preference that have a replica. */
  private readonly taken: number[][];

  constructor(assignment: ReplicaAssignment) {
    this.assignment = assignment;
    this.zoneCount = 1 + assignment.zones.reduce((max, zone) => Math.max(max, zone), 0);
    this.loads = assignment.zones.map(() => 0);
    this.taken = Array.from({ length: assignment.partitionCount }, () => []);
    for (let partition = 0; partition < assignment.partitionCount; partition++)
      this.orders.push(assignment.preferences(partition, PREFERENCES_FIRST));
  }

  addTo(partition: number): void {
    const place = this.bestPlace(partition) ?? this.makeRoom(partition);
    this.taken[partition]!.push(place);
    this.changeLoad(partition, place, 1);
  }

  inOrderOfPreference(): number[][] {
    return this.taken.map((places, partition) =>
      places.sort((one, other) => one - other).map((place) => this.orders[partition]![place]!),
    );
  }

  /**
   * Returns the rank of the best node for the partition's next replica, or undefined if every node with room has one.
   */
  private bestPlace(partition: number): number | undefined {
    const inZone = this.countByZone(partition);
    // The search can stop at a zone with this few replicas. Loads never shrink, so a zone below an even spread had no
    // room earlier and has none now.
    const fewest = Math.floor(this.taken[partition]!.length / this.zoneCount);
    let best: number | undefined;
    let bestCount = Number.POSITIVE_INFINITY;
    for (let place = 0; place < this.loads.length; place++) {
      const node = this.nodeAt(partition, place);
      if (this.isFull(node) || this.taken[partition]!.includes(place)) continue;
      const count = inZone[this.assignment.zones[node]!]!;
      if (count < bestCount) [best, bestCount] = [place, count];
      if (count <= fewest) break;
    }
    return best;
  }

  /**
   * Frees a place on a full node by moving another partition from it to a node with room. Such a partition exists,
   * because the full node holds more partitions than the node with room.
   */
  private makeRoom(partition: number): number {
    const mine = this.taken[partition]!;
    const roomy = this.nodeAt(partition, mine.find((place) => !this.isFull(this.nodeAt(partition, place)))!);
    let place = 0;
    while (mine.includes(place)) place++;
    const full = this.nodeAt(partition, place);
    const moved = this.taken.findIndex((_, other) => this.holds(other, full) && !this.holds(other, roomy));
    assert(moved !== -1, 'a full node holds a partition that one with room does not hold');
    const [from, to] = [this.placeOf(moved, full), this.placeOf(moved, roomy)];
    this.taken[moved]!.splice(this.taken[moved]!.indexOf(from), 1, to);
    this.changeLoad(moved, from, -1);
    this.changeLoad(moved, to, 1);
    return place;
  }

  private countByZone(partition: number): number[] {
    const counts = new Array<number>(this.zoneCount).fill(0);
    for (const place of this.taken[partition]!) {
      const zone = this.assignment.zones[this.nodeAt(partition, place)]!;
      counts[zone] = counts[zone]! + 1;
    }
    return counts;
  }

  private changeLoad(partition: number, place: number, by: number): void {
    const node = this.nodeAt(partition, place);
    this.loads[node] = this.loads[node]! + by;
  }

  private isFull(node: number): boolean {
    return this.loads[node]! >= this.assignment.loadMax;
  }

  private holds(partition: number, node: number): boolean {
    return this.taken[partition]!.some((place) => this.nodeAt(partition, place) === node);
  }

  private placeOf(partition: number, node: number): number {
    let place = 0;
    while (this.nodeAt(partition, place) !== node) place++;
    return place;
  }

  private nodeAt(partition: number, place: number): number {
    const node = this.orders[partition]![place];
    if (node !== undefined) return node;
    this.orders[partition] = this.assignment.preferences(partition, this.loads.length);
    return this.orders[partition]![place]!;
  }
}
