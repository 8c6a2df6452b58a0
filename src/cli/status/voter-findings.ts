/** Findings about the voters of the partitions: how many disks a write is on, and which failures a cluster survives. */
import type { PartitionView } from '../../client/admin-types.js';
import { voterCountOf } from '../../core/cluster/placement.js';
import { shortId } from '../../core/short-id.js';
import { counted } from '../../lib/text/printable.js';
import { type ClusterStatus, isSick, type MemberStatusView } from './cluster-status.js';
import type { Finding } from './finding.js';
import { partitionNames } from './number-ranges.js';

/** With fewer members the loss of any one is the loss of a majority. */
export const TOLERANT_MEMBERS_MIN = 3;

const LOSS = 'part of the data is unavailable';

/**
 * Reports partitions that have lost their majority. Such a partition may still list its last leader, because too few
 * voters are left to elect another.
 */
export function withoutMajority(status: ClusterStatus): Finding[] {
  const down = status.members.filter((view) => isDown(view) && view.member.status !== 'removed');
  const downIds = down.map(({ member }) => member.nodeId);
  const numbers = status.partitions.flatMap((row) => {
    const all = currentVoters(row);
    const lost = all.filter((nodeId) => downIds.includes(nodeId));
    return lost.length > 0 && 2 * lost.length >= all.length ? [row.partition] : [];
  });
  if (numbers.length === 0) return [];
  const message =
    `no majority for ${partitionNames(numbers)}: appends and reads there fail. Start the nodes that are down` +
    (downIds.length === 1 ? secondVoterAdvice(status, numbers, downIds[0]!) : '');
  return [{ severity: 'problem', kind: 'no_majority', message, partitions: numbers }];
}

/** One of two voters cannot replace the other. Returns the way out as a further sentence, if these partitions need it. */
export function secondVoterAdvice(
  { partitions }: ClusterStatus,
  numbers: readonly number[],
  lostId: string,
): string {
  const pair = partitions
    .filter(({ partition }) => numbers.includes(partition))
    // Without a leader, a node that has restarted knows only the placement.
    .map((row) => (row.replicas.length > 0 ? currentVoters(row) : row.placement))
    .find((nodeIds) => nodeIds.length === 2 && nodeIds.includes(lostId));
  const otherId = pair?.find((nodeId) => nodeId !== lostId);
  if (otherId === undefined) return '';
  return (
    `. If the data of node ${shortId(lostId)} is lost for good, stop all nodes, and run ` +
    `\`ringfold recover --force-new-cluster\` on node ${shortId(otherId)}`
  );
}

export function voters(status: ClusterStatus): Finding[] {
  const possible = votersPossible(status);
  // Only a leader announces a partition's replicas, so none are known until there has been one.
  const known = status.partitions.filter(({ replicas }) => replicas.length > 0);
  const counts = [...Map.groupBy(known, (row) => currentVoters(row).length)]
    .toSorted(([a], [b]) => a - b)
    .flatMap(([count, rows]): Finding[] => {
      const numbers = rows.map((row) => row.partition);
      const what = `${partitionNames(numbers)} ${numbers.length === 1 ? 'has' : 'have'} ${counted(count, 'voter')}`;
      if (count < possible) {
        const message = `${what} instead of ${possible}${count === 1 ? ', so a write there is on one disk' : ''}`;
        return [{ severity: 'problem', kind: 'too_few_voters', message }];
      }
      if (count % 2 !== 0 || count === 2) return [];
      const message = `${what}. An even number is normal while a replica moves`;
      return [{ severity: 'warning', kind: 'even_voters', message }];
    });
  return [...counts, ...waitingDrain(status)];
}

/** A drain that would leave two voters waits until both of them run. */
function waitingDrain({ members, replicationFactor }: ClusterStatus): Finding[] {
  const staying = members.filter(({ member }) => member.status === 'active' || member.status === 'dead');
  const draining = members.find(({ member }) => member.status === 'draining' && member.replicas > 0);
  const missing = staying.find((view) => !isThere(view));
  const voterCount = voterCountOf(Math.min(staying.length, replicationFactor));
  if (voterCount !== 2 || draining === undefined || missing === undefined) return [];
  const message =
    `the drain of node ${shortId(draining.member.nodeId)} waits for node ${shortId(missing.member.nodeId)}, ` +
    'so that each write stays on two disks. Start that node, add another one, or drain it too';
  return [{ severity: 'warning', kind: 'drain_waits', message }];
}

/** The most voters that the active members can hold. */
function votersPossible({ members, replicationFactor }: ClusterStatus): number {
  const active = members.filter(({ member }) => member.status === 'active').length;
  return voterCountOf(Math.min(active, replicationFactor));
}

/**
 * Checks that the cluster can survive a failure. A small cluster gets a warning, since it may be intended. A larger one
 * with too few nodes left is a problem.
 */
export function tolerance(status: ClusterStatus): Finding[] {
  const { members, replicationFactor } = status;
  // More nodes would only make a mistaken cluster permanent.
  if (members.some(({ node }) => node?.sicknesses?.some(({ cause }) => cause === 'other_cluster'))) return [];
  const running = members.filter(isThere);
  const well = running.filter((view) => !isSick(view));
  // A sick minority has stepped aside. If more nodes are sick, they go on working.
  const there = 2 * well.length > running.length ? well.length : running.length;
  if (replicationFactor < TOLERANT_MEMBERS_MIN) {
    const message = `NOT FAULT-TOLERANT: each partition has only ${counted(replicationFactor, 'replica')}. If a node fails, ${LOSS}. With three nodes or more, run \`ringfold replication-factor 3\``;
    return [{ severity: 'warning', kind: 'no_tolerance', message }];
  }
  const present = members.filter(({ member }) => member.status !== 'removed').length;
  if (present < TOLERANT_MEMBERS_MIN) return [tooSmall(present, status)];
  if (there < TOLERANT_MEMBERS_MIN) {
    const message = `NOT FAULT-TOLERANT: only ${there} of ${present} nodes left. If another one fails, ${LOSS}`;
    return [{ severity: 'problem', kind: 'no_tolerance', message }];
  }
  const possible = votersPossible(status);
  if (possible >= replicationFactor) return [];
  const message = `each partition has ${possible} voters instead of ${replicationFactor}. Add more nodes`;
  return [{ severity: 'warning', kind: 'too_few_nodes', message }];
}

function tooSmall(present: number, status: ClusterStatus): Finding {
  const { members, partitions } = status;
  const hasOneDisk = partitions.some((row) => currentVoters(row).length === 1);
  const ofTwo = hasOneDisk
    ? `A write is on one disk, and if a node fails, ${LOSS}`
    : 'If either stops, the whole cluster stops';
  const what =
    present === 1
      ? 'there is only one node. If its disk fails, the data is lost'
      : `there are only ${present} nodes. ${ofTwo}`;
  // Gossip may not report a node as failed, for example while a new node has its address.
  const silent = members.find(({ member, node }) => member.status !== 'removed' && node === undefined);
  const numbers = partitions.map(({ partition }) => partition);
  const remedy =
    (silent && secondVoterAdvice(status, numbers, silent.member.nodeId)) ||
    `. Start ${counted(TOLERANT_MEMBERS_MIN - present, 'more node')} with --join`;
  const message = `NOT FAULT-TOLERANT: ${what}${remedy}`;
  return { severity: 'warning', kind: 'no_tolerance', message };
}

export function currentVoters({ replicas }: PartitionView): string[] {
  return replicas.filter(({ role }) => role === 'voter').map(({ nodeId }) => nodeId);
}

function isDown({ member }: MemberStatusView): boolean {
  return member.health === 'failed' || member.health === 'left';
}

export function isThere(view: MemberStatusView): boolean {
  return view.member.status === 'active' && !isDown(view);
}
