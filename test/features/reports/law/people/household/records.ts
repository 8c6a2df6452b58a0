/** What the sources state about the accounts of one household. Nothing here knows how Ringfold stores it. */

/** An account of the shop's own app, or a customer of Shopify. Two accounts of one system are two persons. */
export interface Account {
  /** Such as `eva12`. */
  readonly tag: string;
  readonly system: 'app' | 'shopify';
  /** The app's customer id, or Shopify's customer number. */
  readonly id: string;
}

interface Delivered {
  readonly address: string;
  /** The round in which it first arrives. */
  readonly round: number;
  /** For a file: its `--as-of`. */
  readonly fileAsOfMs: number | undefined;
}

/** An account's address at one time, and perhaps its consent. */
export interface Profile extends Delivered {
  readonly account: Account;
  /** The app reports, and Shopify sends webhooks. Both have lists. Only the app appends and tracks. */
  readonly entrance: 'live' | 'list' | 'append' | 'tracking';
  readonly registeredAtMs: number;
  readonly asOfMs: number;
  /** The consent's own date. */
  readonly yes: number | 'undated' | undefined;
}

export interface OptOut extends Delivered {
  readonly by: 'address' | 'id';
  /** The account that it names. By address, that is a customer of Shopify whose number comes with the address. */
  readonly account: Account | undefined;
  /** A plain no is the `no` of Shopify's CSV, which may also mean "never asked". */
  readonly entrance:
    | 'report'
    | 'append'
    | 'webhook'
    | 'own list'
    | 'shopify list'
    | 'plain no'
    | 'hubspot list';
  /** Its own time, or the `--as-of` of a vendor's list. Without one, it is as of its arrival. */
  readonly atMs: number | undefined;
}

/** What the operator does between the two halves of a trial. */
export type Act =
  { readonly kind: 'release' } | { readonly kind: 'remove' | 'remove person'; readonly account: Account };

export interface Records {
  /** The address that the accounts share. */
  readonly address: string;
  readonly accounts: readonly Account[];
  readonly profiles: readonly Profile[];
  readonly optOuts: readonly OptOut[];
  readonly act: Act | undefined;
}

/** Returns the address in the latest of the account's chosen records. */
export function addressOf(
  { profiles }: Records,
  account: Account,
  isChosen: (profile: Profile) => boolean = () => true,
): string | undefined {
  const chosen = profiles.filter((one) => one.account === account && isChosen(one));
  return chosen.sort((one, other) => one.asOfMs - other.asOfMs).at(-1)?.address;
}
