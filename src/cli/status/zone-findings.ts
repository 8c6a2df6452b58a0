import { votersOf } from '../../core/cluster/placement.js';
import { zoneOf } from '../../core/cluster/zones.js';
import { counted, printable } from '../../lib/text/printable.js';
import type { ClusterStatus } from './cluster-status.js';
import { numberRanges } from './number-ranges.js';
import { currentVoters } from './voter-findings.js';

const RANGES_LENGTH_MAX = 40;

/** Returns a warning for each zone whose loss would stop a partition that survives the loss of any one node. */
export function criticalZoneWarnings(status: ClusterStatus, isOnDatabase: boolean): string[] {
  const members = status.members.map(({ member }) => member).filter(({ status }) => status !== 'removed');
  return [...Map.groupBy(members, (member) => zoneOf(member))].flatMap(([zone, inZone]) => {
    const hasAll = inZone.length === members.length;
    // Nodes share a single machine in order to use its cores, or for a trial.
    if (inZone.length === 1 || (hasAll && inZone[0]!.zone === '')) return [];
    const loss = `losing ${printable(zone)} would stop`;
    if (isOnDatabase) return hasAll ? [`${loss} all partitions. Start a node in another zone`] : [];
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

function remedy({ members, partitions }: ClusterStatus): string {
  const active = members.map(({ member }) => member).filter(({ status }) => status === 'active');
  const zones = [...Map.groupBy(active, (member) => zoneOf(member)).values()];
  const isByHost = active.every(({ zone }) => zone === '');
  if (zones.length < 3)
    return `Run nodes ${isByHost ? 'on at least three hosts' : 'in at least three zones'}`;
  const voterCount = votersOf(partitions[0]!.placement).voters.length;
  const minority = Math.floor(voterCount / 2);
  const room = zones.reduce((sum, nodes) => sum + Math.min(nodes.length, minority), 0);
  if (room < voterCount) return 'Add nodes to the other zones';
  return 'Replicas were moved there by hand: move them to other zones';
}
