/**
 * Access control has two steps. The gate turns a call's credentials into a principal, and a `Caller` (`caller.ts`) then
 * checks that principal's rights. While a cluster has no accounts, callers on the node's own machine have every right,
 * and others are refused.
 *
 * Accounts are part of the cluster record, and `change-accounts.ts` changes them in the same way on every node. The
 * record holds only the hashes of tokens.
 */

import type { FinishedRestore } from '../cluster/cluster-record.js';
import type { CallContext } from '../customer-store.js';
import type { RingfoldError } from '../errors.js';
import type { Caller } from './caller.js';

/** The principal of every caller while there are no accounts. */
export const ANONYMOUS = 'anonymous';

/**
 * What a caller presents to identify itself. A token takes precedence over a session, and a valid session over a
 * certificate.
 */
export interface Credentials {
  /** The `authorization` header as it came: `Bearer TOKEN`. */
  readonly authorization?: string;
  /** The value of the console's cookie. */
  readonly session?: string;
  /** The common name in the subject of a client certificate that TLS has verified. */
  readonly commonName?: string;
  /** The connection comes from the node's own machine. Only the socket can tell that, never a header. */
  readonly isLocal?: boolean;
}

/** Marks a lookup that tries the text of a search as an id. The text may be personal data, so no log may hold it. */
export interface SearchContext extends CallContext {
  readonly isSearch: true;
}

/** The circumstances that can exempt a request from access control. */
export interface GateState {
  /** The node belongs to no cluster yet, so it knows no accounts. */
  readonly isJoining: boolean;
  /** The restore that has filled the cluster. Its accounts are in force on this node. */
  readonly restore: FinishedRestore | undefined;
}

/** Identifies the callers of every port. The dispatcher checks what they may do. */
export interface Gate extends GateState {
  /**
   * Checks the credentials, and returns the principal to put into the `CallContext` of each call.
   * @throws UNAUTHENTICATED; UNAVAILABLE for another machine while the node is joining
   */
  admit(credentials: Credentials): string;
  /**
   * Watches the credentials of an admitted caller during a streaming call. Calls `end` once: with UNAUTHENTICATED when
   * the credentials stop being valid, with UNAVAILABLE when the caller's rights change. Returns a function that ends
   * the watch.
   */
  watch(credentials: Credentials, end: (reason: RingfoldError) => void): () => void;
  /**
   * Returns the principal's account with its rights, or undefined if the call was admitted without accounts.
   * @throws UNAUTHENTICATED when there is no such account any more; UNAVAILABLE while the node is joining, and for a
   * call that was admitted before access control was turned on
   */
  callerOf(principal: string): Caller | undefined;
  /** @throws UNAVAILABLE if this node may still admit callers whose access has ended */
  checkCurrent?(): void;
}

/** The gate of a server without accounts. It admits every caller as `anonymous`. */
export const OPEN_GATE: Gate = {
  isJoining: false,
  restore: undefined,
  admit: () => ANONYMOUS,
  watch: () => () => undefined,
  callerOf: () => undefined,
};

/** For the control port of a node started with `--unlock`: callers act as the node itself. */
export const UNLOCKED_GATE: Gate = { ...OPEN_GATE, admit: () => '' };
