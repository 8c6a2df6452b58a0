/** The grounds of a link. Its evidence marks the weak ones, so these texts must never change. */
import { isProvisional } from '../../core/shop/provisional-link-evidence.js';
import type { LinkHalf } from './aggregates.js';
import type { CustomerIdentity } from './customer-identities.js';
import { ANONYMOUS, PHONE } from './identifiers.js';

export const BROWSER_EVIDENCE = 'only a browser says so';
export const ALIAS_EVIDENCE = 'a tracked alias';
export const CONTEXT_EVIDENCE = 'a guest has used the device';
/** The evidence of an identifier's link that a caller has confirmed without a reason. */
export const CONFIRMED_EVIDENCE = 'confirmed by hand';

type Grounds = Pick<LinkHalf, 'by' | 'evidence'>;

/**
 * Whether only a browser's message supports the link. Anybody can send one, so such a link adds no profile data to the
 * person, and yields to any other link.
 */
export function isByBrowser({ by, evidence }: Grounds): boolean {
  return by === ANONYMOUS && evidence === BROWSER_EVIDENCE;
}

/**
 * Whether a tracked alias made the link. A feature such as "log in as" also sends an alias, so such a link between two
 * accounts is listed for review.
 */
export function isByAlias({ by, evidence }: Grounds): boolean {
  return by === '' && evidence === ALIAS_EVIDENCE;
}

/**
 * Whether the link records that a guest has used the device. A guest often opens an account after the checkout, so such
 * a link may lead an account to the guest.
 */
export function isByContext({ by, evidence }: Grounds): boolean {
  return by === ANONYMOUS && evidence === CONTEXT_EVIDENCE;
}

/** Whether a caller has made or confirmed a link between two known customers. */
export function isStated(grounds: Grounds): boolean {
  return !isByAlias(grounds) && !isProvisional(grounds) && (grounds.by === '' || grounds.evidence !== '');
}

/** Whether new grounds for an existing link replace its mark. */
export function confirms(grounds: Grounds, half: Grounds, hasDevice: boolean): boolean {
  if (isByBrowser(half)) return !isByBrowser(grounds);
  if (isByContext(half)) return !isByBrowser(grounds) && !isByContext(grounds);
  if (grounds.by === '') return !isByAlias(grounds) && (isByAlias(half) || (!hasDevice && !isStated(half)));
  // A device or a phone number does not confirm a provisional link, because strangers share those too.
  return isProvisional(half) && !isProvisional(grounds) && grounds.by !== ANONYMOUS && grounds.by !== PHONE;
}

/** Returns the ids of the person's devices that only a browser has linked. */
export function unconfirmedDeviceIds(person: readonly CustomerIdentity[]): string[] {
  const ids = new Set(person.map(({ customerId }) => customerId));
  return person
    .filter(
      ({ kind, links }) =>
        kind === 'anonymous' && links.some((half) => ids.has(half.customerId) && isByBrowser(half)),
    )
    .map(({ customerId }) => customerId);
}
