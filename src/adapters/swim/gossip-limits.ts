/** Limits on the memory and traffic of gossip. */
export const GOSSIP_BOUNDS = {
  /** A datagram on the wire, seal included: fits into one Ethernet frame with room for tunnels. */
  datagramBytesMax: 1400,
  /** A node's encoded profile. Two or more fit into a datagram. */
  profileBytesMax: 512,
  /** The parts of a profile. A host name has at most 253 bytes. */
  nodeIdBytesMax: 128,
  clusterIdBytesMax: 128,
  zoneBytesMax: 128,
  addressBytesMax: 262,
  /** Keys accepted at once: one in use, others coming and going. */
  keysMax: 4,
  /** Known addresses of nodes, alive or not. Further ones are ignored. */
  hostsMax: 1000,
  /** Failed and left nodes that are remembered; the oldest are forgotten first. */
  goneMax: 256,
  /** Addresses that the reconnector keeps trying. The oldest are forgotten first. */
  seedsMax: 256,
  /** Missing nodes that the reconnector contacts in one round, besides one healthy node. */
  seekTargetsMax: 8,
  /** The most full syncs and relayed probes that are accepted per second. Both make this node send further traffic. */
  costlyRequestsPerSecondMax: 200,
  /** Remembered subjects of one-time warnings, such as node ids of other clusters. */
  warnedOnceMax: 1000,
} as const;

/** How gossip behaves; all in milliseconds. */
export interface SwimOptions {
  /** How often a node probes another. A shorter interval detects failures sooner, at a cost to every node. */
  probeIntervalMs: number;
  /** The time for a direct answer, before other nodes are asked to probe. */
  probeTimeoutMs: number;
  /** The time for the other nodes' probes, before the node is suspect. */
  relayedProbeTimeoutMs: number;
  /** The time for a suspect to refute, before it counts as failed. */
  suspectTimeoutMs: number;
  /** How often lost nodes and seeds are contacted, with a jitter of 25 %. */
  seekIntervalMs: number;
  /** How often lost nodes and seeds are contacted while no other node is known. */
  lonelySeekIntervalMs: number;
  /** How long failed and departed nodes are remembered. Failed ones are contacted for as long. */
  rememberGoneMs: number;
  /** How long a leaving node takes to announce it. */
  farewellMs: number;
  /** Each kind of problem is logged once in this time, with its count. */
  warnIntervalMs: number;
}

export const SWIM_DEFAULTS: SwimOptions = {
  probeIntervalMs: 500,
  probeTimeoutMs: 200,
  relayedProbeTimeoutMs: 400,
  suspectTimeoutMs: 3000,
  seekIntervalMs: 5000,
  lonelySeekIntervalMs: 500,
  rememberGoneMs: 24 * 60 * 60 * 1000,
  farewellMs: 150,
  warnIntervalMs: 10_000,
};
