/**
 * Judges this node's disk and its contact with the cluster, and exchanges the result with the other members. A node is
 * well if it makes progress, not if it answers. The reports travel beside Raft's messages, which wait for the disk.
 *
 * Gossip and Raft's heartbeats are not enough, because a leader whose disk hangs still sends both. Each node judges
 * itself, because the cluster has no central scheduler. A stall does not end the process, because a single node must
 * survive a pause.
 *
 * - Safety never depends on a report. A node that has sent none yet counts as well.
 * - An overloaded node is not sick. Moving its work would overload the next one.
 * - Nodes probe their disks only while one of them is in doubt, so an idle cluster writes nothing.
 * - A node with a sick disk hands over only to a majority of well voters with much faster disks. Its own vote would
 *   come too late for an election. If all disks stall, the leaders stay and can still answer lookups.
 * - If a transfer fails, the leader asks for a successor and resigns. Neither step needs a write.
 * - A node without a majority is cut off only if it also lacks contact with a partition's leader. Otherwise it can
 *   serve everything. One partition without a leader makes no node sick.
 * - A node that keeps failing gets no partitions back for a while, because each further failure would cost a failover.
 *   The other nodes count its failures (`PeerHealth`), because a restart erases its own count.
 *
 * A sick node keeps its replicas and votes, so an operator must replace a disk that never recovers.
 */

import type { HealthReport } from '../../../core/raft/frame.js';
import { counted } from '../../../lib/text/printable.js';
import { UNUSED_KEY } from '../../../partition/rows/keys.js';
import type { BackgroundWrites } from '../../../ports/background-writes.js';
import type { Clock } from '../../../ports/clock.js';
import type { Logger } from '../../../ports/logger.js';
import type { NodeHealth } from '../../../ports/node-health.js';
import { advanceBrokenLinks, brokenLinksMessage, nodesToYieldTo } from '../../health/broken-links.js';
import { ClusterClock } from '../../health/cluster-clock.js';
import { linkReportOf, PeerHealth, UNKNOWN_INTERVALS } from '../../health/peer-health.js';
import type { KnownCluster } from '../cluster/known-cluster.js';
import type { GroupCommit } from '../commit/group-commit.js';
import { groupOf } from '../group-ids.js';
import type { GroupRuntime } from '../replica/group-runtime.js';
import { DISK_SICKNESSES, DiskHealth, INTERVAL_MS } from './disk-health.js';

export interface HealthJudgeOptions {
  clock: Clock;
  logger: Logger;
  cluster: KnownCluster;
  groups: Pick<GroupRuntime, 'timing' | 'frames' | 'hasLeader' | 'replicas'>;
  groupCommit: Pick<GroupCommit, 'totals' | 'stoppedBy' | 'isDiskInDoubt'>;
  writes: BackgroundWrites;
  /** Receives the verdict. */
  health: NodeHealth;
  /** A random 32-bit number. */
  processTag: number;
  /** The time between reports, and the unit of all bounds. Default: `INTERVAL_MS`, or a longer election timeout. */
  intervalMs: number | undefined;
  /** Called after the health of this node or of another one has changed. */
  onChange: () => void;
}

const FULL_DISK_MESSAGE =
  'its disk is full, or it has run out of open files. Free some space on the disk of its data directory';

export class HealthJudge {
  /** The reports also carry the nodes' clocks. */
  readonly clusterClock: ClusterClock;
  readonly #options: HealthJudgeOptions;
  readonly #intervalMs: number;
  readonly #disk: DiskHealth;
  #peers = new Map<string, PeerHealth>();
  /** The cluster record that `#peers` was made for. */
  #record: KnownCluster['record'];
  #accountsIndex = 0;
  #interval: { beganAtMs: number; tickedMs: number };
  #tickedMs = 0;
  /** The value of `#tickedMs` when this node last lacked contact. */
  #cutOffAtMs = 0;
  #sentAtMs = Number.NEGATIVE_INFINITY;
  /** The parts of the last report whose change is sent at once. */
  #sentVerdict = '';

  constructor(options: HealthJudgeOptions) {
    const { groups, groupCommit, clock, logger, cluster } = options;
    this.#options = options;
    this.#intervalMs = options.intervalMs ?? Math.max(INTERVAL_MS, groups.timing.electionTimeoutMs);
    this.#disk = new DiskHealth(groupCommit.totals, this.#intervalMs);
    this.#interval = { beganAtMs: clock.monotonicMs(), tickedMs: 0 };
    this.clusterClock = new ClusterClock({
      clock,
      logger,
      voterIds: () => clockVoterIds(cluster),
      readingLifetimeMs: UNKNOWN_INTERVALS * this.#intervalMs,
    });
  }

  // ---- this node

  get isSick(): boolean {
    return this.#options.health.isSick;
  }

  get isDiskSick(): boolean {
    return this.#disk.sickness !== undefined;
  }

  get isCutOff(): boolean {
    return this.#options.health.messageOf('cut_off') !== undefined;
  }

  /** Whether the group has shown a working leader lately, and that leader hears this node. */
  hasContact(group: number): boolean {
    const { groups, cluster } = this.#options;
    const leader = this.#peers.get(cluster.otherLeader(group) ?? '');
    if (leader !== undefined && (leader.isDeaf || this.isOutOfReach(leader.nodeId))) return false;
    return groups.hasLeader(group);
  }

  /** Whether this node's replica falls behind because of its disk, while a well node leads the group. */
  isLeftBehind(group: number): boolean {
    if (!this.isDiskSick && !this.#isDiskFull) return false;
    const leader = this.#options.cluster.otherLeader(group);
    return leader !== undefined && this.isWell(leader);
  }

  // ---- other nodes

  /** Whether frames pass between this node and the other one, which does not call itself sick. */
  isWell(nodeId: string): boolean {
    return this.#peers.get(nodeId)?.isWell ?? true;
  }

  isReached(nodeId: string): boolean {
    return this.#peers.get(nodeId)?.isReached ?? true;
  }

  /** Whether this node is cut off from the other one. Mere silence may be a pause there, which calls can outlast. */
  isOutOfReach(nodeId: string): boolean {
    return this.isCutOff && !this.isReached(nodeId);
  }

  /** Whether the other node would serve callers better than this sick one. */
  canTakeOver(nodeId: string): boolean {
    if (!this.isWell(nodeId)) return false;
    const report = this.#peers.get(nodeId)?.report;
    // Without a report, the other disk may be just as slow. Only a real hang is worth that risk.
    if (report === undefined)
      return !this.isDiskSick || this.#disk.pendingMs >= UNKNOWN_INTERVALS * this.#intervalMs;
    return this.#isElectable(report) && (!this.isDiskSick || this.#disk.isOutdoneBy(report.writeMs));
  }

  /** Whether the other node should get back the partitions that the placement wants it to lead. */
  deservesLeaders(nodeId: string): boolean {
    const peer = this.#peers.get(nodeId);
    return peer === undefined || !(peer.isSick || peer.isUnsteady);
  }

  /** The sick nodes that could not even hold a new replica. A disk that is merely slow is better than none. */
  get unusableNodeIds(): string[] {
    const isMerelySlow = ({ isDiskInDoubt, writeMs }: HealthReport) =>
      isDiskInDoubt && writeMs < this.#disk.stalledAfterMs;
    return this.#nodeIds(({ isSick, report }) => isSick && !isMerelySlow(report!) && !report!.needsReplicas);
  }

  /** The sick nodes whose disks are too slow to win an election. */
  get unelectableNodeIds(): string[] {
    return this.#nodeIds(({ isSick, report }) => isSick && !this.#isElectable(report!));
  }

  get unsteadyNodeIds(): string[] {
    return this.#nodeIds(({ isUnsteady }) => isUnsteady);
  }

  // ---- input

  recordFrame(fromNodeId: string, report: HealthReport | undefined): void {
    this.#peers.get(fromNodeId)?.recordFrame(report);
    if (report?.clock) this.clusterClock.receive(fromNodeId, report.clock);
  }

  /** Call it with each tick of the groups, so that a report shares its frame with their heartbeats. */
  tick(): void {
    const { timing, replicas } = this.#options.groups;
    const { tickMs } = timing;
    this.#tickedMs += tickMs;
    this.#followRecord();
    const peers = [...this.#peers.values()];
    this.#judgeDisk(peers, tickMs);
    this.#judgeContact(peers, tickMs / this.#intervalMs);
    for (const { group, log } of replicas.all()) log?.markLeftBehind(this.isLeftBehind(group));
    this.#judgeAccounts(peers);
    this.clusterClock.tick(tickMs);
    this.#sendReport();
  }

  /** An election must fit a write on the candidate and then one on a voter into its timeout. */
  #isElectable({ writeMs }: HealthReport): boolean {
    return 2 * writeMs <= this.#options.groups.timing.electionTimeoutMs;
  }

  #followRecord(): void {
    const { cluster } = this.#options;
    if (cluster.record === undefined || cluster.record === this.#record) return;
    const { accounts, sessions, index } = cluster.record;
    if (accounts !== this.#record?.accounts || sessions !== this.#record.sessions)
      this.#accountsIndex = index;
    this.#record = cluster.record;
    const peerOf = (nodeId: string) => this.#peers.get(nodeId) ?? new PeerHealth(nodeId, cluster.nodeId);
    this.#peers = new Map(cluster.otherNodeIds().map((nodeId) => [nodeId, peerOf(nodeId)]));
  }

  #judgeDisk(peers: readonly PeerHealth[], tickMs: number): void {
    const { clock, groupCommit, health, writes } = this.#options;
    const disk = this.#disk;
    disk.tick(tickMs);
    this.#interval.tickedMs += tickMs;
    if (this.#interval.tickedMs >= this.#intervalMs) {
      const nowMs = clock.monotonicMs();
      disk.endInterval((nowMs - this.#interval.beganAtMs) / this.#interval.tickedMs, usualWriteMs(peers));
      this.#interval = { beganAtMs: nowMs, tickedMs: 0 };
    }
    health.set('disk_full', this.#isDiskFull ? FULL_DISK_MESSAGE : undefined);
    // Set the new cause before the old one ends, so that the node does not look well in between.
    if (disk.sickness !== undefined) health.set(disk.sickness, diskMessage(disk, usualWriteMs(peers)));
    for (const cause of DISK_SICKNESSES) if (cause !== disk.sickness) health.set(cause, undefined);

    // All disks may fail together, so a node also probes its own while another one is in doubt.
    const needsProbes = disk.isInDoubt || peers.some(({ report }) => report?.isDiskInDoubt);
    const isProbeDue = needsProbes && disk.isIdle && groupCommit.stoppedBy === undefined;
    groupCommit.isDiskInDoubt = disk.isInDoubt || isProbeDue;
    // The group commit handles a failure.
    if (isProbeDue) writes.write((batch) => batch.delete(UNUSED_KEY)).catch(() => undefined);
  }

  #judgeContact(peers: readonly PeerHealth[], intervals: number): void {
    const isInMinority = this.#isInMinority(peers);
    for (const peer of peers) peer.advance(intervals, isInMinority || this.isCutOff);
    advanceBrokenLinks(peers, intervals);
    // Links take a moment to open after a start.
    if (this.#tickedMs < UNKNOWN_INTERVALS * this.#intervalMs) return;
    const reason = this.#whyCutOff(peers);
    if (reason !== undefined) this.#cutOffAtMs = this.#tickedMs;
    // A node's first frames say nothing about its other links, so wait for a round of reports.
    if (reason !== undefined || this.#tickedMs - this.#cutOffAtMs > this.#intervalMs)
      this.#options.health.set('cut_off', reason);
  }

  /** A well node applies a change in a moment. A sick one would go on forwarding the calls of revoked accounts. */
  #judgeAccounts(peers: readonly PeerHealth[]): void {
    const ownIndex = this.#record?.index ?? 0;
    this.#options.health.hasOutdatedAccounts =
      this.isSick && peers.some(({ report }) => (report?.accountsIndex ?? 0) > ownIndex);
  }

  /** Any other failure of a write ends the process. */
  get #isDiskFull(): boolean {
    return this.#options.groupCommit.stoppedBy?.code === 'STORAGE_FULL';
  }

  #whyCutOff(peers: readonly PeerHealth[]): string | undefined {
    const lacksContact = () =>
      this.#record?.partitions.some(
        ({ start, end }, partition) => start < end && !this.hasContact(groupOf(partition)),
      );
    if (this.#isInMinority(peers) && lacksContact()) {
      const unreached = counted(peers.filter(({ isReached }) => !isReached).length, 'node');
      return `it is cut off from ${unreached}, and has no majority. If they run, check the network between the peer ports`;
    }
    const others = nodesToYieldTo(peers, this.#options.cluster.nodeId, this.isCutOff);
    if (others.length === 0) return undefined;
    return brokenLinksMessage(others);
  }

  /** Whether this node reaches no majority of the members. Dead members do not count, because they are replaced. */
  #isInMinority(peers: readonly PeerHealth[]): boolean {
    const unreached = peers.filter(({ isReached }) => !isReached);
    const missed = unreached.filter(({ nodeId }) => this.#options.cluster.member(nodeId)?.status !== 'dead');
    return missed.length >= 1 + peers.length - unreached.length;
  }

  #sendReport(): void {
    const { clock, groups, processTag, onChange } = this.#options;
    const report: HealthReport = {
      processTag,
      isSick: this.isSick,
      needsReplicas: this.#options.health.isSickOnlyFor('old_copy'),
      isDiskInDoubt: this.#disk.isInDoubt,
      writeMs: this.#disk.writeMs,
      accountsIndex: this.#accountsIndex,
      ...linkReportOf([...this.#peers.values()]),
    };
    const verdict = `${report.isSick} ${report.needsReplicas} ${report.isDiskInDoubt} ${report.unheardNodeIds} ${report.doubtedNodeIds}`;
    const hasChanged = verdict !== this.#sentVerdict;
    // Go by the clock, because a busy node has fewer ticks and must not seem silent.
    const nowMs = clock.monotonicMs();
    const isDue = groups.timing.isBeat && nowMs - this.#sentAtMs >= this.#intervalMs - groups.timing.tickMs;
    for (const nodeId of this.#peers.keys())
      if (hasChanged || isDue || this.clusterClock.isReportDue(nodeId))
        groups.frames.health(nodeId, { ...report, clock: this.clusterClock.reportTo(nodeId) });
    if (!hasChanged && !isDue) return;
    this.#sentAtMs = nowMs;
    this.#sentVerdict = verdict;
    if (hasChanged) onChange();
  }

  #nodeIds(isWanted: (peer: PeerHealth) => boolean): string[] {
    return [...this.#peers.values()].filter(isWanted).map(({ nodeId }) => nodeId);
  }
}

/** Dead members do not vote, because they are replaced. A record from before this node has joined is no guide. */
function clockVoterIds(cluster: KnownCluster): string[] | undefined {
  if (cluster.member(cluster.nodeId) === undefined) return undefined;
  return cluster.others().flatMap(({ nodeId, status }) => (status === 'dead' ? [] : nodeId));
}

/** Returns the duration that at least half of all nodes keep to, if this node is the slowest. */
function usualWriteMs(peers: readonly PeerHealth[]): number | undefined {
  // A node that is sick for another cause, such as a full disk, has an outdated duration.
  const durations = peers.flatMap(({ report }) =>
    report && (!report.isSick || report.isDiskInDoubt) ? report.writeMs : [],
  );
  return durations.sort((one, other) => one - other)[Math.floor(durations.length / 2)];
}

function diskMessage(
  { sickness, writeMs, stalledAfterMs }: DiskHealth,
  othersWriteMs: number | undefined,
): string {
  const comparison =
    othersWriteMs === undefined ? '' : `, against ${Math.max(1, othersWriteMs)} ms on other nodes`;
  const symptom =
    sickness === 'disk_stalled'
      ? `its disk has stalled: a write has taken more than ${stalledAfterMs} ms`
      : `its disk is slow: a write takes ${writeMs} ms${comparison}`;
  return `${symptom}. Check the disk of its data directory`;
}
