import type { Preferences } from './assign-replicas.js';

export interface ReplicaSpread {
  /** The node numbers of each partition: the owner, and then the others in order of preference. */
  readonly replicas: readonly (readonly number[])[];
  readonly preferences: Preferences;
  /** The zone number of each node. */
  readonly zones: readonly number[];
  /** Returns the largest share of `total` that one of `nodeCount` nodes gets. It is at least the average. */
  readonly loadMax: (total: number, nodeCount: number) => number;
}

/**
 * Moves replicas out of crowded zones until each partition is spread as evenly as the zones' sizes allow, however many
 * replicas the nodes of a small zone get. Owners stay, and so does every partition that is spread already.
 */
export function spreadReplicas({ replicas, preferences, zones, loadMax }: ReplicaSpread): number[][] {
  const loads = zones.map(() => 0);
  for (const node of replicas.flat()) loads[node]!++;
  return replicas.map((before, partition) => {
    let held = [...before];
    for (;;) {
      const source = mostCrowded(held, zones);
      const targets = lessCrowded(source, held, zones);
      if (targets.length === 0) break;
      // Take the ring's most preferred node that is below the load bound. Taking the least loaded node would move many
      // replicas at every change.
      const total = targets.reduce((sum, node) => sum + loads[node]!, 1);
      const roomy = targets.filter((node) => loads[node]! < loadMax(total, targets.length));
      const target = preferences(partition, zones.length).find((node) => roomy.includes(node))!;
      loads[source]!--;
      loads[target]!++;
      held = [...held.filter((node) => node !== source), target];
    }
    if (held.length % 2 === 1) return held;
    // The last of an even number may not vote, so it must come from the zone that can best spare a vote.
    const learner = mostCrowded(held, zones);
    return [...held.filter((node) => node !== learner), learner];
  });
}

/** Returns the last of the nodes whose zones have the most replicas. */
function mostCrowded(held: readonly number[], zones: readonly number[]): number {
  const counts = held.map((node) => countInZoneOf(node, held, zones));
  return held[counts.lastIndexOf(Math.max(...counts))]!;
}

/** Returns the free nodes of the emptiest zones, or none if moving `source` there would not improve the spread. */
function lessCrowded(source: number, held: readonly number[], zones: readonly number[]): number[] {
  for (let count = 0; count < countInZoneOf(source, held, zones) - 1; count++) {
    const free = [...zones.keys()].filter(
      (node) => !held.includes(node) && countInZoneOf(node, held, zones) === count,
    );
    if (free.length > 0) return free;
  }
  return [];
}

function countInZoneOf(node: number, held: readonly number[], zones: readonly number[]): number {
  return held.filter((other) => zones[other] === zones[node]).length;
}
