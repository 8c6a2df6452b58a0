import { decodeCheckpoint, decodeCursor } from '../../codec/checkpoint.js';
import type { CallContext, SubscribeRequest } from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import type { PartitionMap } from '../../core/partition-map.js';
import { sleep } from '../../ports/clock.js';
import { DAMAGE_CODES, hasCopyElsewhere } from './blamed-partitions.js';
import type { SubscriptionRoutes } from './subscription-routes.js';
import { beingSplit, isAfterUnknownSplit } from './subscription-start.js';

/** How often to check whether a partition has a new leader, which is then asked at once. */
const POLL_INTERVAL_MS = 50;
/** The delay before the same leader is asked again. It doubles each time. */
const LEADER_AGAIN_MS = 50;
const LEADER_AGAIN_MAX_MS = 1000;
/** Time for a leader to answer. The leader waits half of it for its partitions. */
const ANSWER_TIMEOUT_MS = 2000;

/** The last request for one partition. */
interface Asked {
  readonly nodeId: string;
  readonly waitMs: number;
  /** Undefined while the request is in progress. */
  againAtMs: number | undefined;
}

/**
 * Asks the leader of each partition for its committed index, which covers every write that was acknowledged before the
 * request. Other copies may not have that much yet. A partition whose leader does not answer delays no other partition.
 */
export class LeaderIndexes {
  private readonly routes: Omit<SubscriptionRoutes, 'local' | 'stopping'>;
  private readonly context: { readonly principal: string; readonly signal: AbortSignal };
  private readonly map: PartitionMap;
  private readonly found = new Map<number, number>();
  /** The cursors at these indexes, for a subscription from now on. */
  readonly cursors = new Map<number, Uint8Array>();
  private readonly asked = new Map<number, Asked>();
  private readonly pending = new Set<Promise<void>>();
  private failure: RingfoldError | undefined;

  /** @param map the map from which the partitions were chosen */
  constructor(
    principal: string,
    signal: AbortSignal,
    map: PartitionMap,
    routes: Omit<SubscriptionRoutes, 'local' | 'stopping'>,
  ) {
    this.context = { principal, signal };
    this.map = map;
    this.routes = routes;
  }

  /**
   * @param onUpdate called with all indexes so far whenever there are more; only once if all leaders answer promptly
   * @returns the indexes by partition; undefined if the signal is aborted first
   * @throws STORAGE_DAMAGED or STORAGE_FAILED when no other node has the partition; UNAVAILABLE when a leader
   *   has split its partition since the map; INTERNAL
   */
  async of(
    partitions: readonly number[],
    onUpdate: (found: ReadonlyMap<number, number>) => void,
  ): Promise<ReadonlyMap<number, number> | undefined> {
    let known = 0;
    for (;;) {
      const missing = partitions.filter((number) => !this.found.has(number));
      if (missing.length === 0) return this.found;
      if (this.context.signal.aborted) return undefined;
      this.ask(missing.filter((number) => this.isDue(number)));
      const polling = new AbortController();
      const poll = sleep(this.routes.clock, POLL_INTERVAL_MS, polling.signal);
      await Promise.race([Promise.all(this.pending), poll]);
      if (this.found.size > known && this.failure === undefined) onUpdate(new Map(this.found));
      known = this.found.size;
      const isEnd = this.failure !== undefined || missing.every((number) => this.found.has(number));
      if (isEnd) polling.abort();
      if (this.failure !== undefined) throw this.failure;
      if (!isEnd) await poll;
    }
  }

  private isDue(number: number): boolean {
    const leader = this.routes.engine.ownership.ownerOf(number);
    if (leader === undefined) return false;
    const asked = this.asked.get(number);
    if (asked?.nodeId !== leader) return true;
    return asked.againAtMs !== undefined && asked.againAtMs <= this.routes.clock.monotonicMs();
  }

  private ask(numbers: readonly number[]): void {
    const { ownership, nodeId: ownNodeId } = this.routes.engine;
    for (const [nodeId, led] of Map.groupBy(numbers, (number) => ownership.ownerOf(number)!)) {
      // Ask local partitions one by one. That costs nothing, and a slow one then delays no other.
      const requests = nodeId === ownNodeId ? led.map((number) => [number]) : [led];
      for (const request of requests) this.askOne(nodeId, request);
    }
  }

  private askOne(nodeId: string, numbers: readonly number[]): void {
    const asked = numbers.map((number) => this.recordRequest(number, nodeId));
    const answer =
      nodeId === this.routes.engine.nodeId ? this.askHere(numbers[0]!) : this.askThere(nodeId, numbers);
    const done = answer
      .catch((thrown) => this.handleFailure(RingfoldError.from(thrown), nodeId, numbers))
      .finally(() => {
        this.pending.delete(done);
        const nowMs = this.routes.clock.monotonicMs();
        for (const one of asked) one.againAtMs = nowMs + one.waitMs;
      });
    this.pending.add(done);
  }

  private recordRequest(number: number, nodeId: string): Asked {
    const before = this.asked.get(number);
    const waitMs =
      before?.nodeId === nodeId ? Math.min(2 * before.waitMs, LEADER_AGAIN_MAX_MS) : LEADER_AGAIN_MS;
    const asked = { nodeId, waitMs, againAtMs: undefined };
    this.asked.set(number, asked);
    return asked;
  }

  private async askHere(number: number): Promise<void> {
    const partition = this.routes.directory.partition(number);
    const fromIndex = await partition.readIndex();
    this.recordIndex(number, fromIndex, partition.encodeCursor({ fromIndex, sentEvents: 0 }));
  }

  private async askThere(nodeId: string, numbers: readonly number[]): Promise<void> {
    const { clock, remote } = this.routes;
    const context: CallContext = { ...this.context, deadlineMs: clock.monotonicMs() + ANSWER_TIMEOUT_MS };
    // The first checkpoint of a subscription from now on holds these indexes, for the partitions that answer in time.
    const request: SubscribeRequest = {
      start: { kind: 'now' },
      partitions: numbers,
      aggregateTypes: [],
      eventTypes: [],
    };
    for await (const { checkpoint } of remote.subscribe(nodeId, request, context)) {
      for (const [number, cursor] of decodeCheckpoint(checkpoint).cursors)
        this.recordIndex(number, decodeCursor(cursor).fromIndex, cursor);
      return;
    }
  }

  /** Records the first answer for a partition, and ignores later ones. An earlier leader's answer may still arrive. */
  private recordIndex(number: number, index: number, cursor: Uint8Array): void {
    if (this.found.has(number)) return;
    // After a split, this index says nothing about the customers that have left.
    if (isAfterUnknownSplit(number, cursor, this.map)) {
      this.failure ??= beingSplit(number);
      return;
    }
    this.found.set(number, index);
    this.cursors.set(number, cursor);
  }

  /** Ignores an error that the next leader may avoid. */
  private handleFailure(error: RingfoldError, nodeId: string, numbers: readonly number[]): void {
    if (error.retryable || error.code === 'CANCELLED') return;
    const hasOther = (number: number) => hasCopyElsewhere(this.routes.engine.ownership, number, nodeId);
    if (DAMAGE_CODES.has(error.code) && numbers.every(hasOther)) return;
    this.failure ??= error;
  }
}
