import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import type { Server, Socket } from 'node:net';
import { onTestFinished } from 'vitest';

/** A node in this process sees every connection to this host as one from another machine. */
export const FAR_HOST = '127.0.0.2';
/** RFC 5737 reserves it for documentation. Nothing is sent to it. */
const OTHER_MACHINE = '192.0.2.7';

const LISTENING = 'tracing:net.server.listen:asyncStart';

/** `remoteAddress` comes from this handle, also that of a TLS socket around it. */
interface AcceptedSocket extends Socket {
  readonly _handle: { getpeername(peer: { address?: string }): number };
}

/**
 * Gives `FAR_HOST` its meaning for the nodes that this test starts afterwards. A real second machine needs root, so this
 * replaces the one thing that would differ: the remote address that the system reports for an accepted socket.
 * @param isFar chooses other connections than those to `FAR_HOST`
 */
export function simulateOtherMachine(isFar = (socket: Socket) => socket.localAddress === FAR_HOST): void {
  const onListening = (message: unknown) =>
    (message as { server: Server }).server.prependListener('connection', (socket) => {
      if (isFar(socket)) renamePeer(socket as AcceptedSocket);
    });
  subscribe(LISTENING, onListening);
  onTestFinished(() => void unsubscribe(LISTENING, onListening));
}

function renamePeer({ _handle: handle }: AcceptedSocket): void {
  const real = handle.getpeername.bind(handle);
  handle.getpeername = (peer) => {
    const errorNumber = real(peer);
    peer.address = OTHER_MACHINE;
    return errorNumber;
  };
}

/** Returns the address or URL at which another machine reaches the same port. */
export function fromAfar(address: string): string {
  return address.replace(/(0\.0\.0\.0|127\.0\.0\.1):/, `${FAR_HOST}:`);
}
