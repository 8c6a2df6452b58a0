/** Decides which events one stream needs so that its sums are right after a report. */
import { amountOf, type Balance, balancesOf } from './balances.js';
import {
  differenceEvents,
  eventsUnderLatestNumber,
  placementsVoidedBy,
  withItems,
} from './balancing-events.js';
import { type Decision, ENTRIES_PER_SALE_MAX, type Target } from './decision.js';
import type { Ledger } from './ledger.js';
import {
  countedBy,
  isActive,
  isAdHoc,
  isCharge,
  isManual,
  isReversal,
  type LedgerEntry,
  statedBy,
} from './ledger-entry.js';
import { canBeEmbedded, hasOtherSums, lineEvents } from './line-events.js';
import { exceedsMatchLimits } from './match-limits.js';
import { salesOf } from './match-payments.js';
import { itemsIn, orderValueOf } from './order-value.js';
import { hasOrder, matchesOf } from './possible-duplicates.js';
import { areParts } from './provider-parts.js';
import { isMoney, isStating, type NewSaleEvent, NOTE_EVENT, type Report } from './report.js';
import { Draft, type DraftLine } from './report-draft.js';
import { mayBeNewer } from './source-totals.js';
import { repairMetadataOf } from './stored-report.js';
import { areEqual, isSameMoney, minorIn, minus, moneyIn, NOTHING, type Sums, sumsOf, total } from './sums.js';

/** The events that bring the stored sums to one balance's target. */
interface Settlement {
  readonly balance: Balance;
  /** The report's line for this balance. Undefined if it has none, and the events only repair a stored entry. */
  readonly drafted: DraftLine | undefined;
  readonly owner: LedgerEntry;
  events: readonly NewSaleEvent[];
}

/**
 * Returns the events to append for a report. It changes nothing.
 * @param ledger the ledger of the target stream alone
 * @param report it has at most one line of each kind, and only amounts that the model accepts
 */
export function decide(ledger: Ledger, report: Report, target: Target): Decision {
  const draft = new Draft(ledger, report, target);
  const settlements = settleWithCorrections(draft, ledger, target);
  const own = draft.lines.map((drafted) => settlements.find((one) => one.drafted === drafted)!);
  const [main, ...others] = own;
  const embedded = others.filter(
    ({ drafted, events }) => events.length === 0 && canBeEmbedded(drafted!, main!.drafted!),
  );
  for (const settlement of own) {
    const drafted = settlement.drafted!;
    recordMatches(drafted, settlement, draft);
    if (exceedsMatchLimits(drafted, draft, ledger)) drafted.decision.warnings.add('not-compared');
    if (embedded.includes(settlement)) continue;
    const inMetadata = settlement === main ? embedded.map(({ owner }) => owner) : [];
    drafted.decision.events = lineEvents(drafted, settlement.balance, settlement.events, inMetadata, target);
  }
  const repairs = settlements.flatMap(({ drafted, owner, events }) =>
    drafted === undefined ? events.map((event) => asRepair(event, owner)) : [],
  );
  warn(draft, settlements, target);
  const events = [...draft.decisions.flatMap((line) => line.events), ...repairs];
  repairs.push(...timeRepairs(ledger, draft, settlements, events, target));
  return { lines: draft.decisions, repairs };
}

/**
 * Returns the events that correct the sales which appended entries share with a source. Returns none if the model lacks
 * one of them.
 */
export function repairsOfAppend(
  ledger: Ledger,
  appended: readonly LedgerEntry[],
  target: Target,
): NewSaleEvent[] {
  const around = ledger.index.around(appended, ENTRIES_PER_SALE_MAX) ?? [];
  const isOfSource = (entry: LedgerEntry) => isActive(entry) && entry.entrance !== 'append';
  if (target.isPartial || !around.some(isOfSource)) return [];
  const sales = salesOf(around).filter(
    ({ entries }) => entries.some(isOfSource) && entries.some((entry) => appended.includes(entry)),
  );
  const settlements = sales.flatMap(balancesOf).flatMap((balance) => {
    const owner = balance.kind === 'order' ? balance.value?.winner : balance.entries.findLast(isActive);
    const lacking = minus(balance.target, countedBy(balance.entries));
    return owner ? { balance, owner, events: differenceEvents(balance, lacking, owner) } : [];
  });
  const repairs = settlements.flatMap(({ owner, events }) => events.map((event) => asRepair(event, owner)));
  if (repairs.length === 0 || !repairs.every(({ type }) => target.supports(type))) return [];
  const repair = ledger.orderTimes.repairAfter(repairs, voidsOf(settlements), target.nowMs);
  return repair !== undefined && target.supports(NOTE_EVENT) ? [...repairs, repair] : repairs;
}

function voidsOf(settlements: readonly Omit<Settlement, 'drafted'>[]) {
  return settlements.flatMap(({ balance, owner, events }) =>
    placementsVoidedBy(events, balance.entries).map((placement) => ({ placement, owner })),
  );
}

/** Returns the event that corrects the times of the first and last order after `events`, if they need one. */
function timeRepairs(
  { orderTimes }: Ledger,
  draft: Draft,
  settlements: readonly Settlement[],
  events: readonly NewSaleEvent[],
  target: Target,
): NewSaleEvent[] {
  if (target.isPartial) return [];
  const voids = voidsOf(settlements);
  const repair = orderTimes.repairAfter(events, voids, target.nowMs);
  if (repair === undefined || !target.supports(NOTE_EVENT)) return [];
  if (voids.length === 0) draft.decisions[0]!.warnings.add('mended');
  return [repair];
}

/**
 * Settles the balances without subtracting money that a user has already corrected by hand. Such a correction may lack
 * an order id, so it is matched to a lowered charge by its amount.
 */
function settleWithCorrections(draft: Draft, { index }: Ledger, target: Target): Settlement[] {
  const settlements = settleSupported(draft, target);
  for (const { drafted, events, balance } of settlements) {
    const lowered = moneyIn(events[0]?.data);
    if (drafted === undefined || !isCharge(drafted.entry) || !(lowered && lowered.amountMinor < 0)) continue;
    if (drafted.entry.move !== undefined || !(isReversal(drafted.entry) || hasOtherSums(drafted))) continue;
    const isSame = (one: LedgerEntry) =>
      isManual(one) && one.kind === balance.kind && one.key === undefined && isSameMoney(one.amount, lowered);
    const byHand = index.all.findLast((one) => isSame(one) && index.around([one])!.every(isManual));
    if (byHand === undefined) continue;
    draft.join(drafted, byHand);
    return settleSupported(draft, target);
  }
  return settlements;
}

/**
 * Settles the balances with the event types that the cluster has. If a line's own payment, refund or new total needs a
 * missing correction event, the line is refused. Any other missing correction is skipped with a warning.
 */
function settleSupported(draft: Draft, target: Target): Settlement[] {
  const settlements = draft.sales
    .flatMap(balancesOf)
    .flatMap((balance) => settle(balance, draft, target) ?? []);
  for (const settlement of settlements) {
    const { drafted, balance, events } = settlement;
    const event = events.find(({ type }) => !isStating(type) && !target.supports(type));
    if (event === undefined) continue;
    const isOwnChange = drafted !== undefined && hasOtherSums(drafted) && event.type !== 'order-voided';
    if (drafted !== undefined && (isMoney(balance.kind) || (isOwnChange && balance.kind === 'order'))) {
      draft.drop([drafted], { reason: 'unsupported', event });
      return settleSupported(draft, target);
    }
    settlement.events = [];
    (drafted?.decision ?? draft.decisions[0]!).warnings.add('not-stored');
  }
  return settlements;
}

function settle(balance: Balance, draft: Draft, target: Target): Settlement | undefined {
  const { entries, kind, value } = balance;
  const drafted = draft.lines.find(({ entry }) => entries.includes(entry));
  const stating = entries.filter((entry) => !isManual(entry));
  const owner =
    drafted?.entry ?? (kind === 'order' ? value?.winner : stating.findLast(isActive)) ?? stating[0];
  if (owner === undefined) return undefined;
  const lacking = minus(balance.target, countedBy(entries));
  const eventsFor =
    !target.isPartial && target.supports('order-voided') ? eventsUnderLatestNumber : differenceEvents;
  const sums = eventsFor(balance, target.isPartial ? limitedToLine(lacking, drafted) : lacking, owner);
  if (kind !== 'order') return { balance, drafted, owner, events: sums };
  const wins = drafted?.isAccepted === true && value?.winner === owner;
  const events = withItems(sums, balance, owner, drafted && itemsIn(drafted.line), wins).filter(
    ({ type }) => type !== 'order-itemized' || target.supports(type),
  );
  return { balance, drafted, owner, events };
}

/**
 * Limits a difference to what the line itself changes. If some events are hidden, they may already cover the remaining
 * difference.
 */
function limitedToLine(lacking: Sums, drafted: DraftLine | undefined): Sums {
  if (drafted === undefined) return NOTHING;
  const { entry, stored } = drafted;
  if (stored === undefined && !isMoney(entry.kind)) return lacking.count < 0 ? NOTHING : lacking;
  const change = entry.line.open
    ? lacking
    : minus(statedBy(entry), stored === undefined ? NOTHING : statedBy(stored));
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

function asRepair(event: NewSaleEvent, owner: LedgerEntry): NewSaleEvent {
  return {
    ...event,
    metadata: repairMetadataOf(owner),
    occurredAtMs: isStating(event.type) ? owner.atMs : undefined,
  };
}

/** Adds to a line's decision the other sources' entries that it matches, and warnings where they disagree. */
function recordMatches(drafted: DraftLine, { balance, events }: Settlement, draft: Draft): void {
  const { entry, stored, decision } = drafted;
  if (isMoney(entry.kind) && balance.entries.some((other) => staysAbove(other, entry)))
    decision.warnings.add('undated-stays');
  if (!isActive(entry)) return;
  const sale = draft.saleOf(drafted);
  const others = balance.entries.filter((other) => other !== entry && isActive(other));
  decision.matches = isMoney(entry.kind)
    ? matchesOf(entry, sale).filter((other) => !areParts(entry, other, sale.entries))
    : others;
  const isOrphan = !hasOrder(sale) && !sale.entries.some(({ kind }) => kind === 'payment');
  if (isOrphan && !isAdHoc(entry)) decision.warnings.add('order-unknown');
  const winner = balance.value?.winner;
  if (entry.kind !== 'order' || winner === undefined) return;
  const isLater = entry.asOfMs !== undefined && winner.asOfMs !== undefined;
  if (winner !== entry && !isSameMoney(entry.amount, winner.amount) && !isLater)
    decision.warnings.add('total-stays');
  if (entry.asOfMs === undefined || !events.some(({ type }) => type === 'order-corrected')) return;
  const earlier = [...others, ...(stored === undefined ? [] : [stored])];
  const before = orderValueOf({ placings: earlier, entries: earlier, isDoubtful: false }).winner;
  if (before !== undefined && mayBeNewer(before, entry) && !isSameMoney(before.amount, entry.amount))
    decision.warnings.add('undated-replaced');
}

/**
 * Whether an undated file keeps a dated statement from lowering a sum. The two have one source, but spell the order id
 * differently (`#1001` and `1001`). The file's higher sum stays if it may be newer.
 */
function staysAbove(file: LedgerEntry, dated: LedgerEntry): boolean {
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
  const isWrong = ({ target, entries }: Balance) => !areEqual(target, countedBy(entries));
  const changing = settlements.filter(({ events }) => events.length > 0);
  const wrong =
    changing.length === 0 || isPartial ? [] : salesOf(draft.stored).flatMap(balancesOf).filter(isWrong);
  for (const { balance, drafted, events } of settlements) {
    const { warnings } = drafted?.decision ?? draft.decisions[0]!;
    const { kind, entries, value } = balance;
    for (const code of balance.warnings) warnings.add(code);
    const isUnpriced = (entry: LedgerEntry) =>
      entry.line.open !== undefined && amountOf(entry, value) === undefined;
    if (kind === 'refund' && value?.winner !== undefined && entries.some(isUnpriced))
      warnings.add('price-unknown');
    if (events.every(({ type }) => type === 'order-itemized')) continue;
    // Even if no amount changes, a new reference can show that two stored entries are the same money.
    const isByEvidence = drafted?.stored !== undefined && !draft.lines.some(hasOtherSums) && isMoney(kind);
    if (isByEvidence || wrong.some((one) => one.kind === kind)) warnings.add('mended');
  }
}
