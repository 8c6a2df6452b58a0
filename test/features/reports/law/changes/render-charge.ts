/** Writes a charge, its refunds and its dispute as Stripe shows them. */
import { stripeEvent } from '../../../../support/vendor-deliveries.js';
import type { Transfer } from '../sales/history.js';
import { iso, major, stripeTransfer } from '../sales/render.js';
import type { Webhook } from '../trial.js';
import { type ChargeState, refundedOf, type Sale, shownRefundOf } from './history.js';

export function stripeWebhook({ charge }: Sale, topic: string, object: object, atMs: number): Webhook {
  const payload = {
    ...stripeEvent(topic, object, atMs),
    id: `evt_${charge!.id}_${topic}_${atMs}`,
    ...(charge!.hasOldApi && { api_version: '2024-11-20.acacia' }),
  };
  return { kind: 'webhook', vendor: 'stripe', topic, payload };
}

export function chargeObject(sale: Sale, state: ChargeState): object {
  const charge = sale.charge!;
  return {
    ...stripeTransfer(sale, charge),
    object: 'charge',
    status: 'succeeded',
    captured: true,
    amount: charge.authorizedMinor,
    amount_captured: charge.amountMinor,
    amount_refunded: shownRefundOf(charge, state),
    disputed: state.dispute !== undefined,
    customer: state.payer.account ?? null,
    receipt_email: state.payer.email ?? null,
    description: sale.order ? `Order #${sale.number}` : null,
  };
}

export function uncapturedCharge(sale: Sale, state: ChargeState): object {
  return { ...chargeObject(sale, state), captured: false, amount_captured: 0, amount_refunded: 0 };
}

export function partOfCharge(
  sale: Sale,
  object: 'refund' | 'dispute',
  part: Transfer & { status: string },
): object {
  return { ...stripeTransfer(sale, part), object, charge: sale.charge!.id, status: part.status };
}

export function chargeRow(sale: Sale, state: ChargeState): object {
  const charge = sale.charge!;
  const { dispute, payer } = state;
  const utc = (timeMs: number) => iso(timeMs).replace('T', ' ').slice(0, -1);
  return {
    id: charge.id,
    'Created date (UTC)': utc(charge.atMs),
    Amount: major(sale, charge.amountMinor),
    'Amount Refunded': major(sale, refundedOf(state)),
    Currency: sale.currency.toLowerCase(),
    Status: refundedOf(state) === charge.amountMinor ? 'Refunded' : 'Paid',
    'Customer ID': payer.account ?? '',
    'Customer Email': payer.email ?? '',
    Description: sale.order ? `Order #${sale.number}` : '',
    'Disputed Amount': dispute ? major(sale, dispute.amountMinor) : '',
    'Dispute Date (UTC)': dispute ? utc(dispute.atMs) : '',
    'Dispute Status': dispute?.status ?? '',
  };
}

export function reportedPayment(sale: Sale, state: ChargeState) {
  const { id, atMs, amountMinor } = sale.charge!;
  return {
    id,
    currency: sale.currency,
    amountMinor,
    paidAt: new Date(atMs),
    refundedMinor: refundedOf(state),
    ...(sale.order && { orderId: sale.number }),
  };
}
