import { isProvider } from '../vendors.js';
import { buyerOf, chargesIn, isSameCharge, isUnproven } from './choose-payment-holder.js';
import { isActive, isAdHoc, isCharge, type LedgerEntry } from './claim.js';
import { ENTRIES_PER_SALE_MAX } from './decision.js';
import { entriesOf } from './draft.js';
import { paymentKeys } from './evidence.js';
import {
  type Holder,
  type Holding,
  hasMovedToNobody,
  holdersOfCopies,
  isActiveCopy,
  latestHolderOf,
} from './holders.js';
import {
  leavesCorrection,
  type Move,
  moveOf,
  orderOf,
  partsOfOrder,
  type Step,
} from './moves-between-customers.js';
import type { Report } from './report.js';
import type { WarningCode } from './warnings.js';

export interface Placement extends Step {
  /** Stored claims that count for the wrong customer. The next report finishes an interrupted move. */
  readonly moves: readonly Move[];
  readonly warnings: readonly WarningCode[];
  /** The source has since given the order to a buyer who was removed, so the report must not be stored. */
  readonly isOutdated?: boolean;
}

/** The keys under which the indexes `order` and `payment` have the other holders of a report. */
export function searchKeysOf(report: Report): { orders: string[]; payments: string[] } {
  const entries = entriesOf(report, { customerId: '', nowMs: 0 });
  const [main] = entries as [LedgerEntry];
  const ids =
    main.key === undefined ? main.numbers.flatMap((number) => [number, number.toUpperCase()]) : [main.key];
  const chargedAtMs = isProvider(main.source) && main.entrance === 'file' ? main.atMs : undefined;
  const references = entries.flatMap((entry) => entry.references);
  return {
    orders: [...new Set(ids)].flatMap((id) => [id, `#${id}`]),
    payments: isAdHoc(main)
      ? []
      : [...new Set(paymentKeys(references, isCharge(main) ? [] : main.numbers, chargedAtMs))],
  };
}

/** @param own the customer that the report names */
export function placementOf(
  report: Report,
  own: Holder,
  others: readonly Holder[],
  nowMs: number,
): Placement {
  const unmoved = { customerId: own.customerId, report, moves: [], warnings: [] };
  if (others.length === 0 && !own.ledger.hasMovesOut) return unmoved;
  const fresh = entriesOf(report, { customerId: own.customerId, nowMs });
  const [main] = fresh as [LedgerEntry];
  const holdings = [
    own,
    ...others.toSorted((one, other) => (one.customerId < other.customerId ? -1 : 1)),
  ].map(
    (holder): Holding => ({
      ...holder,
      entries: holder.ledger.index.around(fresh, ENTRIES_PER_SALE_MAX) ?? [],
    }),
  );
  const ownHolding = holdings[0]!;
  if (hasMovedToNobody(main, holdings)) return { ...unmoved, isOutdated: true, warnings: ['older'] };
  if (others.length === 0) return unmoved;
  const holder = isCharge(main)
    ? buyerOf(fresh, ownHolding, holdings, main.kind === 'payment' ? main : undefined)
    : holderOfOrder(main, holdings);
  const { customerId } = holder;
  const formerHolders = isCharge(main)
    ? []
    : holdersOfCopies(main, holdings).filter((one) => one !== holder && !(one.isLinked && holder.isLinked));
  const leaving = formerHolders.flatMap(({ entries }) => partsOfOrder(main, entries));
  const moves = leaving.map((entry) => moveOf(entry, holder));
  const warnings = new Set<WarningCode>();
  if (formerHolders.some((from) => leavesCorrection(main, from))) warnings.add('correction-stays');
  // The charges follow the order, so they are placed as if it had already moved.
  const after = holdings.map((one) => ({
    ...one,
    entries:
      one === holder
        ? [...one.entries, ...leaving, ...fresh]
        : one.entries.filter(
            (entry) =>
              !leaving.some(({ id, customerId }) => id === entry.id && customerId === entry.customerId),
          ),
  }));
  for (const from of holdings) {
    for (const charge of chargesIn(from)) {
      const isReported = isCharge(main) && charge.some((entry) => isSameCharge(entry, main));
      const payer = after.find((one) => one.customerId === from.customerId)!;
      const buyer = isReported ? holder : buyerOf(charge, payer, after);
      const isForPerson =
        buyer.customerId === customerId || (buyer.isLinked && holder.isLinked && !from.isLinked);
      if (!isForPerson || from === holder) {
        if (from !== holder && !isCharge(main) && isUnproven(charge, buyer, after))
          warnings.add('maybe-other-customer');
        continue;
      }
      // A move may have ended after its withdrawal.
      const isLost = ({ id }: LedgerEntry) =>
        !holdings.some(({ entries }) => entries.some((one) => one.id === id && one.move !== 'out'));
      for (const entry of charge) if (entry.move !== 'out' || isLost(entry)) moves.push(moveOf(entry, buyer));
    }
  }
  if (isCharge(main) && isUnproven(fresh, holder, holdings)) warnings.add('maybe-other-customer');
  if (holder !== ownHolding && !holder.isLinked) warnings.add('other-customer');
  if (moves.length > 0) warnings.add('moved');
  const isMarked = holder !== ownHolding && report.entrance === 'tracking';
  return {
    customerId,
    report: isMarked ? { ...report, move: 'in' } : report,
    moves,
    warnings: [...warnings],
  };
}

/** The customer's own stream if it has the order, else the one that a link or the report's own id proves. */
function holderOfOrder(main: LedgerEntry, holdings: readonly Holding[]): Holding {
  const ownHolding = holdings[0]!;
  const copies = holdersOfCopies(main, holdings);
  if (copies.some((one) => one !== ownHolding && !one.isLinked))
    return latestHolderOf(ownHolding, copies, (entry) => isActiveCopy(entry, main), main);
  const person = holdings.filter((one) => one === ownHolding || one.isLinked);
  const isStored = ({ id, source, move }: LedgerEntry) =>
    id === main.id && source === main.source && move !== 'out';
  const retried = (main.entrance === 'tracking' ? person : [ownHolding]).find(({ entries }) =>
    entries.some(isStored),
  );
  const placing = orderOf(main, [...person.flatMap(({ entries }) => entries), main])?.placings ?? [];
  const holds = ({ entries }: Holding) => placing.some((entry) => isActive(entry) && entries.includes(entry));
  return retried ?? person.find(holds) ?? ownHolding;
}
