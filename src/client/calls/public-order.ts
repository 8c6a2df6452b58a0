import type { ListedOrder } from '../../core/shop/reports.js';
import type { Order } from '../order-types.js';

export function publicOrder({ placedAtMs, cancelledAtMs, ...order }: ListedOrder): Order {
  return {
    ...order,
    ...(placedAtMs !== undefined && { placedAt: new Date(placedAtMs) }),
    ...(cancelledAtMs !== undefined && { cancelledAt: new Date(cancelledAtMs) }),
  };
}
