/** Puts each engine together with its adapters, and opens a node on it. */
import type { Security } from '../adapters/cluster-security.js';
import type { OpenDataDirectory } from '../adapters/data-directory/open-data-directory.js';
import {
  type GrpcPeerTransportOptions,
  grpcPeerTransport,
} from '../adapters/grpc-peer/grpc-peer-transport.js';
import { makeHashringRing } from '../adapters/hashring-ring.js';
import { familyOf } from '../adapters/swim/resolve-host.js';
import { swimMembership } from '../adapters/swim/swim-membership.js';
import { systemClock } from '../adapters/system-clock.js';
import { systemRandom } from '../adapters/system-random.js';
import type { Config } from '../config.js';
import type { RingfoldError } from '../core/errors.js';
import type { RaftParts } from '../engines/raft/raft-dependencies.js';
import { RaftEngine } from '../engines/raft/raft-engine.js';
import { formatHostPort, parseHostPort } from '../lib/network/host-port.js';
import type { Logger } from '../ports/logger.js';
import type { PeerTransport } from '../ports/peer-transport.js';
import { type NodeParts, RingfoldNode } from '../service/node.js';
import { SHOP, type ShopNode } from '../service/shop/shop.js';

export interface BackendOptions {
  readonly config: Config;
  readonly addresses: { readonly peer: string; readonly gossip: string };
  readonly security: Security;
  readonly logger: Logger;
}

/** Where a node keeps its data. */
export interface Backend {
  readonly dataDirectory: string | undefined;
  open(parts: NodeParts, onFatal: (error: RingfoldError) => void): Promise<OpenedNode>;
  /** Called with the error that ends the node. Never rejects. */
  recordFailure?(error: RingfoldError): Promise<void>;
  /** Called after the node is closed. */
  release?(): void | Promise<void>;
}

export interface OpenedNode {
  readonly node: ShopNode;
  /** Known once the node has started. */
  addresses(): { peerAddress: string; gossipAddress: string };
  /** The number of partitions that the cluster was founded with. 0 while the node is joining. */
  partitionCount(): number;
}

export function raftBackend(options: BackendOptions, opened: OpenDataDirectory): Backend {
  const { config, addresses, security, logger } = options;
  const open: Backend['open'] = async (nodeParts, onFatal) => {
    const parts: NodeParts & RaftParts = {
      ...opened,
      ...nodeParts,
      peers: (self) => peerTransport(options, self, security.keys),
      membership: ({ nodeId, zone }) =>
        swimMembership({
          clock: systemClock,
          random: systemRandom,
          logger,
          listen: addresses.gossip,
          advertise: config.advertise || undefined,
          keys: security.keys,
          // The node announces its cluster id and peer address before gossip starts.
          profile: { nodeId, clusterId: '', peerAddress: '', zone, state: 'joining' },
        }),
      advertised: (bound) => advertisedAddress(config, bound),
      resolve: (address) => resolveAddress(address),
      makeRing: makeHashringRing,
      onFatal,
    };
    const engine = await RaftEngine.create(parts, config);
    const node = await RingfoldNode.open(engine, SHOP, parts, config);
    await engine.refuseDuplicateNode().catch(async (error: unknown) => {
      await node.close();
      throw error;
    });
    return {
      node,
      addresses: () => ({ peerAddress: engine.peerAddress, gossipAddress: engine.gossipAddress }),
      partitionCount: () => engine.founding.partitionCount,
    };
  };
  return {
    dataDirectory: config.ephemeral ? undefined : config.dataDir,
    open,
    // Only a failure of the disk marks the store as suspect, so that the next start refuses it.
    recordFailure: async (error) => {
      if (error.code === 'STORAGE_FAILED') await opened.markSuspect(error).catch(() => undefined);
    },
    release: () => opened.release(),
  };
}

/**
 * Returns the PostgreSQL backend. It imports the driver and the engine lazily, so that other nodes start without them.
 * @throws INVALID_CONFIGURATION
 */
export async function postgresBackend(options: BackendOptions): Promise<Backend> {
  const { config } = options;
  const [{ connectionSettings }, { PgDatabase }, { PostgresEngine }] = await Promise.all([
    import('../adapters/postgres/connection-url.js'),
    import('../adapters/postgres/pg-database.js'),
    import('../engines/postgres/postgres-engine.js'),
  ]);
  const settings = connectionSettings(config.postgres, process.env);
  const open: Backend['open'] = async (parts, onFatal) => {
    const engine = await PostgresEngine.create(
      {
        ...parts,
        database: new PgDatabase(settings),
        peers: (self, key) => peerTransport(options, self, [key]),
        advertised: (bound) => advertisedAddress(config, bound),
        makeRing: makeHashringRing,
        onFatal,
      },
      config,
    );
    return {
      node: await RingfoldNode.open(engine, SHOP, parts, config),
      addresses: () => ({ peerAddress: engine.peerAddress, gossipAddress: '' }),
      partitionCount: () => engine.ownership.map.ranges.length,
    };
  };
  return { dataDirectory: undefined, open };
}

function peerTransport(
  { addresses, security, logger }: BackendOptions,
  self: GrpcPeerTransportOptions['self'],
  keys: readonly Uint8Array[],
): PeerTransport {
  const system = { clock: systemClock, random: systemRandom, logger };
  // Nodes authenticate each other by certificate only if certificate authorities are configured.
  const tls = security.tls?.isMutual ? security.tls : undefined;
  return grpcPeerTransport({ ...system, listen: addresses.peer, self, keys, tls });
}

export function advertisedAddress({ advertise }: Config, bound: string): string {
  return advertise === '' ? bound : formatHostPort({ ...parseHostPort(bound)!, host: advertise });
}

/** Resolves an address to the form in which gossip names nodes. */
async function resolveAddress(address: string): Promise<string | undefined> {
  const parsed = parseHostPort(address);
  if (parsed === undefined) return undefined;
  const found = await familyOf(parsed.host);
  return found === undefined ? undefined : formatHostPort({ host: found.host, port: parsed.port });
}
