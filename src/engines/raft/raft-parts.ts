import type { RingfoldError } from '../../core/errors.js';
import type { Model } from '../../core/model/model.js';
import type { Clock } from '../../ports/clock.js';
import type { Logger } from '../../ports/logger.js';
import type { Membership } from '../../ports/membership.js';
import type { PeerTransport } from '../../ports/peer-transport.js';
import type { Random } from '../../ports/random.js';
import type { MakeRing } from '../../ports/ring.js';
import type { Storage } from '../../ports/storage.js';
import type { ReplicaObserver } from './replica/replica-observer.js';

/** The settings of the Raft engine. src/config.ts has their meanings, defaults and ranges. */
export interface RaftSettings {
  partitions: number;
  replicationFactor: number;
  zone: string;
  /** Gossip addresses of nodes whose cluster this one is to join. Empty: a new node founds a cluster of its own. */
  join: readonly string[];
  bootstrap: boolean;
  mailboxRequestsMax: number;
  batchBytesMax: number;
  logTailBytesPerPartition: number;
  eraseWithinMs: number;
  heartbeatMs: number;
  electionTimeoutMs: number;
  replaceAfterMs: number;
  snapshotBytesPerSecond: number;
  concurrentMoves: number;
  splitSizeBytes: number;
}

/** What the Raft engine is made of. */
export interface RaftParts {
  storage: Storage;
  /** Opens the store again after `storage` was closed. */
  reopen: () => Promise<Storage>;
  hasRoom: () => Promise<boolean>;
  /** On the disk of the store. Absent where it is in memory. */
  freeBytes?: () => number;
  /** Keeps out software that does not know this feature level. Absent where nothing outlives the process. */
  keepOlderSoftwareOut?: (featureLevel: number) => Promise<void>;
  model: Model;
  clock: Clock;
  random: Random;
  logger: Logger;
  /** Made once the node knows who it is. */
  peers: (self: NodeSelf) => PeerTransport;
  membership: (self: NodeSelf) => Membership;
  /** An address that was bound, as others reach it. */
  advertised: (address: string) => string;
  /** A name and port as `ip:port`, as gossip names nodes; undefined: it cannot be found at the moment. */
  resolve: (address: string) => Promise<string | undefined>;
  makeRing: MakeRing;
  /** Told what replicas do: for simulations. */
  observer?: ReplicaObserver;
  /** The node cannot go on; the process should end. */
  onFatal: (error: RingfoldError) => void;
}

/** Who the node is, for those who speak for it. */
export interface NodeSelf {
  readonly nodeId: string;
  /** Empty while it belongs to no cluster. */
  readonly clusterId: () => string;
  readonly zone: string;
}
