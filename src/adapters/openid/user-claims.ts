import type { VerifiedUser } from '../../core/access/listed-people.js';
import { RingfoldError } from '../../core/errors.js';
import { shorten } from '../../lib/shorten.js';

type Claims = Readonly<Record<string, unknown>>;

const GOOGLE = 'https://accounts.google.com';

/** Microsoft Entra ID has `xms_edov` in place of the standard claim. Some providers send booleans as strings. */
export function hasVerifiedAddress(claims: Claims): claims is Claims & { email: string } {
  const isVerified = claims.email_verified ?? claims.xms_edov;
  return typeof claims.email === 'string' && (isVerified === true || isVerified === 'true');
}

/** An address and its verification must come from the same source. @throws UNAUTHENTICATED */
export function verifiedUser(idToken: Claims, userInfo: Claims): VerifiedUser {
  const email = [idToken, userInfo].find(hasVerifiedAddress)?.email;
  if (email === undefined) throw unverified(idToken.email ?? userInfo.email);
  return {
    email,
    groups: [idToken.groups ?? userInfo.groups].flat().filter((group) => typeof group === 'string'),
    // A private Google account can have a company's address, and outlives the job. Only managed accounts have `hd`.
    isOutsideDomain: idToken.iss === GOOGLE && idToken.hd === undefined,
  };
}

function unverified(email: unknown): RingfoldError {
  return new RingfoldError(
    'UNAUTHENTICATED',
    typeof email === 'string'
      ? `the provider has not verified the address ${JSON.stringify(shorten(email, 80))}; verify it there, and sign in again`
      : 'the provider has sent no email address; an operator must allow Ringfold the scope `email` there',
  );
}
