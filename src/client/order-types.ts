import type { ListedOrder } from '../core/shop/reports.js';

/** An order in one currency. */
export interface Order extends Omit<ListedOrder, 'placedAtMs' | 'cancelledAtMs'> {
  readonly placedAt?: Date;
  readonly cancelledAt?: Date;
}
