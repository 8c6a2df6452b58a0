/** Tracking stores an order as an event of `customer`. A condition that looks for it in `activity` would miss every buyer. */
import type { Model } from '../../core/model/model.js';
import { orderNameOf } from '../tracking/order-message.js';

const STORED_TYPES = {
  completed: 'order-placed',
  updated: 'order-corrected',
  refunded: 'payment-refunded',
  cancelled: 'order-cancelled',
};

/** The event of `customer` that tracking stores instead of an activity of this name. Undefined if there is none. */
export function storedTypeOf(trackedName: string, model: Model): string | undefined {
  const name = orderNameOf(trackedName);
  if (name === undefined || name.isAlsoActivity) return undefined;
  const stored = STORED_TYPES[name.action];
  const customer = model.aggregates.find(({ type }) => type === 'customer');
  return customer?.eventVersions.has(stored) ? stored : undefined;
}

export function trackedOrderAdvice(trackedName: string, stored: string): string {
  return `tracking stores '${trackedName}' as the customer's event '${stored}': write { "did": "${stored}" }`;
}
