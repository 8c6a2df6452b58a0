/**
 * Turns the figures of a shop's order into its total, payment and refund (docs/reference/import-orders.md). All amounts
 * are in the minor unit of the shop's currency.
 *
 * An order's total, edits and status do not say what was paid. A payment derived from them would be wrong for late
 * discounts, kept fees, and cancelled orders that were never paid. So they decide only if the record has nothing
 * better, as with WooCommerce.
 *
 * Ringfold's total is what was received plus what is still owed, so the total less the refunds is what the shop keeps.
 * Shopify states its balance in two ways:
 * - In a table, balance = gross − received.
 * - In the APIs, balance = current + kept − (received − refunded).
 */

/** `unpaid` stands for every status with which a payment is still due, and `none` for a record without a status. */
export type PaymentStatus =
  | 'paid'
  | 'partly-refunded'
  | 'refunded'
  | 'partly-paid'
  | 'authorized'
  | 'unpaid'
  | 'voided'
  | 'unknown'
  | 'none';

/** What a record states. A figure that it lacks is undefined. */
export interface OrderFigures {
  readonly status: PaymentStatus;
  readonly isCancelled: boolean;
  readonly hasPaymentTime: boolean;
  /** The total, including all items that were removed or returned. */
  readonly gross: number;
  /** The total without those items. */
  readonly current: number | undefined;
  /** Positive if the buyer owes money, and negative if the shop does. */
  readonly balance: number | undefined;
  readonly received: number | undefined;
  /** The sum of the successful payments, and whether the record shows that their list is incomplete. */
  readonly payments: { readonly sum: number; readonly isTruncated: boolean } | undefined;
  readonly refunded: number | undefined;
  /** Whether the record has a total or a complete list of its refunds. A plain list of transactions may end before them. */
  readonly hasAllRefunds: boolean;
  /** Refunds that the provider has not confirmed yet. */
  readonly pending: number;
  /** Refunds that the provider has refused. */
  readonly failed: number;
  /** The price of the items that edits have removed, as far as the record lists them. */
  readonly removed: number;
  /** What the shop has kept of the price of returns, less what it has refunded as goodwill. */
  readonly kept: number;
  /** The refunds that count as goodwill. */
  readonly goodwill: number;
  /** Whether staff have discounted an item, which they can do after the payment. */
  readonly hasManualDiscount: boolean;
  /** Refunded money that belongs to no item and is no goodwill, so the buyer had paid it in excess. */
  readonly surplus: number;
  /** Whether the record says what each refund was for. */
  readonly explainsRefunds: boolean;
  /** How far sums may be apart because refunds were converted from the buyer's currency. */
  readonly rounding: number;
}

/** What a record leaves open, or where it contradicts itself. The codes are public. */
export type MoneyDoubt =
  | 'balance-removed'
  | 'balance-unpaid'
  | 'paid-with-balance'
  | 'cancelled-unpaid'
  | 'part-unknown'
  | 'payment-unknown'
  | 'refund-after-edit'
  | 'refund-after-discount'
  | 'surplus-kept'
  | 'surplus-refunded'
  | 'transactions-incomplete'
  | 'figures-disagree';

interface Reading {
  readonly total: number;
  /** Undefined if the order is not paid. */
  readonly paid: number | undefined;
  readonly doubts: readonly MoneyDoubt[];
}

export interface OrderMoney extends Reading {
  readonly refunded: number;
  /** Whether the payment comes from a received total or from transactions. */
  readonly isPaymentRead: boolean;
}

/**
 * What was received comes from the received total, else from complete payment transactions, else from the total less
 * the balance, else from the status.
 */
export function orderMoneyOf(figures: OrderFigures): OrderMoney {
  const { status, payments, current } = figures;
  const derived = hasTableBalance(figures) ? byGross(figures) : byCurrent(figures, current!);
  const received = figures.received ?? (arePaymentsComplete(figures, derived) ? payments?.sum : undefined);
  const isPaidElsewhere = !received && derived.doubts.includes('paid-with-balance');
  const reading =
    received === undefined || isPaidElsewhere ? derived : byReceived(figures, received, derived);
  const { paid } = reading;
  const refunded = figures.refunded ?? (status === 'refunded' && figures.pending === 0 ? (paid ?? 0) : 0);
  const doubts = [...reading.doubts];
  if (payments && received === undefined && !isPaidElsewhere) doubts.push('transactions-incomplete');
  const lacksRefund = status === 'partly-refunded' && refunded + figures.pending === 0;
  if (lacksRefund) doubts.push('part-unknown');
  const isPaymentRead = reading !== derived;
  if (isPaymentRead && !lacksRefund && hasUnprovenFee(figures, reading, refunded))
    doubts.push('surplus-kept');
  if (contradicts(figures, paid ?? 0, refunded)) doubts.push('figures-disagree');
  // The missing refund cannot lower the net sales, so the current total has to.
  const total =
    lacksRefund && !isEmptied(figures) ? Math.min(reading.total, current ?? Infinity) : reading.total;
  return { total, paid, refunded, isPaymentRead, doubts };
}

/** Money beyond the current total is a kept fee only if the record shows that it is neither owed nor refunded. */
function hasUnprovenFee(figures: OrderFigures, { paid = 0 }: Reading, refunded: number): boolean {
  const { gross, current = gross, balance, hasAllRefunds, isCancelled, pending, kept, rounding } = figures;
  if (paid === 0 || (hasAllRefunds && (balance !== undefined || isCancelled))) return false;
  return paid + openBalanceOf(figures) - refunded - pending > current + Math.max(0, kept) + rounding;
}

/** Whether a cancellation has removed all items, so that the current total says nothing about the order. */
export function isEmptied({ isCancelled, current }: Pick<OrderFigures, 'isCancelled' | 'current'>): boolean {
  return isCancelled && current === 0;
}

export function isSettled(status: PaymentStatus): boolean {
  return status === 'paid' || status === 'partly-refunded' || status === 'refunded';
}

/** Whether the balance ignores refunds, as a table's does. A surplus that is still owed after its refund shows that. */
function hasTableBalance({ gross, current, balance = 0, refunded, kept }: OrderFigures): boolean {
  return current === undefined || (current === gross && balance < 0 && refunded === -balance && kept === 0);
}

/** A list of transactions need not say that it is truncated, so it must also cover what the other figures prove. */
function arePaymentsComplete(figures: OrderFigures, { paid = 0, doubts }: Reading): boolean {
  const { payments, status, balance, refunded = 0, rounding } = figures;
  if (payments === undefined || payments.isTruncated || payments.sum < refunded - rounding) return false;
  const provesLittle = isEmptied(figures) || status === 'refunded';
  if (provesLittle) return payments.sum > 0 || !isSettled(status);
  // The balance counts an authorization as paid.
  if (!isSettled(status) && (status !== 'partly-paid' || !balance)) return true;
  const mayBeGoodwill = doubts.includes('refund-after-edit') || doubts.includes('surplus-refunded');
  return payments.sum >= paid - (mayBeGoodwill ? refunded : 0) - rounding;
}

function byReceived(figures: OrderFigures, received: number, derived: Reading): Reading {
  const { status, gross, current, refunded = 0, balance } = figures;
  const doubts: MoneyDoubt[] = derived.doubts.filter(
    (doubt) => doubt === 'cancelled-unpaid' && received === 0,
  );
  if (received === 0) return { total: derived.total, paid: derived.paid === 0 ? 0 : undefined, doubts };
  if (isEmptied(figures))
    return {
      total:
        isSettled(status) && figures.removed === 0
          ? received
          : Math.max(derived.total, Math.min(refunded, received)),
      paid: received,
      doubts,
    };
  const isEven = received - refunded === (current ?? gross) && (balance ?? 0) === -refunded;
  const isRemoval =
    isSettled(status) && balance! > 0 && (current === undefined || received - refunded >= current);
  const due = received + (isEven || isRemoval ? 0 : openBalanceOf(figures));
  if (isSettled(status)) {
    const total = Math.min(due, Math.max(gross, received));
    return { total: Math.max(0, total), paid: received, doubts: total > received ? ['balance-unpaid'] : [] };
  }
  // Without a balance, or while a part is only authorized, more may be due than the balance shows.
  const isOpen = balance === undefined || (balance === 0 && status !== 'none') || status === 'authorized';
  const lacksPayment =
    status === 'none' && figures.received === undefined && !isOpen && due + figures.rounding < (current ?? 0);
  if (lacksPayment) doubts.push('payment-unknown');
  const total = Math.max(due, isOpen || lacksPayment ? derived.total : 0);
  if (status === 'none' && (figures.received ?? balance) === undefined && received < total)
    doubts.push('payment-unknown');
  return { total, paid: received, doubts };
}

/** Reads a record without a current total. If no payment is due, a balance is the price of removed items. */
function byGross(figures: OrderFigures): Reading {
  const { gross, status, balance = 0, refunded = 0 } = figures;
  const isNothingDue = isSettled(status) || status === 'authorized' || status === 'unknown';
  if (isNothingDue && balance > 0 && balance < gross) {
    const total = Math.max(gross - balance, Math.min(refunded, gross));
    return { total, paid: total, doubts: ['balance-removed'] };
  }
  // A refund returns the surplus first.
  const refundedSurplus = Math.min(Math.max(0, -balance), refunded);
  const { paid, doubts } = lessBalance(figures, gross, balance);
  // A refund of another amount may be for a return, while the shop still owes the surplus.
  const isGuess = refundedSurplus > 0 && refunded !== -balance && status !== 'refunded';
  return { total: gross + refundedSurplus, paid, doubts: isGuess ? [...doubts, 'surplus-refunded'] : doubts };
}

function byCurrent(figures: OrderFigures, current: number): Reading {
  const { gross, status, refunded = 0, pending, failed, kept, goodwill, rounding } = figures;
  // An order that is refunded in full has received no more than its refunds.
  const surplus = Math.min(
    figures.surplus,
    status === 'refunded' ? Math.max(0, refunded + pending - gross) : Infinity,
  );
  const balance = openBalanceOf(figures);
  if (status === 'refunded' && refunded + pending === 0)
    return lessBalance(figures, gross, Math.max(0, balance));
  const settled = refunded + pending + kept;
  if (isEmptied(figures)) {
    const total = Math.max(
      gross - figures.removed,
      Math.min(Math.max(settled, refunded), gross + surplus),
      0,
    );
    const reading = lessBalance(figures, total, balance);
    if (balance < 0) return { ...reading, paid: reading.paid && Math.max(settled, refunded) - balance };
    // A cancellation clears the balance of an unpaid order too, so only what was returned or kept proves a payment.
    if (status === 'none' && figures.balance === 0 && !figures.hasPaymentTime)
      return { total, paid: Math.max(settled, refunded) || undefined, doubts: [] };
    return status === 'refunded'
      ? { total, paid: Math.min(total, Math.max(settled, refunded)), doubts: [] }
      : reading;
  }
  const exact = Math.max(0, Math.min(current + settled, gross + surplus));
  const total = Math.abs(exact - gross) <= rounding ? gross : exact;
  // The shop still has the money of a failed refund, even if the balance does not show it.
  const unreturned = settled === 0 && balance === 0 ? Math.min(failed, gross - total) : 0;
  const reading = lessBalance(figures, total, balance - unreturned);
  const doubts = [...reading.doubts];
  if (total > gross) doubts.push('surplus-refunded');
  if (goodwill > 0 && figures.hasManualDiscount && status !== 'refunded')
    doubts.push('refund-after-discount');
  // Without its entry in `refunds`, a swap looks like a return whose price the shop has kept.
  const mayHaveKept =
    status !== 'partly-refunded' &&
    reading.paid !== undefined &&
    reading.paid + Math.max(0, balance) < gross &&
    (total === 0 || figures.removed === 0);
  const isUnexplained = !figures.explainsRefunds && (refunded > 0 || mayHaveKept);
  if (
    (total < gross || (figures.removed > 0 && (total > gross || goodwill > 0))) &&
    isUnexplained &&
    status !== 'refunded'
  )
    doubts.push('refund-after-edit');
  return { ...reading, doubts };
}

/** Returns the balance without pending refunds, which stay in the total until they succeed. */
function openBalanceOf({ balance = 0, pending }: OrderFigures): number {
  return balance < 0 ? Math.min(0, balance + pending) : balance;
}

/** Takes the payment from the total less the balance. The status decides where the balance proves nothing. */
function lessBalance(figures: OrderFigures, total: number, balance: number): Reading {
  const { status, refunded = 0 } = figures;
  const paying = (paid: number | undefined, ...doubts: MoneyDoubt[]) => ({ total, paid, doubts });
  const rest = Math.max(total - balance, Math.min(refunded, total));
  const hasBalance = figures.balance !== undefined;
  if (status === 'partly-paid') return hasBalance ? paying(rest) : paying(undefined, 'part-unknown');
  if (status === 'voided' && refunded === 0) return paying(undefined);
  if (balance > 0 && balance < total) return paying(rest, 'balance-unpaid');
  if (isSettled(status) && balance > 0) {
    // Apps create paid orders without a transaction.
    if (!figures.isCancelled) return paying(total, 'paid-with-balance');
    return rest > 0 ? paying(rest) : paying(undefined, 'cancelled-unpaid');
  }
  if (isSettled(status)) return paying(rest);
  // An authorized or pending payment can settle the balance before any money has moved.
  if (status !== 'none' && status !== 'unknown') return paying(refunded > 0 ? rest : undefined);
  if (figures.hasPaymentTime || refunded > 0) return paying(Math.max(total, rest));
  return status === 'none' && hasBalance ? paying(rest || undefined) : paying(undefined, 'payment-unknown');
}

function contradicts(figures: OrderFigures, paid: number, refunded: number): boolean {
  const { status, gross, current, balance, received, payments, pending, rounding } = figures;
  if (refunded > paid + rounding || (current ?? 0) > gross) return true;
  if (status === 'refunded' && refunded + pending < paid - rounding) return true;
  if (received === undefined) return false;
  if (payments !== undefined && payments.sum > received + rounding) return true;
  if (!isSettled(status))
    return (status === 'unpaid' || status === 'voided') && received >= gross && gross > refunded;
  const covered = received + (balance ?? 0);
  return covered < (current ?? Math.min(gross, 1)) || (balance !== undefined && covered > gross + refunded);
}
