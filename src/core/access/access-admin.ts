import type { CallContext } from '../customer-store.js';
import type { Account, PeopleEntry, Rights } from './account.js';

/** The caller makes the token and sends only its hash. So a change can be repeated, and no node has a token to lose. */
export interface NewToken {
  readonly hash: string;
  /** 0: for ever. */
  readonly validMs: number;
}

export type AccessChange =
  /** Adds rights. Only an account that this creates gets the token. */
  | {
      readonly kind: 'grant';
      readonly name: string;
      readonly rights: Rights;
      /** Lifts the mask of a masked account. */
      readonly unmasks: boolean;
      readonly token: NewToken | undefined;
      /** Empty: as before. */
      readonly commonName: string;
      readonly people?: readonly PeopleEntry[];
    }
  /** Without rights and people: deletes the account. */
  | {
      readonly kind: 'revoke';
      readonly name: string;
      readonly rights: Rights | undefined;
      readonly people?: readonly PeopleEntry[];
    }
  /** The account's other tokens expire within `graceMs`. */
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
