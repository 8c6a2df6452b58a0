export const VENDOR_NAMES = ['shopify', 'stripe', 'woocommerce'] as const;
export type VendorName = (typeof VENDOR_NAMES)[number];

/** The topics to subscribe to. A refund arrives as an update of its order or charge. */
export const WEBHOOK_TOPICS: Readonly<Record<VendorName, readonly string[]>> = {
  shopify: [
    'orders/create',
    'orders/updated',
    'orders/cancelled',
    'customers/create',
    'customers/update',
    'customers/delete',
    'customer.tags_added',
    'customer.tags_removed',
    'customers_email_marketing_consent/update',
    'customers_marketing_consent/update',
  ],
  stripe: [
    'charge.succeeded',
    'charge.captured',
    'charge.updated',
    'charge.refunded',
    'charge.dispute.closed',
    'customer.created',
    'customer.updated',
    'customer.deleted',
  ],
  woocommerce: ['order.created', 'order.updated', 'customer.created', 'customer.updated', 'customer.deleted'],
};
