import type { CallContext } from '../core/customer-store.js';

/**
 * Messages between nodes: authenticated, in order while they arrive at all, and possibly lost. Frames are bytes,
 * so that simulations and the wire carry the same thing.
 * The contract is test/ports/peer-transport.ts, run against every transport.
 */
export interface PeerTransport {
  /** Starts to receive from other nodes. Handlers must not throw. Resolves when others can connect. */
  start(handlers: PeerHandlers): Promise<void>;
  /** `host:port` where others connect, with the real port. Only after `start`. */
  readonly address: string;
  /** Whether other nodes must show a cluster key or a certificate. */
  readonly isAuthenticated?: boolean;
  /** For monitoring. Absent if traffic is not counted. */
  readonly traffic?: Readonly<PeerTraffic>;
  /** Sets the addresses of the other nodes by id, replacing the earlier ones. Connections open on demand. */
  setPeers(addresses: ReadonlyMap<string, string>): void;
  /**
   * Sends a frame. Without a connection it opens one, and may lose the frame. Frames to one node arrive in order, and
   * at most once. Returns false if the frame was not even queued: the node is unknown, the frame is too large, or the
   * queue is full. The frame is not copied, so the caller must not change it afterwards.
   */
  send(nodeId: string, frame: Uint8Array): boolean;
  /**
   * Asks a node and awaits its answer.
   * @param target a node id of `setPeers`, or an address when the id is not known yet
   * @throws RingfoldError: what the handler there threw, its details as texts; UNAVAILABLE when there is no connection
   *   or it broke, with details.reason when the other side is not the right one (key, cluster, node, self, protocol);
   *   RESOURCE_EXHAUSTED when too many are under way; REQUEST_TOO_LARGE; DEADLINE_EXCEEDED; CANCELLED
   */
  call(target: PeerTarget, request: Uint8Array, options: PeerCallOptions): Promise<Uint8Array>;
  /** Like `call`, with many answers. Ending the iteration cancels it. A slow receiver slows the sender down. */
  stream(target: PeerTarget, request: Uint8Array, options: PeerCallOptions): AsyncIterable<Uint8Array>;
  /** Connections end; calls under way fail with UNAVAILABLE. Idempotent. */
  close(): Promise<void>;
}

/** Frames to and from all nodes, since the start. */
export interface PeerTraffic {
  framesSent: number;
  framesReceived: number;
  /** Frames that did not fit the queue, or whose connection broke before they were sent. */
  framesDropped: number;
  sentBytes: number;
  receivedBytes: number;
}

export type PeerTarget = { readonly nodeId: string } | { readonly address: string };

export interface PeerCallOptions {
  /** The call's deadline, on the monotonic clock; Infinity for none. */
  deadlineMs: number;
  signal?: CallContext['cancellation'];
  /** A large call that is not urgent. It uses its own connection, so that heartbeats do not queue behind it. */
  isBulk?: boolean;
}

export interface PeerHandlers {
  /** Receives a frame. It must return at once, because it delays everything else on the connection. */
  onFrame(fromNodeId: string, frame: Uint8Array): void;
  /**
   * The connection that carried a node's frames has ended, and there is no newer one, so its process has probably
   * ended. A connection that is dropped silently is noticed only later.
   */
  onDisconnected(nodeId: string): void;
  /** Reports a link that was refused. If this node has a cluster key, the greeting has proved it. */
  onForeignGreeting?(greeting: ForeignGreeting): void;
  /** Errors go back to the caller as RingfoldError. */
  onCall(request: Uint8Array, context: PeerCallContext): Promise<Uint8Array>;
  onStream(request: Uint8Array, context: PeerCallContext): AsyncIterable<Uint8Array>;
}

/** A node of another cluster has looked for one of its members at this node's address. */
export interface ForeignGreeting {
  readonly clusterId: string;
  readonly expectedNodeId: string;
}

export interface PeerCallContext {
  /** The node that authenticated on the connection. */
  readonly fromNodeId: string;
  /** The call's deadline, on the monotonic clock of the receiver. */
  readonly deadlineMs: number;
  /** Aborted when the caller cancels or disconnects. */
  readonly signal: AbortSignal;
  /** Like `signal.aborted`, for code that only polls. The signal is created on first use. */
  readonly isCancelled: boolean;
  /** Like `signal`, for code that only listens. */
  readonly cancellation?: CallContext['cancellation'];
}
