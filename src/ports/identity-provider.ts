import type { VerifiedUser } from '../core/access/listed-people.js';

/** Finds out who uses a browser. It keeps no state, so one node can finish the sign-in that another has begun. */
export interface IdentityProvider {
  /** The provider's host, for the button. */
  readonly name: string;
  /**
   * Returns where to send the browser, and a secret that the browser keeps until it is back.
   * @param page the console's address, to which the browser returns
   * @throws INVALID_ARGUMENT for an address that is not configured; UNAVAILABLE, UNAUTHENTICATED, RESOURCE_EXHAUSTED
   */
  begin(page: URL, needsGroups: boolean): Promise<{ url: string; secret: string }>;
  /**
   * @param page the console's address, with the provider's answer in its query
   * @throws as `begin`
   */
  finish(page: URL, secret: string, needsGroups: boolean): Promise<VerifiedUser>;
}
