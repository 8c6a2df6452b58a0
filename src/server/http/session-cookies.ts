import type { FastifyReply, FastifyRequest } from 'fastify';
import { SESSION_LIMITS } from '../../core/access/session-record.js';
import { HttpRefusal } from './problem.js';

/** Time that a person has to sign in at the provider. Past this limit, the person must begin again. */
const SIGN_IN_MS_MAX = 600_000;
/** Unfinished sign-ins per browser. Past this limit, the oldest must begin again. */
export const OPEN_SIGN_INS_MAX = 8;
const LIFETIMES_MS = { session: SESSION_LIMITS.sessionMsMax, 'sign-in': SIGN_IN_MS_MAX };
/** Browsers let neither plain HTTP nor another subdomain set a cookie with this prefix. */
const SECURE_PREFIX = '__Host-';
/**
 * This header marks a request from the console. A page of another origin cannot send it, because no preflight allows
 * it, not even for `--http-cors-origin`.
 */
const CONSOLE_HEADER = 'x-ringfold-console';

/** A cookie that scripts cannot read, and that browsers leave out of requests from other sites. */
export class ConsoleCookie {
  readonly #name: string;
  readonly #lifetimeMs: number;

  /** @param state distinguishes the sign-ins of several tabs */
  constructor(kind: keyof typeof LIFETIMES_MS, clusterId: string, state?: string) {
    // The name includes the cluster id, because all ports of a host share their cookies, and may belong to different
    // clusters.
    const name = `ringfold-${kind}-${encodeURIComponent(clusterId)}`;
    this.#name = state === undefined ? name : `${name}.${state}`;
    this.#lifetimeMs = LIFETIMES_MS[kind];
  }

  read(request: FastifyRequest): string | undefined {
    const pairs = cookiesOf(request);
    const named = (wanted: string) => pairs.find(([name]) => name === wanted)?.[1];
    return named(SECURE_PREFIX + this.#name) ?? named(this.#name);
  }

  /**
   * Returns the `state` of each sign-in for which the browser has such a cookie, oldest first (RFC 6265, section 5.4).
   */
  states(request: FastifyRequest): string[] {
    return cookiesOf(request)
      .map(([name = '']) => name.split(`${this.#name}.`)[1] ?? '')
      .filter((state) => /^[\w-]+$/.test(state));
  }

  /** @param value must need no escaping */
  set(reply: FastifyReply, value: string): void {
    reply.header('set-cookie', this.#line(value, this.#lifetimeMs, isSecure(reply.request)));
  }

  delete(reply: FastifyReply): void {
    reply.header('set-cookie', this.#line('', 0, false));
    if (isSecure(reply.request)) reply.header('set-cookie', this.#line('', 0, true));
  }

  #line(value: string, lifetimeMs: number, secure: boolean): string {
    const line = `${this.#name}=${value}; Max-Age=${lifetimeMs / 1000}; Path=/; HttpOnly; SameSite=Strict`;
    return secure ? `${SECURE_PREFIX}${line}; Secure` : line;
  }
}

/** Stores the secret of an unfinished sign-in. Each has its own cookie, so that tabs do not overwrite each other's. */
export function addSignIn(reply: FastifyReply, clusterId: string, state: string, secret: string): void {
  const open = new ConsoleCookie('sign-in', clusterId).states(reply.request);
  for (const old of open.slice(0, 1 - OPEN_SIGN_INS_MAX))
    new ConsoleCookie('sign-in', clusterId, old).delete(reply);
  new ConsoleCookie('sign-in', clusterId, state).set(reply, secret);
}

/** Returns the session of a request without a token. @throws as `checkFromConsole` */
export function sessionOf(request: FastifyRequest, clusterId: string): string | undefined {
  const { cookie, authorization } = request.headers;
  if (cookie === undefined || authorization !== undefined) return undefined;
  const session = new ConsoleCookie('session', clusterId).read(request);
  if (session !== undefined) checkFromConsole(request);
  return session;
}

/**
 * Refuses a change that lacks the console's header. `SameSite` cookies are not enough, because browsers treat other
 * ports and subdomains as the same site.
 * @throws 403
 */
export function checkFromConsole({ method, headers }: FastifyRequest): void {
  if (method === 'GET' || method === 'HEAD' || headers[CONSOLE_HEADER] !== undefined) return;
  throw new HttpRefusal(
    403,
    `a change with a session needs the console's header ${CONSOLE_HEADER}; other pages and programs send a token`,
  );
}

function cookiesOf({ headers }: FastifyRequest): string[][] {
  return headers.cookie?.split(';').map((pair) => pair.trim().split('=')) ?? [];
}

/** Behind a proxy that ends TLS, only the page's origin shows the browser's scheme. */
function isSecure({ headers, protocol }: FastifyRequest): boolean {
  return (headers.origin ?? protocol).startsWith('https');
}
