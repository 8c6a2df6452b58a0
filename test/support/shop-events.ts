/** Events of the built-in customer, for tests that care only about names, amounts and days. */
export const registered = (name: string) => ({ type: 'registered', data: { name } });

export const ordered = (orderId: string, amountMinor = 100, currency = 'EUR', day = '2026-01-01') => ({
  type: 'order-placed',
  data: { orderId, itemCount: 1, total: { amountMinor, currency } },
  occurredAt: new Date(`${day}T12:00Z`),
});

export const paid = (orderId: string, amountMinor: number, currency = 'EUR', day = '2026-01-01') => ({
  type: 'payment-received',
  data: { orderId, amount: { amountMinor, currency } },
  occurredAt: new Date(`${day}T12:00Z`),
});

export const refunded = (orderId: string, amountMinor: number, currency = 'EUR') => ({
  ...paid(orderId, amountMinor, currency),
  type: 'payment-refunded',
});
