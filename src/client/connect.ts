import { GrpcAdminClient } from './admin/grpc-admin-client.js';
import type { AdminClient } from './admin-types.js';
import { NearCache } from './cache/near-cache.js';
import { NearCachedClient } from './cache/near-cached-client.js';
import { RingfoldClient } from './ringfold-client.js';
import { ClusterConnections } from './transport/cluster-connections.js';
import { Connection } from './transport/connection.js';
import { headersWith, targetOf } from './transport/target.js';
import type { Client, ConnectOptions } from './types.js';

const DEADLINE_MS_DEFAULT = 10_000;
/** A change that the cluster must agree on may have to wait for an election, or longer. */
const ADMIN_DEADLINE_MS_DEFAULT = 60_000;
const CONTROL_PORT = 7401;

/**
 * Creates a client of a cluster: `connect('ringfold://127.0.0.1:7400')`, or with several addresses,
 * `ringfold://10.0.0.1:7400,10.0.0.2:7400?deadlineMs=2000`. Returns at once. Connections open on first use, and reopen
 * when they break.
 *
 * A connection string can hold a token, as in `ringfold://TOKEN@host:7400`, and the parameters `deadlineMs`,
 * `discover`, `nearCacheMaxStalenessMs`, `nearCacheSizeBytesMax` and `tls=true`.
 *
 * If the addresses lead to different clusters, the client uses the one with the most nodes among them, and a tie fails
 * with INVALID_CONFIGURATION. The first call waits up to 1.5 seconds for addresses that could change that choice. Host
 * names are resolved again, so a node can return with a new IP address.
 * @throws INVALID_ARGUMENT
 */
export function connect(target: ConnectOptions | string): Client {
  const { deadlineMs, nearCache, ...nodes } = targetOf(target, DEADLINE_MS_DEFAULT);
  if (nearCache === undefined) return new RingfoldClient(new ClusterConnections(nodes), deadlineMs);
  const cache = new NearCache(nearCache);
  return new NearCachedClient(new ClusterConnections(nodes, cache), deadlineMs, cache);
}

/**
 * Like `connect`, but for operators: connects to a node's control port, as in `connectAdmin('127.0.0.1:7401')`.
 *
 * @param target `deadlineMs` defaults to 60,000
 * @throws INVALID_ARGUMENT
 */
export function connectAdmin(target: ConnectOptions | string): AdminClient {
  const { seeds, credentials, headers, deadlineMs } = targetOf(
    target,
    ADMIN_DEADLINE_MS_DEFAULT,
    CONTROL_PORT,
  );
  const open = (token?: string) =>
    new Connection(seeds[0]!, credentials, undefined, token === undefined ? headers : headersWith(token));
  return new GrpcAdminClient(open, deadlineMs);
}
