/**
 * The seam between a node and what makes its data durable. An engine gives each partition storage and a `PartitionLog`,
 * says which node owns which partition, keeps the catalog, and carries calls between nodes. Everything else exists
 * once, above it. A seam at the level of calls would need every feature twice. Code that needs only one part takes only
 * that part.
 *
 * Like this one, the other ports are interfaces that the wiring fills. They stand for storage, the network between
 * nodes, time and chance, so that the simulator can replace those.
 *
 * Gossip and the hash ring lie in `adapters` and not in an engine, because they use timers and packages that a
 * simulated node must not. Raft's message types lie in `core/raft`, because `codec` encodes them and imports no engine.
 */

import type { ClusterRecord } from '../core/cluster/cluster-record.js';
import type { ClusterCommand } from '../core/cluster/commands.js';
import type { Placement } from '../core/cluster/placement.js';
import type { ModelDeclaration } from '../core/cluster/recorded-model.js';
import type {
  ClusterAdmin,
  DatabaseStatus,
  MemberView,
  MoveRequest,
  PartitionView,
  ReplicaStatus,
  SplitRequest,
  SplitView,
} from '../core/cluster-admin.js';
import type { RingfoldError } from '../core/errors.js';
import type { PartitionMap } from '../core/partition-map.js';
import type { BackgroundWrites } from './background-writes.js';
import type { Cancel } from './clock.js';
import type { ClusterTime } from './cluster-time.js';
import type { Metrics } from './metrics.js';
import type { NodeHealth } from './node-health.js';
import type { PeerCallContext, PeerCallOptions } from './peer-transport.js';
import type { PartitionStorage } from './storage.js';

/** What a node needs from the Raft engine or the PostgreSQL engine. */
export interface Engine<Partitions = never> {
  readonly nodeId: string;
  readonly catalog: Catalog;
  readonly ownership: Ownership;
  readonly peers: Peers;
  /** The rows of the partitions on this node. Only the engine changes them. */
  readonly storage: PartitionStorage;
  readonly writes: BackgroundWrites;
  readonly admin: EngineAdmin;
  readonly health: NodeHealth;
  /** Everything above the engine takes its time from this clock. */
  readonly clock: ClusterTime;
  /** Absent if the engine never holds calls back. */
  readonly callGate?: CallGate;
  /** Why the engine cannot do its share of the cluster's work, besides `health`. Empty when it can. */
  readonly unreadyReasons: readonly string[];
  /** Whether the node should get callers although some partitions do not work. Orchestrators count it as available. */
  readonly isPartlyReady: boolean;
  /**
   * Opens the partitions that are stored for this node. From now on the engine creates and replaces the entries of
   * `partitions`, and attaches a log to each. After a failure the engine has stopped.
   * @throws INVALID_MODEL, STORAGE_DAMAGED, STORAGE_FULL, STORAGE_FAILED
   */
  open(partitions: Partitions): Promise<void>;
  /**
   * Joins the other nodes and starts the engine's timers. A node whose model the cluster refuses becomes no member.
   * @throws ADDRESS_IN_USE, INVALID_CONFIGURATION, INVALID_MODEL
   */
  start(addresses: ServiceAddresses, model: ModelDeclaration): Promise<void>;
  /** Passes this node's partitions to other nodes, as far as it can in time, so that nobody waits for a failover. */
  handOver(withinMs: number): Promise<void>;
  /** Finishes the write in progress, answers its callers, and releases the storage. Idempotent. */
  close(): Promise<void>;
  /** Starts to record metrics, and reports the engine's own metrics at each scrape. */
  meter(metrics: Metrics): void;
}

/** Where this node's services are reached, each as `host:port`. */
export interface ServiceAddresses {
  client: string;
  control: string;
}

/** What the whole cluster has agreed on. This node's copy may lag. */
export interface Catalog {
  /** Empty while the node belongs to no cluster. */
  readonly clusterId: string;
  /** Members, accounts, origins and the last restore. Undefined while the node has no copy. */
  readonly record: ClusterRecord | undefined;
  /** The highest level that this node has seen. It never falls, even while the record is missing. */
  readonly featureLevel: number;
  /** Calls `listener` with each new record, before any partition is opened by it. */
  follow(listener: (record: ClusterRecord) => void): Cancel;
  /**
   * Resolves once the cluster has agreed on the change. After a change of accounts or sessions, or a restore, the result
   * is the index of a record that has the change. After other commands it may be that of an earlier record.
   * @throws the error that the record refuses the command with; UNAVAILABLE
   */
  propose(command: ClusterCommand): Promise<number>;
  /**
   * @param what the cluster cannot do below that level, for the message
   * @throws INVALID_ARGUMENT if the cluster lacks the level, UNAVAILABLE if this node may only lag
   */
  requireLevel(featureLevel: number, what: string): Promise<void>;
  /** Returns the error to report: `error`, or UNAVAILABLE in place of a refusal for a level that the cluster may have. */
  confirmRefusal(error: unknown): Promise<unknown>;
}

/**
 * Which node serves which partition, as far as this node knows. Answers may be stale: a node that is asked for a
 * partition that it does not own refuses with NOT_OWNER.
 */
export interface Ownership {
  /**
   * The partition map. It includes splits that are done on this node and not yet in the record. Empty while the node
   * belongs to no cluster.
   */
  readonly map: PartitionMap;
  /** The node that takes the partition's writes. It may be this one. Undefined if none is known. */
  ownerOf(partition: number): string | undefined;
  /** Like `hasContact`, but false as soon as a failover begins. `ownerOf` may still name the silent owner. */
  hearsOwner(partition: number): boolean;
  /** Whether this node takes the partition's writes, and so does its background work. */
  owns(partition: number): boolean;
  /** Whether this node owns the partition or is in contact with its owner. It stays true during a routine failover. */
  hasContact(partition: number): boolean;
  /** The nodes that can serve stale reads and feeds of the partition, best first. Failed nodes are left out. */
  readersOf(partition: number): string[];
  /** Whether another node has, or should have, a copy that can stand in for a damaged one. */
  hasOtherCopies(partition: number): boolean;
  /** The NOT_OWNER error for a request that this node cannot serve. It names the owner if that is known. */
  notOwner(partition: number): RingfoldError;
  /** Calls `listener` after the map, an owner or the copies of a partition have changed. */
  follow(listener: () => void): Cancel;
}

/** Keeps callers' writes and reads from a node that must not serve yet. */
export interface CallGate {
  readonly isOpen: boolean;
  /** Whether a new cluster still lacks its other hosts. Only this closes the gate to a restore. */
  readonly isFounding?: boolean;
  /** Waits until a call may go on. Calls pass in their order. @throws UNAVAILABLE */
  pass(): Promise<void>;
}

/** The other nodes of the cluster, and calls to and from them. Each method name has one handler on a node. */
export interface Peers {
  otherNodeIds(): string[];
  /** Whether the failure detector considers the node failed. It may be wrong. */
  seemsFailed(nodeId: string): boolean;
  /** When a message last came from the node, on the monotonic clock. The failure detector's probes do not count. */
  lastHeardMs(nodeId: string): number | undefined;
  /** Calls `listener` after the members or their health may have changed. */
  follow(listener: () => void): Cancel;
  /** @throws as `PeerTransport.call`; INVALID_ARGUMENT if the other node's software does not know the method */
  call(nodeId: string, method: string, request: Uint8Array, options: NodeCallOptions): Promise<Uint8Array>;
  /** As `call`, with many answers. Ending the iteration cancels the call. */
  stream(
    nodeId: string,
    method: string,
    request: Uint8Array,
    options: NodeCallOptions,
  ): AsyncIterable<Uint8Array>;
  handle(method: string, handler: PeerHandler<Uint8Array | Promise<Uint8Array>>): void;
  handleStream(method: string, handler: PeerHandler<AsyncIterable<Uint8Array>>): void;
  /** Runs `check` before each incoming call, and again before a single answer is sent. It refuses by throwing. */
  checkCallers(check: (principal: string) => void): void;
}

export interface NodeCallOptions extends PeerCallOptions {
  /** The caller that this node has admitted. Empty for the cluster's own work. */
  principal: string;
  /** Lets the other node log a slow call under its caller's id. Streams do not carry it. */
  requestId?: string;
}

export type PeerHandler<Answer> = (
  request: Uint8Array,
  principal: string,
  context: PeerCallContext,
  requestId?: string,
) => Answer;

/**
 * The operator's calls that depend on the engine. The node has checked that it belongs to a cluster and that the
 * partition exists. An engine refuses a call that it has no use for with INVALID_ARGUMENT.
 */
export interface EngineAdmin extends Pick<ClusterAdmin, 'transferLeader' | 'upgrade'> {
  splitPartition(request: SplitRequest): Promise<SplitView>;
  movePartition(request: MoveRequest): Promise<void>;
  setReplicationFactor(replicationFactor: number): Promise<void>;
  drain(nodeId: string): Promise<void>;
  undrain(nodeId: string): Promise<void>;
  members(): MemberView[];
  /** Lists the partitions, except those that are still to be split off. */
  partitions(): PartitionView[];
  /** The copies of partitions on this node. */
  localCopies(): ReplicaStatus[];
  readonly movesInProgress: number;
  /** Nodes that have failed several times in a row. On PostgreSQL, a node counts only its own failures. */
  readonly unsteadyNodeIds?: readonly string[];
  /** Partitions whose only voter has recently been found to run on an old copy of its data directory. */
  readonly rolledBackPartitions?: readonly number[];
  /** This node's files may have rows outside its open copies: of a replica that is arriving, has left, or cannot be opened. */
  readonly hasUnservedRows: boolean;
  /** The paths of the copies that a recovery has left, which only an operator deletes. Absent if nodes have no files. */
  recoveryCopies?(): Promise<readonly string[]>;
  /** Whether the rows of a copy that was given up are still in the files. Absent if the engine leaves no such rows. */
  isClearing?(slot: number): boolean;
  /** Clears such rows now, and not in the next round. */
  hurryClearing?(): void;
  /** As `Storage.overgrownManifestBytes`. */
  readonly overgrownManifestBytes?: number | undefined;
  /** The status of the external database. Absent for an engine that keeps the data itself. */
  readonly database?: DatabaseStatus;
  /** The free space on the disk of the data directory, if there is one. */
  readonly freeBytes?: number | undefined;
  /** Returns the placement at a higher level, or undefined if no replica would move. Absent if nodes keep no data. */
  placementAt?(featureLevel: number): Placement | undefined;
}
