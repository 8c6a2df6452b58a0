/**
 * A copy of a shop has the shop's signing secret, so only its address tells the two apart. The signature does not cover
 * that address: this guards against mistakes, not against attacks. docs/reference/webhooks.md has the rules.
 */
import { invalidArgument } from '../errors.js';

/** Addresses whose webhooks one key takes. Past this limit, the error is `INVALID_ARGUMENT`. */
export const SITES_MAX = 32;
/** Characters of a site's address. Past this limit, the rest is ignored. */
export const SITE_LENGTH_MAX = 300;

export interface KeySite {
  /** As `addressOf` returns it. */
  readonly address: string;
  /**
   * The scope of the site's customer numbers. It is the exact header of its first webhook, because earlier releases
   * have derived identifiers from that. Absent until then.
   */
  readonly numberScope?: string | undefined;
  /** The scope that `hasMoved` would have given it, so that an operator who has left that out can repeat the call. */
  readonly formerScope?: string | undefined;
}

export interface SiteAcceptance {
  /** The name of the key. */
  readonly name: string;
  /** These addresses replace the key's. */
  readonly sites: readonly string[];
  /** The new addresses take over the customer numbers of the address that they replace, or else of the key's first one. */
  readonly hasMoved: boolean;
}

/** Returns a site's host, port and path. The path counts, because a copy often lives in a subdirectory. */
export function addressOf(site: string): string {
  return site
    .slice(0, SITE_LENGTH_MAX)
    .trim()
    .toLowerCase()
    .replace(/^(?:https?:\/\/)?(?:[^/@]*@)?(?:www\.)?/, '')
    .replace(/\/*(?:[?#].*)?$/, '')
    .replace(/^([^/]*):(?:80|443)(?=\/|$)/, '$1');
}

export function findSite(sites: readonly KeySite[], site: string): KeySite | undefined {
  const address = addressOf(site);
  return sites.find((one) => one.address === address);
}

/**
 * Returns a key's sites after a webhook with this header.
 * @param former the sites of a revoked key with the same name. They return if the first webhook comes from one of them.
 */
export function sitesAfterDelivery(
  sites: readonly KeySite[],
  header: string,
  former: readonly KeySite[],
): readonly KeySite[] {
  const address = addressOf(header);
  const first: readonly KeySite[] = findSite(former, header) ? former : [{ address }];
  return (sites.length > 0 ? sites : first).map((site) =>
    site.address === address
      ? { ...site, numberScope: site.numberScope ?? header.slice(0, SITE_LENGTH_MAX) }
      : site,
  );
}

/** @throws INVALID_ARGUMENT */
export function sitesAfterAcceptance(
  known: readonly KeySite[],
  { name, sites, hasMoved }: SiteAcceptance,
): readonly KeySite[] {
  if (sites.length === 0 || sites.length > SITES_MAX)
    throw invalidArgument(`a key takes the webhooks of 1 to ${SITES_MAX} addresses`);
  const addresses = [...new Set(sites.map(addressOf))];
  const wrong = addresses.find((address) => !/^[^\s/,*]*[^\s/,*:](?:\/[^\s,]*)?$/.test(address));
  if (wrong !== undefined)
    throw invalidArgument(`'${wrong}' is not the address of a site; give one such as shop.example.com`);
  const replaced = known.filter(({ address }) => !addresses.includes(address));
  const movedScope = [...replaced, ...known]
    .map((site) => site.numberScope ?? site.formerScope)
    .find(Boolean);
  if (hasMoved && movedScope === undefined)
    throw invalidArgument(
      `the key '${name}' has recorded no webhook of its site, so it has no customer numbers to keep; ` +
        (addresses.length === 1
          ? 'leave out --moved (`hasMoved`)'
          : 'accept only its main address, without --moved (`hasMoved`), and repeat this after its first webhook'),
    );
  const isRepeat = replaced.length === 0 && addresses.length === known.length;
  return addresses.map((address) => {
    const site = findSite(known, address);
    if (!hasMoved) return site ?? { address, formerScope: movedScope };
    // An address that stays may be another shop's, so it keeps its own numbers.
    return {
      address,
      numberScope: (isRepeat ? site?.formerScope : undefined) ?? site?.numberScope ?? movedScope,
    };
  });
}
