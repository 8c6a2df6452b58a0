/** Chooses the proxy for a URL from the usual environment variables. */
import { BlockList, isIP } from 'node:net';
import { RingfoldError } from '../../core/errors.js';

type Environment = Readonly<Record<string, string | undefined>>;

/** Returns undefined for a direct connection. @throws INVALID_ARGUMENT, without the value, which may hold a password */
export function proxyFor(url: URL, environment: Environment): URL | undefined {
  const setName = (name: string) => [name, name.toUpperCase()].find((one) => environment[one]);
  const name = setName(url.protocol === 'https:' ? 'https_proxy' : 'http_proxy');
  const exempt = environment[setName('no_proxy') ?? '']?.toLowerCase().split(/[\s,]+/) ?? [];
  if (name === undefined || exempt.some((entry) => covers(entry, url))) return undefined;
  const given = environment[name]!.trim();
  const text = given.includes('://') ? given : `http://${given}`;
  if (/^https?:/i.test(text) && URL.canParse(text) && hasValidEscapes(new URL(text))) return new URL(text);
  throw new RingfoldError(
    'INVALID_ARGUMENT',
    `${name} must be a URL like http://proxy.example:3128, with a percent-encoded password if it has one. ` +
      `To use no proxy, add ${url.hostname} to NO_PROXY`,
  );
}

/**
 * Whether an entry of `NO_PROXY` matches a URL. As in curl, a name also covers its subdomains, and an address can have
 * a prefix length.
 */
function covers(entry: string, url: URL): boolean {
  if (entry === '*') return true;
  const host = unbracketed(url.hostname);
  const [, name = entry, port] = /^(\[.*\]|[^:]*):(\d+)$/.exec(entry) ?? [];
  if (port !== undefined && port !== (url.port || (url.protocol === 'https:' ? '443' : '80'))) return false;
  if (isIP(host) !== 0) return isInRange(host, unbracketed(name));
  const domain = name.replace(/^\*?\./, '');
  return domain !== '' && `.${host}`.endsWith(`.${domain}`);
}

function isInRange(address: string, range: string): boolean {
  const [family, bitsMax] = isIP(address) === 4 ? (['ipv4', 32] as const) : (['ipv6', 128] as const);
  const [, network = range, bits = bitsMax] = /^(.*)\/(\d+)$/.exec(range) ?? [];
  if (isIP(network) !== isIP(address) || Number(bits) > bitsMax) return false;
  const list = new BlockList();
  list.addSubnet(network, Number(bits), family);
  return list.check(address, family);
}

function unbracketed(host: string): string {
  return host.replace(/^\[(.*)\]$/, '$1');
}

function hasValidEscapes({ username, password }: URL): boolean {
  try {
    decodeURIComponent(`${username}:${password}`);
    return true;
  } catch {
    return false;
  }
}
