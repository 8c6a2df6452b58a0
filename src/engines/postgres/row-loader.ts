import { RingfoldError } from '../../core/errors.js';
import type { Clock } from '../../ports/clock.js';
import { READ_CONNECTIONS, type SqlQueries } from '../../ports/sql-database.js';
import type { Tenure } from './partition-tenure.js';
import { type Page, type RangeRead, readKeys, readRanges, shapeOf } from './read-queries.js';
import type { SchemaLayout } from './schema.js';

const KEYS_PER_QUERY_MAX = 1024;
const RANGES_PER_QUERY_MAX = 128;
/** Keys and ranges each get half of the connections, so that long scans do not delay appends. */
const QUERIES_OF_A_SORT_MAX = READ_CONNECTIONS / 2;
/**
 * Calls share these reads, so a read stays when its callers go.
 * @limit postgres Reads that wait while all connections are busy. `UNAVAILABLE`. Single rows and ranges count
 * separately.
 */
export const WAITING_READS_MAX = 50_000;
const TOO_MANY_READS = new RingfoldError(
  'UNAVAILABLE',
  `${WAITING_READS_MAX} reads wait for the database already; try again later`,
);

/** A row to fetch. One of the two methods is called, once. */
export interface KeyRequest {
  readonly tenure: Tenure;
  readonly keyText: string;
  /** Receives the row, once every batch that the query has seen is published. */
  onLoaded(value: Uint8Array | undefined): void;
  onFailed(error: RingfoldError): void;
}

interface RangeRequest {
  readonly tenure: Tenure;
  readonly read: RangeRead;
  resolve(page: Page): void;
  onFailed(error: RingfoldError): void;
}

/** Gathers the reads of all partitions into few queries. The busier the database is, the more reads share one. */
export class RowLoader {
  private readonly queries: SqlQueries;
  private readonly schema: string;
  private readonly isDistributed: boolean;
  /** Each of these ends the wait for one query. */
  private readonly rejections = new Set<(error: RingfoldError) => void>();
  private readonly keys: Gatherer<KeyRequest>;
  private readonly ranges: Gatherer<RangeRequest>;

  constructor(queries: SqlQueries, { schema, isDistributed }: SchemaLayout, clock: Clock) {
    this.queries = queries;
    this.schema = schema;
    this.isDistributed = isDistributed;
    this.keys = new Gatherer(clock, KEYS_PER_QUERY_MAX, (requests) => this.loadKeys(requests));
    this.ranges = new Gatherer(clock, RANGES_PER_QUERY_MAX, (requests) => this.loadRanges(requests));
  }

  load(request: KeyRequest): void {
    this.keys.add(this.shardOf(request.tenure), request);
  }

  /** @throws UNAVAILABLE */
  page(tenure: Tenure, read: RangeRead): Promise<Page> {
    const group = `${this.shardOf(tenure)} ${shapeOf(read)}`;
    return new Promise((resolve, onFailed) => this.ranges.add(group, { tenure, read, resolve, onFailed }));
  }

  /** Fails the reads in progress, so that their callers need not wait for the queries to time out. */
  abandon(error: RingfoldError): void {
    for (const reject of this.rejections) reject(error);
  }

  private unlessAbandoned<Result>(query: Promise<Result>): Promise<Result> {
    return new Promise((resolve, reject) => {
      this.rejections.add(reject);
      query.finally(() => this.rejections.delete(reject)).then(resolve, reject);
    });
  }

  /** Returns the group of reads that can share a query. On Citus, a query can read only one partition. */
  private shardOf(tenure: Tenure): number {
    return this.isDistributed ? tenure.number : 0;
  }

  private async loadKeys(requests: readonly KeyRequest[]): Promise<KeyRequest[]> {
    const sentAt = batchCountsOf(requests);
    const reads = requests.map(({ tenure, keyText }) => ({ partition: tenure.number, keyText }));
    const { schema, isDistributed } = this;
    const { values, fences } = await this.unlessAbandoned(
      readKeys(this.queries, { schema, isDistributed }, reads),
    );
    await Promise.all([...sentAt].map(([tenure, count]) => tenure.verify(fences.get(tenure.number), count)));
    const left: KeyRequest[] = [];
    for (const [at, request] of requests.entries()) {
      const value = values[at];
      if (request.tenure.stopped !== undefined) request.onFailed(request.tenure.readError);
      else if (value === null) left.push(request);
      else request.onLoaded(value);
    }
    return left;
  }

  private async loadRanges(requests: readonly RangeRequest[]): Promise<RangeRequest[]> {
    const sentAt = batchCountsOf(requests);
    const reads = requests.map(({ read }) => read);
    const pages = await this.unlessAbandoned(readRanges(this.queries, this.schema, reads));
    await Promise.all(requests.map(({ tenure }, at) => tenure.verify(pages[at]!.fence, sentAt.get(tenure)!)));
    for (const [at, request] of requests.entries()) {
      if (request.tenure.stopped === undefined) request.resolve(pages[at]!);
      else request.onFailed(request.tenure.readError);
    }
    return [];
  }
}

function batchCountsOf(requests: readonly { tenure: Tenure }[]): Map<Tenure, number> {
  const counts = new Map<Tenure, number>();
  for (const { tenure } of requests) counts.set(tenure, tenure.batchCount);
  return counts;
}

/** Batches the requests that arrive in one turn of the event loop, or while all of its connections are busy. */
class Gatherer<Request extends { onFailed(error: RingfoldError): void }> {
  private readonly clock: Clock;
  private readonly countMax: number;
  /** Returns the requests that need another query. */
  private readonly send: (requests: readonly Request[]) => Promise<Request[]>;
  /** By group, the longest waiting first. Only requests of one group can share a query. */
  private readonly waiting = new Map<number | string, Request[]>();
  private waitingCount = 0;
  private underWayCount = 0;
  private isScheduled = false;

  constructor(clock: Clock, countMax: number, send: (requests: readonly Request[]) => Promise<Request[]>) {
    this.clock = clock;
    this.countMax = countMax;
    this.send = send;
  }

  add(group: number | string, request: Request): void {
    if (this.waitingCount >= WAITING_READS_MAX && this.underWayCount === QUERIES_OF_A_SORT_MAX) {
      request.onFailed(TOO_MANY_READS);
      return;
    }
    this.waitingCount++;
    const alike = this.waiting.get(group);
    if (alike === undefined) this.waiting.set(group, [request]);
    else alike.push(request);
    this.schedule();
  }

  private schedule(): void {
    if (this.isScheduled || this.waiting.size === 0 || this.underWayCount === QUERIES_OF_A_SORT_MAX) return;
    this.isScheduled = true;
    this.clock.defer(() => void this.sendSome());
  }

  private async sendSome(): Promise<void> {
    this.isScheduled = false;
    const [first] = this.waiting;
    if (first === undefined) return;
    let [group, requests] = first;
    this.waiting.delete(group);
    if (requests.length > this.countMax) this.waiting.set(group, requests.splice(this.countMax));
    this.waitingCount -= requests.length;
    this.underWayCount++;
    this.schedule();
    try {
      while (requests.length > 0) requests = await this.send(requests);
    } catch (thrown) {
      // Fail the waiting requests too. Otherwise they would pile up, only to meet the same failure one after another.
      const failed = [requests, ...this.waiting.values()].flat();
      this.waiting.clear();
      this.waitingCount = 0;
      for (const request of failed) request.onFailed(RingfoldError.from(thrown));
    }
    this.underWayCount--;
    this.schedule();
  }
}
