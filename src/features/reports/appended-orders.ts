/** Voids an appended order that a source has stored already, before the append is answered. */
import { CUSTOMER } from '../../core/access/caller.js';
import type { ProposedEvent } from '../../core/customer-store.js';
import { STATING_EVENTS } from '../../core/shop/sales/report.js';
import { REPORTED_FIELD } from '../../core/shop/sales/stored-report.js';
import { TRACKING_SOURCE } from '../../core/shop/write-keys.js';
import { asBuffer } from '../../lib/binary/bytes.js';
import { identity } from '../identity/aggregates.js';
import type { WriteCheck } from '../profiles/checked-writes.js';
import type { PeekState } from '../profiles/room-check.js';
import type { SaleSettler } from './sale-settler.js';

/** The metadata of each order that the ledger appends has one of these. */
const LEDGER_SIGNS = [`"${REPORTED_FIELD}":{"id":`, `"source":"${TRACKING_SOURCE}"`].map((text) =>
  Buffer.from(text),
);

export function appendedOrderCheck(settler: SaleSettler, peek: PeekState): WriteCheck {
  return {
    concerns: (event) => event.type === STATING_EVENTS.order && !isOfLedger(event),
    passesAtOnce(customerId, _, { firstRevision }) {
      if (firstRevision === 0) return true;
      // Every report, webhook and tracked message identifies its customer, and the customer's row shows that at once.
      const cached = peek(customerId, identity.type);
      return cached?.laterEventCount === 0 && cached.state === undefined;
    },
    failure: `an order is appended to the stream ${CUSTOMER}, but it is unknown whether a source has stored it too`,
    async run(written, context) {
      // An import has asked the ledger itself.
      if (!written.isImported) await settler.voidAppendedCopies(written.customerId, written, context);
      return [];
    },
  };
}

/** The partition has not checked the event yet, so its metadata may be missing. */
function isOfLedger({ metadata }: ProposedEvent): boolean {
  return metadata?.length > 0 && LEDGER_SIGNS.some((sign) => asBuffer(metadata).includes(sign));
}
