import { readFile } from 'node:fs/promises';
import { RingfoldError } from '../core/errors.js';
import { isLoopback, parseHostPort } from '../lib/host-port.js';
import type { Logger } from '../ports/logger.js';

export interface SecurityOptions {
  /** In base64. */
  gossipKey: readonly string[];
  /** Paths; empty for none. */
  tlsCert: string;
  tlsKey: string;
  tlsCa: string;
  insecure: boolean;
}

export interface Security {
  /** 32 bytes each: the first is used, all are accepted. */
  keys: readonly Uint8Array[];
  tls: { certificate: Buffer; privateKey: Buffer; certificateAuthorities?: Buffer } | undefined;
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
  const tls = await readTls(options);
  if (open !== undefined && !options.insecure) {
    refuseUnprotected('gossip', open.gossip, keys.length > 0);
    refuseUnprotected(
      'the node-to-node port',
      open.peer,
      keys.length > 0 || tls?.certificateAuthorities !== undefined,
    );
  }
  return { keys, tls };
}

/** An operator who sets a certificate expects all traffic to be encrypted, but the peer port has only mutual TLS. */
export function warnOfPlainPeerPort({ tls }: Security, address: string, logger: Logger): void {
  if (tls === undefined || tls.certificateAuthorities !== undefined || isLocal(address)) return;
  logger.warn(
    { address },
    'traffic between nodes is not encrypted, although --tls-cert is set. To encrypt it, set --tls-ca on all nodes',
  );
}

function isLocal(address: string): boolean {
  return isLoopback(parseHostPort(address)?.host ?? '');
}

function readKey(text: string, at: number): Uint8Array {
  const key = Buffer.from(text, 'base64');
  // Node.js skips characters that are not base64.
  if (key.length === KEY_BYTES && key.toString('base64').replace(/=+$/, '') === text.replace(/=+$/, ''))
    return key;
  throw invalid(
    `key ${at + 1} of --gossip-key must be ${KEY_BYTES} bytes in base64, as \`openssl rand -base64 32\` makes them`,
  );
}

async function readTls({ tlsCert, tlsKey, tlsCa }: SecurityOptions): Promise<Security['tls']> {
  if (tlsCert === '' && tlsKey === '' && tlsCa === '') return undefined;
  if (tlsCert === '' || tlsKey === '')
    throw invalid('--tls-cert and --tls-key go together: set both or neither');
  const [certificate, privateKey] = await Promise.all([
    readPem('--tls-cert', tlsCert),
    readPem('--tls-key', tlsKey),
  ]);
  if (tlsCa === '') return { certificate, privateKey };
  return { certificate, privateKey, certificateAuthorities: await readPem('--tls-ca', tlsCa) };
}

async function readPem(option: string, path: string): Promise<Buffer> {
  try {
    return await readFile(path);
  } catch (cause) {
    throw invalid(`${option} cannot be read: ${(cause as Error).message}`, cause);
  }
}

function refuseUnprotected(what: string, address: string, isProtected: boolean): void {
  if (isProtected || isLocal(address)) return;
  throw invalid(
    `${what} would be open to other machines on ${address} without a key. Set the same --gossip-key on all nodes ` +
      '(`openssl rand -base64 32`), listen on 127.0.0.1, or set --insecure if the network is yours alone',
  );
}

function invalid(message: string, cause?: unknown): RingfoldError {
  return new RingfoldError('INVALID_CONFIGURATION', message, { cause });
}
