/** What a deletion request says about its cause, so that its reader can tell an erasure from a vendor's housekeeping. */
import { counted } from '../../lib/text/printable.js';
import { momentText } from '../../lib/time/moment.js';

/** A record that a vendor has deleted or anonymised. */
export interface DeletedRecord {
  /** `customer` or `order`. */
  readonly kind: string;
  /** The vendor's number for it. Empty if unknown. */
  readonly id: string;
  /** The webhook's topic, such as `customers/redact`. */
  readonly topic: string;
}

/** What a person has from all sources, apart from the deleted records. */
export interface RemainingRecords {
  readonly orders: number;
  /** The charges of payment providers. */
  readonly payments: number;
  /** The time of the latest of these orders and payments. */
  readonly lastSaleAtMs?: number | undefined;
  /** The vendors' customer numbers, such as `stripe cus_42`. */
  readonly accounts: readonly string[];
}

export function deletedText(deleted: readonly DeletedRecord[] = []): string {
  const texts = deleted.map(({ kind, id, topic }) => {
    const what = kind === 'order' ? 'the buyer of order' : kind;
    return `${what} ${id || 'with unknown number'} (${topic})`;
  });
  return texts.join(', ') || 'unknown; look the person up at the vendor';
}

/** @param lastSaleAt in ISO 8601 */
export function remainingText(
  { orders, payments, accounts }: RemainingRecords,
  lastSaleAt: string | undefined,
): string {
  const sales = [
    ...(orders > 0 ? [counted(orders, 'order')] : []),
    ...(payments > 0 ? [counted(payments, 'payment')] : []),
  ];
  const latest = lastSaleAt === undefined ? '' : `, last on ${lastSaleAt.split('T')[0]}`;
  return [
    (sales.join(' and ') || 'no order or payment') + latest,
    ...accounts.map((account) => `account ${account}`),
  ].join('; ');
}

export function remainingJson({ lastSaleAtMs, accounts, ...counts }: RemainingRecords) {
  return {
    ...counts,
    accounts: [...accounts],
    ...(lastSaleAtMs !== undefined && { lastSaleAt: momentText(lastSaleAtMs) }),
  };
}
