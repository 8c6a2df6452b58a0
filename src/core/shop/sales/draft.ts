/** A report's lines among the stored claims, before anything is appended. */
import { amountOf, ofFact } from './balances.js';
import {
  type Claim,
  claimOf,
  isAffirming,
  isMisreading,
  rankByDate,
  replaces,
  restated,
  statedBy,
  timeApartMs,
} from './claim.js';
import { CLAIMS_PER_SALE_MAX, type LineDecision, type Refusal, type Target } from './decision.js';
import type { Ledger } from './ledger.js';
import { orderValueOf } from './order-value.js';
import { overlapsOf } from './overlaps.js';
import { compareRanks } from './rank.js';
import { isMoney, type Line, type Report } from './report.js';
import { type Sale, salesOf } from './same-money.js';
import { isHead, SAME_ORDER_WITHIN_MS } from './same-order.js';
import { areEqual, isSameMoney } from './sums.js';
import { mayBeNewer } from './voices.js';

export interface Entry {
  readonly line: Line;
  /** The date of the line's report. */
  readonly asOfMs: number | undefined;
  readonly stored: Claim | undefined;
  /** The claim as it will be after the line. */
  claim: Claim;
  /** Whether the line's statement is in force for its source now. */
  readonly isAccepted: boolean;
  readonly decision: LineDecision;
}

/** Returns the claims of a report that is not stored yet. */
export function claimsOf(
  report: Report,
  { customerId, nowMs }: Pick<Target, 'customerId' | 'nowMs'>,
): Claim[] {
  return report.lines.map((line, at) => {
    const revision = Number.MAX_SAFE_INTEGER - report.lines.length + at;
    return claimOf(report, line, { customerId, occurredAtMs: nowMs, recordedAtMs: nowMs, revision });
  });
}

export class Draft {
  readonly decisions: readonly LineDecision[];
  /** The lines that are neither refused nor mere repeats of other claims. */
  entries: readonly Entry[];
  /** The stored claims that the report touches. */
  stored: readonly Claim[] = [];
  sales: readonly Sale[] = [];
  readonly #ledger: Ledger;
  readonly #all: readonly Entry[];

  constructor(ledger: Ledger, report: Report, target: Target) {
    this.#ledger = ledger;
    this.#all = claimsOf(report, target).map((fresh) =>
      entryOf(fresh, ledger.find(target.customerId, report, fresh.line)),
    );
    this.entries = this.#all;
    this.decisions = this.#all.map(({ decision }) => decision);
    this.#match();
    for (const entry of this.#all) {
      if (report.entrance === 'tracking' && this.entries.includes(entry)) this.#checkMessage(entry);
      if (this.entries.includes(entry)) this.#checkOverlap(entry, target.onOverlap ?? 'warn');
    }
  }

  saleOf({ claim }: Entry): Sale {
    return this.sales.find(({ claims }) => claims.includes(claim))!;
  }

  #match(): void {
    const around = this.#ledger.index.around(
      this.#all.flatMap(({ claim, stored }) => (stored === undefined ? claim : [claim, stored])),
      CLAIMS_PER_SALE_MAX,
    );
    if (around === undefined) {
      for (const decision of this.decisions) decision.refusal = { reason: 'too-many' };
      this.entries = [];
    }
    this.stored = around ?? [];
    const others = this.stored.filter((claim) => !this.entries.some(({ stored }) => stored === claim));
    this.sales = salesOf([...others, ...this.entries.map(({ claim }) => claim)]);
  }

  /** Makes a stored claim a part of the line's sale, for good. */
  join(entry: Entry, other: Claim): void {
    entry.claim = { ...entry.claim, sameAs: [...entry.claim.sameAs, other.id] };
    this.#match();
  }

  /** Takes lines out of the draft, as if the report lacked them. */
  drop(dropped: readonly Entry[], refusal?: Refusal): void {
    if (refusal !== undefined) for (const { decision } of dropped) decision.refusal = refusal;
    this.entries = this.entries.filter((entry) => !dropped.includes(entry));
    this.#match();
  }

  /** Tracking places, cancels and fully refunds an order once, whatever the ids of its messages. */
  #checkMessage(entry: Entry): void {
    const { claim, stored } = entry;
    const order = this.saleOf(entry).orders.find(({ claims }) => claims.includes(claim));
    if (stored !== undefined || order === undefined) return;
    const isOnce = (one: Claim) =>
      one.entrance === 'tracking' &&
      (isHead(one) || (one.move === claim.move && (one.fact === 'cancellation' || isWholeRefund(one))));
    const value = orderValueOf(order);
    if (isOnce(claim) && ofFact(order.claims, claim.fact).some((other) => other !== claim && isOnce(other))) {
      if (order.isDoubtful) entry.decision.warnings.add('doubtful-order');
      const isOtherTotal = (other: Claim) => isOnce(other) && !isSameMoney(other.amount, claim.amount);
      if (isHead(claim) && order.heads.some(isOtherTotal)) entry.decision.warnings.add('total-stays');
      this.drop([entry]);
    } else if (claim.fact === 'refund' && value.winner !== undefined && amountOf(claim, value) === undefined)
      this.drop([entry], { reason: 'price-unknown' });
  }

  #checkOverlap(entry: Entry, choice: NonNullable<Target['onOverlap']>): void {
    const { claim, stored, decision } = entry;
    if (choice === 'ignore' || !isMoney(claim.fact) || !isAffirming(claim)) return;
    const overlaps = overlapsOf(claim, this.saleOf(entry), this.#ledger);
    const [other] = overlaps;
    if (other === undefined) return;
    const isNew = stored === undefined || !isAffirming(stored);
    if (choice === 'warn' || (choice === 'fail' && !isNew)) decision.warnings.add('may-count-twice');
    else if (choice === 'fail') {
      // A refund waits for the decision about its payment.
      const waiting = this.entries.filter((one) => one === entry || one.claim.fact === 'refund');
      this.drop(waiting, { reason: 'overlap', claim, other });
    } else if (choice === 'merge') this.join(entry, other);
    else if (isNew) {
      entry.claim = { ...claim, separateFrom: overlaps.map(({ id }) => id) };
      this.#match();
    }
  }
}

function isWholeRefund({ fact, line: { open } }: Claim): boolean {
  return fact === 'refund' && open !== undefined && open.major === undefined && open.products === undefined;
}

function entryOf(given: Claim, stored: Claim | undefined): Entry {
  const decision: LineDecision = { events: [], warnings: new Set(), partners: [] };
  const isMisread = stored !== undefined && isMisreading(stored, given.line, given.asOfMs);
  if (isMisread) decision.warnings.add('misread');
  // In a tie the greater amount wins, so the same record must be dated later to mend its first reading.
  const isRepeat = isMisread && given.asOfMs !== undefined && given.asOfMs === stored.asOfMs;
  const fresh = isRepeat ? { ...given, asOfMs: given.asOfMs + 1 } : given;
  const { line, asOfMs } = fresh;
  if (stored === undefined) return { line, asOfMs, stored, claim: fresh, isAccepted: true, decision };
  const isLower = compareRanks(rankByDate(fresh).slice(1, 3), rankByDate(stored).slice(1, 3)) < 0;
  const isCancelled = fresh.fact === 'cancellation' && isAffirming(fresh);
  const mayBeOlder =
    fresh.fact !== 'order' &&
    !isCancelled &&
    isLower &&
    fresh.asOfMs !== undefined &&
    mayBeNewer(stored, fresh);
  // A retried message has another time, and still says nothing new.
  const isRetry = fresh.entrance === 'tracking';
  const isOlderGift = fresh.move === 'in' && fresh.asOfMs === undefined && isLower;
  // A deletion without a time happened before its arrival. An export from before that is older, but a webhook may be a restoration.
  const mayPrecedeDeletion = fresh.move === undefined && asOfMs! < Number(stored.line.metadata?.deletedByMs);
  // A charge's own record lacks the lost dispute that a file has added to its refunds.
  const lacksDispute =
    fresh.entrance === 'report' &&
    stored.line.metadata?.sumWithoutDispute === fresh.amount?.amountMinor &&
    fresh.amount !== undefined;
  const stays =
    mayBeOlder || isRetry || isOlderGift || lacksDispute || (mayPrecedeDeletion && fresh.entrance === 'file');
  const offered: Claim = stays ? { ...fresh, line: { ...line, role: 'repeat' } } : fresh;
  const isAccepted = replaces(offered, stored);
  const differs = !isSameMoney(fresh.amount, stored.amount) && !areEqual(statedBy(fresh), statedBy(stored));
  const apartMs = timeApartMs(fresh, stored);
  if (
    fresh.entrance === 'report' &&
    isHead(fresh) &&
    Number.isFinite(apartMs) &&
    apartMs > SAME_ORDER_WITHIN_MS
  )
    decision.warnings.add('doubtful-order');
  if (mayPrecedeDeletion && isAccepted && fresh.fact === 'cancellation' && !isCancelled)
    decision.warnings.add('deletion-undated');
  if (mayPrecedeDeletion && stays && differs) decision.warnings.add('older');
  if (mayBeOlder) decision.warnings.add('undated-stays');
  else if (!isAccepted && differs && offered.line.role !== 'repeat' && fresh.move !== 'out')
    decision.warnings.add('older');
  return { line, asOfMs, stored, claim: restated(stored, offered), isAccepted, decision };
}
