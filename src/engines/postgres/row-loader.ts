import { RingfoldError } from '../../core/errors.js';
import { groupBy } from '../../lib/group-by.js';
import type { Clock } from '../../ports/clock.js';
import { READ_CONNECTIONS, type SqlQueries } from '../../ports/sql-database.js';
import { type Page, type RangeRead, readKeys, readRanges, shapeOf } from './read-statements.js';
import type { Tenure } from './tenure.js';

const KEYS_PER_QUERY_MAX = 1024;
const RANGES_PER_QUERY_MAX = 128;
/** Keys and ranges each get half of the connections, so that long scans do not delay appends. */
const QUERIES_OF_A_SORT_MAX = READ_CONNECTIONS / 2;

/** A row to fetch. One of the two methods is called, once. */
export interface KeyRequest {
  readonly tenure: Tenure;
  readonly keyText: string;
  /** No batch that the database has is unpublished at this moment. */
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
  private readonly keys: Gatherer<KeyRequest>;
  private readonly ranges: Gatherer<RangeRequest>;

  constructor(queries: SqlQueries, schema: string, clock: Clock) {
    this.queries = queries;
    this.schema = schema;
    this.keys = new Gatherer(clock, KEYS_PER_QUERY_MAX, (requests) => this.loadKeys(requests));
    this.ranges = new Gatherer(clock, RANGES_PER_QUERY_MAX, (requests) => this.loadRanges(requests));
  }

  load(request: KeyRequest): void {
    this.keys.add(request);
  }

  /** @throws UNAVAILABLE */
  page(tenure: Tenure, read: RangeRead): Promise<Page> {
    return new Promise((resolve, onFailed) => this.ranges.add({ tenure, read, resolve, onFailed }));
  }

  private async loadKeys(requests: readonly KeyRequest[]): Promise<void> {
    const sentAt = batchCountsOf(requests);
    const reads = requests.map(({ tenure, keyText }) => ({ partition: tenure.number, keyText }));
    const { values, fences } = await readKeys(this.queries, this.schema, reads);
    await Promise.all([...sentAt].map(([tenure, count]) => tenure.verify(fences.get(tenure.number), count)));
    for (const [at, request] of requests.entries()) {
      if (request.tenure.stopped === undefined) request.onLoaded(values[at]);
      else request.onFailed(request.tenure.readError);
    }
  }

  private async loadRanges(requests: readonly RangeRequest[]): Promise<void> {
    for (const alike of groupBy(requests, ({ read }) => shapeOf(read)).values()) {
      const sentAt = batchCountsOf(alike);
      const reads = alike.map(({ read }) => read);
      const pages = await readRanges(this.queries, this.schema, reads);
      await Promise.all(alike.map(({ tenure }, at) => tenure.verify(pages[at]!.fence, sentAt.get(tenure)!)));
      for (const [at, request] of alike.entries()) {
        if (request.tenure.stopped === undefined) request.resolve(pages[at]!);
        else request.onFailed(request.tenure.readError);
      }
    }
  }
}

function batchCountsOf(requests: readonly { tenure: Tenure }[]): Map<Tenure, number> {
  const counts = new Map<Tenure, number>();
  for (const { tenure } of requests) counts.set(tenure, tenure.batchCount);
  return counts;
}

/** Sends what has gathered in a turn of the event loop, or while all of its connections were busy. */
class Gatherer<Request extends { onFailed(error: RingfoldError): void }> {
  private readonly clock: Clock;
  private readonly countMax: number;
  private readonly send: (requests: readonly Request[]) => Promise<void>;
  private readonly waiting: Request[] = [];
  private underWayCount = 0;
  private isScheduled = false;

  constructor(clock: Clock, countMax: number, send: (requests: readonly Request[]) => Promise<void>) {
    this.clock = clock;
    this.countMax = countMax;
    this.send = send;
  }

  add(request: Request): void {
    this.waiting.push(request);
    this.schedule();
  }

  private schedule(): void {
    if (this.isScheduled || this.waiting.length === 0 || this.underWayCount === QUERIES_OF_A_SORT_MAX) return;
    this.isScheduled = true;
    this.clock.defer(() => void this.sendSome());
  }

  private async sendSome(): Promise<void> {
    const requests = this.waiting.splice(0, this.countMax);
    this.isScheduled = false;
    this.underWayCount++;
    this.schedule();
    try {
      await this.send(requests);
    } catch (thrown) {
      // The waiting requests would each wait for the same failure, and pile up meanwhile.
      for (const request of [...requests, ...this.waiting.splice(0)])
        request.onFailed(RingfoldError.from(thrown));
    }
    this.underWayCount--;
    this.schedule();
  }
}
