import { encodeClusterRecord } from '../../../codec/cluster-record.js';
import { decodeLogEntry } from '../../../codec/log-entry.js';
import {
  decodeEntryRow,
  decodeMark,
  decodeReplicaPlace,
  encodeConfiguration,
  encodeEntryRow,
  encodeRange,
  encodeReplicaPlace,
  encodeReplicaState,
  encodeSlots,
} from '../../../codec/replica-rows.js';
import { decodeApplied, encodeApplied, type Founding } from '../../../codec/rows.js';
import { type ClusterRecord, originClusterIds } from '../../../core/cluster/cluster-record.js';
import { ORIGINS_MAX } from '../../../core/cluster/restore-origins.js';
import { FEATURE_LEVEL } from '../../../core/feature-levels.js';
import { isSameRange, type KeyRange } from '../../../core/key-range.js';
import {
  indexOfEntryKey,
  OWN_DISK_KEY,
  REPLICA_KEYS,
  replicaKey,
  SEEN_DISKS_KEY,
  SLOTS_KEY,
  SlotKeys,
} from '../../../partition/rows/keys.js';
import { SLOT_KINDS } from '../../../partition/rows/row-kinds.js';
import type { FoundRow } from '../../../ports/recoverable-storage.js';
import type { ByteRange } from '../../../ports/storage.js';
import { foundingRecord } from '../cluster/node-identity.js';
import { CLUSTER_GROUP, partitionOf } from '../group-ids.js';
import { finishedRestoreOf } from './detect-finished-restore.js';
import type { FoundReplica, StoreLayout } from './store-layout.js';
import { decodeIntact, type Reading, type Recovery } from './store-under-recovery.js';

/** The default replication factor, used when the original one is unknown. */
const USUAL_REPLICATION_FACTOR = 3;

const NO_POSITION = { index: 0, term: 0 };
const NOTHING_LOST = "no customer's data is lost with that";

/**
 * - alone: this store is the only copy.
 * - member: other nodes have replicas of the same groups.
 * - leaving: this store becomes a new cluster.
 */
export type ClusterRole = 'alone' | 'member' | 'leaving';

// ---- checking

/** Checks the groups' own rows: places, terms, votes, configurations and logs. */
export async function checkRaftRows(
  recovery: Recovery,
  layout: StoreLayout,
  role: ClusterRole,
): Promise<void> {
  const { log } = recovery;
  const { slots, replicas, damagedPlaces } = layout;
  // A node that has just joined has no slots yet.
  if (slots.isDamaged || (slots.value === undefined && replicas.length > 0))
    log.damage('the store', `the row that says which slots are free is lost; ${NOTHING_LOST}`);
  if (damagedPlaces > 0)
    log.damage('the store', `rows that say which replicas are here are damaged: ${damagedPlaces}`);
  const { divided, record, straySlots } = layout;
  if (role === 'alone' && slots.value !== undefined && straySlots.length > 0)
    log.damage(
      'the store',
      `rows are left that belong to no partition, in slot ${straySlots}; ${NOTHING_LOST}`,
    );
  if (role === 'alone' && divided !== undefined && record !== undefined && !isDividedSo(record, divided))
    log.damage('the cluster group', `its record is older than what the partitions say; ${NOTHING_LOST}`);
  for (const replica of replicas) {
    const { group, place } = replica;
    const where = group === CLUSTER_GROUP ? 'the cluster group' : `partition ${partitionOf(group)}`;
    if (place !== 'new') {
      await checkReplica(recovery, replica, role, (what) => log.damage(where, what));
      if (group !== CLUSTER_GROUP)
        await checkSplits(recovery, replica, layout.rangeSinceSplit(replica), role, (what) =>
          log.damage(where, what),
        );
      continue;
    }
    log.damage(where, 'nothing of it is here: it begins anew, empty');
    if (role === 'leaving' && group !== CLUSTER_GROUP) log.lose('partitions');
  }
}

async function checkReplica(
  recovery: Recovery,
  replica: FoundReplica,
  role: ClusterRole,
  damage: (what: string) => void,
): Promise<void> {
  const { group, slot, place, configuration, state, applied, record } = replica;
  const keys = new SlotKeys(slot);
  const { index: appliedIndex, term: appliedTerm } = applied.value ?? NO_POSITION;
  if (place === 'found')
    damage(`the row that says where its rows are is lost; they are in slot ${slot}, so ${NOTHING_LOST}`);
  const check = (what: string, row: Reading<unknown>) => {
    // A new replica of a group with other replicas may not have these rows yet.
    if (row.isDamaged || (row.value === undefined && role === 'alone'))
      damage(`the row with ${what} is lost; ${NOTHING_LOST}`);
  };
  check('who belongs to its group', configuration);
  check('term and vote of its replica', state);
  if (group === CLUSTER_GROUP) {
    check("the cluster's record", record);
    // A partition's applied row is checked together with its customers.
    if (applied.isDamaged || appliedIndex < (record.value?.index ?? 0))
      damage(`how far its log was applied is not known; ${NOTHING_LOST}`);
  }
  // A replica that has received a snapshot can be ahead of its own term. A lone replica cannot.
  const term = state.value?.hardState.term ?? appliedTerm;
  if (role === 'alone' && appliedTerm > term)
    damage(`its term is said to be ${term}, but entries of term ${appliedTerm} are applied; ${NOTHING_LOST}`);
  const marks = await countDamaged(recovery, keys.all('mark'), ({ value }) => decodeMark(value));
  if (marks > 0)
    damage(`marks of its history are damaged: ${marks}; checkpoints of that time are not known any more`);

  const log = await readLog(recovery, replica);
  if (log.damaged > 0) damage(`entries of its log are damaged: ${log.damaged}`);
  if (log.cutOff === 0 || role === 'member') return;
  // A new cluster discards the old cluster's record anyway.
  if (role === 'leaving' && group === CLUSTER_GROUP) return;
  recovery.log.lose('unappliedEntries', log.cutOff);
  damage(`entries after a gap in its log, which may have been acknowledged, are given up: ${log.cutOff}`);
}

/** Checks a partition's range row and split copy. `due` is the expected range, or undefined if no row should exist. */
async function checkSplits(
  recovery: Recovery,
  { range, splitCopy }: FoundReplica,
  due: KeyRange | undefined,
  role: ClusterRole,
  damage: (what: string) => void,
): Promise<void> {
  const isAsDue = due === undefined ? range.value === undefined : isSameRange(due, range.value);
  // A member may have received one half of a split partition before the other.
  if (range.isDamaged || (role === 'alone' && !isAsDue))
    damage(`the row that says which hashes it has is lost; ${NOTHING_LOST}`);
  if (splitCopy.isDamaged)
    damage(`the row that says where the part is that is to be split off is lost; ${NOTHING_LOST}`);
  if (splitCopy.value === undefined) return;
  const keys = new SlotKeys(splitCopy.value.slot);
  let damaged = 0;
  for (const kind of SLOT_KINDS) damaged += await countDamaged(recovery, keys.all(kind), () => undefined);
  if (damaged > 0)
    damage(`rows of the part that is to be split off are damaged: ${damaged}; ${NOTHING_LOST}`);
}

/** Compares the record with the ranges. The record may still list a finished split as in progress. */
function isDividedSo(record: ClusterRecord, divided: readonly KeyRange[]): boolean {
  let { partitions } = record;
  for (const { partition, child, atHash } of record.splits) {
    if (divided[child] === undefined || divided[child].start === divided[child].end) continue;
    partitions = partitions.with(child, { start: atHash, end: partitions[partition]!.end });
    partitions = partitions.with(partition, { start: partitions[partition]!.start, end: atHash });
  }
  const isSo = ({ start, end }: KeyRange, number: number) =>
    start === end || isSameRange({ start, end }, partitions[number]);
  return divided.length <= partitions.length && divided.every(isSo);
}

interface FoundLog {
  /** Commands after the applied index. The node applies them when it starts. */
  unapplied: { term: number; payload: Uint8Array }[];
  /** The number of entries after a damaged or missing one. */
  cutOff: number;
  damaged: number;
}

async function readLog(recovery: Recovery, { group, slot, applied }: FoundReplica): Promise<FoundLog> {
  const keys = new SlotKeys(slot);
  const appliedIndex = applied.value?.index ?? 0;
  // The cluster record is rebuilt from its applied state only. Without an applied index, the next entry is unknown.
  let next = group === CLUSTER_GROUP || applied.value === undefined ? 0 : appliedIndex + 1;
  const found: FoundLog = { unapplied: [], cutOff: 0, damaged: 0 };
  for await (const page of recovery.pages(keys.all('entry'))) {
    for (const row of page) {
      const entry = decodeIntact(row, (value) => entryOf(group, keys, row.key, value));
      if (entry === undefined) found.damaged++;
      else if (entry.index === next) {
        next++;
        if (entry.kind === 'command' && !isSplit(group, entry.payload)) found.unapplied.push(entry);
      } else if (entry.index > appliedIndex) found.cutOff++;
    }
  }
  return found;
}

/** @throws if the row is not a readable entry, which would keep the node from starting */
function entryOf(group: number, keys: SlotKeys, key: Uint8Array, value: Uint8Array) {
  if (key.length !== keys.entry(0).length) throw new RangeError('not the key of an entry');
  const entry = decodeEntryRow(indexOfEntryKey(key), value);
  if (group !== CLUSTER_GROUP && entry.kind === 'command') decodeLogEntry(entry.payload);
  return entry;
}

/** Whether an entry is a split. Recovery drops such entries with their copies, so the split must be done again. */
function isSplit(group: number, payload: Uint8Array): boolean {
  return group !== CLUSTER_GROUP && decodeLogEntry(payload).kind === 'split';
}

/** Counts the rows that have a wrong checksum or that make `read` throw. */
async function countDamaged(
  recovery: Recovery,
  range: ByteRange,
  read: (row: FoundRow) => unknown,
): Promise<number> {
  let damaged = 0;
  for await (const page of recovery.pages(range)) {
    for (const row of page) if (!decodeIntact(row, () => [read(row)])) damaged++;
  }
  return damaged;
}

// ---- repairing

/**
 * Makes every replica the only one of its group, in its current slot. This changes less than founding a new cluster:
 * the record (removed nodes, the replication factor) stays, and no partition row moves. Call it after all partitions
 * are repaired.
 *
 * @param isNewCluster discard the old cluster's record
 */
export async function repairRaftRows(
  recovery: Recovery,
  layout: StoreLayout,
  founding: Founding,
  isNewCluster: boolean,
): Promise<void> {
  // Delete damaged places. A new cluster also forgets its removed replicas.
  for await (const page of recovery.pages(REPLICA_KEYS)) {
    for (const row of page)
      if (isNewCluster || decodeIntact(row, decodeReplicaPlace) === undefined) recovery.delete(row.key);
  }
  // No other node has a replica any more, and the batches are numbered anew.
  recovery.delete(OWN_DISK_KEY);
  recovery.delete(SEEN_DISKS_KEY);
  await recovery.flush();
  const { replicas, record, nextSlot, unusedSlots } = layout;
  const { divided = [] } = layout;
  const restore = await finishedRestoreOf(recovery, layout);
  for (const replica of replicas) {
    const appliedIndex = await repairReplica(recovery, replica, founding.nodeId, record?.index ?? 0);
    if (replica.group !== CLUSTER_GROUP) {
      const { slot, range } = replica;
      const due = layout.rangeSinceSplit(replica);
      const keys = new SlotKeys(slot);
      if (due === undefined) recovery.delete(keys.rangeRow());
      else recovery.put(keys.rangeRow(), encodeRange({ ...due, index: range.value?.index ?? appliedIndex }));
      // Forget the copy of an unfinished split. Its slot is cleared like any slot without a replica.
      recovery.delete(keys.splitCopy());
      continue;
    }
    const knowsRestore = restore === record?.restore;
    if (record !== undefined && !isNewCluster && isDividedSo(record, divided) && knowsRestore) continue;
    if (record === undefined || (!knowsRestore && record.accounts.length === 0))
      recovery.log.warning(
        'the cluster group',
        'access control is off; if there were accounts, grant them again',
      );
    const cluster = {
      ...founding,
      partitionCount: layout.foundedCount,
      replicationFactor: record?.replicationFactor ?? USUAL_REPLICATION_FACTOR,
      featureLevel: record?.featureLevel ?? FEATURE_LEVEL,
      // The node reports its zone at its next start.
      zone: '',
    };
    const renewed = record === undefined || isNewCluster ? foundingRecord(cluster, appliedIndex) : record;
    const partitions = divided.length === 0 ? renewed.partitions : divided;
    recovery.put(
      new SlotKeys(replica.slot).record(),
      encodeClusterRecord({
        ...renewed,
        partitions,
        splits: [],
        restore,
        accounts: record?.accounts ?? [],
        ...(record?.model && { model: record.model }),
        ...(isNewCluster && { recoveredFromIds: formerClusterIds(layout) }),
      }),
    );
  }
  // The node clears the discarded slots when it runs.
  recovery.put(SLOTS_KEY, encodeSlots({ nextSlot, discardedSlots: unusedSlots }));
  await recovery.flush();
}

function formerClusterIds({ record, founding }: StoreLayout): string[] {
  const clusterId = record?.clusterId ?? founding.value?.clusterId;
  return clusterId ? [clusterId, ...originClusterIds(record)].slice(0, ORIGINS_MAX) : [];
}

/** Makes a replica the only voter of its group, and rewrites its log. Returns the group's applied index. */
async function repairReplica(
  recovery: Recovery,
  replica: FoundReplica,
  nodeId: string,
  recordIndex: number,
): Promise<number> {
  const { group, slot, replicaId, configuration, state } = replica;
  const keys = new SlotKeys(slot);
  const { unapplied } = await readLog(recovery, replica);
  for await (const page of recovery.pages(keys.all('entry')))
    for (const { key } of page) recovery.delete(key);
  for await (const page of recovery.pages(keys.all('mark'))) {
    for (const row of page) if (decodeIntact(row, decodeMark) === undefined) recovery.delete(row.key);
  }
  const { value } = await recovery.read(keys.applied(), decodeApplied);
  const knownTerm = state.value?.hardState.term ?? 0;
  let applied = value ?? NO_POSITION;
  if (group === CLUSTER_GROUP) {
    // The next entry must have a higher index than the record's last change.
    if (applied.index < recordIndex) applied = { index: recordIndex, term: knownTerm };
    recovery.put(keys.applied(), encodeApplied(applied));
    recovery.delete(keys.quarantine());
  }
  const replicas = [{ id: replicaId, nodeId, role: 'voter' as const }];
  const nextReplicaId = Math.max(configuration.value?.nextReplicaId ?? 0, replicaId + 1);
  const term = Math.max(knownTerm, applied.term, unapplied.at(-1)?.term ?? 0);
  for (const [at, { payload }] of unapplied.entries())
    recovery.put(keys.entry(applied.index + 1 + at), encodeEntryRow({ term, kind: 'command', payload }));
  const hardState = { term, votedFor: 0 };
  recovery.put(replicaKey(group), encodeReplicaPlace({ slot, replicaId, removedReplicaId: replicaId - 1 }));
  recovery.put(keys.configuration(), encodeConfiguration({ replicas, nextReplicaId }));
  recovery.put(keys.replicaState(), encodeReplicaState({ hardState, logStart: applied }));
  return applied.index;
}
