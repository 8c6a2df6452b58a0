import { formatHostPort, isSameAddress, parseHostPort } from '../lib/network/host-port.js';
import type { Config } from './options.js';

/** Returns the address at which one port of this node is published, if `--published-address` names that port. */
export function publishedAddressOf(
  { advertise, publishedAddress }: Config,
  bound: string,
): string | undefined {
  const { host, port } = parseHostPort(bound)!;
  const advertised = formatHostPort({ host: advertise || host, port });
  const pairs = publishedAddress.map((pair) => pair.split('='));
  return pairs.find(([inside]) => isSameAddress(inside!, advertised))?.[1];
}
