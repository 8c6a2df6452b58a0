/** Links that tracking has made on weak grounds. Their evidence marks them, so these texts must never change. */
import type { LinkHalf } from './aggregates.js';
import { ANONYMOUS } from './identifiers.js';
import type { Member } from './members.js';

export const BROWSER_EVIDENCE = 'only a browser says so';
export const ALIAS_EVIDENCE = 'a tracked alias';
export const CONTEXT_EVIDENCE = 'a guest has used the device';

type Grounds = Pick<LinkHalf, 'by' | 'evidence'>;

/** Anybody can send a browser's message, so such a link brings no profile along, and yields to any other. */
export function isByBrowser({ by, evidence }: Grounds): boolean {
  return by === ANONYMOUS && evidence === BROWSER_EVIDENCE;
}

/** A feature such as "log in as" also sends an alias, so one between two accounts is listed for review. */
export function isByAlias({ by, evidence }: Grounds): boolean {
  return by === '' && evidence === ALIAS_EVIDENCE;
}

/** A guest often opens an account after the checkout, so such a link may lead an account to the guest. */
export function isByContext({ by, evidence }: Grounds): boolean {
  return by === ANONYMOUS && evidence === CONTEXT_EVIDENCE;
}

/** Whether new grounds for an existing link replace its mark. */
export function confirms(grounds: Grounds, half: LinkHalf): boolean {
  if (isByBrowser(half)) return !isByBrowser(grounds);
  if (isByContext(half)) return !isByBrowser(grounds) && !isByContext(grounds);
  return isByAlias(half) && grounds.by === '' && !isByAlias(grounds);
}

/** Returns the ids of the person's devices that only a browser has linked. */
export function unconfirmedDeviceIds(person: readonly Member[]): string[] {
  const ids = new Set(person.map(({ customerId }) => customerId));
  return person
    .filter(
      ({ kind, links }) =>
        kind === 'anonymous' && links.some((half) => ids.has(half.customerId) && isByBrowser(half)),
    )
    .map(({ customerId }) => customerId);
}
