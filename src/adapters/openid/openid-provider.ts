/**
 * OpenID Connect's code flow with PKCE. Sign-ins are rare, so each step fetches the provider's metadata and keys anew.
 * New keys then work at once, and no browser is sent to a provider that is down.
 *
 * The browser carries the state of its sign-in, so one node can finish what another has begun. No error quotes a token
 * or the client's secret (`failure-reasons.ts`).
 */

import * as openid from 'openid-client';
import type { VerifiedUser } from '../../core/access/sign-in-lists.js';
import { RingfoldError } from '../../core/errors.js';
import { shorten } from '../../lib/text/shorten.js';
import type { BegunSignIn, IdentityProvider } from '../../ports/identity-provider.js';
import { authorizationRequest, forbidsScope } from './authorization-request.js';
import { FailureReasons, isClientRefusal } from './failure-reasons.js';
import { requestProvider } from './provider-request.js';
import { type ClaimOptions, UserClaims } from './user-claims.js';

/** Sign-ins per node that wait for the provider. Past this limit, the answer has status 429. */
export const WAITING_SIGN_INS_MAX = 32;
const URI_LENGTH_MAX = 200;

type SecretMethod = 'client_secret_post' | 'client_secret_basic';

/** The state of one step of a sign-in. */
interface Exchange {
  readonly reasons: FailureReasons;
  /** How the next request sends the client's secret. */
  method: SecretMethod;
}

export interface OpenIdOptions extends ClaimOptions {
  oidcIssuer: string;
  oidcClientId: string;
  /** Empty for a public client. */
  oidcClientSecret: string;
  /** The redirect URIs. */
  consoleUrl: readonly string[];
}

/** An `IdentityProvider` for OpenID Connect. */
export class OpenIdProvider implements IdentityProvider {
  readonly name: string;
  readonly #options: OpenIdOptions;
  readonly #claims: UserClaims;
  #waiting = 0;
  /**
   * The way of sending the secret that last worked. POST is tried first, because providers escape Basic differently.
   */
  #preferredMethod: SecretMethod = 'client_secret_post';

  constructor(options: OpenIdOptions) {
    this.#options = options;
    this.#claims = new UserClaims(options);
    this.name = new URL(options.oidcIssuer).host;
  }

  async begin(page: URL, needsGroups: boolean): Promise<BegunSignIn> {
    const redirectUri = this.#redirectUriOf(page);
    return await this.#ask(async (provider) => {
      const scopes = needsGroups ? this.#claims.groupScopes(provider.serverMetadata().scopes_supported) : [];
      if (!scopes.includes('profile') || !(await forbidsScope(provider, redirectUri, 'profile')))
        return await authorizationRequest(provider, redirectUri, scopes);
      const allowed = scopes.filter((scope) => scope !== 'profile');
      const begun = await authorizationRequest(provider, redirectUri, allowed);
      return { ...begun, secret: `${begun.secret}.profile` };
    });
  }

  async finish(page: URL, secret: string, needsGroups: boolean): Promise<VerifiedUser> {
    const answer = new URL(page.search, this.#redirectUriOf(page));
    const [expectedState, expectedNonce, pkceCodeVerifier, omittedScope] = secret.split('.');
    // Refuse a missing nonce or verifier, because the library would just skip that check.
    if (!expectedNonce || !pkceCodeVerifier || answer.searchParams.get('state') !== expectedState)
      throw new RingfoldError(
        'UNAUTHENTICATED',
        'the "state" of this sign-in is unknown: it took too long, or began in another browser. Sign in again',
      );
    return await this.#ask(async (provider, exchange) => {
      const checks = { expectedState, expectedNonce, pkceCodeVerifier, idTokenExpected: true };
      const tokens = await this.#redeem(provider, answer, checks, exchange);
      const claims = tokens.claims()!;
      const hasUserInfo = provider.serverMetadata().userinfo_endpoint !== undefined;
      const userInfo =
        hasUserInfo && !this.#claims.isComplete(claims, needsGroups)
          ? await openid.fetchUserInfo(provider, tokens.access_token, claims.sub)
          : {};
      const scopes = {
        advertised: provider.serverMetadata().scopes_supported,
        forbidden: omittedScope === 'profile' ? omittedScope : undefined,
        granted: tokens.scope,
      };
      return this.#claims.user(claims, userInfo, scopes, needsGroups);
    });
  }

  /**
   * Exchanges the code for tokens. It tries each way of sending the client's secret that the provider offers, because
   * the metadata does not say which one this client must use.
   */
  async #redeem(
    provider: openid.Configuration,
    answer: URL,
    checks: openid.AuthorizationCodeGrantChecks,
    exchange: Exchange,
  ) {
    if (this.#options.oidcClientSecret === '')
      return await openid.authorizationCodeGrant(provider, answer, checks);
    const refusals: string[] = [];
    for (const method of secretMethodsOf(provider.serverMetadata(), this.#preferredMethod)) {
      exchange.method = method;
      try {
        const tokens = await openid.authorizationCodeGrant(provider, answer, checks);
        this.#preferredMethod = method;
        return tokens;
      } catch (thrown) {
        if (thrown instanceof openid.AuthorizationResponseError || !isClientRefusal(thrown)) throw thrown;
        refusals.push(`${exchange.reasons.of(thrown)} with ${method}`);
      }
    }
    throw this.#failure(refusals.join(', and '));
  }

  #redirectUriOf({ origin, pathname }: URL): string {
    const { consoleUrl } = this.#options;
    const uri = `${origin}${pathname}`;
    if (consoleUrl.includes(uri)) return uri;
    throw new RingfoldError(
      'INVALID_ARGUMENT',
      `a sign-in cannot return to ${shorten(uri, URI_LENGTH_MAX)}, which is not in --console-url. Open ${consoleUrl[0]}`,
    );
  }

  async #ask<Result>(
    step: (provider: openid.Configuration, exchange: Exchange) => Promise<Result>,
  ): Promise<Result> {
    if (this.#waiting >= WAITING_SIGN_INS_MAX)
      throw new RingfoldError('RESOURCE_EXHAUSTED', `too many sign-ins wait for ${this.name}; try again`);
    const reasons = new FailureReasons(this.#options.oidcClientSecret);
    const exchange = { reasons, method: this.#preferredMethod };
    this.#waiting++;
    try {
      return await step(await this.#discover(exchange), exchange);
    } catch (thrown) {
      const own = [thrown, Object(thrown).cause].find((error) => error instanceof RingfoldError);
      throw own ?? this.#failure(reasons.of(thrown));
    } finally {
      this.#waiting--;
    }
  }

  #discover(exchange: Exchange): Promise<openid.Configuration> {
    const { oidcIssuer, oidcClientId, oidcClientSecret } = this.#options;
    const issuer = new URL(oidcIssuer);
    // The configuration allows plain HTTP only on loopback.
    const plain = issuer.protocol === 'http:' ? [openid.allowInsecureRequests] : [];
    return openid.discovery(issuer, oidcClientId, undefined, authenticationBy(oidcClientSecret, exchange), {
      execute: [openid.enableNonRepudiationChecks, ...plain],
      [openid.customFetch]: (url, options) => this.#fetch(url, options, exchange.reasons),
    });
  }

  /** Distinguishes a provider that is down from one that refuses. */
  async #fetch(url: string, options: openid.CustomFetchOptions, reasons: FailureReasons): Promise<Response> {
    const down = (reason: string) =>
      new RingfoldError(
        'UNAVAILABLE',
        `the provider ${this.name} is not available (${reason}). Try again later, or use a token`,
      );
    reasons.rememberSecrets(options);
    const response = await requestProvider(new URL(url), options).catch((thrown) => {
      throw down(reasons.of(thrown));
    });
    // Drop the challenge header, or the library would report it instead of the reason in the body (RFC 6749, section
    // 5.2).
    if (response.status === 401 && options.method === 'POST') response.headers.delete('www-authenticate');
    if (response.status < 500) return response;
    throw down(`status ${response.status}`);
  }

  #failure(reason: string): RingfoldError {
    return new RingfoldError(
      'UNAUTHENTICATED',
      `the sign-in at ${this.name} failed: ${reason}. ` +
        "If that happens again, ask an operator to compare the --oidc options with the provider's settings",
    );
  }
}

function authenticationBy(secret: string, exchange: Exchange): openid.ClientAuth {
  if (secret === '') return openid.None();
  return (...request) => {
    const isPost = exchange.method === 'client_secret_post';
    return (isPost ? openid.ClientSecretPost : openid.ClientSecretBasic)(secret)(...request);
  };
}

/** Lists the offered ways to send the secret, preferred first. The default is Basic (OpenID Connect Discovery, 3). */
function secretMethodsOf(server: openid.ServerMetadata, preferred: SecretMethod): SecretMethod[] {
  const methods = new Set<SecretMethod>([preferred, 'client_secret_post', 'client_secret_basic']);
  const offered = [...methods].filter((one) => server.token_endpoint_auth_methods_supported?.includes(one));
  return offered.length > 0 ? offered : ['client_secret_basic'];
}
