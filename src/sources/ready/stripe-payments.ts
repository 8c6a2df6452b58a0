import Big from 'big.js';
import type { Money } from '../../core/shop/customer-events.js';
import { counted } from '../../lib/text/printable.js';
import { shorten } from '../../lib/text/shorten.js';
import { BadLine } from '../bad-line.js';
import { type KeyedEvent, keyPart } from '../keyed-event.js';
import { labelOf, plainWord, yesOrNo } from '../labels-and-booleans.js';
import type { MappedRecord } from '../mapped-record.js';
import { moneyOf } from '../minor-units.js';
import type { Remark } from '../remark.js';
import type { ReadyMapping } from './ready-mapping.js';
import { moneyIn, withFormerAmount } from './shop-order.js';
import { PREVENTION_UNCLEAR, withPreventionOutcome } from './stripe-disputes.js';
import { isFromTestMode, objectInEvent, otherEvent, withEventContext } from './stripe-events.js';

const RECEIVED = ['paid', 'succeeded', 'refunded', 'partiallyrefunded', 'partialrefund', 'disputed'];
/** The outcomes of a dispute that cost the shop no further money: https://docs.stripe.com/api/disputes/object. */
const DISPUTE_CLOSED = ['won', 'warningclosed', 'chargerefunded'];

/**
 * The API's amounts have two decimals except in these currencies: https://docs.stripe.com/currencies. That differs
 * from ISO 4217 for MGA, which has none here, and for ISK and UGX, which have two.
 */
const NO_DECIMALS = 'BIF CLP DJF GNF JPY KMF KRW MGA PYG RWF VND VUV XAF XOF XPF'.split(' ');
const THREE_DECIMALS = 'BHD JOD KWD OMR TND'.split(' ');

/** From this version on, the part of a charge that was not captured does not count as refunded. */
const RELEASE_IS_NO_REFUND_FROM = '2025-03-31';

const ofMetadata = (...keys: string[]) => keys.flatMap((key) => [`${key} (metadata)`, `metadata.${key}`]);

/** Payments as Stripe's dashboard exports them, and the charges, payment intents and refunds of its API. */
export const STRIPE_PAYMENTS: ReadyMapping = {
  recognisedBy: ['id', ['createdAt', 'object'], 'amount', 'currency', 'status'],
  columns: {
    id: 'id',
    object: 'object',
    createdAt: ['Created date (UTC)', 'Created (UTC)'],
    createdSeconds: 'created',
    refundedAt: ['Refunded date (UTC)', 'Refunded at (UTC)', 'refunds.data.created'],
    statedAt: 'event.created',
    apiVersion: 'event.api_version',
    amount: 'Amount',
    received: ['amount_captured', 'amount_received'],
    refunded: 'Amount Refunded',
    currency: 'Currency',
    status: 'Status',
    mode: ['Mode', 'livemode'],
    isDisputed: 'disputed',
    disputeStatus: 'Dispute Status',
    disputedAmount: ['Disputed Amount', 'dispute.amount'],
    disputedAt: ['Dispute Date (UTC)', 'dispute.created'],
    captured: 'Captured',
    method: ['Payment Method Type', 'Card Brand', 'Payment Source Type', 'payment_method_details.type'],
    customerNumber: ['Customer ID', 'customer'],
    email: ['Customer Email', 'Email', 'receipt_email', 'billing_details.email'],
    ownEmail: ['Customer Email', 'Email'],
    charge: 'latest_charge',
    intent: ['PaymentIntent ID', 'payment_intent', 'payment_intent.id'],
    shopPayment: ofMetadata('payment_id'),
    order: ofMetadata('order_id', 'order_number', 'order_name'),
    description: 'Description',
  },
  customerId: ['email', 'customerNumber'],
  timeZone: 'UTC',
  metadata: { source: { value: 'stripe' }, customerNumber: 'customerNumber' },
  events: [],
  unwrap(outer) {
    const object = objectInEvent(outer, /^(?:charge|payment_intent)\.\w+$/);
    const charge = withPreventionOutcome(chargeOf(object) ?? object);
    return object === outer ? charge : withEventContext(charge, outer);
  },
  reasonToLeaveOut: (record) => otherEvent(record) ?? reasonToLeaveOut(record),
  sales: {
    eventsOf,
    amounts: ['amount', 'refunded', 'disputedAmount'],
    dates: ['createdAt', 'refundedAt', 'disputedAt'],
  },
  unneededColumns: [
    'converted amount(?: refunded)?|fee|taxes on fee|paid|refunded|balance transaction|refunds url',
  ],
};

const INTENT_WITHOUT_REFUNDS: Remark = {
  code: 'intent-without-refunds',
  text: (intents) =>
    `${counted(intents, 'payment intent')} came without the charge, which is where refunds show. Fetch them with expand[]=data.latest_charge, or import the charges.`,
};

const CAPTURE_UNCLEAR: Remark = {
  code: 'capture-unclear',
  text: (charges) =>
    `${counted(charges, 'charge')} had a partial capture and a refund, but no API version. Before ${RELEASE_IS_NO_REFUND_FROM}, Stripe counted the uncaptured part as refunded, so the refund may be off by that part. Check it at Stripe, or import the charge's events.`,
};
const DISPUTE_LOST: Remark = {
  code: 'dispute-lost',
  text: (charges) =>
    `${counted(charges, 'charge')} had a lost dispute. The disputed amount counts as refunded.`,
};
export const DISPUTE_UNDECIDED: Remark = {
  code: 'dispute-undecided',
  text: (charges) =>
    `${counted(charges, 'charge')} had a dispute whose outcome is not in the file, and counted as paid. Once it is decided, import an export with the column "Dispute Status".`,
};

interface StripeObject {
  readonly object?: unknown;
  readonly charge?: unknown;
  readonly latest_charge?: unknown;
  readonly charges?: { readonly data?: readonly unknown[] } | null;
  readonly customer?: unknown;
  readonly receipt_email?: unknown;
}

/**
 * Returns the charge inside a payment intent or a refund. A charge lists all its refunds, so reading only charges
 * counts each payment once.
 */
function chargeOf(outer: StripeObject): object | undefined {
  if (outer.object !== 'payment_intent' && outer.object !== 'refund') return undefined;
  const charge: StripeObject | undefined = [outer.latest_charge, outer.charge, outer.charges?.data?.[0]].find(
    (inner) => inner instanceof Object,
  );
  if (charge === undefined) return undefined;
  const customer = outer.customer instanceof Object ? outer.customer : (charge.customer ?? outer.customer);
  return { ...charge, customer, receipt_email: charge.receipt_email ?? outer.receipt_email };
}

function reasonToLeaveOut(record: MappedRecord): string | undefined {
  const kind = record.text('object');
  if (kind === 'refund') {
    throw new BadLine(
      'it is a refund of Stripe, which names no customer. Import the charges, which include their refunds, or fetch the refunds with expand[]=data.charge',
    );
  }
  if (!['', 'charge', 'payment_intent'].includes(kind))
    throw new BadLine(
      `it is Stripe's object "${shorten(kind, 40)}" and no payment. Import the charges instead`,
    );
  if (isFromTestMode(record)) return 'with a test charge';
  const status = record.text('status');
  if (!RECEIVED.includes(plainWord(status))) return `with status "${shorten(status, 30)}"`;
  // The dashboard lists some payments a second time, as the intent without its charge.
  if (record.text('id') === '') return 'without the id of a charge';
  return yesOrNo(record.text('captured')) === false ? 'with a payment that was not captured' : undefined;
}

function eventsOf(record: MappedRecord): KeyedEvent[] {
  const isIntent = record.text('object') === 'payment_intent';
  if (isIntent) record.remark(INTENT_WITHOUT_REFUNDS);
  const id = (isIntent && record.text('charge')) || keyPart(record, 'id');
  const { paid, refundedMinor, formerMinor } = amountsOf(record);
  const paidAt = record.date(['createdAt', 'createdSeconds']);
  const method = labelOf(record.text('method'));
  const references = [id, record.text(isIntent ? 'id' : 'intent'), record.text('shopPayment')];
  const details = {
    paymentReference: [...new Set(references.filter(Boolean))].join(' '),
    orderReference: record.text('order'),
    description: shorten(record.text('description'), 200),
  };
  const metadata = Object.fromEntries(Object.entries(details).filter(([, text]) => text !== ''));
  const event = (type: string, key: string, at: Date | undefined, data: object): KeyedEvent => ({
    type,
    key: `${key}-${id}`,
    data,
    metadata,
    ...(at && { occurredAt: at }),
    statedAtMs: record.date('statedAt')?.getTime(),
  });
  const payment = event('payment-received', 'payment', paidAt, {
    amount: paid,
    ...(method !== '' && { method }),
  });
  const lostMinor = lostMinorOf(record, { ...paid, amountMinor: paid.amountMinor - refundedMinor });
  const amount = { ...paid, amountMinor: refundedMinor + lostMinor };
  if (amount.amountMinor <= 0) {
    const isSilent =
      !record.hasColumn('refunded') ||
      record.remarks.includes(DISPUTE_UNDECIDED) ||
      record.remarks.includes(PREVENTION_UNCLEAR);
    return [isSilent ? { ...payment, silentOn: ['payment-refunded'] } : payment];
  }
  const returnedAt = record.date(refundedMinor > 0 ? ['refundedAt', 'statedAt'] : 'disputedAt') ?? paidAt;
  const former = formerMinor > 0 ? { ...paid, amountMinor: formerMinor } : undefined;
  const refund = withFormerAmount(event('payment-refunded', 'refund', returnedAt, { amount }), former);
  if (lostMinor === 0) return [payment, refund];
  // Store the sum with and without the dispute, because a webhook may report the dispute again, or that it was won.
  const sums = {
    sumWithDispute: amount.amountMinor,
    ...(refundedMinor > 0 && { sumWithoutDispute: refundedMinor }),
  };
  return [payment, { ...refund, metadata: { ...metadata, ...sums } }];
}

/** What a lost dispute has returned to the buyer. @param kept the part of the charge that was not refunded */
function lostMinorOf(record: MappedRecord, kept: Money): number {
  const outcome = plainWord(record.text('disputeStatus'));
  if (outcome === 'prevented') {
    if (kept.amountMinor > 0) record.remark(PREVENTION_UNCLEAR);
    return 0;
  }
  if (outcome !== 'lost') {
    const isDisputed =
      outcome !== '' ||
      record.text('isDisputed') === 'true' ||
      plainWord(record.text('status')) === 'disputed';
    if (isDisputed && !DISPUTE_CLOSED.includes(outcome)) record.remark(DISPUTE_UNDECIDED);
    return 0;
  }
  record.remark(DISPUTE_LOST);
  const disputed = stripeMoneyIn(record, 'disputedAmount', kept.currency) ?? kept;
  return Math.max(0, Math.min(Math.abs(disputed.amountMinor), kept.amountMinor));
}

/**
 * Reads a charge's paid and refunded amounts. `formerMinor` is the refund as earlier releases read it, without the API
 * version.
 */
function amountsOf(record: MappedRecord): { paid: Money; refundedMinor: number; formerMinor: number } {
  const currency = record.currency('amount', 'currency');
  if (currency === undefined) throw new BadLine('it has no amount');
  const amount = stripeMoneyIn(record, 'amount', currency)!;
  const received = stripeMoneyIn(record, 'received', currency);
  const paid = received?.amountMinor ? received : amount;
  const isRefunded = plainWord(record.text('status')) === 'refunded';
  const refundedMinor =
    stripeMoneyIn(record, 'refunded', currency)?.amountMinor ?? (isRefunded ? amount.amountMinor : 0);
  const releasedMinor = amount.amountMinor - paid.amountMinor;
  const guess = refundedMinor === releasedMinor || refundedMinor > paid.amountMinor;
  const mayBeEither =
    releasedMinor > 0 && refundedMinor >= releasedMinor && refundedMinor <= paid.amountMinor;
  const version = record.text('apiVersion');
  if (mayBeEither && version === '') record.remark(CAPTURE_UNCLEAR);
  const includesReleased = mayBeEither && version !== '' ? version < RELEASE_IS_NO_REFUND_FROM : guess;
  const without = (isIncluded: boolean) => refundedMinor - (isIncluded ? releasedMinor : 0);
  return { paid, refundedMinor: without(includesReleased), formerMinor: without(guess) };
}

/** Reads an amount. The dashboard's export has major units, and the API has Stripe's own minor units. */
export function stripeMoneyIn(record: MappedRecord, name: string, currency: string): Money | undefined {
  if (record.hasColumn('createdAt')) return moneyIn(record, name, currency);
  const decimals = NO_DECIMALS.includes(currency) ? 0 : THREE_DECIMALS.includes(currency) ? 3 : 2;
  return record.first(name, (text) =>
    moneyOf(record.parseNumber(text, 0).div(new Big(10).pow(decimals)), currency),
  );
}
