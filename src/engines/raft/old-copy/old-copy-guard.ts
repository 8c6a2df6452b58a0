/**
 * Notices that the node runs on an old copy of its data directory, as after the revert of a virtual machine. Such a node
 * has forgotten votes and acknowledged entries, so it could help to elect a leader that lacks them.
 *
 * Every frame says how far the sender's disk has come, and how far the sender has seen the receiver's. The receiver checks
 * that before it reads the frame's messages, so no witness ever gets a vote from an old copy. A node waits for no absent
 * witness. See docs/internals/decisions/0094-peers-witness-a-disk.md.
 */

import { decodeOwnDisk, encodeOwnDisk, type OldCopyVerdict } from '../../../codec/disk-rows.js';
import { RingfoldError } from '../../../core/errors.js';
import {
  type DiskPosition,
  EMPTY_HISTORY,
  hasReached,
  historyAfterLoss,
  openStartOf,
  withEndedStart,
  withNewStart,
} from '../../../core/raft/disk-history.js';
import type { DiskReport } from '../../../core/raft/frame.js';
import { type GroupSet, groupSetOf, groupsIn } from '../../../core/raft/group-set.js';
import type { ReplicaId } from '../../../core/raft/types.js';
import { shortId } from '../../../core/short-id.js';
import { counted } from '../../../lib/text/printable.js';
import { OWN_DISK_KEY } from '../../../partition/rows/keys.js';
import type { Logger } from '../../../ports/logger.js';
import type { NodeHealth } from '../../../ports/node-health.js';
import type { CurrentPlacement } from '../cluster/current-placement.js';
import type { KnownCluster } from '../cluster/known-cluster.js';
import { CLUSTER_GROUP, partitionOf } from '../group-ids.js';
import type { OldReplicas, Replicas } from '../replica/replicas.js';
import { DiskWitness, type DiskWitnessOptions } from './disk-witness.js';
import { intactRow, KeptRow } from './kept-row.js';
import { groupsByOnlyVoter } from './only-voters.js';

export interface OldCopyGuardOptions extends DiskWitnessOptions {
  cluster: KnownCluster;
  logger: Logger;
  health: NodeHealth;
  placement: Pick<CurrentPlacement, 'wantedOf'>;
  replicas: () => Replicas;
  /** A random 32-bit number. */
  mark: number;
}

/** Time for which `status` warns that a partition's only voter has lost writes. Afterwards, only the log shows it. */
const WARNING_MS = 24 * 3_600_000;

export class OldCopyGuard implements OldReplicas {
  readonly #options: OldCopyGuardOptions;
  readonly #witness: DiskWitness;
  readonly #row: KeptRow;
  /** The nodes whose knowledge was checked in this start. Any other would overwrite its evidence with this start's mark. */
  readonly #checkedNodeIds = new Set<string>();
  #history = EMPTY_HISTORY;
  #verdict: OldCopyVerdict | undefined;
  #keptGroups: GroupSet | undefined;
  /** Such a node promises nothing, so it announces no position. Its current directory can then still be put back. */
  #hasOnlyOldReplicas = false;
  /** The groups with a single voter, and the table and record that they were derived from. */
  #lone: { byNode: Map<string, GroupSet>; version: number; record: unknown } | undefined;

  constructor(options: OldCopyGuardOptions) {
    this.#options = options;
    this.#witness = new DiskWitness(options);
    this.#row = new KeptRow(options.writes, OWN_DISK_KEY, () =>
      encodeOwnDisk({ history: this.#history, verdict: this.#verdict }),
    );
  }

  /**
   * Call it before this start writes anything. A damaged history counts as none, so any witness makes the directory an
   * old copy.
   * @throws STORAGE_FAILED
   */
  open(): void {
    this.#witness.open();
    const row = intactRow(this.#options.storage, OWN_DISK_KEY);
    if (row === undefined) return;
    const { history, verdict } = decodeOwnDisk(row);
    this.#history = withEndedStart(history, this.#batch);
    this.#setVerdict(verdict);
    if (openStartOf(history) !== undefined) void this.#row.store();
  }

  /** Call it periodically, and before the first batch after the store was reopened. */
  tick(): void {
    const { cluster, replicas, placement } = this.#options;
    const { table, record } = cluster;
    this.#row.retry();
    this.#witness.tick();
    // The record is missing for a moment while this node's replica of it is replaced.
    if (record !== undefined && (this.#lone?.version !== table.version || this.#lone.record !== record))
      this.#lone = {
        byNode: groupsByOnlyVoter(cluster, replicas(), placement),
        version: table.version,
        record,
      };
    this.#judgeHealth();
  }

  /** Call it before the last batch. */
  close(): void {
    this.#witness.store();
  }

  get hasLostWrites(): boolean {
    return this.#verdict !== undefined;
  }

  isOld(group: number, replicaId: ReplicaId): boolean {
    return this.#verdict?.oldReplicas.get(group) === replicaId;
  }

  isKept(group: number): boolean {
    return this.#verdict?.keptGroups.includes(group) === true;
  }

  /** The partitions that have recently gone on from an old copy, because this node is their only voter. */
  get rolledBackPartitions(): number[] {
    const verdict = this.#verdict;
    if (verdict === undefined || this.#options.clock.nowMs() - verdict.foundAtMs >= WARNING_MS) return [];
    return verdict.keptGroups.filter((group) => group !== CLUSTER_GROUP).map(partitionOf);
  }

  /** Returns the report for a frame that is being sent. */
  reportFor(nodeId: string): DiskReport | undefined {
    const own = this.#checkedNodeIds.has(nodeId) ? this.#position : undefined;
    const seen = this.#witness.positionOf(nodeId);
    if (own === undefined && seen === undefined) return undefined;
    return { own, seen, loneGroups: this.#lone?.byNode.get(nodeId), keptGroups: this.#keptGroups };
  }

  /** Call it for each frame, before its messages are delivered. */
  recordFrame(fromNodeId: string, report: DiskReport | undefined): void {
    const { mark } = this.#options;
    if (report?.own) this.#recordPosition(fromNodeId, report.own, report.keptGroups);
    if (report?.seen && !hasReached(this.#history, report.seen, this.#batch))
      this.#giveUpReplicas(fromNodeId, report.seen, report.loneGroups);
    this.#checkedNodeIds.add(fromNodeId);
    // A start gets its mark only now, so that a node which crashes before it meets anybody forgets no earlier start.
    if (openStartOf(this.#history) !== undefined) return;
    this.#history = withNewStart(this.#history, mark);
    void this.#row.store();
  }

  get #batch(): number {
    return this.#options.storage.entryLog?.lastBatch ?? 0;
  }

  get #position(): DiskPosition | undefined {
    const open = this.#row.isStored && !this.#hasOnlyOldReplicas ? openStartOf(this.#history) : undefined;
    return open && { epoch: this.#history.epoch, start: open.start, mark: open.mark, batch: this.#batch };
  }

  #recordPosition(nodeId: string, position: DiskPosition, keptGroups: GroupSet | undefined): void {
    const known = this.#witness.positionOf(nodeId);
    this.#witness.record(nodeId, position);
    if (known === undefined || position.epoch <= known.epoch) return;
    // An only voter that goes on from an old copy uses terms and indexes again, so Raft cannot see where its learners differ.
    const reason = `its only voter, node ${shortId(nodeId)}, was started on an old copy of its data directory`;
    for (const group of groupsIn(keptGroups)) {
      const replica = this.#options.replicas().get(group);
      if (replica?.activeLog?.raft.isVoter === false)
        replica.quarantine(new RingfoldError('STORAGE_DAMAGED', reason));
    }
  }

  /** Returns the groups that this node goes on with. Its own configurations may date from before other voters took over. */
  #groupsToKeep(witnessNodeId: string, loneGroups: GroupSet | undefined): number[] {
    const replicas = this.#options.replicas();
    const groups = groupsIn(loneGroups);
    // The old record would shut the witness out for good, although that node has the later rows.
    if (groups.includes(CLUSTER_GROUP) && this.#options.cluster.member(witnessNodeId) === undefined)
      return [];
    return groups.filter((group) => {
      const stored = replicas.stored(group);
      return (
        stored === undefined ||
        (stored.log?.raft.isOnlyVoter !== false && !this.isOld(group, stored.replicaId))
      );
    });
  }

  #setVerdict(verdict: OldCopyVerdict | undefined): void {
    this.#verdict = verdict;
    this.#keptGroups = verdict && groupSetOf(verdict.keptGroups);
  }

  #giveUpReplicas(witnessNodeId: string, seen: DiskPosition, loneGroups: GroupSet | undefined): void {
    const { clock, logger } = this.#options;
    const replicas = this.#options.replicas();
    const keptGroups = this.#groupsToKeep(witnessNodeId, loneGroups);
    const oldGroups = replicas.places.groups().filter((group) => !keptGroups.includes(group));
    const oldReplicas = new Map(oldGroups.map((group) => [group, replicas.stored(group)!.replicaId]));
    this.#history = historyAfterLoss(this.#history, seen);
    this.#setVerdict({ foundAtMs: clock.nowMs(), oldReplicas, keptGroups });
    void this.#row.store();
    const partitions = this.rolledBackPartitions;
    const loss =
      partitions.length === 0
        ? ''
        : `. It is the only voter of ${counted(partitions.length, 'partition')}, whose later writes are lost`;
    logger.error(
      { witnessNodeId, partitions },
      `this data directory is an old copy: node ${shortId(witnessNodeId)} has seen a later state of it${loss}`,
    );
    replicas.suspendOld();
    this.#judgeHealth();
  }

  #judgeHealth(): void {
    if (this.#verdict === undefined) return;
    const replicas = this.#options.replicas();
    const groups = replicas.places.groups();
    const oldCount = groups.filter((group) => this.isOld(group, replicas.stored(group)!.replicaId)).length;
    this.#hasOnlyOldReplicas = oldCount > 0 && oldCount === groups.length;
    const message =
      'its data directory is an old copy, so it neither votes nor serves until the other nodes have replaced its replicas';
    this.#options.health.set('old_copy', oldCount > 0 ? message : undefined);
  }
}
