import type { CallContext, UndoneRemoval } from '../../core/customer-store.js';
import { RemovalUndo } from '../people/undo-removal.js';
import { forEach } from '../removal/remove-person.js';
import { deletableOrdersOf } from '../removal/vendor-deletions.js';
import { cancelDeletedOrder } from './deleted-order.js';
import type { DeliveryParts } from './delivery-writer.js';

/** Undoes a restored customer's removal, and then applies again what vendors have deleted since the backup. */
export async function undoRemoval(
  parts: DeliveryParts,
  customerId: string,
  sinceMs: number,
  context: CallContext,
): Promise<UndoneRemoval | undefined> {
  const { people, deletions } = parts;
  const undo = new RemovalUndo(people, customerId, sinceMs, context);
  const undone = await undo.run();
  if (undone === undefined) return undefined;
  const orders = await deletableOrdersOf(people.services, customerId, context);
  const areDeleted = await forEach(orders, ({ name }) => people.isRecordRemoved([name], context));
  for (const { origin, reference } of orders.filter((_, at) => areDeleted[at]))
    await cancelDeletedOrder(parts, { kind: 'deleted-order', origin, reference }, () => {}, context);
  for (const { keyName, kind, topic } of undo.keptRequests)
    await deletions.add(keyName, customerId, context, { kind, topic, id: '', name: '' });
  return undone;
}
