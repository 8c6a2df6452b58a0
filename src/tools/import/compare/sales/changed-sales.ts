import { type Claim, isAffirming, isMisreading } from '../../../../core/shop/sales/claim.js';
import { areSameGoods } from '../../../../core/shop/sales/differences.js';
import { TIME_TOLERANCE_MS } from '../../../../core/shop/sales/line-events.js';
import type { SaleData } from '../../../../core/shop/sales/report.js';
import { isSameMoney, moneyIn } from '../../../../core/shop/sales/sums.js';
import { isKnownSource, isProvider, isShop } from '../../../../core/shop/vendors.js';
import { isSame } from '../../../../lib/is-same.js';
import { moneyText } from '../../../../lib/money.js';
import type { OnChange } from '../../choices.js';
import type { Fate } from '../../fate.js';
import type { NumberedAppend } from '../../imported-append.js';
import { changedError } from '../changed-lines.js';
import { changeOf } from '../event-difference.js';
import { wasMisread } from './misread-amounts.js';
import { statementsOf } from './planned-stream.js';
import type { KnownLine, SaleRecord } from './sale-record.js';
import {
  AMOUNT_MISREAD,
  CANCELLATION_STAYS,
  DENIAL_IGNORED,
  EDITS_HIDDEN,
  ITEM_COUNT_STAYS,
  PAYMENT_STAYS,
  REFUND_STAYS,
  TIME_STAYS,
  WARNING_REMARKS,
} from './sales-remarks.js';

/**
 * - `accept`: the ledger takes the line's statement.
 * - `repeat`: the stored statement stays, and the ledger checks the sums.
 * - `defer`: the node refuses the line as changed, and it is corrected like any other event, at the end of the file.
 */
export type Verdict = 'accept' | 'repeat' | 'defer' | Fate;

/** Applies `--on-change` to the lines about sales (docs/reference/import-orders.md). It matches nothing. */
export class ChangedSales {
  readonly #onChange: OnChange;
  /** The lines that the file has changed. Its last version wins, so a later line may withdraw a change. */
  readonly #deferred = new Set<string>();

  constructor(onChange: OnChange) {
    this.#onChange = onChange;
  }

  /** @param canRecount whether the cluster can correct an item count */
  verdictOn(known: KnownLine, canRecount: () => boolean): Verdict {
    const { claim, record, line, append } = known;
    if (!isAffirming(claim) && claim.asOfMs === undefined) return 'accept';
    const { source, asOfMs } = record.report;
    const isTimed =
      claim.fact === 'order' ? isKnownSource(source) : isProvider(source) && claim.fact === 'payment';
    if (
      isTimed &&
      claim.entrance === 'file' &&
      Math.abs(claim.seenAtMs - (line.occurredAtMs ?? claim.seenAtMs)) > TIME_TOLERANCE_MS
    )
      record.remark(TIME_STAYS, append);
    const isHigher = (moneyIn(line.data)?.amountMinor ?? 0) > (claim.amount?.amountMinor ?? 0);
    if (claim.fact === 'order' && isHigher && record.hidesEdits) record.remark(EDITS_HIDDEN, append);
    if (this.#onChange !== 'skip' && claim.fact === 'order' && isMisreading(claim, line, asOfMs)) {
      record.isMisread = true;
      return 'accept';
    }
    if (asOfMs !== undefined) return this.#ofDated(known, asOfMs);
    if (claim.fact === 'order') return this.#ofOrder(known, canRecount);
    if (!isKnownSource(source))
      return isSame(claim.line.data, line.data) ? this.#unchanged(known) : this.#changed(known);
    // A cancellation follows its order, and an edit is reported when the order is compared.
    if (claim.fact === 'cancellation')
      return known.versions === undefined && !isAffirming(claim) ? 'accept' : 'repeat';
    return this.#ofMoney(known);
  }

  /** A file may lack a refund only because it lacks the column. So it takes a stored one back only on request. */
  allowsDenial(stored: Claim | undefined, record: SaleRecord, append: NumberedAppend): boolean {
    if (this.#onChange === 'correct' || stored === undefined || !isAffirming(stored)) return true;
    if (record.report.asOfMs! > (stored.asOfMs ?? 0)) record.remark(DENIAL_IGNORED, append, [stored.line]);
    return false;
  }

  /** The dates decide which statement is in force. An edit of what a file has stated still needs the user's consent. */
  #ofDated(known: KnownLine, asOfMs: number): Verdict {
    const { claim, line, record, standing } = known;
    const isOlder = claim.asOfMs !== undefined && asOfMs < claim.asOfMs;
    if (isOlder || this.#onChange === 'correct' || !isAffirming(claim) || claim.entrance !== 'file')
      return 'accept';
    const { items } = dataOf(line);
    const hasOtherGoods =
      standing.items !== undefined &&
      items !== undefined &&
      claim.events.some((event) => dataOf(event).items === standing.items) &&
      !areSameGoods(standing.items, items);
    if (isSameMoney(claim.amount, moneyIn(line.data)) && !hasOtherGoods) return 'accept';
    const isRunningSum = claim.fact !== 'order' && claim.scope !== 'single';
    if (isRunningSum && this.#onChange === 'fail') return 'accept';
    const verdict = this.#refused(known);
    if (claim.fact === 'order' && this.#onChange === 'fail') record.blockedBy = verdict;
    return verdict;
  }

  #ofOrder(known: KnownLine, canRecount: () => boolean): Verdict {
    const { claim, line, standing, record, append, versions } = known;
    const isKnown = isKnownSource(record.report.source);
    const [now, last] = [dataOf(line), dataOf(claim.line)];
    if (versions === undefined || claim.entrance === 'report') {
      if (!isSameMoney(last.total, now.total)) record.remark(WARNING_REMARKS['total-stays'], append);
      return 'repeat';
    }
    if (isKnown) reportMissing(known);
    // Another source's items are no change of this file.
    const items = standing.isAlone
      ? standing.items
      : claim.events.map(dataOf).findLast((one) => one.items)?.items;
    const areSame = isKnown ? areSameGoods : isSame;
    const says = (order: SaleData) => (isKnown ? hasSameSums(order, now) : isSame(bare(order), bare(now)));
    if (says(last) && (now.items === undefined || !items?.length || areSame(items, now.items)))
      return this.#unchanged(known);
    // Earlier versions counted one item where they could not read the items of a shop.
    const isMiscounted =
      isKnown && isSame(last.total, now.total) && (items === undefined || areSameGoods(items, now.items));
    if (isMiscounted && !this.#deferred.has(nameOf(claim))) {
      if (standing.cancelled.count === 0) return canRecount() ? 'accept' : 'repeat';
      if (this.#onChange === 'correct') return 'accept';
      record.remark(ITEM_COUNT_STAYS, append);
      return 'repeat';
    }
    const isEarlierVersion =
      statementsOf(versions)
        .slice(0, -1)
        .some((one) => says(dataOf(one))) &&
      (!says(last) || areSame(dataOf(versions.events[0]!).items, now.items));
    if (isEarlierVersion && this.#onChange !== 'correct') return 'repeat';
    this.#deferred.add(nameOf(claim));
    // The ledger corrects a cancellation together with its order.
    const isCancelled =
      isKnown && (standing.cancelled.count > 0 || append.recordTypes?.includes('order-cancelled'));
    return isCancelled && this.#onChange === 'correct' ? 'accept' : this.#changed(known);
  }

  #ofMoney(known: KnownLine): Verdict {
    const { claim, line, standing, record, append } = known;
    const amount = moneyIn(line.data);
    if (isSame(claim.amount, amount)) return this.#unchanged(known);
    // The payment of an edited order waits for the same decision as the order.
    const isEdited =
      claim.fact === 'payment' && standing.order !== undefined && this.#deferred.has(nameOf(standing.order));
    if (amount === undefined || claim.amount === undefined) return this.#changed(known);
    const isComparable = amount.currency === claim.amount.currency;
    if (standing.isAlone && (isEdited || !isComparable)) return this.#changed(known);
    const wasStated = claim.amounts.some((stated) => isSameMoney(stated, amount));
    // Exports state the sums so far, so a higher amount is more money rather than a change.
    const isRunningSum = isComparable && (claim.fact === 'refund' || isShop(record.report.source));
    const isOutdated = wasStated && claim.asOfMs !== undefined;
    const hasGrown = isRunningSum && amount.amountMinor > claim.amount.amountMinor && !isOutdated;
    const isMisread = isComparable && wasMisread(known);
    if (this.#onChange !== 'skip' && (hasGrown || isMisread)) {
      if (isMisread && !record.isMisread) record.remark(AMOUNT_MISREAD, append);
      return 'accept';
    }
    const isOlderSum = isRunningSum && !hasGrown && (claim.fact === 'refund' || claim.asOfMs !== undefined);
    if (this.#onChange === 'correct' && !isOlderSum) return 'accept';
    if (wasStated) return 'repeat';
    if (this.#onChange === 'skip') return 'changed';
    if (isOlderSum) record.remark(claim.fact === 'refund' ? REFUND_STAYS : WARNING_REMARKS.older, append);
    const [before, now] = [claim.amount, amount].map((money) => moneyText(money.amountMinor, money.currency));
    return isOlderSum ? 'changed' : changedError(`amount: ${before} became ${now}`);
  }

  #unchanged({ claim, standing }: KnownLine): Verdict {
    return this.#deferred.size > 0 && standing.isAlone && this.#deferred.has(nameOf(claim))
      ? 'defer'
      : 'repeat';
  }

  /** Only the ledger can compute the difference for a sale that has several sources. */
  #changed(known: KnownLine): Verdict {
    this.#deferred.add(nameOf(known.claim));
    if (known.standing.isAlone) return 'defer';
    // Redactions and stages change stored text. Here only the node could tell that from an edit, and no sum depends on it.
    const [last, now] = [dataOf(known.claim.line), dataOf(known.line)];
    const hasSameGoods = now.items === undefined || areSameGoods(known.standing.items, now.items);
    if (
      hasSameSums(last, now) &&
      isSame(last.amount, now.amount) &&
      last.orderId === now.orderId &&
      hasSameGoods
    )
      return 'repeat';
    return this.#onChange === 'correct' ? 'accept' : this.#refused(known);
  }

  #refused({ claim, line }: KnownLine): Fate {
    return this.#onChange === 'skip'
      ? 'changed'
      : changedError(changeOf([claim.line], [line]) ?? 'it has other items');
  }
}

/** Reports a stored cancellation or payment that an undated file lacks. Neither is undone, because the file may be older. */
function reportMissing({ append, record, standing: { cancelled, payment } }: KnownLine): void {
  const { recordTypes, events } = append;
  if (recordTypes === undefined) return;
  if (cancelled.count > 0 && !recordTypes.includes('order-cancelled'))
    record.remark(CANCELLATION_STAYS, append, events);
  if (payment !== undefined && !recordTypes.includes('payment-received'))
    record.remark(PAYMENT_STAYS, append, [payment.line]);
}

function nameOf({ id, customerId }: Claim): string {
  return id + customerId;
}

function dataOf({ data }: { readonly data: unknown }): SaleData {
  return Object(data);
}

function bare({ items: _, ...order }: SaleData): SaleData {
  return order;
}

function hasSameSums(one: SaleData, other: SaleData): boolean {
  return one.itemCount === other.itemCount && isSame(one.total, other.total);
}
