import type { Socket } from 'node:net';
import type { Cancel, Clock } from '../../ports/clock.js';

/**
 * Incoming connections, by the `host:port` of their socket. A connection is closed if no link on it authenticates in
 * time. If too many are waiting, the oldest is closed.
 */
export class IncomingConnections {
  private readonly clock: Clock;
  private readonly strangersMax: number;
  private readonly patienceMs: number;
  private readonly sockets = new Map<string, Socket>();
  /** Unauthenticated connections in order of arrival, with their timers. */
  private readonly strangers = new Map<string, Cancel>();
  /** Authenticated links on each connection. */
  private readonly linkCounts = new Map<string, number>();

  constructor(clock: Clock, strangersMax: number, patienceMs: number) {
    this.clock = clock;
    this.strangersMax = strangersMax;
    this.patienceMs = patienceMs;
  }

  /** @returns false if the socket is already closed */
  add(socket: Socket): boolean {
    const { remoteAddress, remotePort } = socket;
    if (remoteAddress === undefined || remotePort === undefined) {
      socket.destroy();
      return false;
    }
    const remote = `${remoteAddress}:${remotePort}`;
    this.sockets.set(remote, socket);
    socket.on('close', () => this.remove(remote, socket));
    // The links report a broken connection. Without a listener here, the error would end the process.
    socket.on('error', () => {});
    this.watch(remote);
    return true;
  }

  linkEstablished(remote: string): void {
    this.linkCounts.set(remote, (this.linkCounts.get(remote) ?? 0) + 1);
    this.strangers.get(remote)?.();
    this.strangers.delete(remote);
  }

  linkOver(remote: string): void {
    const left = (this.linkCounts.get(remote) ?? 1) - 1;
    if (left > 0) this.linkCounts.set(remote, left);
    else {
      this.linkCounts.delete(remote);
      if (this.sockets.has(remote)) this.watch(remote);
    }
  }

  destroyAll(): void {
    for (const socket of this.sockets.values()) socket.destroy();
  }

  private watch(remote: string): void {
    this.strangers.get(remote)?.();
    this.strangers.delete(remote);
    if (this.strangers.size >= this.strangersMax) {
      const [oldest] = this.strangers.keys();
      if (oldest !== undefined) this.disconnect(oldest);
    }
    this.strangers.set(
      remote,
      this.clock.schedule(this.patienceMs, () => this.disconnect(remote)),
    );
  }

  private disconnect(remote: string): void {
    this.strangers.get(remote)?.();
    this.strangers.delete(remote);
    this.sockets.get(remote)?.destroy();
  }

  private remove(remote: string, socket: Socket): void {
    if (this.sockets.get(remote) !== socket) return;
    this.sockets.delete(remote);
    this.linkCounts.delete(remote);
    this.strangers.get(remote)?.();
    this.strangers.delete(remote);
  }
}
