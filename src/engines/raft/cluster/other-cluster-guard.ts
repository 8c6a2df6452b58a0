/**
 * A node that has lost its disk and starts without `--join` founds a second cluster. Its former peers keep greeting it
 * under its old id. While they do, it takes no writes, because the real cluster would never get them. It answers
 * no lookups either, which would call stored customers unknown.
 *
 * Only a lone, empty node is blocked, so that a reused address cannot stop a cluster that is in use.
 */

import { RingfoldError } from '../../../core/errors.js';
import { shortId } from '../../../core/short-id.js';
import { NOT_DONE } from '../../../core/write-outcome.js';
import type { Clock } from '../../../ports/clock.js';
import type { CallGate } from '../../../ports/engine.js';
import type { NodeHealth } from '../../../ports/node-health.js';
import type { ForeignGreeting } from '../../../ports/peer-transport.js';
import type { KnownCluster } from './known-cluster.js';

/**
 * Time that an empty node refuses writes and lookups after another cluster has last greeted it. Past this limit, it
 * serves them again.
 */
export const BLOCK_MS = 10_000;
/** How long the first calls wait for a greeting. Former peers reconnect at least twice in this time. */
export const FIRST_GREETING_MS = 1_000;
/** A new store counts as empty for this long, so that a write which beats the first greeting does not prevent the block. */
export const NEW_STORE_MS = 10_000;

export interface OtherClusterGuardOptions {
  clock: Clock;
  cluster: Pick<KnownCluster, 'record' | 'others'>;
  founding: { reason(): string | undefined };
  health: NodeHealth;
  isNewStore: boolean;
  partitions: () => Iterable<{ hasRows(): Promise<boolean> }>;
}

export class OtherClusterGuard implements CallGate {
  readonly #options: OtherClusterGuardOptions;
  #startedAtMs = Number.POSITIVE_INFINITY;
  #greetedAtMs = 0;
  #hasRows = false;
  #scan: Promise<boolean> | undefined;
  #hold: Promise<void> | undefined;
  #release = () => {};

  constructor(options: OtherClusterGuardOptions) {
    this.#options = options;
  }

  get isOpen(): boolean {
    return this.#hold === undefined && this.#blockedBy === undefined && !this.isFounding;
  }

  get isFounding(): boolean {
    return this.#options.founding.reason() !== undefined;
  }

  async pass(): Promise<void> {
    await this.#hold;
    const reason = this.#blockedBy ?? this.#options.founding.reason();
    if (reason !== undefined)
      throw new RingfoldError('UNAVAILABLE', `this node does not serve: ${reason}`, { details: NOT_DONE });
  }

  /** Makes an empty node's calls wait until former peers have had time to greet it. Call it before clients connect. */
  async holdFirstCalls(): Promise<void> {
    if (!this.#isLone || !(await this.isEmpty())) return;
    this.#hold = new Promise((resolve) => {
      this.#release = resolve;
    });
  }

  /** Call it once other nodes can connect. */
  start(): void {
    this.#startedAtMs = this.#options.clock.monotonicMs();
  }

  async greet({ clusterId, expectedNodeId }: ForeignGreeting): Promise<void> {
    const { clock, health } = this.#options;
    if (!this.#isLone || (this.#blockedBy === undefined && !(await this.isEmpty()))) return;
    this.#greetedAtMs = clock.monotonicMs();
    health.set(
      'other_cluster',
      `it has created a new cluster, but cluster ${clusterId} expects node ${shortId(expectedNodeId)} at its address, so it ` +
        'takes no writes or lookups. To rejoin, start it with an empty data directory and --join. To begin anew, stop the old nodes',
    );
  }

  /** Ends the hold and the block when their time is over. Called periodically. */
  poll(): void {
    if (this.isOpen) return;
    const { clock, health } = this.#options;
    const nowMs = clock.monotonicMs();
    if (!this.#isLone || nowMs - this.#startedAtMs >= FIRST_GREETING_MS) this.releaseCalls();
    if (!this.#isLone || nowMs - this.#greetedAtMs >= BLOCK_MS) health.set('other_cluster', undefined);
  }

  releaseCalls(): void {
    this.#hold = undefined;
    this.#release();
  }

  get #blockedBy(): string | undefined {
    return this.#options.health.messageOf('other_cluster');
  }

  /** A second member or a restored backup shows that the operator wants this cluster. */
  get #isLone(): boolean {
    const { cluster } = this.#options;
    return (
      cluster.record !== undefined && cluster.record.restore === undefined && cluster.others().length === 0
    );
  }

  async isEmpty(): Promise<boolean> {
    const { clock, isNewStore } = this.#options;
    if (isNewStore && clock.monotonicMs() - this.#startedAtMs < NEW_STORE_MS) return true;
    if (this.#hasRows) return false;
    this.#scan ??= this.#findRows();
    // A store that cannot be read may hold data.
    this.#hasRows = await this.#scan.catch(() => true);
    this.#scan = undefined;
    return !this.#hasRows;
  }

  async #findRows(): Promise<boolean> {
    for (const partition of this.#options.partitions()) if (await partition.hasRows()) return true;
    return false;
  }
}
