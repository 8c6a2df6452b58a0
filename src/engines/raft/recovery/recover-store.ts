/**
 * The second step of `ringfold recover`, on the copy that `adapters/leveldb/rescue/` has made. For each customer it
 * collects the intact rows (`intact-customer-rows.ts`), decides what can be served (`diagnose-customer.ts`), and
 * rewrites the rows to match (`repair-customer.ts`).
 *
 * A stream is served only up to its first gap, and readable events after it are saved to a file. A removed event stays
 * removed, unless the record of its removal is damaged or lost (docs/reference/recovery.md). A repaired partition's log
 * jumps ahead, so that no subscriber mistakes a new commit for a lost one.
 *
 * A recovery runs rarely, on data that exists nowhere else, so its code must stay small enough to read and trust. It
 * does only what saves data or keeps a promise to callers, and the report omits damaged rows that no replica uses. A
 * dry run takes the same path, so its report always describes what `--accept-loss` would do.
 *
 * Raft's rows and the list of replicas are rebuilt from the other rows (`raft-rows.ts`). They lie close together on
 * disk, so one damaged file can destroy them all.
 */

import { decodeReplicaState, encodeEntryRow, encodeReplicaState } from '../../../codec/replica-rows.js';
import { decodeApplied, encodeFounding, type Founding } from '../../../codec/rows.js';
import { RingfoldError } from '../../../core/errors.js';
import { equalKeyRanges, type KeyRange } from '../../../core/key-range.js';
import type { RecoveredPartition, RecoveryReport } from '../../../core/recovery-report.js';
import { shortId } from '../../../core/short-id.js';
import { markOf } from '../../../core/stream/term-marks.js';
import { shorten } from '../../../lib/text/shorten.js';
import { uuidText } from '../../../lib/uuid/uuid.js';
import { FOUNDING_KEY, SlotKeys } from '../../../partition/rows/keys.js';
import type { Random } from '../../../ports/random.js';
import type { SalvagedLog } from '../../../ports/recoverable-storage.js';
import { CLUSTER_GROUP, partitionOf } from '../group-ids.js';
import { restartSegments, restartSharedTotals } from './checkpoint-recovery.js';
import { finishedRestoreOf, restorationOf } from './detect-finished-restore.js';
import { PartitionRecovery } from './partition-recovery.js';
import { type ClusterRole, checkRaftRows, repairRaftRows } from './raft-rows.js';
import { StoreLayout } from './store-layout.js';
import { Recovery, type RecoveryParts } from './store-under-recovery.js';

const WHERE = 'the store';
const NODE_IDS_LENGTH_MAX = 200;

export interface StoreRecoveryOptions extends RecoveryParts {
  /** Why acknowledged batches seemed to be missing when the storage was opened. */
  suspicion: string | undefined;
  /** The number of damaged files. Each damaged write-ahead file has lost at least one batch. */
  damagedFiles: { logs: number; tables: number };
  /** If the node belongs to a cluster with other nodes, its data becomes a new cluster. */
  isNewCluster: boolean;
  /** Writes the rows of the store's write-ahead log into the copy. */
  salvageLog?: () => Promise<SalvagedLog>;
  random: Random;
}

/**
 * Checks a copy of a store row by row, reports damage and losses, and makes the rest fit to serve. This cannot be
 * undone, so discard the copy unless the loss is accepted.
 *
 * @throws CANCELLED, STORAGE_FULL, STORAGE_FAILED, or INVALID_ARGUMENT if a loss is accepted although other nodes have
 * the damaged data
 */
export async function recoverStore(options: StoreRecoveryOptions): Promise<RecoveryReport> {
  const { storage, log, acceptsLoss } = options;
  await describeMissingBatches(options);
  // Restart the batch sequence before any repair, because a store with missing batches refuses writes.
  await storage.restartSequence();
  const recovery = new Recovery(options);
  if (options.salvageLog !== undefined) await takeOverLog(recovery, await options.salvageLog());
  const layout = await StoreLayout.read(recovery, options.isNewCluster);
  const role = roleOf(layout, options.isNewCluster);
  const founding = layout.isEmpty ? undefined : foundingOf(recovery, layout, role, options);
  const isSuspect = log.problems > 0;
  if (founding !== undefined) await checkRaftRows(recovery, layout, role);
  const restore = await finishedRestoreOf(recovery, layout);
  const partitions: RecoveredPartition[] = [];
  // The partitions whose totals may include each other's customers.
  const mixed: { slot: number; range: KeyRange; isRepaired: boolean }[] = [];
  for (const replica of layout.replicas) {
    const { group, place } = replica;
    if (group === CLUSTER_GROUP) continue;
    // If nothing of the replica is left, it is unknown what it held, so the partition is treated as suspect.
    const isUnsure = isSuspect || place === 'new';
    const { phase, restoreId, restoredAtIndex } = await restorationOf(recovery, replica);
    const isUnfinished = phase === 'filling' && restoreId !== restore?.restoreId;
    const restored = isUnfinished ? 'partly' : restoredAtIndex > 0 ? 'wholly' : undefined;
    const range = layout.rangeSinceSplit(replica);
    const partition = new PartitionRecovery(recovery, replica, range, restored);
    const result = await partition.run(isUnsure, markOf(options.random.uuid()));
    partitions.push(result);
    if (range !== undefined || restored === 'wholly')
      mixed.push({
        slot: replica.slot,
        range: range ?? equalKeyRanges(layout.foundedCount)[partitionOf(group)]!,
        isRepaired: isUnsure || result.state !== 'healthy',
      });
  }
  if (mixed.some(({ isRepaired }) => isRepaired))
    for (const { slot, range, isRepaired } of mixed)
      if (!isRepaired) await restartSharedTotals(recovery, new SlotKeys(slot), range);
  await recovery.flush();
  if (Object.keys(log.lost).length > 0)
    for (const { group, slot } of layout.replicas)
      if (group !== CLUSTER_GROUP) await restartSegments(recovery, new SlotKeys(slot));
  if (role === 'member' && log.problems > 0) {
    if (acceptsLoss) throw refusal(layout);
    log.note(WHERE, adviceTo(layout));
  }
  if (role === 'leaving')
    log.warning(
      WHERE,
      `this node leaves its cluster (${others(layout)}) for a NEW ONE of its own, with new ids: what the others have ` +
        'been given and this copy has not is missing, checkpoints and session tokens from before are refused, and the ' +
        'two clusters must not both be used for the same customers',
    );
  if (log.problems > 0 && founding !== undefined && role !== 'member')
    await repairRaftRows(recovery, layout, founding, role === 'leaving');
  await recovery.flush();
  return {
    healthy: log.problems === 0 || acceptsLoss,
    findings: log.findings,
    lost: log.lost,
    partitions,
    ...(role === 'member' && { hasCopiesElsewhere: true }),
    ...(role === 'leaving' && { isNewCluster: true }),
  };
}

/**
 * Reports missing batches. Gaps in the numbers reveal most, but only a damaged write-ahead file reveals the last ones.
 */
async function describeMissingBatches(options: StoreRecoveryOptions): Promise<void> {
  const { storage, log, suspicion, damagedFiles } = options;
  const missing = suspicion === undefined ? 0 : await storage.missingBatches();
  if (damagedFiles.logs === 0 && damagedFiles.tables > 0) {
    // Tables hold rows that have left the write-ahead files. Rows of any age are lost there, but not whole batches.
    if (missing > 0) log.warning(WHERE, `rows that number the batches are lost: ${missing}`);
    return;
  }
  log.lose('batches', Math.max(missing, damagedFiles.logs));
  if (suspicion === undefined) return;
  log.damage(WHERE, `acknowledged batches are missing, and not all that was in them is known: ${suspicion}`);
}

async function takeOverLog(recovery: Recovery, salvaged: SalvagedLog): Promise<void> {
  const { damage, lostBatchCount } = salvaged;
  recovery.log.lose('batches', lostBatchCount);
  if (damage !== undefined) recovery.log.damage(WHERE, damage);
  await storeLoggedEntries(recovery, salvaged);
}

/** Returns the store's identity. The founding row is rewritten if it is lost or if the node leaves its cluster. */
function foundingOf(
  recovery: Recovery,
  { founding, record, nodeId, foundedCount: partitionCount }: StoreLayout,
  role: ClusterRole,
  { clock, random }: StoreRecoveryOptions,
): Founding {
  if (founding.value === undefined) {
    const ids =
      record !== undefined && nodeId !== ''
        ? 'and they tell its ids'
        : 'with new ids, checkpoints and session tokens from before are refused';
    const what = 'the row that says what it is, is lost; going by its other rows it has';
    recovery.log.damage(WHERE, `${what} ${partitionCount} partitions, ${ids}`);
  } else if (role !== 'leaving') return founding.value;
  // A leaving node gets a new node id too, so that its old peers do not mistake it for the same node.
  const known = role === 'leaving' ? undefined : { clusterId: record?.clusterId, nodeId };
  const renewed = {
    clusterId: known?.clusterId || uuidText(random.uuid()),
    nodeId: known?.nodeId || uuidText(random.uuid()),
    partitionCount,
    foundedAtMs: clock.nowMs(),
  };
  recovery.put(FOUNDING_KEY, encodeFounding(renewed));
  return renewed;
}

function roleOf(layout: StoreLayout, isNewCluster: boolean): ClusterRole {
  const { founding, record, replicas, otherReplicaNodes, otherMembers } = layout;
  // The node has joined a cluster, but no row names the members any more.
  const isUnknownMember =
    founding.value?.partitionCount === 0 &&
    replicas.length > 0 &&
    record === undefined &&
    replicas.every(({ configuration }) => configuration.value === undefined);
  if (isNewCluster && (isUnknownMember || otherReplicaNodes.length + otherMembers.length > 0))
    return 'leaving';
  return isUnknownMember || otherReplicaNodes.length > 0 ? 'member' : 'alone';
}

function refusal(layout: StoreLayout): RingfoldError {
  return new RingfoldError(
    'INVALID_ARGUMENT',
    `no loss is accepted for this store: ${adviceTo(layout)}. Only when the other nodes are gone for good, add ` +
      '--force-new-cluster: what is left here then becomes a cluster of its own, under a new id',
  );
}

function adviceTo(layout: StoreLayout): string {
  return (
    `it belongs to a cluster, and the other nodes have the same data (${others(layout)}). Start the node: damaged ` +
    'replicas are replaced from the others by themselves. If it does not start, add a new node: start one with an ' +
    'empty data directory and `--join` with the gossip address of another node. The others give this one up after a while'
  );
}

function others({ otherReplicaNodes, otherMembers }: StoreLayout): string {
  const nodeIds = [...new Set([...otherReplicaNodes, ...otherMembers])].map(shortId).join(', ');
  return shorten(nodeIds || 'nothing tells any more which they are', NODE_IDS_LENGTH_MAX);
}

/** Turns the unapplied entries of the write-ahead log into rows, where they are checked like those of any store. */
async function storeLoggedEntries(recovery: Recovery, { entries }: SalvagedLog): Promise<void> {
  for (const [slot, logged] of entries) {
    const keys = new SlotKeys(slot);
    const applied = await recovery.read(keys.applied(), decodeApplied);
    const { index, term } = applied.value ?? { index: logged[0]!.index - 1, term: 0 };
    const unapplied = logged.filter((entry) => entry.index > index);
    if (unapplied.length === 0) continue;
    for (const entry of unapplied) recovery.put(keys.entry(entry.index), encodeEntryRow(entry));
    const state = await recovery.read(keys.replicaState(), decodeReplicaState);
    if (state.value !== undefined && applied.value !== undefined)
      recovery.put(keys.replicaState(), encodeReplicaState({ ...state.value, logStart: { index, term } }));
  }
  await recovery.flush();
}
