import { type ChannelCredentials, Metadata } from '@grpc/grpc-js';
import { type HostPort, parseHostPort } from '../../lib/network/host-port.js';
import { similarName } from '../../lib/text/similar-name.js';
import { type NearCacheBounds, nearCacheBounds } from '../cache/near-cache-bounds.js';
import {
  checkArray,
  checkedArguments,
  checkOneOf,
  checkOptionNames,
  invalid,
  shown,
} from '../check-arguments.js';
import type { ConnectOptions } from '../types.js';
import { checkDeadline } from './call-bounds.js';
import { channelCredentials } from './client-tls.js';

const SCHEME = 'ringfold://';
const CLIENT_PORT = 7400;
const OPTIONS = ['address', 'addresses', 'discover', 'deadlineMs', 'nearCache', 'tls', 'token'];
/** The options that a connection string may have after `?`. */
const STRING_OPTIONS = [
  ...['deadlineMs', 'discover', 'nearCacheMaxStalenessMs', 'nearCacheSizeBytesMax'],
  'tls',
];
/**
 * Addresses passed to `connect`. Past this limit, `connect` refuses them. A few are enough, because the client
 * discovers the other nodes.
 */
const SEEDS_MAX = 100;

/** A client's checked settings. */
export interface Target {
  /** The nodes that it knows from the start: at least one. */
  seeds: readonly HostPort[];
  credentials: ChannelCredentials;
  /** Makes the headers of calls. A function, so that printing a client does not show the token. */
  headers: () => Metadata;
  deadlineMs: number;
  discover: boolean;
  /** Undefined: nothing is cached. */
  nearCache: NearCacheBounds | undefined;
}

/**
 * Checks where and how a client is to connect. Nothing is sent yet.
 * @param deadlineMsDefault applies if neither a call nor the options name a deadline
 * @param usualPort is suggested if the address has no port
 * @throws INVALID_ARGUMENT
 */
export function targetOf(
  target: ConnectOptions | string,
  deadlineMsDefault: number,
  usualPort = CLIENT_PORT,
): Target {
  return checkedArguments(() => {
    const options = typeof target === 'string' ? optionsOf(target) : target;
    checkOptionNames(options, OPTIONS);
    const { deadlineMs = deadlineMsDefault, discover = true, nearCache, tls } = options as ConnectOptions;
    checkDeadline(deadlineMs);
    checkOneOf(discover, [true, false], 'discover');
    const seeds = addressesOf(options as ConnectOptions).map((address) => nodeAt(address, usualPort));
    return {
      seeds,
      discover,
      deadlineMs,
      credentials: channelCredentials(tls),
      headers: headersWith(options.token ?? process.env.RINGFOLD_TOKEN ?? ''),
      nearCache: nearCache === undefined ? undefined : nearCacheBounds(nearCache),
    };
  });
}

/** The headers of calls with this token. @throws INVALID_ARGUMENT */
export function headersWith(given: unknown): Target['headers'] {
  const token = typeof given === 'string' ? given.trim() : undefined;
  if (token === undefined || !/^[\w-]{0,256}$/.test(token))
    throw invalid('the token, or RINGFOLD_TOKEN, must be the one word that `ringfold access grant` printed');
  return () => {
    const headers = new Metadata();
    if (token !== '') headers.set('authorization', `Bearer ${token}`);
    return headers;
  };
}

/** `ringfold://TOKEN@host:port,host:port?deadlineMs=500`; scheme and token may be left out. */
function optionsOf(text: string): ConnectOptions {
  const url = text.startsWith(SCHEME) ? text.slice(SCHEME.length) : text;
  const [authority = '', ...rest] = url.split('?');
  const at = authority.includes('://') ? -1 : authority.lastIndexOf('@');
  const token = at === -1 ? undefined : authority.slice(0, at);
  if (token?.includes(':'))
    throw invalid('a connection string has no user and password, only a token: ringfold://TOKEN@host:port');
  const addresses = authority
    .slice(at + 1)
    .replace(/\/$/, '')
    .split(',');
  return { token, addresses, ...stringOptions(rest.join('?')) };
}

function stringOptions(query: string): Partial<ConnectOptions> {
  const options: Partial<ConnectOptions> = {};
  for (const [name, value] of new URLSearchParams(query)) {
    if (name === 'deadlineMs') options.deadlineMs = number(name, value);
    else if (name === 'discover') options.discover = truth(name, value);
    else if (name === 'nearCacheMaxStalenessMs')
      options.nearCache = { ...options.nearCache, maxStalenessMs: number(name, value) };
    else if (name === 'nearCacheSizeBytesMax')
      options.nearCache = { ...options.nearCache, sizeBytesMax: number(name, value) };
    else if (name === 'tls') options.tls = truth(name, value) ? {} : undefined;
    else
      throw invalid(
        `a connection string takes ${STRING_OPTIONS.join(', ')}, not ${shown(name)}${meant(name)}`,
      );
  }
  return options;
}

function meant(name: string): string {
  const similar = similarName(name, STRING_OPTIONS);
  return similar === undefined ? '' : `; did you mean ${similar}?`;
}

function number(name: string, value: string): number {
  if (value !== '' && !Number.isNaN(Number(value))) return Number(value);
  throw invalid(`${name} in a connection string is a number, not ${shown(value)}`);
}

function truth(name: string, value: string): boolean {
  if (value === 'true' || value === 'false') return value === 'true';
  throw invalid(`${name} in a connection string is true or false, not ${shown(value)}`);
}

function addressesOf({ address, addresses }: ConnectOptions): readonly string[] {
  if (addresses === undefined && address === undefined)
    throw invalid(
      'name the node to connect to, as address, or several as addresses: host:port of its data port',
    );
  if (addresses === undefined) return [address as string];
  if (address !== undefined) throw invalid('give address or addresses, not both');
  checkArray(addresses, 'addresses');
  if (addresses.length === 0) throw invalid('addresses must name at least one node');
  if (addresses.length > SEEDS_MAX) {
    throw invalid(
      `addresses may name ${SEEDS_MAX} nodes, these are ${addresses.length}: the client finds the others`,
    );
  }
  return addresses;
}

function nodeAt(address: string, usualPort: number): HostPort {
  const node = typeof address === 'string' && !address.includes('@') ? parseHostPort(address) : undefined;
  if (node === undefined || node.port === 0) {
    throw invalid(`an address is host:port, not ${shown(address)}${mismatch(address, usualPort)}`);
  }
  if (node.host.includes('%'))
    throw invalid(`gRPC cannot connect to ${shown(address)}: use an address of that machine without '%'`);
  return node;
}

/** Recognizes mistakes that come from the connection strings of other databases. */
function mismatch(address: unknown, usualPort: number): string {
  const example = `, like 127.0.0.1:${usualPort}`;
  if (typeof address !== 'string') return example;
  const meant = [`${address}:${usualPort}`, `[${address}]:${usualPort}`].find((text) => parseHostPort(text));
  if (meant !== undefined) return `. Did you mean ${meant}?`;
  if (address.includes('@')) return '; put the token in RINGFOLD_TOKEN';
  if (address.includes('://')) return '; the scheme of a connection string is ringfold://';
  return address.includes('/') ? '; there is no path in it' : example;
}
