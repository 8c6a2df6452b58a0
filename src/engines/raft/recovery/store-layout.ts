import { decodeClusterRecord } from '../../../codec/cluster-record.js';
import {
  decodeConfiguration,
  decodeRange,
  decodeReplicaPlace,
  decodeReplicaState,
  decodeSlots,
  decodeSplitCopy,
  type RangeRow,
  type ReplicaPlace,
  type ReplicaState,
  type Slots,
  type SplitCopyRow,
} from '../../../codec/replica-rows.js';
import { decodeApplied, decodeFounding, type Founding } from '../../../codec/rows.js';
import type { ClusterRecord } from '../../../core/cluster/cluster-record.js';
import { equalKeyRanges, isSameRange, type KeyRange } from '../../../core/key-range.js';
import { LIMITS } from '../../../core/limits.js';
import type { Configuration, Position } from '../../../core/raft/types.js';
import {
  FOUNDING_KEY,
  groupOfReplicaKey,
  kindAndSlotOf,
  leadingHash,
  REPLICA_KEYS,
  replicaKey,
  SLOTS_KEY,
  SlotKeys,
} from '../../../partition/rows/keys.js';
import { cellOf, SLOT_KINDS } from '../../../partition/rows/row-kinds.js';
import type { FoundRow } from '../../../ports/recoverable-storage.js';
import type { ByteRange } from '../../../ports/storage.js';
import { CLUSTER_GROUP, groupOf, partitionOf } from '../group-ids.js';
import { dividedHashes, type KnownRange } from './partition-ranges.js';
import { decodeIntact, type Reading, type Recovery } from './store-under-recovery.js';

const LAST_SLOT = 0xfffffffe;
/** The page size when only the first intact row of a range is needed. */
const EDGE_ROWS_PER_PAGE = 8;
/** The default partition counts of this version and of the first release. */
const USUAL_PARTITION_COUNTS = [8, 64];

/** What the rows of a slot reveal. */
interface SlotContents {
  slot: number;
  /** The lowest and highest hash of each row kind. If these lie in a range, all rows do. */
  hashes: number[];
  configuration: Reading<Configuration>;
  state: Reading<ReplicaState>;
  applied: Reading<Position>;
  /** Only the cluster group's slot has a record. */
  record: Reading<ClusterRecord>;
  /** Only a partition that was split or split off has a range row. */
  range: Reading<RangeRow>;
  /** Only a partition that is about to be split has this row. */
  splitCopy: Reading<SplitCopyRow>;
}

/** A group's replica as it is in the store. */
export interface FoundReplica extends SlotContents {
  group: number;
  replicaId: number;
  /** known: a place row names the slot. found: inferred from the slot's rows. new: nothing of the replica is left. */
  place: 'known' | 'found' | 'new';
}

/** The identity of a store and the slot of each replica, as far as its rows reveal them. */
export class StoreLayout {
  founding: Reading<Founding> = { value: undefined, isDamaged: false };
  slots: Reading<Slots> = { value: undefined, isDamaged: false };
  damagedPlaces = 0;
  /** The number of partitions at the founding. 0 if the store is empty or the node has not received the record yet. */
  foundedCount = 0;
  /** The ranges by partition number. Set only when this store is the last copy. */
  divided: readonly KeyRange[] | undefined;
  /** The lowest slot number above all that were ever used. */
  nextSlot = 1;
  private readonly recovery: Recovery;
  private readonly found = new Map<number, FoundReplica>();
  private readonly places = new Map<number, ReplicaPlace>();
  private inUse: ReadonlyMap<number, SlotContents> = new Map();

  /** @param isToBeWhole every partition must get a replica, even if nothing of it is left */
  static async read(recovery: Recovery, isToBeWhole: boolean): Promise<StoreLayout> {
    const layout = new StoreLayout(recovery);
    await layout.readKnown();
    // Inferring a missing replica's slot from its rows is a guess. Do it only if no other node is known to have a copy, or
    // if every partition must get a replica.
    if (isToBeWhole || layout.otherReplicaNodes.length === 0)
      await layout.findMissing(isToBeWhole || layout.otherMembers.length === 0);
    return layout;
  }

  private constructor(recovery: Recovery) {
    this.recovery = recovery;
  }

  get isEmpty(): boolean {
    return this.founding.value === undefined && !this.founding.isDamaged && this.foundedCount === 0;
  }

  /** Sorted by group. */
  get replicas(): FoundReplica[] {
    return [...this.found.values()].sort((one, other) => one.group - other.group);
  }

  get record(): ClusterRecord | undefined {
    return (this.found.get(CLUSTER_GROUP) ?? this.slotOfRecord)?.record.value;
  }

  /** This node's id, or empty if no row reveals it. */
  get nodeId(): string {
    const own = this.replicas.flatMap(
      ({ configuration, replicaId }) =>
        configuration.value?.replicas.filter(({ id }) => id === replicaId) ?? [],
    );
    return this.founding.value?.nodeId ?? own[0]?.nodeId ?? '';
  }

  /** Other nodes that have replicas of groups that are here. */
  get otherReplicaNodes(): string[] {
    const replicas = this.replicas.flatMap(({ configuration }) => configuration.value?.replicas ?? []);
    return this.others(replicas.map(({ nodeId }) => nodeId));
  }

  get otherMembers(): string[] {
    const members = this.record?.members.filter(({ status }) => status !== 'removed') ?? [];
    return this.others(members.map(({ nodeId }) => nodeId));
  }

  /** Slots that hold rows of no replica. */
  get unusedSlots(): number[] {
    const used = new Set(this.replicas.map(({ slot }) => slot));
    return [...new Set([...this.inUse.keys(), ...this.discarded])].filter((slot) => !used.has(slot));
  }

  /** The unused slots that are neither discarded nor the copy for a split. */
  get straySlots(): number[] {
    return this.freeSlots.map(({ slot }) => slot);
  }

  private others(nodeIds: readonly string[]): string[] {
    const { nodeId } = this;
    return [...new Set(nodeIds)].filter((one) => one !== nodeId);
  }

  private get discarded(): readonly number[] {
    return this.slots.value?.discardedSlots ?? [];
  }

  /** Slots with rows that belong to no replica that is known, and are not waiting to be cleared. */
  private get freeSlots(): SlotContents[] {
    const replicas = [...this.found.values()];
    const copies = replicas.flatMap(({ splitCopy }) => splitCopy.value?.slot ?? []);
    const taken = new Set([...this.discarded, ...copies, ...replicas.map(({ slot }) => slot)]);
    return [...this.inUse.values()].filter(({ slot }) => !taken.has(slot));
  }

  private async readKnown(): Promise<void> {
    const { recovery } = this;
    this.founding = await recovery.read(FOUNDING_KEY, decodeFounding);
    this.slots = await recovery.read(SLOTS_KEY, decodeSlots);
    this.inUse = await slotsInUse(recovery);
    for await (const page of recovery.pages(REPLICA_KEYS)) {
      for (const row of page) {
        const isPlace = row.key.length === replicaKey(0).length;
        const place = isPlace ? decodeIntact(row, decodeReplicaPlace) : undefined;
        if (place === undefined) this.damagedPlaces++;
        else this.places.set(groupOfReplicaKey(row.key), place);
      }
    }
    for (const [group, { slot, replicaId }] of this.places) {
      if (slot !== 0) await this.add(group, slot, 'known', replicaId);
    }
    this.nextSlot = Math.max(
      this.slots.value?.nextSlot ?? 1,
      ...[...this.inUse.keys()].map((slot) => slot + 1),
    );
    const recorded = this.founding.value?.partitionCount || this.record?.foundedPartitionCount;
    this.foundedCount =
      recorded || (this.inUse.size + this.places.size === 0 ? 0 : this.likelyFoundedCount());
  }

  /**
   * Infers the founding partition count from the customers' hashes. Each partition still starts where that count put
   * it. If several counts fit, each of them puts every existing row into the right partition.
   */
  private likelyFoundedCount(): number {
    const partitions = new Map(this.freeSlots.map(({ slot }) => [slot, slot - 1]));
    for (const { slot, group } of this.found.values()) {
      if (group !== CLUSTER_GROUP) partitions.set(slot, partitionOf(group));
    }
    const isSplit = (slot: number) => this.inUse.get(slot)?.range.value !== undefined;
    const fits = (count: number) => {
      const founded = equalKeyRanges(count);
      return [...partitions].every(([slot, partition]) => {
        const range = founded[partition];
        return range === undefined ? isSplit(slot) : couldBeOf(this.inUse.get(slot), range);
      });
    };
    // The highest known replica usually belongs to the last partition.
    const asFounded = [...this.places].filter(([, { slot }]) => !isSplit(slot));
    const countMin = Math.max(1, ...asFounded.map(([group]) => group));
    const all = Array.from({ length: LIMITS.partitionCountMax }, (_, at) => at + 1);
    const likely = this.places.size > 0 ? [countMin, ...USUAL_PARTITION_COUNTS] : USUAL_PARTITION_COUNTS;
    return [...likely, ...all].find((count) => count >= countMin && fits(count)) ?? countMin;
  }

  /** Finds a slot for each group without one: a slot whose rows fit only that group, or a new slot if `isToBeWhole`. */
  private async findMissing(isToBeWhole: boolean): Promise<void> {
    if (this.foundedCount === 0) return;
    if (!this.found.has(CLUSTER_GROUP) && this.slotOfRecord !== undefined)
      await this.add(CLUSTER_GROUP, this.slotOfRecord.slot, 'found');
    const recorded = this.record?.partitions ?? equalKeyRanges(this.foundedCount);
    for (const [number, range] of recorded.entries()) {
      const fitting = this.found.has(groupOf(number)) ? undefined : this.slotOfPartition(number, range);
      if (fitting !== undefined) await this.add(groupOf(number), fitting.slot, 'found');
    }
    // Partitions that were split off and are known only from their own rows.
    let number = recorded.length;
    for (const { slot, range } of this.freeSlots) {
      if (range.value === undefined) continue;
      while (this.found.has(groupOf(number))) number++;
      await this.add(groupOf(number), slot, 'found');
    }
    if (isToBeWhole) await this.makeWhole(recorded);
  }

  private async makeWhole(recorded: readonly KeyRange[]): Promise<void> {
    const here = this.replicas.flatMap((replica): KnownRange[] => {
      const { group } = replica;
      return group === CLUSTER_GROUP ? [] : [{ number: partitionOf(group), range: this.rangeOf(replica) }];
    });
    const elsewhere = [...recorded.entries()].flatMap(([number, range]): KnownRange[] =>
      this.found.has(groupOf(number)) || range.end === range.start ? [] : [{ number, range }],
    );
    this.divided = dividedHashes(here, elsewhere);
    for (const [number, { start, end }] of this.divided.entries()) {
      const group = groupOf(number);
      // Drop a replica with an empty range. It was waiting for rows that another replica in the store still has.
      if (end === start) this.found.delete(group);
      else if (!this.found.has(group)) await this.add(group, this.nextSlot++, 'new');
    }
    if (!this.found.has(CLUSTER_GROUP)) await this.add(CLUSTER_GROUP, this.nextSlot++, 'new');
  }

  private get slotOfRecord(): SlotContents | undefined {
    return this.freeSlots.find(({ record }) => record.value !== undefined);
  }

  private slotOfPartition(partition: number, range: KeyRange): SlotContents | undefined {
    const fitting = this.freeSlots.filter((contents) => {
      const { slot, hashes, record } = contents;
      // A partition without customers can be recognized only by its founding slot.
      const isFoundedSlot = slot === partition + 1 && partition < this.foundedCount;
      const isKnown = hashes.length > 0 || contents.range.value !== undefined || isFoundedSlot;
      return record.value === undefined && isKnown && couldBeOf(contents, range);
    });
    // If several slots fit, the newest copy was in use and the others were waiting to be cleared.
    const ageOf = ({ hashes, applied }: SlotContents) =>
      hashes.length === 0 ? -1 : (applied.value?.index ?? 0);
    return fitting.sort((one, other) => ageOf(other) - ageOf(one))[0];
  }

  /** Returns the range that a replica has or should have. Undefined if that is still its founding range. */
  rangeSinceSplit(replica: FoundReplica): KeyRange | undefined {
    const number = partitionOf(replica.group);
    const range = this.divided?.[number] ?? this.rangeOf(replica) ?? { start: 0, end: 0 };
    return isSameRange(range, equalKeyRanges(this.foundedCount)[number]) ? undefined : range;
  }

  /** Returns the range according to the rows, or undefined if they do not reveal it. */
  private rangeOf({ group, range, applied, hashes }: FoundReplica): KeyRange | undefined {
    const number = partitionOf(group);
    if (range.value !== undefined) return range.value;
    if (number < this.foundedCount) return equalKeyRanges(this.foundedCount)[number];
    const recorded = this.record?.partitions[number];
    const hasRows = applied.value !== undefined || hashes.length > 0;
    return hasRows && recorded !== undefined && recorded.end > recorded.start ? recorded : undefined;
  }

  private async add(group: number, slot: number, place: FoundReplica['place'], replicaId = 0): Promise<void> {
    const contents = this.inUse.get(slot) ?? (await contentsOf(this.recovery, slot));
    const only = contents.configuration.value?.replicas;
    const nextId = (this.places.get(group)?.removedReplicaId ?? 0) + 1;
    const id = replicaId || (only?.length === 1 ? only[0]!.id : nextId);
    this.found.set(group, { ...contents, group, replicaId: id, place });
  }
}

/**
 * Returns every slot that has an intact row. Damaged rows prove nothing, because a damaged key can point to any slot.
 */
async function slotsInUse(recovery: Recovery): Promise<Map<number, SlotContents>> {
  const slots = new Map<number, SlotContents>();
  for (const kind of SLOT_KINDS) {
    const { end } = new SlotKeys(LAST_SLOT).all(kind);
    for (let from = 1; from <= LAST_SLOT;) {
      const first = await intactEdge(recovery, { start: new SlotKeys(from).all(kind).start, end }, 'first');
      if (first === undefined) break;
      const { slot } = kindAndSlotOf(first.key);
      const contents = slots.get(slot) ?? (await contentsOf(recovery, slot));
      slots.set(slot, contents);
      from = slot + 1;
      if (cellOf(kind, 'key') !== 'hash') continue;
      const last = await intactEdge(recovery, new SlotKeys(slot).all(kind), 'last');
      contents.hashes.push(leadingHash(first.key), leadingHash((last ?? first).key));
    }
  }
  return slots;
}

/** Reads the rows that describe a slot. `hashes` stays empty: `slotsInUse` fills it. */
async function contentsOf(recovery: Recovery, slot: number): Promise<SlotContents> {
  const keys = new SlotKeys(slot);
  return {
    slot,
    hashes: [],
    configuration: await recovery.read(keys.configuration(), decodeConfiguration),
    state: await recovery.read(keys.replicaState(), decodeReplicaState),
    applied: await recovery.read(keys.applied(), decodeApplied),
    record: await recovery.read(keys.record(), decodeClusterRecord),
    range: await recovery.read(keys.rangeRow(), decodeRange),
    splitCopy: await recovery.read(keys.splitCopy(), decodeSplitCopy),
  };
}

/** Returns the first or last intact row of a range. */
async function intactEdge(
  recovery: Recovery,
  range: ByteRange,
  edge: 'first' | 'last',
): Promise<FoundRow | undefined> {
  for await (const page of recovery.pages(range, { reverse: edge === 'last' }, EDGE_ROWS_PER_PAGE)) {
    const row = page.find(({ damaged }) => !damaged);
    if (row !== undefined) return row;
  }
  return undefined;
}

/**
 * Whether a slot may hold the partition with this range. A range row must have the same start, which a split never
 * changes. Without that row, all hashes must lie in the range.
 */
function couldBeOf(contents: SlotContents | undefined, { start, end }: KeyRange): boolean {
  if (contents?.range.value !== undefined) return contents.range.value.start === start;
  return contents?.hashes.every((hash) => hash >= start && hash < end) ?? true;
}
