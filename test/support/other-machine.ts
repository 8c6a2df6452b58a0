import { Socket } from 'node:net';
import { onTestFinished } from 'vitest';

/** A node in this process sees every connection to this host as one from another machine. */
export const FAR_HOST = '127.0.0.2';
/** RFC 5737 reserves it for documentation. Nothing is sent to it. */
const OTHER_MACHINE = '192.0.2.7';

interface NamedSocket extends Socket {
  /** The source of `remoteAddress`, which itself cannot be replaced. */
  _getpeername(this: NamedSocket): { address?: string };
}

/**
 * Gives `FAR_HOST` its meaning until the test ends. A real second machine needs root, so this replaces the one thing
 * that would differ: the remote address that the system reports for an accepted socket.
 * @param isFar chooses other connections than those to `FAR_HOST`
 */
export function simulateOtherMachine(isFar = (socket: Socket) => socket.localAddress === FAR_HOST): void {
  const prototype = Socket.prototype as NamedSocket;
  const real = prototype._getpeername;
  prototype._getpeername = function () {
    const peer = real.call(this);
    return peer.address !== undefined && isFar(this) ? { ...peer, address: OTHER_MACHINE } : peer;
  };
  onTestFinished(() => {
    prototype._getpeername = real;
  });
}

/** Returns the address or URL at which another machine reaches the same port. */
export function fromAfar(address: string): string {
  return address.replace(/(0\.0\.0\.0|127\.0\.0\.1):/, `${FAR_HOST}:`);
}
