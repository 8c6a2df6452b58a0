import { parseKeepingDigits } from '../src/lib/json/exact-json.js';
import type { Problem } from '../src/server/http/schemas.js';
import { type Query, withQuery } from './route.js';

export type * from '../src/server/http/order-schemas.js';
export type * from '../src/server/http/people-schemas.js';
export type * from '../src/server/http/person-list-schemas.js';
export type * from '../src/server/http/schemas.js';
export type * from '../src/server/http/segment-schemas.js';

/** Holds a token that could not be exchanged for a session. */
export const TOKEN_ITEM = 'ringfold-token';
/** Longer than the node's own deadline, whose problem says more. */
const ANSWER_MS_MAX = 15_000;
/** An event of the window: the credentials have changed, or the node has refused them. */
export const CALLER_CHANGED = 'caller-changed';

export class ApiError extends Error {
  /** 0: there was no answer. */
  readonly status: number;
  readonly retryable: boolean;
  readonly isBeingBuilt: boolean;
  /** How far that build is, such as `42 %`. */
  readonly progress: string | undefined;
  readonly hasSessionEnded: boolean;
  /** Retention has dropped events that a feed had not sent yet. */
  readonly isBehindTruncation: boolean;
  /** The node serves only its own machine, so no token can help yet. */
  readonly hasNoAccounts: boolean;
  /** The first value of an event that its schema has refused. */
  readonly invalid: { readonly path: string; readonly reason: string } | undefined;
  /** A unique index has refused the write. Only an account that may search the index learns the key and its holder. */
  readonly taken: { readonly index?: unknown; readonly key?: unknown; readonly holder?: unknown } | undefined;
  /** The account may not use the operators' port, but this one. */
  readonly httpPort: string | undefined;
  /** A person was not removed, because other customers may have its data. */
  readonly hasRelatedCustomers: boolean;

  constructor({
    code,
    detail,
    status,
    retryable,
    details,
  }: Pick<Problem, 'detail' | 'status' | 'retryable' | 'details'> & { code?: string }) {
    super(detail);
    this.status = status;
    this.retryable = retryable;
    this.hasSessionEnded = details?.hasSessionEnded !== undefined;
    this.isBehindTruncation = details?.reason === 'truncated';
    this.hasNoAccounts = details?.hasNoAccounts !== undefined;
    this.hasRelatedCustomers = details?.reason === 'related-customers';
    this.httpPort = details?.httpPort?.toString();
    const { path, reason } = details ?? {};
    this.invalid = path && reason ? { path: String(path), reason: String(reason) } : undefined;
    this.taken = code === 'KEY_TAKEN' ? details : undefined;
    this.isBeingBuilt = details?.isBeingBuilt !== undefined;
    this.progress = details?.progress?.toString();
  }
}

export function hasToken(): boolean {
  return sessionStorage.getItem(TOKEN_ITEM) !== null;
}

export function customerPath(id: string): string {
  return `customers/${encodeURIComponent(id)}`;
}

export interface Stream {
  readonly customerId: string;
  readonly aggregate: string;
}

export function streamPath({ customerId, aggregate }: Stream, resource: string, query?: Query): string {
  return withQuery(`${customerPath(customerId)}${resource}`, { aggregate, ...query });
}

export function personPath(id: string): string {
  return `persons/${encodeURIComponent(id)}`;
}

export function segmentPath(name: string): string {
  return `segments/${encodeURIComponent(name)}`;
}

/** Relative to the page, so that the console also works below a path of a proxy. */
export function apiUrl(path: string): string {
  return new URL(`v1/${path}`, location.href).href;
}

/** @throws ApiError unless the answer is a success */
export async function request(path: string, options: RequestInit): Promise<Response> {
  // The browser would resolve such a segment, and ask for another resource.
  if (/^[^?]*\/\.\.?($|[/?])/.test(path))
    throw new ApiError({
      detail: 'a browser cannot request the names "." and ".."; use the command line',
      status: 400,
      retryable: false,
    });
  const token = sessionStorage.getItem(TOKEN_ITEM);
  const headers = {
    'x-ringfold-console': '1',
    ...(token !== null && { authorization: `Bearer ${token}` }),
    ...options.headers,
  };
  const response = await fetch(apiUrl(path), { ...options, headers }).catch(() => {
    throw new ApiError({ detail: 'the node does not answer', status: 0, retryable: true });
  });
  if (response.ok) return response;
  const { status } = response;
  if (status === 401 && path !== 'me') dispatchEvent(new Event(CALLER_CHANGED));
  const ofProxy = { detail: `the request failed with status ${status}`, status, retryable: status >= 500 };
  throw new ApiError({ ...ofProxy, ...(await response.json().catch(() => undefined)) });
}

export async function ask<Answer = void>(path: string, options?: RequestInit): Promise<Answer> {
  const response = await request(path, { signal: AbortSignal.timeout(ANSWER_MS_MAX), ...options });
  return response.status === 204
    ? (undefined as Answer)
    : (parseKeepingDigits(await response.text()) as Answer);
}

export function send<Answer = void>(method: 'POST' | 'PUT', path: string, json: unknown): Promise<Answer> {
  const body = JSON.stringify(json);
  return ask(path, { method, body, headers: { 'content-type': 'application/json' } });
}

/** For `catch`: a customer that does not exist, or was removed, is no failure. */
export function unlessMissing(error: unknown): undefined {
  if (error instanceof ApiError && [404, 410].includes(error.status)) return undefined;
  throw error;
}
