import { decodeCursor, encodeCheckpoint, encodeCursor } from '../../codec/checkpoint.js';
import type { CallContext, SubscribeRequest, SubscriptionStep } from '../../core/customer-store.js';
import { type ErrorCode, RingfoldError } from '../../core/errors.js';
import type { PartitionMap } from '../../core/partition-map.js';
import { groupBy } from '../../lib/group-by.js';
import type { Clock } from '../../ports/clock.js';
import { AvoidedServers } from './avoided-servers.js';
import { blamedOf, DAMAGE_CODES } from './blamed-partitions.js';
import { SubscriptionSource } from './subscription-source.js';
import { type Cursors, dividedCursors } from './subscription-start.js';

/** Subscriptions at other nodes, of their own replicas only. */
export interface RemoteSubscriptions {
  subscribe(nodeId: string, request: SubscribeRequest, context: CallContext): AsyncIterable<SubscriptionStep>;
}

export interface SubscriptionSourcesOptions {
  clock: Clock;
  ownNodeId: string;
  clusterId: () => string;
  /** The partitions that there are. */
  map: () => PartitionMap;
  /** Nodes that may serve the partition, the best one first; only those that seem well. */
  serversOf: (partition: number) => readonly string[];
  /** Of this node's own replicas only. */
  local: (request: SubscribeRequest, context: CallContext) => AsyncIterable<SubscriptionStep>;
  remote: RemoteSubscriptions;
}

/**
 * @limit read Time that a subscription waits for a partition that no node serves. It ends with `UNAVAILABLE`, and the
 * client resumes it.
 */
const UNSERVED_MAX_MS = 10_000;

/** Longer than they ever are while the subscriber takes what comes. */
const REVIEWS_APART_MS_MAX = 2_000;

/** Streams that serve from one node: a link has room for a thousand calls, and others need it as well. */
const STREAMS_OF_NODE_MAX = 8;

/** Another node, or the same one later, may do better. */
const PASSING: ReadonlySet<ErrorCode> = new Set([
  'UNAVAILABLE',
  'NOT_OWNER',
  'RESOURCE_EXHAUSTED',
  'CANCELLED',
]);

/** A partition that no node has sent a step of for a while. */
interface Unserved {
  sinceMs: number;
  /** Of the last node that was asked. */
  lastError: RingfoldError | undefined;
}

/**
 * Who serves which partitions of a subscription, and where it is in each of them: a node serves together those that it
 * has the best replicas of. One that fails with some of them is not asked for those for a while; it goes on with the
 * others at once.
 */
export class SubscriptionSources {
  private readonly request: SubscribeRequest;
  private readonly context: CallContext;
  private readonly options: SubscriptionSourcesOptions;
  private readonly onUpdate: () => void;
  private readonly avoided: AvoidedServers;
  private sources: SubscriptionSource[] = [];
  /** Of partitions that nobody serves at the moment, and of all before they are served first. */
  private readonly resting = new Map<number, Uint8Array>();
  /** Kept while a node is asked: only its first step says that it serves. */
  private readonly unserved = new Map<number, Unserved>();
  /** As far as leaders have said so: who serves a partition must have as much, or it may send what was removed before. */
  private committed: ReadonlyMap<number, number> = new Map();
  /**
   * The subscriber must have the whole checkpoint before the next event: it puts the cursor of an event in the place of the one
   * that it has for the partition, which still stands for the others as well.
   */
  areDivided = false;
  /** Which partition one was split off from, since the subscription began. */
  private readonly origins = new Map<number, number>();
  private isReviewDue = true;
  private reviewedAtMs: number;

  /** @param onUpdate there is something to `update` or to take */
  constructor(
    request: SubscribeRequest,
    context: CallContext,
    options: SubscriptionSourcesOptions,
    onUpdate: () => void,
  ) {
    this.request = request;
    this.context = context;
    this.options = options;
    this.onUpdate = onUpdate;
    this.reviewedAtMs = options.clock.monotonicMs();
    this.avoided = new AvoidedServers(options.clock, this.reviewSoon);
  }

  /**
   * Where it begins. They are served once their leaders' `committed` is known.
   * @param areDivided the subscriber has a cursor for several of them together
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

  /** Others may serve better now. */
  readonly reviewSoon = (): void => {
    this.isReviewDue = true;
    this.onUpdate();
  };

  /** @throws what no other node would do better; UNAVAILABLE when a partition was not served for long */
  update(): void {
    for (const source of this.sources) this.dropIfFailed(source);
    if (this.isReviewDue) this.review();
  }

  get running(): readonly SubscriptionSource[] {
    return this.sources;
  }

  /** Each partition has a node that has found the subscriber's cursor to be one of its history. */
  get areAllServed(): boolean {
    return this.resting.size === 0 && this.sources.every(({ hasServed }) => hasServed);
  }

  /** Of all partitions, in groups. */
  get cursors(): readonly Cursors[] {
    return [this.resting, ...this.sources.map((source) => source.cursors)];
  }

  checkpoint(): string {
    const [first, ...others] = this.sources;
    // Nothing to put together.
    if (first !== undefined && others.length === 0 && this.resting.size === 0) return first.checkpoint;
    const cursors = this.cursors.flatMap((some) => [...some]);
    return encodeCheckpoint({ clusterId: this.options.clusterId(), cursors: new Map(cursors) });
  }

  close(): void {
    for (const source of this.sources) source.close();
    this.avoided.close();
  }

  private dropIfFailed(source: SubscriptionSource): void {
    const { failedBy: error, nodeId } = source;
    if (error === undefined) return;
    const isDamaged = DAMAGE_CODES.has(error.code);
    if (!PASSING.has(error.code) && !isDamaged) throw error;
    const blamed = blamedOf(error, source.partitions);
    const hasOther = (number: number) => this.options.serversOf(number).some((one) => one !== nodeId);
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
        return best === undefined || best === source.nodeId;
      });
      if (!isBest) this.drop(source);
    }
    for (const some of groupBy(this.sources, ({ nodeId }) => nodeId).values()) this.putTogether(some);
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

  /** Of a partition that was split the new one goes on where the whole was. */
  private divide(): void {
    for (const [number, cursor] of [...this.resting]) {
      const parts = dividedCursors(new Map([[number, cursor]]), this.options.map());
      if (parts.get(number) === cursor) continue;
      this.areDivided = true;
      this.resting.delete(number);
      for (const [part, own] of parts) {
        this.resting.set(part, own);
        if (part !== number) this.origins.set(part, this.originOf(number));
      }
    }
  }

  /** Partitions come to a node one by one. All that it serves already can go on in one stream. */
  private putTogether(sources: readonly SubscriptionSource[]): void {
    const serving = sources.filter(({ hasServed }) => hasServed);
    if (serving.length > STREAMS_OF_NODE_MAX) for (const source of serving) this.drop(source);
  }

  private serverOf(number: number): string | undefined {
    return this.options.serversOf(number).find((nodeId) => !this.avoided.has(number, nodeId));
  }

  /** While the subscriber takes nothing nobody is asked: that time says nothing about the nodes. */
  private recordReview(): void {
    const nowMs = this.options.clock.monotonicMs();
    const missedMs = nowMs - this.reviewedAtMs - REVIEWS_APART_MS_MAX;
    this.reviewedAtMs = nowMs;
    if (missedMs <= 0) return;
    for (const one of this.unserved.values()) one.sinceMs = Math.min(nowMs, one.sinceMs + missedMs);
  }

  /** However long it was: as long as there is somebody to ask, that one is asked first. */
  private recordUnserved(number: number, isAsked: boolean): void {
    const { sinceMs, lastError: cause } = this.unservedOf(number);
    if (isAsked || this.options.clock.monotonicMs() - sinceMs < UNSERVED_MAX_MS) return;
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
    const unserved = { sinceMs: this.options.clock.monotonicMs(), lastError: undefined };
    this.unserved.set(number, unserved);
    return unserved;
  }

  private open(nodeId: string, partitions: readonly number[]): void {
    const { clusterId, ownNodeId, local, remote } = this.options;
    const cursors = new Map(partitions.map((number) => [number, this.resting.get(number)!]));
    const asked = new Map([...cursors].map(([number, cursor]) => [number, this.asked(number, cursor)]));
    for (const number of partitions) this.resting.delete(number);
    const checkpoint = encodeCheckpoint({ clusterId: clusterId(), cursors });
    const request: SubscribeRequest = {
      ...this.request,
      start: { kind: 'checkpoint', checkpoint: encodeCheckpoint({ clusterId: clusterId(), cursors: asked }) },
      partitions,
    };
    const open = (signal: AbortSignal) => {
      const context = { ...this.context, deadlineMs: Number.POSITIVE_INFINITY, signal };
      if (nodeId === ownNodeId) return local(request, context);
      const steps = remote.subscribe(nodeId, request, context);
      return request.removals ? withRemovals(steps, nodeId) : steps;
    };
    const { onUpdate } = this;
    this.sources.push(new SubscriptionSource({ nodeId, partitions, checkpoint, open, onUpdate }));
  }

  private asked(number: number, cursor: Uint8Array): Uint8Array {
    return encodeCursor({
      ...decodeCursor(cursor),
      appliedIndexMin: this.committed.get(this.originOf(number))!,
    });
  }
}

/**
 * The steps of another node that was asked for removals. One of an earlier version ignores the wish, and its silence
 * must not look as if nothing was removed.
 * @throws UNAVAILABLE: another replica, or the same node later, may tell of them
 */
export async function* withRemovals(
  steps: AsyncIterable<SubscriptionStep>,
  nodeId: string,
): AsyncGenerator<SubscriptionStep> {
  for await (const step of steps) {
    if (!step.tellsRemovals) {
      const message = `node ${nodeId} runs an earlier version, which does not tell of removals; upgrade it`;
      throw new RingfoldError('UNAVAILABLE', message, { details: { nodeId } });
    }
    yield step;
  }
}
