/** Reads the route and the write key from a request's URL and headers. */
import type { IncomingMessage } from 'node:http';
import { MESSAGE_TYPES, type MessageType } from '../../features/tracking/message.js';
import { rudderStackSettings, segmentSettings } from './library-settings.js';

export type MessageRoute = MessageType | 'batch';

type Route =
  | { readonly method: 'POST'; readonly name: MessageRoute }
  | { readonly method: 'GET'; readonly settingsOf: typeof segmentSettings };

export interface RequestTarget {
  readonly path: string;
  readonly route: Route | undefined;
  /** Undefined if only the body can have the key. */
  readonly keyText: string | undefined;
}

const ROUTES = new Map<string, Route>([
  // Segment's libraries for browsers and apps abbreviate each route to its first letter.
  ...[...MESSAGE_TYPES, 'batch' as const].flatMap((name) =>
    [name, name[0]].map((spelling) => [`/v1/${spelling}`, { method: 'POST', name }] as const),
  ),
  ['/v1/import', { method: 'POST', name: 'batch' }],
  ['/beacon/v1/batch', { method: 'POST', name: 'batch' }],
  ['/sourceConfig', { method: 'GET', settingsOf: rudderStackSettings }],
]);
/**
 * The path of Segment's settings. A wrong prefix matches too, so that the refusal can be listed under the path's key.
 */
const SEGMENT_SETTINGS = /^(.*)\/projects\/([^/]*)\/settings$/;
const KEY_IN_QUERY = /[?&]writeKey=([^&]*)/;

export function targetOf({ url = '', headers }: IncomingMessage): RequestTarget {
  const queryStart = url.indexOf('?');
  const path = withoutSpareSlashes(queryStart === -1 ? url : url.slice(0, queryStart));
  const settings = path.endsWith('/settings') ? SEGMENT_SETTINGS.exec(path) : null;
  return {
    path,
    route: settings?.[1] === '/v1' ? { method: 'GET', settingsOf: segmentSettings } : ROUTES.get(path),
    keyText: settings?.[2] ?? basicUserOf(headers.authorization) ?? KEY_IN_QUERY.exec(url)?.[1],
  };
}

/** Libraries append their path to an address that may end in a slash, and some end the path with one. */
function withoutSpareSlashes(path: string): string {
  return path.startsWith('//') || path.endsWith('/') ? path.replace(/^\/+(?=\/)|(?<=.)\/$/g, '') : path;
}

function basicUserOf(authorization: string | undefined): string | undefined {
  if (authorization === undefined) return undefined;
  const encoded = /^Basic +(\S+)$/i.exec(authorization)?.[1];
  return encoded && Buffer.from(encoded, 'base64').toString().split(':', 1)[0];
}
