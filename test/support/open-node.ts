import { makeHashringRing } from '../../src/adapters/hashring-ring.js';
import { MemoryStore } from '../../src/adapters/memory/memory-store.js';
import { sha256Digest } from '../../src/adapters/sha256-digest.js';
import { systemClock } from '../../src/adapters/system-clock.js';
import type { CallContext } from '../../src/core/customer-store.js';
import type { RingfoldError } from '../../src/core/errors.js';
import { customerModel } from '../../src/core/model/index.js';
import type { Model } from '../../src/core/model/model.js';
import { RaftEngine } from '../../src/engines/raft/raft-engine.js';
import type { Clock } from '../../src/ports/clock.js';
import type { KeyValueStore } from '../../src/ports/key-value-store.js';
import type { Logger } from '../../src/ports/logger.js';
import type { Storage } from '../../src/ports/storage.js';
import { RingfoldNode } from '../../src/service/node.js';
import type { FeatureSet, NodeFeatures } from '../../src/service/node-features.js';
import { SHOP, type ShopNode } from '../../src/service/shop/shop.js';
import { nobody, nobodyKnown } from './nobody.js';
import type { RaftNodeParts, RaftNodeSettings } from './raft-node.js';
import { seededRandom } from './seeds.js';
import { openTestStorage } from './test-storage.js';

export const testSettings: RaftNodeSettings = {
  partitions: 4,
  replicationFactor: 3,
  zone: '',
  join: [],
  bootstrap: false,
  foldCacheBytes: 1024 * 1024,
  customerCacheBytes: 1024 * 1024,
  mailboxRequestsMax: 1000,
  appendBytesMax: 16 * 1024 * 1024,
  batchBytesMax: 1024 * 1024,
  tailBytesPerPartition: 64 * 1024,
  logTailBytesPerPartition: 64 * 1024,
  scanConcurrency: 2,
  eraseWithinMs: 3_600_000,
  deriveIntervalMs: 100,
  heartbeatMs: 100,
  electionTimeoutMs: 500,
  replaceAfterMs: 300_000,
  snapshotBytesPerSecond: 64 * 1024 * 1024,
  concurrentMoves: 4,
  splitSizeBytes: 0,
};

export const silentLogger: Logger = { debug() {}, info() {}, warn() {}, error() {} };

export const anyCall: CallContext = { principal: 'test', deadlineMs: Number.POSITIVE_INFINITY };

export interface TestNodeOptions {
  store?: KeyValueStore;
  /** Default: `openTestStorage`. */
  openStorage?: (store: KeyValueStore) => Promise<Storage>;
  settings?: Partial<RaftNodeSettings>;
  model?: Model;
  clock?: Clock;
  logger?: Logger;
  jobObserver?: RaftNodeParts['jobObserver'];
  onFatal?: (error: RingfoldError) => void;
  hasRoom?: () => Promise<boolean>;
  reopen?: () => Promise<Storage>;
  /** Replaces any other part, such as the peers of a node that is not alone. */
  parts?: Partial<RaftNodeParts>;
}

/** A node on a store in memory, or on the given one. */
export function openTestNode(options: TestNodeOptions = {}): Promise<ShopNode> {
  return openTestNodeWith(SHOP, options);
}

export async function openTestNodeWith<Features extends NodeFeatures>(
  featureSet: FeatureSet<Features>,
  options: TestNodeOptions,
): Promise<RingfoldNode<Features>> {
  const store = options.store ?? new MemoryStore();
  const openStorage = () => (options.openStorage ?? openTestStorage)(store);
  const parts = {
    storage: await openStorage(),
    reopen: options.reopen ?? openStorage,
    hasRoom: options.hasRoom ?? (async () => true),
    model: options.model ?? customerModel,
    clock: options.clock ?? systemClock,
    random: seededRandom,
    digest: sha256Digest,
    softwareVersion: 'test',
    logger: options.logger ?? silentLogger,
    jobObserver: options.jobObserver,
    peers: () => nobody,
    membership: () => nobodyKnown,
    advertised: (address: string) => address,
    resolve: async (address: string) => address,
    makeRing: makeHashringRing,
    onFatal:
      options.onFatal ??
      ((error: RingfoldError) => {
        throw error;
      }),
    ...options.parts,
  };
  const settings = { ...testSettings, ...options.settings };
  const node = await RingfoldNode.open(await RaftEngine.create(parts, settings), featureSet, parts, settings);
  // Tests use the node's parts without starting it.
  await node.admission.verdict();
  return node;
}
