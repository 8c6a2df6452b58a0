/** Keeps foreign web pages out. A browser reaches loopback and private networks, and shows client certificates unasked. */
import type { IncomingHttpHeaders } from 'node:http';
import { isIP } from 'node:net';
import { HttpRefusal } from './problem.js';

export const PREFLIGHT_HEADERS = {
  'access-control-allow-methods': 'GET, POST, PUT, DELETE',
  'access-control-allow-headers':
    'authorization, content-type, idempotency-key, if-match, if-none-match, last-event-id',
  'access-control-max-age': '600',
};

/**
 * @returns the CORS headers for a page of a listed origin; undefined for programs and the node's own pages
 * @throws 403 for any other page
 */
export function checkOrigin(
  headers: IncomingHttpHeaders,
  origins: readonly string[],
): Record<string, string> | undefined {
  const { origin } = headers;
  if (origin !== undefined && origins.includes(origin))
    return {
      'access-control-allow-origin': origin,
      'access-control-expose-headers': 'etag, retry-after',
      vary: 'origin',
    };
  if (!isFromForeignPage(headers)) return undefined;
  throw new HttpRefusal(403, 'pages of this origin may not call the node; list it in --http-cors-origin');
}

function isFromForeignPage({
  origin,
  host,
  'sec-fetch-site': site,
  'sec-fetch-dest': destination,
}: IncomingHttpHeaders): boolean {
  // Browsers send these headers only to secure origins and loopback.
  if (site === undefined) return origin !== undefined && origin.replace(/^https?:\/\//, '') !== host;
  const isLink = destination === 'document' && origin === undefined;
  return site !== 'same-origin' && site !== 'none' && !isLink;
}

/**
 * Against DNS rebinding: a page whose own name points at this node is of the same origin, but sends that name as `Host`.
 * @param hosts in lower case
 * @throws 421
 */
export function checkHost({ host = 'localhost' }: IncomingHttpHeaders, hosts: readonly string[]): void {
  const name = host
    .toLowerCase()
    .replace(/:\d*$/, '')
    .replace(/^\[(.*)\]$/, '$1');
  if (isIP(name) !== 0 || name === 'localhost' || hosts.includes(name)) return;
  throw new HttpRefusal(
    421,
    'the node does not know this host name; use its IP address, or list the name in --http-host',
  );
}
