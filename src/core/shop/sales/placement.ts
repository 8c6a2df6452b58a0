import { isProvider } from '../vendors.js';
import { buyerOf, chargesIn, isSameCharge, isUnproven } from './charge-holders.js';
import { type Claim, isAffirming, isCharge, isLoose } from './claim.js';
import { CLAIMS_PER_SALE_MAX } from './decision.js';
import { claimsOf } from './draft.js';
import { paymentKeys } from './evidence.js';
import { type Holder, type Holding, hasLeftForGood, isTwin, latestHolderOf, twinsOf } from './holders.js';
import { leavesCorrection, type Move, moveOf, orderOf, partsOfOrder, type Step } from './moves.js';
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
  const claims = claimsOf(report, { customerId: '', nowMs: 0 });
  const [head] = claims as [Claim];
  const ids =
    head.key === undefined ? head.numbers.flatMap((number) => [number, number.toUpperCase()]) : [head.key];
  const chargedAtMs = isProvider(head.source) && head.entrance === 'file' ? head.atMs : undefined;
  const references = claims.flatMap((claim) => claim.references);
  return {
    orders: [...new Set(ids)].flatMap((id) => [id, `#${id}`]),
    payments: isLoose(head)
      ? []
      : [...new Set(paymentKeys(references, isCharge(head) ? [] : head.numbers, chargedAtMs))],
  };
}

/** @param own the customer that the report names */
export function placementOf(
  report: Report,
  own: Holder,
  others: readonly Holder[],
  nowMs: number,
): Placement {
  const atHome = { customerId: own.customerId, report, moves: [], warnings: [] };
  if (others.length === 0 && !own.ledger.hasWithdrawals) return atHome;
  const fresh = claimsOf(report, { customerId: own.customerId, nowMs });
  const [head] = fresh as [Claim];
  const holdings = [
    own,
    ...others.toSorted((one, other) => (one.customerId < other.customerId ? -1 : 1)),
  ].map(
    (holder): Holding => ({
      ...holder,
      claims: holder.ledger.index.around(fresh, CLAIMS_PER_SALE_MAX) ?? [],
    }),
  );
  const home = holdings[0]!;
  if (hasLeftForGood(head, holdings)) return { ...atHome, isOutdated: true, warnings: ['older'] };
  if (others.length === 0) return atHome;
  const holder = isCharge(head)
    ? buyerOf(fresh, home, holdings, head.fact === 'payment' ? head : undefined)
    : holderOfOrder(head, holdings);
  const { customerId } = holder;
  const formerHolders = isCharge(head)
    ? []
    : twinsOf(head, holdings).filter((one) => one !== holder && !(one.isLinked && holder.isLinked));
  const leaving = formerHolders.flatMap(({ claims }) => partsOfOrder(head, claims));
  const moves = leaving.map((claim) => moveOf(claim, holder));
  const warnings = new Set<WarningCode>();
  if (formerHolders.some((from) => leavesCorrection(head, from))) warnings.add('correction-stays');
  // The charges follow the order, so they are placed as if it had already moved.
  const after = holdings.map((one) => ({
    ...one,
    claims:
      one === holder
        ? [...one.claims, ...leaving, ...fresh]
        : one.claims.filter(
            (claim) =>
              !leaving.some(({ id, customerId }) => id === claim.id && customerId === claim.customerId),
          ),
  }));
  for (const from of holdings) {
    for (const charge of chargesIn(from)) {
      const isReported = isCharge(head) && charge.some((claim) => isSameCharge(claim, head));
      const payer = after.find((one) => one.customerId === from.customerId)!;
      const buyer = isReported ? holder : buyerOf(charge, payer, after);
      const isForPerson =
        buyer.customerId === customerId || (buyer.isLinked && holder.isLinked && !from.isLinked);
      if (!isForPerson || from === holder) {
        if (from !== holder && !isCharge(head) && isUnproven(charge, buyer, after))
          warnings.add('maybe-other-customer');
        continue;
      }
      // A move may have ended after its withdrawal.
      const isLost = ({ id }: Claim) =>
        !holdings.some(({ claims }) => claims.some((one) => one.id === id && one.move !== 'out'));
      for (const claim of charge) if (claim.move !== 'out' || isLost(claim)) moves.push(moveOf(claim, buyer));
    }
  }
  if (isCharge(head) && isUnproven(fresh, holder, holdings)) warnings.add('maybe-other-customer');
  if (holder !== home && !holder.isLinked) warnings.add('other-customer');
  if (moves.length > 0) warnings.add('moved');
  const isMarked = holder !== home && report.entrance === 'tracking';
  return {
    customerId,
    report: isMarked ? { ...report, move: 'in' } : report,
    moves,
    warnings: [...warnings],
  };
}

/** The customer's own stream if it has the order, else the one that a link or the report's own id proves. */
function holderOfOrder(head: Claim, holdings: readonly Holding[]): Holding {
  const home = holdings[0]!;
  const twins = twinsOf(head, holdings);
  if (twins.some((one) => one !== home && !one.isLinked))
    return latestHolderOf(home, twins, (claim) => isTwin(claim, head), head);
  const person = holdings.filter((one) => one === home || one.isLinked);
  const isStored = ({ id, source, move }: Claim) =>
    id === head.id && source === head.source && move !== 'out';
  const retried = (head.entrance === 'tracking' ? person : [home]).find(({ claims }) =>
    claims.some(isStored),
  );
  const placing = orderOf(head, [...person.flatMap(({ claims }) => claims), head])?.heads ?? [];
  const holds = ({ claims }: Holding) =>
    placing.some((claim) => isAffirming(claim) && claims.includes(claim));
  return retried ?? person.find(holds) ?? home;
}
