import { setTimeout as sleep } from 'node:timers/promises';
import { RingfoldError } from '../../core/errors.js';
import { AvoidedAddresses } from './avoided-addresses.js';
import type { Connection } from './connection.js';

/**
 * A connection that owes an answer and is silent for this long is tested. That leaves time for another connection and
 * another attempt within a deadline of 2 s.
 */
const SILENCE_DOUBTED_MS = 500;
/**
 * How long a replacement connection may take to open. The next attempt resolves the host name again, in case its
 * address has changed.
 */
const REPLACEMENT_MS_MAX = 1_000;
/** How long the old connection may still answer once its replacement is open. This exceeds a round trip to a node. */
const LIFE_SIGN_MS_MAX = 250;
/** A connection that proved alive is not doubted again for this long, however slow its answers are. */
const DOUBTED_AGAIN_MS = 5_000;

/**
 * The connections of one client. Calls use open connections, and others are opened in the background. So no call waits
 * for an unreachable address while another node answers.
 */
export class ConnectionPool {
  private readonly open: (address: string) => Connection;
  private readonly connections = new Map<string, Connection>();
  private readonly avoided = new AvoidedAddresses();
  /** The connections that are being opened in the background. */
  private readonly opening = new Set<Connection>();
  /** Each silent connection, with the new connection that tests whether it is dead. */
  private readonly doubted = new Map<Connection, Connection>();
  private isClosed = false;

  /** @param open returns a connection that connects when it is used */
  constructor(open: (address: string) => Connection) {
    this.open = open;
  }

  /** The connection to an address, if calls can be sent over it at once. */
  connected(address: string): Connection | undefined {
    const connection = this.connections.get(address);
    return connection?.isConnected === true && !this.avoided.has(address) ? connection : undefined;
  }

  get hasConnected(): boolean {
    return [...this.connections.keys()].some((address) => this.connected(address) !== undefined);
  }

  /** Returns the connection to an address, and creates it if needed. It may not be connected yet. */
  at(address: string): Connection {
    let connection = this.connections.get(address);
    if (connection === undefined) {
      connection = this.open(address);
      this.connections.set(address, connection);
      if (this.isClosed) connection.close();
    }
    return connection;
  }

  /** Connects in the background, unless that has failed a moment ago. */
  prepare(address: string): void {
    if (!this.avoided.has(address)) this.prepareNow(address);
  }

  /** Connects even if that has just failed. Use it when no other node is available. */
  prepareNow(address: string): void {
    const connection = this.at(address);
    if (this.isClosed || connection.isConnected || this.opening.has(connection)) return;
    this.opening.add(connection);
    void connection.connect().then((isConnected) => {
      this.opening.delete(connection);
      if (!this.has(connection)) return;
      if (isConnected) {
        this.avoided.delete(address);
        this.releaseWaitingCalls();
      } else {
        this.avoided.add(address);
        // Close an unused connection, or grpc-js would keep reconnecting twice a second.
        if (connection.callCount === 0) this.remove(connection, 'cannot be reached');
      }
    });
  }

  /**
   * Replaces connections that a load balancer or firewall has dropped silently. That has happened if a new connection
   * to the same node opens while the old one stays silent. A hung or busy node is silent on both.
   */
  replaceForgotten(): void {
    for (const connection of this.connections.values()) {
      if (this.doubted.has(connection) || !connection.isConnected) continue;
      if (connection.isDeadFor(SILENCE_DOUBTED_MS)) void this.replaceIfForgotten(connection);
    }
  }

  private async replaceIfForgotten(connection: Connection): Promise<void> {
    const { address } = connection;
    const another = this.open(address);
    this.doubted.set(connection, another);
    // Send a health check on the old connection. A node answers it at once, even if its other answers are slow.
    connection.checkHealth({ deadlineAtMs: performance.now() + DOUBTED_AGAIN_MS }).catch(() => undefined);
    const isConnected = await Promise.race([another.connect(), pause(REPLACEMENT_MS_MAX)]);
    if (isConnected) await pause(LIFE_SIGN_MS_MAX);
    if (isConnected && this.has(connection) && connection.isDeadFor(SILENCE_DOUBTED_MS)) {
      this.remove(connection, 'does not answer over an old connection');
      this.connections.set(address, another);
    } else {
      another.close();
      if (isConnected) await pause(DOUBTED_AGAIN_MS);
    }
    this.doubted.delete(connection);
  }

  avoid(address: string): void {
    this.avoided.add(address);
  }

  isAvoided(address: string): boolean {
    return this.avoided.has(address);
  }

  /** False once it was removed, or the pool closed. */
  has(connection: Connection): boolean {
    return !this.isClosed && this.connections.get(connection.address) === connection;
  }

  [Symbol.iterator](): IterableIterator<Connection> {
    return this.connections.values();
  }

  /** Closes and forgets a connection. Its calls fail with UNAVAILABLE, which allows a retry. */
  remove(connection: Connection, why: string): void {
    const { address } = connection;
    if (this.has(connection)) this.connections.delete(address);
    connection.close(
      new RingfoldError('UNAVAILABLE', `the node at ${address} ${why}; try again`, {
        details: { address, grpcStatus: 'CANCELLED' },
      }),
    );
  }

  close(): void {
    this.isClosed = true;
    for (const connection of [...this.connections.values(), ...this.doubted.values()]) connection.close();
  }

  /** Calls that wait for a connection fail, and are made again over one that is open. */
  private releaseWaitingCalls(): void {
    for (const connection of this.connections.values())
      if (!connection.isConnected && connection.callCount > 0) this.remove(connection, 'cannot be reached');
  }
}

/** Waits without keeping the process alive. */
function pause(delayMs: number): Promise<undefined> {
  return sleep(delayMs, undefined, { ref: false });
}
