/** A vendor's other tables share the few columns that identify a ready mapping. Their records tell them apart. */
import { BadLine } from '../bad-line.js';
import type { MappedRecord } from '../mapped-record.js';
import type { NamedMapping } from './index.js';

/** By the prefix of their ids. Charges, payment intents and customers are not among them. */
const STRIPE_TABLES: ReadonlyMap<string, string> = new Map(
  Object.entries({
    subscriptions: ['sub', 'si'],
    invoices: ['in', 'ii', 'il'],
    'credit notes': ['cn'],
    quotes: ['qt'],
    'checkout sessions': ['cs'],
    refunds: ['re', 'pyr', 'fr', 'trr'],
    disputes: ['dp', 'du'],
    payouts: ['po'],
    transfers: ['tr'],
    'top-ups': ['tu'],
    fees: ['fee'],
    'balance transactions': ['txn', 'cbtxn'],
    'connected accounts': ['acct'],
  }).flatMap(([table, prefixes]) => prefixes.map((prefix) => [prefix, table] as const)),
);
/** Unlike another system's `txn_1042`, Stripe's id has letters after its prefix. */
const STRIPE_ID = /^([a-z]+)_(?!\d+$)/;

/** @throws BadLine if a ready mapping would read the record as something that it is not */
export function checkTableOf(record: MappedRecord, named: NamedMapping): void {
  const table = otherTableOf(record, named);
  if (table === undefined) return;
  const advice =
    table === 'refunds'
      ? 'Import the payments, which include their refunds'
      : 'Describe its columns in a file for --mapping. To keep some of them in the profiles, add --traits';
  throw new BadLine(`it belongs to a list of ${table}, which ${named.name} cannot read. ${advice}`);
}

function otherTableOf(record: MappedRecord, { name, vendor }: NamedMapping): string | undefined {
  // A record of Stripe's API names its kind as `object`, which the mapping checks.
  if (vendor === 'stripe' && !record.hasColumn('object'))
    return STRIPE_TABLES.get(STRIPE_ID.exec(record.text('id'))?.[1] ?? '');
  const isSubscription =
    name === 'woocommerce-orders' &&
    record.hasColumn(['next_payment_date', 'next_payment_date_gmt']) &&
    record.text('billing_period') !== '';
  return isSubscription ? 'subscriptions' : undefined;
}
