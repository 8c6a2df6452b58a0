import { generateKeyPairSync, type KeyObject, sign } from 'node:crypto';
import { once } from 'node:events';
import { createServer, type IncomingMessage, type RequestListener, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import Provider, { type Configuration } from 'oidc-provider';

const CLIENT = { oidcClientId: 'ringfold', oidcClientSecret: 'a secret: of/the+client' };
const LOGIN_PAGE = `<!doctype html><title>Provider</title><link rel="icon" href="data:,">
  <form method="post"><label>Address <input name="email"></label><button>Log in</button></form>`;
const TTL_SECONDS = 600;

export const newSigningKey = () => generateKeyPairSync('ec', { namedCurve: 'P-256' }).privateKey;

/** The real `oidc-provider` on loopback. Everybody can log in with any address. */
export class TestProvider {
  /** Added to a user's verified address. */
  claims: object = {};
  /** Makes the provider issue wrong ID tokens. */
  fault: { claims?: object; key?: KeyObject } | undefined;
  /** `oidc-provider` takes a secret in either way. Okta and Authelia take only the registered one. */
  registeredMethod: 'client_secret_basic' | 'client_secret_post' | undefined;
  /** Refuses the other method with these headers and no OAuth error, as a gateway before the provider may. */
  plainRefusal: Record<string, string> | undefined;
  tokenRequests = 0;
  /** Replaces the `error_description` of a refused token request. */
  explain: ((parameters: object, authorization: string) => string) | undefined;
  /** Answers in place of the provider. */
  outage: RequestListener | undefined;
  readonly #server = createServer((request, response) =>
    (this.outage ?? this.#listener)?.(request, response),
  );
  readonly #consoleUrl: string;
  #listener: RequestListener | undefined;

  private constructor(consoleUrl: string) {
    this.#consoleUrl = consoleUrl;
  }

  static async start(consoleUrl: string): Promise<TestProvider> {
    const provider = new TestProvider(consoleUrl);
    await once(provider.#server.listen(0, '127.0.0.1'), 'listening');
    provider.reset();
    return provider;
  }

  get nodeOptions() {
    const { port } = this.#server.address() as AddressInfo;
    return { ...CLIENT, oidcIssuer: `http://127.0.0.1:${port}`, consoleUrl: [this.#consoleUrl] };
  }

  /** Ends all faults, and replaces the signing key. */
  reset(configuration: Configuration = {}, client: { scope?: string } = {}): void {
    [this.claims, this.fault, this.outage] = [{}, undefined, undefined];
    [this.registeredMethod, this.tokenRequests, this.explain] = [undefined, 0, undefined];
    this.plainRefusal = undefined;
    const key = newSigningKey();
    const provider = new Provider(this.nodeOptions.oidcIssuer, {
      clients: [
        {
          client_id: CLIENT.oidcClientId,
          client_secret: CLIENT.oidcClientSecret,
          redirect_uris: [this.#consoleUrl],
          id_token_signed_response_alg: 'ES256',
          token_endpoint_auth_method: [...(configuration.clientAuthMethods ?? [])][0] ?? 'client_secret_post',
          ...client,
        },
      ],
      jwks: { keys: [key.export({ format: 'jwk' })] },
      pkce: { required: () => true },
      claims: { email: ['email', 'email_verified'], groups: ['groups', 'https://example.com/groups'] },
      features: { devInteractions: { enabled: false } },
      ttl: Object.fromEntries(
        ['AccessToken', 'Grant', 'IdToken', 'Interaction', 'Session'].map((name) => [name, TTL_SECONDS]),
      ),
      findAccount: (_, sub) => ({
        accountId: sub,
        claims: () => ({ sub, email: sub, email_verified: true, ...this.claims }),
      }),
      ...configuration,
    });
    provider.use(async (context, next) => {
      if (context.path !== '/token') return await next();
      this.tokenRequests++;
      const authorization = context.get('authorization');
      const method = authorization === '' ? 'client_secret_post' : 'client_secret_basic';
      if (method === (this.registeredMethod ?? method)) await next();
      else {
        context.status = 401;
        if (this.plainRefusal !== undefined) context.set(this.plainRefusal);
        else context.body = { error: 'invalid_client', error_description: `${method} is not registered` };
      }
      const body = Object(context.body);
      if (this.explain !== undefined && body.error !== undefined) {
        context.set('www-authenticate', 'Basic realm="provider"');
        body.error_description = this.explain(context.oidc.body ?? {}, authorization);
      }
      if (this.fault !== undefined && body.id_token !== undefined)
        body.id_token = changedToken(body.id_token, this.fault.claims, this.fault.key ?? key);
    });
    const serve = provider.callback();
    this.#listener = (request, response) =>
      request.url!.startsWith('/interaction/')
        ? logIn(provider, request, response)
        : serve(request, response);
  }

  /** Does what a browser does at the provider. Returns the address to which it is sent back. */
  async visit(url: string, email: string): Promise<string> {
    const cookies = new CookieJar();
    let next = url;
    while (next.startsWith(this.nodeOptions.oidcIssuer)) {
      const form = next.includes('/interaction/') && { method: 'POST', body: new URLSearchParams({ email }) };
      const response = await fetch(next, {
        ...form,
        redirect: 'manual',
        headers: { cookie: cookies.header },
      });
      const [page, location] = [await response.text(), response.headers.get('location')];
      if (location === null) throw new Error(`the provider has answered: ${page}`);
      cookies.take(response.headers.getSetCookie());
      next = new URL(location, next).href;
    }
    return next;
  }

  async stop(): Promise<void> {
    this.#server.close().closeAllConnections();
    await once(this.#server, 'close');
  }
}

export class CookieJar {
  readonly #pairs = new Map<string, string>();

  get header(): string {
    return [...this.#pairs.values()].join('; ');
  }

  take(lines: readonly string[] = []): void {
    for (const line of lines) {
      const name = line.split('=')[0]!;
      if (line.includes('Max-Age=0')) this.#pairs.delete(name);
      else this.#pairs.set(name, line.split(';')[0]!);
    }
  }
}

/** An empty address cancels. */
async function logIn(provider: Provider, request: IncomingMessage, response: ServerResponse): Promise<void> {
  if (request.method === 'GET') return void response.setHeader('content-type', 'text/html').end(LOGIN_PAGE);
  const accountId = new URLSearchParams(await text(request)).get('email');
  if (!accountId)
    return await provider.interactionFinished(request, response, {
      error: 'access_denied',
      error_description: 'not assigned to\nthis application',
    });
  const { params } = await provider.interactionDetails(request, response);
  const grant = new provider.Grant({ accountId, clientId: CLIENT.oidcClientId });
  grant.addOIDCScope(String(params.scope));
  await provider.interactionFinished(request, response, {
    login: { accountId },
    consent: { grantId: await grant.save() },
  });
}

function changedToken(token: string, changes: object | undefined, key: KeyObject): string {
  const [header, payload] = token.split('.');
  const claims = { ...JSON.parse(Buffer.from(payload!, 'base64url').toString()), ...changes };
  const signed = `${header}.${Buffer.from(JSON.stringify(claims)).toString('base64url')}`;
  return `${signed}.${sign('sha256', Buffer.from(signed), { key, dsaEncoding: 'ieee-p1363' }).toString('base64url')}`;
}
