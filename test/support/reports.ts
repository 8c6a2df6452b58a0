import type { ReportedOrder, ReportedPayment, SaleReport } from '../../src/client/index.js';

type Origin = Partial<Pick<SaleReport, 'source' | 'shop' | 'customerId' | 'email' | 'asOf'>>;

/** Noon on that day of January 2020. */
export const day = (number: number) => new Date(Date.UTC(2020, 0, number, 12)).toISOString();

/** The shop's report of Ana's order #1002 for 34 euros. */
export function orderReport(order: Partial<ReportedOrder> = {}, origin: Origin = {}) {
  return {
    source: 'shop',
    customerId: 'ana',
    asOf: day(1),
    order: { id: '#1002', placedAt: day(1), currency: 'EUR', totalMinor: 3400, ...order },
    ...origin,
  };
}

/** A provider's report of the payment for that order. */
export function paymentReport(payment: Partial<ReportedPayment> = {}, origin: Origin = {}) {
  return {
    source: 'bank',
    customerId: 'ana',
    asOf: day(1),
    payment: { id: 'ch_1', paidAt: day(1), currency: 'EUR', amountMinor: 3400, orderId: '1002', ...payment },
    ...origin,
  };
}
