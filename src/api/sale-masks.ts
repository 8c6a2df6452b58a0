/** Applies a model's masks to the ledger's bookkeeping in the metadata of sale events. */
import { CUSTOMER } from '../core/access/caller.js';
import { type MaskPath, masked, pathsWithin } from '../core/model/mask.js';
import type { Model } from '../core/model/model.js';
import { BOOKKEEPING_FIELD, PARTIAL, visibleBookkeeping } from '../core/shop/sales/bookkeeping.js';
import { type Metadata, SALE_EVENTS } from '../core/shop/sales/report.js';

const SUMMED_FIELDS = ['orderId', 'itemCount', 'total', 'amount', 'reopened'];
const PRODUCT_FIELDS = ['sku', 'quantity', 'price'];

/** Whether the model hides order ids, counts or amounts. Only a user's own `customer` can. */
export function masksSales(model: Model): boolean {
  const paths = salePathsOf(model);
  return SUMMED_FIELDS.some((field) => pathsWithin(paths, field).length > 0);
}

/** @param maskedData undefined if all of the event's data is hidden */
export function maskedBookkeeping(metadata: Metadata, maskedData: unknown, model: Model): Metadata {
  // The bookkeeping repeats the ids and amounts of other events.
  if (maskedData === undefined || masksSales(model)) return { [BOOKKEEPING_FIELD]: PARTIAL };
  const inItems = pathsWithin(salePathsOf(model), 'items');
  return visibleBookkeeping({
    metadata,
    maskedData,
    hidesProducts: PRODUCT_FIELDS.some((field) => pathsWithin(inItems, field).length > 0),
    mask: (type, data) => masked(data, model.aggregate(CUSTOMER).masks?.events.get(type) ?? []),
  });
}

/** Returns the masked paths of all sale events. The empty path stands for an event whose data is hidden entirely. */
function salePathsOf(model: Model): MaskPath[] {
  const { masks, eventVersions } = model.aggregate(CUSTOMER);
  return SALE_EVENTS.flatMap((type) => (eventVersions.has(type) ? (masks?.events.get(type) ?? [[]]) : []));
}
