import type { CallContext } from '../customer-store.js';
import type { RingfoldError } from '../errors.js';
import type { Rights } from './account.js';

/** The principal of every caller while there are no accounts. */
export const ANONYMOUS = 'anonymous';

/** What a caller shows. A token counts before a certificate. */
export interface Credentials {
  /** The `authorization` header as it came: `Bearer TOKEN`. */
  readonly authorization?: string;
  /** The common name in the subject of a client certificate that TLS has verified. */
  readonly commonName?: string;
}

/** Of a lookup that tries the text of a search as an id. The text may be personal data, so no log may hold it. */
export interface SearchContext extends CallContext {
  readonly isSearch: true;
}

/** Tells every port who its callers are. The services behind it check what they may do. */
export interface Gate {
  /**
   * Returns the principal for the contexts of the caller's calls.
   * @throws UNAUTHENTICATED
   */
  admit(credentials: Credentials): string;
  /**
   * For the stream of a caller that was admitted. Calls `end` once: with UNAUTHENTICATED when the credentials stop being
   * valid, with UNAVAILABLE when the caller's rights change. Returns what ends the watching.
   */
  watch(credentials: Credentials, end: (reason: RingfoldError) => void): () => void;
  /**
   * Undefined: access control is off.
   * @throws UNAUTHENTICATED when there is no such account any more; UNAVAILABLE while the node is joining, and for a
   * call that was admitted before access control was turned on
   */
  rightsOf(principal: string): Rights | undefined;
}

/** Of a server that knows of no accounts. */
export const OPEN_GATE: Gate = {
  admit: () => ANONYMOUS,
  watch: () => () => undefined,
  rightsOf: () => undefined,
};

/** Of the control port of a node started with `--unlock`: callers act as the node itself. */
export const UNLOCKED_GATE: Gate = { ...OPEN_GATE, admit: () => '' };
