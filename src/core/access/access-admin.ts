import type { CallContext } from '../customer-store.js';
import type { Account, PeopleEntry, Rights } from './account.js';

/**
 * A token to add to an account. The caller generates it and sends only its hash, so the change is safe to repeat, and
 * no node stores the token itself.
 */
export interface NewToken {
  readonly hash: string;
  /** How long the token is valid. 0 means for ever. */
  readonly validMs: number;
}

export type AccessChange =
  /** Adds rights, and creates the account if it is new. An existing account ignores `token`. */
  | {
      readonly kind: 'grant';
      readonly name: string;
      readonly rights: Rights;
      /** Lifts the mask of a masked account. */
      readonly unmasks: boolean;
      readonly token: NewToken | undefined;
      /** The common name of the account's client certificates. Empty keeps the current one. */
      readonly commonName: string;
      readonly people?: readonly PeopleEntry[];
    }
  /** Takes rights or people from the account. If it names neither, it deletes the account. */
  | {
      readonly kind: 'revoke';
      readonly name: string;
      readonly rights: Rights | undefined;
      readonly people?: readonly PeopleEntry[];
    }
  /** Adds a new token. The account's other tokens expire within `graceMs`. */
  | { readonly kind: 'rotate'; readonly name: string; readonly token: NewToken; readonly graceMs: number }
  /** Deletes all accounts. */
  | { readonly kind: 'turn_off' };

/** A change as the cluster's log holds it. */
export interface AccessCommand {
  readonly change: AccessChange;
  /** The principal that makes the change. Empty for a caller of a node started with `--unlock`. */
  readonly by: string;
  readonly atMs: number;
}

/** Both methods return all accounts, in order of their names, and fail with RingfoldError. */
export interface AccessAdmin {
  listAccounts(context: CallContext): Promise<readonly Account[]>;
  changeAccess(change: AccessChange, context: CallContext): Promise<readonly Account[]>;
}
