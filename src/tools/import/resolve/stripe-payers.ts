import { referencesIn, STRIPE_ID } from '../../../core/shop/sales/payment-references.js';
import { isProvider } from '../../../core/shop/vendors.js';
import { counted } from '../../../lib/text/printable.js';
import type { Remark } from '../../../sources/remark.js';
import type { NumberedAppend } from '../imported-append.js';
import { lruCache } from '../lru-cache.js';
import type { Remarks } from '../report/remarks.js';

/**
 * Ids of Stripe's charges and payment intents that an import remembers. Past this limit, a payment can count twice if
 * it recurs after that many, under another customer. The import warns with `too-many-charges`.
 */
const CHARGE_IDS_MAX = 200_000;

const TWO_PAYERS: Remark = {
  code: 'charge-of-two-payers',
  text: (count) =>
    `The file names a second customer for ${counted(count, 'payment')}. The money counts once: for the customer ` +
    'who has the order, or else for the one who had it first.',
};

const TOO_MANY_CHARGES: Remark = {
  code: 'too-many-charges',
  text: () =>
    `The file has more than ${counted(CHARGE_IDS_MAX, 'id')} of charges and payment intents. A payment counts twice if ` +
    'its records are further apart than that, and name different customers. Sort such a file by date.',
};

/**
 * Gives all records of one Stripe payment the same customer. An intent and its charge can have different email addresses,
 * and the index of payments lacks those of the running import.
 */
export class StripePayers {
  readonly #remarks: Remarks;
  readonly #payers = lruCache<string>(CHARGE_IDS_MAX);

  constructor(remarks: Remarks) {
    this.#remarks = remarks;
  }

  /** Returns the append under the first customer that this import has seen for its payment. */
  withFirstPayer(append: NumberedAppend): NumberedAppend {
    const [event] = append.events;
    if (!isProvider(append.person?.vendor) || !event?.type.startsWith('payment-')) return append;
    const ids = referencesIn(event.metadata ?? {}).filter((id) => STRIPE_ID.test(id));
    const customerId = ids.map((id) => this.#payers.get(id)).find(Boolean) ?? append.customerId;
    if (this.#payers.size === CHARGE_IDS_MAX && ids.some((id) => !this.#payers.has(id)))
      this.#remarks.add(TOO_MANY_CHARGES, append);
    // Copy the ids, because a slice would keep the whole chunk of the file in memory.
    for (const id of ids) this.#payers.set(Buffer.from(id).toString(), Buffer.from(customerId).toString());
    if (customerId === append.customerId) return append;
    if (event.type === 'payment-received') this.#remarks.add(TWO_PAYERS, append);
    return { ...append, customerId };
  }
}
