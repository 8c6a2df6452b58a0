import { GrpcAdminClient } from './admin/grpc-admin-client.js';
import type { AdminClient } from './admin-types.js';
import { Connection } from './transport/connection.js';
import { headersWith, targetOf } from './transport/target.js';
import type { ConnectOptions } from './types.js';

/** A change that the cluster must agree on may have to wait for an election, or longer. */
const DEADLINE_MS_DEFAULT = 60_000;
const CONTROL_PORT = 7401;

/**
 * Like `connect`, but for operators: connects to a node's control port, as in `connectAdmin('127.0.0.1:7401')`.
 *
 * @param target `deadlineMs` defaults to 60,000
 * @throws INVALID_ARGUMENT
 */
export function connectAdmin(target: ConnectOptions | string): AdminClient {
  const { seeds, credentials, headers, deadlineMs } = targetOf(target, DEADLINE_MS_DEFAULT, CONTROL_PORT);
  const connect = (token?: string) =>
    new Connection(seeds[0]!, credentials, undefined, token === undefined ? headers : headersWith(token));
  return new GrpcAdminClient(connect, deadlineMs);
}
