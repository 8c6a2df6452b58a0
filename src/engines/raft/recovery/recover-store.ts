import { encodeFounding, type Founding } from '../../../codec/rows.js';
import { RingfoldError } from '../../../core/errors.js';
import { FEATURE_LEVEL, FEATURE_LEVELS } from '../../../core/feature-levels.js';
import type { RecoveredPartition, RecoveryReport } from '../../../core/recovery-report.js';
import { markOf } from '../../../core/stream/history-marks.js';
import { shorten } from '../../../lib/shorten.js';
import { uuidText } from '../../../lib/uuid.js';
import { FOUNDING_KEY } from '../../../partition/rows/keys.js';
import type { Random } from '../../../ports/random.js';
import { CLUSTER_GROUP } from '../groups.js';
import { finishedRestoreOf, restorationOf } from './found-restore.js';
import { PartitionRecovery } from './partition-recovery.js';
import { checkRaftRows, mendRaftRows, type Standing } from './raft-rows.js';
import { Recovery, type RecoveryParts } from './recovery.js';
import { StoreLayout } from './store-layout.js';

const WHERE = 'the store';
const NODE_IDS_LENGTH_MAX = 200;

export interface StoreRecoveryOptions extends RecoveryParts {
  /** Of the storage as it was opened: why acknowledged batches seem to be missing. */
  suspicion: string | undefined;
  /** Files that were found damaged. Of each write-ahead file at least one batch is lost. */
  damagedFiles: { logs: number; tables: number };
  /** What this node has becomes a cluster of its own, when other nodes are in its cluster. */
  isNewCluster: boolean;
  random: Random;
}

/**
 * Looks a copy of a store over, row by row, tells what is damaged and lost, and makes the rest fit to be served. There is
 * no way back: throw the copy away unless the loss is accepted.
 *
 * @throws CANCELLED, STORAGE_FULL, STORAGE_FAILED, and INVALID_ARGUMENT when the loss is not to be accepted, since
 *   other nodes have what is damaged here
 */
export async function recoverStore(options: StoreRecoveryOptions): Promise<RecoveryReport> {
  const { storage, log, acceptsLoss } = options;
  await describeMissingBatches(options);
  // Before anything else, since a store with missing batches refuses to be written to.
  await storage.restartSequence();
  const recovery = new Recovery(options);
  const layout = await StoreLayout.read(recovery, options.isNewCluster);
  const standing = standingOf(layout, options.isNewCluster);
  const founding = layout.isEmpty ? undefined : foundingOf(recovery, layout, standing, options);
  const isSuspect = log.problems > 0;
  if (founding !== undefined) await checkRaftRows(recovery, layout, standing);
  const restore = await finishedRestoreOf(recovery, layout);
  const hasRowBackups = (layout.record?.featureLevel ?? FEATURE_LEVEL) >= FEATURE_LEVELS.rowBackups;
  const partitions: RecoveredPartition[] = [];
  for (const replica of layout.replicas) {
    const { group, place } = replica;
    if (group === CLUSTER_GROUP) continue;
    // What went with the row that names the slot is not known.
    const isUnsure = isSuspect || place === 'new';
    const { phase, restoreId, restoredAtIndex } = await restorationOf(recovery, replica);
    const isUnfinished = phase === 'filling' && restoreId !== restore?.restoreId;
    const restored = isUnfinished ? 'partly' : restoredAtIndex > 0 ? 'wholly' : undefined;
    const partition = new PartitionRecovery(recovery, replica, layout.rangeSinceSplit(replica), restored);
    partitions.push(await partition.run(isUnsure, hasRowBackups ? markOf(options.random.uuid()) : undefined));
  }
  if (standing === 'member' && log.problems > 0) {
    if (acceptsLoss) throw refusal(layout);
    log.note(WHERE, adviceTo(layout));
  }
  if (standing === 'leaving')
    log.warning(
      WHERE,
      `this node leaves its cluster (${others(layout)}) for a NEW ONE of its own, with new ids: what the others have ` +
        'been given and this copy has not is missing, checkpoints and session tokens from before are refused, and the ' +
        'two clusters must not both be used for the same customers',
    );
  if (log.problems > 0 && founding !== undefined && standing !== 'member')
    await mendRaftRows(recovery, layout, founding, standing === 'leaving');
  await recovery.flush();
  return {
    healthy: log.problems === 0 || acceptsLoss,
    findings: log.findings,
    lost: log.lost,
    partitions,
    ...(standing === 'member' && { hasCopiesElsewhere: true }),
    ...(standing === 'leaving' && { isNewCluster: true }),
  };
}

/** A hole in the numbers tells of missing batches; of the last ones, damage to a write-ahead file does. */
async function describeMissingBatches(options: StoreRecoveryOptions): Promise<void> {
  const { storage, log, suspicion, damagedFiles } = options;
  const missing = suspicion === undefined ? 0 : await storage.missingBatches();
  if (damagedFiles.logs === 0 && damagedFiles.tables > 0) {
    // What is in tables has left the write-ahead files: rows were lost there, of any age, but no batch as a whole.
    if (missing > 0) log.warning(WHERE, `rows that number the batches are lost: ${missing}`);
    return;
  }
  log.lose('batches', Math.max(missing, damagedFiles.logs));
  if (suspicion === undefined) return;
  log.damage(WHERE, `acknowledged batches are missing, and not all that was in them is known: ${suspicion}`);
}

/** What the store is, or is to be: the row that says so is written anew when it is lost, or is to say something else. */
function foundingOf(
  recovery: Recovery,
  { founding, record, nodeId, foundedCount: partitionCount }: StoreLayout,
  standing: Standing,
  { clock, random }: StoreRecoveryOptions,
): Founding {
  if (founding.value === undefined) {
    const ids =
      record !== undefined && nodeId !== ''
        ? 'and they tell its ids'
        : 'with new ids, checkpoints and session tokens from before are refused';
    const what = 'the row that says what it is, is lost; going by its other rows it has';
    recovery.log.damage(WHERE, `${what} ${partitionCount} partitions, ${ids}`);
  } else if (standing !== 'leaving') return founding.value;
  // Another node, too: nobody who knows this one's id from before shall take what it has now for the same.
  const known = standing === 'leaving' ? undefined : { clusterId: record?.clusterId, nodeId };
  const anew = {
    clusterId: known?.clusterId || uuidText(random.uuid()),
    nodeId: known?.nodeId || uuidText(random.uuid()),
    partitionCount,
    foundedAtMs: clock.nowMs(),
  };
  recovery.put(FOUNDING_KEY, encodeFounding(anew));
  return anew;
}

function standingOf(layout: StoreLayout, isNewCluster: boolean): Standing {
  const { founding, record, replicas, otherReplicaNodes, otherMembers } = layout;
  // It has joined a cluster of which nothing tells any more who is in it.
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
  const nodeIds = [...new Set([...otherReplicaNodes, ...otherMembers])].join(', ');
  return shorten(nodeIds || 'nothing tells any more which they are', NODE_IDS_LENGTH_MAX);
}
