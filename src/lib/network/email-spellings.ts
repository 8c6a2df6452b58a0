import { domainToASCII, domainToUnicode } from 'node:url';

/** Returns the address with its domain in Unicode, or undefined if the domain has no such spelling. */
export function unicodeEmail(address: string): string | undefined {
  if (!address.includes('xn--')) return undefined;
  const start = address.lastIndexOf('@') + 1;
  const domain = address.slice(start);
  const unicode = domainToUnicode(domain);
  // A malformed label can decode to somebody else's domain.
  return unicode !== domain && domainToASCII(unicode) === domain
    ? address.slice(0, start) + unicode
    : undefined;
}

/**
 * Returns the spellings under which an address may be stored: first the address itself, whose domain is in ASCII. An
 * ordinary address has no other.
 * @param given another spelling, if the caller knows one
 */
export function emailSpellings(address: string, given = address): string[] {
  const unicode = unicodeEmail(address) ?? address;
  return unicode === address && given === address ? [address] : [...new Set([address, unicode, given])];
}

/** Whether a customer's id is the address. A stored id may have the domain in Unicode. */
export function isIdOfAddress(customerId: string, address = ''): boolean {
  return customerId === address || customerId === unicodeEmail(address);
}
