/**
 * The transport takes encoded requests to nodes. It follows the cluster's routes, and sends frequent calls over one
 * multiplexed stream for each node. Routes only save a hop: a node that does not own a customer forwards the call or
 * refuses it, so an outdated route never gives a wrong answer. All attempts of a call share its deadline (retry.ts).
 */
import { RingfoldError } from '../../core/errors.js';
import type { RoutePartition, RouteUpdate } from '../../core/routes.js';
import { formatHostPort, parseHostPort } from '../../lib/network/host-port.js';
import type { CallBounds } from './call-bounds.js';
import { CallsUnderWay, type Pauses } from './calls-under-way.js';
import { type Choice, ClusterChoice } from './cluster-choice.js';
import { Connection, type StateCache } from './connection.js';
import { ConnectionPool } from './connection-pool.js';
import { ContactCheck } from './contact-check.js';
import { HungNodes, PATIENCE_MS_MAX, PROBE_AFTER_MS } from './hung-nodes.js';
import { RouteTable } from './route-table.js';
import { RouteWatch } from './route-watch.js';
import { StartingSubscriptions } from './starting-subscriptions.js';
import type { Target } from './target.js';

/** How often connections are checked while the client is in use. */
const TICK_MS = 250;
/** A client that is idle for this long closes its streams, so that a program that has done its work can exit. */
const REST_AFTER_MS = 1_000;
/** How long a former owner may still answer before a call is repeated at the new one. */
const ANSWER_GRACE_MS = 50;
/** A node that has answered no call for this long gets no calls that others can answer, until it answers again. */
const SILENCE_DOUBTED_MS = 1_000;
/** Unused node addresses that a client remembers. This is a cache: further ones are not remembered. */
const ADDRESSES_MAX = 1_000;
/** For this long, a node that was cut off or in another cluster is the last choice for calls that any node can answer. */
const SET_ASIDE_MS = 30_000;

export interface Route {
  readonly connection: Connection;
  /** The node may not be the owner, so the request must allow forwarding. */
  readonly isPassedOn: boolean;
}

/**
 * Decides which node a client asks first. The addresses that nodes announce may be unreachable from the client, so it
 * asks an owner directly only once it is connected to it. Until then other nodes forward its requests. It remembers the
 * addresses that it has seen, so it outlives the nodes that it began with.
 */
export class ClusterConnections implements Pauses {
  readonly starting = new StartingSubscriptions();
  private readonly underWay = new CallsUnderWay();
  private readonly table = new RouteTable();
  private readonly hung = new HungNodes();
  private readonly pool: ConnectionPool;
  /** The addresses seen so far, up to `ADDRESSES_MAX`, the client's seeds first. */
  private readonly addresses = new Set<string>();
  private readonly watch: RouteWatch;
  private readonly choice: ClusterChoice;
  private readonly contact: ContactCheck;
  private readonly setAsideUntilMs = new Map<string, number>();
  /** False for a client that can use only one node. It watches the routes just until it knows its cluster. */
  private needsRoutes: boolean;
  /** The node that gets the calls which any node can answer. It also supplies the routes. */
  private current: string;
  /** The node that has last sent its routes, unless it has refused this machine since. */
  #admittedAt: string | undefined;
  private readonly discovers: boolean;
  private usedAtMs = 0;
  private isUsed = false;
  private turn = 0;
  private ticker: NodeJS.Timeout | undefined;
  private abandonTimer: NodeJS.Timeout | undefined;

  /** @param cache holds states that come from these nodes */
  constructor(target: Pick<Target, 'seeds' | 'headers' | 'credentials' | 'discover'>, cache?: StateCache) {
    const { seeds, credentials, discover } = target;
    const choice = new ClusterChoice(target, this.table, (made) => this.applyChoice(made));
    this.choice = choice;
    this.pool = new ConnectionPool(
      (address) =>
        new Connection(
          parseHostPort(address)!,
          credentials,
          cache,
          () => choice.headers,
          choice,
          this.starting,
          (refusal) => this.#recordLocalOnly(address, refusal),
        ),
    );
    this.contact = new ContactCheck(this.pool, (cutOff, better) => this.leaveCutOff(cutOff, better));
    this.discovers = discover;
    for (const seed of seeds) this.addresses.add(formatHostPort(seed));
    this.needsRoutes = discover || this.addresses.size > 1;
    this.current = formatHostPort(seeds[0]!);
    this.watch = new RouteWatch({
      next: (failed) => this.likely(failed),
      pauses: this.underWay,
      onUpdate: (update, connection) => this.applyRoutes(update, connection),
      onFailure: (connection, error) => {
        if (error.details.neverSent !== true) choice.stopWaiting();
        this.recordFailure(connection, error);
      },
      onSilence: (connection, error) => this.leaveSilent(connection, error),
    });
  }

  /** Returns the owner of the customer's partition, or a node that forwards to it. */
  routeTo(customerId: string): Route {
    this.markActive();
    const owner = this.discovers ? this.table.ownerAddress(customerId) : undefined;
    if (owner === undefined) return { connection: this.likely(), isPassedOn: true };
    const connection = this.pool.connected(owner);
    if (connection !== undefined) return { connection, isPassedOn: false };
    this.pool.prepare(owner);
    return { connection: this.replicasOf(customerId)[0] ?? this.likely(), isPassedOn: true };
  }

  /** Returns the nodes with a replica of the customer's partition, in turn. */
  routeToReplica(customerId: string): Route {
    this.markActive();
    const replicas = this.discovers ? this.replicasOf(customerId) : [];
    if (replicas.length === 0) return this.routeTo(customerId);
    this.turn++;
    return { connection: replicas[this.turn % replicas.length]!, isPassedOn: true };
  }

  /** Returns the customer's partition, or undefined while no routes are known. */
  partitionOf(customerId: string): RoutePartition | undefined {
    return this.discovers ? this.table.partitionOf(customerId) : undefined;
  }

  /** Returns a node that is likely to answer, for a call that any node can serve. It avoids `failed`. */
  any(failed?: Connection): Connection {
    this.markActive();
    return this.likely(failed);
  }

  /**
   * Returns the ids of the cluster's nodes, also for a client that asks only its seeds. Empty while they are not known.
   * @throws UNAUTHENTICATED, or INVALID_CONFIGURATION if the cluster is too old
   */
  followNodes(): readonly string[] {
    this.needsRoutes = true;
    this.markActive();
    this.watch.start();
    if (this.table.nodeIds.length === 0 && this.watch.refusal !== undefined) throw this.watch.refusal;
    return this.table.nodeIds;
  }

  /** Returns a connection to this node, or to another one that forwards calls. */
  connectionTo(nodeId: string): Connection {
    this.markActive();
    const address = this.discovers ? this.table.addressOf(nodeId) : undefined;
    if (address === undefined) return this.likely();
    const connection = this.pool.connected(address);
    if (connection === undefined) this.pool.prepare(address);
    return connection ?? this.likely();
  }

  /** Keeps the client active without a call, so that cached states stay watched. */
  markUsed(): void {
    this.markActive();
  }

  /** Returns the route to try at once. Undefined: wait before the next attempt. */
  afterFailure({ connection, isPassedOn }: Route, error: RingfoldError): Route | undefined {
    this.recordFailure(connection, error);
    const { ownerAddress } = error.details;
    if (isPassedOn || error.code !== 'NOT_OWNER') return undefined;
    if (typeof ownerAddress !== 'string' || parseHostPort(ownerAddress) === undefined) return undefined;
    // The owner announces the address at which this client reaches a different node, so let that node forward the call.
    if (ownerAddress === connection.address) return { connection, isPassedOn: true };
    const owner = this.pool.connected(ownerAddress);
    if (owner !== undefined) return { connection: owner, isPassedOn: false };
    this.pool.prepare(ownerAddress);
    return { connection, isPassedOn: true };
  }

  /** After a failure of the transport, the node is avoided for a moment, unless it can be reached again. */
  recordFailure(connection: Connection, { code, details }: RingfoldError): void {
    const isUnreachable = code === 'UNAVAILABLE' && details.grpcStatus !== undefined;
    if (!isUnreachable || !this.pool.has(connection)) return;
    if (connection.isConnected) this.pool.avoid(connection.address);
    else this.pool.prepare(connection.address);
  }

  /**
   * A node without accounts serves only its own machine. While one node admits the client, the others count as
   * unreachable, so that this one forwards their calls. Once none does, the refusal is final.
   */
  #recordLocalOnly(address: string, refusal: RingfoldError): RingfoldError {
    if (address === this.#admittedAt) this.#admittedAt = undefined;
    if (this.#admittedAt === undefined) return refusal;
    this.pool.avoid(address);
    return new RingfoldError('UNAVAILABLE', `${address}: ${refusal.message}`, {
      details: { address, grpcStatus: 'UNAUTHENTICATED', neverSent: true },
    });
  }

  /**
   * For a request that must not be sent twice: resolves when the connection for it is alive.
   * @throws RingfoldError
   */
  async checkConnection(customerId: string, bounds: CallBounds): Promise<void> {
    const { connection } = this.routeTo(customerId);
    try {
      await connection.checkHealth(bounds, customerId);
    } catch (thrown) {
      const error = RingfoldError.from(thrown);
      this.recordFailure(connection, error);
      throw error;
    }
  }

  private applyRoutes(update: RouteUpdate, connection: Connection): void {
    this.#admittedAt = connection.address;
    if (update.isComplete) this.choice.learn(update);
    if (!this.needsRoutes) {
      if (this.choice.isMade) this.watch.stop();
      return;
    }
    this.table.apply(update);
    this.contact.record(connection, update.ownerlessCount);
    if (!this.discovers) return;
    this.syncAddresses();
    if (update.partitions.length > 0) this.abandonLater();
  }

  private applyChoice({ own, foreign, isChange }: Choice): void {
    this.#admittedAt = own[0];
    for (const address of foreign) this.setAside(address);
    const isUsable = own.includes(this.current) || this.pool.connected(this.current) !== undefined;
    if (!isUsable || foreign.includes(this.current)) this.current = own[0]!;
    // Once it is connected, calls that wait for a silent address move to it.
    this.pool.prepareNow(this.current);
    if (!isChange) return;
    // Streams that were opened before the change would stay with the former cluster.
    for (const connection of this.pool)
      if (!own.includes(connection.address)) this.pool.remove(connection, 'belongs to another cluster');
  }

  /** Also moves the calls in progress, because they may wait for nodes that this one cannot reach. */
  private leaveCutOff(connection: Connection, betterAddress: string): void {
    this.setAside(connection.address);
    this.setAsideUntilMs.delete(betterAddress);
    this.current = betterAddress;
    this.pool.remove(connection, 'has lost contact with other nodes');
  }

  private setAside(address: string): void {
    if (this.addresses.has(address)) this.setAsideUntilMs.set(address, performance.now() + SET_ASIDE_MS);
  }

  private isSetAside(address: string): boolean {
    const untilMs = this.setAsideUntilMs.get(address);
    return untilMs !== undefined && performance.now() < untilMs;
  }

  /** Moves a silent node's calls to other nodes. If it is the only node, it may still come back in time. */
  private leaveSilent(connection: Connection, error: RingfoldError): void {
    this.choice.stopWaiting();
    this.recordFailure(connection, error);
    if (this.othersInTurn().length > 0 && this.pool.has(connection)) this.pool.remove(connection, 'hangs');
  }

  /**
   * Moves calls away from hung nodes. A change of leader does not move them if the node leads no partition, or if the
   * client does not follow routes.
   */
  private leaveHungNodes(): void {
    const { pool, hung, discovers } = this;
    if (this.addresses.size < 2) return;
    for (const connection of pool) {
      if (!connection.isConnected) continue;
      // Send a health check to a quiet node. A client without route updates, which arrive every second, has no other
      // way to notice that a node has stopped in the middle of a stream.
      if (!discovers || connection.isDeadFor(PROBE_AFTER_MS)) connection.probeIfQuietFor(PROBE_AFTER_MS);
      if (!connection.isDeadFor(PROBE_AFTER_MS) || !this.prepareAnother(connection)) continue;
      if (!hung.isHung(connection)) continue;
      pool.avoid(connection.address);
      // A client that follows routes first moves only lookups. Calls to an owner move once its successor is known.
      if (discovers && hung.patienceMs(connection) < PATIENCE_MS_MAX) connection.abandonLookups();
      else pool.remove(connection, 'hangs');
      hung.doublePatience(connection);
    }
  }

  /** Whether another node is connected. If none is, connects to the others in the background. */
  private prepareAnother({ address }: Connection): boolean {
    const others = [this.current, ...this.othersInTurn()].filter((other) => other !== address);
    if (others.some((other) => this.pool.connected(other) !== undefined)) return true;
    for (const other of others) this.pool.prepare(other);
    return false;
  }

  private markActive(): void {
    this.isUsed = true;
    if (this.ticker !== undefined) return;
    this.usedAtMs = performance.now();
    if (this.needsRoutes || !this.choice.isMade) this.watch.start();
    this.ticker = setInterval(() => {
      this.restWhenIdle();
      // Messages that arrived while this process was busy are read first.
      setImmediate(() => this.pollConnections());
    }, TICK_MS).unref();
  }

  private pollConnections(): void {
    if (this.ticker === undefined) return;
    this.leaveHungNodes();
    this.pool.replaceForgotten();
    this.choice.poll();
    const current = this.pool.connected(this.current);
    if (current !== undefined) this.watch.moveTo(current);
    void this.contact.poll(this.othersInTurn());
    // Tries one node after the other until one answers.
    if (!this.pool.hasConnected) this.pool.prepareNow(this.nextAddress());
  }

  private restWhenIdle(): void {
    const nowMs = performance.now();
    if (this.isUsed) this.usedAtMs = nowMs;
    this.isUsed = false;
    if (nowMs - this.usedAtMs < REST_AFTER_MS) return;
    const connections = [...this.pool];
    const callCount = connections.reduce((sum, connection) => sum + connection.callCount, 0);
    if (callCount > (this.watch.isWatching ? 1 : 0)) return;
    this.rest();
    for (const connection of connections) connection.rest();
  }

  private rest(): void {
    clearInterval(this.ticker);
    this.ticker = undefined;
    this.watch.stop();
  }

  pause(delayMs: number, bounds: CallBounds, sooner?: Promise<void>): Promise<void> {
    return this.underWay.pause(delayMs, bounds, sooner);
  }

  throwIfEnded(bounds: CallBounds): void {
    this.underWay.throwIfEnded(bounds);
  }

  /** Calls in progress fail with CLOSED. Idempotent. */
  close(): void {
    this.rest();
    clearTimeout(this.abandonTimer);
    this.underWay.close();
    this.choice.close();
    this.pool.close();
  }

  /**
   * After a grace period, fails the calls that still wait at a former owner, so that they can be retried. An owner that
   * has merely stepped down answers them in that time, but one that hangs or was cut off does not.
   */
  private abandonLater(): void {
    this.abandonTimer ??= setTimeout(() => {
      this.abandonTimer = undefined;
      for (const connection of this.pool) {
        connection.abandon((customerId) => {
          const owner = this.table.ownerAddress(customerId);
          return owner !== undefined && owner !== connection.address;
        });
      }
    }, ANSWER_GRACE_MS).unref();
  }

  /** Returns a connected node or, while there is none, one that may become connected. */
  private likely(failed?: Connection): Connection {
    const { pool } = this;
    const connection = pool.connected(this.current);
    const hasFailed = failed?.address === this.current;
    if (connection !== undefined && !hasFailed) return connection;
    const all = this.othersInTurn();
    const preferred = all.filter((address) => !this.isSetAside(address));
    const hasPreferred = [this.current, ...preferred].some((address) => !pool.isAvoided(address));
    const others = hasPreferred ? preferred : all;
    const next = others.find((address) => pool.connected(address) !== undefined);
    // A node that refuses streams stays connected, so nothing else would open a connection for the next attempt.
    if (next === undefined && hasFailed) for (const address of others) pool.prepare(address);
    if (next !== undefined) this.current = next;
    else if (!pool.at(this.current).isConnected && pool.isAvoided(this.current))
      this.current = others.find((address) => !pool.isAvoided(address)) ?? this.current;
    return pool.at(this.current);
  }

  /** Returns the connected, answering nodes with a replica, the owner first. */
  private replicasOf(customerId: string): Connection[] {
    const replicas: Connection[] = [];
    for (const address of this.table.replicaAddresses(customerId)) {
      if (this.isSetAside(address)) continue;
      const connection = this.pool.connected(address);
      if (connection === undefined) this.pool.prepare(address);
      else if (!connection.isSilentFor(SILENCE_DOUBTED_MS)) replicas.push(connection);
    }
    return replicas;
  }

  private nextAddress(): string {
    const all = [...this.othersInTurn(), this.current];
    return all[this.turn++ % all.length]!;
  }

  /** Lists the members, then all other known addresses, beginning at the current one. */
  private othersInTurn(): string[] {
    const members = this.discovers ? this.table.nodeAddresses : [];
    const all = [...new Set([...members, ...this.addresses])];
    const at = all.indexOf(this.current);
    return [...all.slice(at + 1), ...all.slice(0, Math.max(0, at))];
  }

  /** Closes connections to nodes that have left. */
  private syncAddresses(): void {
    const members = this.table.nodeAddresses;
    for (const address of members) {
      if (this.addresses.size < ADDRESSES_MAX && parseHostPort(address) !== undefined)
        this.addresses.add(address);
    }
    if (members.length === 0) return;
    for (const connection of this.pool) {
      const { address, callCount } = connection;
      if (members.includes(address) || address === this.current || callCount > 0) continue;
      this.pool.remove(connection, 'has left the cluster');
    }
  }
}
