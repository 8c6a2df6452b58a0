import type { PartitionView } from '../../client/admin-types.js';
import { votersOf } from '../../core/cluster/placement.js';
import { groupBy } from '../../lib/collections/group-by.js';
import { counted, printable } from '../../lib/text/printable.js';
import type { ClusterStatus } from './cluster-status.js';
import { numberRanges } from './number-ranges.js';

const RANGES_LENGTH_MAX = 40;

/** Returns a warning for each zone whose loss would stop a partition that survives the loss of any one node. */
export function criticalZoneWarnings(status: ClusterStatus, isOnDatabase: boolean): string[] {
  const members = status.members.map(({ member }) => member).filter(({ status }) => status !== 'removed');
  const zoned = members.filter(({ zone }) => zone !== '');
  return [...groupBy(zoned, ({ zone }) => zone)].flatMap(([zone, inZone]) => {
    const loss = `losing zone '${printable(zone)}' would stop`;
    if (isOnDatabase) {
      const hasAll = inZone.length > 1 && inZone.length === members.length;
      return hasAll ? [`${loss} all partitions. Start a node in another zone`] : [];
    }
    const nodeIds = new Set(inZone.map(({ nodeId }) => nodeId));
    const needsZone = (voters: readonly string[]) =>
      voters.length > 2 && 2 * voters.filter((nodeId) => nodeIds.has(nodeId)).length >= voters.length;
    const stopped = status.partitions.filter((row) => needsZone(currentVoters(row)));
    if (stopped.length === 0) return [];
    const numbers = stopped.map(({ partition }) => partition);
    const isLasting = stopped.some(({ placement }) => needsZone(votersOf(placement).voters));
    const advice = isLasting ? remedy(status) : 'Wait until the replicas have moved';
    return [
      `${loss} ${counted(numbers.length, 'partition')} (${numberRanges(numbers, RANGES_LENGTH_MAX)}). ${advice}`,
    ];
  });
}

function currentVoters({ replicas }: PartitionView): string[] {
  return replicas.filter(({ role }) => role === 'voter').map(({ nodeId }) => nodeId);
}

function remedy({ members, partitions }: ClusterStatus): string {
  const active = members.map(({ member }) => member).filter(({ status }) => status === 'active');
  const zones = [...groupBy(active, ({ nodeId, zone }) => zone || nodeId).values()];
  if (zones.length < 3) return 'Run nodes in at least three zones';
  const voterCount = votersOf(partitions[0]!.placement).voters.length;
  const minority = Math.floor(voterCount / 2);
  const room = zones.reduce((sum, nodes) => sum + Math.min(nodes.length, minority), 0);
  if (room < voterCount) return 'Add nodes to the other zones';
  return 'Replicas were moved there by hand: move them to other zones';
}
