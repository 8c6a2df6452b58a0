export interface HostPort {
  /** A name or an IP address; IPv6 without its brackets. */
  host: string;
  /** 0 to 65,535. */
  port: number;
}

const IPV6_AND_PORT = /^\[([0-9a-fA-F:.]+)\]:(\d{1,5})$/;
/** The network interface of a link-local address, in brackets. */
const ZONE = /^\[[^%\]]*(%[^\s%/\]]+)\]/;
const LINK_LOCAL = /^fe[89ab]/;
/** As `URL` writes it. */
const MAPPED_IPV4 = /^::ffff:([0-9a-f]+):([0-9a-f]+)$/;
const NAME_AND_PORT = /^([^\s:/[\]]+):(\d{1,5})$/;
export const LISTEN_ON_ALL = ['0.0.0.0', '::'];
export const PORT_MAX = 65_535;
/** What `parseHostPort` reads, completing the words "must be". */
export const HOST_PORT_RANGE = `host:port or [ipv6]:port, the port 0 to ${PORT_MAX}`;

/**
 * Reads `host:port` or `[ipv6]:port`; undefined when the text is neither. An IP address gets its canonical form, so that
 * addresses can be compared as text.
 */
export function parseHostPort(text: string): HostPort | undefined {
  const zone = ZONE.exec(text)?.[1] ?? '';
  const written = splitHostPort(text.replace(zone, ''));
  const host = written && canonicalHost(`${written.host}${zone}`);
  return host === undefined ? undefined : { host, port: written!.port };
}

/**
 * Like `parseHostPort`, but keeps the host as written. It reads texts from other nodes, and all versions of Ringfold
 * must agree on what they accept, so it must not change.
 */
export function splitHostPort(text: string): HostPort | undefined {
  const match = IPV6_AND_PORT.exec(text) ?? NAME_AND_PORT.exec(text);
  const port = Number(match?.[2]);
  return match?.[1] !== undefined && port <= PORT_MAX ? { host: match[1], port } : undefined;
}

/**
 * Returns the one form of an IP address: IPv6 as in RFC 5952, and IPv4 as four decimal numbers, even if it is mapped to
 * IPv6. Names are unchanged. Undefined for an invalid IPv6 address.
 */
function canonicalHost(host: string): string | undefined {
  const isIpv6 = host.includes(':');
  if (!isIpv6 && !/^[\d.]+$/.test(host)) return host;
  const [address, zone] = host.split('%');
  const url = `http://${isIpv6 ? `[${address}]` : address}`;
  if (!URL.canParse(url)) return isIpv6 ? undefined : host;
  const canonical = new URL(url).hostname.replace(/[[\]]/g, '');
  const mapped = MAPPED_IPV4.exec(canonical);
  if (mapped !== null) return ipv4Text(Number.parseInt(mapped[1]!, 16), Number.parseInt(mapped[2]!, 16));
  // A zone has a meaning only in link-local addresses.
  return zone !== undefined && LINK_LOCAL.test(canonical) ? `${canonical}%${zone}` : canonical;
}

function ipv4Text(high: number, low: number): string {
  return [high >> 8, high & 0xff, low >> 8, low & 0xff].join('.');
}

/** `parseHostPort` as text. */
export function canonicalAddress(text: string): string | undefined {
  const address = parseHostPort(text);
  return address && formatHostPort(address);
}

/**
 * Whether two texts name one port of one host. The case of a name and its final dot do not matter. Names are not resolved,
 * except `localhost`.
 */
export function isSameAddress(one: string, other: string): boolean {
  const meant = meaningsOf(other);
  return meaningsOf(one).some((address) => meant.includes(address));
}

function meaningsOf(text: string): string[] {
  const address = parseHostPort(text.trim());
  if (address === undefined) return [];
  const host = address.host.toLowerCase().replace(/\.$/, '');
  const hosts = host === 'localhost' ? ['127.0.0.1', '::1'] : [host];
  return hosts.map((host) => formatHostPort({ host, port: address.port }));
}

/** Returns a name or address that other machines can use; undefined if it only has a meaning on this machine. */
export function advertisableHost(text: string): string | undefined {
  const host = canonicalHost(text.replace(/^\[(.*)\]$/, '$1'));
  if (host === undefined || LISTEN_ON_ALL.includes(host) || host.includes('%')) return undefined;
  return splitHostPort(formatHostPort({ host, port: 1 })) && host;
}

export function formatHostPort({ host, port }: HostPort): string {
  return host.includes(':') ? `[${host}]:${port}` : `${host}:${port}`;
}

/** Whether only this machine reaches the host. */
export function isLoopback(host: string): boolean {
  const canonical = canonicalHost(host) ?? '';
  return /^localhost\.?$/i.test(canonical) || canonical === '::1' || /^127(\.\d+){3}$/.test(canonical);
}

/** `offset` ports after another one; port 0 stays 0: the system chooses. */
export function portAfter({ host, port }: HostPort, offset: number): HostPort {
  return { host, port: port === 0 ? 0 : port + offset };
}
