/** Takes back an appended order, cancellation, payment or refund that a source has stored, before the append is answered. */
import { CUSTOMER } from '../../core/access/caller.js';
import type { ProposedEvent } from '../../core/customer-store.js';
import { isBuiltInViewVersion } from '../../core/model/built-in-versions.js';
import type { Model } from '../../core/model/model.js';
import { writingModel } from '../../core/model/rollout.js';
import { stagesFor } from '../../core/model/stage.js';
import type { Index } from '../../core/model/view-types.js';
import {
  mentionsIn,
  orderNumber,
  paymentKeys,
  referencesIn,
} from '../../core/shop/sales/payment-references.js';
import {
  CORRECTING_EVENTS,
  type Metadata,
  type NewSaleEvent,
  STATING_EVENTS,
} from '../../core/shop/sales/report.js';
import { NO_ORDER_KEY, orderKeysIn } from '../../core/shop/sales/source-order-keys.js';
import { REPORTED_FIELD } from '../../core/shop/sales/stored-report.js';
import { TRACKING_SOURCE } from '../../core/shop/write-keys.js';
import { asBuffer, parseJsonBytes } from '../../lib/binary/bytes.js';
import type { WriteCheck } from '../profiles/checked-writes.js';
import type { SaleSettler } from './sale-settler.js';
import { sourceOrdersIndex } from './source-orders-index.js';

/** The metadata of each event that the ledger appends has one of these. */
const LEDGER_SIGNS = [`"${REPORTED_FIELD}":{"id":`, `"source":"${TRACKING_SOURCE}"`].map((text) =>
  Buffer.from(text),
);

/** The event that takes back each kind of copy. A model that lacks it keeps the copy. */
const REVERSING_EVENTS: Readonly<Record<string, string>> = {
  [STATING_EVENTS.order]: 'order-voided',
  [STATING_EVENTS.cancellation]: CORRECTING_EVENTS.cancellation,
  [STATING_EVENTS.payment]: CORRECTING_EVENTS.payment,
  [STATING_EVENTS.refund]: CORRECTING_EVENTS.refund,
};

/** False only if the index lacks the key in the customer's partition, which this node leads. */
export type MayHaveKey = (customerId: string, index: Index, key: string) => boolean;

export function appendedOrderCheck(settler: SaleSettler, model: Model, mayHaveKey: MayHaveKey): WriteCheck {
  const customer = writingModel(model).aggregates.find(({ type }) => type === CUSTOMER);
  const checkedTypes = Object.keys(REVERSING_EVENTS).filter((type) =>
    customer?.eventVersions.has(REVERSING_EVENTS[type]!),
  );
  const concerns = (event: ProposedEvent) => checkedTypes.includes(event.type) && !isOfLedger(event);
  const paymentIndex = model.indexes.find(
    ({ name, version }) => name === 'payment' && isBuiltInViewVersion(version),
  );
  const mayBeCopy = (customerId: string, { type, data, metadata = {} }: NewSaleEvent) => {
    const keys = orderKeysIn(data);
    const isOrder = type === STATING_EVENTS.order;
    const mayHave = (index: Index) => (key: string) => mayHaveKey(customerId, index, key);
    if ((keys.length > 0 || isOrder ? keys : [NO_ORDER_KEY]).some(mayHave(sourceOrdersIndex))) return true;
    if (paymentIndex === undefined) return !isOrder;
    // No index can rule out a reference or a mention, because the event itself has just added it.
    if (!isOrder && referencesIn(metadata).length + mentionsIn(metadata).length > 0) return true;
    return paymentKeys([], keys.map(orderNumber), undefined).some(mayHave(paymentIndex));
  };
  // A stage may store another order id than the caller has sent.
  const stagedTypes = checkedTypes.filter((type) => stagesFor(model.intake, CUSTOMER, type).length > 0);
  const hasStages = ({ type }: ProposedEvent) => stagedTypes.includes(type);
  return {
    concerns,
    passesAtOnce: (customerId, events, { firstRevision }) =>
      firstRevision === 0 ||
      !events.some((one) => concerns(one) && (hasStages(one) || mayBeCopy(customerId, parsed(one)))),
    failure: `a sale is appended to the stream ${CUSTOMER}, but it is unknown whether a source has stored it too`,
    async run(written, context) {
      const { customerId } = written;
      // An import has asked the ledger itself.
      if (written.isImported) return [];
      const staged = written.events.some(hasStages)
        ? await settler.storedSales(customerId, written, context)
        : undefined;
      if (staged?.some((event) => mayBeCopy(customerId, event)) !== false)
        await settler.voidAppendedCopies(customerId, written, context);
      return [];
    },
  };
}

function parsed({ type, data, metadata }: ProposedEvent): NewSaleEvent {
  const fields = metadata?.length > 0 ? (parseJsonBytes(metadata) as Metadata) : undefined;
  return { type, data: parseJsonBytes(data), metadata: fields };
}

/** The partition has not checked the event yet, so its metadata may be missing. */
function isOfLedger({ metadata }: ProposedEvent): boolean {
  return metadata?.length > 0 && LEDGER_SIGNS.some((sign) => asBuffer(metadata).includes(sign));
}
