import type { ListedOrder } from '../core/reports.js';

/** An order in one currency. */
export interface Order extends Omit<ListedOrder, 'placedAtMs' | 'cancelledAtMs'> {
  readonly placedAt?: Date;
  readonly cancelledAt?: Date;
}
