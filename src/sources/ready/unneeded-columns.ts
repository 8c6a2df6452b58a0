/**
 * The columns of each vendor that look like money, a status or a consent, but can change neither a sum nor a consent.
 * They are parts of a total, repeat a column that is read, or are the vendor's own figures about a customer.
 */

/** Each word of a name is in lower case, and a space stands for any punctuation. `\d` matches the number in `Tax 1 Value`. */
const UNNEEDED: Readonly<Record<string, readonly string[]>> = {
  'shopify-customers': [
    'total (?:spent|orders)|amount spent.*|tax exempt.*|tax settings.*',
    '.* opt in level|.* consent collected from|.* marketing collected from',
  ],
  'shopify-orders': [
    '(?:current )?(?:total )?(?:subtotal|tax|taxes|discounts?|shipping|duties|additional fees|line items price|tip received|weight)(?: price)?(?: set .*)?',
    'tax \\d+ (?:name|value)|tax exempt|(?:taxes|duties) included|estimated taxes|discount (?:code|amount)',
    '(?:tax lines|discount codes|discount applications|shipping lines|fulfillments|total price set) .*',
    '(?:display )?fulfillment status|order status url|cancel reason|total price usd',
    '(?:lineitem|line items) (?:.* )?(?:compare at price|discount|discounts|tax|fulfillment status|price set)(?: .*)?',
    'refunds (?:refund line items|duties|total duties set|note|restock).*|customer (?:total spent|tax exempt.*)',
  ],
  'stripe-customers': ['total spend|average order|refunded volume|dispute losses|tax exempt|tax location.*'],
  'stripe-payments': [
    'converted amount(?: refunded)?|fee|taxes on fee|paid|refunded|balance transaction|refunds url',
  ],
  'woocommerce-customers': ['total spen[dt]|aov'],
  'woocommerce-orders': [
    '(?:order |cart )?(?:subtotal|discount|shipping|tax|fee)(?: total| amount)?(?: tax)?|total tax|prices include tax',
    '(?:tax lines|shipping lines|fee lines|coupon lines) .*|line items (?:subtotal|taxes|total tax).*|refunds (?:id|reason|total tax)',
  ],
};

/** Returns a test for the names of a file's columns. It is false for all columns of a user's own mapping. */
export function unneededColumnsOf(mapping: string | undefined): (name: string) => boolean {
  if (mapping === undefined || !Object.hasOwn(UNNEEDED, mapping)) return () => false;
  const pattern = new RegExp(`^(?:${UNNEEDED[mapping]!.join('|')})$`);
  return (name) =>
    pattern.test(
      name
        .replace(/(?<=[a-z])(?=[A-Z])|[^\p{L}\d]+/gu, ' ')
        .trim()
        .toLowerCase(),
    );
}
