import { isIP } from 'node:net';

/**
 * Returns gRPC's name for `host:port`. It always has a scheme, or a host named `dns` would be taken for one.
 *
 * The scheme `dns` takes IP addresses too, but then waits for the global `setImmediate`, which an application's test
 * may have faked.
 */
export function grpcTarget(address: string): string {
  const version = isIP(address.replace(/:\d+$/, '').replace(/^\[(.*)\]$/, '$1'));
  return version === 0 ? `dns:${address}` : `ipv${version}:${address}`;
}
