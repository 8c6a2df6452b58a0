import { GrpcAdminClient } from './admin/grpc-admin-client.js';
import type { AdminClient } from './admin-types.js';
import { Connection } from './transport/connection.js';
import { headersWith, targetOf } from './transport/target.js';
import type { ConnectOptions } from './types.js';

/** What a cluster has to agree on may take as long as the election of a leader, and more. */
const DEADLINE_MS_DEFAULT = 60_000;
const CONTROL_PORT = 7401;

/**
 * A client of the control port of a node: `connectAdmin('127.0.0.1:7401')`. As `connect`, but for those who look
 * after a cluster.
 *
 * @param target `deadlineMs` is 60,000 when it is left out
 * @throws INVALID_ARGUMENT
 */
export function connectAdmin(target: ConnectOptions | string): AdminClient {
  const { seeds, credentials, headers, deadlineMs } = targetOf(target, DEADLINE_MS_DEFAULT, CONTROL_PORT);
  const connect = (token?: string) =>
    new Connection(seeds[0]!, credentials, undefined, token === undefined ? headers : headersWith(token));
  return new GrpcAdminClient(connect, deadlineMs);
}
