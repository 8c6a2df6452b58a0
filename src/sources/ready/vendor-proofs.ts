/**
 * A ready mapping also reads files that only resemble its vendor's. Their ids are local numbers: another system may use
 * the same ones for other people.
 *
 * If they counted as the vendor's numbers, two lists that count from 1 would give strangers each other's profile and
 * consent. Refusing such files would break imports that work, and ignoring their ids would leave a consent at a
 * customer's former address.
 *
 * So such a file keeps its mapping, source, list name and append ids, but its id is stored as `localNumber`, which is
 * neither indexed nor claimed. A local number only finds candidates, and a full name, a phone number or an address must
 * confirm the match. This file lists the columns that only a vendor writes. A webhook's key proves its vendor.
 */
import { counted } from '../../lib/text/printable.js';
import type { MappedRecord } from '../mapped-record.js';
import type { Remark } from '../remark.js';
import type { NamedMapping } from './index.js';

interface VendorProof {
  /** Columns that only the vendor writes. The columns of an inner list prove it only together. */
  readonly columns: readonly (string | readonly string[])[];
  /** Matches customer numbers that name the vendor themselves. */
  readonly number?: RegExp;
}

const SHOPIFY: VendorProof = {
  number: /^gid:\/\/shopify\//,
  columns: [
    // Exports as CSV
    'Accepts Email Marketing',
    'Accepts SMS Marketing',
    'Default Address Address1',
    ['Accepts Marketing', 'Province Code', 'Tax Exempt'],
    'Financial Status',
    'Lineitem quantity',
    // REST
    'admin_graphql_api_id',
    'email_marketing_consent.state',
    'sms_marketing_consent.state',
    'accepts_marketing_updated_at',
    'marketing_opt_in_level',
    'multipass_identifier',
    ['last_order_name', 'orders_count'],
    ['verified_email', 'orders_count'],
    ['verified_email', 'tax_exempt'],
    ['verified_email', 'email_marketing_consent'],
    ['verified_email', 'accepts_marketing'],
    'total_line_items_price',
    // GraphQL
    'legacyResourceId',
    'customer.legacyResourceId',
    'defaultEmailAddress.emailAddress',
    'emailMarketingConsent.marketingState',
    'amountSpent.amount',
    'displayFinancialStatus',
    'totalPriceSet.shopMoney.amount',
  ],
};

/** Old accounts could choose their customers' ids, so not all have the prefix. */
const STRIPE: VendorProof = {
  number: /^g?cus_/,
  columns: [
    'livemode',
    'invoice_prefix',
    'Default Source',
    'Dispute Losses',
    ['Created (UTC)', 'Delinquent'],
    ['Created (UTC)', 'Card ID'],
    'Converted Amount Refunded',
    'Seller Message',
    'PaymentIntent ID',
  ],
};

/** By mapping. WooCommerce's orders and HubSpot's deals need no proof, because their numbers never name an account. */
const PROOFS: Readonly<Record<string, VendorProof>> = {
  'shopify-customers': SHOPIFY,
  'shopify-orders': SHOPIFY,
  'stripe-customers': STRIPE,
  'stripe-payments': STRIPE,
  'woocommerce-customers': {
    columns: [
      'date_created_gmt',
      'date_modified_gmt',
      'date_registered_gmt',
      'is_paying_customer',
      'user_registered',
      'user_nicename',
      ['billing_address_1', 'billing_postcode'],
    ],
  },
  'hubspot-contacts': {
    columns: [
      'properties.hs_object_id',
      'properties.createdate',
      'Record ID - Contact',
      ['Record ID', 'Create Date'],
      ['Datensatz-ID', 'Erstellungsdatum'],
      'Lifecycle Stage',
      'Lifecycle-Phase',
      'Marketing contact status',
      'Unsubscribed from all email',
      'Opted out of email: Marketing Information',
    ],
  },
};

/** Whether a file's record has a customer number, and nothing shows that it is the vendor's. */
export function hasLocalNumber(record: MappedRecord, { name, vendor }: NamedMapping): boolean {
  const proof = vendor === undefined ? undefined : PROOFS[name];
  if (proof === undefined) return false;
  const has = (column: string) => record.columns.placesOf(column).length > 0;
  if (proof.columns.some((names) => (typeof names === 'string' ? has(names) : names.every(has))))
    return false;
  const number = record.text('customerNumber');
  return number !== '' && !proof.number?.test(number);
}

/** Returns the mapping for records with local numbers. It keeps its name and keys, and so its append ids. */
export function withLocalNumbers(named: NamedMapping): NamedMapping {
  const { customerNumber: localNumber, ...others } = named.mapping.metadata ?? {};
  if (localNumber === undefined) return named;
  const mapping = { ...named.mapping, metadata: { ...others, localNumber } };
  return { ...named, mapping, hasLocalNumbers: true };
}

export const LOCAL_NUMBERS: Remark = {
  code: 'local-numbers',
  text: (count) =>
    `The file has no column that only the mapping's vendor writes, so the id in ${counted(count, 'record')} does not ` +
    "count as that vendor's customer number. If the file is the vendor's, export it with all columns.",
};
