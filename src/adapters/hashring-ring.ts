import HashRing from 'hashring';
import type { MakeRing } from '../ports/ring.js';

/** hashring puts four points on the ring for each vnode. With 800 points for each node, the arcs are nearly equal. */
const VNODES = 200;

/**
 * Rings of npm `hashring` (ketama: MD5). Where a node's points fall depends on its id alone.
 *
 * package.json pins its exact version. Each node computes the placement itself, so two nodes whose versions put a point
 * differently would disagree about where a partition belongs.
 */
export const makeHashringRing: MakeRing = (nodeIds) => {
  // Sorted, so that the same node wins if two points collide. Each node gets its own count of vnodes: from a shared
  // count hashring computes shares, and in floating point three thirds of 200 are less than 200.
  const servers = Object.fromEntries([...nodeIds].sort().map((nodeId) => [nodeId, { vnodes: VNODES }]));
  const ring = new HashRing(servers);
  return {
    preference: (key, count) => (count === 0 ? [] : ring.range(key, count)),
  };
};
