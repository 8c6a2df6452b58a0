import { type ErrorCode, RingfoldError } from '../../core/errors.js';
import { isModelFault } from '../../core/model/model-fault.js';
import { untilDecided } from '../../core/retry-budget.js';
import type { LedgerEntry } from '../../core/shop/sales/ledger-entry.js';
import { type Move, type Step, stepsOutOf } from '../../core/shop/sales/moves-between-customers.js';
import { planSale } from '../../core/shop/sales/plan-sale.js';
import type { Report } from '../../core/shop/sales/report.js';
import {
  copiesIn,
  countsNothing,
  type Possession,
  possessionOf,
  statementOf,
} from '../../core/shop/sales/stored-sale.js';
import { searchHolders } from '../find-customers-by-index.js';
import { entryFieldsOf } from './sale-marks.js';
import { SaleMoves } from './sale-moves.js';
import type { Candidate, SaleStreams } from './sale-streams.js';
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
}

/** A sale that cannot be finished until somebody changes the model or the customers. */
export interface BlockedSale {
  readonly entry: LedgerEntry;
  /** The steps that would take its entries from their former holders. */
  readonly stepsOut: readonly Step[];
  /** Undefined if a move was refused. */
  readonly failure?: RingfoldError;
}

/** Plans one stored sale as if its statement had just arrived, and stores the moves, until a plan has none. */
export class Settlement {
  readonly #streams: SaleStreams;
  readonly #mayVoid: boolean;
  #entry: LedgerEntry;
  #before: Possession;
  #planCount = 0;
  #stepsOut: readonly Step[] = [];

  constructor(streams: SaleStreams, entry: LedgerEntry, { before, mayVoid }: Arrival) {
    this.#streams = streams;
    this.#entry = entry;
    this.#before = before;
    this.#mayVoid = mayVoid;
  }

  /** Returns undefined if the sale is finished. @throws a failure that will pass */
  async run(): Promise<BlockedSale | undefined> {
    try {
      await untilDecided('the holder of the sale', this.#streams.context, () => this.#pass());
      return this.#stepsOut.length === 0 ? undefined : { entry: this.#entry, stepsOut: this.#stepsOut };
    } catch (thrown) {
      return blockedBy(thrown, this.#entry, this.#stepsOut);
    }
  }

  /** Returns undefined if the sale needs another pass. */
  async #pass(): Promise<true | undefined> {
    const { parts, context } = this.#streams;
    const { customerId } = this.#entry;
    this.#stepsOut = [];
    const searched = statementOf((await this.#streams.read(customerId)).ledger, this.#entry);
    const { customerIds } = await searchHolders(parts, searched, context);
    const { streams, linkedIds } = await parts.ledgers.readPerson(customerId, customerIds, context);
    const candidates = await this.#streams.candidates(searched, streams, linkedIds);
    const [own, ...others] = candidates as [Candidate, ...Candidate[]];
    const entry = entryOf(entryFieldsOf(this.#entry), own);
    if (entry === undefined) return true;
    if (entry.move === 'out') return this.#follow(entry, others);

    if (++this.#planCount > YIELDING_PLANS_MAX) this.#before = 'held';
    const report = statementOf(own.ledger, entry);
    const plan = planSale(report, own, others, parts.clock.nowMs(), this.#before);
    const moves = new SaleMoves(this.#streams, streams);
    if (plan.isOutdated) return await this.#void(report, own, moves);
    if (plan.moves.length === 0) return true;
    this.#stepsOut = plan.moves.filter((move) => changesSums(move, candidates)).map(({ moveOut }) => moveOut);
    return (await moves.store(plan.moves)) === 'blocked' || undefined;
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
    const steps = stepsOutOf(report, own);
    // The streams were not read at one moment. An order that has just moved would seem to have no holder.
    const { customerIds } = await searchHolders(this.#streams.parts, report, this.#streams.context);
    for (const id of new Set(customerIds))
      if (
        id !== own.customerId &&
        possessionOf((await this.#streams.read(id)).ledger, this.#entry) === 'held'
      )
        return undefined;
    this.#planCount = 0;
    this.#stepsOut = steps.filter((step) => !countsNothing(own.ledger, step));
    return steps.length === 0 || (await moves.takeOut(steps)) === 'blocked' || undefined;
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
export function blockedBy(thrown: unknown, entry: LedgerEntry, stepsOut: readonly Step[] = []): BlockedSale {
  const failure = RingfoldError.from(thrown);
  if (!isModelFault(thrown) && !LASTING_FAILURES.includes(failure.code)) throw thrown;
  return { entry, stepsOut, failure };
}

/** A sale counts once for linked customers, wherever its entries are. */
function changesSums({ moveIn, moveOut }: Move, candidates: readonly Candidate[]): boolean {
  const [to, from] = [moveIn, moveOut].map(
    (step) => candidates.find((one) => one.customerId === step.customerId)!,
  );
  return !(to!.isLinked && from!.isLinked) && !countsNothing(from!.ledger, moveOut);
}
