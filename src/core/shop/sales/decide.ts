import { amountOf, type Balance, balancesOf } from './balances.js';
import {
  type Claim,
  countedBy,
  isAffirming,
  isCharge,
  isLoose,
  isManual,
  isReversal,
  statedBy,
} from './claim.js';
import type { Decision, Target } from './decision.js';
import { differenceEvents, withItems } from './differences.js';
import { Draft, type Entry } from './draft.js';
import type { Ledger } from './ledger.js';
import { hasOtherSums, isCompanion, lineEvents } from './line-events.js';
import { itemsIn, orderValueOf } from './order-value.js';
import { hasOrder, partnersOf } from './overlaps.js';
import { isMoney, isStating, type NewSaleEvent, type Report } from './report.js';
import { salesOf } from './same-money.js';
import { mendOf } from './stored-report.js';
import { areEqual, isSameMoney, minorIn, minus, moneyIn, NOTHING, type Sums, sumsOf, total } from './sums.js';
import { mayBeNewer } from './voices.js';

/** The events that one balance lacks. */
interface Settlement {
  readonly balance: Balance;
  /** The line that they are appended for. Undefined if they mend another claim. */
  readonly entry: Entry | undefined;
  readonly owner: Claim;
  events: readonly NewSaleEvent[];
}

/**
 * Returns what a stream lacks after a report. It changes nothing.
 * @param ledger of that stream alone
 * @param report with at most one line for each fact, and amounts that the model accepts
 */
export function decide(ledger: Ledger, report: Report, target: Target): Decision {
  const draft = new Draft(ledger, report, target);
  const settlements = settleWithCorrections(draft, ledger, target);
  const own = draft.entries.map((entry) => settlements.find((one) => one.entry === entry)!);
  const [head, ...others] = own;
  const companions = others.filter(
    ({ entry, events }) => events.length === 0 && isCompanion(entry!, head!.entry!),
  );
  for (const settlement of own) {
    const entry = settlement.entry!;
    describe(entry, settlement, draft);
    if (companions.includes(settlement)) continue;
    const carried = settlement === head ? companions.map(({ owner }) => owner) : [];
    entry.decision.events = lineEvents(entry, settlement.balance, settlement.events, carried, target);
  }
  const mends = settlements.flatMap(({ entry, owner, events }) =>
    entry === undefined ? events.map((event) => asMend(event, owner)) : [],
  );
  warn(draft, settlements, target);
  return { lines: draft.decisions, mends };
}

/** Somebody may have taken the same money back by hand. A charge has no order id, so only the amount shows that. */
function settleWithCorrections(draft: Draft, { index }: Ledger, target: Target): Settlement[] {
  const settlements = settleSupported(draft, target);
  for (const { entry, events, balance } of settlements) {
    const lowered = moneyIn(events[0]?.data);
    if (entry === undefined || !isCharge(entry.claim) || !(lowered && lowered.amountMinor < 0)) continue;
    if (entry.claim.move !== undefined || !(isReversal(entry.claim) || hasOtherSums(entry))) continue;
    const isSame = (one: Claim) =>
      isManual(one) && one.fact === balance.fact && one.key === undefined && isSameMoney(one.amount, lowered);
    const byHand = index.all.findLast((one) => isSame(one) && index.around([one])!.every(isManual));
    if (byHand === undefined) continue;
    draft.join(entry, byHand);
    return settleSupported(draft, target);
  }
  return settlements;
}

/** Refuses the lines whose own change the cluster cannot store, and leaves out the other corrections that it lacks. */
function settleSupported(draft: Draft, target: Target): Settlement[] {
  const settlements = draft.sales
    .flatMap(balancesOf)
    .flatMap((balance) => settle(balance, draft, target) ?? []);
  for (const settlement of settlements) {
    const { entry, balance, events } = settlement;
    const event = events.find(({ type }) => !isStating(type) && !target.supports(type));
    if (event === undefined) continue;
    const isOwnChange = entry !== undefined && hasOtherSums(entry) && event.type !== 'order-voided';
    if (entry !== undefined && (isMoney(balance.fact) || (isOwnChange && balance.fact === 'order'))) {
      draft.drop([entry], { reason: 'unsupported', event });
      return settleSupported(draft, target);
    }
    settlement.events = [];
    (entry?.decision ?? draft.decisions[0]!).warnings.add('not-stored');
  }
  return settlements;
}

function settle(balance: Balance, draft: Draft, target: Target): Settlement | undefined {
  const { claims, fact, value } = balance;
  const entry = draft.entries.find(({ claim }) => claims.includes(claim));
  const stating = claims.filter((claim) => !isManual(claim));
  const owner =
    entry?.claim ?? (fact === 'order' ? value?.winner : stating.findLast(isAffirming)) ?? stating[0];
  if (owner === undefined) return undefined;
  const lacking = minus(balance.target, countedBy(claims));
  const sums = differenceEvents(balance, target.isPartial ? ownPart(lacking, entry) : lacking, owner);
  if (fact !== 'order') return { balance, entry, owner, events: sums };
  const wins = entry?.isAccepted === true && value?.winner === owner;
  const events = withItems(sums, balance, owner, entry && itemsIn(entry.line), wins).filter(
    ({ type }) => type !== 'order-itemized' || target.supports(type),
  );
  return { balance, entry, owner, events };
}

/** Limits a difference to what the line itself has changed. */
function ownPart(lacking: Sums, entry: Entry | undefined): Sums {
  if (entry === undefined) return NOTHING;
  const { claim, stored } = entry;
  if (stored === undefined && !isMoney(claim.fact)) return lacking.count < 0 ? NOTHING : lacking;
  const change = claim.line.open
    ? lacking
    : minus(statedBy(claim), stored === undefined ? NOTHING : statedBy(stored));
  const within = (value: number, limit: number) =>
    Math.min(Math.max(value, Math.min(0, limit)), Math.max(0, limit));
  const amounts = lacking.amounts.map(({ amountMinor, currency }) =>
    sumsOf({ amountMinor: within(amountMinor, minorIn(change, currency)), currency }),
  );
  return {
    ...total(amounts),
    count: within(lacking.count, change.count),
    itemCount: within(lacking.itemCount, change.itemCount),
  };
}

function asMend(event: NewSaleEvent, owner: Claim): NewSaleEvent {
  return { ...event, metadata: mendOf(owner), occurredAtMs: isStating(event.type) ? owner.atMs : undefined };
}

/** Records how a line relates to the other claims of its balance. */
function describe(entry: Entry, { balance, events }: Settlement, draft: Draft): void {
  const { claim, stored, decision } = entry;
  if (isMoney(claim.fact) && balance.claims.some((other) => staysAbove(other, claim)))
    decision.warnings.add('undated-stays');
  if (!isAffirming(claim)) return;
  const sale = draft.saleOf(entry);
  const others = balance.claims.filter((other) => other !== claim && isAffirming(other));
  decision.partners = isMoney(claim.fact) ? partnersOf(claim, sale) : others;
  const isOrphan = !hasOrder(sale) && !sale.claims.some(({ fact }) => fact === 'payment');
  if (isOrphan && !isLoose(claim)) decision.warnings.add('order-unknown');
  const winner = balance.value?.winner;
  if (claim.fact !== 'order' || winner === undefined) return;
  const isLater = claim.asOfMs !== undefined && winner.asOfMs !== undefined;
  if (winner !== claim && !isSameMoney(claim.amount, winner.amount) && !isLater)
    decision.warnings.add('total-stays');
  if (claim.asOfMs === undefined || !events.some(({ type }) => type === 'order-corrected')) return;
  const earlier = [...others, ...(stored === undefined ? [] : [stored])];
  const before = orderValueOf({ heads: earlier, claims: earlier, isDoubtful: false }).winner;
  if (before !== undefined && mayBeNewer(before, claim) && !isSameMoney(before.amount, claim.amount))
    decision.warnings.add('undated-replaced');
}

/** Whether the same source's undated file has a higher sum under another spelling of the order's id, and may be newer. */
function staysAbove(file: Claim, dated: Claim): boolean {
  const isSameSum =
    file.source === dated.source &&
    file.scope === 'order' &&
    dated.scope === 'order' &&
    file.key === dated.key;
  if (!isSameSum || dated.asOfMs === undefined || dated.move === 'out' || !mayBeNewer(file, dated))
    return false;
  return minus(statedBy(file), statedBy(dated)).amounts.some(({ amountMinor }) => amountMinor > 0);
}

function warn(draft: Draft, settlements: readonly Settlement[], { isPartial }: Target): void {
  const isWrong = ({ target, claims }: Balance) => !areEqual(target, countedBy(claims));
  const changing = settlements.filter(({ events }) => events.length > 0);
  const wrong =
    changing.length === 0 || isPartial ? [] : salesOf(draft.stored).flatMap(balancesOf).filter(isWrong);
  for (const { balance, entry, events } of settlements) {
    const { warnings } = entry?.decision ?? draft.decisions[0]!;
    const { fact, claims, value } = balance;
    for (const code of balance.warnings) warnings.add(code);
    const isUnpriced = (claim: Claim) =>
      claim.line.open !== undefined && amountOf(claim, value) === undefined;
    if (fact === 'refund' && value?.winner !== undefined && claims.some(isUnpriced))
      warnings.add('price-unknown');
    if (events.every(({ type }) => type === 'order-itemized')) continue;
    // New evidence can show that two stored claims are the same.
    const isByEvidence = entry?.stored !== undefined && !draft.entries.some(hasOtherSums) && isMoney(fact);
    if (isByEvidence || wrong.some((one) => one.fact === fact)) warnings.add('mended');
  }
}
