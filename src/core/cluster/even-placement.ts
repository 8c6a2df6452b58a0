import { crowding, type Site, spreadOver } from './zones.js';

/** The most by which two nodes' replica counts differ, unless zones or hosts require more. With 1, more would move. */
const GAP_MAX = 2;

/**
 * Returns each partition's nodes: the owner first, and last the one that can best spare its vote.
 * @param choices all nodes for each partition, the most preferred first
 */
export function placeEvenly(nodes: Site[], choices: Site[][], replicaCount: number): Site[][] {
  const replicas = choices.map((ranked) => spreadOver(ranked, replicaCount));
  // A single replica is also the owner, so it gets the owners' gap.
  evenOut(nodes, replicas, choices, Math.min(GAP_MAX, replicaCount));
  const owners = replicas.map((held) => held.slice(0, 1));
  evenOut(nodes, owners, replicas, 1);
  return replicas.map((held, partition) => {
    const rank = (node: Site) => (owners[partition]!.includes(node) ? 0 : crowding(node, held));
    return held.sort((one, other) => rank(one) - rank(other));
  });
}

/**
 * Changes `holders` until no node can pass a partition to one that has over `gapMax` fewer, directly or through a chain
 * of nodes that each pass one on. No move spreads a partition worse.
 *
 * A partition goes to its first choice below a fixed bound. Choosing the emptiest node instead would make every move
 * depend on all loads, so that one split would move dozens of replicas.
 */
function evenOut(nodes: Site[], holders: Site[][], choices: Site[][], gapMax: number): void {
  const held = new Map(nodes.map((node) => [node, new Set<number>()]));
  for (const [partition, some] of holders.entries()) for (const node of some) held.get(node)!.add(partition);
  const loadOf = (node: Site) => held.get(node)!.size;

  /** The search is breadth first, because the moves of a shortest chain never conflict. */
  function* chainsFrom(source: Site) {
    const chains = new Map<Site, [partition: number, from: Site, to: Site][]>([[source, []]]);
    for (const [from, chain] of chains)
      for (const partition of held.get(from)!) {
        const others = holders[partition]!.filter((node) => node !== from);
        for (const to of choices[partition]!) {
          if (chains.has(to) || others.includes(to) || crowding(to, others) > crowding(from, others))
            continue;
          chains.set(to, [...chain, [partition, from, to]]);
          yield { end: to, moves: chains.get(to)! };
        }
      }
  }

  function passOn(source: Site, bound: number): boolean {
    const chain = chainsFrom(source).find(({ end }) => loadOf(end) < bound);
    for (const [partition, from, to] of chain?.moves ?? []) {
      holders[partition] = holders[partition]!.map((node) => (node === from ? to : node));
      held.get(from)!.delete(partition);
      held.get(to)!.add(partition);
    }
    return chain !== undefined;
  }

  for (let open = nodes; open.length > 0;) {
    // Zones may keep partitions within a group of nodes, so each group is evened out around its own average.
    const fullest = open.reduce((most, node) => (loadOf(node) > loadOf(most) ? node : most));
    const reached = new Set([fullest, ...chainsFrom(fullest).map(({ end }) => end)]);
    const group = open.filter((node) => reached.has(node));
    const hasBelow = (bound: number) => group.some((node) => loadOf(node) < bound);
    if (!hasBelow(loadOf(fullest) - gapMax)) open = open.filter((node) => !reached.has(node));
    const low = Math.round(group.reduce((sum, node) => sum + loadOf(node), 0) / group.length - gapMax / 2);
    for (const bound of [low + gapMax, low])
      for (const node of group) while (loadOf(node) > bound && hasBelow(bound) && passOn(node, bound));
  }
}
