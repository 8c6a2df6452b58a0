/** The two addresses of a TCP connection, as the system writes them. A closed socket may have neither. */
export interface ConnectionEnds {
  readonly localAddress?: string | undefined;
  readonly remoteAddress?: string | undefined;
}

/** A socket that listens on `::` reports IPv4 addresses with the prefix `::ffff:`. */
const LOOPBACK = /^(?:(?:::ffff:)?127\.|::1$)/;

/**
 * Whether the other end is on this machine: it has a loopback address, or the address that it has connected to. Another
 * machine cannot complete a handshake from either, because the answers never leave this one.
 */
export function isLocalConnection({ localAddress, remoteAddress }: ConnectionEnds): boolean {
  return remoteAddress !== undefined && (remoteAddress === localAddress || LOOPBACK.test(remoteAddress));
}
