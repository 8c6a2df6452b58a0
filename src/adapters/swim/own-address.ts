import { invalidConfiguration } from '../../core/errors.js';
import { advertisableHost, type HostPort, parseHostPort } from '../../lib/network/host-port.js';
import { type AddressFamily, familyOf, resolveHost } from './resolve-host.js';

/** Where a node gossips. */
export interface OwnAddress {
  readonly family: AddressFamily;
  /** The address to listen on. */
  readonly bound: HostPort;
  /** The IP address that others reach it by. */
  readonly advertisedHost: string;
}

/**
 * @param listen `host:port`
 * @param advertise name or address that others use, when it is not the one that is listened on
 * @throws INVALID_CONFIGURATION when others cannot reach it there
 */
export async function ownAddress(listen: string, advertise: string | undefined): Promise<OwnAddress> {
  const wanted = parseHostPort(listen);
  if (wanted === undefined)
    throw invalidConfiguration(
      `cannot gossip on '${listen}': it must be host:port, like 127.0.0.1:7403 or [::1]:7403`,
    );
  const found = await familyOf(wanted.host);
  if (found === undefined)
    throw invalidConfiguration(`cannot gossip on '${listen}': ${wanted.host} has no address`);
  const { host, family } = found;
  if (advertise === undefined && advertisableHost(host) === undefined)
    throw invalidConfiguration(`--advertise is missing: other machines cannot use ${host}. ${ADVICE}`);
  const advertisedHost = await resolveHost(advertise ?? host, family);
  if (advertisedHost === undefined)
    throw invalidConfiguration(
      `--advertise: '${advertise}' has no IPv${family} address, like that of the gossip port. ${ADVICE}`,
    );
  return { family, bound: { host, port: wanted.port }, advertisedHost };
}

const ADVICE = 'Set it to a name or IP address by which other machines reach this one';
