import { setTimeout as sleep } from 'node:timers/promises';
import { RingfoldError } from '../../core/errors.js';
import { AvoidedAddresses } from './avoided-addresses.js';
import type { Connection } from './connection.js';

/** Leaves time for another connection and another attempt within a deadline of 2 s. */
const SILENCE_DOUBTED_MS = 500;
/** Then another attempt begins, which looks the name up again: it may have got another address. */
const REPLACEMENT_MS_MAX = 1_000;
/** More than the way to a node and back takes. */
const LIFE_SIGN_MS_MAX = 250;
/** A connection that was found to be alive is not doubted again for so long, however slow its answers are. */
const DOUBTED_AGAIN_MS = 5_000;

/**
 * The connections of one client. Calls go over those that are open; others are opened in the background, so that no call
 * waits for an address that cannot be reached while another node answers.
 */
export class ConnectionPool {
  private readonly open: (address: string) => Connection;
  private readonly connections = new Map<string, Connection>();
  private readonly avoided = new AvoidedAddresses();
  /** Being opened in the background. */
  private readonly opening = new Set<Connection>();
  /** Those that were silent, each with the new connection that was to tell whether it is dead. */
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

  /** Calls over it may have to wait until it is connected. */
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

  /** Also when it has just failed: for when nobody else is there. */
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
        // Otherwise it would go on trying, twice a second.
        if (connection.callCount === 0) this.remove(connection, 'cannot be reached');
      }
    });
  }

  /**
   * Balancers and firewalls forget connections and tell nobody. That is so when a new connection to the same node opens
   * and the old one stays silent: a node that hangs, or is busy, is silent on both.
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
    // A node that needs long for its answers still answers this at once.
    connection.greet({ deadlineAtMs: performance.now() + DOUBTED_AGAIN_MS }).catch(() => undefined);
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

  /** Its calls fail, and may be made again. */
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

/** Keeps no process alive. */
function pause(delayMs: number): Promise<undefined> {
  return sleep(delayMs, undefined, { ref: false });
}
