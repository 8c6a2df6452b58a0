/**
 * A failure detector. Its view of which nodes are alive is a hint, and may be wrong. Nodes are known by their ids,
 * because addresses may change. The contract is test/ports/membership.ts.
 */
export interface Membership {
  /** Begins to gossip. @throws ADDRESS_IN_USE, INVALID_CONFIGURATION */
  start(): Promise<void>;
  /** `host:port` of the gossip socket, with the real port. Only after `start`. */
  readonly address: string;
  /** Datagrams since the start, for monitoring. Absent if they are not counted. */
  readonly traffic?: { readonly received: number; readonly dropped: number };
  /** No live member started before this node, by their wall clocks. Absent if that is not known. */
  readonly isLongestRunning?: boolean;
  /** Publishes a new profile of this node. */
  announce(self: GossipProfile): void;
  /** All known nodes except this one. */
  members(): readonly GossipMember[];
  /** Calls `listener` after each change of `members()`. Returns a function that stops the calls. */
  follow(listener: () => void): () => void;
  /** Also contacts these `host:port` addresses, which may have host names. It keeps trying by itself. */
  seek(addresses: readonly string[]): void;
  /** Announces that this node is leaving, then stops. Idempotent. */
  close(): Promise<void>;
}

/** A node's description of itself. It is kept small, because it travels in datagrams. */
export interface GossipProfile {
  readonly nodeId: string;
  /** Empty: it belongs to no cluster yet. */
  readonly clusterId: string;
  /** `host:port` of the node-to-node port. */
  readonly peerAddress: string;
  readonly zone: string;
  readonly state: GossipState;
}

/** The state that a node declares. Only other nodes decide whether it is alive. */
export type GossipState = 'joining' | 'active' | 'leaving';

export interface GossipMember extends GossipProfile {
  /** The address of its gossip socket. */
  readonly gossipAddress: string;
  readonly health: GossipHealth;
}

/** suspect: has not answered lately, and can still refute that. failed: considered gone. left: announced its exit. */
export type GossipHealth = 'alive' | 'suspect' | 'failed' | 'left';
