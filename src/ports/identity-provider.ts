import type { VerifiedUser } from '../core/access/sign-in-lists.js';

export interface BegunSignIn {
  /** Where to send the browser. */
  readonly url: string;
  /** Names this sign-in. The browser returns with it in the query's parameter `state`. */
  readonly state: string;
  /** A secret that the browser keeps until it returns from the provider. `finish` needs it. */
  readonly secret: string;
}

/** Finds out who uses a browser. It keeps no state, so one node can finish the sign-in that another has begun. */
export interface IdentityProvider {
  /** The provider's host, for the button. */
  readonly name: string;
  /**
   * @param page the console's address, to which the browser returns
   * @throws INVALID_ARGUMENT for an address that is not configured; UNAVAILABLE, UNAUTHENTICATED, RESOURCE_EXHAUSTED
   */
  begin(page: URL, needsGroups: boolean): Promise<BegunSignIn>;
  /**
   * @param page the console's address, with the provider's answer in its query
   * @throws as `begin`; PERMISSION_DENIED if groups are needed and the provider withholds them
   */
  finish(page: URL, secret: string, needsGroups: boolean): Promise<VerifiedUser>;
}
