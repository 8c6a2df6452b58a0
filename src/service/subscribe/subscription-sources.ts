import { decodeCursor, encodeCheckpoint, encodeCursor } from '../../codec/checkpoint.js';
import type { CallContext, SubscribeRequest } from '../../core/customer-store.js';
import { type ErrorCode, RingfoldError } from '../../core/errors.js';
import type { WakeUp } from '../../lib/async/wake-up.js';
import { AvoidedServers } from './avoided-servers.js';
import { blamedOf, DAMAGE_CODES, hasCopyElsewhere } from './blamed-partitions.js';
import type { SubscriptionRoutes } from './subscription-routes.js';
import { SubscriptionSource } from './subscription-source.js';
import { type Cursors, dividedCursors } from './subscription-start.js';

/**
 * Time that a subscription waits for a partition that no node serves. Past this limit, it ends with `UNAVAILABLE`, and
 * the client resumes it.
 */
const UNSERVED_MAX_MS = 10_000;

/** Reviews are never this far apart while the subscriber keeps reading. */
const REVIEWS_APART_MS_MAX = 2_000;

/** Streams from one node before they are merged: a link has room for a thousand calls, which all callers share. */
const STREAMS_OF_NODE_MAX = 8;

/** After these errors another node, or the same node later, may succeed. */
const TRANSIENT: ReadonlySet<ErrorCode> = new Set([
  'UNAVAILABLE',
  'NOT_OWNER',
  'RESOURCE_EXHAUSTED',
  'CANCELLED',
]);

/** A partition for which no node has sent a step for a while. */
interface Unserved {
  sinceMs: number;
  /** From the last node that was asked. */
  lastError: RingfoldError | undefined;
}

/**
 * Decides which node serves each partition of a subscription, and tracks the position in each. A node serves its
 * partitions in one stream. If it fails for some of them, it is avoided for those for a while, and continues with the rest.
 */
export class SubscriptionSources {
  private readonly request: SubscribeRequest;
  private readonly context: CallContext;
  private readonly routes: SubscriptionRoutes;
  private readonly wakeUp: WakeUp;
  private readonly avoided: AvoidedServers;
  private sources: SubscriptionSource[] = [];
  /** The cursors of the partitions that no source serves at the moment. */
  private readonly resting = new Map<number, Uint8Array>();
  /**
   * The partitions that wait to be served. An entry stays while a node is being asked: only the node's first step shows
   * that it serves.
   */
  private readonly unserved = new Map<number, Unserved>();
  /** The committed indexes that owners reported. A copy must have applied as much, or it could send removed events. */
  private committed: ReadonlyMap<number, number> = new Map();
  /**
   * A cursor was divided after a split, so the subscriber needs the whole checkpoint before the next event. Otherwise
   * it would replace a cursor that still stands for several partitions with the cursor of one of them.
   */
  areDivided = false;
  /** For each partition that was split off since the subscription began: the partition that it came from. */
  private readonly origins = new Map<number, number>();
  private isReviewDue = true;
  private reviewedAtMs: number;

  /** @param wakeUp is rung when there is something to `update` or a step to take */
  constructor(request: SubscribeRequest, context: CallContext, routes: SubscriptionRoutes, wakeUp: WakeUp) {
    this.request = request;
    this.context = context;
    this.routes = routes;
    this.wakeUp = wakeUp;
    this.reviewedAtMs = routes.clock.monotonicMs();
    this.avoided = new AvoidedServers(routes.clock, this.reviewSoon);
  }

  /**
   * Sets the starting position. A partition is served once its owner's committed index is known.
   * @param areDivided the subscriber's checkpoint has other cursors, such as one for several partitions
   */
  begin(cursors: Cursors, areDivided: boolean): void {
    this.areDivided = areDivided;
    for (const [number, cursor] of cursors) this.resting.set(number, cursor);
  }

  learn(committed: ReadonlyMap<number, number>): void {
    this.committed = committed;
    this.reviewSoon();
  }

  /** The partition that had these customers when the subscription began. */
  originOf(number: number): number {
    return this.origins.get(number) ?? number;
  }

  /** Call when other nodes may have become better sources. */
  readonly reviewSoon = (): void => {
    this.isReviewDue = true;
    this.wakeUp.ring();
  };

  /** @throws an error that no other node would avoid; UNAVAILABLE when a partition is unserved for too long */
  update(): void {
    for (const source of this.sources) this.dropIfFailed(source);
    if (this.isReviewDue) this.review();
  }

  get running(): readonly SubscriptionSource[] {
    return this.sources;
  }

  /** Whether each partition has a node that has checked the subscriber's cursor against its history. */
  get areAllServed(): boolean {
    return this.resting.size === 0 && this.sources.every(({ hasServed }) => hasServed);
  }

  /** The cursors of all partitions, grouped by source. */
  get cursors(): readonly Cursors[] {
    return [this.resting, ...this.sources.map((source) => source.cursors)];
  }

  checkpoint(): string {
    const [first, ...others] = this.sources;
    if (first !== undefined && others.length === 0 && this.resting.size === 0) return first.checkpoint;
    const cursors = this.cursors.flatMap((some) => [...some]);
    return encodeCheckpoint({ clusterId: this.routes.engine.catalog.clusterId, cursors: new Map(cursors) });
  }

  close(): void {
    for (const source of this.sources) source.close();
    this.avoided.close();
  }

  private dropIfFailed(source: SubscriptionSource): void {
    const { failedBy: error, nodeId } = source;
    if (error === undefined) return;
    const isDamaged = DAMAGE_CODES.has(error.code);
    if (!TRANSIENT.has(error.code) && !isDamaged) throw error;
    const blamed = blamedOf(error, source.partitions);
    const hasOther = (number: number) => hasCopyElsewhere(this.routes.engine.ownership, number, nodeId);
    if (isDamaged && !blamed.every(hasOther)) throw error;
    this.avoided.add(blamed, nodeId);
    this.drop(source);
    for (const number of blamed) this.unservedOf(number).lastError = error;
    this.isReviewDue = true;
  }

  private drop(source: SubscriptionSource): void {
    for (const [number, cursor] of source.cursors) {
      this.resting.set(number, cursor);
      if (source.hasServed) this.unserved.delete(number);
    }
    this.sources = this.sources.filter((one) => one !== source);
    source.close();
  }

  private review(): void {
    this.isReviewDue = false;
    this.recordReview();
    for (const source of this.sources) {
      const isBest = source.partitions.every((number) => {
        const best = this.serverOf(number);
        return best === undefined ? !this.isOutOfReach(number) : best === source.nodeId;
      });
      if (!isBest) this.drop(source);
    }
    for (const some of Map.groupBy(this.sources, ({ nodeId }) => nodeId).values()) this.mergeStreams(some);
    this.divide();
    const parts = new Map<string, number[]>();
    for (const number of this.resting.keys()) {
      const nodeId = this.serverOf(number);
      const isServed = nodeId !== undefined && this.committed.has(this.originOf(number));
      this.recordUnserved(number, isServed);
      if (!isServed) continue;
      const part = parts.get(nodeId);
      if (part === undefined) parts.set(nodeId, [number]);
      else part.push(number);
    }
    for (const [nodeId, partitions] of parts) this.open(nodeId, partitions);
  }

  /** After a split, both partitions continue at the position of the original one. */
  private divide(): void {
    for (const [number, cursor] of [...this.resting]) {
      const parts = dividedCursors(new Map([[number, cursor]]), this.routes.engine.ownership.map);
      if (parts.get(number) === cursor) continue;
      this.areDivided = true;
      this.resting.delete(number);
      for (const [part, own] of parts) {
        this.resting.set(part, own);
        if (part !== number) this.origins.set(part, this.originOf(number));
      }
    }
  }

  /** Partitions come to a node one by one, each with a stream. Dropping the streams lets the review open one for all. */
  private mergeStreams(sources: readonly SubscriptionSource[]): void {
    const serving = sources.filter(({ hasServed }) => hasServed);
    if (serving.length > STREAMS_OF_NODE_MAX) for (const source of serving) this.drop(source);
  }

  /** Whether a source could only be silent about the partition, which must then count as unserved. */
  private isOutOfReach(number: number): boolean {
    const { ownership } = this.routes.engine;
    return ownership.readersOf(number).length === 0 && !ownership.hasContact(number);
  }

  private serverOf(number: number): string | undefined {
    return this.routes.engine.ownership.readersOf(number).find((nodeId) => !this.avoided.has(number, nodeId));
  }

  /** No node is asked while the subscriber does not read, so that time does not count as unserved. */
  private recordReview(): void {
    const nowMs = this.routes.clock.monotonicMs();
    const missedMs = nowMs - this.reviewedAtMs - REVIEWS_APART_MS_MAX;
    this.reviewedAtMs = nowMs;
    if (missedMs <= 0) return;
    for (const one of this.unserved.values()) one.sinceMs = Math.min(nowMs, one.sinceMs + missedMs);
  }

  /** Throws if a partition has been unserved for too long, but only when there is no node to ask. */
  private recordUnserved(number: number, isAsked: boolean): void {
    const { sinceMs, lastError: cause } = this.unservedOf(number);
    if (isAsked || this.routes.clock.monotonicMs() - sinceMs < UNSERVED_MAX_MS) return;
    const why = cause === undefined ? '' : ` (the last one that was asked said: ${cause.message})`;
    throw new RingfoldError(
      'UNAVAILABLE',
      `no node serves partition ${number}, or its leader does not answer${why}; resume the subscription at its checkpoint`,
      { cause },
    );
  }

  private unservedOf(number: number): Unserved {
    const known = this.unserved.get(number);
    if (known !== undefined) return known;
    const unserved = { sinceMs: this.routes.clock.monotonicMs(), lastError: undefined };
    this.unserved.set(number, unserved);
    return unserved;
  }

  private open(nodeId: string, partitions: readonly number[]): void {
    const { engine, local, remote } = this.routes;
    const { clusterId } = engine.catalog;
    const cursors = new Map(partitions.map((number) => [number, this.resting.get(number)!]));
    const asked = new Map([...cursors].map(([number, cursor]) => [number, this.asked(number, cursor)]));
    for (const number of partitions) this.resting.delete(number);
    const checkpoint = encodeCheckpoint({ clusterId, cursors });
    const request: SubscribeRequest = {
      ...this.request,
      start: { kind: 'checkpoint', checkpoint: encodeCheckpoint({ clusterId, cursors: asked }) },
      partitions,
    };
    const open = (signal: AbortSignal) => {
      const context = { ...this.context, deadlineMs: Number.POSITIVE_INFINITY, signal };
      return nodeId === engine.nodeId
        ? local.subscribe(request, context)
        : remote.subscribe(nodeId, request, context);
    };
    this.sources.push(new SubscriptionSource({ nodeId, partitions, checkpoint }, open, this.wakeUp));
  }

  private asked(number: number, cursor: Uint8Array): Uint8Array {
    return encodeCursor({
      ...decodeCursor(cursor),
      appliedIndexMin: this.committed.get(this.originOf(number))!,
    });
  }
}
