/**
 * The near cache answers lookups from the client's memory. A node watches each cached state, and reports its change on
 * the stream that delivered it. Silence proves nothing, so the client also asks for confirmations, and serves a state
 * only while it is known to be fresh within `maxStalenessMs`. The states of a stream are dropped when that stream ends.
 *
 * A state is parsed once, frozen and shared, because parsing costs several hits. After 1,024 hits in one turn, further
 * hits wait for the event loop.
 */
import { encodeConfirmRequest } from '../../codec/exchange-frame.js';
import { RingfoldError } from '../../core/errors.js';
import type { Confirmation } from '../../core/state-watch.js';
import { AgeOrder } from '../../lib/collections/arrival-queue.js';
import type { Connection, StateCache } from '../transport/connection.js';
import type { Lookup, NearCacheStatistics } from '../types.js';
import type { NearCacheBounds } from './near-cache-bounds.js';

/**
 * States in a near cache. Past this limit, the oldest unused states are evicted.
 * Counts cached and requested states. Equals the number that a node watches for one stream.
 */
export const NEAR_CACHE_STATES_MAX = 65_536;
/** The approximate memory of an entry and the maps that refer to it, without the state itself. */
const STATE_OVERHEAD_BYTES = 600;
/** Parsed JSON takes more memory than its text. */
const PARSED_SIZE_FACTOR = 4;
/** The shortest interval between confirmations, however small `maxStalenessMs` is. */
const CONFIRM_INTERVAL_MS_MIN = 5;
/**
 * The longest interval between confirmations. Each one marks the client as in use: a client that is idle for a second
 * drops its streams and their cached states.
 */
const CONFIRM_INTERVAL_MS_MAX = 500;
const WATCH_NUMBER_MAX = 2 ** 32 - 1;

/** The cache's bounds. The other settings are for tests. */
export interface NearCacheSettings extends NearCacheBounds {
  statesMax?: number;
  /** On the scale of `performance.now()`. */
  nowMs?: () => number;
}

/** A state that is cached, or has been requested for the cache. */
export class NearCacheEntry {
  readonly number: number;
  readonly customerId: string;
  readonly aggregate: string;
  readonly stream: KeptStream;
  /** The node reports all changes after this time. */
  readonly askedAtMs: number;
  /** Undefined until the answer arrives. */
  found: Lookup<unknown> | undefined;
  epoch: KeptEpoch | undefined;
  /** The newest state that a lookup outside the cache returned while this one was pending. */
  seen: Lookup<unknown> | undefined;
  sizeBytes = STATE_OVERHEAD_BYTES;
  isOver = false;
  /** Whether it was hit since eviction last considered it. */
  wasHit = false;

  constructor(number: number, customerId: string, aggregate: string, stream: KeptStream, askedAtMs: number) {
    this.number = number;
    this.customerId = customerId;
    this.aggregate = aggregate;
    this.stream = stream;
    this.askedAtMs = askedAtMs;
  }

  /** The state reflects every append that was acknowledged before this time. */
  get freshAsOfMs(): number {
    return Math.max(this.askedAtMs, this.epoch!.confirmedAtMs);
  }
}

/** The states that came from one copy of a partition. */
interface KeptEpoch {
  readonly states: Set<NearCacheEntry>;
  /** When the latest successful confirmation was requested. */
  confirmedAtMs: number;
}

/** The states that came over one connection's stream. */
interface KeptStream {
  readonly connection: Connection;
  readonly states: Set<NearCacheEntry>;
  readonly epochs: Map<number, KeptEpoch>;
  confirmDueAtMs: number;
  isConfirming: boolean;
}

/**
 * Caches states for as long as they are fresh enough (docs/internals/decisions/0011). A state is as fresh as the moment
 * when it was requested, or when its epoch's latest confirmation was: the node reports earlier changes on the stream
 * before it answers. Only this process's monotonic clock is used.
 */
export class NearCache implements StateCache {
  private readonly options: Required<NearCacheSettings>;
  private readonly confirmIntervalMs: number;
  private readonly byAggregate = new Map<string, Map<string, NearCacheEntry>>();
  private readonly byNumber = new Map<number, NearCacheEntry>();
  private readonly streams = new Map<Connection, KeptStream>();
  private readonly byAge = new AgeOrder<NearCacheEntry>();
  private lastNumber = 0;
  private sizeBytes = 0;
  private hits = 0;
  private misses = 0;
  private endedCount = 0;
  /**
   * These two callbacks report the cache's own use of connections, and its failures, which the client would not see
   * otherwise.
   */
  onUse: () => void = () => {};
  onFailure: (connection: Connection, error: RingfoldError) => void = () => {};

  constructor(options: NearCacheSettings) {
    this.options = { statesMax: NEAR_CACHE_STATES_MAX, nowMs: () => performance.now(), ...options };
    const thirdMs = options.maxStalenessMs / 3;
    this.confirmIntervalMs = Math.min(CONFIRM_INTERVAL_MS_MAX, Math.max(CONFIRM_INTERVAL_MS_MIN, thirdMs));
  }

  get statistics(): NearCacheStatistics {
    const { hits, misses, endedCount: ended, byNumber, sizeBytes } = this;
    return { hits, misses, ended, states: byNumber.size, sizeBytes };
  }

  /** Returns undefined if no cached state is fresh enough. */
  find(aggregate: string, customerId: string): Lookup<unknown> | undefined {
    const kept = this.byAggregate.get(aggregate)?.get(customerId);
    const found = kept?.found;
    if (kept === undefined || found === undefined) {
      this.misses++;
      return undefined;
    }
    const nowMs = this.options.nowMs();
    const { stream } = kept;
    // A confirmation covers the whole stream, so it also refreshes states that went stale while unused.
    if (nowMs >= stream.confirmDueAtMs) this.confirm(stream, nowMs);
    if (nowMs - kept.freshAsOfMs > this.options.maxStalenessMs) {
      this.misses++;
      return undefined;
    }
    this.hits++;
    kept.wasHit = true;
    return found;
  }

  /** Reserves an entry before a state is requested. Returns undefined if a request is already in flight. */
  begin(connection: Connection, aggregate: string, customerId: string): NearCacheEntry | undefined {
    const earlier = this.byAggregate.get(aggregate)?.get(customerId);
    if (earlier !== undefined) {
      if (earlier.found === undefined) return undefined;
      this.drop(earlier);
    }
    this.makeRoom(this.options.statesMax - 1, this.options.sizeBytesMax - STATE_OVERHEAD_BYTES);
    const nowMs = this.options.nowMs();
    const kept = new NearCacheEntry(
      this.newNumber(),
      customerId,
      aggregate,
      this.streamOf(connection, nowMs),
      nowMs,
    );
    this.byNumber.set(kept.number, kept);
    const ofAggregate = this.byAggregate.get(aggregate) ?? new Map<string, NearCacheEntry>();
    this.byAggregate.set(aggregate, ofAggregate);
    ofAggregate.set(customerId, kept);
    kept.stream.states.add(kept);
    this.sizeBytes += kept.sizeBytes;
    this.byAge.add(kept);
    return kept;
  }

  /**
   * Stores the answer to a request. Any change reported in the meantime has already ended the entry.
   * @param epoch 0 if the node does not watch the state
   * @param stateSizeBytes the size of the state's JSON
   */
  keep(kept: NearCacheEntry, epoch: number, found: Lookup<unknown>, stateSizeBytes: number): void {
    if (kept.isOver) {
      this.recordSeen(kept.aggregate, kept.customerId, found);
      return;
    }
    const sizeBytes = STATE_OVERHEAD_BYTES + 2 * kept.customerId.length + PARSED_SIZE_FACTOR * stateSizeBytes;
    const isOld = kept.seen !== undefined && isNewer(kept.seen, found);
    if (epoch === 0 || isOld || sizeBytes > this.options.sizeBytesMax) {
      this.drop(kept);
      return;
    }
    this.sizeBytes += sizeBytes - kept.sizeBytes;
    kept.sizeBytes = sizeBytes;
    kept.found = found;
    kept.epoch = epochOf(kept.stream, epoch);
    kept.epoch.states.add(kept);
    this.makeRoom(this.options.statesMax, this.options.sizeBytesMax);
  }

  drop(kept: NearCacheEntry): void {
    if (kept.isOver) return;
    kept.isOver = true;
    this.byNumber.delete(kept.number);
    const ofAggregate = this.byAggregate.get(kept.aggregate);
    ofAggregate?.delete(kept.customerId);
    if (ofAggregate?.size === 0) this.byAggregate.delete(kept.aggregate);
    kept.stream.states.delete(kept);
    kept.epoch?.states.delete(kept);
    this.sizeBytes -= kept.sizeBytes;
    this.byAge.markEnded();
  }

  /** Drops a customer's states, pending ones too, so that the client sees its own writes. */
  forget(customerId: string): void {
    for (const states of [...this.byAggregate.values()]) {
      const kept = states.get(customerId);
      if (kept !== undefined) this.drop(kept);
    }
  }

  /** Records a state that was read outside the cache, so that the cache never returns an older one afterwards. */
  recordSeen(aggregate: string, customerId: string, seen: Lookup<unknown>): void {
    const kept = this.byAggregate.get(aggregate)?.get(customerId);
    if (kept === undefined) return;
    if (kept.found !== undefined) {
      if (isNewer(seen, kept.found)) this.drop(kept);
    } else if (kept.seen === undefined || isNewer(seen, kept.seen)) {
      kept.seen = seen;
    }
  }

  // ---- messages from nodes

  ended(watches: readonly number[]): void {
    for (const number of watches) {
      const kept = this.byNumber.get(number);
      if (kept === undefined) continue;
      this.endedCount++;
      this.drop(kept);
    }
  }

  lost(connection: Connection): void {
    const stream = this.streams.get(connection);
    if (stream === undefined) return;
    this.streams.delete(connection);
    for (const kept of [...stream.states]) this.drop(kept);
  }

  // ---- internals

  /** Asks the node to confirm that the cached states are still current. */
  private confirm(stream: KeptStream, nowMs: number): void {
    stream.confirmDueAtMs = nowMs + this.confirmIntervalMs;
    this.onUse();
    if (stream.isConfirming) return;
    for (const [number, { states }] of stream.epochs) if (states.size === 0) stream.epochs.delete(number);
    const epochs = [...stream.epochs.keys()];
    if (epochs.length === 0) return;
    stream.isConfirming = true;
    const { maxStalenessMs } = this.options;
    const request = encodeConfirmRequest({ epochs, waitMs: Math.ceil(maxStalenessMs / 2) });
    // Only this node can confirm its watches, even if the leader has changed.
    const call = { kind: 'confirm', customerId: '', request, passOn: true } as const;
    stream.connection
      .exchange(call, { deadlineAtMs: performance.now() + maxStalenessMs })
      .then(
        (confirmation) => this.confirmed(stream, nowMs, confirmation),
        (thrown) => this.onFailure(stream.connection, RingfoldError.from(thrown)),
      )
      .finally(() => {
        stream.isConfirming = false;
      });
  }

  private confirmed(stream: KeptStream, askedAtMs: number, { confirmed, lost }: Confirmation): void {
    for (const number of confirmed) {
      const epoch = stream.epochs.get(number);
      if (epoch !== undefined) epoch.confirmedAtMs = askedAtMs;
    }
    for (const number of lost) {
      const epoch = stream.epochs.get(number);
      if (epoch === undefined) continue;
      stream.epochs.delete(number);
      for (const kept of [...epoch.states]) this.drop(kept);
    }
  }

  private streamOf(connection: Connection, nowMs: number): KeptStream {
    let stream = this.streams.get(connection);
    if (stream === undefined) {
      const confirmDueAtMs = nowMs + this.confirmIntervalMs;
      stream = { connection, states: new Set(), epochs: new Map(), confirmDueAtMs, isConfirming: false };
      this.streams.set(connection, stream);
    }
    return stream;
  }

  /** Evicts the oldest states. A state that was hit gets a second chance. */
  private makeRoom(statesMax: number, sizeBytesMax: number): void {
    while (this.byNumber.size > statesMax || this.sizeBytes > sizeBytesMax) {
      const oldest = this.byAge.takeOldest();
      if (oldest === undefined) return;
      if (oldest.wasHit) {
        oldest.wasHit = false;
        this.byAge.add(oldest);
      } else {
        this.drop(oldest);
      }
    }
  }

  private newNumber(): number {
    do this.lastNumber = (this.lastNumber % WATCH_NUMBER_MAX) + 1;
    while (this.byNumber.has(this.lastNumber));
    return this.lastNumber;
  }
}

function epochOf(stream: KeptStream, number: number): KeptEpoch {
  let epoch = stream.epochs.get(number);
  if (epoch === undefined) {
    epoch = { states: new Set(), confirmedAtMs: Number.NEGATIVE_INFINITY };
    stream.epochs.set(number, epoch);
  }
  return epoch;
}

function isNewer(seen: Lookup<unknown>, kept: Lookup<unknown>): boolean {
  if (seen.status === 'not_found') return false;
  if (kept.status === 'not_found') return true;
  // A removal has the same revision as the last event that it removed.
  const isRemoved = seen.status === 'removed' && kept.status !== 'removed';
  return seen.revision > kept.revision || (isRemoved && seen.revision === kept.revision);
}
