import { hash } from 'node:crypto';

/** What a record says about who its customer is. All appends of the record share one such object. */
export interface Person {
  /** In the normal forms of the built-in indexes; empty if the record has none. */
  readonly email: string;
  readonly phone: string;
  /** The phone number as the file spells it. */
  readonly writtenPhone: string;
  readonly name: string;
  /** The shop's own id of the customer; empty if the record has none. */
  readonly number: string;
  /** `shopify`, `stripe`, …; undefined for a user's own mapping. */
  readonly vendor: string | undefined;
  /** The value of `--source`. */
  readonly source: string;
  /** Whether the user chose the column of the customer id. */
  readonly isIdChosen: boolean;
}

/** Leaves room for the vendor's name in a kind of 32 characters. */
const PLAIN_SOURCE = /^[a-z0-9_-]{1,20}$/;

/**
 * The person's account as an identifier. Only Shopify's numbers qualify: those of WooCommerce and HubSpot recur in other
 * shops, and one person often has several at Stripe. Each `--source` is a shop, and so a kind, of its own.
 */
export function accountOf({ vendor, number, source }: Person): Record<string, string> | undefined {
  if (vendor !== 'shopify' || number === '') return undefined;
  const shop = PLAIN_SOURCE.test(source) ? source : hash('sha256', source, 'hex').slice(0, 12);
  return { [source === '' ? vendor : `${vendor}-${shop}`]: number };
}
