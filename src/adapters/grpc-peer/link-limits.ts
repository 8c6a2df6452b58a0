/** The bounds of links between nodes, with their defaults. */
export interface PeerBounds {
  /** The maximum size of a frame, request, answer or stream item. */
  messageBytesMax: number;
  /** The maximum size of the frames queued for one node. The largest frame must fit. */
  queueBytesMax: number;
  queueFramesMax: number;
  /** The maximum number of calls in progress on one link. Both ends enforce it. */
  callsMax: number;
  /** The maximum size of the unsent requests on one link, and of its unsent answers. Further calls are refused. */
  callBytesMax: number;
  /** The flow-control window of a stream. The last item sent may exceed it. */
  streamBytesMax: number;
  /** The time limit for connecting and completing the handshake. */
  handshakeMs: number;
  /** The maximum number of incoming connections that have not authenticated yet. */
  strangersMax: number;
  /** The maximum number of links that one other node may have open to this one. */
  linksPerPeerMax: number;
  /** The maximum number of links to addresses whose node id is unknown. */
  addressLinksMax: number;
  /** After this long without a call, a link that carries no frames ends. */
  linkIdleMs: number;
  /** The bounds of the delay before a broken link is reopened. */
  reconnectMsMin: number;
  reconnectMsMax: number;
}

const MIB = 1024 * 1024;

export const PEER_BOUNDS: PeerBounds = {
  messageBytesMax: 16 * MIB,
  queueBytesMax: 32 * MIB,
  queueFramesMax: 10_000,
  callsMax: 1_000,
  callBytesMax: 64 * MIB,
  streamBytesMax: MIB,
  handshakeMs: 5_000,
  strangersMax: 64,
  linksPerPeerMax: 8,
  addressLinksMax: 64,
  linkIdleMs: 30_000,
  reconnectMsMin: 50,
  reconnectMsMax: 500,
};

/**
 * The body bytes in one packet. It is small, so that a heartbeat never waits long behind a snapshot, and about the size
 * of a stream's window (64 KiB).
 */
export const PACKET_BODY_BYTES_MAX = 64 * 1024;
/** The most bytes that a packet's part needs besides its body: for field tags, lengths, kind, id and amount. */
export const PART_OVERHEAD_BYTES = 40;
/** The largest message on the wire. The body's limit includes the overhead of its parts, so a small margin is enough. */
export const WIRE_MESSAGE_BYTES_MAX = PACKET_BODY_BYTES_MAX + 4 * 1024;
/** Flow control adds this to the size of each stream item, so that the number of empty items is limited too. */
export const ITEM_OVERHEAD_BYTES = 256;
export const NODE_ID_BYTES_MAX = 128;
export const CLUSTER_ID_BYTES_MAX = 128;
