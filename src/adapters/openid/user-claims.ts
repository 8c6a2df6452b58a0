import type { VerifiedUser } from '../../core/access/sign-in-lists.js';
import { RingfoldError } from '../../core/errors.js';
import { shorten } from '../../lib/text/shorten.js';

type Claims = Readonly<Record<string, unknown>>;

export interface ClaimOptions {
  /** The name of the claim with the user's groups. It is not parsed as a path, even if it has dots or slashes. */
  oidcGroupsClaim: string;
  oidcTrustedDomain: readonly string[];
}

interface Scopes {
  advertised: readonly string[] | undefined;
  /** A scope for groups that was not requested, because the provider forbids it. */
  forbidden?: string | undefined;
  /** A provider need not list them if it has granted all that were requested (RFC 6749, section 5.1). */
  granted: string | undefined;
}

const GOOGLE = 'https://accounts.google.com';
/** Amazon Cognito sends this claim with any scope. It advertises `profile`, but by default refuses it to a client. */
const COGNITO_GROUPS = 'cognito:groups';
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

  /**
   * Returns the scopes that can bring the groups, the likeliest first. No standard names one: most providers have
   * `groups`, and authentik uses `profile`. A provider may refuse a scope that it does not allow the client, so the
   * list is as short as possible.
   */
  groupScopes(advertised: readonly string[] = ['profile']): string[] {
    if (this.#groupsClaim === COGNITO_GROUPS) return advertised.filter((scope) => scope === 'groups');
    const scopes = ['groups', 'profile'].filter((scope) => advertised.includes(scope));
    return this.#groupsClaim === 'groups' ? scopes.slice(0, 1) : scopes;
  }

  /** Whether the ID token has all the claims that are needed, so that UserInfo need not be fetched. */
  isComplete(idToken: Claims, needsGroups: boolean): boolean {
    return (
      verifiedAddress(idToken) !== undefined && (!needsGroups || idToken[this.#groupsClaim] !== undefined)
    );
  }

  /** @throws UNAUTHENTICATED; PERMISSION_DENIED if groups matter and the provider has withheld them */
  user(idToken: Claims, userInfo: Claims, scopes: Scopes, needsGroups: boolean): VerifiedUser {
    const email =
      verifiedAddress(idToken) ?? verifiedAddress(userInfo) ?? this.#trusted(idToken.email ?? userInfo.email);
    const groups = idToken[this.#groupsClaim] ?? userInfo[this.#groupsClaim];
    // Without the groups, the user could get the account of a domain, and escape the masks of a group's account.
    if (needsGroups && groups === undefined) this.#refuseWithheldGroups(email, [idToken, userInfo], scopes);
    return {
      email,
      groups: [groups].flat().filter((group) => typeof group === 'string'),
      // A private Google account can have a company's address, even after its owner has left the company. Only accounts
      // that the company manages have the claim `hd`.
      isOutsideDomain: idToken.iss === GOOGLE && idToken.hd === undefined,
      forbiddenScope: groups === undefined ? scopes.forbidden : undefined,
    };
  }

  /** A missing claim can also mean that the user is in no group. */
  #refuseWithheldGroups(
    email: string,
    claims: readonly Claims[],
    { advertised, forbidden, granted }: Scopes,
  ): void {
    const refusal = (cause: string) =>
      new RingfoldError(
        'PERMISSION_DENIED',
        `the provider has left out the groups of ${quoted(email)}, ${cause}`,
      );
    if (claims.some((one) => this.#withholdsGroups(one)))
      throw refusal(
        'as Microsoft Entra ID does for a member of more than 200. ' +
          'Ask an operator to have it send only the groups that are assigned to the application',
      );
    // Google and Microsoft can return a scope as a URL that ends with its name.
    const names = granted?.split(' ').map((scope) => scope.split(/[./]/).at(-1));
    const denied =
      names && this.groupScopes(advertised).find((scope) => scope !== forbidden && !names.includes(scope));
    if (denied !== undefined)
      throw refusal(
        `because the scope \`${denied}\` was not granted. Sign in again and accept it, or ask an operator to allow it there`,
      );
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
