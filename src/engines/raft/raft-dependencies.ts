import type { RingfoldError } from '../../core/errors.js';
import type { Model } from '../../core/model/model.js';
import type { Clock } from '../../ports/clock.js';
import type { Logger } from '../../ports/logger.js';
import type { Membership } from '../../ports/membership.js';
import type { PeerTransport } from '../../ports/peer-transport.js';
import type { Random } from '../../ports/random.js';
import type { MakeRing } from '../../ports/ring.js';
import type { Storage } from '../../ports/storage.js';
import type { MessageBounds } from './replica/raft-timing.js';
import type { ReplicaObserver } from './replica/replica-observer.js';

/** The settings of the Raft engine. src/config/options.ts has their meanings, defaults and ranges. */
export interface RaftSettings {
  partitions: number;
  replicationFactor: number;
  zone: string;
  /** Gossip addresses of the cluster to join. If empty, a new node founds its own cluster. */
  join: readonly string[];
  bootstrap: boolean;
  mailboxRequestsMax: number;
  batchBytesMax: number;
  logTailBytesPerPartition: number;
  eraseWithinMs: number;
  heartbeatMs: number;
  electionTimeoutMs: number;
  confirmEveryRead?: boolean;
  replaceAfterMs: number;
  snapshotBytesPerSecond: number;
  concurrentMoves: number;
  splitSizeBytes: number;
  /** Limits on Raft's append messages. Only the simulator sets them, so that its short runs reach the limits. */
  messageBounds?: MessageBounds;
  /** The time between health reports. Only the simulator sets it, so that its short faults make nodes sick. */
  healthIntervalMs?: number;
}

/** The ports and adapters that the Raft engine runs on. */
export interface RaftParts {
  storage: Storage;
  /** Opens the store again after `storage` was closed. */
  reopen: () => Promise<Storage>;
  hasRoom: () => Promise<boolean>;
  /** Returns the free space on the store's disk. Absent for a store in memory. */
  freeBytes?: () => number;
  /** Throws if the store's files are no longer in their place. Absent for a store in memory. */
  checkFiles?: () => void;
  /** Lists the copies of data that a recovery has left beside the store. Absent for a store in memory. */
  recoveryCopies?: () => Promise<string[]>;
  /** Marks the data directory so that software without this feature level refuses it. Absent for a store in memory. */
  keepOlderSoftwareOut?: (featureLevel: number) => Promise<void>;
  model: Model;
  clock: Clock;
  random: Random;
  logger: Logger;
  /** Creates the transport once the node knows its identity. */
  peers: (self: NodeSelf) => PeerTransport;
  membership: (self: NodeSelf) => Membership;
  /** Returns a bound address in the form in which other nodes reach it. */
  advertised: (address: string) => string;
  /** Resolves `host:port` to `ip:port`, as gossip names nodes. Returns undefined if the name cannot be resolved now. */
  resolve: (address: string) => Promise<string | undefined>;
  makeRing: MakeRing;
  /** Only simulations set this. */
  observer?: ReplicaObserver;
  /** Called when the node cannot continue and the process should end. */
  onFatal: (error: RingfoldError) => void;
}

/** The node's identity, for the peer transport and gossip. */
export interface NodeSelf {
  readonly nodeId: string;
  /** Returns an empty string until the node belongs to a cluster. */
  readonly clusterId: () => string;
  /** Whether that node gets a link if it runs older software. */
  readonly admitsPreviousRelease: (nodeId: string) => boolean;
  readonly zone: string;
}
