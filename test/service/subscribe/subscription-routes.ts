import { encodeCursor } from '../../../src/codec/checkpoint.js';
import { equalKeyRanges } from '../../../src/core/key-range.js';
import { PartitionMap } from '../../../src/core/partition-map.js';
import type { Partition } from '../../../src/partition/partition.js';
import type { Catalog, Ownership } from '../../../src/ports/engine.js';
import { NodeHealth } from '../../../src/ports/node-health.js';
import type { SubscriptionRoutes } from '../../../src/service/subscribe/subscription-routes.js';
import { silentLogger } from '../../support/open-node.js';

interface Layout extends Pick<Ownership, 'ownerOf' | 'readersOf'> {
  partitions: number;
  /** Default: only the readers have copies. */
  hasOtherCopies?: Ownership['hasOtherCopies'];
  /** The committed index of a partition that node `a` owns. */
  readIndex(partition: number): Promise<number>;
}

/** Node `a` of cluster `c`, with owners and copies as a test lays them out. */
export function laidOut({
  partitions,
  readIndex,
  ownerOf,
  readersOf,
  hasOtherCopies = (number) => readersOf(number).length > 1,
}: Layout): Pick<SubscriptionRoutes, 'engine' | 'directory'> {
  const map = new PartitionMap(equalKeyRanges(partitions));
  const ownership: Partial<Ownership> = {
    map,
    ownerOf,
    readersOf,
    hasOtherCopies,
    follow: () => () => undefined,
  };
  return {
    engine: {
      nodeId: 'a',
      catalog: { clusterId: 'c' } as Catalog,
      ownership: ownership as Ownership,
      health: new NodeHealth(silentLogger),
    },
    directory: {
      partition: (number) => ({ readIndex: () => readIndex(number), encodeCursor }) as unknown as Partition,
    },
  };
}
