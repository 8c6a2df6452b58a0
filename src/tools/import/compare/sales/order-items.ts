import { customerEvents } from '../../../../core/shop/customer-events.js';
import { areTooMany } from '../../../../sources/item-limits.js';
import type { Remark } from '../../../../sources/remark.js';
import type { NumberedAppend } from '../../imported-append.js';
import { withoutItems } from '../event-difference.js';
import type { SupportedEvents } from '../supported-events.js';
import { ITEMS_LEFT_OUT, TOO_MANY_ITEMS } from './sales-remarks.js';

/** Undefined unless the append is one order with items. */
export function itemsOf({ events }: NumberedAppend): unknown {
  const [event] = events;
  return events.length === 1 && event!.type === 'order-placed' ? Object(event!.data).items : undefined;
}

export function itemsLeftOut(append: NumberedAppend): NumberedAppend {
  return itemsOf(append) === undefined ? append : { ...append, events: append.events.map(withoutItems) };
}

/** The orders whose items the cluster cannot store, each with the reason. */
export async function unstorableItems(
  appends: readonly NumberedAppend[],
  probe: SupportedEvents,
): Promise<Map<NumberedAppend, Remark>> {
  const unstorable = new Map<NumberedAppend, Remark>();
  const orders = appends.filter((append) => itemsOf(append) !== undefined);
  if (orders.length === 0) return unstorable;
  // Leave out the items of an order that has too many, because the user of a shop's export cannot split the order.
  for (const order of orders) if (areTooMany(itemsOf(order))) unstorable.set(order, TOO_MANY_ITEMS);
  await probe.learn(orders[0]!);
  if (probe.has('order-placed')) return unstorable;
  // Items that do not fit the built-in schema are sent as they are: they may suit a user's own model.
  const valid = orders.filter((order) => !unstorable.has(order) && areBuiltInItems(itemsOf(order)));
  // A model that refuses the sample may still accept these items.
  for (const [at, isAccepted] of (await probe.ask(valid)).entries())
    if (!isAccepted) unstorable.set(valid[at]!, ITEMS_LEFT_OUT);
  return unstorable;
}

function areBuiltInItems(items: unknown): boolean {
  return customerEvents.orderItemized.shape.items.safeParse(items).success;
}
