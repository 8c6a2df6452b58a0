import { type ErrorCode, RingfoldError } from '../../core/errors.js';
import { isModelFault } from '../../core/model/model-fault.js';
import { untilDecided } from '../../core/retry-budget.js';
import type { LedgerEntry } from '../../core/shop/sales/ledger-entry.js';
import { type Step, stepsOutOf } from '../../core/shop/sales/moves-between-customers.js';
import { planMerge, planSale } from '../../core/shop/sales/plan-sale.js';
import { best } from '../../core/shop/sales/rank.js';
import type { NewSaleEvent, Report } from '../../core/shop/sales/report.js';
import {
  copiesIn,
  isTakenBackByHand,
  type Possession,
  statementOf,
} from '../../core/shop/sales/stored-sale.js';
import { searchHolders } from '../base/find-customers-by-index.js';
import { entryFieldsOf } from '../identity/sale-marks.js';
import { SaleMoves } from './sale-moves.js';
import type { Candidate, MarkedCopy, SaleStreams } from './sale-streams.js';
import type { StreamLedger } from './stream-ledgers.js';

/**
 * Two marked copies may each yield to the other. After this many plans, only dates and customer ids decide, on which all
 * writers agree.
 */
const YIELDING_PLANS_MAX = 4;
/** Besides a fault of the model, these failures come from the sale itself, so a retry does not help. */
const LASTING_FAILURES: readonly ErrorCode[] = [
  'INVALID_ARGUMENT',
  'INVALID_EVENT',
  'UNKNOWN_EVENT',
  'REQUEST_TOO_LARGE',
];

/** How a stored statement has come to its customer. */
export interface Arrival {
  readonly before: Possession;
  /** Whether the order is voided if a later statement has given it to a removed buyer. */
  readonly mayVoid: boolean;
  /** For `settleInOrder`: the customers whose copies have arrived later. They are left out. */
  readonly laterIds?: readonly string[];
}

/** A sale that cannot be finished until somebody changes the model or the customers. */
export interface BlockedSale {
  readonly entry: LedgerEntry;
  /** The steps that would take its entries from their former holders. */
  readonly stepsOut: readonly Step[];
  /** The steps that would give them to their new holders. */
  readonly stepsIn?: readonly Step[];
  /** Undefined if a move was refused. */
  readonly failure?: RingfoldError;
}

/** Settles marked copies in the order of their arrival, as if no partition had been down. */
export async function settleInOrder(
  streams: SaleStreams,
  marked: readonly MarkedCopy[],
): Promise<BlockedSale | undefined> {
  for (const [at, { entry, before }] of marked.entries()) {
    const laterIds = marked.slice(at + 1).map((later) => later.entry.customerId);
    const blocked = await new Settlement(streams, entry, { before, mayVoid: true, laterIds }).run();
    if (blocked !== undefined) return blocked;
  }
  return undefined;
}

/** Plans one stored sale as if its statement had just arrived, and stores the moves, until a plan has none. */
export class Settlement {
  /** The customer who has got the records of two sources. Undefined if nothing was merged. */
  keeperId: string | undefined;
  /** The events that the merge has appended to that customer. */
  readonly keeperEvents: NewSaleEvent[] = [];
  readonly #streams: SaleStreams;
  readonly #mayVoid: boolean;
  #entry: LedgerEntry;
  #before: Possession;
  /** Undefined until the marked copies of other customers are settled. */
  #laterIds: readonly string[] | undefined;
  #planCount = 0;
  /** Whether so many customers have the order's number that it proves nothing. */
  #isCommon = false;
  /** The steps of the last plan. */
  #open: Omit<BlockedSale, 'entry'> | undefined;

  constructor(streams: SaleStreams, entry: LedgerEntry, { before, mayVoid, laterIds }: Arrival) {
    this.#streams = streams;
    this.#entry = entry;
    this.#before = before;
    this.#mayVoid = mayVoid;
    this.#laterIds = laterIds;
  }

  /** Returns undefined if the sale is finished. @throws a failure that will pass */
  async run(): Promise<BlockedSale | undefined> {
    try {
      await untilDecided('the customer of the sale', this.#streams.context, () => this.#pass());
      const open = this.#open;
      return open?.stepsOut.length || open?.failure ? { ...open, entry: this.#entry } : undefined;
    } catch (thrown) {
      return { ...blockedBy(thrown, this.#entry), ...this.#open };
    }
  }

  /** Returns undefined if the sale needs another pass. */
  async #pass(): Promise<true | undefined> {
    this.#open = undefined;
    const candidates = await this.#candidates();
    const marked =
      this.#laterIds === undefined && candidates.length > 1
        ? await this.#streams.markedCopies(candidates, this.#entry)
        : [];
    const [own, ...others] = candidates as [Candidate, ...Candidate[]];
    if (marked.some(({ entry }) => entry.customerId !== own.customerId))
      return await this.#settleMarked(marked);
    const entry = entryOf(entryFieldsOf(this.#entry), own);
    if (entry === undefined) return true;
    if (entry.move === 'out') return this.#follow(entry, others);

    if (++this.#planCount > YIELDING_PLANS_MAX) this.#before = 'held';
    const report = statementOf(own.ledger, entry);
    const plan = planSale(report, own, others, this.#streams.parts.clock.nowMs(), this.#before);
    const writer = new SaleMoves(
      this.#streams,
      candidates.map(({ stream }) => stream),
    );
    if (plan.isOutdated) return await this.#void(report, own, writer);
    const at = ({ customerId }: Step) => candidates.find((one) => one.customerId === customerId)!;
    const planned = plan.moves.filter(({ moveOut }) => !isTakenBackByHand(at(moveOut).ledger, moveOut));
    const moves = planned.length > 0 || this.#isCommon ? planned : planMerge(report, own, others);
    if (moves.length === 0) return true;
    // A sale counts once for linked customers, so it is finished even if a move between them is refused.
    const needed = moves.filter(({ moveIn, moveOut }) => !at(moveIn).isLinked || !at(moveOut).isLinked);
    this.#open = {
      stepsOut: needed.map(({ moveOut }) => moveOut),
      stepsIn: needed.map(({ moveIn }) => moveIn),
    };
    const end = await writer.store(moves);
    if (moves !== planned && writer.hasMovedOut) {
      this.keeperId = moves[0]!.moveIn.customerId;
      this.keeperEvents.push(...writer.events);
    }
    return end === 'blocked' || undefined;
  }

  async #candidates(): Promise<Candidate[]> {
    const { parts, context } = this.#streams;
    const { customerId } = this.#entry;
    const report = statementOf((await this.#streams.read(customerId)).ledger, this.#entry);
    const { customerIds, hasMore } = await searchHolders(parts, report, context);
    this.#isCommon = hasMore;
    const foundIds = customerIds.filter((id) => !this.#laterIds?.includes(id));
    const { streams, linkedIds } = await parts.ledgers.readPerson(customerId, foundIds, context);
    return await this.#streams.candidates(report, streams, linkedIds);
  }

  async #settleMarked(marked: readonly MarkedCopy[]): Promise<true | undefined> {
    this.#laterIds = [];
    this.#before = 'held';
    this.#open = await settleInOrder(this.#streams, marked);
    return this.#open !== undefined || undefined;
  }

  /** Goes on at the entry's new holder, because other parts of the sale may have to follow it. */
  #follow(entry: LedgerEntry, others: readonly Candidate[]): true | undefined {
    const moved = others.flatMap(({ ledger }) => copiesIn(ledger, entry)).find(({ move }) => move !== 'out');
    if (moved === undefined) return true;
    this.#entry = moved;
    this.#before = 'held';
    return undefined;
  }

  async #void(report: Report, own: Candidate, moves: SaleMoves): Promise<true | undefined> {
    if (!this.#mayVoid) {
      this.#before = 'held';
      return undefined;
    }
    const stepsOut = stepsOutOf(report, own).filter((step) => !isTakenBackByHand(own.ledger, step));
    if (await this.#hasLaterHolder(report)) {
      this.#laterIds = [];
      return undefined;
    }
    this.#planCount = 0;
    this.#open = { stepsOut };
    return stepsOut.length === 0 || (await moves.takeOut(stepsOut)) === 'blocked' || undefined;
  }

  /** Reads the copies again. They were not read at one moment, so an order that has just moved seems to have no holder. */
  async #hasLaterHolder(report: Report): Promise<boolean> {
    const { customerIds } = await searchHolders(this.#streams.parts, report, this.#streams.context);
    const streams = await Promise.all([...new Set(customerIds)].map((id) => this.#streams.read(id)));
    const copies = streams.flatMap(({ ledger }) => copiesIn(ledger, this.#entry));
    return best(copies, ({ asOfMs = 0, move }) => [asOfMs, move !== 'out'])?.move !== 'out';
  }
}

/** Returns the entry that a mark names. */
export function entryOf(
  { entryId, source }: { readonly entryId: string; readonly source: string },
  { ledger }: Pick<StreamLedger, 'ledger'>,
): LedgerEntry | undefined {
  return ledger.index.withId(entryId).find((entry) => entry.source === source);
}

/** @throws the failure, if it will pass */
export function blockedBy(thrown: unknown, entry: LedgerEntry): BlockedSale {
  const failure = RingfoldError.from(thrown);
  if (!isModelFault(thrown) && !LASTING_FAILURES.includes(failure.code)) throw thrown;
  return { entry, stepsOut: [], failure };
}
