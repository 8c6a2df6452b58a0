/** Keeps foreign web pages out. A browser reaches loopback and private networks, and shows client certificates unasked. */

import type { IncomingHttpHeaders } from 'node:http';
import { isIP } from 'node:net';
import { shorten } from '../../lib/text/shorten.js';
import { HttpRefusal } from './problem.js';

export const PREFLIGHT_HEADERS = {
  'access-control-allow-methods': 'GET, POST, PUT, DELETE',
  'access-control-allow-headers':
    'authorization, content-type, idempotency-key, if-match, if-none-match, last-event-id, traceparent, tracestate, x-request-id',
  'access-control-max-age': '600',
};

const NAME_LENGTH_MAX = 100;

/**
 * @param origins undefined: this port has no such list
 * @returns the CORS headers for a page of a listed origin; undefined for programs and the node's own pages
 * @throws 403 for any other page
 */
export function checkOrigin(
  headers: IncomingHttpHeaders,
  origins: readonly string[] | undefined,
): Record<string, string> | undefined {
  const { origin } = headers;
  if (origin !== undefined && origins?.includes(origin))
    return {
      'access-control-allow-origin': origin,
      'access-control-expose-headers': 'etag, retry-after, x-request-id',
      vary: 'origin',
    };
  if (!isFromForeignPage(headers)) return undefined;
  throw new HttpRefusal(403, refusalOf(origin, origins));
}

/**
 * Explains why a page that may read would be refused when it writes. For a GET, a browser names the origin only in
 * `Referer`.
 */
export function whyPageCannotWrite(
  headers: IncomingHttpHeaders,
  origins: readonly string[] | undefined,
): string | undefined {
  const { referer = '' } = headers;
  if (!URL.canParse(referer)) return undefined;
  const { origin } = new URL(referer);
  return origins?.includes(origin) || !isFromForeignPage({ ...headers, origin })
    ? undefined
    : refusalOf(origin, origins);
}

function refusalOf(origin: string | undefined, origins: readonly string[] | undefined): string {
  const name = origin === undefined ? 'ORIGIN' : shorten(origin, NAME_LENGTH_MAX);
  const listing =
    origins === undefined ? '' : ` To allow another site, start the node with --http-cors-origin ${name}`;
  return (
    `pages of ${origin === undefined ? 'this origin' : name} may not call the node. Behind a proxy, pass the Host header on with its port ` +
    `(nginx: proxy_set_header Host $http_host) and list its name in --http-host.${listing}`
  );
}

function isFromForeignPage({
  origin,
  host,
  'sec-fetch-site': site,
  'sec-fetch-dest': destination,
}: IncomingHttpHeaders): boolean {
  // Browsers send `Sec-Fetch-*` only to secure origins and loopback. Without it, compare `Origin` with `Host`.
  if (site === undefined) return origin !== undefined && origin.replace(/^https?:\/\//, '') !== host;
  const isLink = destination === 'document' && origin === undefined;
  return site !== 'same-origin' && site !== 'none' && !isLink;
}

/**
 * Against DNS rebinding: a page whose own name points at this node is of the same origin, but sends that name as `Host`.
 * @param hosts in lower case
 * @returns a function that throws 421 for a foreign name
 */
export function hostCheck(hosts: readonly string[]): (headers: IncomingHttpHeaders) => void {
  // Remember the last accepted `Host`, because nearly all requests repeat it.
  let accepted = 'localhost';
  return ({ host = 'localhost' }) => {
    if (host === accepted) return;
    checkHost(host, hosts);
    accepted = host;
  };
}

function checkHost(host: string, hosts: readonly string[]): void {
  const name = host
    .toLowerCase()
    .replace(/:\d*$/, '')
    .replace(/^\[(.*)\]$/, '$1');
  if (isIP(name) !== 0 || name === 'localhost' || hosts.includes(name)) return;
  throw new HttpRefusal(
    421,
    `the node does not know this host name; use its IP address, or start it with --http-host ${shorten(name, NAME_LENGTH_MAX)}`,
  );
}
