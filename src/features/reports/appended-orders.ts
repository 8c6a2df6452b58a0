/** Voids an appended order that a source has stored already, before the append is answered. */
import { CUSTOMER } from '../../core/access/caller.js';
import type { ProposedEvent } from '../../core/customer-store.js';
import type { Model } from '../../core/model/model.js';
import { writingModel } from '../../core/model/rollout.js';
import { stagesFor } from '../../core/model/stage.js';
import type { Index } from '../../core/model/view-types.js';
import { STATING_EVENTS } from '../../core/shop/sales/report.js';
import { orderKeysIn } from '../../core/shop/sales/source-order-keys.js';
import { REPORTED_FIELD } from '../../core/shop/sales/stored-report.js';
import { TRACKING_SOURCE } from '../../core/shop/write-keys.js';
import { asBuffer, parseJsonBytes } from '../../lib/binary/bytes.js';
import type { WriteCheck } from '../profiles/checked-writes.js';
import type { SaleSettler } from './sale-settler.js';
import { sourceOrdersIndex } from './source-orders-index.js';

/** The metadata of each order that the ledger appends has one of these. */
const LEDGER_SIGNS = [`"${REPORTED_FIELD}":{"id":`, `"source":"${TRACKING_SOURCE}"`].map((text) =>
  Buffer.from(text),
);

/** False only if the index lacks the key in the customer's partition, which this node leads. */
export type MayHaveKey = (customerId: string, index: Index, key: string) => boolean;

export function appendedOrderCheck(settler: SaleSettler, model: Model, mayHaveKey: MayHaveKey): WriteCheck {
  const customer = writingModel(model).aggregates.find(({ type }) => type === CUSTOMER);
  const canVoid = customer?.eventVersions.has('order-voided') === true;
  const concerns = (event: ProposedEvent) =>
    canVoid && event.type === STATING_EVENTS.order && !isOfLedger(event);
  const mayBeCopy = (customerId: string, data: unknown) =>
    orderKeysIn(data).some((key) => mayHaveKey(customerId, sourceOrdersIndex, key));
  // A stage may store another order id than the caller has sent.
  const hasStages = stagesFor(model.intake, CUSTOMER, STATING_EVENTS.order).length > 0;
  return {
    concerns,
    passesAtOnce: (customerId, events, { firstRevision }) =>
      firstRevision === 0 ||
      !events.some((one) => concerns(one) && (hasStages || mayBeCopy(customerId, parseJsonBytes(one.data)))),
    failure: `an order is appended to the stream ${CUSTOMER}, but it is unknown whether a source has stored it too`,
    async run(written, context) {
      const { customerId } = written;
      // An import has asked the ledger itself.
      if (written.isImported) return [];
      const staged = hasStages ? await settler.storedSales(customerId, written, context) : undefined;
      if (staged?.some(({ data }) => mayBeCopy(customerId, data)) !== false)
        await settler.voidAppendedCopies(customerId, written, context);
      return [];
    },
  };
}

/** The partition has not checked the event yet, so its metadata may be missing. */
function isOfLedger({ metadata }: ProposedEvent): boolean {
  return metadata?.length > 0 && LEDGER_SIGNS.some((sign) => asBuffer(metadata).includes(sign));
}
