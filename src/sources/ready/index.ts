/**
 * The ready mappings read the exports and API records of known vendors without a mapping file. Each is a mapping in the
 * language of `../mapping.ts`, plus the hooks of `VendorHooks`. A file gets the first mapping that recognises its
 * columns.
 *
 * A mapping is named `VENDOR-KIND`. Its name, its vendor and the keys of its events end up in stored events, so they
 * must not change after a release. The guide for contributors shows how to add one.
 */
import type { Columns, Names } from '../columns.js';
import { type Mapping, READY_MAPPING } from '../mapping.js';
import { HUBSPOT_CONTACTS } from './hubspot-contacts.js';
import { HUBSPOT_DEALS } from './hubspot-deals.js';
import type { ReadyMapping, VendorHooks } from './ready-mapping.js';
import { SHOPIFY_CUSTOMERS } from './shopify-customers.js';
import { SHOPIFY_ORDERS } from './shopify-orders.js';
import { STRIPE_CUSTOMERS } from './stripe-customers.js';
import { STRIPE_PAYMENTS } from './stripe-payments.js';
import { WOOCOMMERCE_CUSTOMERS } from './woocommerce-customers.js';
import { WOOCOMMERCE_ORDERS } from './woocommerce-orders.js';

export interface NamedMapping extends VendorHooks {
  readonly name: string;
  /** The vendor of a ready mapping, such as `shopify`. A user's own mapping has none. */
  readonly vendor?: string;
  readonly mapping: Mapping;
  /** The columns that identify its files, or that it cannot work without. */
  readonly needs: readonly Names[];
  /** Whether `--customer-id` has replaced the mapping's own columns. */
  readonly isIdChosen?: boolean;
  /** Set for records that only resemble the vendor's (`vendor-proofs.ts`). */
  readonly hasLocalNumbers?: boolean;
}

/** Order matters: each mapping comes before the more general ones that would also recognise its files. */
const READY: Readonly<Record<string, ReadyMapping>> = {
  'shopify-orders': SHOPIFY_ORDERS,
  'shopify-customers': SHOPIFY_CUSTOMERS,
  'stripe-payments': STRIPE_PAYMENTS,
  'stripe-customers': STRIPE_CUSTOMERS,
  'hubspot-deals': HUBSPOT_DEALS,
  'hubspot-contacts': HUBSPOT_CONTACTS,
  'woocommerce-orders': WOOCOMMERCE_ORDERS,
  'woocommerce-customers': WOOCOMMERCE_CUSTOMERS,
};

let parsed: readonly NamedMapping[] | undefined;

export const READY_MAPPING_NAMES: readonly string[] = Object.keys(READY);

/**
 * A table with one of these columns has a row for each sale or ticket, even if it has all columns of a customer list.
 */
const NOT_IN_CUSTOMER_LISTS = [
  'Order ID',
  'Order Number',
  'Order No',
  'Order Date',
  'Order Total',
  'Order Status',
  'Bestellnummer',
  'Invoice',
  'Invoice ID',
  'Invoice No',
  'Invoice Number',
  'Rechnungsnummer',
  'Transaction ID',
  'Payment ID',
  'SKU',
  'Product',
  'Product ID',
  'Product Name',
  'Quantity',
  'Qty',
  'line_items',
  'Lineitem quantity',
  'Amount',
  'Total Amount',
  'Grand Total',
  'total_price',
  'Ticket ID',
  'Ticket name',
  'Deal Name',
  'Subscription ID',
  'Booking ID',
];

export function readyMappings(): readonly NamedMapping[] {
  parsed ??= Object.entries(READY).map(([name, ready]) => namedMapping(name, ready));
  return parsed;
}

function namedMapping(name: string, ready: ReadyMapping): NamedMapping {
  const { recognisedBy, unwrap, reasonToLeaveOut, consentWords, unneededColumns, sales, ...described } =
    ready;
  const vendor = name.split('-')[0]!;
  // Later imports find the vendor's customers and sales by these two fields.
  const metadata = { source: { value: vendor }, customerNumber: { column: 'customerNumber', as: 'code' } };
  const mapping = READY_MAPPING.parse({ metadata, ...described });
  return {
    name,
    vendor,
    mapping,
    needs: recognisedBy,
    unwrap,
    reasonToLeaveOut,
    consentWords,
    unneededColumns,
    sales,
  };
}

export function hasNeededColumns({ needs }: NamedMapping, columns: Columns): boolean {
  return needs.every((names) => columns.has(names));
}

/** Whether a file with these columns is of the mapping's kind. */
export function isRecognised(named: NamedMapping, columns: Columns): boolean {
  const isCustomerList = /-(?:customers|contacts)$/.test(named.name);
  return hasNeededColumns(named, columns) && !(isCustomerList && columns.has(NOT_IN_CUSTOMER_LISTS));
}
