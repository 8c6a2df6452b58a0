import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { createServer } from 'node:net';
import { RingfoldError } from '../core/errors.js';
import { type HostPort, parseHostPort } from '../lib/network/host-port.js';
import { badListenAddress, listenFailureOf } from '../lib/network/listen-failure.js';

/**
 * Checks a node's addresses before it creates a store.
 * @throws ADDRESS_IN_USE, INVALID_CONFIGURATION for the first address that cannot be bound
 */
export async function refuseTaken(tcp: readonly string[], udp: readonly string[]): Promise<void> {
  const attempts = [
    ...tcp.map((address) => [address, tryToListen] as const),
    ...udp.map((address) => [address, tryToReceive] as const),
  ];
  for (const [address, attempt] of attempts) {
    const wanted = addressToBind(address);
    try {
      await attempt(wanted);
    } catch (thrown) {
      throw listenError(wanted, thrown);
    }
  }
}

/** @throws INVALID_CONFIGURATION */
export function addressToBind(address: string): HostPort {
  const wanted = parseHostPort(address);
  if (wanted !== undefined) return wanted;
  const { code, message, details } = badListenAddress(address);
  throw new RingfoldError(code, message, { details });
}

/** Binds the address and releases it. @throws the system's error */
async function tryToListen({ host, port }: HostPort): Promise<void> {
  const probe = createServer().listen({ host, port, exclusive: true });
  await once(probe, 'listening');
  probe.close();
  await once(probe, 'close');
}

/** Binds a UDP address and releases it. */
async function tryToReceive({ host, port }: HostPort): Promise<void> {
  const probe = createSocket(host.includes(':') ? 'udp6' : 'udp4');
  try {
    probe.bind({ address: host, port, exclusive: true });
    await once(probe, 'listening');
  } finally {
    const closed = once(probe, 'close');
    probe.close();
    await closed;
  }
}

/** Why a server could not be bound: ADDRESS_IN_USE or INVALID_CONFIGURATION. */
export function listenError(wanted: HostPort, cause: unknown): RingfoldError {
  const { code, message, details } = listenFailureOf(wanted, cause);
  return new RingfoldError(code, message, { cause, details });
}
