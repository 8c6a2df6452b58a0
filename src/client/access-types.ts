import type { Account, PeopleEntry, Rights } from '../core/access/account.js';
import type { CallOptions } from './types.js';

export type { Account, ListedPeople, PeopleEntry, Rights } from '../core/access/account.js';

export interface GrantOptions extends CallOptions {
  /** How long the token of a new account is valid. Default: for ever. */
  validMs?: number | undefined;
  /** Client certificates with this common name authenticate as the account. A new account then gets no token. */
  commonName?: string | undefined;
  /** These people may sign in to the console as the account. A new account then gets no token. */
  people?: readonly PeopleEntry[] | undefined;
}

export interface RevokeOptions extends CallOptions {
  /** Takes these entries off the account, and ends their sessions. The account stays, even if `rights` is omitted. */
  people?: readonly PeopleEntry[] | undefined;
}

export interface RotateOptions extends CallOptions {
  /** How long the new token is valid. Default: for ever. */
  validMs?: number | undefined;
  /** How long the account's other tokens stay valid. Default: an hour. */
  graceMs?: number | undefined;
}

/** The accounts of a cluster (docs/reference/access.md). Once there is one, every method needs `operate`. */
export interface AccessControl {
  /** Returns the accounts, sorted by name. An empty list means that access control is off. */
  list(options?: CallOptions): Promise<readonly Account[]>;
  /**
   * Creates an account, or adds rights to one. The first account turns access control on, and must have `operate`.
   * Returns a token only if it creates the account. The token cannot be shown again.
   */
  grant(
    name: string,
    rights: Partial<Rights>,
    options?: GrantOptions,
  ): Promise<{ account: Account; token: string | undefined }>;
  /** Gives an account a new token. */
  rotate(name: string, options?: RotateOptions): Promise<{ account: Account; token: string }>;
  /**
   * Revokes these rights, or deletes the account if `rights` is omitted. @throws INVALID_ARGUMENT for the last operator
   */
  revoke(name: string, rights?: Partial<Omit<Rights, 'masked'>>, options?: RevokeOptions): Promise<void>;
  /** Deletes all accounts, which turns access control off. */
  turnOff(options?: CallOptions): Promise<void>;
}
