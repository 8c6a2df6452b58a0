/** Reaches a web server directly, or through the proxy that the usual environment variables choose. */
import { once } from 'node:events';
import http from 'node:http';
import https from 'node:https';
import { createRequire } from 'node:module';
import { BlockList, isIP } from 'node:net';
import { TLSSocket } from 'node:tls';
import { HttpProxyAgent } from 'http-proxy-agent';
import { HttpsProxyAgent } from 'https-proxy-agent';

export type Environment = Readonly<Record<string, string | undefined>>;

/** Close idle connections after 4 s. Many servers do so after 5 s, which would race with the next request. */
const AGENT_OPTIONS = { keepAlive: true, timeout: 4_000 };

/** A proxy has given no connection to the server. The message quotes neither the proxy's URL nor its answer. */
export class ProxyError extends Error {}

/** The connections to one URL. */
export class WebRoute {
  /** Follows the server's name in a message. It names the proxy without its password, or is empty. */
  readonly proxyNote: string;
  /** A request fails with a {@link ProxyError} if the proxy does. */
  readonly agent: http.Agent;
  readonly #url: URL;
  readonly #transport: typeof http | typeof https;
  readonly #closed = new AbortController();

  /**
   * @param proxyMsMax the time that a proxy has to give a connection, which should be the time of an attempt
   * @throws Error as {@link proxyFor} does
   */
  constructor(url: URL, environment: Environment, proxyMsMax: number) {
    const proxy = proxyFor(url, environment);
    this.proxyNote = proxy === undefined ? '' : ` (through the proxy ${proxy.host})`;
    this.#url = url;
    this.#transport = url.protocol === 'https:' ? https : http;
    this.agent =
      proxy === undefined
        ? new this.#transport.Agent(AGENT_OPTIONS)
        : proxyAgent(url, proxy, proxyMsMax, this.#closed.signal);
  }

  /** Begins a request. While it waits for a proxy, it has no socket, and emits no event when it is destroyed. */
  request(options: http.RequestOptions): http.ClientRequest {
    return this.#transport.request(this.#url, { ...options, agent: this.agent });
  }

  close(): void {
    this.#closed.abort();
    this.agent.destroy();
  }
}

/**
 * The agents of Node.js do not serve here: nothing can close their tunnel during its TLS handshake, and they send an
 * https:// proxy no server name. The libraries take a signal, which closes the connection at any stage.
 */
function proxyAgent(url: URL, proxy: URL, proxyMsMax: number, closed: AbortSignal): http.Agent {
  silenceRequestLog();
  const Agent = url.protocol === 'https:' ? HttpsProxyAgent : HttpProxyAgent;
  const agent: Pick<HttpProxyAgent<string>, 'connect' | 'connectOpts' | 'proxy'> & http.Agent = new Agent(
    proxy.origin,
    AGENT_OPTIONS,
  );
  // The constructor would print the password under DEBUG=*.
  Object.assign(agent.proxy, { username: proxy.username, password: proxy.password });
  const connect = agent.connect.bind(agent);
  agent.connect = async (request, options) => {
    const late = new AbortController();
    const timer = setTimeout(() => late.abort(), proxyMsMax);
    const signal = AbortSignal.any([closed, late.signal]);
    // `connect` reads these options before it first waits. Its own timeout would be that of an idle connection.
    Object.assign(agent.connectOpts, { signal, timeout: undefined });
    let status = 200;
    request.once('proxyConnect', ({ statusCode = 200 }) => (status = statusCode));
    try {
      const socket = await connect(request, options).catch((error) => {
        throw proxyError(status, error);
      });
      // After a refusal, the library returns a socket that replays it, as if the server had answered.
      if (status !== 200) throw proxyError(status);
      // Node.js hangs up on a socket with unread bytes, such as the server's part of the handshake. An abort also
      // makes the socket emit an error, when `once` no longer listens.
      if (socket instanceof TLSSocket)
        await once(
          socket.on('error', () => {}),
          'secureConnect',
          { signal },
        );
      return socket;
    } catch (thrown) {
      throw late.signal.aborted ? Object.assign(new Error('timed out'), { code: 'ETIMEDOUT' }) : thrown;
    } finally {
      clearTimeout(timer);
    }
  };
  return agent;
}

/** Under DEBUG=*, http-proxy-agent prints whole requests, with their credentials, through its own copy of `debug`. */
function silenceRequestLog(): void {
  const debug = createRequire(import.meta.resolve('http-proxy-agent'))('debug');
  if (debug.enabled('http-proxy-agent')) debug.enable(`${debug.disable()},-http-proxy-agent`);
}

function proxyError(status: number, error?: NodeJS.ErrnoException): ProxyError {
  if (status > 200) return new ProxyError(`the proxy refused the connection with status ${status}`);
  // The library's own errors have no code, and may quote the answer. An error for several addresses has no message.
  if (error?.code === undefined) return new ProxyError('the proxy opened no tunnel');
  return new ProxyError(`the connection to the proxy failed: ${error.message || error.code}`);
}

/** Returns undefined for a direct connection. @throws Error without the invalid value, which may hold a password */
export function proxyFor(url: URL, environment: Environment): URL | undefined {
  const setName = (name: string) => [name, name.toUpperCase()].find((one) => environment[one]);
  const name = setName(url.protocol === 'https:' ? 'https_proxy' : 'http_proxy');
  const exempt = environment[setName('no_proxy') ?? '']?.toLowerCase().split(/[\s,]+/) ?? [];
  if (name === undefined || exempt.some((entry) => covers(entry, url))) return undefined;
  const given = environment[name]!.trim();
  const text = given.includes('://') ? given : `http://${given}`;
  if (/^https?:/i.test(text) && URL.canParse(text) && hasValidEscapes(new URL(text))) return new URL(text);
  throw new Error(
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
