import { invalidConfiguration } from '../core/errors.js';
import { isLoopback, parseHostPort } from '../lib/network/host-port.js';
import { NodeTls, type TlsPaths } from './node-tls.js';
import { systemClock } from './system-clock.js';

export interface SecurityOptions extends TlsPaths {
  /** The cluster's keys, in base64. */
  gossipKey: readonly string[];
  insecure: boolean;
}

export interface Security {
  /** 32 bytes each: the first is used, all are accepted. */
  keys: readonly Uint8Array[];
  tls: NodeTls | undefined;
}

const KEY_BYTES = 32;

/**
 * Reads keys and certificates. Without any, it refuses addresses that other machines can reach.
 * @param open the addresses that other nodes reach. Undefined if the nodes get their key elsewhere.
 * @throws INVALID_CONFIGURATION
 */
export async function readSecurity(
  options: SecurityOptions,
  open: { gossip: string; peer: string } | undefined,
): Promise<Security> {
  const keys = options.gossipKey.map(readKey);
  const tls = await NodeTls.open(options, systemClock);
  if (open !== undefined && !options.insecure) {
    refuseUnprotected('gossip', open.gossip, keys.length > 0);
    refuseUnprotected('the node-to-node port', open.peer, keys.length > 0 || tls?.isMutual === true);
  }
  return { keys, tls };
}

function isLocal(address: string): boolean {
  return isLoopback(parseHostPort(address)?.host ?? '');
}

function readKey(text: string, at: number): Uint8Array {
  const key = Buffer.from(text, 'base64');
  // Node.js skips characters that are not base64, so encode the key again and compare it with the text.
  if (key.length === KEY_BYTES && key.toString('base64').replace(/=+$/, '') === text.replace(/=+$/, ''))
    return key;
  throw invalidConfiguration(
    `key ${at + 1} of --gossip-key must be ${KEY_BYTES} bytes in base64, as \`openssl rand -base64 32\` makes them`,
  );
}

function refuseUnprotected(what: string, address: string, isProtected: boolean): void {
  if (isProtected || isLocal(address)) return;
  throw invalidConfiguration(
    `${what} would be open to other machines on ${address} without a key. Set the same --gossip-key on all nodes ` +
      '(`openssl rand -base64 32`), listen on 127.0.0.1, or set --insecure if the network is yours alone',
  );
}
