/**
 * Plans where a report is stored, and which stored entries must move to another customer because of it. Nodes and
 * imports follow the same plan: they call `planSale`, store the report, and then store each step that `nextStep`
 * returns.
 *
 * Two customers cannot be written atomically, so a move adds the entry to its new holder before it takes it from the
 * old one. After a crash between the two, the money counts twice until the sale is planned again. It is never lost.
 *
 * The latest statement names the buyer. A writer searches again after it has placed or moved a sale, so the last of
 * several writers sees all copies. A sale moves between a caller's id and a vendor's guest only if their addresses or
 * customer numbers differ. Otherwise an application and a webhook would take it from each other in turn.
 */
import { buyerOf, chargesIn, isSameCharge, isUnproven } from './choose-payment-holder.js';
import { haveCopies, isMergedInto, lineForKeeper, mergesOf } from './copies-of-other-sources.js';
import { ENTRIES_PER_SALE_MAX } from './decision.js';
import { isActive, isCharge, type LedgerEntry } from './ledger-entry.js';
import {
  leavesCorrection,
  type Move,
  moveOf,
  orderOf,
  partsOfOrder,
  type Step,
} from './moves-between-customers.js';
import { unlessAmbiguous } from './namesakes.js';
import {
  type Holder,
  type Holding,
  hasMovedToNobody,
  holdersOfCopies,
  isActiveCopy,
  isCopy,
  isSameEntry,
  latestHolderOf,
  repeatsRemovedLine,
} from './order-holders.js';
import { isPartOfRemovedOrder } from './removed-order-parts.js';
import type { Report } from './report.js';
import { entriesOf } from './report-draft.js';
import { entriesBefore, type Possession } from './stored-sale.js';
import type { WarningCode } from './warnings.js';

/** The report with the customer who gets it, and the moves that follow. */
export interface SalePlan extends Step {
  /** One move for each stored entry that counts for the wrong customer, in the order in which to store them. */
  readonly moves: readonly Move[];
  /** Repeats of earlier moves out, which have left a former buyer with the order's time. They may fail. */
  readonly repairs?: readonly Step[];
  readonly warnings: readonly WarningCode[];
  /** If true, an unlinked customer may have the order from another source. Call `planMerge` once this plan is stored. */
  readonly mayMerge?: boolean;
  /** If true, the customer has the person's merged order, so the report's lines must pass `lineForKeeper`. */
  readonly isKeeper?: boolean;
  /** If true, store nothing: the source has since given the order to a buyer who was removed. */
  readonly isOutdated?: boolean;
  /**
   * If true, the report is about an order that has moved, and that none of the customers has. Suppress the report if a
   * new and complete search finds no further customer. Otherwise follow the plan.
   */
  readonly seemsRemoved?: boolean;
  /** If true, store nothing: the report has no internal id, and matches several orders. */
  readonly isAmbiguous?: boolean;
}

/** One of the two writes of a move. */
export interface MoveStep extends Step {
  readonly move: Move;
  readonly direction: 'in' | 'out';
}

/**
 * What the writer has done with a step.
 * - `stored`: the stream has it.
 * - `failed`: it was not stored, and the plan ends here. A node reports every failure in this way.
 * - `skipped`: it was not stored, but the other moves are still tried. An import reports a refused move in this way.
 */
export type StepOutcome = 'stored' | 'failed' | 'skipped';

/**
 * Chooses the customer who gets a report, and lists the stored entries that must move.
 * @param own the customer that the report names
 * @param others the linked customers, and the customers that `searchKeysOf` has led to
 * @param before for a report that `own` has stored already: the holder is chosen as if `own` were still in this state
 */
export function planSale(
  report: Report,
  own: Holder,
  others: readonly Holder[],
  nowMs: number,
  before: Possession = 'held',
): SalePlan {
  const unmoved = { customerId: own.customerId, report, moves: [], warnings: [] };
  if (others.length === 0 && !own.ledger.hasMovesOut && !own.ledger.hasNamesakes) return unmoved;
  const fresh = entriesOf(report, { customerId: own.customerId, nowMs });
  const [main] = fresh as [LedgerEntry];
  const found = holdingsOf(fresh, own, others);
  // For this sale, the keeper of the person's merged order counts as linked.
  const keeper = keeperIn(found, main);
  const holdings = unlessAmbiguous(
    main,
    found.map((one) => (one === keeper ? { ...one, isLinked: true } : one)),
  );
  if (holdings === undefined) return { ...unmoved, isAmbiguous: true, warnings: ['ambiguous-order'] };
  const ownHolding = holdings[0]!;
  const earlier = holdings.with(0, {
    ...ownHolding,
    entries: entriesBefore(ownHolding.entries, main, before),
  });
  if (hasMovedToNobody(main, earlier) || repeatsRemovedLine(main, holdings))
    return { ...unmoved, isOutdated: true, warnings: ['older'] };
  const seemsRemoved = isPartOfRemovedOrder(main, found);
  if (others.length === 0) return { ...unmoved, seemsRemoved };

  const chosen = isCharge(main)
    ? buyerOf(fresh, earlier[0]!, earlier, main.kind === 'payment' ? main : undefined)
    : holderOfOrder(main, earlier);
  const holder = holdings[earlier.indexOf(chosen)]!;
  const formerHolders = isCharge(main)
    ? []
    : holdersOfCopies(main, holdings).filter((one) => one !== holder && !(one.isLinked && holder.isLinked));
  const leaving = formerHolders.flatMap(({ entries }) => partsOfOrder(main, entries));
  const charges = planCharges(main, holder, holdings, holdingsAfter(holdings, holder, leaving, fresh));

  const warnings: WarningCode[] = [];
  if (formerHolders.some((from) => leavesCorrection(main, from))) warnings.push('correction-stays');
  if (isCharge(main) ? isUnproven(fresh, holder, holdings) : charges.hasUnproven)
    warnings.push('maybe-other-customer');
  const isKeeper = holder.customerId === keeper?.customerId;
  if (holder !== ownHolding && (!holder.isLinked || isKeeper)) warnings.push('other-customer');
  const given = isKeeper ? { ...report, lines: report.lines.map(lineForKeeper) } : report;
  const held = [...holder.entries, ...fresh];
  const isRedirected = holder !== ownHolding && report.entrance === 'tracking';
  return {
    customerId: holder.customerId,
    report: isRedirected ? { ...given, move: 'in' } : given,
    moves: [...leaving.map((entry) => moveOf(entry, holder)), ...charges.moves],
    repairs: holdings
      .filter((one) => one !== holder && !formerHolders.includes(one))
      .flatMap((one) => timeRepairOf(main, one)),
    warnings,
    isKeeper,
    // A charge may prove that it belongs to another customer's order.
    seemsRemoved: seemsRemoved && holder.isLinked && !isKeeper && charges.moves.length === 0,
    mayMerge: holdings.some(
      (one) => one !== holder && !(one.isLinked && holder.isLinked) && haveCopies(held, one.entries),
    ),
  };
}

/**
 * Returns the next moves that bring the stored records of two sources to one customer. Call it again once they are stored.
 * @param own a customer who has the report
 * @param others as for `planSale`. They must include every customer with the order's number.
 */
export function planMerge(report: Report, own: Holder, others: readonly Holder[]): Move[] {
  const fresh = entriesOf(report, { customerId: own.customerId, nowMs: 0 });
  return mergesOf(fresh[0]!, holdingsOf(fresh, own, others));
}

function holdingsOf(fresh: readonly LedgerEntry[], own: Holder, others: readonly Holder[]): Holding[] {
  const byId = others.toSorted((one, other) => (one.customerId < other.customerId ? -1 : 1));
  return [own, ...byId].map((holder) => ({
    ...holder,
    entries: holder.ledger.index.around(fresh, ENTRIES_PER_SALE_MAX) ?? [],
  }));
}

/** Returns the unlinked customer into whose order the person's copy was merged. */
function keeperIn(holdings: readonly Holding[], main: LedgerEntry): Holding | undefined {
  const formers = holdings.filter(({ isLinked, ledger }) => isLinked && ledger.hasMovesOut);
  return holdings.find(
    (one) => !one.isLinked && formers.some(({ entries }) => isMergedInto(entries, one.entries, main)),
  );
}

function timeRepairOf(main: LedgerEntry, former: Holding): Step[] {
  const left = former.entries.find((entry) => entry.move === 'out' && isCopy(entry, main));
  return left !== undefined && former.ledger.orderTimes.isNeeded() ? [moveOf(left, former).moveOut] : [];
}

/**
 * Returns the step to store after `last`, or undefined if the plan has ended. Nothing moves unless the report is stored,
 * and no entry leaves its old holder unless the new one has it.
 */
export function nextStep(
  moves: readonly Move[],
  last: MoveStep | 'report',
  outcome: StepOutcome,
): MoveStep | undefined {
  const begin = (move: Move | undefined): MoveStep | undefined =>
    move && { ...move.moveIn, move, direction: 'in' };
  if (last === 'report') return outcome === 'stored' ? begin(moves[0]) : undefined;
  if (outcome === 'failed') return undefined;
  const { move, direction } = last;
  if (outcome === 'stored' && direction === 'in') return { ...move.moveOut, move, direction: 'out' };
  return begin(moves[moves.indexOf(move) + 1]);
}

/** Returns the holdings as they will be once `holder` has the report's entries and the entries that leave the others. */
function holdingsAfter(
  holdings: readonly Holding[],
  holder: Holding,
  leaving: readonly LedgerEntry[],
  fresh: readonly LedgerEntry[],
): Holding[] {
  const stays = (entry: LedgerEntry) =>
    !leaving.some(({ id, customerId }) => id === entry.id && customerId === entry.customerId);
  return holdings.map((one) => ({
    ...one,
    entries: one === holder ? [...one.entries, ...leaving, ...fresh] : one.entries.filter(stays),
  }));
}

/**
 * Returns the moves that bring other customers' charges to the holder's person. `hasUnproven` is true if a charge stays
 * where it is although it names another customer's order.
 * @param after the holdings once the order has moved, because a charge follows its order
 */
function planCharges(
  main: LedgerEntry,
  holder: Holding,
  holdings: readonly Holding[],
  after: readonly Holding[],
): { moves: Move[]; hasUnproven: boolean } {
  // An entry that has moved out is moved again if no customer has it.
  const needsMove = ({ id, move }: LedgerEntry) =>
    move !== 'out' ||
    !holdings.some(({ entries }) => entries.some((one) => one.id === id && one.move !== 'out'));
  const moves: Move[] = [];
  let hasUnproven = false;
  for (const from of holdings.filter((one) => one !== holder)) {
    const payer = after.find(({ customerId }) => customerId === from.customerId)!;
    for (const charge of chargesIn(from)) {
      const isReported = isCharge(main) && charge.some((entry) => isSameCharge(entry, main));
      const buyer = isReported ? holder : buyerOf(charge, payer, after);
      const isForPerson =
        buyer.customerId === holder.customerId || (buyer.isLinked && holder.isLinked && !from.isLinked);
      if (isForPerson) moves.push(...charge.filter(needsMove).map((entry) => moveOf(entry, buyer)));
      else hasUnproven ||= isUnproven(charge, buyer, after);
    }
  }
  return { moves, hasUnproven };
}

/**
 * Returns the customer who gets a report about an order. If an unlinked customer has a copy, the latest statement
 * decides. Otherwise it is the linked customer who has the order already, or else the customer that the report names.
 */
function holderOfOrder(main: LedgerEntry, holdings: readonly Holding[]): Holding {
  const ownHolding = holdings[0]!;
  const copies = holdersOfCopies(main, holdings);
  if (copies.some((one) => one !== ownHolding && !one.isLinked))
    return latestHolderOf(ownHolding, copies, (entry) => isActiveCopy(entry, main), main);
  const person = holdings.filter((one) => one === ownHolding || one.isLinked);
  const isStored = (entry: LedgerEntry) => isSameEntry(entry, main) && entry.move !== 'out';
  const retried = (main.entrance === 'tracking' ? person : [ownHolding]).find(({ entries }) =>
    entries.some(isStored),
  );
  const placing = orderOf(main, [...person.flatMap(({ entries }) => entries), main])?.placings ?? [];
  const holds = ({ entries }: Holding) => placing.some((entry) => isActive(entry) && entries.includes(entry));
  return retried ?? person.find(holds) ?? ownHolding;
}
