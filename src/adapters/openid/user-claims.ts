import type { VerifiedUser } from '../../core/access/sign-in-lists.js';
import { RingfoldError } from '../../core/errors.js';
import { shorten } from '../../lib/text/shorten.js';

type Claims = Readonly<Record<string, unknown>>;

export interface ClaimOptions {
  /** The name of the claim with the user's groups. It is not parsed as a path, even if it has dots or slashes. */
  oidcGroupsClaim: string;
  oidcTrustedDomain: readonly string[];
}

const GOOGLE = 'https://accounts.google.com';
/** The values of a claim that mean true. Amazon Cognito sends `"true"`, and Microsoft Entra ID sometimes `"1"`. */
const TRUE_VALUES: readonly unknown[] = [true, 'true', 1, '1'];

/** Reads a user from the claims of the ID token and of UserInfo. */
export class UserClaims {
  readonly #groupsClaim: string;
  readonly #trustedDomains: readonly string[];

  constructor({ oidcGroupsClaim, oidcTrustedDomain }: ClaimOptions) {
    this.#groupsClaim = oidcGroupsClaim;
    this.#trustedDomains = oidcTrustedDomain.map((domain) => domain.toLowerCase());
  }

  /** Whether the ID token has all the claims that are needed, so that UserInfo need not be fetched. */
  isComplete(idToken: Claims, needsGroups: boolean): boolean {
    return (
      verifiedAddress(idToken) !== undefined && (!needsGroups || idToken[this.#groupsClaim] !== undefined)
    );
  }

  /** @throws UNAUTHENTICATED; PERMISSION_DENIED if groups matter and the provider has withheld them */
  user(idToken: Claims, userInfo: Claims, needsGroups: boolean): VerifiedUser {
    const email =
      verifiedAddress(idToken) ?? verifiedAddress(userInfo) ?? this.#trusted(idToken.email ?? userInfo.email);
    const groups = idToken[this.#groupsClaim] ?? userInfo[this.#groupsClaim];
    // Without the groups, the user could get the account of a domain, and escape the masks of a group's account.
    if (needsGroups && groups === undefined && [idToken, userInfo].some((one) => this.#withholdsGroups(one)))
      throw new RingfoldError(
        'PERMISSION_DENIED',
        `the provider has left out the groups of ${quoted(email)}, as Microsoft Entra ID does for a member of more ` +
          'than 200. Ask an operator to have it send only the groups that are assigned to the application',
      );
    return {
      email,
      groups: [groups].flat().filter((group) => typeof group === 'string'),
      // A private Google account can have a company's address, even after its owner has left the company. Only accounts
      // that the company manages have the claim `hd`.
      isOutsideDomain: idToken.iss === GOOGLE && idToken.hd === undefined,
    };
  }

  #trusted(email: unknown): string {
    if (typeof email !== 'string')
      throw new RingfoldError(
        'UNAUTHENTICATED',
        'the provider has sent no email address; an operator must allow Ringfold the scope `email` there',
      );
    if (this.#trustedDomains.some((domain) => email.toLowerCase().endsWith(`@${domain}`))) return email;
    throw new RingfoldError(
      'UNAUTHENTICATED',
      `the provider has not verified the address ${quoted(email)}. Verify it there, and sign in again. ` +
        'If administrators assign the addresses, ask an operator about --oidc-trusted-domain',
    );
  }

  /** `_claim_names` lists claims that are kept elsewhere (OpenID Connect Core, 5.6.2). `hasgroups` is Microsoft's. */
  #withholdsGroups(claims: Claims): boolean {
    const elsewhere = Object.keys(claims._claim_names ?? {});
    return (
      elsewhere.includes(this.#groupsClaim) ||
      elsewhere.includes('groups') ||
      TRUE_VALUES.includes(claims.hasgroups)
    );
  }
}

/** Returns the email address if these same claims mark it as verified. Microsoft Entra ID does so with `xms_edov`. */
function verifiedAddress({ email, email_verified, xms_edov }: Claims): string | undefined {
  return typeof email === 'string' && TRUE_VALUES.includes(email_verified ?? xms_edov) ? email : undefined;
}

function quoted(email: string): string {
  return JSON.stringify(shorten(email, 80));
}
