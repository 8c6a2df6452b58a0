import type { UnfinishedSales } from '../../core/cluster-admin.js';
import type { CallContext } from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import type { KeyPlace } from '../../core/key-pages.js';
import { messageForLog } from '../../core/model/failure-for-log.js';
import { decodeKey } from '../../core/model/ordered-key.js';
import { isUnreachable } from '../../features/base/find-customers-by-index.js';
import { type MarksKey, marksIndex, type Subject, saleMarks } from '../../features/identity/sale-marks.js';
import { numbersIndex } from '../../features/identity/vendor-number-lookup.js';
import type { ConsentCheck } from '../../features/profiles/appended-consents.js';
import type { SaleSettler } from '../../features/reports/sale-settler.js';
import type { BlockedSale } from '../../features/reports/settlement.js';
import type { Job } from '../../partition/jobs.js';
import type { PartitionScope } from '../../partition/partition-scope.js';
import { customerOf } from '../../partition/views/read-keys.js';
import type { KeyQueries } from '../queries/key-queries.js';

const ROUND_MS = 1000;
/** While a partition is down, each round of each other partition costs a search that fails. */
const OUTAGE_ROUND_MS = 2000;
const PAGE_ROWS = 1000;
const CUSTOMER_DEADLINE_MS = 120_000;
/** Pause before the cluster tries a blocked sale again. It begins at a second, and doubles up to this. */
const RETRY_MS_MAX = 300_000;
/**
 * Time for which a mark can be open before `ringfold status` reports `sales_unfinished` or `consents_unfinished`. A
 * blocked one is reported at once.
 */
const UNREPORTED_MS_MAX = 10_000;
/**
 * Writers search one of these indexes before they mark a sale. A partition that has none need not build `$marks`.
 * The marks of consents need no such search, because `$marks` is built unasked.
 */
const SALES_INDEXES = ['order', 'payment', numbersIndex.name, marksIndex.name].map(
  (name) => `index/${name}/`,
);

/** A customer with open marks of one subject. */
interface Marked {
  readonly subject: Subject;
  readonly customerId: string;
  /** When its oldest mark was stored, by the wall clock. */
  readonly sinceMs: number;
  readonly count: number;
  /** On the monotonic clock. */
  dueAtMs: number;
  pauseMs: number;
  /** Whether the last attempt has left no work for now. */
  isDone?: boolean;
  /** Why the last attempt has failed, unless a partition was down. */
  blockedBy?: string | undefined;
}

interface Backlog {
  customers: readonly Marked[];
  /** The failures that have ended the last round of each subject. */
  outages: ReadonlyMap<Subject, RingfoldError>;
}

/** Finishes the marked sales and consents of the partitions that this node leads. All of them share this job. */
export class UnfinishedSalesJob implements Job {
  readonly name = 'sales';
  readonly on = 'leader';
  readonly #settler: SaleSettler;
  readonly #consents: ConsentCheck;
  readonly #queries: Pick<KeyQueries, 'keysOf'>;
  readonly #backlogs = new Set<Backlog>();

  constructor(settler: SaleSettler, consents: ConsentCheck, queries: Pick<KeyQueries, 'keysOf'>) {
    this.#settler = settler;
    this.#consents = consents;
    this.#queries = queries;
  }

  /** The marks that are old or blocked. Undefined if there are none. */
  status(subject: Subject, nowMs: number): UnfinishedSales | undefined {
    const backlogs = [...this.#backlogs];
    const isLate = ({ isDone, blockedBy, sinceMs }: Marked) =>
      blockedBy !== undefined || (!isDone && nowMs - sinceMs > UNREPORTED_MS_MAX);
    const late = backlogs.flatMap(({ customers }) =>
      customers.filter((one) => one.subject === subject && isLate(one)),
    );
    if (late.length === 0) return undefined;
    const outage = backlogs.find(({ outages }) => outages.has(subject))?.outages.get(subject);
    return {
      count: late.reduce((sum, { count }) => sum + count, 0),
      oldestAgeMs: Math.floor(late.reduce((ageMs, { sinceMs }) => Math.max(ageMs, nowMs - sinceMs), 0)),
      cause: late.find((one) => one.blockedBy)?.blockedBy ?? (outage ? messageForLog(outage) : ''),
    };
  }

  async run(scope: PartitionScope): Promise<void> {
    const backlog: Backlog = { customers: [], outages: new Map() };
    this.#backlogs.add(backlog);
    try {
      // The index of the last change of marks that `backlog` has seen.
      let listedAt: number | undefined;
      for (;;) {
        await scope.nextRound(backlog.outages.size === 0 ? ROUND_MS : OUTAGE_ROUND_MS);
        const changedAt = scope.tail.lastIndexOf(saleMarks.type);
        if (changedAt !== listedAt && (changedAt > 0 || hasSalesIndex(scope))) {
          const listed = await this.#list(scope, backlog.customers);
          if (listed === undefined) continue;
          [backlog.customers, listedAt] = [listed, changedAt];
        }
        if (backlog.customers.length > 0) backlog.outages = await this.#finishDue(scope, backlog.customers);
      }
    } finally {
      this.#backlogs.delete(backlog);
    }
  }

  /** A new mark is due in the next round, because its writer usually clears it. Returns undefined during the index's build. */
  async #list(scope: PartitionScope, known: readonly Marked[]): Promise<Marked[] | undefined> {
    const byId = new Map(known.map((one) => [`${one.subject} ${one.customerId}`, one]));
    const dueAtMs = scope.clock.monotonicMs() + ROUND_MS / 2;
    const listed: Marked[] = [];
    for (let after: KeyPlace | undefined; ;) {
      const page = await scope.wait(
        this.#queries.keysOf(marksIndex, scope.range, after, PAGE_ROWS).catch(unlessBeingBuilt),
      );
      if (page === undefined) return undefined;
      for (const { key, who } of page.rows) {
        const [sinceMs, count, subject = 'sales'] = decodeKey(key).key as MarksKey;
        const customerId = customerOf(who);
        const fresh = { subject, customerId, sinceMs, count, dueAtMs, pauseMs: ROUND_MS };
        const earlier = byId.get(`${subject} ${customerId}`);
        if (earlier?.sinceMs !== sinceMs) listed.push(fresh);
        else if (earlier.count === count) listed.push(earlier);
        else listed.push({ ...earlier, count, isDone: false, dueAtMs: Math.min(dueAtMs, earlier.dueAtMs) });
      }
      if (!page.hasMore) return listed;
      after = page.rows.at(-1);
    }
  }

  /**
   * Returns the failures of partitions that are down. One ends its subject's round, because the other marks are likely to
   * need that partition too. The next round begins with them.
   */
  async #finishDue(scope: PartitionScope, customers: readonly Marked[]): Promise<Backlog['outages']> {
    const { clock, signal } = scope;
    const outages = new Map<Subject, RingfoldError>();
    const due = customers.filter(({ dueAtMs }) => dueAtMs <= clock.monotonicMs());
    for (const customer of due.sort((one, other) => one.dueAtMs - other.dueAtMs)) {
      if (outages.has(customer.subject)) continue;
      if (scope.slice.isOver) await scope.nextSlice();
      const context = { principal: '', deadlineMs: clock.monotonicMs() + CUSTOMER_DEADLINE_MS, signal };
      // Catch every failure, so that another partition's damage does not quarantine this one.
      const result = await scope.wait(this.#finish(customer, context).catch(RingfoldError.from));
      customer.dueAtMs = clock.monotonicMs();
      if (result instanceof RingfoldError && isUnreachable(result)) {
        outages.set(customer.subject, result);
        continue;
      }
      customer.blockedBy = causeOf(result);
      customer.isDone = true;
      customer.dueAtMs += customer.pauseMs;
      customer.pauseMs = Math.min(2 * customer.pauseMs, RETRY_MS_MAX);
    }
    return outages;
  }

  async #finish({ subject, customerId }: Marked, context: CallContext): Promise<BlockedSale[]> {
    if (subject === 'sales') return await this.#settler.finishMarks(customerId, context);
    await this.#consents.finishMark(customerId, context);
    return [];
  }
}

function hasSalesIndex(scope: PartitionScope): boolean {
  return scope.checkpoints().keepers.some(({ id }) => SALES_INDEXES.some((prefix) => id.startsWith(prefix)));
}

function unlessBeingBuilt(thrown: unknown): undefined {
  if (RingfoldError.from(thrown).details.isBeingBuilt === undefined) throw thrown;
}

/** Names the sale and not its customers, whose ids may be email addresses. */
function causeOf(result: readonly BlockedSale[] | RingfoldError): string | undefined {
  if (result instanceof RingfoldError) return messageForLog(result);
  if (result.length === 0) return undefined;
  const { entry, failure } = result[0]!;
  const sale =
    entry.orderId === undefined ? `payment ${entry.references[0] ?? ''}` : `order ${entry.orderId}`;
  const reason = failure
    ? messageForLog(failure)
    : 'a rule, a unique index, a stage, retention or the model refuses it';
  return `${sale} of ${entry.source} cannot move: ${reason}`;
}
